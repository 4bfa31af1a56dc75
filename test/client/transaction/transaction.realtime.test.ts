/** Transactions through the public API, on an embedded node. */
import { AsyncResource } from 'node:async_hooks';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { KvU64, openKv } from '../../../client/index.ts';
import type { KvKey, KvTransaction } from '../../../client/index.ts';
import { pick, seededRandom } from '../../../verify/sim/seeded-random.ts';

const kv = await openKv(':memory:', { timeoutMs: 60_000 });
await kv.createIndex('by_mail', { on: ['users'], depth: 1, fields: ['mail'], unique: true });
const rows = { prefix: ['r'] };
beforeEach(async () => {
  const commit = kv.atomic().deleteRange({ prefix: [] }).set(['users', 1], { mail: 'a' });
  for (const at of [2, 4, 6]) commit.set(['r', at], at);
  await commit.commit();
});
afterAll(async () => await kv[Symbol.asyncDispose]());

const show = ({ value, expireAt }) => [value, typeof expireAt];

type Callback = (tx: KvTransaction) => unknown;

/** Makes a call as another part of the program, even from a callback. */
const outside = AsyncResource.bind((call) => call());

async function all(entries: AsyncIterable<{ key: KvKey; value: unknown }>) {
  const found = [];
  for await (const { key, value } of entries) found.push([key[1], value]);
  return found;
}

/** Sets `key` from outside between `read` and `finish` of the first attempt. */
async function disturbed(read: Callback, key: KvKey, finish: Callback) {
  let attempts = 0;
  const run = kv.transaction(async (tx) => {
    await read(tx);
    if (++attempts === 1) await outside(() => kv.set(key, { mail: 'b' }));
    return await finish(tx);
  });
  const result = await run.catch((error: unknown) => error);
  return { attempts, result };
}

test.each([1, 2, 3])('reads see their own writes as in a Map, with seed %d', async (seed) => {
  const random = seededRandom(seed);
  const below = (count: number) => Math.floor(random.next() * count);
  let model = new Map([2, 4, 6].map((at) => [at, at]));
  const between = (from: number, to: number) =>
    [...model].filter(([at]) => at >= from && at < to).toSorted(([a], [b]) => a - b);
  const step = async (tx: KvTransaction) => {
    const [at, value] = [below(16), below(1000)];
    const to = at + below(10);
    const range = { start: ['r', at], end: ['r', to] };
    const set = () => [tx.set(['r', at], value), model.set(at, value)];
    pick<() => unknown>(random, [
      ...Array.from({ length: 5 }, () => set),
      () => [tx.increment(['r', at]), set()],
      () => [tx.delete(['r', at]), model.delete(at)],
      () => [tx.set(['r', at], value, { expireIn: 0 }), model.delete(at)],
      () => [tx.deleteRange(range), between(at, to).map(([each]) => model.delete(each))],
      () => model.has(at) && tx.setExpiry(['r', at], { expireIn: 3_600_000 }),
    ])();
    const got = await tx.getMany([
      ['r', at],
      ['r', to],
    ]);
    expect(got.map((entry) => entry.value)).toEqual([model.get(at) ?? null, model.get(to) ?? null]);
    const options = { reverse: below(2) === 0, batchSize: 1 + below(6) };
    const [selector, sorted] = below(2) === 0 ? [rows, between(0, 16)] : [range, between(at, to)];
    const expected = options.reverse ? sorted.toReversed() : sorted;
    const limit = 1 + below(6);
    const first = tx.list(selector, { ...options, limit });
    expect(await all(first)).toEqual(expected.slice(0, limit));
    const { cursor } = first;
    const rest = cursor ? await all(tx.list(selector, { ...options, cursor })) : [];
    expect(rest).toEqual(expected.slice(limit));
    expect(await tx.count(selector)).toBe(expected.length);
  };
  for (let round = 0; round < 8; round += 1) {
    const before = model;
    await kv.transaction(async (tx) => {
      model = new Map(before);
      for (let steps = 0; steps < 8; steps += 1) await step(tx);
    });
    expect(await all(kv.list(rows))).toEqual(between(0, 16));
  }
});

