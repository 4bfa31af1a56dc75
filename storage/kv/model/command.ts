/**
 * The commands that log entries carry, and their results. Anything nondeterministic (time, randomness, identity) is
 * fixed in the command before it is proposed (N-1).
 */
import type {
  AtomicResult,
  Check,
  Enqueue,
  LoadCommand,
  Mutation,
  Predecessor,
  SessionRequest,
} from '../../../api/model/index.ts';
import type { DatabaseNumber, Term } from '../../../base/brand.ts';
import type { RecordBackupCommand, SetBackupCommand } from './backup.ts';
import type { BlobCommand, BlobResult, RemoveBlobsCommand } from './blob.ts';
import type { AdvanceIndexCommand, IndexCommand, IndexResult } from './index-command.ts';
import type { KeyText } from './keyspace.ts';
import type { CatalogCommand, CatalogResult, ClearDatabaseCommand } from './catalog-command.ts';
import type { InternalQueueCommand, QueueCommand, QueueResult } from './queue-command.ts';
import type { Origin } from './origin.ts';
import type { EnqueueTicksCommand, ScheduleCommand, ScheduleResult } from './schedule.ts';
import type { RecordSizeCommand, UsageCommand } from './usage-command.ts';

/** What a range of encoded keys must contain. */
export type CheckedRange = {
  readonly start: Uint8Array;
  /** Exclusive. */
  readonly end: Uint8Array;
  /** The number and the digest of the expected entries. With an empty digest, only their number matters. */
  readonly count: number;
  readonly digest: Uint8Array;
  /** With an empty digest: more entries pass too. */
  readonly atLeast?: boolean | undefined;
  /** In place of the entries: no commit after this versionstamp has written a key of the mutations. */
  readonly untouchedSince?: Uint8Array | undefined;
  /** The verdict, which only the leader sets: the check passes if log time is below this. */
  readonly passesUntil: number;
};

/** A range check has an empty key. */
export type CommandCheck = Check & { readonly range?: CheckedRange };

export type AtomicCommand = {
  readonly kind: 'atomic';
  /** 0 is the default database. */
  readonly database: DatabaseNumber;
  readonly checks: readonly CommandCheck[];
  readonly mutations: readonly Mutation[];
  /** Executed in order after the mutations. At most 65,536. */
  readonly enqueues?: readonly Enqueue[] | undefined;
  /**
   * Deliveries (see `encodeDelivery`) to acknowledge with the commit. A stale one causes a conflict, like a failed
   * check.
   */
  readonly acknowledgements?: readonly Uint8Array[] | undefined;
  /** The result includes the new value of each sum, min and max. */
  readonly returnsValues?: true | undefined;
  /**
   * Each mutation is a separate commit (see `versionstampsUpTo`), and the result has the last versionstamp. Allows only
   * deletes and sets without expiry, on distinct keys, and no checks or messages.
   */
  readonly areSeparate?: true | undefined;
  /** The caller understands `refusals`. Otherwise one separate commit that an index refuses fails them all. */
  readonly isPartial?: true | undefined;
  /** The database's versionstamps first jump above this index, the highest in an import's source (N-10). */
  readonly importedIndex?: number | undefined;
  /** If present, the command executes at most once, however often it is proposed. */
  readonly session?: SessionRequest | undefined;
  /** The same without a session. */
  readonly idempotency?: Idempotency | undefined;
  /** The command is refused unless these commits have been executed. Not empty. */
  readonly after?: readonly Predecessor[] | undefined;
  readonly origin?: Origin | undefined;
};

/** `deadlineMs` is the log time from which the command is no longer executed, or 0 for none. */
export type Idempotency = {
  readonly key: Uint8Array;
  readonly deadlineMs: number;
  /** See `callerOf`. Absent before cluster version 5. */
  readonly caller?: string;
};

/** An empty `record` deletes. */
export type SetImportRecordCommand = {
  readonly kind: 'setImportRecord';
  readonly database: DatabaseNumber;
  readonly id: string;
  readonly record: Uint8Array;
  readonly origin?: Origin;
};

