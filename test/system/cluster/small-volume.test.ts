/** A node lives within its disk budget. Needs the right to mount a tmpfs. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, statfsSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { TestCluster, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';

const mib = 1024 * 1024;

test('overwrites never fill a small volume, and the node leaves the alarm by itself', async ({
  skip,
}) => {
  await using cluster = await TestCluster.prepare(1, {
    nodeOptions: ['--change-log-size', '48MiB'],
  });
  const node = cluster.node('n1');
  const disk = node.dataDirectory;
  mkdirSync(disk, { recursive: true });
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=256m', 'tmpfs', disk]).status !== 0)
    skip('mounting a tmpfs is not permitted here');
  try {
    node.start();
    await cluster.waitForLeader(60_000);
    await using kv = await openKv({ endpoints: [node.endpoint], timeoutMs: 30_000 });
    // Kept whole, the log and the history of these 108 MB would reach the reserve.
    for (let round = 0; round < 180; round += 1) {
      const commit = kv.atomic();
      for (let key = 0; key < 10; key += 1) commit.set([key], new Uint8Array(60_000).fill(round));
      await commit.commit();
    }

    const compact = new TestProcess(['compact', '--endpoint', node.endpoint]);
    expect((await compact.exited).code).toBe(0);
    expect(readdirSync(`${disk}/wal`).filter((name) => name.endsWith('.wal'))).toHaveLength(1);

    // The reserve is 64 MiB, and writes resume at 80. Only the history can give that back.
    // A node that saw the disk filling would make room before any alarm.
    node.process.signal('SIGSTOP');
    const { bavail, bsize } = statfsSync(disk);
    writeFileSync(`${disk}/filler`, Buffer.alloc(bavail * bsize - 56 * mib));
    node.process.signal('SIGCONT');
    await waitFor(
      'the alarm to end',
      () => cluster.logs().includes('enough free space again') || undefined,
    );
    await waitFor('writes to resume', async () => await kv.set(['more'], 1));
    expect((await kv.get([9])).value).toEqual(new Uint8Array(60_000).fill(179));
  } finally {
    await node.kill();
    spawnSync('umount', [disk]);
  }
});
