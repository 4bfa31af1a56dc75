/**
 * The LevelDB engine. Each byte b is stored as the UTF-8 of U+00b, which preserves order and lets reads return strings
 * instead of Buffers; bytes from 0x80 take two. Raw values are the exception (`raw-values.ts`).
 *
 * Every batch is synced before the next begins. LevelDB's recovery skips a damaged block of its log and continues, so
 * it would not otherwise recover an exact prefix (D-4).
 *
 * LevelDB accepts writes after a failed append, so this class rejects them itself (D-6).
 *
 * When a write starts, every registered LevelDB snapshot must see all earlier writes; see `level-snapshot.ts`.
 */
import type { ChainedBatch, ClassicLevel as Level } from 'classic-level';
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import { sizesWithoutBudget } from '../../base/memory-budget.ts';
import { TimeSlice } from '../../base/time-slice.ts';
import type { Disk } from '../disk/disk.ts';
import { readThreads } from '../../base/read-threads.ts';
import { IoError, ViewEndedError } from '../errors.ts';
import { BlockingBudget } from './blocking-budget.ts';
import type {
  Engine,
  EngineFile,
  EngineLinks,
  EngineRange,
  EngineSnapshot,
  EngineWrite,
} from './engine.ts';
import { openFailure, readFailure } from './level-errors.ts';
import { ReadSample, WriteSample } from './level-samples.ts';
import { makeProbe } from './level-probe.ts';
import type { FindValues } from './level-probe.ts';
import { LevelSnapshot, readFirst } from './level-snapshot.ts';
import type { Source } from './level-snapshot.ts';
import {
  findNewestLog,
  linkVersion,
  markVersion,
  makeStandby,
  removeStandby,
  standbyPath,
} from './level-directory.ts';
import { loadLevel } from './load-level.ts';
import { PutOfBytes } from './put-of-bytes.ts';
import { isMangled, rawMarker, ReadMode } from './raw-values.ts';
import { TableSet } from './table-set.ts';
import { scratchedBytesMax, Utf8Scratch } from './utf8-scratch.ts';

export type LevelEngineOptions = {
  /** The database directory, created if missing. */
  readonly path: string;
  /** Size of the block cache. */
  readonly cacheBytes?: number;
  /** The tables that stay open, each with its index and filter. */
  readonly openTablesMax?: number;
  /** At least 64 KiB. Tests lower it to get many tables and levels from little data. */
  readonly writeBufferBytes?: number;
  /** At least 1 MiB. */
  readonly tableBytesMax?: number;
  /** At least 1 KiB. */
  readonly blockBytes?: number;
};

type Deps = { readonly clock: Clock; readonly disk?: Disk };
type Opened = { readonly level: Level; readonly tables: TableSet };
type Put = Extract<EngineWrite, { readonly kind: 'put' }>;

const cacheBytesDefault = sizesWithoutBudget.blockCacheBytes;
/** Size of LevelDB's memtable; two may exist at a time. */
const { writeBufferBytes } = sizesWithoutBudget;
/** Larger tables need fewer file descriptors. */
const tableBytesMax = 8 * 1024 * 1024;
/** LevelDB makes one system call per block; at the default 4 KiB these are about a quarter of a compaction's cost. */
const blockBytes = 16 * 1024;
/** Records added to a batch between clock checks (about 0.3 ms). */
const recordsPerStep = 64;
/** With shorter turns the cost of yielding would matter. */
const turnMsMin = 0.25;
/** A value counts as one extra record per this many characters. */
const charactersPerRecord = 1024;
/** The longest real key, in the expiry index, has about 2100 characters. */
const keyCharactersMax = 8000;

/** Naming both encodings keeps the library from copying the options on each call. */
const asBuffer = { keyEncoding: 'utf8', valueEncoding: 'buffer' };

export class LevelEngine implements Engine {
  readonly readSample: ReadSample;
  readonly writeSample: WriteSample;
  readonly budget: BlockingBudget;
  #level: Level;
  #tables: TableSet;
  readonly #probe: FindValues;
  /** `#level` is the copy that serves reads during `reopen`. */
  #isOnStandby = false;
  readonly #options: LevelEngineOptions;
  readonly #path: string;
  readonly #clock: Clock;
  readonly #disk: Disk | undefined;
  readonly #keys = new Utf8Scratch();
  readonly #values = new Utf8Scratch();
  /** The snapshots that are registered with LevelDB. */
  readonly #snapshots = new Set<LevelSnapshot>();
  /** The fetches in the thread pool. The binding registers a snapshot for each. */
  readonly #fetches = new Set<Promise<unknown>>();
  readonly #getMode = new ReadMode();
  readonly #scanMode = new ReadMode();
  /** Scratch buffer for one raw value; grows as needed. */
  #raw = Buffer.alloc(0);
  #state: 'open' | 'writing' | 'failed' | 'closed' = 'open';
  /** The last call of `#inTurn`, while it is unfinished. Never rejects. */
  #lastTurn: Promise<void> | undefined;
  #failure: { readonly error: unknown } | undefined;

