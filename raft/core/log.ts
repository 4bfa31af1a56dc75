/**
 * A node's log: an in-memory window of recent entries on top of the stored log.
 *
 *   base ....... windowStart ............ unwrittenStart ....... lastIndex
 *   gone | reader | window, writes issued  | window, next write   |
 *                      ^ durableIndex
 *
 * The window always holds the entries above min(durable, commit), and the unapplied ones unless they are many. Each write is
 * recorded with its last index, which truncation lowers, so a late completion never marks a newer entry at the same
 * index as durable (L-3). This class issues no writes itself.
 */
import { asLogIndex, asTerm, asWallMs } from '../../base/brand.ts';
import type { LogIndex, Term, WallMs } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type { LogReader } from './log-reader.ts';
import type { Entry, EntryId } from './types.ts';

/** An entry's size beyond its command, in memory and on the wire. */
const entryOverheadBytes = 64;

/** Returns the size that the core's byte limits count. */
export function entryBytes(entry: { readonly command: Uint8Array }): number {
  return entry.command.length + entryOverheadBytes;
}

/** What the next write must do to the stored log. */
export type UnwrittenLog = {
  readonly truncateFrom: LogIndex | undefined;
  readonly entries: readonly Entry[];
};

export class RaftLog {
  readonly #reader: LogReader;
  readonly #entries: Entry[] = [];
  /** Running total of entry bytes since start-up, parallel to `#entries`. */
  readonly #bytesUpTo: number[] = [];
  #bytesBefore = 0;
  #windowStart: number;
  #unwrittenStart: number;
  #truncateFrom: number | undefined;
  #durableIndex: number;
  readonly #writes: { readonly seq: number; lastIndex: number }[] = [];
  #last: EntryId;
  #lastStamp: WallMs;

  /** Everything in `reader` must be durable. Loads the uncommitted entries into memory. */
  constructor(reader: LogReader, commitIndex: LogIndex) {
    this.#reader = reader;
    const { lastIndex } = reader;
    const lastTerm = reader.termAt(lastIndex);
    invariant(lastTerm !== undefined, 'the log has a term for its last entry');
    this.#last = { index: lastIndex, term: lastTerm };
    this.#durableIndex = lastIndex;
    this.#windowStart = Math.min(commitIndex, lastIndex) + 1;
    this.#unwrittenStart = lastIndex + 1;
    let next = this.#windowStart;
    while (next <= lastIndex) {
      const entries = this.#read(next, lastIndex + 1, Number.MAX_SAFE_INTEGER);
      for (const entry of entries) this.#push(entry);
      next += entries.length;
    }
    this.#lastStamp = this.#stampAt(lastIndex);
  }

  get last(): EntryId {
    return this.#last;
  }

  /** The position before the first entry that is still stored. */
  get base(): EntryId {
    return this.#reader.base;
  }

