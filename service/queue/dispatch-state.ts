/** What the parts of the dispatcher share. */
import type { LogIndex, Slot, Term } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { CatalogReads, Delivery, Hold, ReadView } from '../../storage/index.ts';
import type { ConsumerIdentity, DispatchHandlers } from '../ports/dispatch.ts';
import type { QueueFeed } from './feed.ts';
import type { Pings } from './pings.ts';
import type { SizeOfRejection } from './rejection-batch.ts';

export type Claim = Delivery & {
  readonly slot: Slot;
  /** Undefined while the entry that ends the claim is pending. */
  consumer: Consumer | undefined;
  /** The expiry, in `Claims.leaseTime`. */
  until: number;
  /** The expiry in wall time, for `onTimeJump`. */
  untilWallMs: number;
  /** What the dead letter says if the claim is forfeited. */
  error: string;
  /** The message has reached the client, so only the lease or the consumer ends the claim. */
  isConfirmed: boolean;
  /** Other consumers that report this delivery. A client may leave a silent node before the leader does. */
  successors: readonly Consumer[] | undefined;
  /** A successor has given the message back since the last renewal. */
  isGivenBack: boolean;
  /** The lease that is in the log, or on its way there; 0 if there is none. Undefined for an unordered message. */
  loggedMs: number | undefined;
  /** An entry with a lease was applied, so no leader gives this delivery to anyone else. */
  isLeaseApplied: boolean;
  /** False until the message is handed out, and once it is given back. */
  mayHaveHolder: boolean;
  /** Only the log knows of this lease, so the message may never have reached a consumer. */
  isInherited: boolean;
};

export type Consumer = {
  readonly id: number;
  readonly queue: DispatchedQueue;
  readonly claimMs: number;
  readonly handlers: DispatchHandlers;
  /** Ordered by expiry. */
  claims: Set<Claim>;
  /** How many more messages it accepts. */
  credit: number;
  /** Its messages wait for their leases to commit. It gets no others meanwhile, which would overtake them. */
  isLeasing?: boolean;
  readonly identity?: ConsumerIdentity | undefined;
  /** Its client has made a later call, so a message for this consumer would be lost. */
  isReplaced?: boolean;
  /** See `Pings`. */
  readonly acceptsPings?: boolean;
};

export type DispatchedQueue = {
  readonly slot: Slot;
  readonly name: string;
  feed: QueueFeed;
  readonly consumers: Set<Consumer>;
  /** The consumers with credit, longest-waiting first. */
  readonly waiting: Set<Consumer>;
  readonly pings: Pings<Consumer>;
  /** The consumer or orphan with each client's latest call, by `ConsumerIdentity.id`. */
  readonly latestCalls: Map<string, Consumer>;
  /** Orphans keep the feed open, so that each poll need not scan past all messages in flight. */
  orphanCount: number;
};

/** Only the dispatcher changes these fields. */
export type Leadership = {
  /** The term in which this node dispatches; 0 while it does not. */
  term: Term;
  /** The slots that a move has frozen. */
  frozen: ReadonlySet<Slot>;
  /**
   * The last time at which it may have taken over leases, in `Claims.leaseTime`: by an election, a move or a restore.
   * Their holders may have renewed them until then, so they start again. That compares no two nodes' clocks.
   */
  inheritedAt: number;
};

export type DispatcherDeps = {
  readonly clock: Clock;
  readonly state: {
    readonly appliedIndex: LogIndex;
    readonly appliedTerm: Term;
    /** Log time. */
    readonly now: number;
    readonly openView: () => ReadView;
    readonly holds: (delivery: Delivery) => boolean;
    /** See `leaseOfMessage`. Undefined for a stale delivery too. */
    readonly leaseOf: (delivery: Delivery) => number | undefined;
    readonly sizeOfRejection: SizeOfRejection;
    readonly holdOf: (slot: Slot) => Hold | undefined;
  };
  readonly catalog: () => Pick<CatalogReads, 'directory' | 'slots'>;
  /** No consumer outlives this node, so a new leader has none to wait for. */
  readonly isEmbedded?: boolean | undefined;
  /** Returns the current term if this node is the leader. */
  readonly leaderTerm: () => Term | undefined;
  readonly isTransferring: () => boolean;
  /** Reports leases in the log that no consumer has, and that this node can no longer end because it has stepped down. */
  readonly onUnused: (unused: readonly Delivery[]) => void;
  /** Proposes a command that is valid only in `term`. Calls `settle` once, with whether it was applied. */
  readonly propose: (term: Term, command: Uint8Array, settle: (isApplied: boolean) => void) => void;
  /** Reports a damaged state, after which the node must stop. */
  readonly onFailure: (error: unknown) => void;
};
