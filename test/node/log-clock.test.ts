import { expect, test } from 'vitest';
import { asWallMs } from '../../base/brand.ts';
import { logClock, tokenTime } from '../../node/log-clock.ts';
import { ManualClock } from '../support/manual-clock.ts';

test('the wall time is the later of log time and local time', () => {
  const clock = new ManualClock();
  const state = { now: clock.wall() };
  const shown = logClock(clock, state);
  state.now = asWallMs(clock.wall() + 86_400_000);
  expect(shown.wall()).toBe(state.now);
  state.now = asWallMs(clock.wall() - 1000);
  expect(shown.wall()).toBe(clock.wall());
  expect(shown.monotonic()).toBe(clock.monotonic());
});

const [wall, ahead] = [1e6, 9e6];

test.each([
  ['the clock is ahead of log time', wall - 5, { kind: 'unknown' }, 3, wall],
  ['clocks differ slightly', wall + 5, { kind: 'right', skewMs: 0 }, 3, wall + 5],
  ["a sole voter's clock was corrected", ahead, { kind: 'unknown' }, 1, wall],
  ["all voters' clocks were corrected", ahead, { kind: 'right', skewMs: 3 }, 3, wall],
  ['this clock is behind the others', ahead, { kind: 'off', skewMs: -60_000 }, 3, wall + 60_000],
  ['this clock has not been compared yet', ahead, { kind: 'unknown' }, 3, ahead],
  ['two voters disagree', ahead, { kind: 'disputed', spreadMs: 8e6 }, 2, ahead],
])('the time of tokens if %s (U-7)', (_, logTime, clock, voterCount, expected) => {
  expect(
    tokenTime(wall, logTime, () => ({ clock, membership: { voters: Array(voterCount) } })),
  ).toBe(expected);
});
