import express from 'express';
import { rateLimit, type Options } from 'express-rate-limit';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { RateLimiter, RateLimitStore } from '../../../../client/adapters/rate-limit.ts';
import { pick, seededRandom } from '../../../support/seeded-random.ts';
import {
  algorithms,
  clients,
  hourMs,
  minuteMs,
  serve,
  shareNode,
  times,
  Visitor,
} from './support.ts';

const open = shareNode();
const windowMs = hourMs;

async function passing(limiter: RateLimiter, count: number): Promise<number> {
  return (await times(count, () => limiter.limit('ada'))).filter(({ allowed }) => allowed).length;
}

/** Serves the status in the path. `logged` has the codes of the middleware's failed validations. */
async function serveLimited(...limits: (Partial<Options> & { store: RateLimitStore })[]) {
  const logged: unknown[] = [];
  const log = (error: unknown) => void logged.push(Object(error).code ?? String(error));
  const logger = { warn: log, error: log };
  const decrements = limits.map(({ store }) => vi.spyOn(store, 'decrement'));
  const handlers = limits.map((options) => rateLimit({ windowMs, logger, ...options }));
  const url = await serve(
    express()
      .use(handlers)
      .use((request, response) => response.sendStatus(Number(request.path.slice(1)))),
  );
  const get = (status: number) => new Visitor().get(`${url}/${status}`);
  const statuses = async (...wanted: number[]) => {
    const seen = [];
    for (const status of wanted) {
      seen.push((await get(status)).status);
      await Promise.all(decrements.flatMap(({ mock }) => mock.results.map(({ value }) => value)));
    }
    return seen;
  };
  return { logged, handlers, get, statuses };
}