test.each<[string, Callback, KvKey, KvKey]>([
  ['an absent key', (tx) => tx.get(['r', 1]), ['r', 3], ['r', 1]],
  ['a list with a limit', (tx) => all(tx.list(rows, { limit: 2 })), ['r', 5], ['r', 4]],
  ['a list that is left', (tx) => tx.list(rows).next(), ['r', 3], ['r', 1]],
  ['a reverse list', (tx) => tx.listKeys(rows, { reverse: true }).next(), ['r', 5], ['r', 7]],
  ['a list of many pages', (tx) => all(tx.list(rows, { batchSize: 1 })), ['r'], ['r', 9]],
  ['a list up to an own write', (tx) => tx.set(['r', 1], 1).list(rows).next(), ['r', 2], ['r', 0]],
  ['an empty list', (tx) => tx.count({ prefix: ['e'] }), ['f'], ['e', 1]],
  ['a count', (tx) => tx.count(rows), ['r', 2], ['r', 3]],
  ['a count with own writes', (tx) => tx.set(['r', 1], 1).count(rows), ['r', 2], ['r', 3]],
  ['an index', (tx) => tx.count({ prefix: ['by_mail'] }), ['f'], ['users', 2]],
])('%s conflicts only with a write to what was read', async (_, read, beside, inside) => {
  const attempts = [];
  for (const key of [beside, inside])
    attempts.push(await disturbed(read, key, (tx) => void tx.set(['w'], 1)));
  expect(attempts).toEqual([{ attempts: 1 }, { attempts: 2 }]);
});

test.each<[string, Callback, object]>([
  ['a result', (tx) => tx.get(['r', 4]), { value: 4 }],
  ['a repeated read', (tx) => tx.get(['r', 2]), { value: { mail: 'b' } }],
  [
    'an exception',
    (tx) =>
      tx
        .set(['w'], 1)
        .get(['r', 4])
        .then(() => Promise.reject(new Error('no'))),
    { message: 'no' },
  ],
  ['a refused commit', (tx) => tx.set(['users', 2], { mail: 'a' }), { code: 'UNIQUE_VIOLATION' }],
  ['an invalid message', (tx) => tx.enqueue(1, { topic: '?' }), { code: 'INVALID_REQUEST' }],
  [
    'a failed check',
    (tx) => tx.check({ key: ['r', 4], versionstamp: null }),
    { code: 'CHECK_FAILED' },
  ],
  [
    'an absent key in setExpiry',
    (tx) => tx.set(['w'], 1).setExpiry(['x'], null),
    { code: 'CHECK_FAILED' },
  ],
])('%s reaches the caller only from a valid attempt', async (_, finish, result) => {
  const reads: Callback[] = [(tx) => tx.get(['r', 2]), (tx) => all(tx.list(rows))];
  for (const read of reads)
    expect(await disturbed(read, ['r', 2], finish)).toMatchObject({ attempts: 2, result });
  expect((await kv.get(['w'])).value).toBeNull();
});

test.each<[string, Callback]>([
  ['own sum', (tx) => tx.sum(['r', 2], 1n).get(['r', 2])],
  ['own increment', (tx) => all(tx.increment(['users', 1]).list({ prefix: ['users'] }))],
  ['commitVersionstamp', (tx) => tx.set(['r', kv.commitVersionstamp()], 1).count(rows)],
  [
    'index',
    (tx) => tx.set(['users', kv.commitVersionstamp()], { mail: 'z' }).get(['by_mail', 'z']),
  ],
])('a read that cannot show a write names the %s', async (text, callback) => {
  await expect(kv.transaction(callback)).rejects.toThrow(text);
});

test('find or create works for several new addresses', async () => {
  const ids = await kv.transaction(async (tx) => {
    const found = [];
    for (const [at, mail] of ['b', 'c', 'a', 'b'].entries()) {
      const { primaryKey } = await tx.get(['by_mail', mail], { withPrimaryKey: true });
      if (!primaryKey) tx.set(['users', 10 + at], { mail });
      found.push(primaryKey?.[1] ?? 10 + at);
    }
    return found;
  });
  expect(ids).toEqual([10, 11, 1, 10]);
});

