/**
 * The work that the core returns to its driver, like etcd's Ready.
 *
 * Unlike etcd, the core withholds messages that must wait for durability (P-1 to P-3) until the first `Ready` after
 * `onDurable`. So the driver may send all `messages` at once. Writes must complete in issue order (P-4).
 */
import type { ClockStatus, Role } from '../../base/node-state.ts';
import type { LogIndex, NodeId, Term } from '../../base/brand.ts';
import type { Envelope } from './message.ts';
import type { Entry, EntryId, HardState, Membership } from './types.ts';

/** One atomic write batch for the log store. */
export type LogWrite = {
  /** Strictly increasing; the driver reports completion with `onDurable(seq)`. */
  readonly seq: number;
  /** Present if it changed. */
  readonly hardState?: HardState | undefined;
  /** Discard stored entries with an index at or above this one before appending. */
  readonly truncateFrom?: LogIndex | undefined;
  /** Contiguous; empty when only the hard state changed. */
  readonly entries: readonly Entry[];
  /** False only if nothing but `commitIndex` changed. */
  readonly mustSync: boolean;
};

/** Proof that a read may be served locally once `lastApplied >= readIndex`. */
export type ReadTicket =
  /** For `lease`, the value is valid only if `leaseHolds` is still true after it was read. */
  | { readonly kind: 'lease' | 'readIndex'; readonly term: Term; readonly readIndex: LogIndex }
  /**
   * Likewise (G-8). `readIndex` is the end of the holder's log and may be uncommitted; a read need not wait for the
   * entries that do not touch it (G-6).
   */
  | {
      readonly kind: 'readLease';
      readonly term: Term;
      readonly readIndex: LogIndex;
      readonly leaseId: number;
    };

/** `lagging`: the lease was revoked, and is in force until it is `released` or has `expired` (G-9). */
export type ReadLeaseChange = 'granted' | 'lagging' | 'released' | 'expired';

/** The outcome of a read that `requestRead` left pending. */
export type ReadResult = {
  readonly readId: number;
  /** Undefined if leadership changed or the leader was unreachable; the read may be retried. */
  readonly ticket: ReadTicket | undefined;
};

/** A state change, for logs, metrics and the driver. */
export type CoreEvent =
  | {
      readonly kind: 'roleChanged';
      readonly role: Role;
      readonly term: Term;
      readonly leader: NodeId | undefined;
      readonly reason: string;
    }
  | { readonly kind: 'leaderChanged'; readonly term: Term; readonly leader: NodeId | undefined }
  | {
      readonly kind: 'membershipChanged';
      readonly index: LogIndex;
      readonly membership: Membership;
    }
  | { readonly kind: 'logTruncated'; readonly from: LogIndex }
  | { readonly kind: 'snapshotInstalled'; readonly last: EntryId }
  /** A transfer began, because `target` is in a region that is preferred to this node's. */
  | { readonly kind: 'transferToPreferred'; readonly target: NodeId }
  /** A transfer began, because a sync takes `syncMs` here, and far less on a quorum. */
  | { readonly kind: 'transferFromSlowDisk'; readonly target: NodeId; readonly syncMs: number }
  /** This leader applies its entries much later than `target` (K-13). */
  | { readonly kind: 'transferFromLateApply'; readonly target: NodeId }
  /** `target` did not take over in time. This node has no lease for the rest of the term. */
  | { readonly kind: 'transferAborted'; readonly term: Term; readonly target: NodeId }
  /** As this leader counts it. Renewals are not reported. */
  | { readonly kind: 'readLeaseChanged'; readonly peer: NodeId; readonly change: ReadLeaseChange }
  /** The leader sent an entry that conflicts with a committed one (L-2.5). The driver must stop. */
  | { readonly kind: 'contradicted'; readonly committed: EntryId; readonly sent: EntryId }
  /** `peer` acknowledged `matchIndex`, but its log now ends at `lastIndex`. An operator must replace it. */
  | {
      readonly kind: 'peerLostState';
      readonly peer: NodeId;
      readonly matchIndex: LogIndex;
      readonly lastIndex: LogIndex;
    }
  /** The state of `node`, possibly this one, differs from the quorum's (H-2). */
  | {
      readonly kind: 'diverged';
      readonly node: NodeId;
      readonly index: LogIndex;
      readonly hash: string;
      readonly quorumHash: string;
    }
  /** A wall clock alarm started or ended (N-2). */
  | { readonly kind: 'clockChanged'; readonly clock: ClockStatus }
  /** The voters' states differ, and no quorum agrees. */
  | {
      readonly kind: 'stateDisputed';
      readonly index: LogIndex;
      readonly hashes: ReadonlyMap<NodeId, string>;
    };

export type Ready = {
  readonly write: LogWrite | undefined;
  /** To be sent now, in this order. */
  readonly messages: readonly Envelope[];
  /** Committed and locally durable entries to apply (P-7), in order, each handed out once. */
  readonly apply: readonly Entry[];
  readonly reads: readonly ReadResult[];
  /** Peers that need a snapshot. The driver must eventually call `onSnapshotSent` for each. */
  readonly snapshots: readonly NodeId[];
  readonly events: readonly CoreEvent[];
};
