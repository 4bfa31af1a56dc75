/** Indexes through a failover, restores and a recovery, on real processes. The tests build on each other. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv, type Kv } from '../../../client/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { tryKvorum } from '../../support/cluster/command.ts';
import { hasReached } from '../../support/cluster/backup-reach.ts';

const count = 8000;
const byEmail = { on: ['users'], fields: ['email'], unique: true };
let cluster: TestCluster;
let kv: Kv;
let midBuild = '';

const at = (name: string) => join(cluster.directory, name);
const endpoints = () => cluster.nodes.map(({ endpoint }) => endpoint);

async function kvorum(...args: string[]) {
  const { code, stdout, stderr } = await tryKvorum(args, { KVORUM_ENDPOINT: endpoints().join() });
  return `exit ${code}: ${stdout}${stderr}`;
}

async function run(...args: string[]) {
  expect(await kvorum(...args)).toMatch(/^exit 0/);
}

async function waitForBackup(versionstamp: string) {
  await waitFor('the backup', async () => await hasReached(at('backups/'), versionstamp));
}

async function expectIndex(database: Kv) {
  expect(await database.count({ prefix: ['by_email'] })).toBe(count);
  await expect(database.set(['users', 'new'], { email: 'é7' })).rejects.toMatchObject({
    code: 'UNIQUE_VIOLATION',
  });
}

const untilReady = async (database: Kv) =>
  await waitFor('the build', async () =>
    (await database.indexes()).find(({ state }) => state === 'ready'),
  );

beforeAll(async () => {
  cluster = await TestCluster.start();
  kv = await openKv({ endpoints: endpoints() });
  for (let first = 0; first < count; first += 1000) {
    const commit = kv.atomic();
    for (let id = first; id < first + 1000; id += 1)
      commit.set(['users', id], { email: `é${id}`, team: 1 });
    await commit.commit();
  }
  await run('backup', 'start', at('backups/'));
  await waitForBackup('0');
});
afterAll(async () => {
  kv.close();
  await cluster.close();
});

test('a build survives a killed leader', async () => {
  const leader = await cluster.waitForLeader();
  // On a busy machine, a build may end between two looks.
  await waitFor('a build in progress', async () => {
    await kv.dropIndex('by_email');
    await kv.createIndex('by_email', { ...byEmail, wait: false });
    for (;;) {
      midBuild = (await kv.set(['mark'], 1)).versionstamp;
      const [index] = await kv.indexes();
      if (index?.scanned !== 0) return index?.state === 'building' || undefined;
    }
  });
  await leader.kill();
  expect(await untilReady(kv)).toMatchObject({ scanned: count });
  expect(await kv.verifyIndex('by_email')).toMatchObject({ problems: [] });
  await expectIndex(kv);
  leader.start();
  await cluster.waitForCatchUp(leader);
});

test('a restore to a moment of the build completes it', async () => {
  await waitForBackup(midBuild);
  await run('backup', 'restore', at('backups/'), '--at', midBuild, '--data', at('restored'));
  await using restored = await openKv(at('restored'));
  expect(await untilReady(restored)).toMatchObject({ name: 'by_email' });
  await expectIndex(restored);
});

test('a replacement brings a ready and a failed index, which doctor reports', async () => {
  await expect(kv.createIndex('by_team', { ...byEmail, fields: ['team'] })).rejects.toThrow(
    'by_team',
  );
  await run('backup', 'save', at('one.kvbackup'), '--db', 'default');
  for (const name of ['by_email', 'by_team']) await kv.dropIndex(name);
  await run('backup', 'restore', at('one.kvbackup'), '--replace', 'default', '--expiries', 'shift');
  expect(await kv.indexes()).toMatchObject([
    { state: 'ready' },
    { state: 'failed', failedKeys: { length: 2 } },
  ]);
  await expectIndex(kv);
  expect(await kvorum('doctor')).toContain('indexes whose build has failed: 1');
});

test('a recovered survivor has the index', async () => {
  const survivor = await cluster.waitForLeader();
  await Promise.all(cluster.nodes.map(async (node) => await node.kill()));
  await run('cluster', 'recover', survivor.dataDirectory, '--yes');
  survivor.start();
  await using recovered = await waitFor(
    'the node',
    async () => await openKv({ endpoints: [survivor.endpoint] }),
  );
  await expectIndex(recovered);
  expect(await recovered.indexes()).toHaveLength(2);
});
