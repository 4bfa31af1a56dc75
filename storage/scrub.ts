/**
 * Slowly and continuously rereads the log and the state to find bit rot before the data is needed (H-4). This file
 * schedules the reads; `wal/segment-check.ts` and `engine/table-check.ts` verify them. Damage is reported to `onFatal`.
 *
 * It skips LevelDB's own log, which is short, and the change log and metadata files, which are verified on every read.
 * Recently used data comes from the page cache, not the device.
 */
import type { Clock, Timer } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import type { Disk } from './disk/disk.ts';
import type { Engine } from './engine/engine.ts';
import { checkTable } from './engine/table-check.ts';
import { checkSegment } from './wal/segment-check.ts';
import type { Wal } from './wal/wal.ts';

/** Half a week, so that data written just after a pass begins is still checked within a week. */
const passMs = 3.5 * 24 * 60 * 60 * 1000;
/** Bytes read per event loop turn. This blocks about as long as an uncached LevelDB lookup. */
const chunkBytes = 64 * 1024;

type ScrubDeps = {
  readonly log: Pick<Wal, 'segments' | 'sizeBytes'>;
  /** Returns the current engine, which a snapshot install replaces. */
  readonly engine: () => Pick<Engine, 'tables' | 'valueBytes'>;
  /** Verifies every record of the state and yields the length of each chunk. */
  readonly checkRecords?: (chunkBytes: number) => AsyncGenerator<number, void, undefined>;
  readonly disk: Pick<Disk, 'open'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Called on damage or a read error (W-6, W-12, S-12). The node must stop. */
  readonly onFatal: (error: unknown) => void;
};

export class Scrub {
  readonly #deps: ScrubDeps;
  #timer: Timer | undefined;
  /** Interrupts the current sleep. */
  #wake: () => void = () => undefined;
  #isClosed = false;
  /** Resolves when the loop ends; never rejects. */
  readonly #running: Promise<void>;

  private constructor(deps: ScrubDeps) {
    this.#deps = deps;
    this.#running = this.#run();
  }

  /** Reads the first chunk immediately and runs until closed. */
  static start(deps: ScrubDeps): Scrub {
    return new Scrub(deps);
  }

  /** Resolves once reading has stopped. Idempotent. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#wake();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { clock, onFatal } = this.#deps;
    try {
      while (!this.#isClosed) {
        const endsAt = clock.monotonic() + passMs;
        await this.#pass();
        await this.#sleep(endsAt - clock.monotonic());
      }
    } catch (error) {
      if (!this.#isClosed) onFatal(error);
    }
  }

  /** Checks every file that exists now, unless it is removed first. */
  async #pass(): Promise<void> {
    const { log, engine, checkRecords, disk, random, logger } = this.#deps;
    const tables = engine().tables?.() ?? [];
    const tableBytes = tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    // Check records too, because a compaction gives damaged blocks valid checksums. They are about as large as the
    // tables and the value log.
    const recordBytes = tableBytes + (engine().valueBytes ?? 0);
    const records =
      checkRecords === undefined || recordBytes === 0 ? [] : [checkRecords(chunkBytes)];
    const totalBytes = log.sizeBytes + tableBytes + records.length * recordBytes;
    const files = [
      ...log.segments.map(({ number }) =>
        checkSegment(() => log.segments.find((each) => each.number === number), chunkBytes),
      ),
      ...tables.map(({ path }) => checkTable(path, { disk, chunkBytes })),
      ...records,
    ];
    // Progress is not persisted. A random start lets a node that restarts daily cover different files each day.
    const first = Math.floor(random.next() * files.length);
    let readBytes = 0;
    for (const chunks of [...files.slice(first), ...files.slice(0, first)]) {
      for await (const bytes of chunks) {
        readBytes += bytes;
        await this.#sleep((passMs * bytes) / totalBytes);
        if (this.#isClosed) return;
      }
    }
    logger.info({ readBytes }, 'scrubbed the log and the state: no damage found');
  }

  async #sleep(ms: number): Promise<void> {
    if (this.#isClosed || ms <= 0) return;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      this.#timer = this.#deps.clock.after(ms, resolve);
    });
  }
}
