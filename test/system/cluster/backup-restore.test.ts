/** `kvorum backup restore` from the continuous backup of a real cluster, after a wrong deletion. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { KvorumClient } from '../../../client/core/index.ts';
import { openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../support/cluster/command.ts';
import { hasReached } from '../../support/cluster/backup-reach.ts';
import { setInlineBlob } from '../../support/inline-blob.ts';

const blobs = { inline: Buffer.alloc(100_000, 1), uploaded: Buffer.alloc(900_000, 2) };
let cluster: TestCluster;
let repository: string;
let before: { readonly time: string; readonly versionstamp: string };
let deletedAt: string;

const endpointsOf = ({ nodes }: TestCluster) => nodes.map(({ endpoint }) => endpoint);

/** Returns the output. Rejects if the command fails. */
async function kvorum(...args: string[]) {
  return (await runKvorum(args, { KVORUM_ENDPOINT: endpointsOf(cluster).join() })).stdout;
}

async function waitForBackup(versionstamp: string) {
  await waitFor('the backup', async () => await hasReached(repository, versionstamp));
}

async function expectUsers(kv: Kv) {
  expect((await kv.get(['users', 'ada'])).value).toBe('Ada');
  for (const [name, bytes] of Object.entries(blobs)) {
    expect(bytes.equals((await kv.getBlob(['users', name])).value ?? Buffer.alloc(0))).toBe(true);
  }
}

beforeAll(async () => {
  cluster = await TestCluster.start(1);
  repository = join(cluster.directory, 'backups/');
  await kvorum('backup', 'start', repository);
  await waitForBackup('0'.repeat(20));
  await using kv = await openKv({ endpoints: endpointsOf(cluster) });
  await setInlineBlob(kv, ['users', 'inline'], blobs.inline);
  await kv.setBlob(['users', 'uploaded'], blobs.uploaded);
  await kv.enqueue('welcome');
  const { versionstamp } = await kv.set(['users', 'ada'], 'Ada');
  before = { versionstamp, time: new Date().toISOString() };
  await kvorum('kv', 'delete', '--prefix', 'users/', '--yes');
  deletedAt = (await kv.set(['later'], true)).versionstamp;
  await waitForBackup(deletedAt);
});
afterAll(async () => await cluster.close());

test('a prefix that was deleted by mistake comes back in a new database', async () => {
  const restored = await kvorum(
    'backup',
    'restore',
    repository,
    '--at',
    before.time,
    '--as',
    'copy',
  );
  expect(restored).toContain(`the last commit at or before ${before.time}`);
  await using kv = await openKv({ endpoints: endpointsOf(cluster), database: 'copy' });
  await expectUsers(kv);
  expect((await kv.get(['later'])).value).toBeNull();
  const entry = await kv.get(['users', 'ada']);
  expect((entry.versionstamp ?? '') > deletedAt).toBe(true);
  expect(
    (
      await kv
        .atomic()
        .check({ ...entry, versionstamp: before.versionstamp })
        .commit()
    ).ok,
  ).toBe(false);
  expect((await kv.atomic().check(entry).commit()).ok).toBe(true);
  await kvorum('queue', 'release', '--db', 'copy');
  expect(await new Promise((resolve) => void kv.listenQueue(resolve))).toBe('welcome');
});

test('a restored node founds a new cluster whatever its initial cluster, and two nodes join', async () => {
  await using restored = await TestCluster.prepare(3);
  const first = restored.node('n2');
  for (const name of ['n1', 'n3']) await restored.drop(restored.node(name));
  const args = ['--at', before.versionstamp, '--data', first.dataDirectory];
  await kvorum('backup', 'restore', repository, ...args);
  first.start();
  await restored.waitForLeader();
  for (const name of ['n1', 'n3']) (await restored.prepareJoining(name, first)).start();
  const client = new KvorumClient(
    { endpoints: [first.endpoint], timeoutMs: 5000 },
    { clock: new SystemClock() },
  );
  const status = await waitFor('three voters', async () => {
    const found = await client.status(first.endpoint);
    const voters = found.members.filter(({ standing }) => standing === 'voter');
    const isSettled = found.membership?.isCommitted === true && !found.membership.isJoint;
    return voters.length === 3 && isSettled ? found : undefined;
  }).finally(() => client.close());
  expect(status.clusterId).not.toBe((await cluster.node('n1').status()).cluster_id);
  expect(status.backup).toBeUndefined();

  await restored.drop(first);
  await using kv = await openKv({ endpoints: endpointsOf(restored) });
  await expectUsers(kv);
  expect((await kv.get(['users', 'ada'])).versionstamp).toBe(before.versionstamp);
  const { versionstamp } = await kv.set(['new'], 1);
  expect(versionstamp > `00000001${'0'.repeat(12)}`).toBe(true);
  await kv.setBlob(['new blob'], blobs.uploaded);
  const { versionstamp: next } = await kv.set(['new', 'er'], 2);
  const firstEvent = async (since: string) => {
    for await (const event of kv.changes({ prefix: ['new'] }, { since }))
      if (event.kind !== 'progress') return event;
    return undefined;
  };
  expect(await firstEvent(deletedAt)).toMatchObject({ kind: 'resync' });
  expect(await firstEvent(versionstamp)).toMatchObject({ kind: 'commit', versionstamp: next });

  // The old cluster's log is far behind this one's.
  const file = join(cluster.directory, 'other.kvbackup');
  await kvorum('backup', 'save', file, '--endpoint', endpointsOf(restored).join(','));
  await kvorum('backup', 'restore', file, '--as', 'other');
  await using other = await openKv({ endpoints: endpointsOf(cluster), database: 'other' });
  const { versionstamp: raised } = await other.set(['new'], 3);
  expect(raised > next).toBe(true);
  await other.set(['new'], 4);
  await using own = await openKv({ endpoints: endpointsOf(cluster) });
  await waitForBackup((await own.set(['later'], true)).versionstamp);
  await kvorum('backup', 'restore', repository, '--db', 'other', '--at', raised, '--as', 'earlier');
  await using earlier = await openKv({ endpoints: endpointsOf(cluster), database: 'earlier' });
  expect((await earlier.get(['new'])).value).toBe(3);
});
