/**
 * Shows that the simulator can fail: it catches these mutants within a few seeds. To run all: npm run mutants -- sim.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findSeed } from '../../support/sim/find-seed.ts';
import { knownSeedsPath, readKnownSeeds } from '../../support/sim/known-seeds.ts';
import { simMutants } from '../../support/sim/mutants.ts';
import { loadSimMutant, seedsOf } from '../../support/sim/apply-mutant.ts';

const root = join(import.meta.dirname, '../../..');
/** Inside the tree, so that a mutant's imports resolve and compile as usual. */
const temporary = join(root, '.tmp');
let folder = '';
beforeAll(() => {
  mkdirSync(temporary, { recursive: true });
  folder = mkdtempSync(join(temporary, 'sim-mutants-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Mutants that are caught quickly, and the rule that each must violate. */
const quickOnes: readonly (readonly [rule: string, foundAs: RegExp])[] = [
  ['P-3: an acknowledgement', /I-11/],
  ['D-4: checkpoints', /unexpected exit|I-24|liveness/],
  ['E-12: a restarted node votes at once', /I-17/],
  ['S-17: a peer whose snapshot failed', /liveness/],
  ['X-2: a repeated request', /I-20/],
  ['I-21: neither', /I-21/],
  ['M-3: one voter is changed', /I-15/],
  ['N-4: messages are delivered before', /queue/],
  ['changes: a client resumes', /changes/],
  ['tokens: a revoked token', /tokens/],
  ['G-4: the commit', /I-25/],
  ['G-6: a holder', /I-14/],
  ['health: impaired voters', /health/],
];

it.each(quickOnes)('%s … is caught', async (rule, foundAs) => {
  const mutant = simMutants.find((each) => each.rule.startsWith(rule));
  if (mutant === undefined) throw new Error(`there is no mutant "${rule}"`);
  const simulate = await loadSimMutant(mutant, { root, folder: mkdtempSync(join(folder, 'm-')) });
  const seeds = seedsOf(mutant, readKnownSeeds(join(root, knownSeedsPath))[mutant.rule]);
  expect((await findSeed(mutant, seeds, simulate))?.finding.rule).toMatch(foundAs);
});
