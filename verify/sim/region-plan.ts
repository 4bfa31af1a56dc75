/** The parameters of a run with regions: distances, timeouts that work over them, and the placement. */
import type { Random } from '../../base/random.ts';
import type { CoreConfig } from '../../raft/index.ts';
import { drawPlan } from './plan.ts';
import type { Plan } from './plan.ts';
import { between, chance, pick, streamOf } from './seeded-random.ts';
import { withTimeout } from './timeouts.ts';
import type { Geography } from './world/geography.ts';

const regionNames = ['us', 'eu', 'asia'];
/** Without distance, nothing hides an error in the margin for clock drift. */
const roundTripsMsMax = [0, 0, 10, 60, 200, 200];
const spareHostsMax = 6;
/** Works over the longest round trip. */
export const electionTimeoutMs = 1000;
/** Short enough that dead replicas are removed within a run, and some that are only cut off. */
const replicaTimeoutMs = 3000;

export function drawRegionPlan(seed: number): Plan {
  const plan = drawPlan(seed);
  const random = streamOf(seed, 'region plan');
  const initialCount = pick(random, [3, 3, 3, 3, 5, 1, 1, 2]);
  const geography = drawGeography(random, initialCount + spareHostsMax);
  const { regions, positions } = geography;
  const core = forLongLinks(plan.node.core, pick(random, [100, 200, 200]));
  const isDrifting = chance(random, 0.8);
  const drift = (): number => pick(random, [-1, 1]) * core.clockDriftMax;
  const leased = regions.filter(() => chance(random, 0.85));
  return {
    ...plan,
    initialCount,
    clockRates: positions.map(() => (isDrifting ? 1 + drift() : 1)),
    node: {
      ...plan.node,
      core,
      replicaTimeoutMs,
      segmentBytes: 64 * 1024,
      bulkWriteBytes: undefined,
      checkpointIntervalMs: 2000,
    },
    clientCount: 2,
    thinkMs: pick(random, [200, 600]),
    valueBytes: 8,
    regions: {
      geography,
      placement: {
        leaderRegions: drawLeaderRegions(random, regions),
        readLeaseRegions: leased.length > 0 ? leased : regions,
      },
      replicaCount: initialCount === 1 ? pick(random, [1, 2]) : pick(random, [0, 1]),
      hasWarmUp: chance(random, 0.9),
    },
  };
}

/** Draws none, one or two of `regions`, in any order. */
export function drawLeaderRegions(random: Random, regions: readonly string[]): readonly string[] {
  return [...new Set(Array.from({ length: pick(random, [0, 1, 2]) }, () => pick(random, regions)))];
}

function drawGeography(random: Random, hostCount: number): Geography {
  const regions = regionNames.slice(0, pick(random, [2, 3, 3]));
  const longestMs = pick(random, roundTripsMsMax);
  // One distance for each pair, found by the sum of its positions.
  const distances = [0, longestMs, ...regions.map(() => between(random, 0.3, 1) * longestMs)];
  const isInTurn = chance(random, 0.6);
  const all = [...regions.keys()];
  return {
    regions,
    positions: Array.from({ length: hostCount }, (_, host) =>
      isInTurn ? host % regions.length : pick(random, all),
    ),
    roundTripsMs: all.map((a) => all.map((b) => (a === b ? 0 : (distances[a + b] ?? 0)))),
  };
}

/** Also widens a window that could not carry the workload that far. */
function forLongLinks(core: CoreConfig, heartbeatMs: number): CoreConfig {
  const inflightMessagesMax = Math.max(core.inflightMessagesMax, 32);
  return withTimeout({ ...core, heartbeatMs, inflightMessagesMax }, electionTimeoutMs);
}
