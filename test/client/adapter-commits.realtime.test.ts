/** Requests that change nothing add nothing to the log, on an embedded node. */
import { afterAll, describe, expect, test } from 'vitest';
import { SessionStore } from '../../client/adapters/express-session.ts';
import { RateLimiter, RateLimitStore } from '../../client/adapters/rate-limit.ts';
import { openKv } from '../../client/index.ts';

const kv = await openKv(':memory:', { strict: true, timeoutMs: 60_000 });
afterAll(async () => await kv[Symbol.asyncDispose]());
const hourMs = 3_600_000;

const logIndex = async () => BigInt(`0x${(await kv.set(['mark'], 1)).versionstamp.slice(0, 16)}`);

/** Returns true if `work` made a commit. */
async function commits(work) {
  const before = await logIndex();
  for (let count = 0; count < 20; count += 1) await work();
  // The node has entries of its own, such as counts of reads.
  return (await logIndex()) - before > 10n;
}

test('a session is renewed only once its expiry would move', async () => {
  const store = new SessionStore({ kv });
  const visit = async (originalMaxAge) => {
    const session = await store.get('id');
    await store.touch('id', Object.assign(session, { cookie: { originalMaxAge } }));
    return (await kv.get(['express-session', 'id'], { withExpiry: true })).expireAt;
  };
  await store.set('id', { cookie: { originalMaxAge: hourMs } });
  const first = await visit(hourMs);
  expect(await commits(() => visit(1.005 * hourMs))).toBe(false);
  expect(await visit(1.1 * hourMs)).toBeGreaterThan(first + 0.09 * hourMs);
  expect(await visit(0.5 * hourMs)).toBeLessThan(first);
});

test('a server whose clock is behind renews a session that only seems fresh', async () => {
  const store = new SessionStore({ kv, prefix: ['skewed'] });
  const session = { cookie: { originalMaxAge: hourMs } };
  const { versionstamp } = await kv.set(['skewed', 'id'], JSON.stringify(session), {
    expireIn: hourMs,
  });
  await store.touch('id', Object.assign(await store.get('id'), session));
  expect((await kv.get(['skewed', 'id'])).versionstamp).not.toBe(versionstamp);
});

describe.each(['fixed', 'sliding'])('a %s window', (algorithm) => {
  const options = { kv, algorithm, limit: 2, windowMs: hourMs };

  test('refuses without a commit, and notices a reset by another server and the time', async () => {
    const [limiter, other] = [new RateLimiter(options), new RateLimiter(options)];
    const allowed = async () => (await limiter.limit('ada')).allowed;
    const fill = async () => [await allowed(), await allowed(), await allowed()];
    expect(await fill()).toEqual([true, true, false]);
    expect(await commits(async () => expect(await allowed()).toBe(false))).toBe(false);
    await other.reset('ada');
    expect(await fill()).toEqual([true, true, false]);
    await kv.advanceTime(hourMs / 2);
    expect((await limiter.limit('ada')).resetIn).toBeLessThanOrEqual(hourMs / 2);
    await kv.advanceTime(hourMs / 2);
    expect(await allowed()).toBe(true);
  });

  test('does not take an allowed request back for a refused one', async () => {
    const store = new RateLimitStore({ kv, algorithm });
    store.init({ ...options, skipFailedRequests: true });
    for (let count = 0; count < 6; count += 1) {
      const { totalHits } = await store.increment('bob');
      expect(totalHits > 2).toBe(count >= 2);
      if (totalHits > 2) await store.decrement('bob');
    }
  });
});
