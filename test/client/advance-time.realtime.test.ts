/** The time of `:memory:`. test/system/frameworks/runners.test.ts has the fakes of each test runner. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openKv, type Kv } from '../../client/index.ts';

const start = Date.UTC(2021, 0, 1);
const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];
let kv: Kv;

beforeEach(async () => {
  kv = await openKv(':memory:');
  vi.useFakeTimers({ now: start });
  vi.spyOn(console, 'error').mockReturnValue();
});

afterEach(async () => {
  await kv[Symbol.asyncDispose]();
  vi.restoreAllMocks();
  vi.useRealTimers();
});

const read = async (name: string) => (await kv.get([name])).value;

/** Collects each message's value, or the time of its tick. */
function listen(): unknown[] {
  const seen: unknown[] = [];
  void kv.listenQueue((value, { tick }) => void seen.push(tick ? Number(tick) - start : value));
  return seen;
}

describe.each([
  ['advanceTime', (ms: number) => kv.advanceTime(ms)],
  ['a fake Date', (ms: number) => Promise.resolve(void vi.advanceTimersByTime(ms))],
])('with %s', (_, pass) => {
  test('entries, blobs and index entries expire at their millisecond', async () => {
    await kv.createIndex('byName', { on: ['users'], fields: ['name'] });
    await kv.set(['users', 1], { name: 'a' }, { expireIn: hour });
    await kv.setBlob(['blob'], new Uint8Array(100_000), { expireIn: hour });
    await kv.set(['at'], 1);
    await kv.setExpiry(['at'], { expireAt: start + hour });
    const look = async () => [
      await kv.count({ prefix: ['byName'] }, { consistency: 'eventual' }),
      (await kv.getBlob(['blob'])).value?.length,
      await read('at'),
    ];
    await pass(hour - 1);
    expect(await look()).toEqual([1, 100_000, 1]);
    await pass(1);
    expect(await look()).toEqual([0, undefined, null]);
  });

  test('streams report an expiry after a year, without another call', async () => {
    await kv.set(['a', 1], 1, { expireIn: hour });
    const streams = [
      kv.watch([['a', 1]]).values(),
      kv.watchList({ prefix: ['a'] }).values(),
      kv.changes({ prefix: ['a'] }),
    ];
    const next = () => Promise.all(streams.map(async (stream) => (await stream.next()).value));
    await next();
    await pass(365 * day);
    expect(await next()).toMatchObject([[{ value: null }], [], { kind: 'commit' }]);
  });

  test('a feed starts at a time, and its commits have theirs', async () => {
    await kv.set(['a', 1], 1);
    await pass(hour);
    await kv.set(['a', 2], 2);
    const firstSince = async (ms: number) => {
      const feed = kv.changes({ prefix: ['a'] }, { since: new Date(ms) });
      await feed.next();
      await kv.set(['a', 3], 3);
      for await (const event of feed) if (event.kind !== 'progress') return event;
      return undefined;
    };
    expect([
      await firstSince(-1),
      await firstSince(start + 1),
      await firstSince(8e15),
    ]).toMatchObject([
      { time: new Date(start), changes: [{ value: 1 }] },
      { time: new Date(start + hour), changes: [{ value: 2 }] },
      { changes: [{ value: 3 }] },
    ]);
  });

  test('delayed messages come at their millisecond, in order', async () => {
    const seen = listen();
    for (const days of [30, 2, 1]) await kv.enqueue(days, { delay: days * day });
    await pass(30 * day - 1);
    await kv.advanceTime(0);
    expect(seen).toEqual([1, 2]);
    await pass(1);
    await kv.advanceTime(0);
    expect(seen).toEqual([1, 2, 30]);
  });

  test('a year has every tick of a monthly schedule', async () => {
    const seen = listen();
    await kv.schedule('monthly', '@monthly', null);
    await pass(365 * day);
    await kv.advanceTime(0);
    expect(seen).toEqual(Array.from({ length: 12 }, (__, at) => Date.UTC(2021, at + 1) - start));
  });

  test('a lease ends, unless its consumer is connected', async () => {
    await using queue = kv.queue();
    await kv.enqueue('held');
    const held = await queue.receive();
    await kv.enqueue('leased', { backoffSchedule: [] });
    await queue.receiveMany({ leaseMs: minute });
    await pass(minute - 1);
    expect(await queue.deadLetters()).toEqual([]);
    await pass(1);
    await kv.advanceTime(0);
    expect(await queue.deadLetters()).toMatchObject([{ value: 'leased' }]);
    expect(await held.atomic().commit()).toMatchObject({ ok: true });
  });

  test('calls in flight succeed once each', async () => {
    const state = { count: 0, isOver: false };
    const writing = (async () => {
      for (; !state.isOver; state.count += 1) await kv.increment(['n']);
    })();
    for (let round = 0; round < 3; round += 1) await Promise.all([read('n'), pass(365 * day)]);
    state.isOver = true;
    await writing;
    expect(await read('n')).toBe(state.count);
  });

  test('a transaction sees its own expiry in the time of the database', async () => {
    await pass(day);
    const own = await kv.transaction((tx) => {
      tx.set(['a'], 1, { expireIn: 5 });
      return tx.get(['a'], { withExpiry: true });
    });
    expect(Number(own.expireAt)).toBe(start + day + 5);
  });
});

