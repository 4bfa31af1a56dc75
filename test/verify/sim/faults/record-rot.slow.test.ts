import { expect, test } from 'vitest';
import { faultKinds } from '../../../../verify/sim/faults/schedule.ts';
import { simulate } from '../../../../verify/sim/index.ts';

const without = new Set(faultKinds.map(({ name }) => name).filter((name) => name !== 'bit-rot'));

test('a rotten record is repaired from a peer within a few runs, and nothing is lost', async () => {
  const faults = { without, skip: new Set<number>() };
  let repairs = 0;
  const onTraceLine = (line: string): void => {
    if (line.includes('repaired a record from a peer')) repairs += 1;
  };
  // About one seed in a hundred has a repair. The search starts at one that is known to.
  for (let seed = 108; seed <= 400; seed += 1) {
    const { finding } = await simulate({
      seed,
      seconds: 8,
      faults,
      signingKeys: false,
      bookings: false,
      liveLists: false,
      onTraceLine,
    });
    expect(finding).toBeUndefined();
    if (repairs > 0) break;
  }
  expect(repairs).toBeGreaterThan(0);
});
