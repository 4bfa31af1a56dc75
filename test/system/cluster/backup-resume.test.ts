/** Large backups and restores continue after `kill -9` of the command or the node, and after an outage of the store. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { program, type TestCluster } from '../../support/cluster/cluster-process.ts';
import { slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { lacksS3, S3Server } from '../../support/s3.ts';

const mib = 1024 * 1024;
/** Eight pieces. */
const entryCount = 1100;
const valueAt = (at: number) =>
  createHash('shake256', { outputLength: 60_000 }).update(String(at)).digest();

let cluster: TestCluster;
let environment: Record<string, string> = {};
let recipient = '';

const endpoints = () => cluster.nodes.map(({ endpoint }) => endpoint);
const pathOf = (name: string) => resolve(cluster.directory, name);

function start(...args: readonly string[]) {
  const child = spawn(process.execPath, [program, ...args, '--output=json', '--timeout=30s'], {
    cwd: cluster.directory,
    env: environment,
  });
  const done = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  const result = async () => {
    const [stdout, stderr] = await done;
    if (child.exitCode !== 0) throw new Error(`${args.join(' ')}: ${stderr}`);
    return { ...JSON.parse(stdout), stderr };
  };
  return { child, done, result };
}

const kvorum = async (...args: readonly string[]) => await start(...args).result();
const until = async (holds: () => boolean | Promise<boolean>) =>
  await vi.waitFor(async () => expect(await holds()).toBe(true), { interval: 2, timeout: 120_000 });

async function killWhen(args: readonly string[], holds: () => boolean) {
  const { child, done } = start(...args);
  await until(() => child.exitCode !== null || holds());
  child.kill('SIGKILL');
  const [, stderr] = await done;
  expect(child.signalCode ?? stderr).toBe('SIGKILL');
}

function find(folder: string, pattern: RegExp) {
  const names = existsSync(pathOf(folder))
    ? readdirSync(pathOf(folder), { recursive: true, encoding: 'utf8' })
    : [];
  return names.filter((name) => pattern.test(name)).map((name) => join(pathOf(folder), name));
}

const hasPieces = (folder: string, count: number) =>
  find(folder, /\.partial$/).some((path) => statSync(path).size > count * 8 * mib);
const keepers = () =>
  cluster.nodes.filter(
    ({ dataDirectory }) => find(join(dataDirectory, 'state/backups'), /PLAN$/).length > 0,
  );

/** Returns the other keys. */
async function compare(opening: ReturnType<typeof openKv>) {
  await using kv = await opening;
  const others: unknown[] = [];
  let count = 0;
  for await (const {
    key: [at],
    value,
  } of kv.list<Uint8Array>({ prefix: [] })) {
    if (typeof at === 'number' && valueAt(at).equals(value)) count += 1;
    else others.push(at);
  }
  expect(count).toBe(entryCount);
  return others;
}

async function write(key: string) {
  await using kv = await openKv({ endpoints: endpoints() });
  return (await kv.set([key], 1)).versionstamp;
}

beforeAll(async () => {
  cluster = await startKvCluster(slowElections);
  mkdirSync(pathOf('tmp'));
  environment = { KVORUM_ENDPOINT: endpoints().join(','), TMPDIR: pathOf('tmp') };
  await using kv = await openKv({ endpoints: endpoints() });
  for (let key = 0; key < entryCount; key += 10) {
    const commit = kv.atomic();
    for (let at = key; at < key + 10; at += 1) commit.set([at], valueAt(at));
    await commit.commit();
  }
  await kvorum('backup', 'keygen', 'key');
  recipient = /age1\w+/.exec(readFileSync(pathOf('key'), 'utf8'))?.[0] ?? '';
  // A state counts as large only once its checkpoints are written.
  for (const { dataDirectory } of cluster.nodes)
    await until(
      () =>
        find(dataDirectory, /\.values$/).reduce((sum, path) => sum + statSync(path).size, 0) >=
        60_000 * entryCount,
    );
});
afterAll(async () => await cluster.close());

test('an encrypted save to a file outlives its command and its node, and so does its restore', async () => {
  const save = ['backup', 'save', 'file/x.age', '--encrypt-to', recipient];
  await killWhen(save, () => hasPieces('file', 1));
  await write('after the save began');
  const { child, result } = start(...save, '--resume');
  await until(() => hasPieces('file', 3));
  child.kill('SIGSTOP');
  const [keeper] = keepers();
  await keeper?.kill();
  keeper?.start();
  child.kill('SIGCONT');
  const { bytes, resumedBytes, receivedBytes, stderr } = await result();
  expect(stderr).toContain('lacks later writes');
  expect(resumedBytes).toBeGreaterThanOrEqual(8 * mib);
  expect([bytes, resumedBytes + receivedBytes]).toEqual([
    statSync(pathOf('file/x.age')).size,
    bytes,
  ]);
  expect([readdirSync(pathOf('file')), keepers()]).toEqual([['x.age'], []]);

  const restore = ['backup', 'restore', 'file/x.age', '--identity', 'key', '--data', 'new'];
  await killWhen(restore, () => existsSync(pathOf('new/seeding/RESTORE')));
  expect(await kvorum(...restore)).toMatchObject({ resumed: true });
  expect(await compare(openKv(pathOf('new')))).toEqual([]);
  for (const name of ['new', 'file']) rmSync(pathOf(name), { recursive: true });
});