  private constructor(
    { level, tables }: Opened,
    options: LevelEngineOptions,
    { clock, disk }: Deps,
  ) {
    this.#level = level;
    this.#tables = tables;
    this.#probe = makeProbe({
      seek: (start) => readFirst(this.#source, { start, end: '\u0100', reverse: false }),
      fetch: (key) => this.fetch(key),
      clock,
    });
    this.#options = options;
    this.#path = options.path;
    this.#clock = clock;
    this.#disk = disk;
    this.readSample = new ReadSample(clock);
    this.writeSample = new WriteSample(options.writeBufferBytes ?? writeBufferBytes);
    this.budget = new BlockingBudget(clock);
  }

  /**
   * Throws `LockedError` if another process has it open, `CorruptionError` if LevelDB finds damage, otherwise
   * `IoError`.
   */
  static async open(options: LevelEngineOptions, deps: Deps): Promise<LevelEngine> {
    deps.disk?.requireInPlace?.();
    await removeStandby(options.path);
    return new LevelEngine(await openLevel(options), options, deps);
  }

  get(key: string): string | undefined {
    requireKey(key);
    const startedAt = this.#clock.monotonic();
    const value = this.#read(key);
    this.budget.charge(startedAt, value?.length);
    return value;
  }

  async fetch(key: string): Promise<string | undefined> {
    requireKey(key);
    return await readThreads.run(async () => {
      const fetching = this.#level.get<string, Buffer>(key, asBuffer);
      this.#fetches.add(fetching);
      try {
        const stored: Buffer | undefined = await fetching;
        return stored === undefined ? undefined : this.#getMode.decode(stored);
      } catch (error) {
        throw readFailure(error, this.#path);
      } finally {
        this.#fetches.delete(fetching);
      }
    });
  }

  countLevel0(): number {
    if (this.#isOnStandby || this.#level.status !== 'open') return 0;
    return Number(this.#level.getProperty('leveldb.num-files-at-level0'));
  }

  mayBlock(): boolean {
    return this.budget.mayBlock();
  }

  #read(key: string): string | undefined {
    try {
      if (!this.#getMode.prefersBuffers) {
        const value = this.#level.getSync(key);
        if (value === undefined || !isMangled(value)) return value;
      }
      const stored = this.#level.getSync<string, Buffer>(key, asBuffer);
      return stored === undefined ? undefined : this.#getMode.decode(stored);
    } catch (error) {
      throw readFailure(error, this.#path);
    }
  }

  /** See `level-probe.ts`. Rejects with `ViewEndedError` if the engine is closed or reopened meanwhile. */
  async probe(keys: readonly string[]): ReturnType<FindValues> {
    const level = this.#level;
    try {
      return await this.#probe(keys);
    } catch (error) {
      if (level.status === 'open') throw error;
      throw new ViewEndedError('the state was closed during a survey');
    }
  }

  snapshot(): EngineSnapshot {
    return new LevelSnapshot(this.#source, this.#snapshots);
  }

  get #source(): Source {
    return {
      level: this.#level,
      path: this.#path,
      mode: this.#scanMode,
      sample: this.readSample,
      budget: this.budget,
      clock: this.#clock,
    };
  }

  /** `beforeCommit` runs when `writes` has been iterated. If it rejects, so does the write. */
  async write(writes: Iterable<EngineWrite>, beforeCommit?: () => Promise<void>): Promise<void> {
    invariant(this.#state === 'open', () => `write on an engine that is ${this.#state}`);
    this.#state = 'writing';
    try {
      const batch = this.#level.batch();
      await this.#fillBatch(batch, writes);
      // LevelDB completes an empty batch without syncing.
      invariant(batch.length > 0, 'cannot sync an empty batch');
      if (beforeCommit !== undefined) await beforeCommit();
      await this.#inTurn(async () => await batch.write({ sync: true }));
      this.#state = 'open';
    } catch (error) {
      this.#state = 'failed';
      throw new IoError(`writing to the state in ${this.#path} failed`, {
        path: this.#path,
        cause: error,
      });
    }
  }

  async compact({ first, last }: { readonly first: string; readonly last: string }): Promise<void> {
    if (this.#state === 'failed' || this.#state === 'closed') return;
    const level = this.#level;
    // LevelDB rewrites a table of the deepest level only to merge another into it, so send a deletion down: that of a
    // key outside latin1, which cannot exist.
    const marker = `${first}\u0100`;
    let compacting: Promise<void> | undefined;
    const begin = async (): Promise<void> => {
      if (marker < last) await level.del(marker, { sync: true });
      const log = await findNewestLog(this.#path);
      // Snapshots may have been registered since the turn began.
      await Promise.allSettled(this.#fetches);
      this.#unregisterSnapshots();
      this.writeSample.clear();
      const progress = { isDone: false };
      compacting = level.compactRange(first, last).finally(() => {
        progress.isDone = true;
      });
      // It begins with a flush, which must not include a write that a registered snapshot does not see.
      while (!progress.isDone && (await findNewestLog(this.#path)) === log)
        await pause(this.#clock, 1);
    };
    await this.#inTurn(begin).catch(() => undefined);
    await compacting;
  }

  async linkFiles(target: string, onPinned?: () => void): Promise<EngineLinks> {
    const path = this.#path;
    // Its iterators keep LevelDB from deleting the tables that have no link yet.
    let pin: EngineSnapshot | undefined;
    try {
      const version = await new Promise<Parameters<typeof linkVersion>[0]>((resolve, reject) => {
        // The turn itself must not fail, or so would every later write.
        this.#inTurn(async () => {
          pin = this.snapshot();
          this.#unregisterSnapshots();
          await markVersion({ path, target }).then(resolve, reject);
        }).catch((cause: unknown) => {
          reject(
            new IoError(`cannot link the files in ${path} after a failed write`, { path, cause }),
          );
        });
      });
      onPinned?.();
      return { files: await linkVersion(version, this.#clock) };
    } finally {
      pin?.close();
    }
  }

  async tableBytesIn({ start, end }: Pick<EngineRange, 'start' | 'end'>): Promise<number> {
    try {
      return await readThreads.run(() => this.#level.approximateSize(start, end));
    } catch (error) {
      throw readFailure(error, this.#path);
    }
  }

  async reopen(endViews: () => void): Promise<void> {
    invariant(this.#state === 'failed', () => `reopening an engine that is ${this.#state}`);
    const switchTo = async (path: string): Promise<void> => {
      const [before, { level, tables }] = [
        this.#level,
        await openLevel({ ...this.#options, path }),
      ];
      endViews();
      this.#level = level;
      this.#isOnStandby = path !== this.#path;
      if (!this.#isOnStandby) this.#tables = tables;
      await before.close();
    };
    await this.#lastTurn;
    this.#disk?.requireInPlace?.();
    if (!this.#isOnStandby) {
      await makeStandby(this.#path);
      await switchTo(standbyPath(this.#path));
    }
    await switchTo(this.#path);
    await removeStandby(this.#path);
    this.#failure = undefined;
    this.#state = 'open';
  }

  async endTable(): Promise<void> {
    invariant(this.#state === 'open', () => `endTable on an engine that is ${this.#state}`);
    if (this.#fetches.size > 0) await Promise.allSettled(this.#fetches);
    this.#disk?.requireInPlace?.();
    this.#unregisterSnapshots();
    // A manual compaction first flushes the memtable, and this range holds no key. If it fails, so does the next write.
    await this.#level.compactRange('\u0100', '\u0100');
  }

  /** Up to date as of this call. */
  get tableSet(): TableSet {
    return this.#tables.update();
  }

  get tableBytes(): number {
    return this.tableSet.sizeBytes;
  }

  tables(): readonly EngineFile[] {
    if (this.#isOnStandby) return [];
    const set = this.tableSet;
    return set.overlapping({ first: '', last: '\uffff' }).map((table) => ({
      path: set.pathOf(table),
      sizeBytes: table.sizeBytes,
      level: table.level,
    }));
  }

  /** The paths of exactly the tables that an iterator would pin now. Slow for a large state. */
  listPinnablePaths(): readonly string[] {
    // One line per table: ` 17:8388608['first key' @ 12 : 1 .. 'last key' @ 9 : 1]`; keys are escaped.
    const lines = this.#level.getProperty('leveldb.sstables').matchAll(/^ (\d+):\d+\[/gmu);
    return Array.from(lines, ([, number]) => this.#tables.pathOf({ number: Number(number) }));
  }

  async close(): Promise<void> {
    invariant(this.#state !== 'writing', 'closed during a write');
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    await this.#lastTurn;
    await this.#level.close();
  }

  /** Runs the operations that append to LevelDB's log or flush its memtable: one at a time, and none after a failure. */
  async #inTurn(operation: () => Promise<void>): Promise<void> {
    const before = this.#lastTurn;
    const run = async (): Promise<void> => {
      if (before !== undefined) await before;
      // Later fetches see every earlier write, so they neither wait nor delay this write.
      if (this.#fetches.size > 0) await Promise.allSettled(this.#fetches);
      if (this.#failure !== undefined) throw this.#failure.error;
      this.#disk?.requireInPlace?.();
      this.#unregisterSnapshots();
      await operation();
    };
    const running = run();
    const turn = running.catch((error: unknown) => {
      this.#failure = { error };
    });
    this.#lastTurn = turn;
    await turn;
    if (this.#lastTurn === turn) this.#lastTurn = undefined;
    await running;
  }

  /** Must be called in the same turn as any operation that can flush LevelDB's memtable. */
  #unregisterSnapshots(): void {
    for (const snapshot of this.#snapshots) snapshot.unregister();
    invariant(this.#snapshots.size === 0, 'a LevelDB snapshot is registered when a write starts');
  }

  async #fillBatch(
    batch: ChainedBatch<Level, string, string>,
    writes: Iterable<EngineWrite>,
  ): Promise<void> {
    const slice = new TimeSlice(this.#clock, turnMsMin);
    let count = 0;
    for (const write of writes) {
      count += 1;
      this.writeSample.add(write);
      if (write.kind === 'delete') batch.del(write.key);
      // The first write must use the public method, or the batch would consider itself empty.
      else if (batch.length > 0 && isBare(batch))
        count += this.#put(batch, write) / charactersPerRecord;
      else if (write.isRaw === true) batch.put(write.key, this.#encodeRaw(write), asBuffer);
      else batch.put(write.key, write.value);
      if (count < recordsPerStep) continue;
      count = 0;
      await slice.yieldIfOver();
    }
  }

  /** Returns the value's length. The library copies key and value immediately. */
  #put(batch: BareBatch, write: Put): number {
    /* oxlint-disable no-underscore-dangle -- the library's name. */
    if (write.isRaw === true) {
      const stored = this.#encodeRaw(write);
      batch._put(write.key, stored);
      return stored.length;
    }
    if (
      write instanceof PutOfBytes &&
      write.head.length + write.end - write.keyStart <= scratchedBytesMax
    ) {
      const { source, keyStart, valueStart, end, head } = write;
      const key = this.#keys.encode(source.view, keyStart, valueStart);
      batch._put(key, this.#values.encode(source.view, valueStart, end, head));
      return end - valueStart;
    }
    const { key, value } = write;
    batch._put(key, value);
    /* oxlint-enable no-underscore-dangle */
    return value.length;
  }

  /** The next call overwrites the result. */
  #encodeRaw(put: Put): Buffer {
    const isOfBytes = put instanceof PutOfBytes;
    const text = isOfBytes ? put.head : put.value;
    const bytes = isOfBytes ? put.source.bytes.subarray(put.valueStart, put.end) : [];
    const length = 1 + text.length + bytes.length;
    if (length > this.#raw.length) this.#raw = Buffer.allocUnsafeSlow(length);
    this.#raw[0] = rawMarker;
    this.#raw.write(text, 1, 'latin1');
    this.#raw.set(bytes, 1 + text.length);
    return this.#raw.subarray(0, length);
  }
}

async function openLevel(options: LevelEngineOptions): Promise<Opened> {
  const ClassicLevel = await loadLevel();
  const level: Level = new ClassicLevel(options.path, {
    keyEncoding: 'utf8',
    valueEncoding: 'utf8',
    compression: false,
    cacheSize: options.cacheBytes ?? cacheBytesDefault,
    writeBufferSize: options.writeBufferBytes ?? writeBufferBytes,
    blockSize: options.blockBytes ?? blockBytes,
    ...(options.openTablesMax !== undefined && { maxOpenFiles: options.openTablesMax }),
    maxFileSize: options.tableBytesMax ?? tableBytesMax,
  });
  try {
    await level.open();
  } catch (error) {
    throw openFailure(error, options.path);
  }
  // `getSync` reuses a key buffer, and silently truncates a key whose two-byte character straddles the buffer's end.
  // This lookup grows the buffer to fit every key. Its key sorts after all others, so it reads no table, which might be damaged.
  level.getSync(`\uffff${'k'.repeat(2 * keyCharactersMax)}`);
  try {
    return { level, tables: await TableSet.open(options.path) };
  } catch (error) {
    await level.close();
    throw error;
  }
}

type BareBatch = { _put(key: string | Buffer, value: string | Buffer): void };

/**
 * `_put` is abstract-level's documented method for implementers. Calling it directly skips options, hooks, sublevels
 * and encodings, which are unused here and cost more than the put.
 */
function isBare(batch: object): batch is BareBatch {
  return '_put' in batch;
}

function requireKey(key: string): void {
  invariant(key.length <= keyCharactersMax, () => `a key of ${key.length} characters is too long`);
}
