/** Scans the records of a view: its memtables, up to its index, over an engine snapshot. */
import type { LogIndex, WallMs } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { cutBytesOf, type EngineIterator, type EngineRange } from '../../engine/engine.ts';
import type { Memtable } from '../memtable/memtable.ts';
import type { KeyText } from '../model/keyspace.ts';
import { isExpired, type RecordText } from '../model/record.ts';
import { isHidden, type Tombstones } from '../ranges/tombstone.ts';
import type { ListedEntry, RangeScan, ScanLimit, Span } from '../scan/range-scan.ts';
import { partitionPoint } from '../search.ts';
import type { ShadowedRuns } from './shadowed-runs.ts';

export type ScanSource = {
  readonly appliedIndex: LogIndex;
  /** The newest comes first. */
  readonly memtables: readonly Memtable[];
  readonly shadowedRuns?: ShadowedRuns;
  /** Yields to the event loop. */
  readonly pause: () => Promise<void>;
};

/** A range of storage keys, and the length of the prefix to strip from the results. */
export type ScanRange = EngineRange & {
  readonly prefixLength: number;
  /** Hides records that expired by this time. If undefined, nothing is hidden. */
  readonly expiredAt: WallMs | undefined;
  readonly tombstones: Tombstones;
};

/** Keys that a scan visits before it yields. */
const stepsPerTurn = 1000;
/** Limit on the entries per engine read. */
const engineCountMax = 1000;

/** Returns the newest version of `key` at or below `index`. If there is none, the caller must read the engine. */
export function findInMemtables(
  memtables: readonly Memtable[],
  key: KeyText,
  index: LogIndex,
): { readonly record: RecordText | undefined } | undefined {
  for (const memtable of memtables) {
    const version = memtable.find(key, index);
    if (version !== undefined) return version;
  }
  return undefined;
}

type Pair = {
  readonly key: KeyText;
  readonly record: RecordText | undefined;
  readonly cutBytes: number;
};

type ScanDeps = {
  /** Throws `ViewEndedError` once the view has ended. The result must not be kept across an `await`. */
  readonly requireSource: () => ScanSource;
  /** Iterates the same range, except for a shadowed run. */
  readonly engine: EngineIterator;
  readonly onClose: () => void;
};

/** Merges the memtables and the engine. For a duplicate key, the newest memtable wins. */
export class MergedScan implements RangeScan {
  readonly #requireSource: () => ScanSource;
  readonly #onClose: () => void;
  readonly #range: EngineRange;
  readonly #reverse: boolean;
  readonly #start: KeyText;
  readonly #end: KeyText;
  readonly #parts: readonly Span[];
  readonly #prefixLength: number;
  readonly #expiredAt: WallMs | undefined;
  readonly #tombstones: Tombstones;
  readonly #engine: EngineIterator;
  /** Prefetched engine entries; `#taken` is the next one. */
  #fetched: readonly (readonly [KeyText, RecordText])[] = [];
  #taken = 0;
  /** Minimum size of the next fetch. */
  #fetchCount = 1;
  #engineIsDone = false;
  /** The last key visited. */
  #last: KeyText | undefined;
  /** The engine's first records, as far as the memtables have replaced them all. */
  readonly #shadowed = { count: 0, last: '', hasEnded: false };
  #isDone: boolean;
  #isOpen = true;

  constructor(bounds: ScanRange, { requireSource, engine, onClose }: ScanDeps) {
    this.#requireSource = requireSource;
    this.#onClose = onClose;
    this.#range = bounds;
    this.#reverse = bounds.reverse;
    this.#start = bounds.start;
    this.#end = bounds.end;
    this.#parts = bounds.parts ?? [];
    this.#prefixLength = bounds.prefixLength;
    this.#expiredAt = bounds.expiredAt;
    this.#tombstones = bounds.tombstones;
    this.#isDone = this.#end <= this.#start;
    this.#engine = engine;
  }

