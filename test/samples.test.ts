/** One seed of each long randomized test, for the quick tier. The `*.slow.test.ts` files run many more. */
import { expect, test } from 'vitest';
import { Wal } from '../storage/wal/wal.ts';
import { passThrough } from './support/wal/faulty-disks.ts';
import { sweepCrashes } from './support/wal/log-crash-sweep.ts';
import { walk, walkSteps } from './support/raft/walk.ts';
import { describeFailure, noChoice, simulate } from '../verify/sim/index.ts';

test('a walk over the Raft core breaks no rule', () => {
  expect(walk({ seed: 1001, steps: walkSteps }).committed).toBeGreaterThan(1);
});

test('a simulated cluster breaks no rule', async () => {
  const result = await simulate({ seed: 1001, seconds: 6, faults: noChoice });
  expect(result.finding && describeFailure(result, 'this source')).toBeUndefined();
});

test('the log keeps every acknowledged batch, whenever the power fails', async () => {
  const subject = { Wal, onDisk: passThrough };
  const { violations, interruptions } = await sweepCrashes(subject, {
    seed: 3,
    crash: 'power loss',
  });
  expect(violations).toEqual([]);
  expect(interruptions).toBeGreaterThan(30);
});
