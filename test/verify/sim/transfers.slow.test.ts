import { expect, test } from 'vitest';
import { noChoice, simulate } from '../../../verify/sim/index.ts';

test.each([
  ['the log fills the link after a restart and a change of leader', 1002],
  ['the receiver of a second snapshot loses power', 1003],
  ['the receiver restarts, and ends its replay before the leader hears of it', 1041],
  ['a follower that has restarted becomes the leader', 1062],
  ['a partition loses entries of a spool that is far behind', 2027],
  ['the leader restarts and is elected again while the receiver is down', 2063],
  ['the receiver loses power just before its install', 877_938_811],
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
