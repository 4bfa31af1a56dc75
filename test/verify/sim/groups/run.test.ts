import { expect, test } from 'vitest';
import { describeFailure, noChoice, simulate } from '../../../../verify/sim/index.ts';
import { replayLine } from '../../../../verify/sim/options.ts';

const choice = { seconds: 4, faults: noChoice, groups: true };

async function traceOf(seed: number) {
  const lines = [];
  const result = await simulate({ ...choice, seed, onTraceLine: (line) => lines.push(line) });
  expect(result.finding && describeFailure(result, 'this source')).toBeUndefined();
  return { lines, stats: result.stats, counts: result.counts };
}

test('databases move under faults, and a seed gives the same trace again', async () => {
  const runs = [await traceOf(1), await traceOf(2), await traceOf(3)];
  expect(
    runs.some(
      ({ stats, counts }) => stats.injections > 0 && counts.moves > 0 && counts.commits > 0,
    ),
  ).toBe(true);
  expect(await traceOf(1)).toEqual(runs[0]);
});

test('a replay has groups too', () => {
  expect(replayLine({ ...choice, seed: 7 })).toBe('kvorum sim --seed 7 --groups --seconds 4');
});
