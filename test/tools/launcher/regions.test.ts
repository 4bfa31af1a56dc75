import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { electionTimeoutMsMin } from '../../../base/election-timeout.ts';
import {
  electionTimeoutFor,
  placeInRegions,
  planNodes,
  roundTripBetween,
  spreadNodes,
} from '../../../tools/launcher/index.ts';

test.each([
  ['us', 'eu', 90],
  ['us', 'asia', 190],
  ['eu', 'asia', 160],
  ['us-east-1', 'europe-west3', 90],
  ['us-west-2', 'us-east-1', 70],
  ['eu-west', 'eu-north', 20],
  ['usual', 'eu', 100],
  ['mars', 'venus', 100],
  ['mars', 'mars', 0],
])('%s and %s are %i ms apart', (one, other, ms) => {
  expect([roundTripBetween(one, other), roundTripBetween(other, one)]).toEqual([ms, ms]);
});

test('all known places are far from each other', () => {
  const places = ['us', 'us-west', 'eu', 'asia', 'au', 'sa'];
  const all = places.flatMap((one, at) =>
    places.slice(0, at).map((to) => roundTripBetween(one, to)),
  );
  expect(Math.min(...all)).toBe(70);
});

test('the election timeout grows with the longest round trip', () => {
  const timeouts = [['us'], ['us', 'eu', 'asia'], ['asia', 'sa']].map(electionTimeoutFor);
  expect(timeouts).toEqual([500, 1000, 2000]);
  for (const other of ['us', 'us-west', 'eu', 'au', 'sa', 'mars']) {
    const cluster = { roundTripMs: roundTripBetween('asia', other), hasReadLeases: true };
    expect(electionTimeoutFor(['asia', other])).toBeGreaterThanOrEqual(
      electionTimeoutMsMin(cluster),
    );
  }
});

test('nodes are spread evenly, and the first regions get the remainder', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 7 }), fc.nat(6), (count, more) => {
      const regions = Array.from({ length: count }, (_, at) => `r${at}`);
      const spread = spreadNodes(regions, count + more);
      const sizes = regions.map((region) => spread.filter((each) => each === region).length);
      expect(spread).toHaveLength(count + more);
      expect(sizes).toEqual(sizes.toSorted((a, b) => b - a));
      expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
    }),
    { seed: 1 },
  );
});

test('each node is told its region and the election timeout', () => {
  const plans = placeInRegions(planNodes({ nodes: 5, basePort: 4512 }, 'd'), ['us', 'eu', 'asia']);
  expect(plans.map(({ region }) => region)).toEqual(['us', 'us', 'eu', 'eu', 'asia']);
  expect(plans[4]?.args.slice(-2)).toEqual(['--region=asia', '--election-timeout=1000ms']);
});
