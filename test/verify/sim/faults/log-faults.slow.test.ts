import { expect, test } from 'vitest';
import { noChoice, simulate } from '../../../../verify/sim/index.ts';
import { rottingLogs } from '../../../support/sim/stages.ts';

test('rotten logs are repaired within a few runs, and nothing is lost', async () => {
  let repairs = 0;
  const onTraceLine = (line: string): void => {
    if (line.includes('repaired the log')) repairs += 1;
  };
  const run = {
    seconds: 15,
    faults: noChoice,
    stage: rottingLogs,
    indexes: false,
    ordering: false,
    onTraceLine,
  };
  // In the first of these seeds, entries are copied, dropped, and left to a snapshot.
  for (let seed = 20; seed <= 40; seed += 1) {
    expect(
      (await simulate({ ...run, seed, signingKeys: false, bookings: false, liveLists: false }))
        .finding,
    ).toBeUndefined();
    if (repairs >= 3) break;
  }
  expect(repairs).toBeGreaterThanOrEqual(3);
});
