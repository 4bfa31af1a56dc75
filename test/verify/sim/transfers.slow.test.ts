import { expect, test } from 'vitest';
import { noChoice, simulate } from '../../../verify/sim/index.ts';

test.each([
  ['the log fills the link after a restart and a change of leader', 1002],
  ['the receiver of a second snapshot loses power', 1003],
])('a join keeps its progress when %s (S-5)', async (_, seed) => {
  const { finding, stats } = await simulate({
    seed,
    seconds: 15,
    faults: noChoice,
    transfers: true,
  });
  expect(finding).toBeUndefined();
  expect(stats.snapshots).toBeGreaterThan(0);
});
