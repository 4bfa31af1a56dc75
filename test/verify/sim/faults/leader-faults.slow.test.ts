/** The leader faults depose several leaders in a row. */
import { expect, test } from 'vitest';
import { faultKinds } from '../../../../verify/sim/faults/schedule.ts';
import { leaderFaults } from '../../../../verify/sim/faults/leader-faults.ts';
import { simulate } from '../../../../verify/sim/index.ts';

const kinds = new Set(leaderFaults.map(({ name }) => name));
const without = new Set(faultKinds.map(({ name }) => name).filter((name) => !kinds.has(name)));

test('leaders are deposed in turn, others are elected, and nothing is lost', async () => {
  let deposed = 0;
  let elections = 0;
  // Seeds whose runs use these fault kinds.
  for (const seed of [32, 38, 39]) {
    const { stats, finding } = await simulate({
      seed,
      ordering: false,
      seconds: 5,
      signingKeys: false,
      bookings: false,
      liveLists: false,
      faults: { without, skip: new Set() },
      onTraceLine: (line) => {
        if (line.includes(' is deposed, ')) deposed += 1;
      },
    });
    expect(finding).toBeUndefined();
    elections += stats.elections;
  }
  expect(deposed).toBeGreaterThan(5);
  expect(elections).toBeGreaterThan(deposed / 2);
});
