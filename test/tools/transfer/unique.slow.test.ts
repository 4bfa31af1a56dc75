/** Imports and passes into unique indexes: a refusal comes before any write, and values may change places. */
import { describe, expect, test, vi } from 'vitest';
import { decodeKey, encodeKey } from '../../../api/model/index.ts';
import { deserialize, serialize } from '../../../api/values/index.ts';
import { SystemClock } from '../../../base/system.ts';
import { IndexCalls } from '../../../client/core/index.ts';
import type { ImportOptions } from '../../../tools/transfer/import/import.ts';
import { importItems, syncItems, type Source } from '../../../tools/transfer/index.ts';
import type { Definition, Entry } from '../../../tools/transfer/item.ts';
import type { SyncOptions } from '../../../tools/transfer/sync/options.ts';
import { seededRandom } from '../../../verify/sim/seeded-random.ts';
import { openMemoryDatabase } from './memory-database.ts';

type Row = readonly [id: number, email: unknown, more?: object] | Definition;

const [all, users] = [new Uint8Array(), encodeKey(['users'])];
const byEmail = { name: 'by_email', prefix: users, fields: ['email'], unique: true };
const defined = { kind: 'index', ...byEmail } as const;
const nothing = () => undefined;
const range = (count: number) => Array.from({ length: count }, (_, at) => at);
/** Fills the first commit of an import. */
const filler = range(1000).map((at): Row => [1000 + at, `filler${at}`]);

function toItem(row: Row, at: number): Entry | Definition {
  if ('kind' in row) return row;
  const [id, email, more] = row;
  const value = { encoding: 'v8', bytes: serialize({ email, ...more }) } as const;
  const key = encodeKey(['users', id]);
  return { kind: 'entry', key, value, expireAtMs: undefined, line: at + 1 };
}

function fileOf(rows: readonly Row[], name = 'file'): Source {
  const read: Source['read'] = async function* () {
    const items = rows.map(toItem);
    while (items.length > 0) yield await Promise.resolve(items.splice(0, 100));
  };
  return { name, isRepeatable: true, read, readSorted: read, close: nothing };
}

async function start(indexes: readonly object[] = [byEmail]) {
  const database = await openMemoryDatabase();
  const calls = new IndexCalls(database.kv);
  for (const index of indexes)
    await calls.untilReady((await calls.create({ ...byEmail, ...index }), index.name));
  const shared = { prefix: all, notes: new Set<string>(), clock: new SystemClock() };
  const listed = async (prefix: Uint8Array) =>
    (await Array.fromAsync(database.kv.list({ prefix }))).flatMap(({ entries }) => entries);
  return {
    kv: database.kv,
    load: async (source: readonly Row[] | Source, options: Partial<ImportOptions> = {}) =>
      await importItems('read' in source ? source : fileOf(source), database, {
        ...shared,
        ifExists: 'fail',
        isDryRun: false,
        restarts: false,
        onProgress: nothing,
        report: async () => await Promise.resolve(),
        ...options,
      }),
    sync: async (source: readonly Row[] | Source, options: Partial<SyncOptions> = {}) =>
      await syncItems('read' in source ? source : fileOf(source), database, {
        ...shared,
        expiries: [],
        mappedPrefixes: [],
        keepsVersionstamps: true,
        mode: 'write',
        deletes: false,
        discardsChanges: false,
        onProgress: nothing,
        onWrite: nothing,
        onWait: nothing,
        ...options,
      }),
    stored: async () => await listed(all),
    markers: async () => (await listed(encodeKey(['kvorum.import']))).length,
    rows: async () =>
      (await listed(users)).map(({ key, value }) => [
        decodeKey(key).parts[1],
        deserialize(value.bytes).value.email,
      ]),
  };
}

