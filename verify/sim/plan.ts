/** The parameters of a run, drawn from its seed: cluster size, clock rates, log and checkpoint limits, and load. */
import type { Placement } from '../../base/region.ts';
import { defaultCoreConfig } from '../../raft/index.ts';
import type { CompactionConfig, CoreConfig } from '../../raft/index.ts';
import type { NodeProcessOptions } from './node/node-process.ts';
import { between, chance, pick, streamOf } from './seeded-random.ts';
import { usesQuotas } from './usage/quota-user.ts';
import { drawBackupLimits } from './workload/backup-operator.ts';
import type { SessionWriterOptions } from './workload/session-writer.ts';
import type { Geography } from './world/geography.ts';
import { drawSlowReads } from './disk/slow-reads.ts';

export type Plan = {
  /** Rate of each host's monotonic clock, including spare hosts. */
  readonly clockRates: readonly number[];
  readonly initialCount: number;
  readonly node: NodeProcessOptions;
  /** The time from which nodes accept cluster version 7. Until then they hold the cluster at version 6. */
  readonly upgradeAtMs: number;
  readonly clientCount: number;
  readonly thinkMs: number;
  readonly keyCount: number;
  readonly valueBytes: number;
  /** For each client, the number of the session that it writes through, if any. Clients may share a session. */
  readonly sessionOfClient: readonly (number | undefined)[];
  readonly session: SessionWriterOptions;
  /** Only in a run with regions. */
  readonly regions?: RegionPlan;
};

type RegionPlan = {
  readonly geography: Geography;
  /** What the operator sets first. */
  readonly placement: Placement;
  /** Read replicas that join before the faults begin. */
  readonly replicaCount: number;
  /** False if the faults begin before read leases are on. */
  readonly hasWarmUp: boolean;
};

/** With `often` and `soon`, a node needs a snapshot after a short absence; with `seldom`, never. */
const often: CompactionConfig = {
  compactAfterEntries: 30,
  compactAfterBytes: 1024 * 1024,
  trailingEntries: 5,
  pinEntriesMax: 40,
  pinBytesMax: 8 * 1024 * 1024,
};
export const soon: CompactionConfig = {
  ...often,
  compactAfterEntries: 4,
  trailingEntries: 1,
  pinEntriesMax: 3,
};
const seldom: CompactionConfig = { ...often, compactAfterEntries: 1_000_000 };

/**
 * One entry per append, and few appends in flight. With the default limits a short run never fills the window, and
 * entries of earlier terms are always sent together with the leader's first own entry.
 */
function narrow(messagesMax: number): CoreConfig {
  return { ...defaultCoreConfig, appendBytesMax: 1, inflightMessagesMax: messagesMax };
}

/**
 * Caches no applied entries, so they are read from disk and vanish with compaction. By default a short run fits in
 * memory.
 */
export const uncached: CoreConfig = { ...defaultCoreConfig, windowBytesMax: 1 };

/** A peer that was briefly away gets a snapshot instead of the log (S-17). */
function withLogSkips(node: NodeProcessOptions, seed: number): NodeProcessOptions {
  const random = streamOf(seed, 'log skips');
  return {
    ...node,
    // A peer counts as caught up while the entries that it lacks are in memory.
    core: { ...node.core, windowBytesMax: 1 },
    compaction: pick(random, [often, seldom, seldom]),
    logSkip: {
      missedBytesMin: pick(random, [1, 256, 1024]),
      recordsSizeBytes: pick(random, [0, 2048]),
      failureShare: pick(random, [0, 0.5, 1]),
    },
  };
}

/** Nodes apply slowly, with limits that a short run reaches and that `BacklogChecker` can count (K-12). */
export function withSlowApply(node: NodeProcessOptions): NodeProcessOptions {
  const core = { ...narrow(8), applyLagEntriesMax: 16, windowBytesMax: 1 };
  return { ...node, core, hasSlowApply: true };
}

const spareHostsMax = 6;

export function drawPlan(seed: number): Plan {
  const random = streamOf(seed, 'plan');
  const initialCount = pick(random, [3, 3, 3, 3, 5, 5, 1, 2, 4]);
  const { clockDriftMax } = defaultCoreConfig;
  const clocks = pick(random, ['true', 'extreme', 'any'] as const);
  const clockRates = Array.from({ length: initialCount + spareHostsMax }, () => {
    const extreme = chance(random, 0.5) ? 1 - clockDriftMax : 1 + clockDriftMax;
    const any = between(random, 1 - clockDriftMax, 1 + clockDriftMax);
    return clocks === 'true' ? 1 : clocks === 'extreme' ? extreme : any;
  });
  const healing = streamOf(seed, 'healing');
  const plan = {
    clockRates,
    initialCount,
    node: {
      core: pick(random, [defaultCoreConfig, uncached, narrow(1), narrow(3)]),
      compaction: pick(random, [often, soon, soon, soon, seldom]),
      segmentBytes: pick(random, [1, 4, 16, 64]) * 1024,
      // Near the size of the run's writes, so that bulk loads begin and end.
      bulkWriteBytes:
        seed % 5 === 0 ? pick(streamOf(seed, 'bulk writes'), [16, 128, 256]) : undefined,
      checkpointBytesMax: pick(random, [2, 32]) * 1024,
      checkpointIntervalMs: pick(random, [50, 300, 1000]),
      raftTransport: chance(random, 0.65) ? ('datagrams' as const) : ('streams' as const),
      hasLogRot: [18, 19, 23].includes(seed % 32),
      readReportMs: usesQuotas(seed) ? 500 : undefined,
      slowReads: drawSlowReads(seed),
      backup: drawBackupLimits(seed),
      // Short enough that spares also replace some voters that are only away.
      replaceDeadAfterMs: chance(healing, 0.5) ? pick(healing, [2000, 5000]) : undefined,
    },
    clientCount: pick(random, [2, 4, 6]),
    thinkMs: pick(random, [100, 300, 900]),
    keyCount: pick(random, [2, 4, 8]),
    valueBytes: pick(random, [8, 8, 200]),
  };
  const node = [0, 29, 31].includes(seed % 32) ? withSlowApply(plan.node) : plan.node;
  const upgrade = streamOf(seed, 'upgrade');
  const sessionShare = pick(random, [0, 0.5, 1]);
  const sessionCount = pick(random, [1, 2, 4]);
  return {
    ...plan,
    node: seed % 8 === 3 ? withLogSkips(node, seed) : node,
    // Large enough to be stored raw.
    valueBytes: chance(streamOf(seed, 'raw values'), 0.1) ? 2100 : plan.valueBytes,
    upgradeAtMs: pick(upgrade, [
      0,
      0,
      between(upgrade, 0, 5000),
      between(upgrade, 0, 30_000),
      Infinity,
    ]),
    sessionOfClient: Array.from({ length: plan.clientCount }, (_, position) =>
      chance(random, sessionShare) ? position % sessionCount : undefined,
    ),
    session: {
      ttlMs: pick(random, [1000, 3000, 60_000]),
      repeatShare: pick(random, [0.1, 0.4]),
    },
  };
}
