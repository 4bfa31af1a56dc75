/** One range of a commit on the leader, from the start of its scan until its verdict. */
import { indexOfSpan } from '../indexes/index-reads.ts';
import type { StoredIndex } from '../indexes/index-record.ts';
import { pointerKeyOfName } from '../indexes/pointers.ts';
import type { Executor } from '../executor.ts';
import type { CheckedRange } from '../model/command.ts';
import { textOfBytes, userDataPrefix, type KeyText } from '../model/keyspace.ts';
import { intersection } from '../ranges/tombstone.ts';
import type { Span } from '../read/range-scan.ts';
import type { ReadView } from '../read/reader.ts';
import { partitionPoint } from '../search.ts';
import { matchRange } from './checked-range.ts';
import { pointersOf, type PossibleWrite } from './possible-writes.ts';

/** The range deletions that are remembered during a scan. A further one fails the check. */
const deletionsMax = 4096;

export class TrackedRange {
  readonly slot: number;
  readonly index: StoredIndex | undefined;
  readonly #database: number;
  readonly #range: CheckedRange;
  readonly #state: Pick<Executor, 'catalog' | 'indexes'>;
  readonly #replacedAt: number;
  /** The range as storage keys. */
  readonly #named: Span;
  /** The records that a list scans: pointers in an index, and otherwise entries. */
  readonly #scanned: Span;
  /** The sorted storage keys of the entries, once the scan has matched. */
  #members: readonly KeyText[] | undefined;
  readonly #deletions: Span[] = [];
  #expiresAt = 0;
  #isChanged: boolean;

  constructor(database: number, range: CheckedRange, state: Pick<Executor, 'catalog' | 'indexes'>) {
    const { catalog, indexes } = state;
    this.#database = database;
    this.#range = range;
    this.#state = state;
    this.slot = catalog.slots.of(database);
    this.#replacedAt = catalog.slots.replacedAt(database);
    this.#isChanged = !catalog.isLive(database) || !catalog.directory.serves(database);
    const prefix = userDataPrefix(this.slot);
    const [start, end] = [prefix + textOfBytes(range.start), prefix + textOfBytes(range.end)];
    this.#named = { start, end };
    const index = indexOfSpan(indexes.set, this.#named);
    this.index = index;
    this.#scanned =
      index === undefined
        ? this.#named
        : { start: pointerKeyOfName(index, start), end: pointerKeyOfName(index, end) };
  }

  /** The verdict for the applied state; see `CheckedRange`. */
  get passesUntil(): number {
    const { catalog, indexes } = this.#state;
    const isSameData =
      catalog.slots.of(this.#database) === this.slot &&
      catalog.slots.replacedAt(this.#database) === this.#replacedAt &&
      indexOfSpan(indexes.set, this.#named)?.id === this.index?.id;
    return isSameData && !this.#isChanged ? this.#expiresAt : 0;
  }

  /** The view must be of the state in which the tracking began. Throws `ViewEndedError`. */
  async scan(view: ReadView): Promise<void> {
    if (this.#isChanged) return;
    const matched = await matchRange(view, this.#database, this.#range);
    if (matched === undefined) return;
    const prefix = userDataPrefix(this.slot);
    this.#expiresAt = matched.expiresAt;
    this.#members = matched.primaryKeys.map((key) => prefix + key).toSorted();
    for (const span of this.#deletions.splice(0)) this.onRangeDeleted(span);
  }

  /** Takes the sorted keys of the entries that a log entry wrote, and of their old and new pointers. */
  onWritten(keys: readonly KeyText[]): void {
    this.#isChanged ||= hasKeyIn(keys, this.#scanned);
  }

  onRangeDeleted(span: Span): void {
    if (intersection(span, this.index?.entries ?? this.#named) === undefined) return;
    if (this.#members !== undefined) this.#isChanged ||= hasKeyIn(this.#members, span);
    else if (this.#deletions.length < deletionsMax) this.#deletions.push(span);
    else this.#isChanged = true;
  }

  /** Call after a scan that matched. */
  mayBeChangedBy(write: PossibleWrite): boolean {
    if (hasKeyIn(this.#members ?? [], write)) return true;
    if (write.stores === 'nothing') return false;
    const added = this.index === undefined ? [write] : pointersOf(write, this.index);
    return added.some((span) => intersection(span, this.#scanned) !== undefined);
  }
}

function hasKeyIn(sorted: readonly KeyText[], { start, end }: Span): boolean {
  const first = sorted[partitionPoint(sorted, (key) => key >= start)];
  return first !== undefined && first < end;
}
