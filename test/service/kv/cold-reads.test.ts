/** Clients' reads of data that is in no cache (D-9, D-10). */
import { deserialize } from 'node:v8';
import { describe, expect, test } from 'vitest';
import { AnswerTooLargeError, OverloadedError } from '../../../api/index.ts';
import { WatchHub } from '../../../service/index.ts';
import { ViewEndedError } from '../../../storage/index.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { ColdEngine } from '../../support/storage/cold-engine.ts';
import { directoryOf, openMachine } from '../../support/storage/kv-fixture.ts';
import { IndexedUsers, key, setUser } from './indexed-users.ts';
import { deadline } from './lease-holder.ts';

const usersUpTo = (length: number) => Array.from({ length }, (_, id) => key('users', id));

function emailsOf(entries: readonly ({ value?: { bytes: Uint8Array } } | undefined)[]) {
  return entries.map((entry) => entry?.value && deserialize(entry.value.bytes).email);
}

async function setUp(cacheBytesMax = 0) {
  const engine = new ColdEngine();
  const filler = await IndexedUsers.open(directoryOf(engine));
  filler.fill(40);
  await filler.machine.checkpoint();
  const users = new IndexedUsers(await openMachine(engine, immediateClock, { cacheBytesMax }));
  engine.isCold = true;
  const store = async (...mutations: Parameters<typeof users.commit>) => {
    engine.isCold = false;
    users.commit(...mutations);
    await users.machine.checkpoint();
    engine.isCold = true;
  };
  const get = async (...keys: Uint8Array[]) => emailsOf((await users.get(keys)).entries);
  return { engine, users, store, get };
}

describe.each([true, false])('with a read lease: %s', (hasLease) => {
  test('a get fetches its keys together, and follows index keys', async () => {
    const { engine, users, get } = await setUp();
    users.hasLease = hasLease;
    const reading = get(key('users', 1), key('email', 2), key('users', 99));
    await users.clock.run();
    expect(engine.pending.length).toBeGreaterThan(1);
    expect(await engine.finish(reading)).toEqual([1, 2, undefined]);
    expect(engine.blocked).toEqual([]);
    expect(users.requests.reads.cold).toBe(2);
  });

  test('a get sees one state, and ends, although each fetch is overtaken by a write and a checkpoint', async () => {
    const { engine, users, store, get } = await setUp(1e6);
    users.hasLease = hasLease;
    const keys = usersUpTo(6);
    const reading = get(...keys);
    await users.clock.run();
    let round = 0;
    const emails = () => keys.map((_, id) => `${round} ${id}`);
    while (engine.pending.length > 0) {
      round += 1;
      await store(...emails().map((email, id) => setUser(id, { email })));
      await engine.step();
    }
    expect(await reading).toEqual(emails());
    expect(await get(...keys)).toEqual(emails());
    expect(users.requests.reads.cold).toBe(1);
  });
});

test('a lease that ends during the fetch does not serve the read', async () => {
  const { engine, users, get } = await setUp();
  const reading = get(key('users', 1));
  Object.assign(users, { hasLease: false, isConfirmed: false });
  await engine.finish(reading);
  expect(users.requests.reads).toMatchObject({ readLease: 0, readIndex: 1 });
});

test('a cached key does not wait for the disk', async () => {
  const { engine, get } = await setUp(1e6);
  await engine.finish(get(key('users', 39)));
  const cold = get(...usersUpTo(30));
  expect(await get(key('users', 39))).toEqual([39]);
  await engine.finish(cold);
});

test('a list of an index fetches its entries together, as of its view', async () => {
  const { engine, users, store } = await setUp();
  const listing = users.list({ prefix: key('email') });
  while (engine.pending.length === 0) await engine.step();
  expect(engine.pending).toHaveLength(16);
  await store(setUser(1, { email: 'a' }), setUser(30, { email: 'b' }));
  expect(emailsOf(await engine.finish(listing))).toEqual([...usersUpTo(40).keys()]);
  expect(engine.blocked).toEqual([]);
});

test('a get stops fetching once its response is too large', async () => {
  const { engine, store, get } = await setUp();
  const keys = usersUpTo(220);
  await store(...keys.map((_, id) => setUser(id, { text: 'x'.repeat(60_000) })));
  const reading = get(...keys).catch((error: unknown) => error);
  let count = 0;
  while (engine.pending.length > 0) count += (await engine.step()).length;
  expect(await reading).toBeInstanceOf(AnswerTooLargeError);
  expect(count).toBeLessThan(190);
});

test('a get fetches nothing after its deadline', async () => {
  const { engine, users, get } = await setUp();
  const reading = get(key('email', 1));
  await users.clock.advance(deadline);
  await expect(engine.finish(reading)).rejects.toThrow(OverloadedError);
});

test('a failed fetch leaves the result to a direct lookup', async () => {
  const { engine, get } = await setUp();
  const reading = get(key('users', 1));
  await engine.step(new Error('the engine was reopened'));
  expect(await reading).toEqual([1]);
});

test('a get does not read a state that has closed meanwhile', async () => {
  const { engine, users, get } = await setUp();
  const reading = get(...usersUpTo(10));
  await users.machine.close();
  await expect(engine.finish(reading)).rejects.toThrow(ViewEndedError);
});

test('every open watch of cold keys gets the first and the last state', async () => {
  const { engine, users, store } = await setUp();
  const { clock, gateway, machine } = users;
  const { watchedKeys } = machine;
  const hub = new WatchHub({ clock, gateway, watchedKeys, catalog: () => machine.catalog });
  const seen: unknown[] = [];
  const sources = [0, 1, 2].map((at) => {
    const source = hub.watch(
      { database: 0, keys: [key('users', 1), key('email', 2)] },
      {
        onNext: ({ entries }) => {
          seen[at] = emailsOf(entries);
          source.pull();
        },
        onEnd: () => expect.unreachable(),
      },
    );
    source.pull();
    return source;
  });
  const settle = async () => {
    for (await clock.run(); engine.pending.length > 0; await clock.run()) await engine.step();
  };
  await clock.run();
  sources[0]?.close();
  await settle();
  expect(seen).toEqual([undefined, [1, 2], [1, 2]]);
  await store(setUser(2, { email: 'b' }));
  await clock.run();
  await store(setUser(1, { email: 'a' }));
  await settle();
  expect(seen).toEqual([undefined, ['a', undefined], ['a', undefined]]);
  expect(engine.blocked).toEqual([]);
});
