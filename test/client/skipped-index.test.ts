/** Ranges that start or end inside an index, and reach beyond it (Y-7). */
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { openKv } from '../../client/index.ts';

const kv = await openKv(':memory:');
const strict = await openKv(':memory:', { strict: true });
for (const each of [kv, strict]) {
  await each.set(['users', 1], { age: 30 });
  await each.createIndex('by_age', { on: ['users'], fields: ['age'] });
}
const warnings: string[] = [];
beforeEach(() => {
  warnings.length = 0;
  vi.spyOn(console, 'warn').mockImplementation((text) => warnings.push(text));
});
afterAll(async () => {
  vi.restoreAllMocks();
  for (const each of [kv, strict]) await each[Symbol.asyncDispose]();
});

const reads = {
  list: (range) => strict.list(range).next(),
  'an eventual list': (range) =>
    strict.list(range, { consistency: 'eventual', reverse: true }).next(),
  listKeys: (range) => strict.listKeys(range).next(),
  count: (range) => strict.count(range),
  watchList: (range) => strict.watchList(range).getReader().read(),
  'tx.list': (range) => strict.transaction((tx) => tx.list(range).next()),
  'tx.count': (range) => strict.transaction((tx) => tx.count(range)),
};

test.each(Object.entries(reads))('a strict client refuses such a range in %s', async (_, read) => {
  for (const range of [
    { start: ['by_age', 18], end: ['z'] },
    { start: ['by_age'], end: ['z'] },
    { start: ['a'], end: ['by_age', 65] },
    { prefix: [], start: ['by_age', 18] },
  ])
    await expect(read(range)).rejects.toThrow('reaches beyond index "by_age"');
  for (const range of [
    { prefix: [] },
    { prefix: ['by_age'], start: ['by_age', 18] },
    { start: ['by_age', 18], end: ['by_age', 65] },
    { start: ['by_age', 18], end: ['by_age', 18] },
    { start: ['a'], end: ['by_age'] },
    { start: ['a'], end: ['z'] },
  ])
    await read(range);
});

test('another client warns once, and returns the stored entries', async () => {
  const range = { start: ['by_age', 18], end: ['z'] };
  expect((await kv.list(range).next()).value?.key).toEqual(['users', 1]);
  expect(await kv.count(range)).toBe(1);
  expect(warnings).toEqual([expect.stringContaining('give its name as the prefix too')]);
});
