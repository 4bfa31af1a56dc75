/** Ranges that start or end inside an index, and reach beyond it (Y-7). */
import { afterAll, expect, test, vi } from 'vitest';
import { Kv as DenoKv } from '../../client/deno-kv.ts';
import { openKv } from '../../client/index.ts';

const kv = await openKv(':memory:');
await kv.set(['users', 1], { age: 30 });
await kv.createIndex('by_age', { on: ['users'], fields: ['age'] });
afterAll(() => kv[Symbol.asyncDispose]());

const reads = {
  list: (range) => kv.list(range).next(),
  'an eventual list': (range) => kv.list(range, { consistency: 'eventual', reverse: true }).next(),
  listKeys: (range) => kv.listKeys(range).next(),
  count: (range) => kv.count(range),
  watchList: (range) => kv.watchList(range).getReader().read(),
  'tx.list': (range) => kv.transaction((tx) => tx.list(range).next()),
  'tx.count': (range) => kv.transaction((tx) => tx.count(range)),
};

test.each(Object.entries(reads))('the client refuses such a range in %s', async (_, read) => {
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

test("Deno's API pages through the database by ranges, and warns once", async () => {
  using warn = vi.spyOn(console, 'warn').mockReturnValue();
  const denoKv = new DenoKv(kv);
  const keysOf = (range) => Array.fromAsync(denoKv.list(range, { batchSize: 1 }), ({ key }) => key);
  expect(await keysOf({ start: [], end: ['by_age', 65] })).toEqual([]);
  expect(await keysOf({ start: ['by_age', 65], end: [true] })).toEqual([['users', 1]]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('give its name as the prefix too')]]);
});
