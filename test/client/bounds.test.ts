/** The bounds of `increment` through the public API, and the rate limiter's use of them. */
import { inspect } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { RateLimiter } from '../../client/adapters/rate-limit.ts';
import { notApplied } from '../../client/core/errors.ts';
import { AtomicOperation, KvU64, openKv, OutcomeUnknownError } from '../../client/index.ts';

const key = ['count'];
let kv;
beforeAll(async () => {
  kv = await openKv(':memory:');
});
afterEach(async () => {
  vi.restoreAllMocks();
  await kv.deleteRange({ prefix: [] });
});
afterAll(() => kv.close());

test.each([
  [1, 1, { min: 2, max: 2 }, 2],
  [1, 0.5, { max: 2n, min: -Infinity }, 1.5],
  [1, 1, { min: undefined, max: null }, 2],
  [1n, -1, { min: 0 }, 0n],
  [new KvU64(1n), 1, { max: new KvU64(2n) }, new KvU64(2n)],
])('%o plus %o is within %o', async (stored, delta, bounds, value) => {
  await kv.set(key, stored);
  expect((await kv.increment(key, delta, bounds)).value).toEqual(value);
});

test.each([
  [1, 1, { max: 1.5 }],
  [0, -1, { min: 0 }],
  [9, -1, { max: 5 }],
  [2n ** 60n, 1, { max: 2 ** 60 }],
  [2n ** 127n - 1n, 1, { max: 5 }],
  [new KvU64(0n), -1, { min: 0 }],
])('%o plus %o is outside %o', async (stored, delta, bounds) => {
  const { versionstamp } = await kv.set(key, stored);
  expect(await kv.increment(key, delta, bounds)).toBeNull();
  expect(await kv.get(key)).toMatchObject({ versionstamp });
});

test.each([
  [1, { max: '5' }, 'must be numbers or bigints'],
  [1, { min: Number.NaN }, 'must be numbers or bigints'],
  [1, { min: 2, max: 1n }, 'min is greater than max'],
  [Number.NaN, { max: 1 }, 'must stay between'],
  [2n ** 127n, { min: 0 }, 'must stay between'],
])('%o with %o is rejected', async (delta, bounds, message) => {
  await expect(kv.increment(key, delta, bounds)).rejects.toThrow(message);
});

test('concurrent calls fill a new counter exactly, and it gets the expiry', async () => {
  const results = await Promise.all(
    Array.from({ length: 10 }, () => kv.increment(key, 1, { max: 3, expireIn: 600_000 })),
  );
  expect(results.filter(Boolean)).toHaveLength(3);
  expect(await kv.get(key, { withExpiry: true })).toMatchObject({
    value: 3,
    expireAt: expect.any(Number),
  });
});

const write = (target) =>
  target
    .set(['order'], 1)
    .increment(key, 1, { max: 1 })
    .increment(key, 1, { max: 1 })
    .enqueue('ship');

test('a commit or a transaction fails whole, and names the mutation', async () => {
  expect(inspect(write(kv.atomic()))).toContain("increment([ 'count' ], 1, { max: 1 })");
  const result = await write(kv.atomic()).commit();
  expect(result).toEqual({ ok: false });
  expect(result.outOfBounds).toEqual([2]);
  await expect(kv.transaction((tx) => void write(tx))).rejects.toMatchObject({
    code: 'CHECK_FAILED',
    message: expect.stringContaining('mutation number 3'),
  });
  expect(await kv.count({ prefix: [] })).toBe(0);
  expect(await kv.queue().peek()).toEqual([]);
});

test('a sliding limit holds under concurrent requests', async () => {
  await using own = await openKv(':memory:');
  const limiter = new RateLimiter({ kv: own, algorithm: 'sliding', limit: 4, windowMs: 600_000 });
  await limiter.limit('ada');
  expect(await limiter.limit('ada')).toMatchObject({ allowed: true, remaining: 2 });
  const results = await Promise.all(Array.from({ length: 8 }, () => limiter.limit('ada')));
  expect(results.filter(({ allowed }) => allowed)).toHaveLength(2);
});

test('the limiter does not count again after an unknown outcome', async () => {
  const limiter = new RateLimiter({ kv, algorithm: 'sliding', limit: 4, windowMs: 600_000 });
  await limiter.limit('ada');
  const lost = new OutcomeUnknownError('lost', { cause: notApplied('UNREACHABLE', 'gone') });
  vi.spyOn(AtomicOperation.prototype, 'commit').mockRejectedValueOnce(lost);
  await expect(limiter.limit('ada')).rejects.toBe(lost);
});

test('the limiter refuses a client before 0.6.0, which may drop the bounds', () => {
  const older = { get: vi.fn<() => void>(), setBlob: vi.fn<() => void>() };
  expect(() => new RateLimiter({ kv: older, limit: 4, windowMs: 1000 })).toThrow('0.6.0 or later');
});
