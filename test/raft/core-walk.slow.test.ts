/**
 * Random walks over the core. A failure names its seed; `npm run soak -- core-walk --from SEED --seeds 1` replays
 * it.
 */
import { expect, it } from 'vitest';
import { RaftCore } from '../../raft/core/core.ts';
import { walk, walkSteps } from '../support/raft/walk.ts';
import { firstSeed, scaled } from '../support/share.ts';

const freshSeeds = Array.from({ length: scaled(64) }, (_, position) => firstSeed + position);
/** Means are taken over fixed seeds, so that they cannot be too low by chance. */
const seeds = Array.from({ length: 16 }, (_, position) => position + 1);

const walked = new Map<number, ReturnType<typeof walk>>();

/** Walks a seed only the first time that a test asks for it. */
function reportOf(seed: number): ReturnType<typeof walk> {
  const report = walked.get(seed) ?? walk({ seed, steps: walkSteps });
  walked.set(seed, report);
  return report;
}

it.each(freshSeeds)('seed %i breaks no rule, and the cluster recovers', (seed) => {
  expect(reportOf(seed).committed).toBeGreaterThan(1);
});

it('walks cover enough activity to be meaningful', () => {
  const reports = seeds.map((seed) => reportOf(seed));
  const mean = (
    field:
      | 'elections'
      | 'committed'
      | 'crashes'
      | 'leaseReads'
      | 'roundReads'
      | 'changes'
      | 'handovers',
  ): number => reports.reduce((total, report) => total + report[field], 0) / reports.length;
  expect(mean('elections')).toBeGreaterThan(4);
  expect(mean('committed')).toBeGreaterThan(40);
  expect(mean('crashes')).toBeGreaterThan(8);
  expect(mean('leaseReads')).toBeGreaterThan(3);
  expect(mean('roundReads')).toBeGreaterThan(5);
  expect(mean('changes')).toBeGreaterThan(10);
  expect(mean('handovers')).toBeGreaterThan(2);
});

it('walks with read leases break no rule, and grant many', () => {
  const grants = seeds
    .slice(0, 12)
    .map((seed) => walk({ seed, steps: walkSteps, hasReadLeases: true }).grants);
  expect(grants.reduce((sum, count) => sum + count) / grants.length).toBeGreaterThan(15);
});

it('the same seed gives the same walk, byte for byte', () => {
  for (const seed of seeds.slice(0, 4)) {
    expect(walk({ seed, steps: walkSteps })).toEqual(reportOf(seed));
  }
});

it('another seed gives another walk', () => {
  const digests = seeds.slice(0, 5).map((seed) => walk({ seed, steps: 200 }).digest);
  expect(new Set(digests).size).toBe(digests.length);
});

it('a failure names the seed and the step', () => {
  expect(() => walk({ seed: 3, steps: 10, coreClass: BrokenCore })).toThrow(
    'seed 3, start: nothing works here',
  );
});

class BrokenCore extends RaftCore {
  override tick(): void {
    throw new Error('nothing works here');
  }
}
