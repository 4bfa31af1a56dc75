/** Range deletions and change feeds with one bound inside an index (Y-7). */
import { afterAll, expect, test } from 'vitest';
import { openKv } from '../../client/index.ts';

const kv = await openKv(':memory:');
afterAll(() => kv[Symbol.asyncDispose]());
await kv.createIndex('by_age', { on: ['users'], fields: ['age'] });
await kv.createIndex('by_name', { on: ['users'], fields: ['name'] });
const keys = [['accounts'], ['by_b'], ['users', 1]];
const fill = () => Promise.all(keys.map((key) => kv.set(key, { age: 30 })));
const count = () => kv.count({ prefix: [] });

test.each([
  { start: [''], end: ['by_age', 65] },
  { start: ['by_age', 18], end: ['z'] },
  { start: ['by_age'], end: ['z'] },
  { start: ['by_age', 18], end: ['by_name', 'z'] },
  { prefix: [], start: ['by_age', 18] },
  { prefix: [], end: ['by_age', 65] },
])('%j is refused', async (range) => {
  const [{ versionstamp: since }] = await fill();
  const refusal = /one bound inside index "by_age"/;
  await expect(kv.deleteRange(range)).rejects.toThrow(refusal);
  await expect(kv.atomic().set(['new'], 1).deleteRange(range).commit()).rejects.toThrow(refusal);
  await expect(kv.transaction((tx) => void tx.deleteRange(range))).rejects.toThrow(refusal);
  expect(await count()).toBe(keys.length);
  const feed = kv.changes(range, { since })[Symbol.asyncIterator]();
  await expect(feed.next()).rejects.toThrow(refusal);
});

test.each([
  [{ prefix: [] }, 0],
  [{ start: ['a'], end: ['c'] }, 1],
  [{ start: ['a'], end: ['by_age'] }, 2],
  [{ start: ['by_age', 18], end: ['by_age', 18] }, 3],
])('%j is deleted', async (range, left) => {
  await fill();
  await kv.deleteRange(range);
  expect(await count()).toBe(left);
});
