/** One range of a commit on the leader, from the start of its scan until its verdict. */
import type { DatabaseNumber, Slot } from '../../../base/brand.ts';
import { indexOfSpan } from '../indexes/index-reads.ts';
import type { StoredIndex } from '../indexes/index-record.ts';
import { currentPointersOf } from '../indexes/pointers.ts';
import type { Executor } from '../executor.ts';
import type { CheckedRange } from '../model/command.ts';
import { userDataPrefix, type KeyText } from '../model/keyspace.ts';
import { recordExpiresAt } from '../model/record.ts';
import { contains, intersection } from '../ranges/tombstone.ts';
import type { Span } from '../scan/range-scan.ts';
import type { ReadView } from '../read/reader.ts';
import { partitionPoint } from '../search.ts';
import { isCountCheck, matchRange } from '../model/checked-range.ts';
import type { PossibleWrite } from './possible-writes.ts';
import type { ScannedSpan } from '../indexes/index-reads.ts';
import { mayStoreIn, scannedSpanOf } from './scanned-span.ts';

/** The changes that are remembered during a scan. A further one fails the check. */
const deferredMax = 4096;

type State = Pick<Executor, 'catalog' | 'indexes' | 'find' | 'findVisible'>;

/** A check that the leader follows until its verdict. */
export interface TrackedCheck {
  readonly slot: Slot;
  readonly index: StoredIndex | undefined;
  /** The verdict for the applied state; see `CheckedRange`. */
  readonly passesUntil: number;
  /** The view must be of the state in which the tracking began. Throws `ViewEndedError`. */
  scan(view: ReadView): Promise<void>;
  /** Takes the sorted keys of the entries that a log entry wrote, and of their old and new pointers. */
  onWritten(keys: readonly KeyText[]): void;
  onRangeDeleted(span: Span): void;
  /** Call after a scan that matched. */
  mayBeChangedBy(write: PossibleWrite): boolean;
}

export class TrackedRange implements TrackedCheck {
  readonly slot: Slot;
  readonly index: StoredIndex | undefined;
  readonly #database: DatabaseNumber;
  readonly #range: CheckedRange;
  readonly #state: State;
  readonly #replacedAt: number;
  readonly #span: ScannedSpan;
  /** The sorted storage keys of the entries, once the scan has matched. An index may have an entry several times. */
  #members: readonly KeyText[] | undefined;
  /** Until then, the tests of whether the changes since the scan's start affect the members. */
  readonly #deferred: ((members: readonly KeyText[]) => boolean)[] = [];
  #expiresAt = Number.MAX_SAFE_INTEGER;
  #isChanged: boolean;

  constructor(database: DatabaseNumber, range: CheckedRange, state: State) {
    const { catalog } = state;
    this.#database = database;
    this.#range = range;
    this.#state = state;
    this.slot = catalog.slots.of(database);
    this.#replacedAt = catalog.slots.replacedAt(database);
    this.#isChanged = !catalog.isLive(database) || !catalog.directory.serves(database);
    this.#span = scannedSpanOf(this.slot, range, state);
    this.index = this.#span.index;
  }

  get passesUntil(): number {
    const { catalog, indexes } = this.#state;
    const isSameData =
      catalog.slots.of(this.#database) === this.slot &&
      catalog.slots.replacedAt(this.#database) === this.#replacedAt &&
      indexOfSpan(indexes.set, this.#span.named)?.id === this.index?.id;
    return isSameData && this.#members !== undefined && !this.#isChanged ? this.#expiresAt : 0;
  }

  async scan(view: ReadView): Promise<void> {
    if (this.#isChanged) return;
    const matched = await matchRange(view, this.#database, this.#range);
    if (matched === undefined) return;
    const prefix = userDataPrefix(this.slot);
    this.#expiresAt = Math.min(this.#expiresAt, matched.expiresAt);
    this.#members = matched.primaryKeys.map((key) => prefix + key).toSorted();
    for (const affects of this.#deferred.splice(0)) this.#examine(affects);
  }

  onWritten(keys: readonly KeyText[]): void {
    if (this.#isChanged || !hasKeyIn(keys, this.#span.scanned)) return;
    if (!isCountCheck(this.#range)) {
      this.#isChanged = true;
      return;
    }
    const entries = this.index?.entries ?? this.#span.named;
    for (const key of keys) if (contains(entries, key)) this.#recount(key);
  }

  onRangeDeleted(span: Span): void {
    if (intersection(span, this.index?.entries ?? this.#span.named) !== undefined)
      this.#examine((members) => hasKeyIn(members, span));
  }

  mayBeChangedBy(write: PossibleWrite): boolean {
    const isUpdate = write.isLasting === true && this.index === undefined;
    if (hasKeyIn(this.#members ?? [], write)) return !(isUpdate && isCountCheck(this.#range));
    return this.#range.atLeast !== true && mayStoreIn(this.#span, write);
  }

  /** A count survives a write that leaves the entry in the range as often as it was. */
  #recount(key: KeyText): void {
    const { index, scanned } = this.#span;
    // A record that has expired already counts too, and then fails the verdict by its time.
    const record = this.#state.findVisible(key);
    const listedAs = index === undefined ? [key] : currentPointersOf(index, key, this.#state);
    const after = record === undefined ? 0 : listedAs.filter((at) => contains(scanned, at)).length;
    if (record !== undefined && after > 0)
      this.#expiresAt = Math.min(this.#expiresAt, recordExpiresAt(record) ?? Infinity);
    this.#examine((members) => {
      const before =
        partitionPoint(members, (each) => each > key) -
        partitionPoint(members, (each) => each >= key);
      return this.#range.atLeast === true ? after < before : after !== before;
    });
  }

  #examine(affects: (members: readonly KeyText[]) => boolean): void {
    if (this.#members !== undefined) this.#isChanged ||= affects(this.#members);
    else if (this.#deferred.length < deferredMax) this.#deferred.push(affects);
    else this.#isChanged = true;
  }
}

export function hasKeyIn(sorted: readonly KeyText[], { start, end }: Span): boolean {
  const first = sorted[partitionPoint(sorted, (key) => key >= start)];
  return first !== undefined && first < end;
}
