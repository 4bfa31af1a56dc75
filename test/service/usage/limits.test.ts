import { expect, test } from 'vitest';
import { RateLimitedError } from '../../../api/errors.ts';
import { Activity } from '../../../service/usage/activity.ts';
import { ReadMeter } from '../../../service/usage/read-meter.ts';
import { WriteGate } from '../../../service/usage/write-gate.ts';
import type { ClientCommand } from '../../../storage/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { atomic, bytesValue, setOf } from '../../support/storage/kv-fixture.ts';

/** Only database 1 has a limit. */
function open(perSecond: number) {
  const clock = new ManualClock();
  const quota = { perSecond };
  const state = {
    quotaOf: (database: number) => {
      const limit = database === 1 ? quota.perSecond : 0;
      return { bytes: 0, readsPerSecond: limit, writesPerSecond: limit };
    },
    hasIdempotencyKey: (_database: number, key: Uint8Array) => key[0] === 1,
  };
  const activity = new Activity(clock);
  const isHeavy = (database: number) => activity.isHeavy(database);
  const gate = new WriteGate({ clock, state, activity, isHeavy });
  const reads = new ReadMeter({ clock, state, activity });
  /** Commits `commitMs` after it has entered. */
  const write = async (command: ClientCommand, commitMs = 1): Promise<void> => {
    const gated = gate.weigh(command);
    if (gated === undefined) return;
    if (!gate.tryEnter(gated)) {
      await new Promise<void>((resolve, reject) => {
        gate.wait(gated, Infinity, (refusal) => (refusal ? reject(refusal) : resolve()));
      });
    }
    await new Promise<void>((resolve) => clock.after(commitMs, resolve));
    gate.leave(gated, true);
  };
  return { clock, quota, activity, gate, reads, write };
}

function sets(database: number, count = 1, valueBytes = 1) {
  const value = { ...bytesValue(), bytes: new Uint8Array(valueBytes) };
  const mutations = Array.from({ length: count }, (_, key) => setOf([key], value));
  return { ...atomic({ mutations }), database };
}

/** Counts the calls that `callers` closed loops complete in `ms`. */
async function countCalls(clock: ManualClock, callers: number, ms: number, call: () => unknown) {
  let count = 0;
  const endsAt = clock.monotonic() + ms;
  const loop = async () => {
    for (; clock.monotonic() < endsAt; count += 1) await call();
  };
  for (let caller = 0; caller < callers; caller += 1) void loop();
  for (let passed = 0; passed < ms; passed += 1) await clock.advance(1);
  return count;
}

test("writers get a second's burst, then the rate, and none is refused", async () => {
  const { clock, gate, write } = open(100);
  const count = await countCalls(clock, 20, 2000, () => write(sets(1)));
  expect(Math.abs(count - 300)).toBeLessThan(3);
  expect(gate.rate.refusedCount(1)).toBe(0);
});

test('a large write passes, and later ones pay for it, except those that never wait', async () => {
  const { gate, write } = open(100);
  void write(sets(1, 1000));
  const later = write(sets(1)).catch((error: unknown) => error);
  const keyed = (key: number) => ({
    ...sets(1),
    idempotency: { key: Uint8Array.of(key), deadlineMs: 0 },
  });
  expect(gate.weigh(keyed(1))).toBeUndefined();
  expect(gate.weigh(keyed(2))).toBeDefined();
  expect(gate.weigh({ ...sets(1, 0), acknowledgements: [Uint8Array.of(1)] })).toBeUndefined();
  expect(gate.weigh({ kind: 'openSession', ttlMs: 1, database: 1 })).toBeUndefined();
  expect(await later).toBeInstanceOf(RateLimitedError);
  expect(await later).toHaveProperty('message', expect.stringContaining('100 writes per second'));
  expect([gate.rate.refusedCount(1), gate.rate.refusedCount(2)]).toEqual([1, 0]);
  expect(gate.rate.delayMs(1)).toBe(9010);
});

test('a flush lets the waiting writes in before it returns, in order', () => {
  const { gate } = open(10);
  const entered: number[] = [];
  for (const count of [10, 2, 3]) {
    const gated = gate.weigh(sets(1, count));
    if (gated) gate.wait(gated, Infinity, () => entered.push(count));
  }
  expect(entered).toEqual([10]);
  gate.flush();
  expect(entered).toEqual([10, 2, 3]);
});

test("a database with its share of the uncommitted bytes waits, and another's write does not", async () => {
  const { clock, gate, write } = open(0);
  const large = sets(2, 1, 1019 * 1024);
  const writes = Array.from({ length: 49 }, async () => await write(large, 100));
  const [own, other] = [gate.weigh(sets(2)), gate.weigh(sets(3))];
  expect([own && gate.tryEnter(own), other && gate.tryEnter(other)]).toEqual([false, true]);
  await clock.advance(100);
  await clock.advance(100);
  await Promise.all(writes);
});