describe.each(algorithms)('a %s window', (algorithm) => {
  describe.each(clients)('with the %s client', (client) => {
    test('passes exactly the limit of concurrent requests, in a few commits each', async () => {
      const kv = await open(client);
      const commits = vi.spyOn(kv, 'atomic');
      const options = { kv, algorithm, limit: 100, windowMs };
      const callers = client === 'main' ? 500 : 200;
      const results = await times(callers, () => new RateLimiter(options).limit('ada'));
      const remaining = results.filter(({ allowed }) => allowed).map((each) => each.remaining);
      expect(remaining.toSorted((a, b) => a - b)).toEqual([...Array(100).keys()]);
      expect(commits.mock.calls.length).toBeLessThanOrEqual(
        callers * (algorithm === 'fixed' ? 1 : 3),
      );
    });

    test('keeps identifiers and limits apart, and peeks and resets', async () => {
      const options = { kv: open(client), algorithm, limit: 1, windowMs };
      const limiter = new RateLimiter(options);
      const long = '\0'.repeat(100_000);
      const ids = [
        '',
        7,
        'a',
        'a\0',
        '__proto__',
        '\ud800',
        '\ud801',
        '\ufffd',
        '€'.repeat(128),
        long,
        `${long}a`,
      ];
      const allowedIds = async () => {
        const results = await Promise.all(ids.map((id) => limiter.limit(id)));
        return ids.filter((_, index) => results[index]?.allowed);
      };
      expect(await limiter.peek('a')).toEqual({
        allowed: true,
        limit: 1,
        remaining: 1,
        resetIn: 0,
      });
      expect(await allowedIds()).toEqual(ids);
      expect(await limiter.peek('a')).toMatchObject({ allowed: false, remaining: 0 });
      await limiter.reset('a');
      expect(await allowedIds()).toEqual(['a']);
      for (const change of [{ prefix: ['other'] }, { windowMs: 2 * hourMs }, { limit: 2 }]) {
        const other = new RateLimiter({ ...options, ...change });
        expect((await other.peek('a')).resetIn).toBe(0);
        await other.resetAll();
      }
      expect(await allowedIds()).toEqual([]);
      await limiter.resetAll();
      expect(await allowedIds()).toEqual(ids);
      expect(await passing(new RateLimiter({ ...options, limit: 0 }), 3)).toBe(0);
      expect(await passing(new RateLimiter({ ...options, limit: Infinity }), 3)).toBe(3);
    });

    test('is a valid store of two middlewares', async () => {
      const options = { kv: await open(client), algorithm };
      const store = new RateLimitStore(options);
      const { logged, handlers, statuses } = await serveLimited(
        { store: new RateLimitStore(options), limit: 6 },
        { store, limit: 2, standardHeaders: 'draft-8' },
      );
      expect(await store.get('127.0.0.1')).toBeUndefined();
      expect(await statuses(200, 200, 200)).toEqual([200, 200, 429]);
      expect(await handlers[0]?.getKey('127.0.0.1')).toMatchObject({ totalHits: 3 });
      await handlers[1]?.resetKey('127.0.0.1');
      expect(await statuses(200, 200)).toEqual([200, 200]);
      await store.resetAll();
      expect(await statuses(200, 200)).toEqual([200, 429]);
      expect(logged).toEqual([]);
    });

    test('never decrements below zero, nor creates an entry for it', async () => {
      const kv = await open(client);
      const store = new RateLimitStore({ kv, algorithm });
      rateLimit({ store, windowMs });
      await store.decrement('ada');
      expect(await kv.count({ prefix: [] })).toBe(0);
      await times(3, () => store.increment('ada'));
      await times(10, () => store.decrement('ada'));
      expect((await store.increment('ada')).totalHits).toBe(1);
    });
  });

  test.each<[Partial<Options>, number, number]>([
    [{ skipFailedRequests: true }, 401, 200],
    [{ skipSuccessfulRequests: true }, 200, 401],
    [
      {
        skipSuccessfulRequests: true,
        requestWasSuccessful: (_, { statusCode }) => statusCode !== 401,
      },
      200,
      401,
    ],
  ])('with %o, a refusal frees nothing', async (options, skipped, counted) => {
    const store = new RateLimitStore({ kv: open('main'), algorithm });
    const { statuses, logged } = await serveLimited({ store, limit: 2, ...options });
    const allowed = [skipped, skipped, counted, skipped, skipped, counted];
    expect(await statuses(...allowed, 200, 200, 200)).toEqual([...allowed, 429, 429, 429]);
    expect(logged).toEqual([]);
  });

  test("ignores a server's clock", async () => {
    const store = new RateLimitStore({ kv: await open('main'), algorithm });
    const { get } = await serveLimited({ store, limit: 1 });
    expect((await get(200)).status).toBe(200);
    onTestFinished(() => void vi.useRealTimers());
    for (const hours of [5, -10]) {
      vi.setSystemTime(Date.now() + hours * hourMs);
      const { status, headers } = await get(200);
      expect([status, Math.round(Number(headers.get('retry-after')) / 600)]).toEqual([429, 6]);
    }
  });

  test.each([1, 2, 3])(
    'follows a model as time passes, and leaves nothing (seed %i)',
    async (seed) => {
      const kv = await open('memory');
      const random = seededRandom(seed);
      // Real time passes too, so the steps are far longer than the test.
      const limiter = new RateLimiter({ kv, algorithm, limit: 7, windowMs: 10 * hourMs });
      let ends: number[] = [];
      for (let hour = 0; hour < 100;) {
        ends = ends.filter((end) => end > hour);
        const count = pick(random, [1, 1, 2, 3, 12]);
        const expected = Math.min(count, 7 - ends.length);
        expect(await passing(limiter, count), `hour ${hour}`).toBe(expected);
        const end = (algorithm === 'fixed' ? ends[0] : undefined) ?? hour + 10;
        ends.push(...Array<number>(expected).fill(end));
        const isFull = ends.length === 7;
        const { remaining, resetIn } = await (isFull ? limiter.limit('ada') : limiter.peek('ada'));
        expect([remaining, hour + Math.round(resetIn / hourMs)]).toEqual([
          7 - ends.length,
          ends.at(isFull ? 0 : -1),
        ]);
        const hours = pick(random, [0, 1, 1, 1, 2, 3, 11]);
        await kv.advanceTime(hours * hourMs);
        hour += hours;
      }
      await kv.advanceTime(10 * hourMs);
      expect(await kv.count({ prefix: [] })).toBe(0);
    },
  );

  test('gives a client that is always too fast its limit in each window', async () => {
    const kv = await open('memory');
    const { statuses } = await serveLimited({
      store: new RateLimitStore({ kv, algorithm }),
      limit: 2,
    });
    for (let step = 0; step < 18; step += 1) {
      expect(await statuses(200)).toEqual([step % 6 < 2 ? 200 : 429]);
      await kv.advanceTime(10 * minuteMs);
    }
  });
});

