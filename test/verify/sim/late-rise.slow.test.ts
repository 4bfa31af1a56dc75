import { expect, test } from 'vitest';
import { noChoice, simulate } from '../../../verify/sim/index.ts';
import { lateRise } from '../../support/sim/stages.ts';

test('the clients of a new cluster repeat their calls until a late rise', async () => {
  const { finding, stats } = await simulate({
    seed: 1,
    seconds: 7,
    faults: noChoice,
    stage: lateRise,
    bookings: true,
  });
  expect(finding).toBeUndefined();
  expect(stats.committed).toBeGreaterThan(20);
});