  async next(limit: ScanLimit): Promise<readonly ListedEntry[]> {
    const entries: ListedEntry[] = [];
    let bytes = 0;
    this.#requireSource();
    while (!this.#isDone && entries.length < limit.countMax && bytes < limit.bytesMax) {
      if (this.#taken === this.#fetched.length && !this.#engineIsDone) {
        await this.#fetch(limit.countMax - entries.length);
      }
      await this.#sortMemtables();
      // No `await` while the cursors are in use: a sort step would invalidate their positions.
      const source = this.#requireSource();
      const overlay = source.memtables.map((memtable) => this.#cursor(memtable));
      let [isFull, hasPassedDeleted] = [false, false];
      for (let step = 0; step < stepsPerTurn && !isFull; step += 1) {
        if (this.#taken === this.#fetched.length && !this.#engineIsDone) break;
        const pair = this.#take(source, overlay);
        if (pair === undefined) {
          this.#isDone = true;
          break;
        }
        hasPassedDeleted ||= pair.record === undefined;
        if (pair.record === undefined || this.#isExpired(pair.record)) continue;
        if (isHidden(this.#tombstones, pair.key, pair.record)) continue;
        this.#fetchCount = 1;
        const { record, cutBytes } = pair;
        const key = pair.key.slice(this.#prefixLength);
        entries.push(cutBytes === 0 ? { key, record } : { key, record, cutBytes });
        bytes += pair.key.length + pair.record.length;
        isFull = entries.length >= limit.countMax || bytes >= limit.bytesMax;
      }
      if (hasPassedDeleted) this.#spareLaterScans(source, overlay);
      if (isFull) break;
      if (!this.#isDone) await source.pause();
      this.#requireSource();
      invariant(this.#isOpen, 'a scan was closed while it was read');
    }
    return entries;
  }

  async close(): Promise<void> {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#isDone = true;
    this.#fetched = [];
    this.#taken = 0;
    this.#onClose();
    await this.#engine.close();
  }

  /** Lets later scans skip the deleted keys that this scan has passed. Invalidates the cursors. */
  #spareLaterScans(source: ScanSource, overlay: readonly MemtableCursor[]): void {
    for (const cursor of overlay) cursor.prune();
    const { count, last } = this.#shadowed;
    if (count > 0)
      source.shadowedRuns?.add(this.#range, { last, index: source.appliedIndex }, count);
  }

  /** Doubles the fetch size while no entry is visible, to skip runs of expired records quickly. */
  async #fetch(wanted: number): Promise<void> {
    this.#fetchCount = Math.min(Math.max(wanted, this.#fetchCount), engineCountMax);
    try {
      this.#fetched = await this.#engine.next(this.#fetchCount);
    } catch (error) {
      // If the view ended or the engine was replaced, report that instead of the closed iterator.
      this.#requireSource();
      throw error;
    }
    this.#taken = 0;
    this.#fetchCount *= 2;
    if (this.#fetched.length === 0) this.#engineIsDone = true;
  }

  /** Sorts the memtables in steps. */
  async #sortMemtables(): Promise<void> {
    for (;;) {
      const { memtables, pause } = this.#requireSource();
      if (memtables.every((memtable) => memtable.endsBefore(this.#start) || memtable.sortSome()))
        return;
      await pause();
    }
  }

  /** Takes the next pair in merged order, or undefined at the end. The engine's next entry must be prefetched. */
  #take(
    { memtables, appliedIndex }: ScanSource,
    overlay: readonly MemtableCursor[],
  ): Pair | undefined {
    const stored = this.#fetched[this.#taken];
    let nearest = stored?.[0];
    for (const cursor of overlay) {
      const key = cursor.current();
      if (key !== undefined && (nearest === undefined || this.#isBefore(key, nearest))) {
        nearest = key;
      }
    }
    if (nearest === undefined) return undefined;
    this.#last = nearest;
    const isStored = stored !== undefined && stored[0] === nearest;
    if (isStored) this.#taken += 1;
    let mayHaveVersion = false;
    for (const cursor of overlay)
      mayHaveVersion = cursor.skip(nearest) || cursor.hasTombstones || mayHaveVersion;
    const found = mayHaveVersion ? findInMemtables(memtables, nearest, appliedIndex) : undefined;
    if (isStored && found === undefined) this.#shadowed.hasEnded = true;
    else if (isStored && !this.#shadowed.hasEnded) {
      this.#shadowed.count += 1;
      this.#shadowed.last = nearest;
    }
    if (found !== undefined || !isStored)
      return { key: nearest, record: found?.record, cutBytes: 0 };
    return { key: nearest, record: stored[1], cutBytes: cutBytesOf(stored) };
  }

  #isExpired(record: RecordText): boolean {
    return this.#expiredAt !== undefined && isExpired(record, this.#expiredAt);
  }

  #isBefore(left: KeyText, right: KeyText): boolean {
    return this.#reverse ? left > right : left < right;
  }

  /** The bound of the keys that are left, past any deleted range in which the last one lay. */
  get #resumeKey(): KeyText {
    const [last, parts] = [this.#last, this.#parts];
    if (last === undefined) return this.#reverse ? this.#end : this.#start;
    if (this.#reverse) {
      const part = parts[partitionPoint(parts, ({ start }) => start >= last) - 1];
      return part !== undefined && part.end < last ? part.end : last;
    }
    const part = parts[partitionPoint(parts, ({ end }) => end > last)];
    return part !== undefined && part.start > last ? part.start : `${last}\0`;
  }

  /** Returns the scan's position in `memtable`, valid until the next `await`. */
  #cursor(memtable: Memtable): MemtableCursor {
    const start = this.#start;
    const end = this.#end;
    const reverse = this.#reverse;
    const origin = memtable.seek(this.#resumeKey);
    let position = origin - (reverse ? 1 : 0);
    const current = (): KeyText | undefined => {
      const key = memtable.keyAt(position);
      return key !== undefined && (reverse ? key >= start : key < end) ? key : undefined;
    };
    return {
      current,
      hasTombstones: memtable.hasTombstones,
      prune: () =>
        reverse ? memtable.prune(position + 1, origin) : memtable.prune(origin, position),
      skip: (key) => {
        if (memtable.keyAt(position) !== key) return false;
        position += reverse ? -1 : 1;
        return true;
      },
    };
  }
}

type MemtableCursor = {
  /** If true, the memtable may have deleted a key at which the cursor does not stop. */
  readonly hasTombstones: boolean;
  /** Prunes the keys that the cursor has passed. */
  readonly prune: () => void;
  /** Returns undefined at the end of the range. */
  readonly current: () => KeyText | undefined;
  /** Advances, and returns true, if the cursor is at `key`. */
  readonly skip: (key: KeyText) => boolean;
};
