/** The interfaces that a Raft node depends on. storage/ and rpc/ implement them; tests and the simulator fake them. */
import type { HashMismatch } from '../base/node-state.ts';
import type { LogIndex, NodeId, Term } from '../base/brand.ts';
import type { LogReader } from './core/log-reader.ts';
import type { IndexedMembership } from './core/membership/membership.ts';
import type { Envelope } from './core/message.ts';
import type { LogWrite } from './core/ready.ts';
import type { Entry, EntryId, HardState, Membership } from './core/types.ts';

/** What the log store recovered when it was opened. */
export type StoredState = {
  /** Absent on a store that was never written. */
  readonly hardState: HardState | undefined;
  /** Every stored configuration entry, oldest first. */
  readonly memberships: readonly { readonly index: LogIndex; readonly membership: Membership }[];
};

/** The replicated log on disk. */
export interface LogStore extends LogReader {
  readonly stored: StoredState;
  /**
   * Resolves when the batch is durable, or merely written unless `mustSync`. Batches become durable in call order. A
   * rejection poisons the store and the node must stop (W-12). The store may keep, but never mutates, the entries'
   * bytes.
   */
  append(write: LogWrite): Promise<void>;
  /** When the log last completed a sync. An append takes several if it begins a segment or follows a compaction. */
  readonly syncedAt?: number;
  /** The log's size on disk. */
  readonly sizeBytes: number;
  /** The size of the stored entries in (after, last]. */
  bytesBetween?(after: LogIndex, last: LogIndex): number;
  /**
   * Durably discards entries up to `to.index`, where `to.membership` is in force, and frees whole segments. Does
   * nothing if `to.index <= base.index`. May overlap appends and reads of later entries. A rejection is fatal.
   */
  compact(to: { readonly index: LogIndex; readonly membership: IndexedMembership }): Promise<void>;
  /**
   * Durably replaces the log with an empty one that starts after `to.last`. Must not overlap an append or a compaction.
   * A rejection is fatal.
   */
  rebase(to: {
    readonly last: EntryId;
    readonly membership: IndexedMembership;
    readonly hardState: HardState;
  }): Promise<void>;
  close(): Promise<void>;
}

/** The deterministic replicated state machine. */
export interface StateMachine<Result> {
  /** The last entry whose effects are visible to reads. */
  readonly lastApplied: LogIndex;
  /**
   * Applies entries in order and returns one result per applied entry. Synchronous and deterministic (N-1); an
   * exception stops the node. May stop after any entry once `mayContinue` returns false, because entries vary widely in
   * cost (K-4). With `mayDefer`, it may also stop before any entry that needs data from a slow disk, and is then full
   * (K-9).
   */
  apply(
    entries: readonly Entry[],
    mayContinue: () => boolean,
    mayDefer: boolean,
  ): readonly Result[];
  /** Shows a full state machine the committed entries, in order. After false, the entry is shown again later. */
  lookAhead?(entry: Entry): boolean;
  /** Returns how long a leader should hold proposals back before it asks again; 0 unless storage is behind (K-11). */
  proposalDelayMs?(): number;
  /** Returns the payload for the first entry of a term that this node leads. */
  termPayload?(): Uint8Array;
  /** True while too many effects are not yet durable, or an entry is deferred; `apply` must then wait. */
  readonly isFull: boolean;
  /** Resolves when `isFull` may have become false. */
  whenDrained(): Promise<void>;
  /**
   * Returns a hash (16 hex digits) of all entries and effects up to `index`, if still known. Without this method,
   * states are not compared (H-1).
   */
  hashAt?(index: LogIndex): string | undefined;
  /** The mismatch recorded by `storeMismatch`, possibly before a restart. */
  readonly mismatch?: HashMismatch | undefined;
  /**
   * Durably records, in the background, that this state diverged, until a snapshot replaces it (H-2). Idempotent. A
   * failure stops the node.
   */
  storeMismatch?(mismatch: HashMismatch): void;
  /** Effects up to this index survive a crash without the log, so compaction stops here (S-3). */
  readonly durableIndex: LogIndex;
  /** Describes the snapshot of files that could be opened in this turn, if any (S-16). */
  findFiles?(): StateFiles | undefined;
  /** Opens that snapshot, or else a view of the state at `lastApplied`, without copying it (S-4). */
  openSnapshot(meta: SnapshotMeta): SnapshotSource;
  /** The snapshots that an earlier process kept (`SnapshotSource.keep`). The caller closes them. */
  readonly keptSnapshots?: readonly SnapshotSource[];
  /** If true, a snapshot that nobody reads is soon closed. */
  readonly isShortOfSpace?: boolean;
  /** Starts receiving, or resumes after a crash or a broken stream (S-5). Discards any other staged snapshot (S-10). */
  receiveSnapshot(meta: SnapshotMeta): Promise<SnapshotSink>;
}

