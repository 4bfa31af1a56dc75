import { expect, test } from 'vitest';
import { ChaosCluster } from '../../../../verify/chaos/cluster/cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

test('a node that has installed an old snapshot has not recovered yet', async () => {
  const clock = new ManualClock();
  const cluster = new ChaosCluster({ plans: [{}, {}] }, undefined, clock);
  const nodes = [0, 1].map(() => ({ onCaughtUp: () => undefined }));
  cluster.machines.push(...nodes);
  const polls = [
    { afterMs: 0, committed: 100, applied: 0 },
    { afterMs: 10_000, committed: 500, applied: 120 },
    { afterMs: 0, committed: 500, applied: 120 },
    { afterMs: 100, committed: 505, applied: 500 },
  ];
  cluster.statuses = async () => {
    const { afterMs, committed, applied } = polls.shift();
    await clock.advance(afterMs);
    return [
      { role: 'leader', commitIndex: committed, appliedIndex: committed },
      { role: 'follower', appliedIndex: applied },
    ].map((status, at) => ({ node: nodes[at], status: { ...status, term: 1, leaderId: 'a' } }));
  };
  await cluster.recovered(60_000);
  expect(polls).toEqual([]);
});
