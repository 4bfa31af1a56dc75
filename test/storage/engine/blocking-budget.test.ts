import { expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { BlockingBudget } from '../../../storage/engine/blocking-budget.ts';
import { immediateClock } from '../../support/immediate-clock.ts';

/** Serves requests of 50 µs for ten seconds. One in `period` direct reads takes `slowMs`. */
function serve(period: number, slowMs: number, isCounted: boolean) {
  let [now, diskReads, lostMs, direct, requests] = [0, 0, 0, 0, 0];
  const clock = { ...immediateClock, monotonic: () => asMonotonicMs(now) };
  const budget = new BlockingBudget(clock, () => diskReads);
  for (; now < 10_000; now += 0.05) {
    requests += 1;
    if (!budget.mayBlock()) continue;
    const startedAt = now;
    if (direct++ % period === 0) {
      now += slowMs;
      lostMs += slowMs;
      diskReads += Number(isCounted);
    }
    budget.charge(startedAt);
  }
  return { lostShare: lostMs / now, directShare: direct / requests };
}

test.each([
  [1, 1, true],
  [100, 1, true],
  [1, 0.15, true],
  [1, 20, true],
  [1, 1, false],
])('the main thread loses little if one in %d reads takes %d ms; counted: %s', (...load) => {
  expect(serve(...load).lostShare).toBeLessThan(0.035);
});

test('a slow CPU, preemption and garbage collection leave reads direct', () => {
  expect(serve(1, 0.2, false).directShare).toBe(1);
  expect(serve(200, 60, false).directShare).toBe(1);
  expect(serve(20_000, 100, false).directShare).toBe(1);
});

test('reads are direct again soon after one long stall', () => {
  expect(serve(Infinity, 1000, true).directShare).toBeGreaterThan(0.75);
});

test('rare disk reads leave the many cached reads direct', () => {
  expect(serve(1500, 3, true).directShare).toBeGreaterThan(0.95);
  expect(serve(5000, 15, true).directShare).toBeGreaterThan(0.9);
});

test.each([5, 20, 60])('a disk that begins to take %d ms is left within three reads', (slowMs) => {
  let [now, diskReads] = [0, 0];
  const clock = { ...immediateClock, monotonic: () => asMonotonicMs(now) };
  const budget = new BlockingBudget(clock, () => diskReads);
  for (let cached = 0; cached < 1_000_000; cached += 1) budget.charge(now);
  while (budget.mayBlock()) {
    now += slowMs;
    diskReads += 1;
    budget.charge(now - slowMs);
  }
  expect(diskReads).toBeLessThanOrEqual(3);
  expect(now).toBeLessThanOrEqual(50 + slowMs);
});
