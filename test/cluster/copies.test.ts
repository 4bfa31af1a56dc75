/** What a restored copy and a replacement do with jobs, indexes and schedules, through the command. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../base/system.ts';
import { ClusterClient } from '../../client/core/index.ts';
import { openKv } from '../../client/index.ts';
import { runCommand } from '../cmd/run-command.ts';
import { TestCluster } from '../support/cluster/cluster-process.ts';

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
