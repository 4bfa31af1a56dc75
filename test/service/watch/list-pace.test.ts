import { expect, test } from 'vitest';
import { ListPace } from '../../../service/watch/list-pace.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test('a list pauses only while the main thread is busy, or it has many readers (A-18)', async () => {
  const clock = new ManualClock();
  let activeMs = 0;
  const pace = new ListPace(clock, () => activeMs);
  /** Works that share of the time, and returns the pause that a cost of 200 ms then earns. */
  const pauseAfter = async (ms, share, readers = 1) => {
    for (let passed = 0; passed < ms; passed += 50) {
      pace.pause(0, undefined, { cost: 0, readers }, () => undefined).cancel();
      activeMs += 50 * share;
      await clock.advance(50);
    }
    const from = clock.monotonic();
    let pausedMs;
    pace.pause(0, undefined, { cost: 200, readers }, () => (pausedMs = clock.monotonic() - from));
    await clock.advance(200);
    activeMs += 200 * share;
    return pausedMs;
  };
  expect(await pauseAfter(5000, 0.5)).toBe(0);
  expect(await pauseAfter(200, 1)).toBeLessThan(30);
  expect(await pauseAfter(1000, 0.7)).toBe(200);
  expect(await pauseAfter(9000, 0.2)).toBeLessThan(2);
  expect(await pauseAfter(0, 0, 116)).toBe(100);
});
