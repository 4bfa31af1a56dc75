/**
 * Raft messages. Any of them may be lost, duplicated, delayed or reordered (C-5). The transport has already checked the
 * cluster and group ids.
 */
import type { LogIndex, NodeId, Term, WallMs } from '../../base/brand.ts';
import type { DiskSpeed } from './health/own-disk.ts';
import type { Echo } from './reads/freshness.ts';
import type { ReadLeaseOrder } from './reads/read-lease.ts';
import type { Entry, EntryId } from './types.ts';
import type { HashReport } from '../../base/node-state.ts';

/** `term` is the sender's term, except in `preVote`, where it is the term that the sender would campaign in. */
export type Envelope = {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly term: Term;
  readonly message: RaftMessage;
  /** The sender's election timeout. Absent in elections, and from builds that require it to be the receiver's. */
  readonly timeoutMs?: number | undefined;
};

/** The sender has stored the committed entries in (after, last] outside its log (S-30). */
export type SpoolReport = {
  readonly after: LogIndex;
  readonly last: LogIndex;
  /** A new value asks for all entries after `last` again. */
  readonly requestId: number;
  /** The sender is moving the entries into its log, and needs neither appends nor a snapshot. */
  readonly isReplaying: boolean;
};

/** The spool of `peer` needs the entries after `index`. `isBehind`: they arrive too slowly (S-32). */
export type SpoolNotice = {
  readonly peer: NodeId;
  readonly index: LogIndex;
  readonly isBehind: boolean;
};

export type RaftMessage =
  /** Asks "would you vote for me in this term?" and changes no term and no vote on either side (E-1). */
  | { readonly kind: 'preVote'; readonly last: EntryId; readonly nonce: number }
  /** A rejection carries the voter's term in the envelope; a grant carries the requested term (E-3). */
  | { readonly kind: 'preVoteResponse'; readonly granted: boolean; readonly nonce: number }
  /** Sent only once the term, the self-vote and every entry up to `last` are durable (P-2). */
  | {
      readonly kind: 'requestVote';
      readonly last: EntryId;
      readonly transfer: boolean;
      readonly nonce: number;
    }
  /** Sent only once the vote is durable (P-1). Echoes the request's nonce (P-2). */
  | {
      readonly kind: 'voteResponse';
      readonly granted: boolean;
      readonly nonce: number;
      /** For a candidate that has restarted since the last heartbeat (S-3). */
      readonly spools?: readonly SpoolNotice[] | undefined;
    }
  /** AppendEntries: contiguous entries after `prev`, possibly none. For `round`, see `Rounds`. */
  | {
      readonly kind: 'append';
      readonly prev: EntryId;
      readonly entries: readonly Entry[];
      readonly commitIndex: LogIndex;
      readonly round: number;
    }
  /** The sender's log durably matches the leader's up to `matchIndex` (P-3). */
  | { readonly kind: 'appendAccepted'; readonly matchIndex: LogIndex; readonly round: number }
  /** The sender lacks `rejectedIndex` or has another term there; `hint` as in L-4. */
  | {
      readonly kind: 'appendRejected';
      readonly rejectedIndex: LogIndex;
      readonly hint: EntryId;
      readonly lastIndex: LogIndex;
      readonly round: number;
      /** A new leader must know this before it offers a snapshot. */
      readonly spool?: SpoolReport | undefined;
    }
  /**
   * `commitIndex` is clamped to the receiver's match index (P-11). `leaseHeld`: the leader could serve lease reads when
   * it built this. `echo`: the receiver's latest `stamp` with the unclamped commit index (see `Freshness`).
   */
  | {
      readonly kind: 'heartbeat';
      readonly commitIndex: LogIndex;
      readonly round: number;
      readonly leaseHeld: boolean;
      readonly echo: Echo | undefined;
      /** The quorum's hash, if the receiver reported a different one (H-2). */
      readonly diverged?: HashReport | undefined;
      /** How far the receiver's wall clock is ahead of the median, if known (N-2). */
      readonly clockSkewMs?: number | undefined;
      readonly readLease?: ReadLeaseOrder | undefined;
      /** Of all members, because the receiver may be the next leader. */
      readonly spools?: readonly SpoolNotice[] | undefined;
    }
  /**
   * `stamp` identifies this response, even across restarts; 0 means "do not echo". `appliedIndex` keeps a learner that
   * has received but not applied the log from being promoted.
   */
  | {
      readonly kind: 'heartbeatResponse';
      readonly round: number;
      readonly stamp: number;
      readonly appliedIndex: LogIndex;
      /** The sender's latest state hash, if any (H-2). */
      readonly stateHash?: HashReport | undefined;
      /** The sender's wall clock when it built this (N-2). */
      readonly wall?: WallMs | undefined;
      /** The sender's free disk space is below the reserve. */
      readonly isDiskLow?: true | undefined;
      readonly disk?: DiskSpeed | undefined;
      /** Asks for a read lease, or its renewal (G-1). Without it, the response releases any lease. */
      readonly wantsReadLease?: true | undefined;
      readonly spool?: SpoolReport | undefined;
    }
  /** Committed entries for the receiver's spool, possibly none. Echoes the `requestId` of its report. */
  | {
      readonly kind: 'spool';
      readonly requestId: number;
      readonly after: LogIndex;
      readonly entries: readonly Entry[];
    }
  /** The leader asks the receiver to campaign at once, if its log holds `last` (thesis 3.10). */
  | { readonly kind: 'timeoutNow'; readonly last: EntryId }
  /** The sender's log is intact, but its state machine is behind the start of that log (S-12). */
  | { readonly kind: 'snapshotRequest' }
  /** A follower's ReadIndex request, with a new id for each attempt. */
  | { readonly kind: 'readIndexRequest'; readonly requestId: number }
  /** `index` is undefined if the sender could not confirm its leadership. */
  | {
      readonly kind: 'readIndexResponse';
      readonly requestId: number;
      readonly index: LogIndex | undefined;
    };

export type MessageOf<Kind extends RaftMessage['kind']> = Extract<RaftMessage, { kind: Kind }>;
