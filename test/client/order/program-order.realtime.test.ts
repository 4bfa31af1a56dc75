/** Calls that are not awaited give the results of calls that are, on an embedded node. */
import { afterAll, expect, test } from 'vitest';
import { SessionStore } from '../../../client/adapters/express-session.ts';
import { KeyvKvorum } from '../../../client/adapters/keyv.ts';
import { kvorumDriver } from '../../../client/adapters/unstorage.ts';
import { openKv } from '../../../client/index.ts';
import { pick, seededRandom } from '../../../verify/sim/seeded-random.ts';

const kv = await openKv(':memory:', { timeoutMs: 60_000 });
afterAll(async () => await kv[Symbol.asyncDispose]());

/** Returns the results of the same random calls, first one by one and then all at once. */
async function runBothWays(seed, count, draw) {
  const run = async (prefix, awaitsEach) => {
    const random = seededRandom(seed);
    const results = [];
    for (let step = 0; step < count; step += 1) {
      const result = draw((choices) => pick(random, choices), prefix, step);
      results.push(awaitsEach ? await result : result);
    }
    return await Promise.all(results);
  };
  return [await run(`one ${seed}`, true), await run(`all ${seed}`, false)];
}

const open = (name) => ({
  keyv: new KeyvKvorum({ kv, prefix: [name, 'keyv'] }),
  driver: kvorumDriver({ kv, prefix: [name, 'driver'] }),
  sessions: new SessionStore({ kv, prefix: [name, 'sessions'] }),
});

const ignore = () => undefined;

test.each([1, 2, 3])('the calls of a client, with seed %d', async (seed) => {
  const [expected, actual] = await runBothWays(seed, 300, (choose, prefix, step) => {
    const [key, other] = [0, 1].map(() => [prefix, choose([1, 2, 3])]);
    return choose([
      () => kv.set(key, step).then(ignore),
      () => kv.set(key, step, { expireIn: 3_600_000 }).then(ignore),
      () => kv.set(key, step, { timeoutMs: 60_000 }).then(ignore),
      () => kv.delete(key),
      () => kv.increment(key, 1000).then(ignore),
      () => kv.atomic().set(key, step).set(other, -step).commit().then(ignore),
      () =>
        kv
          .atomic()
          .check({ key: other, versionstamp: null })
          .set(key, step)
          .commit()
          .then(({ ok }) => ok),
      () => kv.setExpiry(key, null).then(({ ok }) => ok),
      () => kv.deleteRange({ start: key, end: [prefix, 3, 0] }).then(ignore),
      () => kv.get(key).then(({ value }) => value),
      () => kv.get(key, { withExpiry: true }).then(({ expireAt }) => typeof expireAt),
      () => kv.getMany([key, other]).then((entries) => entries.map(({ value }) => value)),
    ])();
  });
  expect(actual).toEqual(expected);
});

test('lists and counts see the earlier writes in their range', async () => {
  const prefix = ['listed'];
  const writes = [kv.set([...prefix, 1], 1), kv.set([...prefix, kv.commitVersionstamp()], 2)];
  const reads = [kv.count({ prefix }), kv.list({ prefix }).next()];
  expect(await Promise.all(reads)).toMatchObject([2, { value: { value: 2 } }]);
  await Promise.all(writes);
});

test('each of many sets of a key is a commit of its own', async () => {
  const feed = kv.changes({ prefix: ['busy'] });
  await feed.next();
  const sets = await Promise.all(Array.from({ length: 300 }, (_, n) => kv.set(['busy', 1], n)));
  const seen = [];
  for await (const { kind, versionstamp, changes } of feed)
    if (kind === 'commit' && seen.push([versionstamp, changes[0].value]) === sets.length) break;
  expect(seen).toEqual(sets.map(({ versionstamp }, n) => [versionstamp, n]));
});

test('an upload keeps its place, and a stream may read its own key', async () => {
  const key = ['blob'];
  const large = new Uint8Array(2_000_000);
  const calls = [kv.setBlob(key, large), kv.get(key), kv.setBlob(key, Uint8Array.of(7))];
  expect((await Promise.all(calls))[1].value).toMatchObject({ bytes: large.length });
  async function* doubled() {
    const { value } = await kv.getBlob(key);
    yield* [value, value];
  }
  await Promise.all([kv.setBlob(key, doubled()), kv.deleteBlob(key)]);
  expect((await kv.get(key)).value).toBeNull();
});

test.each([1, 2])('the writes of the adapters, with large items and seed %d', async (seed) => {
  const stores = new Map();
  const [expected, actual] = await runBothWays(10 + seed, 150, (choose, name, step) => {
    if (!stores.has(name)) stores.set(name, open(name));
    const { keyv, driver, sessions } = stores.get(name);
    const key = choose(['a', 'b']);
    const text = `${step}:`.padEnd(choose([5, 5, 40_000, 200_000]), choose(['x', '€']));
    // The read of a large item takes two requests, so a later write may come between them.
    if (step >= 147)
      return Promise.all([keyv.getMany(['a', 'b']), driver.getItem(key), sessions.get(key)]);
    return choose([
      () => keyv.set(key, text),
      () => keyv.setMany(['a', 'b'].map((each) => ({ key: each, value: text }))),
      () => keyv.deleteMany([key]),
      () => keyv.delete(key),
      () => keyv.has(key),
      () => choose([true, false, false]) && keyv.clear(),
      () => driver.setItem(key, text),
      () => driver.removeItem(key),
      () => driver.hasItem(key),
      () => sessions.set(key, { cookie: {}, text }),
      () => sessions.destroy(key),
    ])();
  });
  expect(actual).toEqual(expected);
});

test('a count takes any limit', async () => {
  await Promise.all([1, 2, 3, 4, 5, 6].map((n) => kv.set(['counted', n], n)));
  const counts = [5, 2 ** 32, 2 ** 32 + 5].map((limit) =>
    kv.count({ prefix: ['counted'] }, { limit }),
  );
  expect(await Promise.all(counts)).toEqual([5, 6, 6]);
});
