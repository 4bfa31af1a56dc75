/** What a restored copy and a replacement do with jobs, indexes and schedules, through the command. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { notApplied } from '../../../client/core/errors.ts';
import { CatalogClient, ClusterClient } from '../../../client/core/index.ts';
import { openKv } from '../../../client/index.ts';
import { runCommand } from '../../cmd/run-command.ts';
import { TestCluster } from '../../support/cluster/cluster-process.ts';

let cluster: TestCluster;
let endpoints: string[];

beforeAll(async () => {
  cluster = await TestCluster.start();
  endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
});
afterAll(async () => await cluster.close());

const attempt = async (line: string) =>
  await runCommand([...line.split(' '), '--endpoint', endpoints.join()]);

async function kvorum(line: string): Promise<string> {
  const { code, stdout, stderr } = await attempt(line);
  expect([line, code, code === 0 ? '' : stderr]).toEqual([line, 0, '']);
  return stdout + stderr;
}

async function open(database: string) {
  const kv = await openKv({ endpoints, database });
  onTestFinished(() => kv.close());
  return kv;
}

async function save(database: string): Promise<string> {
  const file = join(cluster.directory, `${database}.kvbackup`);
  await kvorum(`backup save ${file} --db ${database}`);
  return file;
}

test('the restore and doctor name the jobs that a copy holds back, and the command releases them', async () => {
  await kvorum('db create shop');
  await kvorum('queue send 1 --db shop --topic mail');
  await kvorum('queue schedule set billing @yearly 1 --db shop');
  const file = await save('shop');
  const held = 'the restored messages in the queue mail, and the ticks of the schedule "billing"';
  const named = new RegExp(`holds back ${held}[^]*kvorum queue release --db preview`);
  expect(await kvorum(`backup restore ${file} --as preview`)).toMatch(named);
  expect((await attempt('doctor')).stdout).toMatch(named);
  expect(await kvorum(`backup restore ${file} --db shop --replace preview`)).toMatch(named);
  expect(await kvorum('queue stats --db preview')).toContain('held back');
  expect(await kvorum('queue schedule list --db preview')).toContain('held back');

  expect(await kvorum('queue release --db preview')).toContain(`released ${held}`);
  const jobs = (await open('preview')).queue('mail');
  expect(await jobs.receiveMany({ limit: 1, waitMs: 10_000 })).toMatchObject([{ value: 1 }]);
  expect(await kvorum('queue release --db preview')).toContain('no jobs are held back');

  await kvorum('db drop shop --yes');
  expect(await kvorum(`backup restore ${file} --as shop`)).not.toContain('holds back');
});

test('a replacement keeps the indexes and schedules, or replaces nothing', async () => {
  await kvorum('db create users');
  const kv = await open('users');
  const byEmail = { on: ['users'], fields: ['email'] };
  for (const name of ['ada', 'eve']) await kv.set(['users', name], { email: 'a@b.c' });
  await kv.createIndex('by_email', byEmail);
  await kv.schedule('billing', '@yearly', 'old');
  const file = await save('users');
  await kv.delete(['users', 'eve']);
  await kv.dropIndex('by_email');
  await kv.createIndex('by_email', { ...byEmail, unique: true });
  await kv.createIndex('flat', { ...byEmail, depth: 1, where: { role: 'admin' } });
  await kv.schedule('billing', '@monthly', 'new', { backoffSchedule: [], orderingKey: 'a' });
  await kv.schedule('cleanup', '@yearly', 1, { topic: 'chores', skipIfQueued: true });
  const schedules = await kvorum('queue schedule list --db users --output json');

  expect(await attempt(`backup restore ${file} --replace users`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('users was not replaced, because its index "by_email"'),
  });
  expect(await kvorum('db list')).not.toContain('users-');
  await kvorum(`backup restore ${file} --as rescue`);
  expect((await attempt('db replace users --with rescue')).code).toBe(1);
  await kvorum('kv delete users/ada --db rescue');
  expect((await kv.get(['by_email', 'a@b.c'], { withPrimaryKey: true })).primaryKey).toEqual([
    'users',
    'ada',
  ]);

  const client = new ClusterClient({ endpoints, timeoutMs: 20_000 }, { clock: new SystemClock() });
  onTestFinished(() => client.close());
  const databases = await client.catalog.databases();
  const [id, copyId] = ['users', 'rescue'].map(
    (name) => databases.find((each) => each.name === name).id,
  );
  await expect(
    client.catalog.replaceDatabase({ id, copyId, keptId: randomUUID(), keptName: 'kept' }),
  ).rejects.toThrow(/lacks the index "by_email".*the schedule "billing", the schedule "cleanup"/);

  await kvorum('db replace users --with rescue');
  expect((await kv.get(['by_email', 'a@b.c'], { withPrimaryKey: true })).primaryKey).toEqual([
    'users',
    'eve',
  ]);
  await expect(kv.set(['users', 'bob'], { email: 'a@b.c' })).rejects.toThrow('by_email');
  expect(await kvorum('index list --db users')).toContain('flat');
  expect(await kvorum('queue schedule list --db users --output json')).toBe(schedules);
});

test.for(['', ' --no-queues'])('a copy without jobs stays a copy: --as%s', async (flag) => {
  const [live, copy] = ['live', 'stage'].map((name) => name + flag.length);
  await kvorum(`db create ${live}`);
  if (flag !== '') await kvorum(`queue send 0 --db ${live}`);
  expect(await kvorum(`backup restore ${await save(live)} --as ${copy}${flag}`)).not.toMatch(
    /hold/,
  );
  expect((await attempt('doctor')).stdout).not.toContain(`${copy} is a restored copy`);
  const receive = async () => {
    const jobs = (await open(copy)).queue('mail');
    const messages = await jobs.receiveMany({ limit: 9, waitMs: 10_000, leaseMs: 600_000 });
    for (const message of messages) await message.accept();
    return messages.map(({ value }) => value);
  };

  // Its own jobs come back from its own backup, directly or by way of another copy.
  await kvorum(`queue send 1 --db ${copy} --topic mail`);
  await kvorum(`queue schedule set own @yearly 1 --db ${copy}`);
  const own = await save(copy);
  expect(await kvorum(`backup restore ${own} --replace ${copy}`)).not.toContain('holds back');
  expect(await receive()).toEqual([1]);
  expect(await kvorum(`backup restore ${own} --as ${copy}-rescue`)).toContain('holds back');
  expect(await kvorum(`db replace ${copy} --with ${copy}-rescue`)).not.toContain('holds back');
  expect(await receive()).toEqual([1]);
  await kvorum(`backup restore ${own} --replace ${copy}${flag}`);

  await kvorum(`queue send 2 --db ${live} --topic mail`);
  const refresh = `backup restore ${await save(live)} --db ${live} --replace ${copy}`;
  expect(await kvorum(refresh)).toContain('holds back the restored messages');
  await kvorum(`queue send 3 --db ${copy} --topic mail`);
  expect(await receive()).toEqual([3]);
});

test("a failed replacement leaves the copy's indexes and schedules as they were", async () => {
  for (const name of ['crm', 'draft']) await kvorum(`db create ${name}`);
  const [live, copy] = [await open('crm'), await open('draft')];
  for (const name of ['ada', 'eve']) await copy.set(['users', name], { age: 1, name });
  await live.createIndex('added', { on: ['users'], fields: ['name'] });
  await live.createIndex('by_age', { on: ['users'], fields: ['age'], unique: true });
  await copy.createIndex('by_age', { on: ['users'], fields: ['age', 'name'], unique: true });
  await live.schedule('billing', '@monthly', 'live');
  await live.schedule('cleanup', '@monthly', 'live');
  await copy.schedule('billing', '@yearly', 'own');
  const definitions = async () => [
    (await copy.indexes()).map(({ name, fields, unique, state }) => [name, fields, unique, state]),
    await kvorum('queue schedule list --db draft --output json'),
  ];
  const before = await definitions();
  expect((await attempt('db replace crm --with draft')).stderr).toContain('was not replaced');
  expect(await definitions()).toEqual(before);

  // Here the last step fails.
  await copy.delete(['users', 'eve']);
  const refusal = vi
    .spyOn(CatalogClient.prototype, 'replaceDatabase')
    .mockRejectedValue(notApplied('UNREACHABLE', 'no leader', ''));
  onTestFinished(() => refusal.mockRestore());
  expect((await attempt('db replace crm --with draft')).stderr).toContain('no leader');
  expect(await definitions()).toEqual(before);
});
