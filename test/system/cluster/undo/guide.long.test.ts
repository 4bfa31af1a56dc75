/** Follows "Undo a mistake" after 0.7% of the entries were deleted one by one, among other writes. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { program } from '../../../support/cluster/cluster-process.ts';
import { readData } from '../../../support/cluster/drill-data.ts';
import { startBackup } from '../../../support/cluster/drill-steps.ts';
import { drill } from '../../../support/cluster/drill.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';

const orderOf = (id) => ({ id, state: 'paid', note: 'x'.repeat(60) });

/** Returns the peak memory of the two commands, in KiB. */
async function followGuide(count) {
  await using cluster = await GroupCluster.start(1);
  const node = cluster.node('g1');
  await cluster.createDatabase('shop');
  await using kv = await openKv({
    endpoints: [node.endpoint],
    database: 'shop',
    timeoutMs: 60_000,
  });
  for (let first = 0; first < count; first += 1000) {
    const commit = kv.atomic();
    for (let id = first; id < first + 1000; id += 1) commit.set(['orders', `${id}`], orderOf(id));
    await commit.commit();
  }
  await startBackup(node);
  // The span begins with a whole second, which the backup must cover.
  await expect.poll(Date.now).toBeGreaterThan(Date.now() + 1000);

  const lost = Array.from({ length: 0.007 * count }, (_, at) => at * 142);
  for (const id of lost) {
    await kv.delete(['orders', `${id}`]);
    if (id % 10 === 0) await kv.set(['orders', `${id + 1}`], 'shipped');
  }
  // The span ends with a whole second.
  await expect.poll(Date.now).toBeGreaterThan(Date.now() + 1000);
  await kv.set(['orders', `${lost[1]}`], 'ordered again');

  const peaks = join(cluster.group('g1').directory, 'peaks');
  const measured = {
    NODE_OPTIONS: `--import=${import.meta.dirname}/peak-memory-main.ts`,
    PEAKS: peaks,
  };
  // Reading all of the shop would take longer than the rest of the test.
  const host = { endpoint: node.endpoint, only: 'default' };
  const finish = async () => [host, await readData(host)];
  let printed = '';
  await drill('undo.md#find-the-time', async (run) => {
    const output = await run(node, measured);
    [printed] = /kvorum undo .*/.exec(output) ?? [output];
    return await finish();
  });
  const script = `kvorum() { "${process.execPath}" "${program}" "$@"; }; ${printed}`;
  const env = { KVORUM_ENDPOINT: node.endpoint };
  const preview = await promisify(execFile)('/bin/sh', ['-c', script], { env });
  expect(preview.stdout).toContain(`${(lost.length - 1).toLocaleString('en-US')}  to restore`);

  const [, from, to] = /--from (\S+) --to (\S+)/.exec(printed);
  await drill('undo.md#undo-a-deleted-prefix-or-wrong-writes', async (run) => {
    // The order that was placed again stays, so the command exits with 4.
    const span = `--from ${from} --to ${to}`;
    await run(node, {
      ...measured,
      '--from 14:03 --to 14:05': span,
      '--db shop': '--db shop # exits 4',
    });
    return await finish();
  });
  expect(await kv.count({ prefix: ['orders'] })).toBe(count);
  const values = await Promise.all(
    lost.map(async (id) => (await kv.get(['orders', `${id}`])).value),
  );
  expect(values).toEqual(lost.map(orderOf).with(1, 'ordered again'));
  expect((await kv.get(['orders', '1'])).value).toBe('shipped');
  return readFileSync(peaks, 'utf8').trim().split(' ').map(Number);
}

test('the printed commands bring 7,000 of a million entries back, in the memory of a tenth', async ({
  annotate,
}) => {
  const [small, large] = [await followGuide(100_000), await followGuide(1_000_000)];
  await annotate(
    `peak KiB of history and undo: ${small.join(' and ')}, then ${large.join(' and ')}`,
  );
  for (const [at, peak] of large.entries()) expect(peak).toBeLessThan(1.5 * small[at]);
}, 900_000);
