/** Live lists: the first page of a range, as it changes. */
import type { DatabaseNumber, LogIndex } from '../../base/brand.ts';
import type { ListedEntry } from '../../storage/index.ts';
import type { Receiver, Source, WatchParams } from './watch.ts';

export type ListQuery = {
  readonly database: DatabaseNumber;
  /** Inclusive. */
  readonly start: Uint8Array;
  /** Exclusive. */
  readonly end: Uint8Array;
  readonly reverse: boolean;
  /** Infinity: the whole range, which must fit in a page. */
  readonly limit: number;
};

/** What a list of the query returns at one applied index. */
export type LivePage = {
  /** With the database's offset. */
  readonly appliedIndex: LogIndex;
  readonly entries: readonly ListedEntry[];
  /** Equal for equal entries, on every node. */
  readonly digest: string;
};

/** `building`: there is no page until the index is ready. */
export type ListUpdate = LivePage | 'building';

export type LiveListParams = Pick<WatchParams, 'checkAccess'> & {
  readonly query: ListQuery;
  readonly user: string | undefined;
  /** Throws if the caller may not list the range. Called in the turn that opens each view, so it sees the same indexes. */
  readonly checkRange?: (() => void) | undefined;
};

export interface ListsPort {
  /**
   * Delivers the current page, then a newer page whenever the entries differ. Equal lists may share a page object.
   *
   * Fails like `WatchPort.watch`. Also ends with the error of a list, or with `AnswerTooLargeError`.
   */
  watch(params: LiveListParams, receiver: Receiver<ListUpdate>): Source;
}
