import { expect, test } from 'vitest';
import { RateLimitedError } from '../../../api/errors.ts';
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
  const gate = new WriteGate({ clock, state });
  const reads = new ReadMeter({ clock, state });
  /** Commits `commitMs` after it has entered. */
  const write = async (command: ClientCommand, commitMs = 1): Promise<void> => {
    const gated = gate.weigh(command);
    if (!gate.tryEnter(gated)) {
      await new Promise<void>((resolve, reject) => {
        gate.wait(gated, Infinity, (refusal) => (refusal ? reject(refusal) : resolve()));
      });
    }
    await new Promise<void>((resolve) => clock.after(commitMs, resolve));
    gate.leave(gated);
  };
  return { clock, quota, gate, reads, write };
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
  expect(gate.weigh(keyed(1)).tokens).toBeUndefined();
  expect(gate.weigh(keyed(2)).tokens).toBe(1);
  expect(
    gate.weigh({ ...sets(1, 0), acknowledgements: [Uint8Array.of(1)] }).tokens,
  ).toBeUndefined();
  expect(gate.weigh({ kind: 'openSession', ttlMs: 1, database: 1 }).tokens).toBeUndefined();
  expect(await later).toBeInstanceOf(RateLimitedError);
  expect(await later).toHaveProperty('message', expect.stringContaining('100 writes per second'));
  expect([gate.rate.refusedCount(1), gate.rate.refusedCount(2)]).toEqual([1, 0]);
  expect(gate.rate.delayMs({ database: 1 })).toBe(9010);
});

test('repeats beyond a rate of their own, and the chunks of a blob, count as writes', () => {
  const { gate } = open(2);
  const repeat = { ...sets(1), idempotency: { key: Uint8Array.of(1), deadlineMs: 0 } };
  expect([1, 2, 3].map(() => gate.weigh(repeat).tokens)).toEqual([undefined, undefined, 1]);
  const data = Uint8Array.of(1);
  expect(gate.weigh({ kind: 'writeBlob', database: 1, blob: 1, chunk: 0, data }).tokens).toBe(1);
});

test('the deletion of a schedule counts toward the rate', async () => {
  const { write } = open(100);
  void write(sets(1, 1000));
  await expect(write({ kind: 'deleteSchedule', database: 1, name: 'daily' })).rejects.toThrow(
    RateLimitedError,
  );
});

test('a flush lets the waiting writes in before it returns, in order', () => {
  const { gate } = open(10);
  const entered: number[] = [];
  for (const count of [10, 2, 3]) {
    const gated = gate.weigh(sets(1, count));
    if (gate.tryEnter(gated)) entered.push(count);
    else gate.wait(gated, Infinity, () => entered.push(count));
  }
  expect(entered).toEqual([10]);
  gate.flush();
  expect(entered).toEqual([10, 2, 3]);
});

test("a database with its share of the uncommitted bytes waits, and another's write does not", async () => {
  const { clock, gate, write } = open(0);
  const large = sets(2, 1, 1019 * 1024);
  const writes = Array.from({ length: 49 }, async () => await write(large, 100));
  await clock.run();
  const [own, other] = [gate.weigh(sets(2)), gate.weigh(sets(3))];
  expect([gate.tryEnter(own), gate.tryEnter(other)]).toEqual([false, true]);
  await clock.advance(100);
  await clock.advance(100);
  await Promise.all(writes);
});

test.each([
  { load: 'small commits', command: sets(2, 2), commitMs: 2 },
  { load: 'large commits', command: sets(2, 500), commitMs: 10 },
  { load: 'large values', command: sets(2, 10, 65_536), commitMs: 10 },
  { load: 'a distant quorum', command: sets(2, 100), commitMs: 50 },
])(
  'with $load, a busy database loses no time, alone or beside a quiet one',
  async ({ command, commitMs }) => {
    for (const hasNeighbor of [false, true]) {
      const { clock, write } = open(0);
      // The neighbor's commit is faster, which must not be taken for congestion.
      if (hasNeighbor) void write(sets(3), 0);
      const count = await countCalls(clock, 64, 10 * commitMs, () => write(command, commitMs));
      expect(count).toBe(640);
    }
  },
);

test('a database takes turns only while another has a write in flight', () => {
  const { gate } = open(0);
  const enterLarge = () => gate.tryEnter(gate.weigh(sets(2, 1000)));
  const other = gate.weigh(sets(3));
  expect([enterLarge(), enterLarge(), gate.tryEnter(other)]).toEqual([true, true, true]);
  expect(enterLarge()).toBe(false);
  gate.leave(other);
  expect(enterLarge()).toBe(true);
});

test('busy databases get equal cost in each round, and a quiet one does not wait', async () => {
  const { clock, gate } = open(0);
  const entered: number[] = [];
  // 1,024 and 256 units, which are two rounds and half a round.
  for (const command of [sets(2, 1, 1019 * 1024), sets(3, 1, 251 * 1024)]) {
    for (let count = 0; count < 8; count += 1)
      gate.wait(gate.weigh(command), Infinity, () => entered.push(command.database));
  }
  expect([2, 4].map((database) => gate.tryEnter(gate.weigh(sets(database))))).toEqual([
    false,
    true,
  ]);
  await clock.run();
  expect(entered.join('')).toBe('3323333233222222');
});

test('a read waits for a token within half its time, and other databases do not', async () => {
  const { clock, reads } = open(10);
  expect(reads.admit({ database: 1 }, 12, Infinity)).toBeUndefined();
  expect(reads.admit({ database: 2 }, 1e6, Infinity)).toBeUndefined();
  const hasty = reads
    .admit({ database: 1 }, 1, clock.monotonic() + 100)
    ?.catch((error: unknown) => error);
  const patient = reads.admit({ database: 1 }, 1, Infinity)?.then(() => 'admitted');
  await clock.advance(300);
  expect(await hasty).toBeInstanceOf(RateLimitedError);
  expect(await patient).toBe('admitted');
});

test('a request is refused at once if those ahead of it take the tokens of its whole wait', async () => {
  const { reads } = open(10);
  reads.add({ database: 1 }, 10);
  void reads.admit({ database: 1 }, 20, Infinity);
  await expect(reads.admit({ database: 1 }, 1, Infinity)).rejects.toThrow('10 reads per second');
});

test('a debt lasts a minute at most, and ends with the limit', () => {
  const { reads, quota } = open(10);
  reads.add({ database: 1 }, 1e9);
  expect(reads.rate.delayMs({ database: 1 })).toBe(60_100);
  quota.perSecond = 0;
  expect(reads.admit({ database: 1 }, 1, Infinity)).toBeUndefined();
});
