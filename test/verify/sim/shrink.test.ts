import { expect, test } from 'vitest';
import type { RunChoice } from '../../../verify/sim/options.ts';
import type { RunResult } from '../../../verify/sim/result.ts';
import { shrink } from '../../../verify/sim/shrink.ts';
import { zeroStats } from '../../../verify/sim/stats.ts';

const kinds = ['crash', 'drop', 'pause'];

/** A fake run with twenty faults. It fails at `atMs` if faults 4 and 17 are both injected. */
async function simulate(choice: RunChoice): Promise<RunResult> {
  const { without, skip } = choice.faults;
  const injections = Array.from({ length: 20 }, (_, position) => ({
    number: position + 1,
    kind: kinds[position % kinds.length] ?? '',
  })).filter(({ number, kind }) => !without.has(kind) && !skip.has(number));
  const isFailing = [4, 17].every((needed) => injections.some(({ number }) => number === needed));
  return await Promise.resolve({
    options: choice,
    finding: isFailing ? { rule: 'I-6', message: 'lost', at: 3210 } : undefined,
    injections,
    stats: zeroStats,
    lastLines: [],
  });
}

test('faults that the failure does not need are skipped', async () => {
  const choice = {
    seed: 1,
    seconds: 15,
    faults: { without: new Set<string>(), skip: new Set<number>() },
  };
  const smallest = await shrink(await simulate(choice), simulate);
  expect(smallest.injections.map(({ number }) => number)).toEqual([4, 17]);
  expect(smallest.options.seconds).toBe(3.3);
  expect(smallest.options.faults.without).toEqual(new Set(['pause']));
});

test('a run that violates another rule is not accepted', async () => {
  const choice = {
    seed: 1,
    seconds: 15,
    faults: { without: new Set<string>(), skip: new Set<number>() },
  };
  const failed = await simulate(choice);
  const smallest = await shrink(failed, async (smaller) => {
    const result = await simulate(smaller);
    return { ...result, finding: { rule: 'liveness', message: 'other', at: 1 } };
  });
  expect(smallest).toBe(failed);
});
