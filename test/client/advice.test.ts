/** A newcomer's mistakes get an error that says what to do, from every method. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv, type Kv } from '../../client/index.ts';

let kv: Kv;
beforeAll(async () => {
  kv = await openKv(':memory:');
});
afterAll(async () => await kv[Symbol.asyncDispose]());

async function failureOf(call: () => unknown): Promise<string> {
  try {
    await call();
    return `no failure of ${String(call)}`;
  } catch (error) {
    return `${String(error)}\nfrom ${String(call)}`;
  }
}

const callsWithKey = (key: never) => [
  () => kv.get(key),
  () => kv.getMany(key),
  () => kv.getMany([key]),
  () => kv.set(key, 1),
  () => kv.delete(key),
  () => kv.increment(key),
  () => kv.setExpiry(key, null),
  () => kv.setBlob(key, new Uint8Array(1)),
  () => kv.setBlob(key, new ReadableStream()),
  () => kv.getBlob(key),
  () => kv.getBlobStream(key),
  () => kv.deleteBlob(key),
  () => kv.watch(key),
  () => kv.watch([key]),
  () => kv.enqueue(1, { keysIfUndelivered: [key] }),
  () => kv.atomic().check({ key, versionstamp: null }).commit(),
  () => kv.atomic().sum(key, 1n).commit(),
  () => kv.transaction((tx) => tx.get(key)),
  () => kv.transaction((tx) => tx.getMany(key)),
  () => kv.transaction((tx) => tx.set(key, 1)),
];
const callsWithSelector = (selector: never) => [
  () => kv.list(selector),
  () => kv.listKeys(selector),
  () => kv.count(selector),
  () => kv.deleteRange(selector),
  () => kv.watchList(selector),
  () => kv.changes(selector),
  () => kv.atomic().deleteRange(selector),
  () => kv.transaction((tx) => tx.list(selector)),
  () => kv.transaction((tx) => tx.count(selector)),
];

test.each(['user:1', 1, { id: 1 }, null, undefined])('%j as a key', async (key) => {
  for (const call of callsWithKey(key as never))
    expect(await failureOf(call)).toMatch(/^TypeError: .*such as \[+"users", 1]/);
});

test.each(['user:', 1, { id: 1 }, null])('%j as a prefix or bound', async (key) => {
  for (const call of [
    ...callsWithSelector({ prefix: key } as never),
    ...callsWithSelector({ start: [], end: key } as never),
    () => kv.createIndex('index', { on: key as never, fields: ['.'] }),
  ])
    expect(await failureOf(call)).toMatch(/^TypeError: .*a key is an array/);
});

test('a string in place of a selector', () => {
  expect(() => kv.list('ab' as never)).toThrow('{ prefix: ["users"] }');
});

test('a large value or message', async () => {
  const large = 'a'.repeat(100_000);
  for (const call of [
    () => kv.set(['a'], large),
    () => kv.atomic().set(['a'], large).commit(),
    () => kv.transaction((tx) => tx.set(['a'], large)),
    () => kv.enqueue(large),
    () => kv.transaction((tx) => tx.enqueue(large)),
  ])
    expect(await failureOf(call)).toMatch(
      /^TypeError: .* too large \(max 65536 bytes\); .*setBlob/,
    );
});