export type ClientCommand =
  | AtomicCommand
  | {
      readonly kind: 'openSession';
      readonly ttlMs: number;
      /** The only database that the session may write to; absent for the default. */
      readonly database?: DatabaseNumber;
      readonly origin?: Origin;
    }
  | {
      readonly kind: 'closeSession';
      readonly session: number;
      /** The session's database. */
      readonly database?: DatabaseNumber;
      readonly origin?: Origin;
    }
  | SetBackupCommand
  | SetImportRecordCommand
  | QueueCommand
  | ScheduleCommand
  | IndexCommand
  | BlobCommand
  | UsageCommand
  | (LoadCommand & { readonly origin?: Origin })
  | CatalogCommand;

/** Proposed by the leader of `term`; ignored in an entry of another term. */
export type InternalCommand =
  | ({
      readonly term: Term;
      /** Never forwarded. */
      readonly origin?: never;
    } & (
      | { readonly kind: 'sweepSessions' }
      /** Expiry index keys that appeared due, without their first byte. */
      | { readonly kind: 'expireEntries'; readonly indexKeys: readonly Uint8Array[] }
      | InternalQueueCommand
    ))
  | ClearDatabaseCommand
  | ReclaimRangesCommand
  | RecordBackupCommand
  | RemoveBlobsCommand
  | EnqueueTicksCommand
  | AdvanceIndexCommand
  | RecordSizeCommand
  | ChangeGroupsCommand
  | RaiseClusterVersionCommand;

export type Command = ClientCommand | InternalCommand;

/** When a client may propose a command or mutation. */
export type Admission = {
  /** If true, it is refused while disks are nearly full. Whatever frees space, settles or revokes must stay possible. */
  readonly storesMore: boolean;
};

/**
 * Why a session's request was not executed:
 * - `expired`: the session does not exist.
 * - `stale`: the client already acknowledged this sequence number.
 * - `reused`: a different request had this sequence number.
 * - `ahead`: the sequence number is too far beyond the acknowledged one.
 * - `replaced`: the request was committed before a replacement of the data. Also for an idempotency key.
 */
export type SessionRefusal = 'expired' | 'stale' | 'reused' | 'ahead' | 'replaced';

/** Identical on every node. */
export type CommandResult =
  | AtomicResult
  | { readonly kind: 'sessionOpened'; readonly session: number }
  | { readonly kind: 'sessionClosed' }
  | { readonly kind: 'backupSet' }
  | { readonly kind: 'importRecordSet' }
  | { readonly kind: 'sessionRefused'; readonly reason: SessionRefusal }
  | { readonly kind: 'keyReused' }
  /** Not executed: another group owns what it changes (Z-1). */
  | { readonly kind: 'notOwner' }
  | { readonly kind: 'outOfWindow'; readonly nowMs: number }
  | { readonly kind: 'sessionsSwept'; readonly count: number }
  | { readonly kind: 'entriesExpired'; readonly count: number }
  | QueueResult
  | ScheduleResult
  | IndexResult
  | BlobResult
  | CatalogResult;

/** A leader's wall clock and a random 32-bit number, which decide how far versionstamps jump (N-10). */
export type ClockReading = { readonly clockMs: number; readonly random: number };

/** The outcome of applying one log entry. `result` is absent for entries without a command. */
export type Applied = { readonly result?: CommandResult; readonly origin?: Origin };

/** Proposed by the leader of `term`; ignored in an entry of another term. */
export type RaiseClusterVersionCommand = {
  readonly kind: 'raiseClusterVersion';
  readonly term: Term;
  readonly version: number;
  /** Absent in a cluster's first term, which needs no jump. */
  readonly reading?: ClockReading | undefined;
  /** Never forwarded. */
  readonly origin?: never;
};

/** Proposed by the leader of `term`; ignored in an entry of another term. */
export type ReclaimRangesCommand = {
  readonly kind: 'reclaimRanges';
  readonly term: Term;
  readonly steps: readonly ReclaimStep[];
  /** Never forwarded. */
  readonly origin?: never;
};

/** `keys` are all the storage keys in [from, next) that the tombstone with this versionstamp (in hex) hides. */
export type ReclaimStep = {
  readonly versionstamp: string;
  readonly from: KeyText;
  readonly next: KeyText;
  readonly keys: readonly KeyText[];
};

/** Proposed by the leader of `term`; ignored in an entry of another term. It has a `catalog` result. */
type ChangeGroupsCommand = {
  readonly kind: 'changeGroups';
  readonly term: Term;
  /** A `GroupChange` of protos/groups.proto. */
  readonly change: Uint8Array;
  /** Never forwarded. */
  readonly origin?: never;
};
