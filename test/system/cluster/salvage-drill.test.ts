/** Follows "Salvage the last copy" in the runbook, with the commands that it prints. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { readData, writeData } from '../../support/cluster/drill-data.ts';
import { drill } from '../../support/cluster/drill.ts';
import { filesIn } from '../../support/storage/file-damage.ts';

test('the last copy loses sectors of entries and of the catalog, and a new cluster gets the rest', async () => {
  await using old = await TestCluster.start(1, { nodeOptions: ['--compact-after', '100'] });
  const node = old.node('n1');
  await writeData(node, 'default', 'first');
  {
    await using kv = await openKv({ endpoints: [node.endpoint], timeoutMs: 60_000 });
    for (let number = 0; number < 200; number += 1)
      await kv.set(['orders', number], 'o'.repeat(600));
    await waitFor('a compaction of the log', async () => {
      await kv.delete(['absent']);
      return node.log.includes('compacted the log');
    });
  }
  const before = (await readData(node))['default'];
  // LevelDB flushes its own log to a table when it is opened.
  node.process.signal('SIGTERM');
  await node.process.exited;
  node.start();
  await old.waitForLeader(90_000);
  node.process.signal('SIGTERM');
  await node.process.exited;
  for (const name of filesIn(node.dataDirectory).filter((path) => /^state.*\.ldb$/.test(path))) {
    const table = readFileSync(join(node.dataDirectory, name));
    const [orders, catalog] = [table.indexOf('orders') + 40_000, table.indexOf('applied')];
    table.fill(0, orders, orders + 4096).fill(0, catalog, table.indexOf('version', catalog) + 8);
    writeFileSync(join(node.dataDirectory, name), table);
  }

  await using fresh = await TestCluster.start(1);
  const target = fresh.node('n1');
  await drill('runbook.md#salvage-the-last-copy', async (run) => {
    const values = {
      '/var/lib/salvage': join(old.directory, 'copy'),
      '/etc/kvorum': old.directory,
    };
    await run(node, values);
    const refusal = 'Start the node again with --admin-token-file';
    await expect(run(node, values)).rejects.toThrow(refusal);
    await run(node, values);
    const notes = await run(node, values);
    await run(target);

    const range = /entries from the key \["orders",(\d+)\] to the key \["orders",(\d+)\]/;
    const [, first, last] = range.exec(notes) ?? [];
    expect(last - first).toBeLessThan(20);
    const entries = before.entries.filter(
      ({ key }) => !(key[1] > Number(first) && key[1] < Number(last)),
    );
    return [target, { default: { ...before, entries } }];
  });
}, 400_000);
