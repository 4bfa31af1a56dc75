/** The backup commands print and accept versionstamps that have jumped (N-10). */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { hasReached } from '../../support/cluster/backup-reach.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../support/cluster/command.ts';
import { typedLine } from '../../tools/transfer/fixtures.ts';

const highestIn = (text: string): string =>
  text
    .match(/\b0[\da-f]{19}\b/g)
    ?.toSorted()
    .at(-1) ?? '';

test('a restore reaches a versionstamp from before and after an election and an import', async () => {
  await using cluster = await TestCluster.start(1);
  const node = cluster.node('n1');
  const at = (name: string): string => join(cluster.directory, name);
  const repository = at('backups/');
  const kvorum = async (...args: string[]) =>
    (await runKvorum(args, { KVORUM_ENDPOINT: node.endpoint })).stdout;
  await using kv = await openKv({ endpoints: [node.endpoint] });
  const stamps: string[] = [];
  const write = async () => stamps.push((await kv.set(['n'], stamps.length)).versionstamp);
  await kvorum('backup', 'start', repository, '--every', '1s');
  await waitFor('a full backup', async () => await hasReached(repository, '0'));
  await write();
  await node.kill();
  node.start();
  await kv.get(['n'], { timeoutMs: 120_000 });
  await write();
  writeFileSync(at('one.ndjson'), typedLine(1));
  await kvorum('import', at('one.ndjson'));
  await write();
  await write();

  const last = stamps.at(-1) ?? '';
  await expect.poll(async () => highestIn(await kvorum('status')) >= last).toBe(true);
  await waitFor('the log', async () => await hasReached(repository, last));
  expect(highestIn(await kvorum('backup', 'list', repository)) >= last).toBe(true);
  const saved = highestIn(await kvorum('backup', 'save', at('file')));
  expect(saved >= last).toBe(true);
  expect(
    await kvorum('backup', 'restore', at('file'), '--at', saved, '--as', 'x', '--dry-run'),
  ).toContain(saved);
  await kvorum('backup', 'stop');
  // Without this note, `verify` would soon take the backup for stalled.
  await expect
    .poll(() => readdirSync(repository, { recursive: true, encoding: 'utf8' }).join(), {
      timeout: 10_000,
    })
    .toMatch(/watermark.stopped/);

  const restore = async (stamp = '', ...args: string[]) =>
    await kvorum('backup', 'restore', repository, '--at', stamp, ...args);
  for (const [value, stamp] of stamps.slice(0, -1).entries()) {
    expect(await restore(stamp, '--as', 'x', '--dry-run')).toContain(stamp);
    expect(await restore(stamp, '--data', at(stamp))).toContain(stamp);
    await using restored = await openKv(at(stamp));
    expect(await restored.get(['n'])).toMatchObject({ value, versionstamp: stamp });
    expect((await restored.set(['n'], 0)).versionstamp > last).toBe(true);
  }
  await expect(restore('00000010000000000000', '--data', at('none'))).rejects.toThrow(
    'does not cover',
  );

  const fulls = readdirSync(repository, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.includes('full/'),
  );
  for (const name of fulls.toSorted().slice(1)) writeFileSync(repository + name, 'damaged');
  expect(await restore(last, '--data', at('fallback'))).toContain(last);
});