test('one advance runs each retry, and waits for a handler that does I/O', async () => {
  vi.useRealTimers();
  const attempts: unknown[] = [];
  void kv.listenQueue(async () => {
    await sleep(5);
    attempts.push(await read('a'));
    throw new Error('failed');
  });
  await kv.set(['a'], 1, { expireIn: 90 * minute });
  await kv.enqueue(0, { backoffSchedule: [hour, hour], keysIfUndelivered: [['dead']] });
  await kv.advanceTime(2 * hour);
  expect([attempts, await read('dead')]).toEqual([[1, 1, null], 0]);
});

test('when Date goes back, time stays, and later steps count', async () => {
  await kv.set(['a'], 1, { expireIn: minute });
  await kv.set(['b'], 1, { expireIn: 2 * minute });
  vi.advanceTimersByTime(minute);
  await read('a');
  vi.setSystemTime(0);
  expect([await read('a'), await read('b')]).toEqual([null, 1]);
  vi.advanceTimersByTime(minute);
  expect(await read('b')).toBeNull();
});

test.each(['real', 'fake'])('a return to the %s present expires nothing', async (present) => {
  vi.useRealTimers();
  await kv.set(['a'], 1, { expireIn: hour });
  vi.useFakeTimers({ now: 0 });
  await read('a');
  vi.useRealTimers();
  if (present === 'fake') vi.useFakeTimers();
  expect(await read('a')).toBe(1);
});

test.each([0, -day, 0.5, Number.NaN])('time passes where Date.now returns %d', async (now) => {
  vi.spyOn(Date, 'now').mockReturnValue(now);
  await kv.set(['a'], 1, { expireIn: 2 });
  await kv.set(['b'], 1, { expireIn: 0 });
  await kv.advanceTime(1);
  expect([await read('a'), await read('b')]).toEqual([1, null]);
  await kv.advanceTime(1);
  expect(await read('a')).toBeNull();
});

test('concurrent advances add up, after earlier writes, in one database only', async () => {
  await using other = await openKv(':memory:');
  const writes = [kv, other].map((each) => each.set(['a'], 1, { expireIn: 2 }));
  await Promise.all([...writes, kv.advanceTime(1), kv.advanceTime(1)]);
  expect([await read('a'), (await other.get(['a'])).value]).toEqual([null, 1]);
});

test('close ends an advance', async () => {
  void kv.listenQueue(() => kv[Symbol.dispose]());
  await kv.schedule('often', '* * * * *', null);
  await expect(kv.advanceTime(day)).rejects.toMatchObject({ name: 'BadResource' });
});

test('an endless chain of messages fails the advance', async () => {
  await using busy = await openKv(':memory:', { timeoutMs: 1000 });
  void busy.listenQueue(async () => void (await busy.enqueue(0)));
  await busy.enqueue(0);
  await expect(busy.advanceTime(1)).rejects.toThrow('enqueues endlessly');
});

test('a handler that waits for a fake timer does not hold up the advance', async () => {
  void kv.listenQueue(() => new Promise((resolve) => void setTimeout(resolve, 1)));
  await kv.enqueue(0);
  await kv.advanceTime(day);
  expect(vi.getTimerCount()).toBe(1);
  vi.runAllTimers();
  await kv.advanceTime(0);
  expect(await kv.queue().peek()).toEqual([]);
});

test('after 1000 stops, the rest of a jump is an outage', async () => {
  const seen = listen();
  await kv.schedule('often', '* * * * *', null);
  await kv.advanceTime(365 * day);
  expect([seen.length, seen.at(-1)]).toEqual([999 + 61, 365 * day]);
});

test.each([-1, 0.5, Number.NaN, Infinity, 1e15, '1', undefined])('%o is refused', async (ms) => {
  await expect(kv.advanceTime(ms as number)).rejects.toThrow(TypeError);
});
