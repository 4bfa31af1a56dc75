/**
 * Caches recently listed ranges in one wire encoding, always current with the applied state. Copying an encoded entry
 * is a hundred times cheaper than reading it from LevelDB and encoding it.
 *
 * A write invalidates the page that covers its key. Eviction uses the CLOCK algorithm (Corbató, 1968).
 */
import type { WallMs } from '../../../base/brand.ts';
import type { KeyText } from '../model/keyspace.ts';
import { userDataPrefixBytes } from '../model/keyspace.ts';
import type { ListEncoding } from './list-page.ts';
import { ListPage } from './list-page.ts';
import type { ListedEntry, Span } from '../scan/range-scan.ts';
import { partitionPoint } from '../search.ts';

/** The first entries of a range. If there are fewer than requested, the range has no more. */
export type EncodedList = {
  /** The encoded entries, in order. They share the cache's memory and must not be modified. */
  readonly slices: readonly Uint8Array[];
  readonly bytes: number;
  readonly count: number;
  /** In the form of `ListedEntry.key`; undefined if the list is empty. */
  readonly lastKey: string | undefined;
  /** None of the entries expires earlier. */
  readonly expiresAt: number;
};

export type ListLimit = {
  /** At least 1. */
  readonly countMax: number;
  /** If the encoded entries exceed this, the lookup counts as a miss. */
  readonly bytesMax: number;
};

/** Insertion and removal are linear in the page count, and one log entry may invalidate a thousand pages. */
const pagesMax = 4096;
/** A list that spans more pages is a miss, and is then cached as one page. */
const pagesPerListMax = 32;
/**
 * Lists that are not admitted after a page is evicted or is invalidated unread. Building a page costs about a third of
 * a list, which is wasted when the cache thrashes or ranges are written as often as they are read.
 */
const skipsPerLoss = 15;
const skipsMax = 256;

type Slot = {
  readonly page: ListPage;
  wasRead: boolean;
  /** CLOCK's reference bit. */
  isFresh: boolean;
};

export class ListCache {
  readonly encoding: ListEncoding;
  readonly #bytesMax: number;
  /** Sorted and disjoint. */
  readonly #slots: Slot[] = [];
  #bytes = 0;
  #hand = 0;
  #skipCount = 0;

  constructor(encoding: ListEncoding, bytesMax: number) {
    this.encoding = encoding;
    this.#bytesMax = bytesMax;
  }

  /** Approximate memory; never above the limit. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the first entries of `span` in scan order at log time `now`, or undefined unless all are cached. */
  find(
    span: Span & { readonly reverse: boolean },
    { countMax, bytesMax }: ListLimit,
    now: WallMs,
  ): EncodedList | undefined {
    const { reverse } = span;
    let { start, end } = span;
    const list: ListBuilder = {
      slices: [],
      bytes: 0,
      count: 0,
      lastKey: undefined,
      expiresAt: Infinity,
    };
    const first = reverse ? this.#firstFrom(end) - 1 : this.#firstEndingAfter(start);
    const used: Slot[] = [];
    for (let step = 0; start < end && list.count < countMax; step += 1) {
      const position = reverse ? first - step : first + step;
      const slot = this.#slots[position];
      if (slot === undefined || step === pagesPerListMax) return undefined;
      const { page } = slot;
      if (reverse ? page.end < end : page.start > start) return undefined;
      if (page.expiresAt <= now) {
        this.#drop(position, { isLoss: !slot.wasRead });
        return undefined;
      }
      take(page, { start, end, reverse }, { list, countMax });
      if (list.bytes > bytesMax) return undefined;
      if (reverse) end = page.start;
      else start = page.end;
      used.push(slot);
    }
    for (const slot of used) {
      slot.wasRead = true;
      slot.isFresh = true;
    }
    return list;
  }

