/**
 * Tracks which pages of live lists have changed.
 *
 * A page depends on the records that its scan passed: entries, or in an index pointers. A full page ends at its last
 * record, so writes beyond that record change nothing. Entries are applied during the scan, before that end is known, so
 * the page remembers the write that is nearest to its start.
 *
 * A page reports one change, and is then forgotten. So a busy list costs apply once for each read, not for each write.
 */
import type { Slot } from '../../../base/brand.ts';
import type { Executor } from '../executor.ts';
import type { StoredIndex } from '../indexes/index-record.ts';
import { currentPointersOf, pointerKeyOfName } from '../indexes/pointers.ts';
import { isUserDataKey, userDataPrefix, type KeyText } from '../model/keyspace.ts';
import { contains, intersection } from '../ranges/tombstone.ts';
import type { ListedEntry, Span } from '../scan/range-scan.ts';
import { spanOf, type KeyRange } from '../read/reader.ts';
import { SpanTree } from './span-tree.ts';

export interface PageWatch {
  /** Takes the result of the scan. `isFull`: the scan stopped at its limit. */
  onRead(entries: readonly ListedEntry[], isFull: boolean): void;
  /** Safe to call twice. */
  close(): void;
}

type State = Pick<Executor, 'indexes' | 'find'>;

export class WatchedPages {
  readonly #pages = new SpanTree<WatchedPage>();

  get size(): number {
    return this.#pages.size;
  }

  /**
   * Call in the turn that opens the scan's view. `index` is the ready index that the scan
   * reads. Apply calls `onChanged` at most once, so it must be fast and must not throw.
   */
  watch(
    range: KeyRange,
    slot: Slot,
    index: StoredIndex | undefined,
    onChanged: () => void,
  ): PageWatch {
    return new WatchedPage(this.#pages, range, slot, index, onChanged);
  }

  /** Call when the entry's writes can be read. */
  onApplied(keys: readonly KeyText[], state: State): void {
    for (const key of keys) {
      if (this.#pages.size === 0) return;
      this.#onWritten(key);
      if (!isUserDataKey(key)) continue;
      for (const index of state.indexes.set.ofKey(key)) {
        if (!contains(index.entries, key) || this.#findIn(index.pointers, 1).length === 0) continue;
        for (const pointer of currentPointersOf(index, key, state)) this.#onWritten(pointer);
      }
    }
  }

  onRangeDeleted(span: Span, { indexes }: State): void {
    for (const page of this.#findIn(span)) page.onRangeDeleted(span);
    // A range deletion leaves the pointers of its entries in place.
    for (const { entries, pointers } of indexes.set.ofKey(span.start)) {
      if (intersection(span, entries) === undefined) continue;
      for (const page of this.#findIn(pointers)) page.onRangeDeleted(span);
    }
  }

  /** Call when an index is dropped, or its build ends. */
  onIndexChanged({ names, pointers }: StoredIndex): void {
    for (const page of [...this.#findIn(names), ...this.#findIn(pointers)]) page.change();
  }

  /** Changes every page, because a snapshot replaced the state. */
  onReplaced(): void {
    for (const page of this.#pages.items) page.change();
  }

  #onWritten(key: KeyText): void {
    for (const page of this.#pages.find(key, key)) page.onWritten(key);
  }

  #findIn({ start, end }: Span, countMax?: number): readonly WatchedPage[] {
    return this.#pages.find(start, end, countMax);
  }
}

class WatchedPage implements PageWatch {
  readonly #pages: SpanTree<WatchedPage>;
  readonly #range: KeyRange;
  readonly #slot: Slot;
  readonly #index: StoredIndex | undefined;
  /** The records that the scan may pass. */
  readonly #scanned: Span;
  /** Undefined once it is closed. */
  #onChanged: (() => void) | undefined;
  #nearestWrite: KeyText | undefined = undefined;
  /** From the lowest storage key of its entries to the highest. Undefined during the scan. */
  #members: Span | undefined = undefined;

  constructor(
    pages: SpanTree<WatchedPage>,
    range: KeyRange,
    slot: Slot,
    index: StoredIndex | undefined,
    onChanged: () => void,
  ) {
    this.#pages = pages;
    this.#range = range;
    this.#slot = slot;
    this.#index = index;
    this.#onChanged = onChanged;
    const { start, end } = spanOf(range, slot);
    this.#scanned = { start: this.#recordKeyOf(start), end: this.#recordKeyOf(end) };
    pages.set(this, this.#scanned);
  }

  onRead(entries: readonly ListedEntry[], isFull: boolean): void {
    if (this.#onChanged === undefined) return;
    const prefix = userDataPrefix(this.#slot);
    const keys = entries.map(({ key, primaryKey }) => prefix + (primaryKey ?? key)).toSorted();
    this.#members = { start: keys[0] ?? '', end: `${keys.at(-1) ?? ''}\0` };
    let { start, end } = this.#scanned;
    if (isFull) {
      const last = this.#recordKeyOf(prefix + (entries.at(-1)?.key ?? ''));
      if (this.#range.reverse) start = last;
      else end = `${last}\0`;
    }
    const written = this.#nearestWrite;
    if (written !== undefined && contains({ start, end }, written)) this.change();
    else this.#pages.set(this, { start, end });
  }

  onWritten(key: KeyText): void {
    const nearest = this.#nearestWrite ?? key;
    if (this.#members !== undefined) this.change();
    else if (this.#range.reverse ? key >= nearest : key <= nearest) this.#nearestWrite = key;
  }

  onRangeDeleted(span: Span): void {
    if (intersection(span, this.#members ?? span) !== undefined) this.change();
  }

  change(): void {
    this.#onChanged?.();
    this.close();
  }

  close(): void {
    this.#onChanged = undefined;
    this.#pages.delete(this);
  }

  #recordKeyOf(key: KeyText): KeyText {
    return this.#index === undefined ? key : pointerKeyOfName(this.#index, key);
  }
}
