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

test.each([1, 3])('seed %i passes, and gives the same trace again', async (seed) => {
  const run = await traceOf(seed);
  expect(run.counts.commits).toBeGreaterThan(0);
  expect(run.counts['request applied']).toBeGreaterThan(0);
  expect(await traceOf(seed)).toEqual(run);
});

test('an even seed has recoveries, passes, and gives the same trace again', async () => {
  const run = await traceOf(34);
  expect(run.counts['writes audited']).toBeGreaterThan(0);
  expect(await traceOf(34)).toEqual(run);
});

test('a replay has groups too', () => {
  expect(replayLine({ ...choice, seed: 7 })).toBe('kvorum sim --seed 7 --groups --seconds 4');
});
