/** The parameters of a run with groups. Most groups have one node, which costs least. */
import { defaultCoreConfig } from '../../../raft/index.ts';
import type { ClusterOptions } from '../cluster.ts';
import { drawPlan } from '../plan.ts';
import { between, chance, isWorkloadEnabled, pick, streamOf } from '../seeded-random.ts';

const moveShapes = [
  '11',
  '11',
  '11',
  '13',
  '13',
  '31',
  '31',
  '33',
  '111',
  '111',
  '111',
  '131',
  '311',
];
/** Only a group of three survives a damaged disk. */
const damageShapes = ['13', '31'];
const recoveryShapes = ['11', '11', '11', '111', '111', '111', '111', '111', '13', '31'];
/** For new members and restored groups. */
const spareHostCount = 6;

export type GroupPlan = ClusterOptions & {
  /** Including the default one. */
  readonly databaseCount: number;
  readonly hasReadLeases: boolean;
  /** Of each group's wall clocks. A move tolerates their differences. */
  readonly offsetsMs: readonly number[];
};

export function drawMovePlan(seed: number): GroupPlan {
  const hasLogRot = isWorkloadEnabled(seed, 'damage');
  const plan = drawGroupPlan(seed, hasLogRot ? damageShapes : moveShapes);
  return { ...plan, node: { ...plan.node, hasLogRot } };
}

function drawGroupPlan(seed: number, shapes: readonly string[]): GroupPlan {
  const random = streamOf(seed, 'group plan');
  const sizes = Array.from(pick(random, shapes), Number);
  const groupOfHost = sizes.flatMap((length, group) => Array.from({ length }, () => group));
  const { compaction, backup, raftTransport, slowReads } = drawPlan(seed).node;
  const hasSnapshots = sizes.includes(3) && chance(random, 0.5);
  return {
    seed,
    groupOfHost,
    initialCount: groupOfHost.length,
    clockRates: Array.from({ length: groupOfHost.length + spareHostCount }, () => 1),
    upgradeAtMs: 0,
    node: {
      core: { ...defaultCoreConfig, ...(hasSnapshots && { windowBytesMax: 1 }) },
      compaction: {
        ...compaction,
        compactAfterEntries: hasSnapshots ? 15 : 200,
        trailingEntries: 1,
        pinEntriesMax: 3,
      },
      backup,
      raftTransport,
      slowReads,
      segmentBytes: 16 * 1024,
      checkpointBytesMax: 32 * 1024,
      checkpointIntervalMs: hasSnapshots ? 300 : 2000,
      readReportMs: chance(random, 0.3) ? 500 : undefined,
      groups: {
        batchRecords: pick(random, [4, 12, 12, 48]),
        keptMs: pick(random, [0, 300, 2000]),
        surveyMs: 2000,
      },
    },
    databaseCount: pick(random, [1, 2, 2, 3]),
    hasReadLeases: chance(random, 0.5),
    offsetsMs: sizes.map(() => Math.floor(between(random, -100, 100))),
  };
}

export function drawRecoveryPlan(seed: number): GroupPlan {
  const plan = drawGroupPlan(seed, recoveryShapes);
  // A forced move has a choice only while several groups keep a copy.
  const keptMs = pick(streamOf(seed, 'recovery plan'), [300, 10_000, 60_000]);
  return {
    ...plan,
    hasReadLeases: false,
    // Only streams have the handshake that keeps a restored node and its former peers apart.
    node: {
      ...plan.node,
      raftTransport: 'streams',
      groups: { ...plan.node.groups, batchRecords: 48, keptMs },
    },
  };
}
