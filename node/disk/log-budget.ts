/** Keeps the Raft log and the change log within the disk budget. */
import type { LogIndex } from '../../base/brand.ts';
import type { Task } from '../../base/scheduler.ts';
import { defaultCompactionConfig } from '../../raft/index.ts';
import type { CompactionConfig, RaftNode } from '../../raft/index.ts';
import type { Applied, DiskRoom, OpenStores } from '../../storage/index.ts';
import type { NodeSettings } from '../ports.ts';

const logIntervalMs = 250;
const historyIntervalMs = 1000;
/**
 * While the log is behind, writes may fill its limit in this time. That gives a member of a small, busy cluster the
 * time to restart during a snapshot, and lets a member without a spool (S-30) receive a small snapshot.
 */
const pinnedSecondsMin = 120;
/** Under pressure the history loses this share in a step, so that a large one gives up only what is needed. */
const historyCutShare = 1 / 4;

type Parts = OpenStores & {
  readonly room: Pick<DiskRoom, 'budget' | 'hasRoom'>;
  readonly node: Pick<RaftNode<Applied>, 'compactLog'>;
};

/** Its sizes follow the budget. */
export function compactionConfigOf(
  { compactAfterEntries, limits }: NodeSettings,
  room: Parts['room'],
): CompactionConfig {
  return {
    ...defaultCompactionConfig,
    compactAfterEntries,
    trailingEntries: Math.floor(compactAfterEntries / 5),
    get compactAfterBytes() {
      return room.budget.logBytes;
    },
    get pinBytesMax() {
      return room.budget.pinnedLogBytes;
    },
    ...limits?.compaction,
  };
}

/** Returns the index after which the backup wants the log kept, unless that costs too much or comes too late. */
export function keptWithinBudget(
  index: LogIndex | undefined,
  { log, room }: Pick<Parts, 'log' | 'room'>,
): LogIndex | undefined {
  if (index === undefined) return undefined;
  const { logBytes, pinnedLogBytes } = room.budget;
  return log.sizeBytes < (index < log.base.index ? logBytes : pinnedLogBytes) ? index : undefined;
}

/** Its backlog is what a lagging member, backup or checkpoint keeps beyond the usual size. */
export function logTask({ log, room, node }: Parts): Task {
  return {
    name: 'log',
    backlog: () => {
      const { logBytes, pinnedLogBytes } = room.budget;
      const amount = Math.max(0, log.sizeBytes - logBytes);
      return { amount, ratio: (2 * amount) / (pinnedLogBytes - logBytes) };
    },
    allowedPerSecond: () => room.budget.pinnedLogBytes / pinnedSecondsMin,
    step: async () => {
      const before = log.sizeBytes;
      await node.compactLog();
      return { done: Math.max(0, before - log.sizeBytes), idleMs: logIntervalMs };
    },
  };
}

/** Checkpoints trim what they add. This task trims the rest: on an idle node, under pressure, or after a lower limit. */
export function historyTask({ stateMachine, room }: Parts): Task {
  return {
    name: 'history',
    backlog: () => {
      const amount = stateMachine.history.excessBytes;
      return { amount, ratio: amount / room.budget.reserveBytes };
    },
    step: async () => {
      const { history } = stateMachine;
      const { pressure, historyBytes } = room.budget;
      if (pressure !== 'none')
        history.shrinkTo(Math.max(historyBytes, (1 - historyCutShare) * history.sizeBytes));
      const before = history.excessBytes;
      if (before > 0 && (await room.hasRoom(0))) await stateMachine.trimHistory();
      const done = Math.max(0, before - history.excessBytes);
      return done > 0 && history.excessBytes > 0 ? { done } : { done, idleMs: historyIntervalMs };
    },
  };
}

/** Deletes the history's whole excess, unless a checkpoint intervenes. */
export async function trimAllHistory(stateMachine: Parts['stateMachine']): Promise<void> {
  for (let left = Infinity; stateMachine.history.excessBytes < left;) {
    left = stateMachine.history.excessBytes;
    if (left > 0) await stateMachine.trimHistory();
  }
}

/** For `kvorum compact`: keeps only the log that a member or the backup needs, and a short history. */
export async function cutLogs(
  { isChangeLogSizeFixed }: NodeSettings,
  { log, stateMachine, room, node }: Parts,
): Promise<void> {
  if (await room.hasRoom(0)) {
    // The state machine reports its own failure.
    await stateMachine.checkpoint().catch(() => undefined);
    if (isChangeLogSizeFixed !== true) stateMachine.history.shrink(0);
    await trimAllHistory(stateMachine);
  }
  // Space comes back in whole segments.
  if (log.segments.length > 1) await node.compactLog({ compactAfterBytes: 0, trailingEntries: 0 });
}