test.each([
  ['alone, it is not held back', false, (queued: number) => 1 + queued, 100, 100],
  ['beside a quiet one, it keeps the queue short', true, (queued: number) => 1 + queued, 1, 6],
  ['a long round trip does not hold it back', true, () => 20, 100, 100],
])('a flood: %s', async (_, hasNeighbor, commitMsOf, peakMin, peakMax) => {
  const { clock, gate, activity } = open(0);
  let queued = 0;
  let peak = 0;
  const command = sets(2, 16);
  const call = async () => {
    if (hasNeighbor && clock.monotonic() % 50 === 0) activity.add(3, 0);
    const gated = gate.weigh(command);
    if (gated === undefined) return;
    if (!gate.tryEnter(gated)) await new Promise((resolve) => gate.wait(gated, Infinity, resolve));
    const commitMs = commitMsOf(queued);
    peak = Math.max(peak, ++queued);
    await new Promise<void>((resolve) => clock.after(commitMs, resolve));
    queued -= 1;
    gate.leave(gated, true);
  };
  activity.add(2, 20_000);
  if (hasNeighbor) activity.add(3, 1);
  await countCalls(clock, 100, 600, call);
  expect(peak).toBeGreaterThanOrEqual(peakMin);
  expect(peak).toBeLessThanOrEqual(peakMax);
});

/** Returns a function that floods database 2 beside a quiet one, and resolves to its writes in flight at the end. */
function openFloods() {
  const { clock, gate, activity } = open(0);
  const flood = async (callers: number, ms: number, commitMsOf: (queued: number) => number) => {
    let queued = 0;
    await countCalls(clock, callers, ms, async () => {
      activity.add(2, 20_000);
      activity.add(3, 1);
      const gated = gate.weigh(sets(2));
      if (gated === undefined) return;
      await new Promise((resolve) => gate.wait(gated, Infinity, resolve));
      await new Promise<void>((resolve) => clock.after(commitMsOf(queued++), resolve));
      queued -= 1;
      gate.leave(gated, true);
    });
    return queued;
  };
  return { clock, flood };
}

test('slow commits shrink a window that the flood does not fill', async () => {
  const { clock, flood } = openFloods();
  expect(await flood(200, 203, () => 5)).toBe(200);
  await clock.advance(10);
  expect(await flood(64, 500, (queued) => 5 + queued)).toBeLessThan(16);
});

test('a flood does not start with the window of one that ended long ago', async () => {
  const { clock, flood } = openFloods();
  expect(await flood(200, 203, () => 5)).toBe(200);
  await clock.advance(10);
  await clock.advance(2000);
  expect(await flood(64, 1, () => 5)).toBe(6);
});

test('an enqueue counts as more work than a set, because its message will be delivered', () => {
  const { activity, write } = open(0);
  const payload = Uint8Array.of(1);
  const enqueues = [{ payload, deadlineMs: 0, delayMs: 0, keysIfUndelivered: [], backoffMs: [] }];
  activity.add(4, 1);
  for (let count = 0; count < 64; count += 1) {
    void write({ ...sets(2, 0), enqueues });
    void write(sets(3));
  }
  expect([activity.isHeavy(2), activity.isHeavy(3)]).toEqual([true, false]);
});

test('a database is heavy only beside a far lighter one that was active lately', async () => {
  const { clock, activity } = open(0);
  activity.add(1, 30_000);
  activity.add(2, 15_000);
  expect([activity.isHeavy(1), activity.isHeavy(2)]).toEqual([false, false]);
  activity.add(3, 1);
  expect([1, 2, 3].map((database) => activity.isHeavy(database))).toEqual([true, true, false]);
  await clock.advance(2000);
  activity.add(1, 30_000);
  expect(activity.isHeavy(1)).toBe(false);
});

test('a read waits for a token within half its time, and other databases do not', async () => {
  const { clock, reads } = open(10);
  expect(reads.admit(1, 12, Infinity)).toBeUndefined();
  expect(reads.admit(2, 1e6, Infinity)).toBeUndefined();
  const hasty = reads.admit(1, 1, clock.monotonic() + 100)?.catch((error: unknown) => error);
  const patient = reads.admit(1, 1, Infinity)?.then(() => 'admitted');
  await clock.advance(300);
  expect(await hasty).toBeInstanceOf(RateLimitedError);
  expect(await patient).toBe('admitted');
});

test('a request is refused at once if those ahead of it take the tokens of its whole wait', async () => {
  const { reads } = open(10);
  reads.add(1, 10);
  void reads.admit(1, 20, Infinity);
  await expect(reads.admit(1, 1, Infinity)).rejects.toThrow('10 reads per second');
});

test('a debt lasts a minute at most, and ends with the limit', () => {
  const { reads, quota } = open(10);
  reads.add(1, 1e9);
  expect(reads.rate.delayMs(1)).toBe(60_100);
  quota.perSecond = 0;
  expect(reads.admit(1, 1, Infinity)).toBeUndefined();
});