test.each([1, 2, 3])(
  'an index shows own writes as after the commit, with seed %d',
  async (seed) => {
    const random = seededRandom(seed);
    const below = (count: number) => Math.floor(random.next() * count);
    await kv.createIndex('by_tag', { on: ['t'], fields: ['tags[]', 'n'], where: { hidden: null } });
    await kv.createIndex('by_sum', { on: ['s'], fields: ['.'], depth: 1 });
    const tags = ['é', 'a\0', -0, 2n, Uint8Array.of(0), new Date(5), true, null];
    const write = (tx: KvTransaction) => {
      const [at, hidden] = [below(5), below(4) === 0 || undefined];
      const value = { tags: [pick(random, tags), pick(random, tags)], n: below(2), hidden };
      pick<() => unknown>(random, [
        () => tx.set(['t', at], value),
        () => tx.set(['t', at, 'x'], value, { expireIn: pick(random, [0, 3_600_000]) }),
        () => tx.delete(['t', at]),
        () => tx.deleteRange({ start: ['t', at], end: ['t', at + 1] }),
        () => tx.increment(['s', at], below(3)).increment(['s', at, 'deeper']),
      ])();
    };
    for (let round = 0; round < 25; round += 1) {
      const [reverse, withPrimaryKey] = [below(2) === 0, below(2) === 0];
      const read = async (from) => {
        const found = [];
        for (const prefix of [['by_tag'], ['by_tag', 'é'], ['by_sum']]) {
          const options = { reverse, withPrimaryKey, withExpiry: true, batchSize: 2 };
          for await (const entry of from.list({ prefix }, options)) {
            const got = await from.get(entry.key, { withPrimaryKey });
            found.push([entry.key, entry.primaryKey, show(entry), got.primaryKey, got.value]);
          }
          found.push(await from.count({ prefix }));
        }
        return found;
      };
      const own = await kv.transaction((tx) => {
        for (let left = 1 + below(4); left > 0; left -= 1) write(tx);
        return read(tx);
      });
      expect(own).toEqual(await read(kv));
    }
  },
);

test('a count stays on the node, whatever the size of its keys', async () => {
  for (let from = 0; from < 11_000; from += 500) {
    const commit = kv.atomic();
    for (let at = from; at < from + 500; at += 1) commit.set(['many', 'x'.repeat(72), at], at);
    await commit.commit();
  }
  const many = { prefix: ['many'] };
  expect(await kv.transaction((tx) => tx.set(['w'], 1).count(many))).toBe(11_000);
  await expect(kv.transaction((tx) => all(tx.list(many)))).rejects.toThrow('readOnly: true');
  expect(await kv.transaction((tx) => all(tx.list(many)), { readOnly: true })).toHaveLength(11_000);
});

test('a count that reaches its limit ignores further entries', async () => {
  const outcome = await disturbed(
    (tx) => tx.count(rows, { limit: 2 }),
    ['r', 1],
    (tx) => void tx.set(['w'], 1),
  );
  expect(outcome).toEqual({ attempts: 1 });
});

test.each([
  [true, 1],
  [false, 2],
])('with readOnly: %s, a report reads one snapshot in attempt %d', async (readOnly, expected) => {
  let attempts = 0;
  const report = async (tx: KvTransaction) => {
    attempts += 1;
    const before = await tx.get(['r', 2]);
    const mail = String(attempts);
    await outside(() =>
      kv
        .atomic()
        .increment(['r', 2])
        .set(['r', 10 + attempts], 0)
        .set(['users', 1], { mail })
        .commit(),
    );
    const user = await tx.list<{ mail: string }>({ prefix: ['by_mail'] }).next();
    const found = await tx.get(['by_mail', user.value?.value.mail ?? '']);
    tx.check(before);
    return [before.value, (await all(tx.list(rows)))[0], await tx.count(rows), found.value];
  };
  const [value, mail] = [1 + expected, readOnly ? 'a' : '1'];
  expect(await kv.transaction(report, { readOnly })).toEqual([
    value,
    [2, value],
    2 + expected,
    { mail },
  ]);
  expect(attempts).toBe(expected);
});

