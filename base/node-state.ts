/** The conditions of a node that Raft and storage determine, and that clients see in its status. */
import type { LogIndex, NodeId } from './brand.ts';

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/**
 * `skewMs`: how far this clock is ahead of the voters' median; `off` means beyond the limit. `disputed`: the voters'
 * clocks differ by `spreadMs`, beyond the limit, and no majority agrees.
 */
export type ClockStatus =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'right' | 'off'; readonly skewMs: number }
  | { readonly kind: 'disputed'; readonly spreadMs: number };

/** A state machine's hash at `index`: 16 hex digits, opaque to Raft. */
export type HashReport = { readonly index: LogIndex; readonly hash: string };

/** Evidence that this node diverged: its hash at `index`, and the quorum's. */
export type HashMismatch = HashReport & { readonly quorumHash: string };

export type DivergenceStatus = {
  /** Set once this node has diverged. The field's name is released. */
  readonly fence: HashMismatch | undefined;
  /** The last index at which a quorum agreed, or 0. Only a leader compares. */
  readonly comparedIndex: LogIndex;
  /** Peer reports that were evicted before they, or a later one, could be compared (H-3). */
  readonly uncomparedCount: number;
  /** Peers known to have diverged. */
  readonly diverged: readonly NodeId[];
};

/** `isLow` is the alarm. `freeBytes` is undefined until the first successful poll. */
export type DiskStatus = { readonly freeBytes: number | undefined; readonly isLow: boolean };
