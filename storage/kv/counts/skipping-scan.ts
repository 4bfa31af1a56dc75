/** A count's scan, which skips the spans whose number of records is known, and adds the spans that it reads (D-11). */
import { lowerBound } from '../../../base/lower-bound.ts';
import { nameOfPointer, type ScannedSpan } from '../indexes/index-reads.ts';
import { userDataPrefixBytes, type KeyText } from '../model/keyspace.ts';
import type { ListedEntry, RangeScan, ScanLimit } from '../scan/range-scan.ts';
import { findDeadKeys, type CountedView } from './dead-keys.ts';
import type { Part, SpanCounts } from './span-counts.ts';

type Deps = {
  readonly view: CountedView;
  readonly viewIndex: number;
  readonly counts: SpanCounts;
  /** Opens a scan that checks every entry of the range. */
  readonly openPlain: () => RangeScan;
};

export class SkippingScan implements RangeScan {
  readonly #range: ScannedSpan;
  readonly #deps: Deps;
  /** The parts that are left, the current part last. */
  readonly #parts: Part[];
  /** Set if the spans are of no use for this count. */
  #plain: RangeScan | undefined;
  #dead: ReadonlySet<KeyText> | undefined;
  #sortedDead: readonly KeyText[] = [];
  #partScan: RangeScan | undefined;
  /** The records of the current part that are in no span yet. */
  #unreported = 0;
  #entriesLeft: number;

  /** The range must not be empty, and its index must be ready. */
  constructor(range: ScannedSpan, limit: number, deps: Deps) {
    this.#range = range;
    this.#entriesLeft = limit;
    this.#deps = deps;
    this.#parts = deps.counts.plan(range.scanned, deps.viewIndex).toReversed();
  }

  async next(limit: ScanLimit, requeue?: () => Promise<void>): Promise<readonly ListedEntry[]> {
    if (this.#plain === undefined && this.#dead === undefined) {
      const first = await this.#begin(limit, requeue);
      if (first !== undefined) return first;
    }
    return await (this.#plain?.next(limit, requeue) ?? this.#readParts(limit));
  }

  async close(): Promise<void> {
    this.#releaseParts();
    await (this.#plain ?? this.#partScan)?.close();
  }

  /** Chooses how to count. A small range needs neither spans nor a search for dead keys, so its first page is returned. */
  async #begin(
    limit: ScanLimit,
    requeue?: () => Promise<void>,
  ): Promise<readonly ListedEntry[] | undefined> {
    const { view, counts, openPlain } = this.#deps;
    if (this.#parts.every(({ count }) => count === undefined)) {
      this.#plain = openPlain();
      const first = await this.#plain.next(limit, requeue);
      if (first.length < counts.spanRecords && 2 * bytesOf(first) < limit.bytesMax) return first;
      await this.#plain.close();
    }
    this.#dead = await findDeadKeys(view, this.#range);
    this.#sortedDead = [...(this.#dead ?? [])].toSorted();
    this.#plain = this.#dead === undefined ? openPlain() : undefined;
    return undefined;
  }

  /** A full page ends with a live entry, so that its key can be a cursor. */
  async #readParts({ countMax, bytesMax }: ScanLimit): Promise<readonly ListedEntry[]> {
    const entries: ListedEntry[] = [];
    let bytes = 0;
    let skipped = 0;
    for (let part = this.#parts.at(-1); part !== undefined; part = this.#parts.at(-1)) {
      const wanted = Math.min(countMax - entries.length, this.#entriesLeft);
      if (wanted === 0 || bytes >= bytesMax) break;
      const live = this.#partScan === undefined ? this.#knownEntriesOf(part) : Infinity;
      if (live < this.#entriesLeft) {
        skipped += live;
        this.#entriesLeft -= live;
        this.#parts.pop();
        continue;
      }
      const read = await this.#scanPart(part, { countMax: wanted, bytesMax: bytesMax - bytes });
      entries.push(...read);
      bytes += bytesOf(read);
      this.#entriesLeft -= read.length;
    }
    if (skipped === 0) return entries;
    const { key, record } = entries[0] ?? { key: '', record: '' };
    entries[0] = { key, record, weight: skipped + Math.min(1, entries.length) };
    return entries;
  }

  /** Returns Infinity if the number is unknown. */
  #knownEntriesOf({ start, end, count = Infinity }: Part): number {
    return count - (lowerBound(this.#sortedDead, end) - lowerBound(this.#sortedDead, start));
  }

  /** Returns the live entries among the next records. */
  async #scanPart(part: Part, limit: ScanLimit): Promise<readonly ListedEntry[]> {
    const { view, counts } = this.#deps;
    const { index } = this.#range;
    this.#partScan ??= view.scanKeys(part);
    const stored = await this.#partScan.next(limit);
    const entries: ListedEntry[] = [];
    for (const { key, record } of stored) {
      if (this.#unreported === counts.spanRecords) this.#report(part, key);
      this.#unreported += 1;
      if (this.#dead?.has(key) === true) continue;
      const name = index === undefined ? key.slice(userDataPrefixBytes) : nameOfPointer(index, key);
      entries.push({ key: name, record });
    }
    if (stored.length > 0) return entries;
    this.#report(part, part.end);
    this.#parts.pop();
    await this.#partScan.close();
    this.#partScan = undefined;
    return entries;
  }

  #report({ reserved }: Part, end: KeyText): void {
    if (reserved !== undefined) this.#deps.counts.add(reserved, end, this.#unreported);
    this.#unreported = 0;
  }

  #releaseParts(): void {
    for (const { reserved } of this.#parts.splice(0))
      if (reserved !== undefined) this.#deps.counts.release(reserved);
  }
}

function bytesOf(entries: readonly ListedEntry[]): number {
  return entries.reduce((sum, { key, record }) => sum + key.length + record.length, 0);
}
