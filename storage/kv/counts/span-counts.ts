/**
 * The number of stored records in spans of keys that were counted before (D-11). Counts add the spans as they scan, and
 * apply keeps the numbers current. Nothing here is replicated or stored, so any span may be forgotten at any time.
 * Counts in the replicated state would cost every write a lookup. A span that is written more than it is counted is
 * dropped. A count in reverse, and the count check of a commit, always scan.
 */
import type { KeyText } from '../model/keyspace.ts';
import type { Span } from '../scan/range-scan.ts';
import { partitionPoint } from '../search.ts';

/** Approximate memory of a span or a change, besides its keys. */
const overheadBytes = 128;

export type SpanCountsOptions = {
  /** Records in a new span. A count scans half as many at each edge of its range, on average. */
  readonly spanRecords: number;
  /** Limit on the spans, and also on the changes that wait for a scan. */
  readonly bytesMax: number;
};

/** What a write does to the number of records: 1, 0 or -1, or NaN if that is unknown. */
type Change = { readonly key: KeyText; readonly delta: number };

export type CountedSpan = {
  start: KeyText;
  end: KeyText;
  count: number;
  /** The log index from which `count` holds. */
  since: number;
  /** Orders the spans by their last use. */
  usedAt: number;
  /** A write may cost a lookup. After this many without a count, scanning the span again is cheaper. */
  writesLeft: number;
  /** Set while the span is reserved for a scan: the writes after the scan's view, in descending order of keys. */
  changes: Change[] | undefined;
};

/** A part of a counted range. A part without `count` must be scanned. */
export type Part = Span & {
  readonly count?: number | undefined;
  /** Takes the results of the scan, and must be released. */
  readonly reserved?: CountedSpan | undefined;
};

export class SpanCounts {
  readonly spanRecords: number;
  readonly #bytesMax: number;
  readonly #appliedIndex: () => number;
  /** Sorted and disjoint. */
  #spans: CountedSpan[] = [];
  /** Without the reserved spans, which are no more than the other spans and the open counts. */
  #spanBytes = 0;
  #changeBytes = 0;
  #planCount = 0;

  constructor(options: SpanCountsOptions, appliedIndex: () => number) {
    this.spanRecords = options.spanRecords;
    this.#bytesMax = options.bytesMax;
    this.#appliedIndex = appliedIndex;
  }

  get isEmpty(): boolean {
    return this.#spans.length === 0;
  }

  /** Approximate memory. */
  get bytes(): number {
    return this.#spanBytes + this.#changeBytes;
  }

  /** Divides a range, which must not be empty, into ascending parts for the view at `viewIndex`. */
  plan({ start, end }: Span, viewIndex: number): readonly Part[] {
    // The writes after an older view were not noted, so its scan adds no spans.
    const isCurrent = viewIndex === this.#appliedIndex();
    if (isCurrent) for (const edge of [start, end]) this.#dropLargeSpanAround(edge);
    this.#planCount += 1;
    const parts: Part[] = [];
    for (let from = start, position = this.#positionOf(start); from !== end;) {
      const span = this.#spans[position];
      if (span === undefined || (span.start !== from && span.start > from)) {
        const gap = { start: from, end: span === undefined || span.start > end ? end : span.start };
        const reserved = isCurrent ? this.#newSpan(gap, 0, viewIndex, []) : undefined;
        if (reserved !== undefined) this.#spans.splice(position++, 0, reserved);
        parts.push({ start: from, end: gap.end, reserved });
        from = gap.end;
        continue;
      }
      const to = span.end < end ? span.end : end;
      const isWhole = span.start === from && span.end === to;
      const isKnown = isWhole && span.changes === undefined && span.since <= viewIndex;
      parts.push({ start: from, end: to, count: isKnown ? span.count : undefined });
      span.usedAt = this.#planCount;
      span.writesLeft = Math.max(span.count, this.spanRecords);
      from = to;
      position += 1;
    }
    return parts;
  }