test('a caller that read a sliding window before its reset cannot overfill the next', async () => {
  const kv = await open('memory');
  const limiter = new RateLimiter({ kv, algorithm: 'sliding', limit: 2, windowMs });
  for (let step = 0; step < 2; step += 1) {
    await limiter.limit('ada');
    await kv.advanceTime(40 * minuteMs);
  }
  const late = kv.atomic();
  const commit = late.commit.bind(late);
  late.commit = async () => {
    await limiter.reset('ada');
    expect(await passing(limiter, 2)).toBe(2);
    return await commit();
  };
  vi.spyOn(kv, 'atomic').mockReturnValueOnce(late);
  expect(await passing(limiter, 1)).toBe(0);
});

test('the middleware detects two stores that share a count', async () => {
  const kv = await open('main');
  const { statuses, logged } = await serveLimited(
    { store: new RateLimitStore({ kv }) },
    { store: new RateLimitStore({ kv }) },
  );
  await statuses(200);
  expect(logged).toEqual(['ERR_ERL_DOUBLE_COUNT']);
});

test('a function as limit works in a fixed window, and is an error in a sliding one', async () => {
  const kv = await open('main');
  const fixed = await serveLimited({ store: new RateLimitStore({ kv }), limit: () => 1 });
  expect(await fixed.statuses(200, 200)).toEqual([200, 429]);
  const sliding = await serveLimited({
    store: new RateLimitStore({ kv, algorithm: 'sliding' }),
    limit: () => 1,
  });
  expect(await sliding.get(200)).toMatchObject({
    status: 500,
    text: expect.stringContaining('needs a number'),
  });
});

test('bad input is refused by name', async () => {
  const options = { kv: await open('main'), limit: 1, windowMs };
  const bad = {
    kv: ['url'],
    prefix: [[]],
    algorithm: ['toString'],
    limit: [-1, 0.5, NaN, '1', undefined],
    windowMs: [0, '1 m', Infinity, undefined],
  };
  for (const [name, values] of Object.entries(bad))
    for (const value of values)
      expect(() => new RateLimiter({ ...options, [name]: value })).toThrow(`${name} must be`);
  for (const id of [NaN, ...JSON.parse('[null, {}, ["a"]]')])
    await expect(new RateLimiter(options).limit(id)).rejects.toThrow('a string or a number');
  const misspelled = { ...options, algo: 'sliding' };
  expect(() => new RateLimiter(misspelled)).toThrow('no option algo');
  await expect(Object(new RateLimiter(options)).limit('ada', { cost: 5 })).rejects.toThrow(
    'only an identifier',
  );
  expect(() =>
    new RateLimitStore({ kv: options.kv }).init({ limit: '1', windowMs: '1000' }),
  ).not.toThrow();
  expect(() => new RateLimitStore(options)).toThrow('not to its store');
  await expect(new RateLimitStore({ kv: options.kv }).get('ada')).rejects.toThrow(
    'pass this store',
  );
});