const readSecond = async (tx: KvTransaction) =>
  (await tx.get(['x'])).value ?? (await tx.get(['r', 2])).value;

test('a read-only transaction sees earlier writes that were not awaited, and cannot write', async () => {
  const readOnly = { readOnly: true };
  const sets = [1, 2, 3].map((value) => kv.atomic().set(['r', 2], value).commit());
  expect(await kv.transaction(readSecond, readOnly)).toBe(3);
  await Promise.all(sets);
  await expect(kv.transaction((tx) => tx.enqueue(1), readOnly)).rejects.toThrow('cannot write');
  const outdated = kv.transaction(
    (tx) => readSecond(tx.check({ key: ['r', 2], versionstamp: null })),
    readOnly,
  );
  await expect(outdated).rejects.toMatchObject({ code: 'CHECK_FAILED' });
});

test('a loop over an index changes each entry once, after writes elsewhere', async () => {
  await kv.set(['users', 2], { mail: 'b' });
  await kv.transaction(async (tx) => {
    tx.deleteRange({ start: ['a'], end: ['s'] });
    const users = tx.list({ prefix: ['by_mail'] }, { batchSize: 1, withPrimaryKey: true });
    for await (const { key, primaryKey = [] } of users)
      tx.set(primaryKey, { mail: `z${String(key[1])}` });
  });
  expect(await all(kv.list({ prefix: [] }))).toEqual([
    [1, { mail: 'za' }],
    [2, { mail: 'zb' }],
  ]);
});

test('writes copy their arguments, and tx is unusable after the end', async () => {
  const expireAt = 4e12;
  const { ended, list } = await kv.transaction(async (tx) => {
    const [key, bytes] = [['b'], Uint8Array.of(1)];
    tx.set(key, bytes).setExpiry(key, { expireAt }).sum(['n'], 7n).min(['n'], 5n).max(['n'], 6n);
    [key[0], bytes[0]] = ['c', 2];
    const own = await tx.get(['b'], { withExpiry: true });
    expect(own).toMatchObject({ value: Uint8Array.of(1), expireAt });
    return { ended: tx.check(own), list: tx.list(rows) };
  });
  const entries = await kv.getMany([['b'], ['n']]);
  expect(entries.map(({ value }) => value)).toEqual([Uint8Array.of(1), new KvU64(6n)]);
  expect(() => ended.delete(['b'])).toThrow('has ended');
  await expect(ended.get(['b'])).rejects.toThrow('has ended');
  await expect(list.next()).rejects.toThrow('has ended');
});

test('a message is acknowledged with the writes, and only once', async () => {
  await kv.transaction((tx) => tx.enqueue('job', { topic: 'jobs' }));
  await using queue = kv.queue('jobs');
  const message = await queue.receive();
  const finish: Callback = (tx) => void tx.increment(['done']).accept(message);
  expect(await disturbed((tx) => tx.count(rows), ['r', 1], finish)).toEqual({ attempts: 2 });
  await expect(kv.transaction(finish)).rejects.toThrow('already settled');
  expect([(await kv.get(['done'])).value, await queue.length()]).toEqual([1, 0]);
});

test('a handler succeeds if only a discarded attempt accepted its message', async () => {
  await kv.enqueue(1, { topic: 'once', backoffSchedule: [] });
  const stop = new AbortController();
  await kv.listenQueue(
    async (_, message) => {
      const read: Callback = async (tx) => (await tx.get(['paid'])).value ?? tx.accept(message);
      await disturbed(read, ['paid'], () => undefined);
      stop.abort();
    },
    { topic: 'once', signal: stop.signal },
  );
  await expect.poll(() => kv.queue('once').length()).toBe(0);
  expect(await kv.queue('once').deadLetters()).toEqual([]);
});

test('a long list finishes although its range changes in every attempt', async () => {
  await kv.transaction((tx) => Array.from({ length: 600 }, (_, at) => tx.set(['r', at], at)));
  let attempts = 0;
  const listed = await kv.transaction(async (tx) => {
    const entries = await all(tx.list(rows));
    await outside(() => kv.set(['r', 0], ++attempts));
    return entries.length;
  });
  expect([listed, attempts]).toEqual([600, 2]);
});

