import { expect, it } from 'vitest';
import { LagTrend } from '../../../../raft/core/replication/lag-trend.ts';

it.each<[string, (second: number) => number | undefined, boolean]>([
  ['grows', (second) => 100 + second, true],
  ['shrinks slowly', (second) => 10_000 - second, false],
  ['comes and goes', (second) => second % 20, false],
  ['grew, and hovers', (second) => (second < 40 ? 1000 + second : 1020), true],
  ['grew, and shrinks', (second) => (second < 35 ? 1000 + second : 1100 - 3 * second), false],
  ['grew, and is gone', (second) => (second < 40 ? 1000 + second : 0), false],
  [
    'grew while the peer was away',
    (second) => [1000 - second, undefined, 9000 - second][Math.floor(second / 40)],
    false,
  ],
])('a lag that %s (S-33)', (_name, lagAt, isOutrun) => {
  const trend = new LagTrend();
  for (let second = 0; second < 100; second += 1) {
    const lag = lagAt(second);
    if (lag !== undefined) trend.record(lag, 1000 * second);
  }
  expect(trend.isOutrun).toBe(isOutrun);
});