  get durableIndex(): LogIndex {
    return asLogIndex(this.#durableIndex);
  }

  /** Entries from this index on are in memory. */
  get windowStart(): number {
    return this.#windowStart;
  }

  /** The last entry's timestamp, a lower bound for the next (N-2). */
  get lastStamp(): WallMs {
    return this.#lastStamp;
  }

  /** Returns undefined outside the log. */
  termAt(index: LogIndex): Term | undefined {
    if (index > this.#last.index) return undefined;
    if (index === this.#last.index) return this.#last.term;
    if (index < this.#windowStart) return this.#reader.termAt(index);
    return this.#entries[index - this.#windowStart]?.term;
  }

  holds(id: EntryId): boolean {
    return this.termAt(id.index) === id.term;
  }

  /** The log takes ownership of the entries' bytes. */
  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      invariant(entry.index === this.#last.index + 1, 'entries are appended in index order');
      invariant(entry.term >= this.#last.term, 'terms never decrease along the log');
      this.#last = { index: entry.index, term: entry.term };
      this.#push(entry);
    }
    const newest = entries.at(-1);
    if (newest === undefined) return;
    this.#lastStamp = newest.stampedAt;
  }

  /** Drops the entries from `from` on, which must be uncommitted (L-2.5). */
  truncate(from: LogIndex): void {
    invariant(from >= 1 && from <= this.#last.index, 'truncation starts inside the log');
    const lastIndex = asLogIndex(from - 1);
    const lastTerm = this.termAt(lastIndex);
    invariant(lastTerm !== undefined, 'the entry before a truncation stays');
    const kept = Math.max(0, from - this.#windowStart);
    this.#entries.length = kept;
    this.#bytesUpTo.length = kept;
    this.#windowStart = Math.min(this.#windowStart, from);
    this.#last = { index: lastIndex, term: lastTerm };
    this.#lastStamp = this.#stampAt(lastIndex);
    if (from < this.#unwrittenStart) {
      this.#truncateFrom = Math.min(this.#truncateFrom ?? from, from);
      this.#unwrittenStart = from;
    }
    this.#durableIndex = Math.min(this.#durableIndex, lastIndex);
    for (const write of this.#writes) write.lastIndex = Math.min(write.lastIndex, lastIndex);
  }

  /**
   * Returns entries in [start, end) that fit into `bytesMax`, at least one if any exists (L-5). May stop early at the
   * start of the window.
   */
  slice(range: { start: LogIndex; end: LogIndex; bytesMax: number }): readonly Entry[] {
    const end = Math.min(range.end, this.#last.index + 1);
    if (range.start >= end) return [];
    if (range.start < this.#windowStart) {
      return this.#read(range.start, Math.min(end, this.#windowStart), range.bytesMax);
    }
    const first = range.start - this.#windowStart;
    const fits = this.#countWithin(first, range.bytesMax);
    return this.#entries.slice(first, Math.min(end - this.#windowStart, first + Math.max(1, fits)));
  }

  /** Returns the entries in (after, upTo], or undefined unless all of them are in memory. */
  inMemory(after: LogIndex, upTo: LogIndex): readonly Entry[] | undefined {
    if (after >= upTo) return [];
    if (after + 1 < this.#windowStart || upTo > this.#last.index) return undefined;
    return this.#entries.slice(after + 1 - this.#windowStart, upTo + 1 - this.#windowStart);
  }

  /** Returns the in-memory bytes above `index`. Derived from running totals, so it cannot drift (L-6). */
  bytesAbove(index: LogIndex): number {
    const total = this.#bytesUpTo.at(-1) ?? this.#bytesBefore;
    return total - this.#bytesThrough(Math.min(index, this.#last.index) - this.#windowStart);
  }

  /**
   * Returns a follower's hint after rejecting `prev`: its highest entry at or below `prev` with no higher term (L-4).
   * Committed entries always match, so the search stops there.
   */
  conflictHint(prev: EntryId, commitIndex: LogIndex): EntryId {
    return this.lastAtOrBelowTerm({
      index: asLogIndex(Math.min(prev.index, this.#last.index)),
      term: prev.term,
      floor: commitIndex,
    });
  }

  /** Walks down from `index` to the first entry whose term is at most `term`, but not below `floor`. */
  lastAtOrBelowTerm(from: { index: LogIndex; term: Term; floor: LogIndex }): EntryId {
    let index = from.index;
    let term = this.termAt(index) ?? asTerm(0);
    while (index > from.floor && term > from.term) {
      index = asLogIndex(index - 1);
      term = this.termAt(index) ?? asTerm(0);
    }
    return { index, term };
  }

  get hasUnwritten(): boolean {
    return this.#truncateFrom !== undefined || this.#unwrittenStart <= this.#last.index;
  }

  /** Returns the contents of write `seq`. */
  takeUnwritten(seq: number): UnwrittenLog {
    const truncateFrom =
      this.#truncateFrom === undefined ? undefined : asLogIndex(this.#truncateFrom);
    const entries = this.#entries.slice(this.#unwrittenStart - this.#windowStart);
    this.#truncateFrom = undefined;
    this.#unwrittenStart = this.#last.index + 1;
    if (entries.length > 0) this.#writes.push({ seq, lastIndex: this.#last.index });
    return { truncateFrom, entries };
  }

  /**
   * Returns the issued write that carries the current entry at `index`; undefined if it is durable or not yet issued.
   */
  seqOf(index: LogIndex): number | undefined {
    if (index <= this.#durableIndex) return undefined;
    return this.#writes.find(({ lastIndex }) => lastIndex >= index)?.seq;
  }

  isUnwritten(index: LogIndex): boolean {
    return index >= this.#unwrittenStart && index <= this.#last.index;
  }

  /** Writes complete in issue order (P-4). */
  onDurable(seq: number): void {
    for (let write = this.#writes[0]; write !== undefined && write.seq <= seq;) {
      this.#durableIndex = Math.max(this.#durableIndex, write.lastIndex);
      this.#writes.shift();
      write = this.#writes[0];
    }
    invariant(this.#durableIndex <= this.#last.index, 'nothing is durable beyond the log');
  }

  /** Evicts the oldest durable entries up to `upTo`, once the window exceeds `bytesMax` by a quarter. */
  evict(bounds: { upTo: LogIndex; bytesMax: number }): void {
    const total = (this.#bytesUpTo.at(-1) ?? this.#bytesBefore) - this.#bytesBefore;
    if (total <= bounds.bytesMax * 1.25) return;
    const excess = this.#countWithin(0, total - bounds.bytesMax);
    const evictable = Math.min(bounds.upTo, this.#durableIndex) - this.#windowStart + 1;
    const count = Math.min(excess, evictable);
    if (count <= 0) return;
    this.#bytesBefore = this.#bytesThrough(count - 1);
    this.#entries.splice(0, count);
    this.#bytesUpTo.splice(0, count);
    this.#windowStart += count;
  }

  /** Returns how many entries from `first` on fit into `bytesMax`. */
  #countWithin(first: number, bytesMax: number): number {
    const limit = this.#bytesThrough(first - 1) + bytesMax;
    let low = first;
    let high = this.#entries.length;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.#bytesThrough(middle) <= limit) low = middle + 1;
      else high = middle;
    }
    return low - first;
  }

  #bytesThrough(position: number): number {
    return position < 0 ? this.#bytesBefore : (this.#bytesUpTo[position] ?? this.#bytesBefore);
  }

  #push(entry: Entry): void {
    this.#bytesUpTo.push((this.#bytesUpTo.at(-1) ?? this.#bytesBefore) + entryBytes(entry));
    this.#entries.push(entry);
  }

  /** Returns 0 for a compacted entry. That is safe, because log time is a running maximum (N-2). */
  #stampAt(index: LogIndex): WallMs {
    return index <= this.base.index ? asWallMs(0) : this.#entryAt(index).stampedAt;
  }

  #entryAt(index: LogIndex): Entry {
    const entry = this.#entries[index - this.#windowStart] ?? this.#read(index, index + 1, 0)[0];
    invariant(entry !== undefined, 'an entry of the log can be read');
    return entry;
  }

  #read(start: number, end: number, bytesMax: number): readonly Entry[] {
    const entries = this.#reader.entries({
      start: asLogIndex(start),
      end: asLogIndex(end),
      bytesMax,
    });
    invariant(entries[0]?.index === start, 'the stored log returns the requested entries');
    return entries;
  }
}
