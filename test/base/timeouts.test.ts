import { expect, test, vi } from 'vitest';
import { afterStall, GrowingTimeouts, startTimeout } from '../../base/timeouts.ts';
import { ManualClock } from '../support/manual-clock.ts';

test.each([
  [0, 1000],
  [3_600_000, 750],
])('after a stall of %i ms, %i ms of a second are left', async (stallMs, leftMs) => {
  const clock = new ManualClock();
  const onTimeout = vi.fn<() => void>();
  startTimeout(clock, 1000, onTimeout);
  clock.jump(stallMs);
  await clock.advance(leftMs - 1);
  expect(onTimeout).not.toHaveBeenCalled();
  await clock.advance(1);
  expect(onTimeout).toHaveBeenCalledOnce();
});

test('a timeout doubles once for concurrent attempts, has a limit, and shrinks again', () => {
  const clock = new ManualClock();
  const timeouts = new GrowingTimeouts(clock);
  const seen = Array.from({ length: 6 }, () => {
    const ms = timeouts.get('a', 2000);
    for (const expiredMs of [ms, ms, 2000]) timeouts.grow('a', expiredMs);
    return ms;
  });
  expect(seen).toEqual([2000, 4000, 8000, 16_000, 30_000, 30_000]);
  expect([timeouts.get('b', 2000), timeouts.get('a', 40_000)]).toEqual([2000, 40_000]);
  clock.jump(60_000);
  expect(timeouts.get('a', 2000)).toBe(15_000);
  clock.jump(180_000);
  expect(timeouts.get('a', 2000)).toBe(2000);
});

test('the oldest of too many keys is forgotten', () => {
  const timeouts = new GrowingTimeouts(new ManualClock());
  for (let key = 0; key <= 1024; key++) timeouts.grow(String(key), 1);
  expect([timeouts.get('0', 1), timeouts.get('1', 1)]).toEqual([1, 2]);
});

test.each([
  [false, 1000],
  [true, 20_000],
])('a write to a client that reads (%s) stalls after %i ms', async (isReading, ms) => {
  const clock = new ManualClock();
  const startedAt = clock.monotonic();
  const stalls: number[] = [];
  afterStall(clock, 1000, { isReading }, () => stalls.push(clock.monotonic() - startedAt));
  await clock.advance(60_000);
  expect(stalls).toEqual([ms]);
});