/** `index` is from `durableIndex` to `lastApplied`. The size is approximate. */
export type StateFiles = {
  readonly index: LogIndex;
  readonly sizeBytes: number;
  /** This node's history of changes still begins at a snapshot that it installed. */
  readonly lacksHistory: boolean;
};

export type SnapshotMeta = {
  /** Globally unique: sender, incarnation and counter. Letters, digits and '-'. */
  readonly id: string;
  /** The last included entry. */
  readonly last: EntryId;
  /** In force at `last`, joint or not, with the index of its entry (M-10). */
  readonly membership: IndexedMembership;
  /** The chunks hold the state machine's files instead of its records. */
  readonly isFiles?: boolean;
};

/** Chunks are numbered from 0 without gaps. */
export type SnapshotChunk = {
  readonly number: number;
  readonly bytes: Uint8Array;
  readonly crc: number;
};

/** A snapshot to be sent. Several receivers may read it, each at its own pace. */
export interface SnapshotSource {
  readonly meta: SnapshotMeta;
  /**
   * Returns the same bytes on every call; undefined past the last chunk. Yields to the event loop, in constant memory.
   */
  read(number: number): Promise<SnapshotChunk | undefined>;
  /** The state machine had to drop this view; further reads throw a `KvorumError`. */
  readonly hasEnded: boolean;
  /** Of the live state. While it advances, files are sent more slowly. */
  readonly lastApplied?: (() => LogIndex) | undefined;
  /** A receiver cannot use these files. The source ends, and the next one has records. */
  onRejected?(reason: string): void;
  /** The receiver has all chunks, and has verified a further part. */
  readonly onVerifying?: (() => void) | undefined;
  /** Makes the snapshot outlive this process, until it is closed. Works in the background. Idempotent. */
  keep?(): void;
  close(): void;
}

/** A snapshot that is being received. Calls must not overlap. */
export interface SnapshotSink {
  /** The next chunk number; all earlier chunks are durably staged. */
  readonly next: number;
  /** False once the state machine has discarded the chunks, because no more arrived. */
  readonly isUsable?: boolean;
  /** Does a bounded part of the work of `finish`, after the last chunk. Returns false if no such part is left. */
  verifyMore?(): Promise<boolean>;
  /** Verifies and stages a chunk. A bad one throws a `KvorumError` and leaves the earlier chunks staged. */
  write(chunk: SnapshotChunk): Promise<void>;
  /** Verifies the whole snapshot (S-6) and makes it durable. A bad one throws and is discarded. */
  finish(): Promise<void>;
  /**
   * Atomically and durably replaces the state, after `finish`. `lastApplied` becomes `meta.last.index` and open views
   * end. The caller then rebases the log.
   */
  install(): Promise<void>;
  /** Removes the staged chunks. */
  discard(): Promise<void>;
}

export type SnapshotOutcome =
  /** The peer installed it, or its log already covered it. */
  | { readonly kind: 'installed' }
  /** The peer is fetching a snapshot from another member (S-5, S-13). */
  | { readonly kind: 'deferred' }
  | { readonly kind: 'failed'; readonly reason: string };

export type SnapshotTarget = {
  readonly peer: NodeId;
  readonly term: Term;
  /** The leader's log can continue any snapshot of the peer that includes this entry. */
  readonly minIndex?: LogIndex | undefined;
};

/** Streams snapshots separately from Raft messages, at lower priority. */
export interface SnapshotSender {
  /** Resolves when the peer has installed it or the transfer has failed; never rejects. */
  send(to: SnapshotTarget, source: SnapshotSource, signal: AbortSignal): Promise<SnapshotOutcome>;
}

/** May lose, duplicate, delay and reorder messages, but never alters them. */
export interface Transport {
  /** Never blocks and never throws; a full queue drops the message. */
  send(messages: readonly Envelope[]): void;
}