test('a count sees own counters, and an index ignores writes of another depth', async () => {
  const counts = await kv.transaction(async (tx) => {
    tx.increment(['r', 2]).sum(['r', 3], 1n).set(['users', 1, 'orders', 1], { mail: 'b' });
    return [await tx.count(rows), await tx.count({ prefix: ['by_mail'] })];
  });
  expect(counts).toEqual([4, 1]);
});

test('a transaction may reach all limits at once, and is told when it exceeds one', async () => {
  const keys = Array.from({ length: 1000 }, (_, at) => ['k', at]);
  await kv.transaction(async (tx) => {
    for (const { key } of await tx.getMany(keys)) tx.set(key, 1);
  });
  await kv.transaction(async (tx) => {
    await tx.get(['x']);
    for (const key of keys) tx.set(key, 2);
    expect(await tx.count({ prefix: ['k'] })).toBe(1000);
  });
  const readMost = async (tx: KvTransaction, lists: number, limit: number) => {
    await tx.getMany(keys);
    await Promise.all(keys.slice(0, lists).map(() => all(tx.list({ prefix: ['k'] }, { limit }))));
    return tx.set(['w'], 1);
  };
  await kv.transaction((tx) => readMost(tx, 100, 100));
  await expect(kv.transaction((tx) => readMost(tx, 101, 1))).rejects.toThrow('100 lists');
  await expect(kv.transaction((tx) => readMost(tx, 11, 1000))).rejects.toThrow('10000 entries');
  await expect(kv.transaction((tx) => tx.getMany([...keys, ['x']]))).rejects.toThrow('1000 keys');
});

test.each([1, 2])(
  'a read of an own counter shows what the commit stores, with seed %d',
  async (seed) => {
    const random = seededRandom(seed);
    const [key, large] = [['counter'], 2n ** 63n];
    const expiry = { expireIn: 3_600_000 };
    for (let round = 0; round < 60; round += 1) {
      const start = pick(random, [null, 1.5, 7n, new KvU64(large)]);
      await (start === null ? kv.delete(key) : kv.set(key, start, pick(random, [{}, expiry])));
      const steps = [0, 1].map(() =>
        pick<Callback>(random, [
          (tx) => tx.increment(key, -2),
          (tx) => tx.increment(key, 3n, expiry),
          (tx) => tx.increment(key, 0.5),
          (tx) => tx.increment(key, new KvU64(large)),
          (tx) => tx.sum(key, large),
          (tx) => tx.min(key, 4n),
          (tx) => tx.max(key, 4n),
        ]),
      );
      const read = kv.transaction((tx) => {
        for (const step of steps) step(tx);
        return tx.get(key, { withExpiry: true });
      });
      const own = await read.catch((error) => error);
      const stored = show(await kv.get(key, { withExpiry: true }));
      const isRefused = own instanceof TypeError;
      expect(stored).toEqual(isRefused ? [start, stored[1]] : show(own));
    }
  },
);

test('the caller learns the versionstamp, and an own entry can be checked later', async () => {
  const {
    tx: ended,
    early,
    last,
  } = await kv.transaction(async (tx) => {
    const first = await tx.set(['form'], 1).get(['form']);
    return { tx, early: first, last: await tx.set(['form'], 2).get(['form']) };
  });
  expect(last).toEqual(await kv.get(['form']));
  expect([ended.versionstamp, early.versionstamp]).toEqual([last.versionstamp, 'f'.repeat(20)]);
  expect((await kv.transaction((tx) => tx)).versionstamp).toBeNull();
});

test('buyers of one client wait in line, and need about two attempts each', async () => {
  let attempts = 0;
  const buy = (user) =>
    kv.transaction(async (tx) => {
      attempts += 1;
      const isFree = (await tx.count({ prefix: ['seats'] })) < 40;
      if (isFree) tx.set(['seats', user], true);
      return isFree;
    });
  const bought = await Promise.all(Array.from({ length: 60 }, (_, user) => buy(user)));
  expect(bought.filter(Boolean)).toHaveLength(40);
  expect(attempts).toBeLessThanOrEqual(180);
});
