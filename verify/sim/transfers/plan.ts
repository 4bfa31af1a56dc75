/**
 * The parameters of a run with one long transfer. Hours cost few events because everything is small and slow: chunks,
 * the link, writes, heartbeats and the hosts' timers.
 */
import { electionTimeoutMsMax } from '../../../base/election-timeout.ts';
import { defaultCompactionConfig, defaultCoreConfig } from '../../../raft/index.ts';
import type { GroupPlan } from '../groups/plan.ts';
import { between, pick, streamOf } from '../seeded-random.ts';
import { withTimeout } from '../timeouts.ts';
import { drawBackupLimits } from '../workload/backup-operator.ts';

export const minuteMs = 60_000;
/** The interval of heartbeats, writes and idle timers. */
export const tickMs = 10_000;
/** Each record of the state fills one chunk. */
export const recordBytes = 3000;
export const linkBytesPerMs = 1;
/** The leader's log holds the writes of this time. */
const pinnedMs = 20 * minuteMs;

export type TransferPlan = GroupPlan & {
  readonly receiver: 'learner' | 'voter' | 'replica';
  readonly recordCount: number;
  readonly writeBytes: number;
  /** How long the state takes over the part of the link that the writes leave. */
  readonly transferMs: number;
};

export function drawTransferPlan(seed: number): TransferPlan {
  const random = streamOf(seed, 'transfer plan');
  const writeShare = between(random, 0.4, 0.7);
  const transferMs = between(random, 60, 150) * minuteMs;
  const pinBytesMax = Math.round(writeShare * linkBytesPerMs * pinnedMs);
  return {
    seed,
    receiver: pick(random, ['learner', 'voter', 'replica'] as const),
    recordCount: Math.round(((1 - writeShare) * linkBytesPerMs * transferMs) / recordBytes),
    writeBytes: Math.round(writeShare * linkBytesPerMs * tickMs),
    transferMs,
    groupOfHost: [0, 0, 0],
    initialCount: 3,
    clockRates: [1, 1, 1, 1],
    upgradeAtMs: 0,
    databaseCount: 1,
    hasReadLeases: false,
    offsetsMs: [],
    node: {
      core: {
        ...withTimeout(defaultCoreConfig, electionTimeoutMsMax),
        heartbeatMs: tickMs,
        appendBytesMax: recordBytes,
        windowBytesMax: 1,
      },
      compaction: {
        ...defaultCompactionConfig,
        compactAfterEntries: 12,
        trailingEntries: 2,
        pinBytesMax,
      },
      backup: drawBackupLimits(seed),
      raftTransport: 'streams',
      // The leader expects a replica's responses more often than these heartbeats come.
      replicaTimeoutMs: Infinity,
      engineLogBytesMax: 8 * 1024 * 1024,
      segmentBytes: 32 * 1024,
      checkpointBytesMax: 64 * 1024,
      checkpointIntervalMs: 2 * minuteMs,
      stateMachine: { snapshotChunkBytes: recordBytes, pinnedBytesMax: 4 * 1024 * 1024 },
    },
  };
}
