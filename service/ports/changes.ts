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

export type ChangeStreamEvent =
  /** The remaining commits up to `upTo`. An empty list only reports progress. */
  | {
      readonly kind: 'commits';
      readonly commits: readonly CommittedChanges[];
      readonly upTo: LogIndex;
    }
  /** The final event. At that moment this node could serve the commits after `oldest`, up to `newest`. */
  | {
      readonly kind: 'resync';
      readonly reason: ResyncReason;
      readonly oldest: LogIndex;
      readonly newest: LogIndex;
    };

export interface ChangesReader {
  /**
   * Yields the starting position at once, then commits. Ends normally after a resync, on abort, or when the node stops.
   * Throws the errors of `WatchPort.watch`, and `ChangesOffError`.
   */
  readonly events: AsyncGenerator<ChangeStreamEvent, void, undefined>;
  /** The events consumed so far cover all commits up to this index. Also advances while the range is idle. */
  readonly deliveredUpTo: LogIndex;
}

export interface ChangesPort {
  read(params: ChangesParams): ChangesReader;
}
