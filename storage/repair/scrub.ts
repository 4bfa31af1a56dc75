/**
 * Slowly and continuously rereads the tables, the log and the records to find bit rot before the data is needed (H-4).
 * This file paces the reads; `engine/table-check.ts` and `wal/segment-check.ts` verify them. The pace follows the current
 * size, and a pass that is behind its time catches up at a bounded rate.
 *
 * It skips LevelDB's own log, which is short, and the change log and metadata files, which are verified on every read.
 * Recently used data comes from the page cache, not the device.
 */
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Backlog, Step, Task } from '../../base/scheduler.ts';
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import type { Engine } from '../engine/engine.ts';
import { fileName } from '../engine/level-directory.ts';
import { checkTable } from '../engine/table-check.ts';
import { IoError, isUnderRepair } from '../errors.ts';
import { decodeScrubProgress, encodeScrubProgress, newPass } from './scrub-progress.ts';
import type { ScrubProgress } from './scrub-progress.ts';
import { checkSegment } from '../wal/segment-check.ts';
import type { Wal } from '../wal/wal.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

/** Half a week, so that data written just after a pass begins is still checked within a week. */
const passMs = 3.5 * 24 * 60 * 60 * 1000;
/** Bytes per read. They grow with the state, because a busy node has time for only a few steps a second. */
const chunkBytesMin = 64 * 1024;
const chunkBytesMax = 1024 * 1024;
const stepMs = 100;
/** Unless it was requested, a pass reads at most this many times its even pace, or the rate below if that is more. */
const hurryFactor = 4;
const hurryBytesPerMs = (4 * 1024 * 1024) / 1000;
const hurryPauseMsMin = 250;
/** Shorter pauses are added up. The progress is stored before each pause, and this often without one. */
const pauseMsMin = 2 * 60_000;
const stepsPerMeasurement = 256;
/** As a file's number: every file of its kind is checked. */
const allFiles = Number.MAX_SAFE_INTEGER;

type Chunks = AsyncGenerator<number, void, undefined>;

type ScrubDeps = {
  /** The data directory. */
  readonly directory: string;
  readonly log: Pick<Wal, 'segments' | 'sizeBytes'>;
  /** Returns the current engine, which a snapshot install replaces. */
  readonly engine: () => Pick<Engine, 'tables' | 'tableBytes' | 'valueBytes'>;
  /** See `KvStateMachine.checkRecords`. */
  readonly checkRecords: (chunkBytes: number, cursor: { after: string }) => Chunks;
  /** Its writes must fail on a full disk, not wait. */
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Wakes the task. A pause does not count the time that the machine sleeps, but the schedule does. */
  readonly onOverslept?: () => void;
};

/** A step rejects on a read error, or on damage that the running node cannot repair (W-6, W-12, S-12). */
export class Scrub implements Task {
  readonly name = 'scrub';
  readonly #deps: ScrubDeps;
  /** Undefined until the first step has read the file. */
  #progress: ScrubProgress | undefined;
  #chunks: Chunks | undefined;
  /** The next step begins a pass without pauses. */
  #isRequested = false;
  /** Checked of the current file, which a restart begins again. */
  #fileBytes = 0;
  #totalBytes = 1;
  #stepsSincePause = 0;
  #isPaused = false;
  #earnedMs = 0;
  /** When the bytes that were read so far are within the highest rate. */
  #allowedAt = -Infinity;
  #storedAt: number;
  #lastPass = { checkedBytes: 0, damagedCount: 0 };

  constructor(deps: ScrubDeps) {
    this.#deps = deps;
    this.#storedAt = deps.clock.monotonic();
  }