  /** The scan has found `count` records from the start of the reserved span up to `end`. The rest stays reserved. */
  add(reserved: CountedSpan, end: KeyText, count: number): void {
    const position = this.#positionOf(reserved.start);
    if (this.#spans[position] !== reserved) return;
    const { start, changes = [] } = reserved;
    const passed = changes.splice(partitionPoint(changes, ({ key }) => key < end));
    this.#changeBytes -= sumOf(passed, bytesOfChange);
    reserved.start = end;
    if (end === reserved.end) this.#drop(position);
    const current = count + sumOf(passed, ({ delta }) => delta);
    if (Number.isNaN(current)) return;
    const span = this.#newSpan({ start, end }, current, this.#appliedIndex());
    this.#spans.splice(position, 0, span);
    this.#spanBytes += bytesOfSpan(span);
    if (this.#spanBytes > this.#bytesMax) this.#shrink();
  }

  /** Safe to call twice. */
  release(reserved: CountedSpan): void {
    const position = this.#positionOf(reserved.start);
    if (this.#spans[position] === reserved) this.#drop(position);
  }

  /** Must be called with the written keys of every entry, once the entry is applied. */
  onApplied(keys: readonly KeyText[], deltaOf: (key: KeyText) => number): void {
    if (this.isEmpty) return;
    let seen: Set<KeyText> | undefined;
    for (const key of keys) {
      const position = this.#positionOf(key);
      const span = this.#spans[position];
      if (span === undefined || span.start > key || seen?.has(key) === true) continue;
      (seen ??= new Set()).add(key);
      if (!this.#change(span, { key, delta: deltaOf(key) })) this.#drop(position);
    }
  }

  /** Returns false if the span must be dropped. */
  #change(span: CountedSpan, change: Change): boolean {
    const { changes } = span;
    if (changes === undefined) {
      span.count += change.delta;
      if (change.delta !== 0) span.since = this.#appliedIndex();
      span.writesLeft -= 1;
      return span.writesLeft >= 0 && !Number.isNaN(span.count);
    }
    if (change.delta === 0) return true;
    const position = partitionPoint(changes, ({ key }) => key < change.key);
    changes.splice(position, 0, change);
    this.#changeBytes += bytesOfChange(change);
    return this.#changeBytes <= this.#bytesMax;
  }

  /** A span that has grown makes a long edge. The scan then replaces the span with small spans. */
  #dropLargeSpanAround(edge: KeyText): void {
    const position = this.#positionOf(edge);
    const span = this.#spans[position];
    if (span !== undefined && span.start < edge && span.count > 2 * this.spanRecords)
      this.#drop(position);
  }

  /** Joins neighbors, so that a range of any size fits. If that is not enough, drops the least recently used spans. */
  #shrink(): void {
    const countMax = (3 * sumOf(this.#spans, ({ count }) => count)) / this.#spans.length;
    const joined: CountedSpan[] = [];
    for (const span of this.#spans) {
      const last = joined.at(-1);
      const isNeighbor = last?.end === span.start && !last.changes && !span.changes;
      if (!isNeighbor || last.count + span.count > countMax) joined.push(span);
      else {
        last.end = span.end;
        last.count += span.count;
        last.writesLeft += span.writesLeft;
        last.since = Math.max(last.since, span.since);
        last.usedAt = Math.max(last.usedAt, span.usedAt);
      }
    }
    this.#spanBytes = sumOf(joined, bytesOfSpan);
    const dropped = new Set<CountedSpan>();
    for (const span of joined.toSorted((a, b) => a.usedAt - b.usedAt)) {
      if (this.#spanBytes <= 0.75 * this.#bytesMax) break;
      if (span.changes === undefined) dropped.add(span);
      this.#spanBytes -= bytesOfSpan(span);
    }
    this.#spans = joined.filter((span) => !dropped.has(span));
  }

  #newSpan({ start, end }: Span, count: number, since: number, changes?: Change[]): CountedSpan {
    const writesLeft = this.spanRecords;
    return { start, end, count, since, usedAt: this.#planCount, writesLeft, changes };
  }

  #drop(position: number): void {
    for (const span of this.#spans.splice(position, 1)) {
      this.#spanBytes -= bytesOfSpan(span);
      this.#changeBytes -= sumOf(span.changes?.splice(0) ?? [], bytesOfChange);
    }
  }

  /** Returns the position of the first span that ends after `key`. */
  #positionOf(key: KeyText): number {
    return partitionPoint(this.#spans, ({ end }) => end > key);
  }
}

function bytesOfSpan({ start, end, changes }: CountedSpan): number {
  return changes === undefined ? overheadBytes + start.length + end.length : 0;
}

function bytesOfChange({ key }: Change): number {
  return overheadBytes + key.length;
}

function sumOf<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}
