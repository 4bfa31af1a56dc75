/** The transport-independent interface through which front ends write, read and get a node's status. */
import type { Party } from '../../base/fair-share.ts';
import type { DatabaseNumber, LogIndex, MonotonicMs } from '../../base/brand.ts';
import type { Entry } from '../../raft/index.ts';
import type {
  AtomicCommand,
  ClientCommand,
  CommandResult,
  EncodedList,
  EncodedRange,
  KeyRange,
  KvStateMachine,
  ListLimit,
  ReadView,
  StoredBlob,
  StoredEntry,
  Touches,
  UnappliedWindow,
} from '../../storage/index.ts';
import type { NodeStatus } from '../../api/index.ts';
import type { Quota } from '../../api/model/index.ts';

/** The consistency that a read requires. */
export type ReadConsistency =
  /** Reflects every write acknowledged before the call began. */
  | { readonly kind: 'strong' }
  | {
      readonly kind: 'eventual';
      /** Reflects every write acknowledged longer ago than this. */
      readonly maxStalenessMs: number | undefined;
      /** Reflects the commit whose versionstamp has this index. */
      readonly atLeast: LogIndex | undefined;
    };

/** A read of the view with this applied index, or else of a new view of the state that a strong read would see. */
export type ViewRead = { readonly kind: 'view'; readonly appliedIndex: LogIndex | undefined };

/** Permission to serve one strong read from the local state. */
export interface ReadPermit {
  /** What proves that the state is current: the leader's lease, a read lease, or a round to a quorum. */
  readonly kind: 'lease' | 'readLease' | 'readIndex';
  /** Must be called after the read. The value may be returned only if this is true. */
  confirm(): boolean;
}

/** Permission to serve one strong read, if no unapplied entry up to `logEnd` touches it (G-6, Q-14). */
export interface HolderPermit extends ReadPermit {
  /** Under a read lease, the end of this node's log when the read arrived. Otherwise the read index. */
  readonly logEnd: LogIndex;
  /** Returns the entries up to `logEnd` that are not applied now; undefined if they are too many to examine. */
  findUnapplied(): UnappliedWindow | undefined;
  /** Resolves to true when `index` is applied, or to false if the lease ends or the deadline passes first. */
  whenApplied(index: LogIndex, deadline: MonotonicMs): Promise<boolean>;
}

/** The first `limit` entries of a range; `limit` is at least 1, and may be infinite. */
export type PlannedList = KeyRange & { readonly limit: number };

/** Lookups in this node's applied state that name the keys which they depend on. */
export interface KeyReads {
  /** `get` reflects exactly the entries up to this index. */
  readonly appliedIndex: LogIndex;
  /** See `Slots.offsetOf`. */
  offsetOf(database: DatabaseNumber): number;
  /** Synchronous, so all gets in one turn of the event loop see the same state. */
  get(database: DatabaseNumber, key: Uint8Array): StoredEntry | undefined;
  /** Returns undefined unless the key holds an uploaded blob. */
  findBlob(database: DatabaseNumber, key: Uint8Array): StoredBlob | undefined;
  /** `blob` is from `findBlob`. Also serves a blob that its key has recently given up. */
  readBlobChunk(database: DatabaseNumber, blob: number, chunk: number): Uint8Array | undefined;
  /** Returns the first entries of a recently listed range from the cache. Undefined means: scan a view. */
  findList(range: EncodedRange, limit: ListLimit): EncodedList | undefined;
  /** Opens a snapshot of the current state in which the caller scans only `lists`. The caller must close it. */
  viewFor(lists: readonly PlannedList[], user: string | undefined): ReadView;
}

/** This node's applied state. */
export interface KvReads
  extends
    KeyReads,
    Pick<
      KvStateMachine,
      'attempt' | 'findSkippedIndex' | 'indexOfKey' | 'indexOfRange' | 'linksOf'
    > {
  readonly clusterVersion: number;
  /** Log time. */
  readonly now: number;
  /** So many deleted ranges are still being reclaimed that further ones of this database should wait. */
  readonly mustAwaitReclaim: (database: DatabaseNumber, isUser?: boolean) => boolean;
  readonly hasIdempotencyKey: (
    database: DatabaseNumber,
    key: Uint8Array,
    request?: AtomicCommand,
  ) => boolean;
  readonly quotaOf: (database: DatabaseNumber) => Quota;
  /** Some stored entry has a deadline. */
  readonly hasDeadlines: boolean;
  /** Returns false for a database that is dropped, still being loaded, or unknown. */
  isLive(database: DatabaseNumber): boolean;
  /** Do not retain it: installing a snapshot replaces it. */
  readonly directory: KvStateMachine['catalog']['directory'];
  /** See `Directory.serves`. */
  serves(database: DatabaseNumber): boolean;
  /** Opens a snapshot of the current state, which the caller must close. Its scans wait in the lane of `user`. */
  view(user: string | undefined): ReadView;
  /** Returns what an unapplied entry may change (G-7). */
  touchesOf(entry: Entry): Touches;
  trackedRanges(): KvStateMachine['trackedRanges'];
  indexProgress(): KvStateMachine['indexProgress'];
}

