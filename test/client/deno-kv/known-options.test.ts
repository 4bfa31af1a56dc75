import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { openKv } from '../../../client/deno-kv.ts';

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
  expect(warnings).toEqual([
    expect.stringContaining('kv.set: the option "ttlSeconds" is unknown; did you mean expireIn?'),
    expect.stringContaining(
      'atomic.set: the option "expiresAfter" is unknown; did you mean expireIn?',
    ),
  ]);
});

test.each(['orderingKey', 'deduplicationKey'])('%s is ignored, with one warning', async (name) => {
  await kv
    .atomic()
    .enqueue(1, { [name]: 'a' })
    .commit();
  expect(warnings).toEqual([expect.stringMatching(`"${name}".* kvorum/deno `)]);
  expect(await kv.enqueue(1, { [name]: 'a' })).not.toHaveProperty('duplicate');
  expect(warnings).toHaveLength(1);
});
