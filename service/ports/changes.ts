/**
 * Change streams: the commits in a key range, whole and in order, from any retained versionstamp. Every index here
 * includes the database's offset (Z-6).
 */
import type { LogIndex } from '../../base/brand.ts';
import type { ChangeRange, CommittedChanges } from '../../storage/index.ts';

export type ChangesParams = {
  readonly range: ChangeRange;
  /** Whose shares and rate it uses (U-4). Undefined: the backend's. */
  readonly user: string | undefined;
  /** The stream starts after this commit. Undefined starts at the current applied index. */
  readonly since: LogIndex | undefined;
  /** Instead of `since`: the stream starts with the first commit at or after this log time, or now if there is none. */
  readonly sinceMs?: number | undefined;
  /** The stream ends once it has reached the current applied index. It fails unless `isCaughtUp`. */
  readonly untilNow?: boolean;
  /** The client also has some commits of the entry after `since`. */
  readonly isWithinEntry?: boolean;
  /** The node has applied every write acknowledged before the call, so a later `since` was never issued. */
  readonly isCaughtUp: boolean;
  /** The client understands `deletedRanges`. Otherwise the first commit that has any ends the stream with a resync. */
  readonly rangeDeletes?: boolean;
  readonly signal: AbortSignal;
  readonly checkAccess?: () => void;
};

/** Why the stream cannot continue: the changes have expired, `since` comes from another history, or see `rangeDeletes`. */
export type ResyncReason = 'windowPassed' | 'neverReached' | 'rangeDeleted' | 'replaced';

/** A node can serve a database's commits after `oldest`, up to `newest`. */
export type RetainedChanges = {
  readonly oldest: LogIndex;
  /** Those include every commit from this log time on. 0 if the database has had no others. */
  readonly oldestMs: number;
  readonly newest: LogIndex;
};

export type ChangeStreamEvent =
  /** The remaining commits up to `upTo`. An empty list only reports progress. */
  | {
      readonly kind: 'commits';
      readonly commits: readonly CommittedChanges[];
      readonly upTo: LogIndex;
      /** Only in the first event. */
      readonly retained?: RetainedChanges;
      /** With `untilNow`, in the final event. */
      readonly isLast?: boolean;
    }
  /** The final event. At that moment this node could serve the commits after `oldest`, up to `newest`. */
  | {
      readonly kind: 'resync';
      readonly reason: ResyncReason;
      readonly oldest: LogIndex;
      /** As in `RetainedChanges`; absent for a range deletion. */
      readonly oldestMs?: number;
      readonly newest: LogIndex;
    };

export interface ChangesReader {
  /**
   * Yields the starting position at once, then commits. Ends normally after a resync or the last event, on abort, or when the node stops.
   * Throws the errors of `WatchPort.watch`, and `ChangesOffError`.
   */
  readonly events: AsyncGenerator<ChangeStreamEvent, void, undefined>;
  /** The events consumed so far cover all commits up to this index. Also advances while the range is idle. */
  readonly deliveredUpTo: LogIndex;
}

export interface ChangesPort {
  read(params: ChangesParams): ChangesReader;
}
