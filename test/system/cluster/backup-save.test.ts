/** `backup save`, and the restore of what it saved, against real nodes and a real S3 server. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { userDataPrefix } from '../../../storage/index.ts';
import { read } from '../../storage/backup/samples.ts';
import { program, waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { lacksS3, S3Server } from '../../support/s3.ts';

/** Of 60 KB each and incompressible, so that S3 gets two parts. */
const entryCount = 300;
const valueAt = (at: number) =>
  createHash('shake256', { outputLength: 60_000 }).update(String(at)).digest();

let cluster: TestCluster;
let environment: Record<string, string> = {};

function start(...args: readonly string[]) {
  const child = spawn(process.execPath, [program, ...args], {
    cwd: cluster.directory,
    env: environment,
  });
  const done = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]).then(
    ([stdout, stderr]) => ({ code: child.exitCode, stdout, stderr }),
  );
  return { child, done };
}

const kvorum = async (...args: readonly string[]) => await start(...args).done;

beforeAll(async () => {
  cluster = await startKvCluster(slowElections);
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  environment = { KVORUM_ENDPOINT: endpoints.join(',') };
  await using kv = await openKv({ endpoints });
  for (let key = 0; key < entryCount; key += 10) {
    const commit = kv.atomic();
    for (let at = key; at < key + 10; at += 1) commit.set([at], valueAt(at));
    await commit.commit();
  }
});
afterAll(async () => await cluster.close());

test.skipIf(lacksS3)(
  'an encrypted backup goes to S3, is verified without the cluster, and is restored both ways',
  async () => {
    await using s3 = await S3Server.start();
    const before = environment;
    environment = { ...before, ...s3.environment };
    const recipient = (await kvorum('backup', 'keygen', 'key')).stdout.trim();
    // On a busy machine, progress lines would appear on stderr.
    const place = [`${s3.url}/kv`, '--quiet'];
    const saved = await kvorum('backup', 'save', ...place, '--encrypt-to', recipient);
    expect(saved).toMatchObject({ code: 0, stderr: '' });
    expect(saved.stdout).not.toContain((await cluster.waitForLeader()).endpoint);
    environment = { ...s3.environment, KVORUM_ENDPOINT: `127.0.0.1:${s3.port}` };
    const verified = await kvorum('backup', 'verify', ...place, '--identity', 'key');
    const restore = ['backup', 'restore', ...place, '--identity', 'key'];
    const seeded = await kvorum(...restore, '--data', 'restored');
    environment = { ...before, ...s3.environment };
    const loaded = await kvorum(...restore, '--as', 'copy');
    environment = before;
    expect(verified).toMatchObject({ code: 0, stderr: '' });
    expect(verified.stdout).toMatch(/is intact: 1[78]\.\d Mi?B/);
    expect(seeded).toMatchObject({ code: 0, stderr: expect.stringContaining('nothing later') });
    expect(loaded).toMatchObject({ code: 0, stderr: '' });
    expect(loaded.stdout).toContain(`with ${entryCount} entries`);
    await using kv = await openKv(join(cluster.directory, 'restored'));
    expect((await kv.get([7])).value).toEqual(new Uint8Array(valueAt(7)));
  },
);

test('a save outlives its node, and has the last acknowledged write', async () => {
  const leader = await cluster.waitForLeader();
  const follower = await cluster.waitForFollower();
  await using kv = await openKv({ endpoints: [leader.endpoint] });
  const { versionstamp } = await kv.set(['last'], 1);
  const { child, done } = start('backup', 'save', 'whole.kvbackup');
  await waitFor('the save to begin', () =>
    readdirSync(cluster.directory).find((name) => name.endsWith('.partial')),
  );
  child.kill('SIGSTOP');
  await follower.kill();
  child.kill('SIGCONT');
  const { code, stderr } = await done;
  // A busy machine also prints progress.
  const notes = stderr.replaceAll(/^saving: .*\n/gm, '');
  expect(notes).toMatch(new RegExp(`^${follower.endpoint} failed .*; starting again\n$`));
  expect(code).toBe(0);
  const { items } = await read(readFileSync(join(cluster.directory, 'whole.kvbackup')));
  const entries = (items as [string, string][]).filter(([key]) =>
    key.startsWith(userDataPrefix(0)),
  );
  expect(entries).toHaveLength(entryCount + 1);
  expect(entries.find(([key]) => key.includes('last'))?.[1]).toContain(versionstamp);
});

// Last, because the admin token closes the cluster.
test('only an admin token may save, and only a database that exists', async () => {
  const { stdout: admin } = await kvorum('token', 'create', '--admin');
  writeFileSync(join(cluster.directory, 'admin'), admin);
  const results = await Promise.all([
    kvorum('backup', 'save', 'refused'),
    kvorum('backup', 'save', 'refused', '--token-file', 'token'),
    kvorum('backup', 'save', 'refused', '--token-file', 'admin', '--db', 'nowhere'),
  ]);
  expect(results.map(({ code }) => code)).toEqual([5, 5, 3]);
  expect(results[1].stderr).toContain('admin token');
  expect(readdirSync(cluster.directory).filter((name) => name.startsWith('refused'))).toEqual([]);
});
