import { expect, test } from 'vitest';
import { pause } from '../../base/clock.ts';
import { ManualClock } from '../support/manual-clock.ts';

test('a pause ends when its time has passed on the clock, and not before', async () => {
  const clock = new ManualClock();
  const paused = pause(clock, 100).then(() => 'over');
  await clock.advance(99);
  expect(await Promise.race([paused, Promise.resolve('not yet')])).toBe('not yet');
  await clock.advance(1);
  expect(await paused).toBe('over');
});
