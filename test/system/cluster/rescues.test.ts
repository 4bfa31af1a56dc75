/** What an operator does to get data back, on one cluster. The tests build on each other. */
import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { runKvorum, tryKvorum } from '../../support/cluster/command.ts';

const blob = Buffer.alloc(2_500_000, 'blob');
let cluster: TestCluster;
let repository: string;
let env: NodeJS.ProcessEnv;

const endpointsOf = ({ nodes }: TestCluster) => nodes.map(({ endpoint }) => endpoint);
const kvorum = async (line: string) => await runKvorum(line.split(' '), env);
const json = async (line: string) => JSON.parse((await kvorum(`${line} --output json`)).stdout);

async function startBackup(): Promise<void> {
  await kvorum(`backup start ${repository} --keep 7d`);
  await waitFor('a full backup', async () => (await json('status')).backup?.lastFull ?? undefined);
}

beforeAll(async () => {
  cluster = await TestCluster.start();
  env = { KVORUM_ENDPOINT: endpointsOf(cluster).join() };
  repository = join(cluster.directory, 'backups');
  await kvorum('db create shop');
  await using kv = await openKv({ endpoints: endpointsOf(cluster), database: 'shop' });
  await kv.set(['orders', 1], 'paid', { expireIn: 3_600_000 });
  await kv.set(['orders', 2], 'open');
  await kv.set(['orders', 3], 3);
  await kv.setBlob(['orders', 'scan'], blob);
  for (const value of [1, 2]) await kvorum(`queue send ${value} --db shop --ordering-key a`);
  await kvorum('queue send 3 --db shop --topic mail --delay 1h');
  await kvorum('queue schedule set billing @yearly 1 --db shop');
  await startBackup();
});
afterAll(async () => await cluster.close());

test('stop ships the last commit, and a copy without queues has only entries', async () => {
  await using kv = await openKv({ endpoints: endpointsOf(cluster), database: 'shop' });
  await kv.set(['last'], true);
  expect(await json('backup stop')).toMatchObject({ complete: true, missing: [] });
  expect(
    await json(`backup restore ${repository} --db shop --as preview --no-queues`),
  ).toMatchObject({
    entries: 5,
    messages: 0,
    schedules: 0,
    leftOut: { messages: 3, schedules: 1 },
  });
  expect(await json('export - --dry-run --db preview')).toMatchObject({
    entries: 5,
    messages: 0,
    notes: [expect.stringContaining('expiry')],
  });
});

test('with a lost store, the backup stops only if its last commits are given up', async () => {
  await startBackup();
  await kvorum(`backup verify ${repository}`);
  renameSync(repository, `${repository}-gone`);
  await kvorum('kv set unshipped 1');
  await expect(kvorum('backup stop --wait 500ms')).rejects.toMatchObject({ code: 1 });
  const { stdout, stderr } = await kvorum('backup stop --wait 0');
  expect(stdout).toContain('continuous backup is off');
  expect(stderr).toMatch(/warning: .*backups lacks the commits after .*, up to /);
});

test('without a leader, an eventual export has everything, and import takes it', async () => {
  const last = await cluster.waitForFollower();
  await cluster.waitForCatchUp(last);
  const [whole, file] = ['whole', 'rescue'].map((name) =>
    join(cluster.directory, `${name}.ndjson`),
  );
  await kvorum(`export ${whole} --db shop`);
  for (const node of cluster.nodes) if (node !== last) await node.kill();
  await waitFor('the leader to be missed', async () => {
    const { stderr } = await tryKvorum([
      'export',
      '-',
      '--endpoint',
      last.endpoint,
      '--timeout',
      '2s',
    ]);
    return stderr.includes('pass --consistency eventual') ? true : undefined;
  });
  expect((await kvorum(`export ${file} --db shop --consistency eventual`)).stderr).toContain(
    "one node's copy",
  );
  expect(readFileSync(file).equals(readFileSync(whole))).toBe(true);
  const other = await TestCluster.start(1);
  try {
    const { stdout } = await kvorum(`import ${file} --endpoint ${endpointsOf(other).join()}`);
    expect(stdout).toBe('imported 5 entries and 3 messages\n');
  } finally {
    await other.close();
  }
});