test('--fresh removes an interrupted save', async () => {
  await killWhen(['backup', 'save', 'fresh/'], () => hasPieces('fresh', 1));
  expect((await kvorum('backup', 'list', 'fresh/')).unfinished).toHaveLength(1);
  expect(await kvorum('backup', 'save', 'fresh/', '--fresh')).toMatchObject({ resumedBytes: 0 });
  expect([find('fresh', /kvbackup/).length, keepers()]).toEqual([1, []]);
  rmSync(pathOf('fresh'), { recursive: true });
});

test('a repeated save continues without --resume if nothing was written', async () => {
  const save = ['backup', 'save', 'idle/'];
  await killWhen(save, () => hasPieces('idle', 1));
  const { resumedBytes, location, bytes } = await kvorum(...save);
  expect(resumedBytes).toBeGreaterThanOrEqual(8 * mib);
  expect(await kvorum('backup', 'verify', location)).toMatchObject({ bytes });
  rmSync(pathOf('idle'), { recursive: true });
});

test('a repeated save has every write from before the repeat', async () => {
  const save = ['backup', 'save', 'again/'];
  await killWhen(save, () => hasPieces('again', 1));
  const written = await write('before the repeat');
  const { versionstamp, stderr } = await kvorum(...save);
  expect(versionstamp >= written).toBe(true);
  expect(stderr).toContain('--resume');
  expect([find('again', /kvbackup/).length, keepers()]).toEqual([1, []]);
  rmSync(pathOf('again'), { recursive: true });
});

test.skipIf(lacksS3)('saves to S3 continue, as pieces and as one object', async () => {
  await using s3 = await S3Server.start();
  environment = { ...environment, ...s3.environment, AWS_MAX_ATTEMPTS: '1' };
  const [repository, object] = [`${s3.url}/kv`, `${s3.url}/one/x.kvbackup`];
  const hasPiece = (number: number) => find(s3.directory, new RegExp(`-0+${number}$`)).length > 0;
  await killWhen(['backup', 'save', repository], () => hasPiece(1));
  const { result } = start('backup', 'save', repository, '--resume');
  await until(() => hasPiece(4));
  await s3.stop();
  await s3.resume();
  const { resumedBytes, location, bytes } = await result();
  expect(resumedBytes).toBeGreaterThan(0);
  expect(await kvorum('backup', 'verify', location)).toMatchObject({ bytes });

  const save = ['backup', 'save', object, '--db', 'default'];
  await killWhen(save, () =>
    find(s3.directory, /resume$/).some((path) => readFileSync(path, 'utf8').includes('"tags":["')),
  );
  expect((await kvorum(...save, '--resume')).resumedBytes).toBeGreaterThan(0);
  expect(readdirSync(join(s3.directory, 'one'))).toEqual(['x.kvbackup']);
  await kvorum('backup', 'verify', object);
});

test('the first full backup and its log outlive their leader, and a load into the cluster continues', async () => {
  const leader = await cluster.waitForLeader();
  const { done } = start('backup', 'start', 'continuous');
  await until(() => hasPieces('continuous', 1));
  await leader.kill();
  await done;
  const [partial = ''] = find('continuous', /kvbackup.*partial$/);
  const { ino } = statSync(partial);
  await cluster.waitForLeader();
  const versionstamp = await write('under the next leader');
  leader.start();
  await until(async () => (await kvorum('status')).backup.restorable?.versionstamp >= versionstamp);
  expect(find('continuous', /full\/./).map((path) => statSync(path).ino)).toEqual([ino]);
  expect(partial).toContain(find('continuous', /full\/./)[0]);
  await kvorum('backup', 'stop');

  const restore = ['backup', 'restore', 'continuous', '--as', 'copy'];
  await killWhen(restore, () =>
    find('tmp', /RESTORE$/).some((path) => /"step":(?:96|\d{3})/.test(readFileSync(path, 'utf8'))),
  );
  const journal = readFileSync(find('tmp', /RESTORE$/)[0] ?? '', 'utf8');
  expect(journal).toContain((await kvorum(...restore)).id);
  expect(await compare(openKv({ endpoints: endpoints(), database: 'copy' }))).toContain(
    'under the next leader',
  );
  expect([find('tmp', /kvorum-restore/), keepers()]).toEqual([[], []]);
});
