/**
 * An engine that keeps large values out of LevelDB, which would write each of them again in every compaction. They go
 * to append-only files, and LevelDB gets pointers (key-value separation, as in Lu et al., "WiscKey", 2016).
 *
 * A batch's values are durable before its pointers are written, so LevelDB alone decides what a crash leaves (D-4).
 * Garbage is collected by file: its live values are written again, and it is removed when no snapshot can read it.
 */
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import type { Disk } from '../../disk/disk.ts';
import { isNoSpace } from '../../disk/no-space.ts';
import { ViewEndedError } from '../../errors.ts';
import type { Engine, EngineFile, EngineSnapshot, EngineWrite } from '../engine.ts';
import { LevelEngine } from '../level-engine.ts';
import type { LevelEngineOptions } from '../level-engine.ts';
import { ValueBatch } from './value-batch.ts';
import { ValueFiles } from './value-files.ts';
import type { ValueFilesOptions } from './value-files.ts';
import {
  deleteRecords,
  findValueAt,
  isPointer,
  placeOf,
  pointerTo,
  readValues,
} from './value-index.ts';
import type { PlacedValue } from './value-index.ts';
import { resolvingIterator } from './value-iterator.ts';

/** The engine that holds the pointers and all small values. */
export type HostEngine = Pick<LevelEngine, Exclude<keyof Engine, 'valueBytes'>>;

type Deps = { readonly disk: Disk; readonly clock: Clock };

/** The limits of one step of a collection, for which a checkpoint may have to wait. */
const stepBytesMax = 4 * 1024 * 1024;
const stepValuesMax = 4096;

/** Opens the state's engine: LevelDB with a value log. Throws like `LevelEngine.open`. */
export async function openDiskEngine(
  options: LevelEngineOptions & ValueFilesOptions,
  deps: Deps,
): Promise<ValueLogEngine> {
  return await ValueLogEngine.open(await LevelEngine.open(options, deps), options, deps);
}

export class ValueLogEngine implements Engine {
  readonly host: HostEngine;
  readonly #files: ValueFiles;
  readonly #clock: Clock;
  /** The numbers of the open snapshots, ascending. */
  readonly #snapshots = new Set<number>();
  #snapshotCount = 0;
  /** For each collected file, the last snapshot that may read it. */
  readonly #obsolete = new Map<number, number>();
  /** Never rejects. */
  #lastTurn: Promise<unknown> = Promise.resolve();
  /** Set until `reopen` succeeds. */
  #failure: { readonly error: unknown } | undefined;
  #failureCount = 0;
  #isHostReopened = false;
  #isClosed = false;

  private constructor(host: HostEngine, files: ValueFiles, clock: Clock) {
    this.host = host;
    this.#files = files;
    this.#clock = clock;
  }

