import { expect, test } from 'vitest';
import { noChoice } from '../../../verify/sim/options.ts';
import { simulate } from '../../../verify/sim/run.ts';

/** Returns the whole trace of a run, and its stats. */
async function traceOf(seed: number, regions = false): Promise<string> {
  const lines: string[] = [];
  const result = await simulate({
    seed,
    seconds: 4,
    faults: noChoice,
    regions,
    onTraceLine: (line) => lines.push(line),
  });
  return [...lines, JSON.stringify(result.stats)].join('\n');
}

test.each([1, 2, 3, 4, 5, 6])('seed %i gives the same trace again, byte by byte', async (seed) => {
  const regions = seed > 4;
  const trace = await traceOf(seed, regions);
  expect(trace.length).toBeGreaterThan(1000);
  expect(await traceOf(seed, regions)).toBe(trace);
});

test('tracing a run does not change it', async () => {
  const choice = { seed: 5, seconds: 4, faults: noChoice };
  const { stats } = await simulate(choice);
  expect((await traceOf(5)).endsWith(JSON.stringify(stats))).toBe(true);
});

test('a run has elections, crashes, commits and faults', async () => {
  const { stats, injections } = await simulate({
    seed: 24,
    seconds: 15,
    faults: noChoice,
  });
  expect(stats.elections).toBeGreaterThan(1);
  expect(stats.crashes).toBeGreaterThan(5);
  expect(stats.committed).toBeGreaterThan(20);
  expect(injections.length).toBeGreaterThan(10);
});