describe('an import writes nothing, and names both entries', () => {
  const inFile =
    /^line 100\d: the key \["users",2\] cannot be imported: it has the value "ada" in the unique index by_email, and so has the key \["users",1\] on line [12]$/;
  const inDatabase = /\["users",2\] .* "ada" .* and so has the key \["users",1\] in the database$/;

  test.each([
    { ifExists: 'fail' },
    { ifExists: 'skip' },
    { ifExists: 'overwrite' },
    { isDryRun: true },
  ] as const)('with %o', async (options) => {
    const { load, stored } = await start();
    await expect(load([[1, 'ada'], ...filler, [2, 'ada']], options)).rejects.toThrow(inFile);
    expect(await stored()).toEqual([]);
    await load([[1, 'ada']]);
    await expect(load([...filler, [2, 'ada']], options)).rejects.toThrow(inDatabase);
    expect(await stored()).toHaveLength(1);
  });

  test.each(['first', 'last'])('for an index that the file defines %s', async (place) => {
    const { load, stored } = await start([]);
    const withIndex = (rows: Row[]) =>
      place === 'first' ? [defined, ...rows] : [...rows, defined];
    await expect(load(withIndex([[1, 'ada'], ...filler, [2, 'ada']]))).rejects.toThrow(inFile);
    await load([[1, 'ada']]);
    await expect(load(withIndex([...filler, [2, 'ada']]))).rejects.toThrow(inDatabase);
    await load([[2, 'ada']]);
    await expect(load(withIndex([[3, 'bob']]))).rejects.toThrow(
      'the index by_email cannot be built: the key ["users",1] and the key ["users",2] in the database both have the value "ada"',
    );
    expect(await stored()).toHaveLength(2);
    await load(withIndex([[2, 'bob']]), { ifExists: 'overwrite' });
  });

  test('and shows an empty text, and the number of duplicates', async () => {
    const { load } = await start();
    await expect(load(range(4).map((id) => [id, '']))).rejects.toThrow(
      /^line 2: .* the empty text "" .* on line 1; duplicates in all: 3$/,
    );
  });

  test('by the rules of the index', async () => {
    const where = [{ field: 'isActive', equals: encodeKey([true]) }];
    const { load, rows } = await start([{ name: 'by_tag', fields: ['email[]', 'n'], where }]);
    const active = { isActive: true, n: 1 };
    const first: Row = [1, ['a', 'b', 'a'], active];
    await expect(load([first, [2, ['c', 'b'], active]])).rejects.toThrow('the values ["b",1]');
    await expect(load([first, [2, range(300), active]])).rejects.toThrow(
      /^line 2: .* cannot be in the index by_tag/,
    );
    await load([first, [2, ['b'], { n: 1 }], [3, ['b'], { ...active, n: 2 }], [4, null, active]]);
    expect(await rows()).toHaveLength(4);
  });
});

test('only the entries that an import keeps count', async () => {
  const { load, rows } = await start();
  await load([[1, 'ada']]);
  const moved: Row[] = [[2, 'ada'], ...filler, [1, 'bob']];
  await expect(load(moved, { ifExists: 'skip' })).rejects.toThrow('in the database');
  await load(
    [
      [1, 'eve'],
      [3, 'eve'],
      [3, 'ada'],
    ],
    { ifExists: 'skip' },
  );
  await load([[4, 'eve'], ...moved, [4, null]], { ifExists: 'overwrite' });
  expect((await rows()).slice(0, 4)).toEqual([
    [1, 'bob'],
    [2, 'ada'],
    [3, 'eve'],
    [4, null],
  ]);
});

const pipe = () => ({
  ...fileOf([
    [1, 'ada'],
    [2, 'ada'],
  ]),
  isRepeatable: false,
});

test('the refusal of a source that is read once names both entries too', async () => {
  const { load, sync } = await start();
  await expect(sync(pipe())).rejects.toThrow(/\["users",2\] .* "ada" .* \["users",1\]/);
  await expect(load(pipe())).rejects.toThrow(/\["users",2\] .* "ada" .* \["users",1\]/);
});

test('a pass checks a file before it writes, and counts its deletions', async () => {
  const { sync, rows, stored } = await start([]);
  await expect(sync([defined, [1, 'ada'], [2, 'ada'], [3, 'bob']])).rejects.toThrow('"ada"');
  expect(await stored()).toEqual([]);
  await sync([defined, [2, 'ada'], [3, 'bob'], [4, 'eve']]);
  const moved: Row[] = [[1, 'ada'], [3, 'bob'], [4, 'eve'], ...filler];
  for (const mode of ['dryRun', 'write'] as const)
    await expect(sync(moved, { mode })).rejects.toThrow('["users",2] in the database');
  expect(await stored()).toHaveLength(3);
  await sync(moved, { deletes: true });
  expect((await rows()).slice(0, 2)).toEqual([
    [1, 'ada'],
    [3, 'bob'],
  ]);
});

