import { expect, test } from 'vitest';
import { firstFailureOf } from '../../../support/sim/seeds.ts';
import { scaled } from '../../../support/share.ts';

/** The seeds are split over several files, so that they run in parallel. */
const firstSeed = 76;

test.each([0, 25, 50])('the seeds from %i on violate no rule', async (from) => {
  expect(await firstFailureOf(firstSeed + from, scaled(25))).toBeUndefined();
});