/** A transaction's request for priority. The guide and protos/kv.proto call that a turn. */
export type AskedPriority = {
  readonly id: number;
  readonly ageMs: number;
  readonly keepMs: number;
  /** The positions of the checks whose keys the caller may not write. */
  readonly unprotected: readonly number[];
};

/** How a commit with checks takes part in the priorities of transactions. */
export type Rivalry = {
  /** The longest wait for other transactions. */
  readonly waitMs: number;
  readonly priority?: AskedPriority | undefined;
};

export type TimeLimits = {
  /** When the node stops waiting for the outcome. */
  readonly deadline: MonotonicMs;
  /**
   * How long the request waits for a leader before it fails with `NoLeaderError`; never past the deadline. Defaults to
   * `electionHoldMs`. The wait restarts for a write that was lost with its leader.
   */
  readonly holdMs?: number | undefined;
};

export type RequestContext = TimeLimits & {
  /** Whose shares and rate a write uses (U-4). Undefined: the backend's. */
  readonly user: string | undefined;
  readonly priority?: AskedPriority | undefined;
};

/** When a wait for an index ends without it. */
export type AppliedWait = {
  readonly deadline: MonotonicMs;
  /** Called after each apply. */
  readonly isObsolete?: () => boolean;
};

/** Counts the keys, entries and changes that clients read, and limits their rate. `LocalReads` calls the first two. */
export interface ClientReads {
  /** Pays for `count` reads. Returns a promise if the request must wait, which may reject with `RateLimitedError`. */
  admit(party: Party, count: number, deadline: MonotonicMs): Promise<void> | undefined;
  /** Counts reads that `admit` has paid for. */
  addAdmitted(database: DatabaseNumber, count: number): void;
  /** Counts further reads, such as those of a stream. It never refuses: later requests pay. */
  add(party: Party, count: number): void;
  /** Returns 0 if a user's stream may read now, or else when to ask again. */
  streamDelayMs(database: DatabaseNumber, user: string): number;
}

export interface Gateway {
  readonly reads: ClientReads;
  /**
   * Commits the command through the leader and returns its result. Rejects with a `KvorumError`, whose `outcome` says
   * whether the command may still have been applied.
   */
  write(command: ClientCommand, context: RequestContext): Promise<CommandResult>;
  /** The fast path for strong reads: returns a permit if this node holds the leader lease and has applied enough. */
  tryLeaseRead(): ReadPermit | undefined;
  /** Returns a permit if this node holds a read lease, whatever it has applied. */
  tryHolderRead(): HolderPermit | undefined;
  /**
   * Resolves when a strong read may be served from the local state. With `mayReadBeforeApply`, it resolves to a
   * `HolderPermit` instead of waiting for storage. Rejects with a `KvorumError`.
   */
  readBarrier(times: TimeLimits, mayReadBeforeApply?: boolean): Promise<ReadPermit | HolderPermit>;
  /**
   * Returns an upper bound on staleness: the state includes every write acknowledged longer ago than this. Undefined if
   * there is no bound. Call it after the read, in the same turn.
   */
  ageMs(): number | undefined;
  /** This node's state has diverged from the quorum's and must not be read (H-2). */
  readonly isDiverged: boolean;
  /** This node has lost its state and awaits a snapshot. What it has is older than what it served before (S-12). */
  readonly lacksState: boolean;
  /** Resolves to true when `index` is applied, or to false if the wait ends first. */
  whenApplied(index: LogIndex, wait: AppliedWait): Promise<boolean>;
  readonly state: KvReads;
  status(): NodeStatus;
  /** The host:port of the leader's gRPC listener, if known. */
  readonly leaderAddress: string | undefined;
}
