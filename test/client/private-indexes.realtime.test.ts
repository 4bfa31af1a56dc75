/** Indexes with leading parts, through the real authorization. */
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openKv } from '../../client/index.ts';
import { KeyPrefixes } from '../../service/access/key-prefixes.ts';

async function open() {
  const kv = await openKv(':memory:');
  onTestFinished(() => kv[Symbol.asyncDispose]());
  return kv;
}

async function all(items) {
  const found = [];
  for await (const item of items) found.push(item);
  return found;
}

const keysUnder = async (reader, ...prefix) =>
  (await all(reader.list({ prefix }))).map(({ key }) => key);

test('a user lists the open tasks of a board by date, also in a transaction and as a live list', async () => {
  const kv = await open();
  await kv.set(['tasks', 'home', 1], { at: 9, done: false });
  await kv.set(['tasks', 'home'], { at: 1, done: false });
  await kv.createIndex('due', {
    on: ['tasks'],
    leadingParts: 1,
    where: { done: false },
    fields: ['at'],
  });
  await kv.set(['tasks', 'home', 2], { at: 5, done: false });
  await kv.set(['tasks', 'work', 3], { at: 7, done: false });
  const ada = await kv.asUser({
    subject: 'ada',
    read: [['tasks', 'home']],
    write: [['tasks', 'home']],
  });
  const stored = [
    ['due', 'home', 5, 2],
    ['due', 'home', 9, 1],
  ];
  expect(await keysUnder(ada, 'due', 'home')).toEqual(stored);
  const live = ada.watchList({ prefix: ['due', 'home'] }).getReader();
  expect((await live.read()).value).toHaveLength(2);
  const seen = await ada.transaction(async (tx) => {
    tx.set(['tasks', 'home', 4], { at: 6, done: false });
    tx.set(['tasks', 'home'], { at: 2, done: false });
    tx.delete(['tasks', 'home', 1]);
    return await keysUnder(tx, 'due', 'home');
  });
  expect(seen).toEqual([stored[0], ['due', 'home', 6, 4]]);
  expect((await live.read()).value?.map(({ key }) => key)).toEqual(seen);
  for (const prefix of [['due'], ['due', 'work'], ['due', 'home\0']])
    await expect(keysUnder(ada, ...prefix)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  expect(await ada.indexes()).toMatchObject([{ name: 'due', leadingParts: 1, scanned: 0 }]);
  expect(await kv.verifyIndex('due')).toMatchObject({ problems: [] });
});

test('a unique index is unique within its leading parts', async () => {
  const kv = await open();
  await kv.createIndex('title', { on: ['tasks'], leadingParts: 1, fields: ['.'], unique: true });
  for (const board of ['home', 'work']) await kv.set(['tasks', board, 1], 'tea');
  await expect(kv.set(['tasks', 'home', 2], 'tea')).rejects.toMatchObject({
    code: 'UNIQUE_VIOLATION',
  });
  expect(await kv.get(['title', 'work', 'tea'], { withPrimaryKey: true })).toMatchObject({
    primaryKey: ['tasks', 'work', 1],
  });
  await expect(
    kv.createIndex('title', { on: ['tasks'], fields: ['.'], unique: true }),
  ).rejects.toMatchObject({ code: 'INDEX_CONFLICT' });
});

test.each([
  { leadingParts: 0 },
  { leadingParts: 1.5 },
  { leadingParts: 9 },
  { leadingParts: 2, depth: 2 },
])('%o is refused', async (counts) => {
  await expect(
    (await open()).createIndex('due', { on: ['tasks'], fields: ['at'], ...counts }),
  ).rejects.toThrow('leadingParts');
});

/** Their encodings begin alike, and field values look like key parts. */
const part = fc.constantFrom('a', 'a\0', 'a\0b', 'ab', '', 1, 1n, Uint8Array.of(97));
const parts = (minLength, maxLength) => fc.array(part, { minLength, maxLength });
const entries = fc.array(fc.tuple(parts(1, 3), part), { minLength: 5, maxLength: 30, size: 'max' });
const worlds = fc.record({
  leadingParts: fc.constantFrom(undefined, 1, 2),
  unique: fc.boolean(),
  granted: fc.array(parts(1, 3), { minLength: 1, maxLength: 4 }),
  shared: entries,
  hidden: fc.tuple(entries, entries),
  probes: fc.array(parts(0, 3), { minLength: 4, maxLength: 8 }),
});

const bare = (found) => found.map(({ key, value, primaryKey }) => [key, value, primaryKey]);

/** Returns all that a user learns from an index, without versionstamps. */
async function observe({ leadingParts, unique, granted, shared, probes }, hidden) {
  await using kv = await openKv(':memory:');
  const isGranted = ([key]) =>
    granted.some((prefix) => prefix.every((each, at) => each === key[at]));
  await kv.createIndex('i', { on: ['t'], leadingParts, unique, fields: ['.'] });
  for (const [key, value] of [
    ...shared.filter(isGranted),
    ...hidden.filter((entry) => !isGranted(entry)),
  ])
    await kv.set(['t', ...key], value).catch(({ code }) => expect(code).toBe('UNIQUE_VIOLATION'));
  const user = await kv.asUser({
    subject: 'ada',
    read: granted.map((prefix) => ['t', ...prefix]),
    write: [['own']],
  });
  const keys = [
    ...probes,
    ...granted,
    ...shared.slice(0, 3).map(([key, value]) => [key[0], value]),
  ].map((key) => ['i', ...key]);
  const calls = keys.flatMap((key, at) => {
    const end = keys.at(at - 1);
    return [
      () => user.get(key, { withPrimaryKey: true }).then((entry) => bare([entry])),
      () => all(user.list({ prefix: key }, { withPrimaryKey: true })).then(bare),
      () => all(user.list({ start: key, end }, { reverse: true })).then(bare),
      () => user.count({ prefix: key }),
      () =>
        user
          .atomic()
          .check({ key, versionstamp: null })
          .set(['own'], 1)
          .commit()
          .then(({ ok }) => ok),
      () => user.transaction(async (tx) => (tx.set(['own'], 1), await tx.count({ prefix: key }))),
      () =>
        user
          .watchList({ prefix: key })
          .getReader()
          .read()
          .then(({ value }) => bare(value)),
    ];
  });
  const seen = [await user.indexes()];
  for (const call of calls) seen.push(await (async () => await call())().catch(String));
  return seen;
}

const isOblivious = fc.property(worlds, async (world) =>
  isDeepStrictEqual(await observe(world, world.hidden[0]), await observe(world, world.hidden[1])),
);

test('no list, count, check or error depends on an entry that the token may not read', async () => {
  await expect(fc.assert(isOblivious, { seed: 19, numRuns: 15 })).resolves.toBeUndefined();
});

test('that property fails if a right to a part of an index covers all of it', async () => {
  const spy = vi.spyOn(KeyPrefixes.prototype, 'requireList').mockReturnValue();
  onTestFinished(() => spy.mockRestore());
  await expect(
    fc.assert(isOblivious, { seed: 19, numRuns: 15, endOnFailure: true }),
  ).rejects.toThrow('Counterexample');
});
