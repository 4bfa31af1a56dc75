import { expect, test } from 'vitest';
import { addStats, noChoice, simulate, zeroStats } from '../../sim/index.ts';

test('a few runs exercise every counted feature', async () => {
  let sum = zeroStats;
  let idle: readonly string[] = ['all'];
  for (let seed = 9; seed <= 60 && idle.length > 0; seed += 1) {
    const { stats } = await simulate({ seed, seconds: 10, faults: noChoice });
    sum = addStats(sum, stats);
    idle = Object.entries(sum)
      .filter(([, count]) => count === 0)
      .map(([name]) => name);
  }
  expect(idle).toEqual([]);
});
