/**
 * Remembers what the entries between the applied index and the end of the log touch, for the holder of a read lease
 * (G-6). An entry is decoded when the first read meets it, so a node without such reads decodes none.
 *
 * The index is only appended to. It is replaced once half of it is applied, so a window stays valid while its read is
 * in progress.
 */
import type { LogIndex, Term } from '../../../base/brand.ts';
import { asLogIndex } from '../../../base/brand.ts';
import type { Entry } from '../../../raft/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import { contains } from '../ranges/tombstone.ts';
import type { Span } from '../scan/range-scan.ts';
import type { Touches } from './touches.ts';
import type { Footprint } from './footprint.ts';

/**
 * Limit on the index, which also bounds the decoding that one read causes. An entry weighs 1, plus 1 for each key,
 * range and KiB. Over a round trip of 200 ms, that is room for about 30,000 single writes per second.
 */
export const unappliedWeightMax = 32_768;

type Deps = {
  /** Returns the entries in (after, upTo], or undefined unless all are in memory. */
  readonly entries: (after: LogIndex, upTo: LogIndex) => readonly Entry[] | undefined;
  readonly touchesOf: (entry: Entry) => Touches;
};

/** The entries in (after, upTo] of the leader of `term`. A holder's log is not truncated within a term (G-5). */
type Bounds = { readonly term: Term; readonly after: LogIndex; readonly upTo: LogIndex };

export interface UnappliedWindow {
  /** Returns the last entry that may change a read with this footprint. */
  findLastTouching(footprint: Footprint): LogIndex | undefined;
}

type Indexed = Touches & {
  /** The highest timestamp in the index up to this entry. */
  readonly logTime: number;
  readonly weight: number;
};

export class UnappliedEntries {
  readonly #deps: Deps;
  #term: Term | undefined;
  #index = new TouchIndex(0);

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** `after` must be the applied index. Returns undefined if the entries weigh too much or are not in memory. */
  findWindow({ term, after, upTo }: Bounds): UnappliedWindow | undefined {
    if (term !== this.#term || after < this.#index.base) this.#index = new TouchIndex(after);
    else if (2 * after > this.#index.base + this.#index.last) this.#index = this.#index.from(after);
    this.#term = term;
    const index = this.#index;
    if (!this.#extend(upTo)) return undefined;
    return { findLastTouching: (footprint) => index.findLastTouching(footprint, after, upTo) };
  }

  #extend(upTo: LogIndex): boolean {
    const index = this.#index;
    if (index.last >= upTo) return true;
    if (index.weight + (upTo - index.last) > unappliedWeightMax) return false;
    for (const entry of this.#deps.entries(asLogIndex(index.last), upTo) ?? []) {
      if (index.weight >= unappliedWeightMax) break;
      const { keys, spans, movesSlots } = this.#deps.touchesOf(entry);
      // The applied state cannot say what the entries after it touch.
      if (movesSlots === true) break;
      const logTime = Math.max(entry.stampedAt, index.logTime);
      const weight = 1 + keys.length + spans.length + (entry.command.length >> 10);
      index.add({ keys, spans, logTime, weight });
    }
    return index.last >= upTo;
  }
}

/** The consecutive entries after `base`. */
class TouchIndex {
  readonly base: number;
  weight = 0;
  readonly #entries: Indexed[] = [];
  /** The last entry that touches each key, and the last that touches a range. With these, most gets need no scan. */
  readonly #lastByKey = new Map<KeyText, number>();
  #lastWithSpans = 0;

  constructor(base: number) {
    this.base = base;
  }

  get last(): number {
    return this.base + this.#entries.length;
  }

  get logTime(): number {
    return this.#entries.at(-1)?.logTime ?? 0;
  }

  add(entry: Indexed): void {
    this.#entries.push(entry);
    this.weight += entry.weight;
    const { last } = this;
    for (const key of entry.keys) this.#lastByKey.set(key, last);
    if (entry.spans.length > 0) this.#lastWithSpans = last;
  }

  /** Returns a new index of the entries after `base`. */
  from(base: number): TouchIndex {
    const rest = new TouchIndex(base);
    for (const entry of this.#entries.slice(base - this.base)) rest.add(entry);
    return rest;
  }

  findLastTouching(footprint: Footprint, after: LogIndex, upTo: LogIndex): LogIndex | undefined {
    const last = upTo > after ? this.#entries[upTo - this.base - 1] : undefined;
    if (last === undefined) return undefined;
    if (footprint.expiresAt <= last.logTime) return upTo;
    const { keys, spans } = footprint;
    let latest = spans.length > 0 ? upTo : this.#lastWithSpans;
    for (const key of keys) latest = Math.max(latest, this.#lastByKey.get(key) ?? 0);
    if (latest <= after) return undefined;
    const read = new Set(keys);
    for (let index = Math.min(latest, upTo); index > after; index -= 1) {
      const entry = this.#entries[index - this.base - 1];
      if (entry === undefined || overlaps(entry, read, footprint)) return asLogIndex(index);
    }
    return undefined;
  }
}

function overlaps(entry: Touches, readKeys: ReadonlySet<KeyText>, read: Touches): boolean {
  return (
    (readKeys.size > 0 && entry.keys.some((key) => readKeys.has(key))) ||
    read.spans.some((span) => holdsAny(span, entry.keys)) ||
    entry.spans.some(
      (span) =>
        holdsAny(span, read.keys) ||
        read.spans.some(({ start, end }) => start < span.end && span.start < end),
    )
  );
}

function holdsAny(span: Span, keys: readonly KeyText[]): boolean {
  return keys.some((key) => contains(span, key));
}