  /** Returns true if a missed list should be cached. Call once per miss. */
  admits(): boolean {
    if (this.#skipCount === 0) return true;
    this.#skipCount -= 1;
    return false;
  }

  /**
   * Caches `entries`, the complete current contents of `span`, ascending. Replaces pages inside `span`, but not those
   * that straddle it.
   */
  keep(span: Span, entries: readonly ListedEntry[]): void {
    const first = this.#firstFrom(span.start);
    const pastLast = this.#firstEndingAfter(span.end);
    const endBefore = this.#slots[first - 1]?.page.end ?? span.start;
    const startAfter = this.#slots[pastLast]?.page.start ?? span.end;
    const start = endBefore > span.start ? endBefore : span.start;
    const end = startAfter < span.end ? startAfter : span.end;
    if (start >= end) return;
    const own = entries.slice(positionOf(entries, start), positionOf(entries, end));
    const page = new ListPage({ start, end }, own, this.encoding);
    const slot = { page, wasRead: false, isFresh: true };
    for (const gone of this.#slots.splice(first, pastLast - first, slot)) {
      this.#bytes -= gone.page.bytes;
    }
    this.#bytes += page.bytes;
    this.#evict();
  }

  /** Must be called for every written key. */
  invalidate(key: KeyText): void {
    if (this.#bytes === 0) return;
    const position = this.#firstEndingAfter(key);
    const slot = this.#slots[position];
    if (slot !== undefined && slot.page.start <= key)
      this.#drop(position, { isLoss: !slot.wasRead });
  }

  /** Must be called for every deleted range. */
  invalidateRange({ start, end }: Span): void {
    const first = this.#firstEndingAfter(start);
    for (const { page } of this.#slots.splice(first, this.#firstFrom(end) - first))
      this.#bytes -= page.bytes;
  }

  #firstEndingAfter(key: KeyText): number {
    return partitionPoint(this.#slots, ({ page }) => page.end > key);
  }

  #firstFrom(key: KeyText): number {
    return partitionPoint(this.#slots, ({ page }) => page.start >= key);
  }

  #evict(): void {
    while (this.#bytes > this.#bytesMax || this.#slots.length > pagesMax) {
      const slot = this.#slots[this.#hand];
      if (slot === undefined) this.#hand = 0;
      else if (slot.isFresh) {
        slot.isFresh = false;
        this.#hand += 1;
      } else this.#drop(this.#hand, { isLoss: true });
    }
  }

  #drop(position: number, { isLoss }: { readonly isLoss: boolean }): void {
    this.#bytes -= this.#slots.splice(position, 1)[0]?.page.bytes ?? 0;
    if (isLoss) this.#skipCount = Math.min(skipsMax, this.#skipCount + skipsPerLoss);
  }
}

type ListBuilder = {
  slices: Uint8Array[];
  bytes: number;
  count: number;
  lastKey: string | undefined;
  expiresAt: number;
};

/** Appends the page's entries in a span that starts within the page. */
function take(
  page: ListPage,
  { start, end, reverse }: Span & { readonly reverse: boolean },
  { list, countMax }: { readonly list: ListBuilder; readonly countMax: number },
): void {
  const first = start <= page.start ? 0 : page.positionOf(userKeyOf(start));
  const pastLast = end >= page.end ? page.count : page.positionOf(userKeyOf(end));
  const count = Math.min(pastLast - first, countMax - list.count);
  if (count === 0) return;
  const slices = reverse
    ? Array.from({ length: count }, (_, taken) =>
        page.slice(pastLast - taken - 1, pastLast - taken),
      )
    : [page.slice(first, first + count)];
  for (const slice of slices) {
    list.slices.push(slice);
    list.bytes += slice.length;
  }
  list.count += count;
  list.expiresAt = Math.min(list.expiresAt, page.expiresAt);
  list.lastKey = page.keyAt(reverse ? pastLast - count : first + count - 1);
}

function positionOf(entries: readonly ListedEntry[], key: KeyText): number {
  const userKey = userKeyOf(key);
  return partitionPoint(entries, (entry) => entry.key >= userKey);
}

function userKeyOf(key: KeyText): string {
  return key.slice(userDataPrefixBytes);
}
