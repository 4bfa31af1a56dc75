/**
 * An engine that keeps large values out of LevelDB, which would write each of them again in every compaction. They go
 * to append-only files, and LevelDB gets pointers (key-value separation, as in Lu et al., "WiscKey", 2016).
 *
 * A batch's values are durable before its pointers are written, so LevelDB alone decides what a crash leaves (D-4).
 */
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import type { Logger } from '../../../base/logger.ts';
import type { DiskPressure } from '../../space/disk-budget.ts';
import type { Disk } from '../../disk/disk.ts';
import { isNoSpace } from '../../disk/no-space.ts';
import { ViewEndedError } from '../../errors.ts';
import type { Engine, EngineFile, EngineLinks, EngineSnapshot, EngineWrite } from '../engine.ts';
import { fileName, linkAll } from '../level-directory.ts';
import { LevelEngine } from '../level-engine.ts';
import type { LevelEngineOptions } from '../level-engine.ts';
import { ValueBatch } from './value-batch.ts';
import { ValueCollector } from './value-collector.ts';
import type { StepOutcome, ValueGarbage } from './value-collector.ts';
import { ValueFiles } from './value-files.ts';
import type { ValueFilesOptions } from './value-files.ts';
import { isPointer, placeOf } from './value-index.ts';
import { resolvingIterator } from './value-iterator.ts';
import { ValueReaders } from './value-readers.ts';
import { ValueResolver } from './value-resolver.ts';
import { ValueSpace } from './value-space.ts';
import type { ValueSpaceOptions } from './value-space.ts';

/** The engine that holds the pointers and all small values. */
export type HostEngine = Pick<
  LevelEngine,
  | Exclude<keyof Engine, 'holdFiles' | 'valueBytes' | 'deadValueBytes' | 'findHead' | 'fetchHead'>
  | 'budget'
  | 'probe'
  | 'writeSample'
>;

/** The files that a survey samples between two writes. */
const sampledFilesMax = 16;

type Pair = readonly [key: string, value: string];
type Options = ValueFilesOptions & ValueSpaceOptions;
type Deps = { readonly disk: Disk; readonly clock: Clock; readonly logger?: Logger };

/** Opens the state's engine: LevelDB with a value log. Throws like `LevelEngine.open`. */
export async function openDiskEngine(
  options: LevelEngineOptions & Options,
  deps: Deps,
): Promise<ValueLogEngine> {
  return await ValueLogEngine.open(await LevelEngine.open(options, deps), options, deps);
}

/** Returns the engine in which a scan reads pointers instead of large values. */
export function hostOf(engine: Engine): Engine {
  return engine instanceof ValueLogEngine ? engine.host : engine;
}

/** Returns undefined for an engine in memory. */
export function levelOf(engine: Engine): LevelEngine | undefined {
  const host = hostOf(engine);
  return host instanceof LevelEngine ? host : undefined;
}

export class ValueLogEngine implements Engine {
  readonly host: HostEngine;
  /** Counts the batches that may have made garbage. */
  writeCount = 0;
  readonly #files: ValueFiles;
  readonly #path: string;
  readonly #clock: Clock;
  readonly #toleratesDamage: boolean;
  readonly #space: ValueSpace;
  readonly #readers: ValueReaders;
  readonly #values: ValueResolver;
  readonly #collector: ValueCollector;
  /** Never rejects. */
  #lastTurn: Promise<unknown> = Promise.resolve();
  /** Set until `reopen` succeeds. */
  #failure: { readonly error: unknown } | undefined;
  #isHostReopened = false;
  #isClosed = false;

