import { existsSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { beforeEach, expect, test, vi } from 'vitest';
import { DirectoryStore } from '../../../../storage/backup/stores/directory-store.ts';
import { asLogIndex, asTerm } from '../../../../base/brand.ts';
import { notApplied } from '../../../../client/core/errors.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { backUp, clusterId } from '../../../storage/backup/restore/history.ts';
import { flipped, streamOf, temporaryDirectory } from '../../../storage/backup/samples.ts';
import { FakeClient } from '../../fake-client.ts';
import { addressOf, sampleStatus } from '../../node-status.ts';
import { runCommand } from '../../run-command.ts';

let [client, repository, target] = [new FakeClient(), '', ''];

beforeEach(() => {
  const root = temporaryDirectory();
  [client, repository, target] = [new FakeClient(), join(root, 'backups/'), join(root, 'new')];
  client.statuses.set(addressOf('n2'), sampleStatus('n2', { clusterId }));
  client.databaseList = [{ name: 'default', id: 'id', createdMs: 0 }];
});

/**
 * Fills the repository, and returns the paths of its archives. Those that `damaged` matches are damaged at their end,
 * so that a restore has written their records by then.
 */
async function store(fulls: number[], segments: number[][], damaged?: RegExp) {
  const objects = await backUp(fulls, segments);
  for (const [name, bytes] of objects) {
    const stored = damaged?.test(name) === true ? flipped(bytes, bytes.length - 1) : bytes;
    await new DirectoryStore(repository).put(name, streamOf(stored));
  }
  return [...objects.keys()].map((name) => repository + name);
}

/** Of its two endpoints, only n2 responds. */
async function kvorum(...args: readonly string[]) {
  const all = [...args, '--endpoint', `${addressOf('n1')},${addressOf('n2')}`];
  const { code, stdout, stderr } = await runCommand(all, { openClient: () => client });
  return { code, out: stdout, error: stderr };
}

const restore = async (...args: readonly string[]) => await kvorum('backup', 'restore', ...args);
const containing = (text: string): unknown => expect.stringContaining(text);

test.each([
  [[], '00000000000000060000'],
  [['--at', '00000000000000050000'], '00000000000000050000'],
  [['--at', '1970-01-01T00:00:01.005Z'], '00000000000000050000'],
])('damaged full backups are passed over with a warning each, for %j', async (at, reached) => {
  await store([2, 3, 5], [[3, 6]], /full\/0+[35]-/);
  const { code, out, error } = await restore(repository, '--data', target, '--quiet', ...at);
  expect([code, out]).toEqual([0, containing(reached)]);
  expect(error).toMatch(
    /^warning: \S+05-\S+ is damaged.*\nwarning: \S+03-\S+ is damaged.*\nwarning: tokens.*\n$/,
  );
  expect(readdirSync(target)).toEqual(['state']);
});

test('--as falls back too', async () => {
  await store([2, 6], [[3, 6]], /full\/0+6-/);
  expect((await restore(repository, '--as', 'copy')).out).toContain('with 2 entries');
});

test('an older state never passes for the point of a damaged full backup', async () => {
  await store([2, 5], [[3, 3]], /full\/0+5-/);
  expect(await restore(repository, '--data', target)).toMatchObject({
    code: 9,
    error: containing('To restore up to there, pass --at 00000000000000030000\n'),
  });
  expect(existsSync(target)).toBe(false);
  expect((await restore(repository, '--data', target, '--at', '00000000000000030000')).code).toBe(
    0,
  );
});

test.each([
  ['every full backup', /full/, 1],
  ['a segment', /log/, 0],
])('damage to %s is refused, and leaves no directory', async (_, damaged, warnings) => {
  await store([2, 4], [[3, 6]], damaged);
  const { code, error } = await restore(repository, '--data', target);
  expect([code, error.split('warning:').length - 1]).toEqual([9, warnings]);
  expect(existsSync(target)).toBe(false);
});

test('a damaged archive that is named itself is refused', async () => {
  const [, newest = ''] = await store([2, 4], [[3, 6]], /full\/0+4-/);
  expect((await restore(newest, '--data', target)).code).toBe(9);
});

test.each(['--no-queues'])('%s is refused with --data', async (flag) => {
  expect((await restore(repository, '--data', target, flag)).error).toContain(`${flag} needs --as`);
});

test.each([[['list']], [['verify']], [['restore', '--as', 'copy']]])(
  '%j without a source reads the continuous backup',
  async (args) => {
    await store([4], [[5, 6]]);
    const run = async () => await kvorum('backup', ...args);
    expect(await run()).toMatchObject({ code: 2, error: containing('is off, so name a source') });
    const backup = { target: repository.slice(0, -1), gaps: [] } as never;
    client.statuses.set(addressOf('n2'), sampleStatus('n2', { clusterId, backup }));
    expect(await run()).toMatchObject({
      code: 0,
      out: containing('00000000000000060000'),
      error: containing('reading the continuous backup in'),
    });
    client.statuses.clear();
    expect(await run()).toMatchObject({ code: 2, error: containing('name a source') });
  },
);

test.each([
  [['--replace', 'missing'], 'does not exist'],
  [['--replace', 'default', '--keep-as', 'default'], 'already exists'],
  [['--replace', 'default', '--as', 'copy'], 'choose one of'],
  [['--as', 'copy', '--keep-as', 'old'], 'needs --replace'],
])('%j is refused before the backup is read', async (args, text) => {
  expect((await restore(repository, ...args)).error).toContain(text);
});

test('a cluster that is too old is refused before the backup is read', async () => {
  client.statuses.set(addressOf('n2'), sampleStatus('n2', { clusterId, clusterVersion: 5 }));
  expect((await restore(repository, '--as', 'copy')).error).toContain('version 6');
});

test('--replace says how to finish if only its last step fails', async () => {
  await store([4], []);
  vi.spyOn(client, 'replaceDatabase').mockRejectedValue(new Error('no leader'));
  expect((await restore(repository, '--replace', 'default', '--dry-run')).code).toBe(0);
  expect((await restore(repository, '--replace', 'default')).error).toContain(
    'kvorum db replace default --with default-restored',
  );
});

test('a dry run of a replacement names the definitions that it would keep', async () => {
  await store([4], []);
  client.databaseList = ['default', 'copy'].map((name) => ({ name, id: name, createdMs: 0 }));
  const index = { name: 'by_age', prefix: [2], fields: ['age'], unique: false, state: 'ready' };
  const schedules = [{ name: 'billing', cron: '@monthly', payload: [] }];
  client.definitions.set('default', {
    indexes: [
      index,
      { ...index, name: 'by_email', unique: true },
      { ...index, name: 'flat', depth: 1 },
      { ...index, name: 'failed', state: 'failed' },
    ],
    schedules,
  });
  client.definitions.set('copy', {
    indexes: [index, { ...index, name: 'by_email' }, { ...index, name: 'flat' }],
    schedules,
  });

  const restored = await restore(repository, '--replace', 'default', '--output=json', '--dry-run');
  expect(JSON.parse(restored.out)).toMatchObject({
    keptIndexes: ['by_age', 'by_email', 'flat'],
    keptSchedules: ['billing'],
  });
  const { code, error } = await kvorum('db', 'replace', 'default', '--with', 'copy', '--dry-run');
  expect([code, error.match(/"\w+"/g)]).toEqual([0, ['"by_email"', '"flat"']]);
});

test.each([
  [6, 1],
  [7, 0],
])(
  'at cluster version %i, a replacement of an unreadable database exits with %i',
  async (clusterVersion, code) => {
    client.statuses.set(addressOf('n2'), sampleStatus('n2', { clusterId, clusterVersion }));
    client.databaseList = ['default', 'copy'].map((name) => ({ name, id: name, createdMs: 0 }));
    const readable = client.forDatabase('copy');
    const call = vi
      .fn<() => Promise<never>>()
      .mockRejectedValue(notApplied('UPGRADE_REQUIRED', 'unreadable', ''));
    client.forDatabase = (name) => (name === 'copy' ? readable : { ...readable, call });
    expect((await kvorum('db', 'replace', 'default', '--with', 'copy')).code).toBe(code);
  },
);

test('below cluster version 7, no copy gets jobs that it cannot hold back', async () => {
  const message = { payload: serialize(1), deadlineMs: 0, delayMs: 0, keysIfUndelivered: [] };
  const enqueues = [{ ...message, backoffMs: [] }];
  for (const [name, bytes] of await backUp([7], [], undefined, [{ ...atomic({}), enqueues }]))
    await new DirectoryStore(repository).put(name, streamOf(bytes));
  client.statuses.set(addressOf('n2'), sampleStatus('n2', { clusterId, clusterVersion: 6 }));
  const load = vi.spyOn(client, 'loadDatabase');
  expect((await restore(repository, '--as', 'copy')).error).toMatch(/1 queued.*Finish the upgrade/);
  expect(load).not.toHaveBeenCalled();
  expect((await restore(repository, '--as', 'copy', '--no-queues')).out).toContain('left out 1');
  expect((await restore(repository, '--replace', 'default')).out).toContain('with 1 queued');
});

test.each([
  [3, true],
  [4, false],
])(
  'at commit index %i, a backup of entry 4 is loaded with a floor: %s',
  async (index, hasFloor) => {
    await store([4], []);
    const commitIndex = asLogIndex(index);
    client.statuses.set(addressOf('n2'), sampleStatus('n2', { clusterId, commitIndex }));
    const load = vi.spyOn(client, 'loadDatabase');
    await restore(repository, '--as', 'copy');
    expect(serialize(load.mock.calls.map((call) => call.at(0))).includes(String(4 + 2 ** 32))).toBe(
      hasFloor,
    );
  },
);

test("a time after the end of a group's backup passes silently only up to its watermark", async () => {
  const [full = ''] = await store([2], [[3, 6]]);
  renameSync(full, full.replace('.kvbackup', '-continuous.kvbackup'));
  for (const name of [`group/${clusterId}-0-g1`, 'watermark/0000000000000006-20400101T000000.000Z'])
    await new DirectoryStore(repository).put(`${clusterId}/${name}`, streamOf(Buffer.alloc(0)));
  const args = [repository, '--data', target, '--dry-run', '--output=json'];
  const at = async (time: string) => await restore(...args, `--at=2040-01-01T${time}Z`);
  expect(await at('00:00')).toEqual({
    code: 0,
    error: '',
    out: containing('00000000000000060000'),
  });
  expect(await at('00:01')).toEqual({
    code: 0,
    error: containing('complete only up to 2040-01-01T00:00'),
    out: containing('completeUntil'),
  });
  expect((await at('00:02')).code).toBe(3);
});

/** The database `shop` gets an entry at index 9, and is dropped at 10. At 11 it is created again. */
async function storeDropped(fulls: number[], segments: number[][]) {
  const id = '11111111-1111-4111-8111-111111111111';
  const objects = await backUp(fulls, segments, undefined, [
    { kind: 'raiseClusterVersion', term: asTerm(1), version: 3 },
    { kind: 'createDatabase', id, name: 'shop' },
    { ...atomic({ mutations: [setOf(['order'], bytesValue(1))] }), database: 1 },
    { kind: 'dropDatabase', id },
    { kind: 'createDatabase', id: id.replace('1', '2'), name: 'shop' },
  ]);
  for (const [name, bytes] of objects)
    await new DirectoryStore(repository).put(name, streamOf(bytes));
}

test.each([
  [[2], [[3, 10]]],
  [[8, 10], [[9, 10]]],
  [[8, 9, 10], []],
])('a dropped database is found among the full backups %j and the log %j', async (fulls, log) => {
  await storeDropped(fulls, log);
  expect(await restore(repository, '--replace', 'shop')).toMatchObject({
    code: 0,
    out: containing('"shop" as "shop", with 1 entry'),
    error: containing('no tokens or signing keys'),
  });
  expect(await restore(repository, '--as', 'rescue')).toMatchObject({
    code: 2,
    error: containing('choose the one to read with --db'),
  });
  expect((await restore(repository, '--as', 'rescue', '--db', 'default')).code).toBe(0);
  expect(await restore(repository, '--replace', 'shpo')).toMatchObject({
    code: 3,
    error: containing('no database "shpo"'),
  });
});

test('a database that was created again empty does not pass for the dropped one', async () => {
  await storeDropped([2], [[3, 11]]);
  const { code, error } = await restore(repository, '--db', 'shop', '--as', 'copy');
  expect([code, error]).toEqual([2, containing('before, pass --at 1970-01-01T00:00:01.009Z')]);
});

test('a floor passes the elections that the source can have had since its backup', async () => {
  const [monthMs, imported] = [30 * 86_400_000, 2 ** 51];
  const reading = { clockMs: Date.now() - monthMs, random: 0 };
  const commands = [
    { kind: 'raiseClusterVersion', term: asTerm(1), version: 5, reading },
    { ...atomic({}), importedIndex: imported },
  ] as const;
  for (const [name, bytes] of await backUp([8], [], undefined, commands))
    await new DirectoryStore(repository).put(name, streamOf(bytes));
  const load = vi.spyOn(client, 'loadDatabase');
  await restore(repository, '--as', 'copy');
  const floor = /\d{16}/.exec(serialize(load.mock.calls.at(1)?.at(0)).toString('latin1'));
  expect(Number(floor?.[0])).toBeGreaterThan(imported + monthMs * 1024);
});
