/**
 * Decides how far to compact the log. Entries below the durable state are not needed locally, but some are kept because
 * a peer that lacks them would need a whole snapshot (S-1 to S-3).
 */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex } from '../../base/brand.ts';

export type CompactionConfig = {
  /** Applied entries that trigger a compaction. The default is seconds of replay and tens of megabytes. */
  readonly compactAfterEntries: number;
  /** The log size that triggers one regardless of the entry count. */
  readonly compactAfterBytes: number;
  /** Applied entries kept for briefly absent peers. The default is a few seconds of writes at full speed. */
  readonly trailingEntries: number;
  /** A reachable peer that lags by at most this many entries pins them. */
  readonly pinEntriesMax: number;
  /** From this log size on, no peer or snapshot transfer pins the log, so that a slow peer cannot fill the disk. */
  readonly pinBytesMax: number;
};

export const defaultCompactionConfig: CompactionConfig = {
  compactAfterEntries: 100_000,
  compactAfterBytes: 512 * 1024 * 1024,
  trailingEntries: 20_000,
  pinEntriesMax: 1_000_000,
  pinBytesMax: 2 * 1024 * 1024 * 1024,
};

export type LogUse = {
  /** The log begins after this index. */
  readonly base: LogIndex;
  readonly sizeBytes: number;
  readonly applied: LogIndex;
  /** The state machine's durable index. */
  readonly durable: LogIndex;
  /** The receivers of snapshots need the entries after this index. */
  readonly sending: LogIndex | undefined;
  /** The entries after this index must stay, however large the log is. The caller bounds that. */
  readonly kept?: LogIndex | undefined;
  /** Match indexes of the reachable peers that catch up from the log. */
  readonly peers: readonly LogIndex[];
};

/** The log size from which a slow follower pins nothing. Writes are slowed from halfway to `pinBytesMax` on (S-35). */
export function slowPinBytesOf({ compactAfterBytes, pinBytesMax }: CompactionConfig): number {
  return compactAfterBytes + (pinBytesMax - compactAfterBytes) / 3;
}

/** Returns the index to compact to, or undefined if no compaction is due. */
export function compactionTarget(use: LogUse, config: CompactionConfig): LogIndex | undefined {
  const held = use.applied - use.base;
  const isLarge = use.sizeBytes >= config.compactAfterBytes;
  if (held < config.compactAfterEntries && !isLarge) return undefined;
  // A log of few but large entries keeps fewer of them.
  const trailing = isLarge
    ? Math.min(config.trailingEntries, Math.floor(held / 2))
    : config.trailingEntries;
  const mayPin = use.sizeBytes < config.pinBytesMax;
  const pinned = use.peers.filter((match) => mayPin && use.applied - match <= config.pinEntriesMax);
  if (mayPin && use.sending !== undefined && use.sending >= use.base) pinned.push(use.sending);
  const target = Math.min(use.durable, use.applied - trailing, use.kept ?? Infinity, ...pinned);
  // Each compaction costs an fsync, so skip small ones.
  const worth = Math.max(1, Math.floor(held / 8));
  return target - use.base >= worth ? asLogIndex(target) : undefined;
}
