/** A blob's header is no value that a program can copy. */
import { afterAll, expect, test } from 'vitest';
import { openKv } from '../../client/index.ts';
import { setInlineBlob } from '../support/inline-blob.ts';

const kv = await openKv(':memory:');
afterAll(() => kv[Symbol.asyncDispose]());

test.each([
  ['a small blob', 100, (key, bytes) => kv.setBlob(key, bytes)],
  ['an uploaded blob', 800_000, (key, bytes) => kv.setBlob(key, bytes)],
  ['an empty upload', 0, (key, bytes) => kv.setBlob(key, new Blob([bytes]))],
  ['a blob that is stored as entries', 70_000, (key, bytes) => setInlineBlob(kv, key, bytes)],
])('%s survives a rename and a rewrite', async (name, size, store) => {
  const [from, to] = ['from', 'to'].map((part) => [name, part]);
  await store(from, new Uint8Array(size).fill(7));
  const { value } = await kv.get(from);
  await expect(kv.atomic().set(to, value).delete(from).commit()).rejects.toThrow('getBlob');
  await expect(kv.transaction((tx) => void tx.set(to, value).delete(from))).rejects.toThrow(
    'getBlob',
  );
  await expect(kv.set([name, kv.commitVersionstamp()], value)).rejects.toThrow('getBlob');
  for (const edited of [
    { ...value, note: 'n'.repeat(100) },
    { version: 2, ...value },
  ]) {
    await expect(kv.set(from, edited)).rejects.toThrow('getBlob');
    await expect(kv.atomic().set(to, edited).delete(from).commit()).rejects.toThrow('getBlob');
  }
  // These share a batch, in which only the ordinary value must succeed.
  const entries = await Array.fromAsync(kv.list({ prefix: [name] }));
  const results = await Promise.allSettled(
    [...entries, { key: ['ordinary'], value: 1 }].map((each) => kv.set(each.key, each.value)),
  );
  expect(results.map(({ status }) => status)).toEqual([
    ...entries.map(() => 'rejected'),
    'fulfilled',
  ]);
  await kv.setBlob(to, (await kv.getBlobStream(from)).value);
  for (const key of [from, to]) expect((await kv.getBlob(key)).value.length).toBe(size);
});

test('the header of an empty small blob is all its content', async () => {
  await kv.setBlob(['empty'], new Uint8Array());
  await kv.set(['copy'], (await kv.get(['empty'])).value);
  expect((await kv.getBlob(['copy'])).value).toEqual(new Uint8Array());
});

test("a program's own record may have the fields of a header", async () => {
  const record = { blob: 2, bytes: 5, name: 'a' };
  await kv.setBlob(['record'], new Uint8Array(6));
  for (const name of ['a', 'b']) await kv.set(['record'], { ...record, name });
  expect((await kv.get(['record'])).value).toEqual({ ...record, name: 'b' });
});
