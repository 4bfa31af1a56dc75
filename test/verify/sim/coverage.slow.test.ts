import { expect, test } from 'vitest';
import { addStats, noChoice, simulate, zeroStats } from '../../../verify/sim/index.ts';

const regionCounters = new Set([
  'holderReads',
  'holderWaits',
  'pausedReads',
  'replicasRemoved',
  'neighborSnapshots',
]);

/** Only later seeds reach these; see the second test. */
const logSkipCounters = new Set(['logSkips', 'logFallbacks']);

test('a few runs exercise every counted feature', async () => {
  let sum = zeroStats;
  let idle: readonly string[] = ['all'];
  for (let seed = 9; seed <= 120 && idle.length > 0; seed += 1) {
    const regions = idle.every((name) => regionCounters.has(name));
    const { stats } = await simulate({ seed, seconds: 10, faults: noChoice, regions });
    sum = addStats(sum, stats);
    idle = Object.entries(sum)
      .filter(([name, count]) => count === 0 && !logSkipCounters.has(name))
      .map(([name]) => name);
  }
  expect(idle).toEqual([]);
});

test('a returning peer gets a snapshot instead of the log, and the log if the transfers fail (S-17)', async () => {
  let [hasInstalled, hasFallenBack] = [false, false];
  // The first two suffice until the simulator's draws change.
  for (const seed of [91, 163, ...Array.from({ length: 50 }, (_, at) => 171 + 8 * at)]) {
    if (hasInstalled && hasFallenBack) break;
    const ends = { installed: 0, failed: 0 };
    const onTraceLine = (line: string): void => {
      if (line.includes('the peer has installed the snapshot')) ends.installed += 1;
      if (line.includes('sending the snapshot failed')) ends.failed += 1;
    };
    const { finding, stats } = await simulate({
      seed,
      seconds: 15,
      ordering: false,
      faults: noChoice,
      signingKeys: false,
      bookings: false,
      liveLists: false,
      onTraceLine,
    });
    expect(finding).toBeUndefined();
    // Other snapshots end in the same ways, so these hold only if the run had no others.
    if (stats.logSkips !== ends.installed + ends.failed) continue;
    hasInstalled ||= stats.snapshots > 0;
    hasFallenBack ||= ends.installed === 0 && stats.logFallbacks > 0;
  }
  expect({ hasInstalled, hasFallenBack }).toEqual({ hasInstalled: true, hasFallenBack: true });
});
