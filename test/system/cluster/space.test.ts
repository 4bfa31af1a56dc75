/** Another program fills a real disk at once. Needs the right to mount a tmpfs. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { TestCluster, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';

test('a node on a disk that fills at once serves reads, restarts, resumes and compacts', async ({
  skip,
}) => {
  const token = 'a-token-for-tests';
  await using cluster = await TestCluster.prepare(1, { token });
  const node = cluster.node('n1');
  const disk = node.dataDirectory;
  mkdirSync(disk, { recursive: true });
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=160m', 'tmpfs', disk]).status !== 0)
    skip('mounting a tmpfs is not permitted here');
  const fill = (name: string) => {
    const { bavail, bsize } = statfsSync(disk);
    try {
      writeFileSync(`${disk}/${name}`, Buffer.alloc(bavail * bsize + 1));
    } catch (error) {
      if (!String(error).includes('ENOSPC')) throw error;
    }
  };
  try {
    node.start();
    await cluster.waitForLeader(60_000);
    await using kv = await openKv({ endpoints: [node.endpoint], timeoutMs: 10_000 });
    const value = new Uint8Array(randomBytes(50_000));
    let count = 0;
    const write = async () => {
      await kv.set(['k', count], value);
      count += 1;
      return true;
    };
    const writeUntilRefused = async () => {
      for (;;) await write();
    };
    const expectAll = async () => {
      expect(await kv.count({ prefix: ['k'] })).toBe(count);
      expect((await kv.get(['k', count - 1])).value).toEqual(value);
    };
    const refusal = { code: 'DISK_FULL', outcome: 'not-applied' };
    for (let number = 0; number < 100; number += 1) await write();
    const increment = async (key: string) => {
      const headers = { authorization: `Bearer ${token}`, 'idempotency-key': key };
      const request = { method: 'POST', headers, body: '1' };
      return await (await fetch(`${node.httpUrl}/v2/json/increment/n`, request)).json();
    };
    const applied = await increment('applied');

    fill('first');
    await expect(writeUntilRefused()).rejects.toMatchObject(refusal);
    expect(await increment('applied')).toEqual(applied);
    expect(await increment('new')).toMatchObject({ error: refusal });
    await expectAll();
    rmSync(`${disk}/first`);
    await waitFor('writes to resume', write);
    expect(node.isRunning).toBe(true);

    await node.kill();
    fill('second');
    node.start();
    await cluster.waitForLeader(60_000);
    await expectAll();
    fill('third');
    await expect(writeUntilRefused()).rejects.toMatchObject(refusal);
    node.process.signal('SIGTERM');
    expect((await node.process.exited).code).toBe(0);

    for (const name of ['second', 'third']) rmSync(`${disk}/${name}`);
    node.start();
    await waitFor('writes to resume', write);
    await expectAll();
    const compact = new TestProcess(['compact', '--endpoint', node.endpoint]);
    expect((await compact.exited).code).toBe(0);
    expect(compact.output).toMatch(/^n1 +[\d.]+ MiB +[\d.]+ MiB/m);
    await expectAll();
  } finally {
    await node.kill();
    spawnSync('umount', [disk]);
  }
});
