import { afterAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { Kv, openKv } from '../../../client/deno-kv.ts';
import { openKv as openClient } from '../../../client/index.ts';

const kv = await openKv(':memory:');
const warnings: string[] = [];
beforeEach(() => {
  warnings.length = 0;
  vi.spyOn(console, 'warn').mockImplementation((text) => warnings.push(text));
});
afterAll(() => {
  vi.restoreAllMocks();
  kv.close();
});

test("a library's own options pass in silence", async () => {
  await kv.set(['a'], 1, { overwrite: true, ttl: 60, expireIn: 60_000 });
  await kv.enqueue(1, { topic: 'mail', orderingKey: undefined });
  expect(warnings).toEqual([]);
});

test('an expiry under another name gets a warning', async () => {
  await kv.set(['a'], 1, { ttlSeconds: 60 });
  await kv.atomic().set(['a'], 1, { expiresAfter: 60 }).commit();
  const mutation = { type: 'set', key: ['a'], value: 2, maxAge: 60 } as const;
  await kv.atomic().mutate(mutation).commit();
  await kv.set(['b'], 3, 60 as never);
  expect((await kv.getMany([['a'], ['b']])).map(({ value }) => value)).toEqual([2, 3]);
  expect(warnings).toEqual([
    expect.stringContaining('kv.set: the option "ttlSeconds" is unknown; did you mean expireIn?'),
    expect.stringContaining(
      'atomic.set: the option "expiresAfter" is unknown; did you mean expireIn?',
    ),
    expect.stringContaining('atomic.mutate: the option "maxAge"'),
    expect.stringContaining('kv.set: argument 3'),
  ]);
});

test('a list of a string warns, and reads its characters as Deno does', async () => {
  await kv.set(['a', 'b', 1], 'found');
  expect((await kv.list({ prefix: 'ab' as never }).next()).value?.value).toBe('found');
  expect(warnings).toEqual([expect.stringContaining('a key is an array')]);
});

/** Enqueues three messages, of which the first two share a key. Returns those that a consumer gets at once. */
async function delivered(name: string, key: unknown, otherKey: unknown) {
  await using client = await openClient(':memory:');
  const denoKv = new Kv(client);
  await denoKv.enqueue(1, { [name]: key });
  await denoKv
    .atomic()
    .enqueue(2, { [name]: key })
    .commit();
  await denoKv.enqueue(3, { [name]: otherKey });
  const messages = await client.queue().receiveMany({ limit: 3 });
  return messages.map(({ value }) => value);
}

describe.each(['orderingKey', 'deduplicationKey'])('%s', (name) => {
  const long = 'x'.repeat(2000);

  test.each([
    ['a string', 'a', 'b'],
    ['a number', 0, 1],
    ['a long string', `${long}a`, `${long}b`],
    ['half of a surrogate pair', '\uD800', '\uD801'],
  ])('works with %s', async (_, key, otherKey) => {
    expect(await delivered(name, key, otherKey)).toEqual([1, 3]);
    expect(warnings).toEqual([]);
  });

  test('accepts what is no key, as Deno does', async () => {
    expect(await delivered(name, {}, null)).toEqual([1, 2, 3]);
    expect(warnings).toEqual([expect.stringContaining(`"${name}" is ignored`)]);
  });
});
