/** An adapter's `timeoutMs` covers the opening of its database. */
import { afterAll, expect, test, vi } from 'vitest';
import { SessionStore } from '../../client/adapters/express-session.ts';
import { KeyvKvorum } from '../../client/adapters/keyv.ts';
import { RateLimiter, RateLimitStore } from '../../client/adapters/rate-limit.ts';
import type { StorageOptions } from '../../client/adapters/storage.ts';
import { kvorumDriver } from '../../client/adapters/unstorage.ts';
import { openKv, type Kv } from '../../client/index.ts';

const kv = await openKv(':memory:', { strict: true });
afterAll(async () => await kv[Symbol.asyncDispose]());

const limit = { limit: 100, windowMs: 1000 };
/** Each returns the calls of an adapter. */
const adapters: Record<string, (options: StorageOptions) => (() => unknown)[]> = {
  limiter(options) {
    const limiter = new RateLimiter({ ...options, ...limit });
    return [() => limiter.limit('id'), () => limiter.resetAll()];
  },
  'rate limit store'(options) {
    const store = new RateLimitStore({ ...options, algorithm: 'sliding' });
    store.init(limit);
    return [() => store.increment('id'), () => store.get('id')];
  },
  'session store'(options) {
    const store = new SessionStore(options);
    const session = { cookie: {} };
    return [
      () => store.get('id'),
      () => store.set('id', session),
      () => store.touch('id', session),
      () => store.length(),
      () => store.all(),
    ];
  },
  Keyv(options) {
    const store = new KeyvKvorum(options);
    return [() => store.get('a'), () => store.has('a'), () => store.deleteMany(['a'])];
  },
  unstorage(options) {
    const driver = kvorumDriver({ ...options, prefix: ['unstorage'] });
    return [
      () => driver.hasItem('a', {}),
      () => driver.getKeys('', {}),
      () => driver.clear?.('', {}),
    ];
  },
};

function slowOpening() {
  let finish: (kv: Kv) => void;
  const promise = new Promise<Kv>((resolve) => void (finish = resolve));
  return {
    promise,
    open: vi.fn<() => Promise<Kv>>(() => promise),
    finish: (db = kv) => finish(db),
  };
}

test.each(Object.entries(adapters))('%s gives up, and the opening goes on', async (_, create) => {
  const { promise, open, finish } = slowOpening();
  const calls = [open, promise].flatMap((source) => create({ kv: source, timeoutMs: 1000 }));
  const failure = { code: 'UNREACHABLE', outcome: 'not-applied' };
  expect(await Promise.allSettled(calls.map((call) => call()))).toMatchObject(
    calls.map(() => ({ reason: failure })),
  );
  finish();
  for (const call of calls) await call();
  expect(open).toHaveBeenCalledTimes(1);
});

test('a call gets only the time that the opening has left, and keeps its place', async () => {
  const { open, finish } = slowOpening();
  const timeoutMs = 60_000;
  const store = new KeyvKvorum({ kv: open, timeoutMs });
  const set = vi.spyOn(kv, 'set');
  const first = store.set('key', 1);
  const beganAt = performance.now();
  await expect.poll(() => performance.now() - beganAt).toBeGreaterThan(20);
  finish();
  await Promise.all([first, store.set('key', 2), first.then(() => store.set('key', 3))]);
  expect(set.mock.calls.map(([, value]) => value)).toEqual([1, 2, 3]);
  expect(set.mock.calls[0]?.[2]?.timeoutMs).toBeLessThan(timeoutMs - 20);
  expect(set.mock.calls[2]?.[2]?.timeoutMs).toBe(timeoutMs);
  set.mockRestore();
});

test('the limit also covers the check of a client that is offline', async () => {
  const connection = { state: 'offline', check: () => new Promise(() => undefined) };
  const store = new KeyvKvorum({
    kv: { setBlob: undefined, user: undefined, connection },
    timeoutMs: 10,
  });
  await expect(store.get('key')).rejects.toMatchObject({ code: 'UNREACHABLE' });
});

test('an opening that fails after its call has given up is repeated', async () => {
  const { promise, finish } = slowOpening();
  const failing = promise.then(() => Promise.reject(new Error('no cluster')));
  const open = vi.fn<() => Promise<Kv>>().mockReturnValueOnce(failing).mockResolvedValue(kv);
  const store = new KeyvKvorum({ kv: open, timeoutMs: 1000 });
  await expect(store.get('absent')).rejects.toMatchObject({ code: 'UNREACHABLE' });
  finish();
  await expect(failing).rejects.toThrow('no cluster');
  expect(await store.get('absent')).toBeUndefined();
});