  /** Takes ownership of `host`, even if it rejects. */
  static async open(
    host: HostEngine,
    options: ValueFilesOptions,
    { disk, clock }: Deps,
  ): Promise<ValueLogEngine> {
    const engine = new ValueLogEngine(host, new ValueFiles(options, disk), clock);
    await engine.#files.load(host).catch(async (error: unknown) => {
      await engine.close();
      throw error;
    });
    return engine;
  }

  get valueBytes(): number {
    return [...this.fileLengths.values()].reduce((sum, length) => sum + length, 0);
  }

  /** By file number. */
  get fileLengths(): ReadonlyMap<number, number> {
    return this.#files.lengths;
  }

  get(key: string): string | undefined {
    const stored = this.host.get(key);
    return stored !== undefined && isPointer(stored) ? this.#files.read(placeOf(stored)) : stored;
  }

  snapshot(): EngineSnapshot {
    const snapshot = this.host.snapshot();
    if (this.#files.isEmpty) return snapshot;
    const number = (this.#snapshotCount += 1);
    this.#snapshots.add(number);
    const read = (pointer: string): string => {
      if (this.#snapshots.has(number)) return this.#files.read(placeOf(pointer));
      throw new ViewEndedError('the view was closed while it was read');
    };
    return {
      iterate: (range) => resolvingIterator(snapshot.iterate(range), { read, clock: this.#clock }),
      close: () => {
        this.#snapshots.delete(number);
        snapshot.close();
      },
    };
  }

  async write(writes: Iterable<EngineWrite>): Promise<void> {
    invariant(!this.#isClosed, 'write on an engine that is closed');
    await this.#inTurn(async () => await this.#commit(writes));
  }

  /** Returns true if the value was replaced or deleted; false once the engine is closed. Blocks for one lookup. */
  isGarbage(value: PlacedValue): boolean {
    return !this.#isClosed && !this.#isLive(value);
  }

  /** Returns the values that cover the given positions of a file; none once the engine is closed. */
  async sample(file: number, positions: readonly number[]): Promise<readonly PlacedValue[]> {
    return await this.#inTurn(async () => {
      if (this.#isClosed) return [];
      const values: PlacedValue[] = [];
      const snapshot = this.host.snapshot();
      try {
        for (const position of positions) {
          const value = await findValueAt(snapshot, { file, position });
          if (value !== undefined) values.push(value);
        }
      } finally {
        snapshot.close();
      }
      return values;
    });
  }

  /**
   * Moves the live values of a file to another, in steps between writes, and leaves it to `removeObsolete`. Returns
   * false if the disk was full or the engine closed meanwhile. `breathe` lets other work run, and may throw to stop.
   */
  async collect(file: number, breathe: () => Promise<void>): Promise<boolean> {
    const failureCount = this.#failureCount;
    /** Returns false if a write has failed, since `reopen` may have made the file active again. */
    const step = async (work: () => Promise<void> | void): Promise<boolean> =>
      await this.#inTurn(async () => {
        if (this.#isClosed || this.#failure !== undefined) return false;
        if (this.#failureCount !== failureCount) return false;
        await work();
        return this.#failureCount === failureCount;
      });
    const values: PlacedValue[] = [];
    const begin = async (): Promise<void> => {
      this.#files.seal(file);
      const length = this.fileLengths.get(file) ?? 0;
      for (const value of await readValues(this.host, file, length)) values.push(value);
    };
    if (!(await step(begin))) return false;
    const rest = values.toReversed();
    while (rest.length > 0) {
      if (!(await step(async () => await this.#moveSome(rest, breathe)))) return false;
    }
    return await step(async () => {
      if (!(await this.#tryCommit(deleteRecords(file, values)))) return;
      this.#files.forget(file);
      this.#obsolete.set(file, this.#snapshotCount);
    });
  }

  /** Removes the collected files that no snapshot can read. */
  async removeObsolete(): Promise<void> {
    await this.#inTurn(async () => {
      const [oldest = Infinity] = this.#snapshots;
      for (const [file, lastReader] of this.#obsolete) {
        if (this.#isClosed || oldest <= lastReader) continue;
        this.#obsolete.delete(file);
        await this.#files.remove(file);
      }
    });
  }

  async reopen(endViews: () => void): Promise<void> {
    await this.#inTurn(async () => {
      // An earlier attempt may have failed only after this.
      if (!this.#isHostReopened) await this.host.reopen(endViews);
      this.#isHostReopened = true;
      // The failed batch may have survived or not.
      await this.#files.load(this.host);
      this.#failure = undefined;
    });
  }

  async endTable(): Promise<void> {
    await this.host.endTable();
  }

  tables(): readonly EngineFile[] {
    return this.host.tables();
  }

  async compact(range: { readonly first: string; readonly last: string }): Promise<void> {
    await this.host.compact(range);
  }

  async hasObsoleteTables(): Promise<boolean> {
    return await this.host.hasObsoleteTables();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#snapshots.clear();
    await this.#lastTurn;
    await this.host.close();
    await this.#files.close();
  }

  #isLive(value: PlacedValue): boolean {
    return this.host.get(value.key) === pointerTo(value);
  }

  /** Takes values from the end of `rest`, and writes the live ones again. */
  async #moveSome(rest: PlacedValue[], breathe: () => Promise<void>): Promise<void> {
    const puts: EngineWrite[] = [];
    for (let count = 0, bytes = 0; count < stepValuesMax && bytes < stepBytesMax; count += 1) {
      const value = rest.pop();
      if (value === undefined) break;
      await breathe();
      if (!this.#isLive(value)) continue;
      puts.push({ kind: 'put', key: value.key, value: this.#files.read(value), isRaw: true });
      bytes += value.length;
    }
    if (puts.length > 0) await this.#tryCommit(puts);
  }

  /** Returns false on a full disk. That fails the next `write` too, whose caller knows how to recover. */
  async #tryCommit(writes: Iterable<EngineWrite>): Promise<boolean> {
    return await this.#commit(writes).then(
      () => true,
      (error: unknown) => {
        if (isNoSpace(error)) return false;
        throw error;
      },
    );
  }

  async #commit(writes: Iterable<EngineWrite>): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure.error;
    const batch = new ValueBatch(this.#files.end);
    try {
      await this.host.write(batch.separate(writes), async () => await this.#files.append(batch));
    } catch (error) {
      this.#failure = { error };
      this.#failureCount += 1;
      this.#isHostReopened = false;
      throw error;
    }
    this.#files.onCommitted(batch);
  }

  /** Runs writes and the steps of a collection one at a time, so that no step moves a value that was replaced. */
  async #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const running = this.#lastTurn.then(work);
    this.#lastTurn = running.catch(() => undefined);
    return await running;
  }
}
