/** Backup, restore and recovery of real groups. The tests share one cluster, and each continues the one before. */
import { readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { runCommand } from '../../cmd/run-command.ts';

const blob = Buffer.alloc(900_000, 7);
const quota = { bytes: 10 * 1024 * 1024 };
const lostNames = ['lost', 'forced', 'empty', 'used'];
let cluster: GroupCluster;
let copies = 0;
const points: Awaited<ReturnType<typeof write>>[] = [];

const pathOf = (name: string) => join(cluster.group('g1').directory, name);
const open = async (database: string, group = 'g1') =>
  await openKv({ endpoints: [cluster.node(group).endpoint], database });

/** Returns all output, and rejects with it if the command fails. `@` begins a path in the test's directory. */
async function kvorum(line: string, group = 'g1') {
  const args = line.split(' ').map((word) => (word.startsWith('@') ? pathOf(word.slice(1)) : word));
  const { endpoint } = cluster.node(group);
  const { code, stdout, stderr } = await runCommand([...args, '--endpoint', endpoint]);
  if (code !== 0) throw new Error(`exit ${code}: ${stderr}`);
  return line.endsWith(' json') ? stdout : stdout + stderr;
}

async function write(value: string, group: string) {
  await using kv = await open('shop', group);
  const { versionstamp } = await kv.set(['key'], value);
  return { value, versionstamp, time: new Date().toISOString() };
}

async function read(database: string, group = 'g1') {
  await using kv = await open(database, group);
  return await kv.get(['key']);
}

async function listed(name: string) {
  const databases = await cluster.client().catalog.databases({ withUsage: true });
  return databases.find((each) => each.name === name);
}

async function restored(args: string) {
  await kvorum(`backup restore ${args} --db shop --as copy${++copies}`);
  return await read(`copy${copies}`);
}

/** A new database is an entry in every group's log, after all that came before. */
async function waitForBackups(groups = ['g1', 'g2', 'g3']) {
  const now = Date.now();
  await cluster.createDatabase(`marker${now}`, 'g1');
  for (const group of groups)
    await waitFor(
      `the backup of ${group}`,
      async () => {
        const { backup } = await cluster.client(group).status(cluster.node(group).endpoint);
        return (backup?.restorable?.timeMs ?? 0) > now || undefined;
      },
      40_000,
      100,
    );
}

async function restoreGroup(group: string, source: string) {
  const { dataDirectory } = cluster.node(group);
  await cluster.kill(group);
  rmSync(dataDirectory, { recursive: true });
  const output = await kvorum(`backup restore ${source} --group ${group} --data ${dataDirectory}`);
  expect(output).toContain('kvorum group reconnect');
  await cluster.restart(group);
}

beforeAll(async () => {
  cluster = await GroupCluster.start(2, { groupOptions: { g2: ['--region=eu'] } });
  await cluster.createDatabase('shop', 'g2');
  await using kv = await open('shop', 'g2');
  await kv.setBlob(['blob'], blob);
  // With this lead of g2's log, the database gets an offset in the other groups.
  for (let count = 0; count < 200; count++) await kv.set(['count'], count);
});
afterAll(async () => await cluster.close());

test('one setting covers every group that a database moves through', async () => {
  expect(JSON.parse(await kvorum('backup start @log/ --output json', 'g2'))).toMatchObject({
    triedOn: ['g1/n1', 'g2/n1'],
    unconfirmedGroups: [],
  });
  await cluster.addGroup();
  await waitForBackups();
  points.push(await write('first', 'g2'));
  await cluster.move('shop', 'g3');
  points.push(await write('second', 'g3'));
  await write('overwritten', 'g3');
  await cluster.move('shop', 'g1');
  points.push(await write('third', 'g1'));
  await cluster.move('shop', 'g2');
  await write('last', 'g2');
  for (const name of [...lostNames, 'dropped']) {
    await cluster.createDatabase(name, 'g3');
    await kvorum(`kv set key "real" --db ${name}`);
    await kvorum(`db quota ${name} --size 10MiB`, 'g3');
  }
  await kvorum('db drop dropped --yes');
  await waitForBackups();
  await cluster.kill('g3');
  await cluster.client().groups.remove('g3', { force: true });
});

test.each(['time', 'versionstamp'] as const)(
  'a database is restored to a %s between moves, also from a removed group',
  async (kind) => {
    expect(points).toHaveLength(3);
    for (const point of points) {
      const { value, versionstamp } = await restored(`@log/ --at ${point[kind]}`);
      expect([value, (versionstamp ?? '') > point.versionstamp]).toEqual([point.value, true]);
    }
  },
);

test('its end is in the last owner, and a replacement goes there', async () => {
  expect((await restored('@log/')).value).toBe('last');
  await expect(restored('@log/ --group g3')).rejects.toThrow('g3 did not own');
  expect(await kvorum('backup verify @log/ --replay')).toMatch(/group g1.*group g2.*group g3/s);

  await kvorum(`backup restore @log/ --replace shop --at ${points[1]?.time}`, 'g2');
  expect([(await read('shop', 'g2')).value, (await read('shop-old', 'g2')).value]).toEqual([
    'second',
    'last',
  ]);
});

test('one command brings back a dropped or a lost database, and never its empty stand-in', async () => {
  expect(await kvorum('db move forced --to g2 --force --yes')).toContain('is unavailable until');
  for (const group of ['g1', 'g2']) {
    const endpoints = [cluster.node(group).endpoint];
    await using kv = await openKv({ endpoints, database: 'forced', timeoutMs: 2000 });
    await expect(kv.get(['key'])).rejects.toMatchObject({ outcome: 'not-applied' });
  }
  for (const name of ['empty', 'used']) await kvorum(`db move ${name} --to g1 --empty --yes`);
  await kvorum('kv set key "stray" --db used');
  await waitForBackups(['g1', 'g2']);
  expect((await cluster.client().groups.list()).ownerless).toEqual(['lost', 'forced']);
  await expect(kvorum('backup restore @log/ --as dropped --dry-run')).rejects.toThrow('with --db');
  const refusal = await kvorum('backup restore @log/ --replace used').catch(String);
  const [at] = /--at \S+Z/.exec(refusal) ?? [];
  for (const name of [...lostNames, 'dropped']) {
    await kvorum(`backup restore @log/ --replace ${name}${name === 'used' ? ` ${at}` : ''}`);
    expect([(await read(name)).value, await listed(name)]).toMatchObject(['real', { name, quota }]);
  }
  expect(await listed('lost-old')).toBeUndefined();
});

test('the call StopBackup ships the last commit of another group, and the next start has the setting', async () => {
  const { backup } = await cluster.client().status(cluster.node('g1').endpoint);
  await kvorum('db create last --group g2');
  await kvorum('kv set key "last" --db last');
  await cluster.client().continuousBackup.stop({ atOnce: false });
  await kvorum('backup restore @log/ --db last --as last-copy');
  expect((await read('last-copy')).value).toBe('last');
  const started = JSON.parse(await kvorum('backup start @log/ --output json'));
  expect(started).toMatchObject({ everyMs: backup?.everyMs, keepMs: backup?.keepMs });
});

test('a stop on any node reaches every group', async () => {
  expect(JSON.parse(await kvorum('backup stop --output json', 'g2'))).toMatchObject({
    unconfirmedGroups: [],
  });
  expect((await cluster.client().status(cluster.node('g1').endpoint)).backup).toBeUndefined();
});

test('a save has all groups, and a repository that lacks one neither verifies nor restores', async () => {
  await expect(kvorum('backup save @all.kvbackup')).rejects.toThrow('several groups');
  const { groups } = JSON.parse(await kvorum('backup save @part/ --output json', 'g2')) as {
    groups: { location: string }[];
  };
  expect((await restored('@part/')).value).toBe('second');
  rmSync(dirname(dirname(groups[1]?.location ?? '')), { recursive: true });
  expect(readdirSync(pathOf('part'))).toHaveLength(1);
  await expect(kvorum('backup verify @part/')).rejects.toThrow(/group g2 .* has no full backup/);
  await expect(restored('@part/')).rejects.toThrow('g1 did not own');
});

test('the backup of one database becomes a plain cluster, with higher versionstamps', async () => {
  const { versionstamp } = await write('alone', 'g2');
  await kvorum('backup save @shop.kvbackup --db shop');
  await kvorum('backup restore @shop.kvbackup --data @alone');
  await using kv = await openKv(pathOf('alone'));
  expect((await kv.set(['key'], 1)).versionstamp > versionstamp).toBe(true);
  expect((await restored('@shop.kvbackup')).value).toBe('alone');
  await using copy = await open(`copy${copies}`);
  expect(blob.equals((await copy.getBlob(['blob'])).value ?? Buffer.alloc(0))).toBe(true);
});

test('a database is loaded outside its region only by force', async () => {
  await kvorum('db create bound --region eu');
  await kvorum('export @shop.ndjson --db shop');
  await kvorum('import @shop.ndjson --db bound');
  await kvorum('db quota bound --size 10MiB');
  await kvorum('backup save @bound.kvbackup --db bound');
  await kvorum('backup restore @bound.kvbackup --as within');
  expect(await listed('within')).toMatchObject({ group: 'g2', region: 'eu', quota });
  await expect(kvorum('backup restore @bound.kvbackup --as out --to g1')).rejects.toThrow(
    /exit 2.*region eu/,
  );
  await kvorum('backup restore @bound.kvbackup --as out --to g1 --force');
  expect((await read('out')).value).toBe('alone');
});

test('a restored group gives up the database that has left it since', async () => {
  await kvorum('backup save @before/');
  await cluster.move('shop', 'g1');
  await write('moved', 'g1');
  await expect(kvorum('backup restore @before/ --data @new')).rejects.toThrow('--group');
  await restoreGroup('g2', '@before/');
  await kvorum('group reconnect');
  expect((await read('shop', 'g2')).value).toBe('moved');
  expect((await read('bound')).value).toBe('alone');
});

test('all groups are restored from both sides of a move, and one is recovered', async () => {
  await kvorum('backup save @g1.kvbackup --group g1');
  await kvorum('db move shop --to g2');
  const { versionstamp } = await write('back', 'g2');
  await kvorum('backup save @g2.kvbackup --group g2');
  await Promise.all(
    ['g1', 'g2'].map(async (group) => await restoreGroup(group, `@${group}.kvbackup`)),
  );
  await kvorum('group reconnect');
  expect(await read('shop')).toMatchObject({ value: 'back', versionstamp });
  expect((await write('again', 'g1')).versionstamp > versionstamp).toBe(true);

  const { dataDirectory, peerAddress } = cluster.node('g2');
  await cluster.kill('g2');
  expect(await kvorum(`cluster recover ${dataDirectory} --force --yes`)).toContain(
    'kvorum group reconnect',
  );
  await cluster.restart('g2');
  await kvorum('group reconnect');
  expect((await read('shop')).value).toBe('again');

  await kvorum(`token reset-admin --data ${dataDirectory} --peer ${peerAddress}`);
  await expect(kvorum('db list')).rejects.toThrow('exit 5');
});