  /** The counts are those of the last pass that ended since the start. */
  get status(): {
    readonly isRunning: boolean;
    readonly completedAtMs: number;
    readonly checkedBytes: number;
    readonly damagedCount: number;
  } {
    const isRunning = this.#isRequested || this.#progress?.requested !== 0;
    return {
      isRunning,
      completedAtMs: Math.floor(this.#progress?.completed ?? 0),
      ...this.#lastPass,
    };
  }

  /** Begins a whole pass without pauses, unless one is running. The caller wakes the task. */
  request(): void {
    this.#isRequested = this.#progress?.requested !== 1;
  }

  /** The bytes that should have been checked by now. The limit is the time of a whole pass. */
  backlog(): Backlog {
    const ratio = Math.max(0, -this.#aheadMs) / passMs;
    if (ratio >= 1 && this.#isPaused) this.#deps.onOverslept?.();
    return { amount: Math.round(Math.min(1, ratio) * this.#totalBytes), ratio };
  }

  async step(): Promise<Step> {
    const { clock } = this.#deps;
    this.#isPaused = false;
    const progress = await this.#currentPass();
    if (
      progress.bytes + this.#fileBytes === 0 &&
      progress.requested === 0 &&
      this.#aheadMs > pauseMsMin
    )
      return await this.#pause(0, this.#aheadMs);
    if (this.#stepsSincePause++ % stepsPerMeasurement === 0) this.#measure();
    const chunk = await (this.#chunks ??= this.#pass(progress)).next();
    if (chunk.done === true) return await this.#endPass(progress);
    const done = chunk.value;
    this.#earnedMs += (passMs * done) / this.#totalBytes;
    const idleMs = Math.min(this.#earnedMs, this.#aheadMs);
    if (progress.requested === 0 && idleMs >= pauseMsMin) return await this.#pause(done, idleMs);
    if (clock.monotonic() - this.#storedAt >= pauseMsMin) await this.#store();
    return progress.requested === 0 ? this.#limitRate(done) : { done };
  }

  #limitRate(done: number): Step {
    const now = this.#deps.clock.monotonic();
    const bytesPerMs = Math.max(hurryBytesPerMs, (hurryFactor * this.#totalBytes) / passMs);
    this.#allowedAt = Math.max(this.#allowedAt, now) + done / bytesPerMs;
    const idleMs = this.#allowedAt - now;
    return idleMs < hurryPauseMsMin ? { done } : { done, idleMs };
  }

  get #chunkBytes(): number {
    const bytes = Math.round((this.#totalBytes * stepMs) / passMs);
    return Math.min(chunkBytesMax, Math.max(chunkBytesMin, bytes));
  }

  /** The task must be stopped. Idempotent. */
  async close(): Promise<void> {
    await this.#chunks?.return();
    if (this.#stepsSincePause > 0) await this.#pause(0, 0);
  }

  /** Negative if the pass is behind. */
  get #aheadMs(): number {
    if (this.#progress === undefined) return 0;
    const { started, bytes } = this.#progress;
    const share = Math.min(1, (bytes + this.#fileBytes) / this.#totalBytes);
    return started + share * passMs - this.#deps.clock.wall();
  }

  async #currentPass(): Promise<ScrubProgress> {
    const now = this.#deps.clock.wall();
    this.#progress ??= (await this.#load()) ?? newPass({ completed: 0, started: now });
    // The wall clock may have been set back.
    this.#progress.started = Math.min(this.#progress.started, now + passMs);
    if (this.#isRequested) {
      await this.#chunks?.return();
      this.#begin({
        ...newPass({ completed: this.#progress.completed, started: now }),
        requested: 1,
      });
      this.#isRequested = false;
    }
    return this.#progress;
  }

  #begin(progress: ScrubProgress): void {
    this.#progress = progress;
    this.#chunks = undefined;
    this.#fileBytes = 0;
  }

  async #endPass({ bytes, damaged, started, completed }: ScrubProgress): Promise<Step> {
    const { clock, logger } = this.#deps;
    const now = clock.wall();
    if (damaged === 0)
      logger.info({ readBytes: bytes }, 'scrubbed the log and the state: no damage found');
    else logger.error({ count: damaged }, 'scrubbed the log and the state: damaged records remain');
    this.#lastPass = { checkedBytes: bytes, damagedCount: damaged };
    this.#begin(
      newPass({
        completed: damaged === 0 ? now : completed,
        started: Math.max(now, started + passMs),
      }),
    );
    return await this.#pause(0, Math.max(0, this.#aheadMs));
  }

  async #pause(done: number, idleMs: number): Promise<Step> {
    if (this.#stepsSincePause > 0) await this.#store();
    this.#earnedMs = 0;
    this.#stepsSincePause = 0;
    this.#isPaused = idleMs > 0;
    return { done, idleMs: Math.min(idleMs, passMs) };
  }

  /** The records are about as large as the tables and the value log. */
  #measure(): void {
    const { engine, log } = this.#deps;
    const { tableBytes = 0, valueBytes = 0 } = engine();
    this.#totalBytes = Math.max(1, log.sizeBytes + 2 * tableBytes + valueBytes);
  }

  /** Tables come first, because a compaction gives a damaged block a valid checksum. Only its records then show it. */
  async *#pass(progress: ScrubProgress): Chunks {
    const { log, disk } = this.#deps;
    const { directory, numbers } = this.#listTables();
    yield* this.#checkFiles(progress, { kind: 'table', numbers }, (number) =>
      checkTable(`${directory}/${fileName(number, 'ldb')}`, { disk, chunkBytes: this.#chunkBytes }),
    );
    const segments = log.segments.map(({ number }) => number);
    yield* this.#checkFiles(progress, { kind: 'segment', numbers: segments }, (number) =>
      checkSegment(() => log.segments.find((each) => each.number === number), chunkBytesMin),
    );
    yield* this.#checkRecords(progress);
  }

  /** A pass keeps the list for days, so the list has only numbers. */
  #listTables(): { readonly directory: string; readonly numbers: readonly number[] } {
    const tables = this.#deps.engine().tables?.() ?? [];
    return {
      directory: tables[0]?.path.replace(/\/[^/]+$/, '') ?? '',
      numbers: tables.map(({ path }) => Number.parseInt(path.slice(path.lastIndexOf('/') + 1), 10)),
    };
  }

  async *#checkFiles(
    progress: ScrubProgress,
    { kind, numbers }: { readonly kind: 'table' | 'segment'; readonly numbers: readonly number[] },
    check: (number: number) => Chunks | Iterable<number>,
  ): Chunks {
    for (const number of Float64Array.from(numbers).toSorted()) {
      if (number <= progress[kind]) continue;
      for await (const bytes of check(number)) {
        this.#fileBytes += bytes;
        yield bytes;
      }
      progress[kind] = number;
      progress.bytes += this.#fileBytes;
      this.#fileBytes = 0;
    }
    progress[kind] = allFiles;
  }

  async *#checkRecords(progress: ScrubProgress): Chunks {
    for (;;) {
      try {
        for await (const bytes of this.#deps.checkRecords(this.#chunkBytes, progress)) {
          progress.bytes += bytes;
          yield bytes;
        }
        return;
      } catch (error) {
        if (!isUnderRepair(error)) throw error;
        progress.damaged += 1;
        progress.after = error.key;
        yield 0;
      }
    }
  }

  async #load(): Promise<ScrubProgress | undefined> {
    const { disk, directory } = this.#deps;
    const bytes = await readUnlessUnreadable(disk, `${directory}/scrub`).catch(this.#warn);
    return bytes && decodeScrubProgress(bytes);
  }

  async #store(): Promise<void> {
    const { disk, directory, clock } = this.#deps;
    if (this.#progress === undefined) return;
    this.#storedAt = clock.monotonic();
    await replaceFile(
      disk,
      { directory, name: 'scrub' },
      encodeScrubProgress(this.#progress),
    ).catch(this.#warn);
  }

  readonly #warn = (error: unknown): undefined => {
    if (!(error instanceof IoError)) throw error;
    this.#deps.logger.warn({ err: error }, 'could not keep the progress of the scrub');
  };
}
