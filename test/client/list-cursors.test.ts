/** Cursors at the edges of a range. The results are those of Deno's local database. */
import { expect, test } from 'vitest';
import { openKv } from '../../client/index.ts';
import type { Kv, KvKey } from '../../client/index.ts';

const keys = [['a'], ['a', 1], ['a', 2], ['a', 3]];

async function filled(): Promise<Kv> {
  const kv = await openKv(':memory:');
  for (const key of keys) await kv.set(key, 1);
  return kv;
}

async function keysOf(entries: AsyncIterable<{ readonly key: KvKey }>): Promise<KvKey[]> {
  const listed = [];
  for await (const { key } of entries) listed.push(key);
  return listed;
}

test.each([false, true])(
  'a list continues after a key that all others extend (reverse: %s)',
  async (reverse) => {
    await using kv = await filled();
    // The limit ends a list that repeats itself.
    const entries = kv.list({ start: ['a'], end: ['a', 4] }, { reverse, batchSize: 1, limit: 10 });
    expect(await keysOf(entries)).toEqual(reverse ? keys.toReversed() : keys);
  },
);

test.each([
  { reverse: false, bound: { end: ['a', 2] } },
  { reverse: true, bound: { start: ['a', 2] } },
])('nothing follows a cursor past the last key (reverse: $reverse)', async ({ reverse, bound }) => {
  await using kv = await filled();
  const wider = kv.list({ prefix: ['a'] }, { reverse, limit: 3 });
  await keysOf(wider);
  const { cursor } = wider;
  expect(await keysOf(kv.list({ prefix: ['a'], ...bound }, { reverse, cursor }))).toEqual([]);
});
