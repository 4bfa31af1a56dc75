/** Safari's `ReadableStream` has no async iterator. */
import { expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../client/index.ts';

function removeIterator() {
  const { prototype } = ReadableStream;
  const descriptor = Object.getOwnPropertyDescriptor(prototype, Symbol.asyncIterator);
  Reflect.deleteProperty(prototype, Symbol.asyncIterator);
  onTestFinished(() => void Object.defineProperty(prototype, Symbol.asyncIterator, descriptor));
}

async function firstOf(stream) {
  for await (const chunk of stream) return chunk;
  return 'none';
}

test('every stream of the client can be iterated, and a loop that is left cancels it', async () => {
  await using kv = await openKv(':memory:');
  const large = new Uint8Array(2_000_000);
  await kv.set(['a', 1], 1);
  await kv.setBlob(['small'], Uint8Array.of(7));
  await kv.setBlob(['large'], large);
  removeIterator();
  const pages = kv.watchList({ prefix: ['a'] })[Symbol.asyncIterator]();
  expect((await pages.next()).value).toMatchObject([{ value: 1 }]);
  expect((await Promise.all([pages.next(), pages.return()]))[0].done).toBe(true);
  expect(await firstOf(kv.watch([['a', 1]]))).toMatchObject([{ value: 1 }]);
  expect(await firstOf(kv.watch([]))).toBe('none');
  expect(await firstOf((await kv.getBlobStream(['small'])).value)).toEqual(Uint8Array.of(7));
  expect((await kv.getBlob(['large'])).value).toHaveLength(large.length);
});

test('a loop gets no page after its signal has aborted', async () => {
  await using kv = await openKv(':memory:');
  const stop = new AbortController();
  const other = kv.watchList({ prefix: ['a'] })[Symbol.asyncIterator]();
  await other.next();
  let count = 0;
  for await (const _ of kv.watchList({ prefix: ['a'] }, { signal: stop.signal })) {
    count += 1;
    for (const at of [1, 2]) await Promise.all([kv.set(['a', at], count), other.next()]);
    stop.abort();
  }
  expect(count).toBe(1);
});
