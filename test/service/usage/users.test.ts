/** The users of one database divide its rates (U-4). */
import { expect, test, vi } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { UserValues } from '../../../service/kv/user-values.ts';
import { ReadMeter } from '../../../service/usage/read-meter.ts';
import { UserRecords } from '../../../service/usage/user-records.ts';
import { WaitQueue } from '../../../service/watch/wait-queue.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { atomic, setOf } from '../../support/storage/kv-fixture.ts';

const perSecond = 500;
const quotaOf = () => ({ bytes: 0, readsPerSecond: perSecond, writesPerSecond: 0 });

function open() {
  const clock = new ManualClock();
  return { clock, reads: new ReadMeter({ clock, state: { quotaOf } }) };
}

type Caller = {
  readonly user: (step: number) => string | undefined;
  readonly cost: number;
  readonly gapMs?: number;
};
const named = (user: string | undefined, cost: number, gapMs = 1): Caller => ({
  user: () => user,
  cost,
  gapMs,
});

/** Returns the reads per second of each caller. They ask again whenever their gap has passed. */
async function ratesOf(...callers: Caller[]): Promise<number[]> {
  const { clock, reads } = open();
  const { rate } = reads;
  const totals = callers.map(() => 0);
  for (let ms = 0; ms < 30_000; ms += 10) {
    for (const [at, { user, cost, gapMs = 1 }] of callers.entries()) {
      if (ms % gapMs > 0 || rate.delayMs({ database: 1, user: user(ms) }) > 0) continue;
      rate.take({ database: 1, user: user(ms) }, cost);
      if (ms >= 10_000) totals[at] = (totals[at] ?? 0) + cost;
    }
    await clock.advance(10);
  }
  return totals.map((total) => total / 20);
}

test.each<[string, Caller[], number[]]>([
  ['a lone user gets the whole rate', [named('ada', 10)], [500]],
  [
    'busy users get equal parts, whatever their requests cost',
    [named('ada', 10), named('bob', 200)],
    [250, 250],
  ],
  [
    'a modest user and backend get all they ask for',
    [named('ada', 200), named('bob', 5, 100), named(undefined, 10, 100)],
    [350, 50, 100],
  ],
  ['a busy backend leaves a quarter', [named('ada', 10), named(undefined, 10)], [125, 375]],
  ['ever new users do not evade the rate', [{ user: String, cost: 20 }], [500]],
])('%s', async (_, callers, expected) => {
  const rates = await ratesOf(...callers);
  expect(
    rates.map((rate, at) =>
      Math.abs(rate / (expected[at] ?? 0) - 1) < 0.06 ? expected[at] : rate,
    ),
  ).toEqual(expected);
});

test('only the user waits for a huge read, and for a minute at most', async () => {
  const { clock, reads } = open();
  reads.add({ database: 1, user: 'ada' }, 1e9);
  await expect(reads.admit({ database: 1, user: 'ada' }, 1, Infinity)).rejects.toThrow(
    'this user is over',
  );
  for (const user of ['bob', undefined])
    expect(reads.admit({ database: 1, user }, 1, Infinity)).toBeUndefined();
  await clock.advance(61_000);
  expect(reads.admit({ database: 1, user: 'ada' }, 1, Infinity)).toBeUndefined();
});

test("a user's stream waits for that user's debt, but learns of a revocation at once", async () => {
  const { clock, reads } = open();
  const catalog = { version: 1 };
  const queue = new WaitQueue({ clock, reads, catalog: () => catalog, onTurn: () => undefined });
  const called: string[] = [];
  const wait = (user: string) =>
    queue.wait(queue.join({ database: 1, user }, 0), { onCalled: () => called.push(user) });
  const calledWithin = async (ms: number) => await clock.advance(ms).then(() => called.splice(0));
  reads.add({ database: 1, user: 'ada' }, 5 * perSecond);
  for (const user of ['ada', 'bob']) wait(user);
  expect(await calledWithin(2000)).toEqual(['bob']);
  catalog.version += 1;
  queue.onApplied();
  expect(await calledWithin(1)).toEqual(['ada']);
  wait('ada');
  expect([await calledWithin(2000), await calledWithin(1000)]).toEqual([[], ['ada']]);
});

test('a user pays for the time of a validation, even of a refused value', () => {
  const clock = new ManualClock();
  let now = 0;
  vi.spyOn(clock, 'monotonic').mockImplementation(() => asMonotonicMs(now));
  const values = new UserValues(clock, { isLive: () => true });
  const slow = {
    encoding: 'v8',
    get bytes() {
      now += 400;
      return Uint8Array.of(1);
    },
  } as const;
  const write = (user: string) => () => values.require(atomic({}), user);
  expect(() => values.require(atomic({ mutations: [setOf([1], slow)] }), 'ada')).toThrow(
    "V8's format",
  );
  expect(write('ada')).toThrow('time for validating');
  expect(write('bob')).not.toThrow();
  now += 2000;
  expect(write('ada')).not.toThrow();
});

test('a user who opens sessions without end is slowed, and no other', async () => {
  const clock = new ManualClock();
  const records = new UserRecords(clock, { isLive: () => true });
  const opens = (user: string) =>
    !records.take({ kind: 'openSession', ttlMs: 1, database: 1 }, user);
  let count = 0;
  for (let step = 0; step < 100; step += 1) {
    while (opens('ada')) count += 1;
    expect(opens('bob')).toBe(true);
    await clock.advance(100);
  }
  expect(count / 10_000).toBeCloseTo(1, 1);
});