function shuffled(count: number, seed: number): number[] {
  const random = seededRandom(seed);
  const weights = range(count).map(() => random.next());
  return range(count).toSorted((one, other) => weights[one] - weights[other]);
}

const rowsOf = (values: readonly number[]) => values.map((value, id): Row => [id, value]);

/** Counts the entries that a commit has left deleted. */
const deletionsOf = (spy) =>
  spy.mock.calls.flatMap(([{ mutations }]) =>
    mutations.filter(
      ({ kind, key }, at) =>
        kind === 'delete' &&
        decodeKey(key).parts[0] === 'users' &&
        !mutations.slice(at + 1).some((later) => Buffer.compare(later.key, key) === 0),
    ),
  ).length;

describe.each(['load', 'sync'] as const)('a %s moves unique values', (how) => {
  /** More than one commit can change. */
  const count = 1100;
  const overwrite = { ifExists: 'overwrite' } as const;

  test.each([
    ['up', range(count).map((at) => at + 1), 0],
    ['down', range(count).map((at) => at - 1), 0],
    ['in pairs', range(count).toReversed(), 0],
    ['in one cycle', range(count).map((at) => (at + 1) % count), 1],
    ['at random', shuffled(count, 1), 1],
  ])('%s, with few commits', async (_, values, deletionsMax) => {
    const database = await start();
    await database[how](rowsOf(range(count)));
    const atomic = vi.spyOn(database.kv, 'atomic');
    await database[how](rowsOf(values), overwrite);
    expect(await database.rows()).toEqual(rowsOf(values));
    expect(atomic.mock.calls.length).toBeLessThan(count / 40);
    expect(deletionsOf(atomic)).toBeLessThanOrEqual(deletionsMax);
    // A wrong tally would refuse a pass.
    await database[how](rowsOf(values), overwrite);
  });

  test('of two indexes, also if it is killed', async () => {
    const database = await start([byEmail, { name: 'by_rank', fields: ['rank'] }]);
    const padding = 'x'.repeat(30_000);
    const draw = (seed: number) => {
      const ranks = shuffled(40, seed + 100);
      return shuffled(40, seed).map((value, id): Row => [id, value, { rank: ranks[id], padding }]);
    };
    await database[how](draw(0));
    const atomic = database.kv.atomic.bind(database.kv);
    for (const killedAt of [1, 2]) {
      let commits = 0;
      const spy = vi.spyOn(database.kv, 'atomic').mockImplementation(async (write) => {
        if (commits === killedAt && write.mutations.length > 1) throw new Error('killed');
        const outcome = await atomic(write);
        if (write.mutations.length > 1) commits += 1;
        return outcome;
      });
      await expect(database[how](draw(killedAt), overwrite)).rejects.toThrow('killed');
      spy.mockRestore();
      await database[how](draw(killedAt), overwrite);
      expect(await database.rows()).toEqual(draw(killedAt).map((row) => row.slice(0, 2)));
    }
  });
});

async function startFailed() {
  const database = await start([]);
  const faulty = fileOf([...filler, [1000, 'again']], 'faulty');
  await expect(database.load(faulty)).rejects.toThrow('exists');
  expect(await database.markers()).toBe(1);
  return database;
}

describe('the marker of a failed import', () => {
  test.each(['load', 'sync'] as const)('goes with a %s under another name', async (how) => {
    const database = await startFailed();
    const corrected = fileOf(filler.slice(1), 'corrected');
    const options = { ifExists: 'skip', discardsChanges: true } as const;
    await database[how](corrected, { ...options, isDryRun: true, mode: 'dryRun' });
    expect(await database.markers()).toBe(1);
    await database[how](corrected, options);
    expect(await database.markers()).toBe(0);
  });

  test('stays after an import of other entries, so that the failed import resumes', async () => {
    const { load, markers } = await startFailed();
    await load(fileOf([[1, 'ada'], ...filler.slice(0, 50)], 'other'), { ifExists: 'skip' });
    expect(await markers()).toBe(1);
    await load(fileOf(filler, 'faulty'));
    expect(await markers()).toBe(0);
  });

  test('stays if its import has gone on meanwhile', async () => {
    const { load, markers } = await startFailed();
    const resume = async () => {
      await expect(load(fileOf([...filler, [1000, 'again']], 'faulty'))).rejects.toThrow('exists');
    };
    await load(fileOf(filler, 'corrected'), { ifExists: 'skip', report: resume });
    expect(await markers()).toBe(1);
  });
});
