/**
 * Consistent views of LevelDB that keep no snapshot registered when a write starts. This works around a LevelDB bug;
 * patching LevelDB would require a compiler at install time.
 *
 * A compaction keeps every version of a key that the oldest registered snapshot may need, and can split them over two
 * tables of one level. LevelDB 1.20 may later move only the newer version's table down, after which a lookup finds the
 * older version (google/leveldb issue 320). A snapshot registered after the last write started is harmless: that write
 * stays in the memtable until the next one starts, so the snapshot sees everything in the tables, and compactions keep
 * one version per key.
 *
 * An iterator needs its snapshot only at creation; afterwards it pins the memtables and tables that it reads. So before
 * a write, a view opens one iterator per direction and releases its snapshot. Later scans share these two.
 */
import type { ClassicLevel, Iterator, Snapshot } from 'classic-level';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import { readThreads } from '../../base/read-threads.ts';
import { ViewEndedError } from '../errors.ts';
import type { BlockingBudget } from './blocking-budget.ts';
import type { EngineIterator, EngineRange, EngineSnapshot } from './engine.ts';
import { readFailure } from './level-errors.ts';
import { rangeAfter, type ReadSample } from './level-samples.ts';
import { partsIterator } from './parts-iterator.ts';
import type { ReadMode } from './raw-values.ts';
import { isMangled } from './raw-values.ts';

export type Source = {
  readonly level: ClassicLevel;
  readonly path: string;
  readonly mode: ReadMode;
  readonly sample: ReadSample;
  readonly budget: BlockingBudget;
  readonly clock: Clock;
};
type Pair = readonly [key: string, value: string];

const readAheadBytes = 256 * 1024;

export class LevelSnapshot implements EngineSnapshot {
  readonly #source: Source;
  readonly #registry: Set<LevelSnapshot>;
  #state:
    | { readonly kind: 'registered'; readonly snapshot: Snapshot }
    | { readonly kind: 'pinned'; readonly forward: SharedIterator; readonly back: SharedIterator }
    | { readonly kind: 'closed' };

  /** The view stays in `registry` while its snapshot is registered with LevelDB. */
  constructor(source: Source, registry: Set<LevelSnapshot>) {
    this.#source = source;
    this.#registry = registry;
    this.#state = { kind: 'registered', snapshot: register(source.level) };
    registry.add(this);
  }

  iterate(range: EngineRange): EngineIterator {
    invariant(this.#state.kind !== 'closed', 'iterating over a closed snapshot');
    const open = (whole: EngineRange): EngineIterator =>
      this.#source.sample.observe(this.#iterateWhole(whole), whole);
    return range.parts === undefined ? open(range) : partsIterator(range, open);
  }

  #iterateWhole(range: EngineRange): EngineIterator {
    if (this.#state.kind !== 'registered' || this.#source.mode.prefersBuffers)
      return this.#iterateBuffers(range);
    const strings = new LevelIterator(this.#source, {
      snapshot: this.#state.snapshot,
      range,
      valueEncoding: 'utf8',
    });
    return switchingAtRawValue(strings, range, (rest) => this.#iterateBuffers(rest));
  }

  #iterateBuffers(range: EngineRange): EngineIterator {
    const state = this.#state;
    // The view was closed during a read. The code that closed it notifies the reader.
    if (state.kind === 'closed') throw new ViewEndedError('the view was closed while it was read');
    if (state.kind === 'pinned') return (range.reverse ? state.back : state.forward).scan(range);
    return this.#open(state.snapshot, range);
  }

