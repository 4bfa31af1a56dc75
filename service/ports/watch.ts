/** Watches: consistent snapshots of a set of keys, as they change. */
import type { DatabaseNumber, LogIndex } from '../../base/brand.ts';
import type { StoredEntry } from '../../storage/index.ts';

/** All watched keys at one applied index, in request order. */
export type WatchedState = {
  /** With the database's offset. */
  readonly appliedIndex: LogIndex;
  readonly entries: readonly (StoredEntry | undefined)[];
};

export type WatchParams = {
  readonly database: DatabaseNumber;
  /** Whose shares and rate it uses (U-4). Undefined: the backend's. */
  readonly user: string | undefined;
  readonly keys: readonly Uint8Array[];
  /** The minimum interval between states. Defaults to 0. */
  readonly gapMs?: number;
  /**
   * Throws a `KvorumError`, which ends the watch, if the caller has lost access. Called before the first state and
   * after each change of tokens or databases.
   */
  readonly checkAccess?: () => void;
};

/** A pull-based stream: it delivers one item per request. */
export interface Source {
  /** Requests one call of the receiver. Must not be called again before that call. */
  pull(): void;
  /** Releases the source's resources; the receiver is not called again. Idempotent. */
  close(): void;
}

/** Receives a source's items. It may request the next one, or close the source, from within a callback. */
export interface Receiver<Item> {
  onNext(item: Item): void;
  /** The source has ended and is closed. Without an error, either it is exhausted or the node is stopping. */
  onEnd(error?: unknown): void;
}

export interface WatchPort {
  /**
   * Delivers the current state, then a new one whenever a watched key was written or has expired, with increasing
   * indexes. A slow reader gets only the latest state, so it uses constant memory. Watches of the same keys may share a
   * state object.
   *
   * Throws `OverloadedError` if the database is at its share of watches. Ends with `DivergedError` if this node has diverged, with
   * `DatabaseMovingError` if its group does not own the database, or with the error that `checkAccess` throws.
   */
  watch(params: WatchParams, receiver: Receiver<WatchedState>): Source;
}
