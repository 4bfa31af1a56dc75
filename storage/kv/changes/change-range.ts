/** Filters the change log's commits down to one key range. */
import type { DatabaseNumber, LogIndex, Slot } from '../../../base/brand.ts';
import type { OnChange } from './change-codec.ts';
import type { KeyText } from '../model/keyspace.ts';
import { textOfBytes, userDataPrefix, userDataPrefixBytes } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { intersection } from '../ranges/tombstone.ts';
import { hasEnvelope } from '../record-checksum.ts';

/** A range of encoded keys in one database. */
export type ChangeRange = {
  readonly database: DatabaseNumber;
  /** Inclusive. */
  readonly start: Uint8Array;
  /** Exclusive. */
  readonly end: Uint8Array;
};

/** A range of encoded keys in one slot. */
export type SlotRange = Omit<ChangeRange, 'database'> & { readonly slot: Slot };

/** The state of a key after a commit. */
type ChangedEntry = {
  /** The encoded key as latin1 text. */
  readonly key: string;
  /** Undefined if the key was deleted. */
  readonly record: RecordText | undefined;
  /** The deletion was an expiration. */
  readonly isExpired: boolean;
};

/** One commit's changes within a range, sorted by key, each key once. There are none only beside `deletedRanges`. */
export type CommittedChanges = {
  readonly index: LogIndex;
  /** As for `versionstampWithin`; absent for the last commit of its entry. */
  readonly order?: number;
  /** The log time of its entry. Undefined if the entry was applied below cluster version 7. */
  readonly timeMs?: number | undefined;
  readonly changes: readonly ChangedEntry[];
  /** Encoded keys as latin1 text, clipped to the range; absent if there are none. They apply before `changes`. */
  readonly deletedRanges?: readonly KeyTextRange[];
};

/** The storage keys in [start, end). */
export type KeyTextRange = { readonly start: KeyText; readonly end: KeyText };

export function storageRange({ start, end }: ChangeRange | SlotRange, slot: Slot): KeyTextRange {
  const prefix = userDataPrefix(slot);
  return { start: prefix + textOfBytes(start), end: prefix + textOfBytes(end) };
}

type CollectedCommit = Pick<CommittedChanges, 'index' | 'order' | 'timeMs'> & {
  readonly changes: ChangedEntry[];
  deletedRanges?: KeyTextRange[];
};

/** Returns the record for a stub, unless it is lost. */
type Resolve = (index: LogIndex, key: KeyText, stub: string) => RecordText | undefined;

/** Collects the commits in one range. Call `enter` for each entry in log order, then `onChange` for its changes. */
export class RangeCommits {
  /** The last entry with a lost value. If there is one, the commits are wrong. */
  lostAt: LogIndex | undefined;
  readonly #range: KeyTextRange;
  readonly #resolve: Resolve | undefined;
  readonly #commits: CollectedCommit[] = [];
  #entered: CollectedCommit | undefined;
  #characters = 0;

  constructor(range: SlotRange, resolve?: Resolve) {
    this.#resolve = resolve;
    this.#range = storageRange(range, range.slot);
  }

  /** Total length of the collected keys and records. */
  get characters(): number {
    return this.#characters;
  }

  enter(index: LogIndex, timeMs?: number): void {
    this.#entered = { index, timeMs, changes: [] };
  }

  readonly onChange: OnChange = (key, logged, isExpired, order) => {
    const { start, end } = this.#range;
    const entered = this.#entered;
    if (entered === undefined || key < start || key >= end) return;
    let record = logged;
    if (logged !== undefined && hasEnvelope(logged)) {
      record = this.#resolve?.(entered.index, key, logged);
      if (record === undefined) this.lostAt = entered.index;
    }
    const commit: CollectedCommit =
      order === 0 ? entered : { index: entered.index, order, timeMs: entered.timeMs, changes: [] };
    if (this.#commits.at(-1) !== commit) this.#commits.push(commit);
    commit.changes.push({ key: key.slice(userDataPrefixBytes), record, isExpired });
    this.#characters += key.length + (record?.length ?? 0);
  };

  readonly onRange = (deleted: KeyTextRange): void => {
    const commit = this.#entered;
    const part = intersection(deleted, this.#range);
    if (commit === undefined || part === undefined) return;
    if (this.#commits.at(-1) !== commit) this.#commits.push(commit);
    const [start, end] = [
      part.start.slice(userDataPrefixBytes),
      part.end.slice(userDataPrefixBytes),
    ];
    (commit.deletedRanges ??= []).push({ start, end });
    this.#characters += part.start.length + part.end.length;
  };

  /** Must be called once, at the end. */
  finish(): readonly CommittedChanges[] {
    for (const { changes } of this.#commits) {
      if (changes.length > 1) changes.sort((a, b) => (a.key < b.key ? -1 : 1));
    }
    return this.#commits;
  }
}