  /** Releases LevelDB's snapshot synchronously. The view stays readable. */
  unregister(): void {
    invariant(this.#state.kind === 'registered', 'a snapshot is unregistered twice');
    const { snapshot } = this.#state;
    const [forward, back] = [
      new SharedIterator(this.#open(snapshot, { ...allKeys, reverse: false })),
      new SharedIterator(this.#open(snapshot, { ...allKeys, reverse: true })),
    ];
    this.#release(snapshot);
    this.#state = { kind: 'pinned', forward, back };
  }

  close(): void {
    const state = this.#state;
    this.#state = { kind: 'closed' };
    if (state.kind === 'registered') this.#release(state.snapshot);
    if (state.kind === 'pinned') for (const shared of [state.forward, state.back]) shared.close();
  }

  #release(snapshot: Snapshot): void {
    // Without references, `close` releases it immediately and cannot fail.
    void snapshot.close();
    this.#registry.delete(this);
  }

  #open(snapshot: Snapshot, range: EngineRange): LevelIterator {
    return new LevelIterator(this.#source, { snapshot, range, valueEncoding: 'buffer' });
  }
}

/** Returns the first live record in `range`. Seeks off the main thread, and keeps no snapshot registered meanwhile. */
export async function readFirst(source: Source, range: EngineRange): Promise<Pair | undefined> {
  const snapshot = register(source.level);
  const iterator = new LevelIterator(source, { snapshot, range, valueEncoding: 'buffer' });
  void snapshot.close();
  try {
    return (await iterator.next(1))[0];
  } finally {
    await iterator.close();
  }
}

function register(level: ClassicLevel): Snapshot {
  const snapshot = level.snapshot();
  // abstract-level counts a reference per iterator read, which would delay the release and throw after it.
  snapshot.ref = doNothing;
  snapshot.unref = doNothing;
  return snapshot;
}

/** Reads from `strings` up to the first raw value, then from the iterator that `reopen` returns. */
function switchingAtRawValue(
  strings: EngineIterator,
  range: EngineRange,
  reopen: (rest: EngineRange) => EngineIterator,
): EngineIterator {
  let buffers: EngineIterator | undefined;
  let isOpen = true;
  return {
    next: async (countMax) => {
      if (buffers !== undefined) return await buffers.next(countMax);
      const pairs = await strings.next(countMax);
      const first = pairs[0]?.[0];
      if (first === undefined || !pairs.some((pair) => isMangled(pair[1]))) return pairs;
      if (!isOpen) throw new ViewEndedError('the scan was closed while it was read');
      buffers = reopen(
        range.reverse ? { ...range, end: `${first}\0` } : { ...range, start: first },
      );
      return await buffers.next(countMax);
    },
    close: async () => {
      isOpen = false;
      await Promise.all([strings.close(), buffers?.close()]);
    },
  };
}

/** Keys are latin1, so `end` is above all of them. */
const allKeys = { start: '', end: '\uffff' };

function doNothing(): void {}

/** An iterator over all keys in one direction, shared by scans that take turns. */
class SharedIterator {
  readonly #iterator: LevelIterator;
  /** The remaining range of the scan that read last, which can continue without a seek. */
  #position: EngineRange | undefined;
  /** Never rejects. */
  #lastRead: Promise<unknown> = Promise.resolve();

  constructor(iterator: LevelIterator) {
    this.#iterator = iterator;
  }

  scan(range: EngineRange): EngineIterator {
    let rest: EngineRange | undefined = { ...range };
    const read = async (countMax: number): Promise<readonly Pair[]> => {
      while (rest !== undefined) {
        const { start, end, reverse } = rest;
        if (this.#position !== rest) await this.#iterator.seek(rest);
        this.#position = undefined;
        const pairs = await this.#iterator.next(countMax);
        const last = pairs.at(-1)?.[0];
        const isPast = last === undefined || (reverse ? last < start : last >= end);
        rest = isPast ? undefined : rangeAfter(rest, last);
        this.#position = rest;
        // A reverse seek can land on `end`, which is exclusive.
        const found = pairs.filter(([key]) => key >= start && key < end);
        if (found.length > 0) return found;
      }
      return [];
    };
    return {
      next: async (countMax) => {
        const reading = this.#lastRead.then(async () => await read(countMax));
        this.#lastRead = reading.then(doNothing, doNothing);
        return await reading;
      },
      close: async () => await Promise.resolve(),
    };
  }

  close(): void {
    // Resolves after any read in progress and cannot fail.
    void this.#iterator.close();
  }
}

class LevelIterator implements EngineIterator {
  readonly #iterator: Iterator<ClassicLevel, string, string | Buffer>;
  readonly #source: Source;
  #keptBytes = 0;
  #isOpen = true;

  constructor(
    source: Source,
    options: {
      readonly snapshot: Snapshot;
      readonly range: EngineRange;
      readonly valueEncoding: 'utf8' | 'buffer';
    },
  ) {
    const { snapshot, range, valueEncoding } = options;
    this.#source = source;
    this.#iterator = source.level.iterator<string, string | Buffer>({
      gte: range.start,
      lt: range.end,
      reverse: range.reverse,
      snapshot,
      valueEncoding,
      fillCache: true,
      highWaterMarkBytes: readAheadBytes,
    });
  }

  /**
   * Moves to the beginning of `range`, past any deletion markers. The binding does that on the calling thread, except
   * for a new iterator. So a new iterator first brings the blocks into the cache, unless a compaction has replaced them.
   */
  async seek(range: EngineRange): Promise<void> {
    const { budget, clock } = this.#source;
    if (this.#isOpen && !budget.mayBlock()) await readFirst(this.#source, range);
    const startedAt = clock.monotonic();
    this.#iterator.seek(range.reverse ? range.end : range.start);
    budget.charge(startedAt);
  }

  async next(countMax: number): Promise<readonly Pair[]> {
    try {
      const stored = await readThreads.run(() => this.#iterator.nextv(countMax));
      const records = areStrings(stored)
        ? stored
        : stored.map(([key, value]): Pair => [
            key,
            typeof value === 'string' ? value : this.#source.mode.decode(value),
          ]);
      this.#keptBytes = Math.max(this.#keptBytes, keptBytesOf(records));
      return records;
    } catch (error) {
      if (!this.#isOpen) throw new ViewEndedError('the scan was closed while it was read');
      throw readFailure(error, this.#source.path);
    }
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    addGcPressure(this.#iterator, this.#keptBytes);
    await this.#iterator.close();
  }
}

/** Checks the first pair only: an iterator has a single encoding. */
function areStrings(pairs: readonly (readonly [string, unknown])[]): pairs is readonly Pair[] {
  return typeof pairs[0]?.[1] === 'string';
}

/** Approximate per-record overhead in LevelDB's binding. */
const recordOverheadBytes = 100;

/**
 * The binding keeps an iterator's last read outside V8's heap until the iterator is collected, even after `close`, and
 * does not report it: at 9000 lists per second, 1 GiB accumulated before a collection. An untouched buffer of about the
 * same size gives V8 the missing GC pressure. It is allocated at close; one per step of a long scan would trigger
 * collections that free nothing.
 */
const gcPressure = new WeakMap<object, Buffer>();
/** One buffer stands for many small iterators, because each allocation is costly. */
const pressureBytesMin = 1024 * 1024;
let unreportedBytes = 0;

function addGcPressure(iterator: object, bytes: number): void {
  unreportedBytes += bytes;
  if (unreportedBytes < pressureBytesMin) return;
  gcPressure.set(iterator, Buffer.allocUnsafeSlow(unreportedBytes));
  unreportedBytes = 0;
}

function keptBytesOf(records: readonly Pair[]): number {
  let bytes = 0;
  for (const pair of records) bytes += pair[0].length + pair[1].length + recordOverheadBytes;
  return bytes;
}