  private constructor(host: HostEngine, options: Options, { disk, clock, logger }: Deps) {
    this.host = host;
    this.#files = new ValueFiles(options, disk);
    this.#path = options.path;
    this.#clock = clock;
    this.#space = new ValueSpace(options, disk);
    this.#readers = new ValueReaders(clock);
    this.#toleratesDamage = options.toleratesDamage === true;
    this.#values = new ValueResolver({
      host,
      files: this.#files,
      clock,
      toleratesDamage: this.#toleratesDamage,
    });
    this.#collector = new ValueCollector({
      host,
      files: this.#files,
      readers: this.#readers,
      space: this.#space,
      clock,
      readToMove: async (value) => await this.#values.readToMove(value),
      commit: async (writes) => await this.#tryCommit(writes),
      onDamage: ({ message }) => logger?.warn({ reason: message }, 'cannot collect a value file'),
    });
  }

  /** Takes ownership of `host`, even if it rejects. */
  static async open(host: HostEngine, options: Options, deps: Deps): Promise<ValueLogEngine> {
    const engine = new ValueLogEngine(host, options, deps);
    try {
      await engine.#space.measure();
      await engine.#files.load(host);
    } catch (error) {
      await engine.close();
      throw error;
    }
    return engine;
  }

  get garbage(): ValueGarbage {
    return this.#collector.garbage;
  }

  /** Lists those of the files that have garbage and may be collected. */
  garbageIn(numbers: Iterable<number>): ValueGarbage['files'] {
    const { files, expiring } = this.#collector.garbageIn(numbers);
    return [...files, ...expiring];
  }

  get valueBytes(): number {
    return this.#files.sizeBytes;
  }

  get tableBytes(): number {
    return this.host.tableBytes;
  }

  get deadValueBytes(): number {
    return this.valueBytes - this.#collector.liveBytes;
  }

  /** By file number. */
  get fileLengths(): ReadonlyMap<number, number> {
    return this.#files.lengths;
  }

  get(key: string): string | undefined {
    const stored = this.host.get(key);
    return stored !== undefined && isPointer(stored) ? this.#values.read(stored) : stored;
  }

  findHead(key: string): Pair | undefined {
    const stored = this.host.get(key);
    if (stored === undefined) return undefined;
    if (!isPointer(stored)) return [key, stored];
    return this.#values.resolve([key, stored], true);
  }

  async fetch(key: string): Promise<string | undefined> {
    const stored = await this.host.fetch(key);
    if (stored === undefined || !isPointer(stored)) return stored;
    // The file may have been collected since, so a direct read must look the pointer up again.
    return (await this.#files.tryFetch(placeOf(stored))) ?? this.get(key);
  }

  async fetchHead(key: string): Promise<Pair | undefined> {
    const stored = await this.host.fetch(key);
    if (stored === undefined) return undefined;
    if (!isPointer(stored)) return [key, stored];
    return (await this.#values.tryFetch([key, stored], true)) ?? this.findHead(key);
  }

  mayBlock(): boolean {
    return this.host.mayBlock();
  }

  snapshot(): EngineSnapshot {
    const snapshot = this.host.snapshot();
    if (this.#files.isEmpty) return snapshot;
    const reader = this.#readers.open(this.#files.newest);
    return {
      iterate: (range) => {
        const headsOnly = range.headsOnly === true;
        const findOmitted = ([key, pointer]: Pair): Pair | undefined =>
          range.omitsValue?.(key) === true && placeOf(pointer) !== undefined
            ? Object.assign([key, ''] as const, { isHead: true })
            : undefined;
        const read = (pair: Pair): Pair => {
          if (!this.#readers.isOpen(reader))
            throw new ViewEndedError('the view was closed while it was read');
          return findOmitted(pair) ?? this.#values.resolve(pair, headsOnly);
        };
        return resolvingIterator(snapshot.iterate(range), {
          read,
          fetch: async (pair) =>
            findOmitted(pair) ?? (await this.#values.tryFetch(pair, headsOnly)) ?? read(pair),
          mayBlock: () => this.mayBlock(),
          clock: this.#clock,
        });
      },
      close: () => {
        this.#readers.close(reader);
        snapshot.close();
      },
    };
  }

  async write(writes: Iterable<EngineWrite>): Promise<void> {
    invariant(!this.#isClosed, 'write on an engine that is closed');
    await this.#inTurn(async () => {
      const { bytes } = await this.#commit(writes);
      this.writeCount += 1;
      if (!this.#toleratesDamage) await this.#collector.keepUp(bytes);
    });
  }

  /** Pressure lowers the limit on garbage. */
  setPressure(pressure: DiskPressure): void {
    this.#space.pressure = pressure;
  }

  /** Renews the estimate of the garbage in these files. */
  async survey(files: readonly number[]): Promise<void> {
    for (let at = 0; at < files.length; at += sampledFilesMax) {
      const samples = await this.#inTurn(async () =>
        this.#isClosed ? [] : await this.#collector.sample(files.slice(at, at + sampledFilesMax)),
      );
      try {
        await this.#collector.estimate(samples, async (keys) => await this.host.probe(keys));
      } catch (error) {
        if (!(error instanceof ViewEndedError)) throw error;
      }
    }
  }

  /** Estimates the size of the values that are neither garbage nor history. Calls `breathe` between files. */
  async measureLive(breathe: () => Promise<void>): Promise<number> {
    for (const file of this.#collector.unsurveyed) {
      await this.survey([file]);
      await breathe();
    }
    return this.#collector.liveBytes;
  }

  /** Takes one step in the collection of a file, between writes. */
  async collectSome(file: number): Promise<StepOutcome> {
    return await this.#inTurn(async () =>
      this.#isClosed || this.#failure !== undefined
        ? 'lacksSpace'
        : await this.#collector.step(file),
    );
  }

  /** Takes all steps. Returns false if the file stays. */
  async collect(file: number): Promise<boolean> {
    for (;;) {
      const outcome = await this.collectSome(file);
      if (outcome !== 'moved') return outcome === 'collected';
    }
  }

  /** Removes the collected files whose last snapshot has closed. */
  async removeObsolete(): Promise<void> {
    await this.#inTurn(async () => {
      if (!this.#isClosed) await this.#collector.removeObsolete();
    });
  }

  async reopen(endViews: () => void): Promise<void> {
    await this.#inTurn(async () => {
      // An earlier attempt may have failed only after this.
      if (!this.#isHostReopened) await this.host.reopen(endViews);
      this.#isHostReopened = true;
      // The failed batch may have survived or not.
      await this.#files.load(this.host);
      this.#collector.onReloaded();
      this.#failure = undefined;
    });
  }

  async linkFiles(target: string, onPinned?: () => void): Promise<EngineLinks> {
    return await new Promise((resolve) => {
      void this.#inTurn(async () => {
        await new Promise<void>((endTurn) => resolve(this.#link(target, endTurn).finally(endTurn)));
        onPinned?.();
      });
    });
  }

  async #link(target: string, onPinned: () => void): Promise<EngineLinks> {
    const values = Array.from(this.fileLengths, ([number, sizeBytes]) => ({
      name: fileName(number, 'values'),
      sizeBytes,
    }));
    // It keeps the files until they are linked. Later, collecting a linked file would take space instead of freeing it.
    const release = this.holdFiles();
    try {
      const { files } = await this.host.linkFiles(target, onPinned);
      await linkAll(
        { path: this.#path, target },
        values.map(({ name }) => name),
      );
      return { files: [...values, ...files], release };
    } catch (error) {
      release();
      throw error;
    }
  }

  holdFiles(names?: readonly string[]): () => void {
    const linked = new Set(names);
    const last =
      names === undefined
        ? this.#files.newest
        : [...this.fileLengths.keys()].findLast((it) => linked.has(fileName(it, 'values')));
    const reader = this.#readers.open(last ?? 0, { isHeld: true });
    return () => this.#readers.close(reader);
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

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#readers.closeAll();
    await this.#lastTurn;
    await this.host.close();
    await this.#files.close();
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

  async #commit(writes: Iterable<EngineWrite>): Promise<ValueBatch> {
    if (this.#failure !== undefined) throw this.#failure.error;
    const batch = new ValueBatch(this.#files.end, this.#space.fileBytesMax);
    try {
      await this.host.write(batch.separate(writes), async () => await this.#files.append(batch));
    } catch (error) {
      this.#failure = { error };
      this.#collector.abandonJob();
      this.#isHostReopened = false;
      throw error;
    }
    this.#files.onCommitted(batch);
    return batch;
  }

  /** Runs writes and the steps of a collection one at a time. */
  async #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const running = this.#lastTurn.then(work);
    this.#lastTurn = running.catch(() => undefined);
    return await running;
  }
}
