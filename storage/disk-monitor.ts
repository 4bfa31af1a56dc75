/** Polls the free space of the data directory and raises an alarm before it runs out (W-13), or at once if it has (W-15). */
import type { Clock, Timer } from '../base/clock.ts';
import type { LogFields, Logger } from '../base/logger.ts';
import type { DiskRoom } from './disk-room.ts';
import type { Disk, DiskSpace } from './disk/disk.ts';
import { measureSpace } from './disk/measure-space.ts';

const intervalMs = 1000;
/**
 * Free space required on a large disk: the preallocated next segment (64 MiB), entries in flight (128 MiB), a
 * checkpoint and a LevelDB compaction (about 150 MiB). The rest covers one poll interval and the writes that continue
 * during the alarm.
 */
const reserveBytesMax = 512 * 1024 * 1024;
/** The reserve on a disk under 2 GiB, as a fraction of its size. */
const reserveFraction = 0.25;
/**
 * Checkpoint size as a fraction of the reserve. Two may be pending, and each is written to the change log, LevelDB's
 * log and a table.
 */
const checkpointFraction = 0.1;
/** Hysteresis: the alarm clears only at this multiple of the reserve. */
const clearFactor = 1.25;

/** `isLow` is the alarm. `freeBytes` is undefined until the first successful poll. */
export type DiskStatus = { readonly freeBytes: number | undefined; readonly isLow: boolean };

type Deps = {
  readonly disk: Pick<Disk, 'space'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly room?: Pick<DiskRoom, 'isWaiting' | 'onShortage'>;
  /** Called after each poll with the free space beyond what clears the alarm, which may be negative. */
  readonly onMeasured?: (sizes: {
    readonly totalBytes: number;
    readonly spareBytes: number;
  }) => void;
  /** Called when the alarm is raised or cleared. */
  readonly onChange: (isLow: boolean) => void;
};

export class DiskMonitor {
  readonly #directory: string;
  readonly #deps: Deps;
  #status: DiskStatus = { freeBytes: undefined, isLow: false };
  #timer: Timer | undefined;
  #isClosed = false;
  /** Since the last poll, or at it. */
  #wasBelowReserve = false;

  private constructor(directory: string, deps: Deps) {
    this.#directory = directory;
    this.#deps = deps;
  }

  /** Polls now, then every second until closed. */
  static start(directory: string, deps: Deps): DiskMonitor {
    const monitor = new DiskMonitor(directory, deps);
    deps.room?.onShortage(() => monitor.#onShortage());
    void monitor.#poll();
    return monitor;
  }

  /** The result of the last poll. */
  get status(): DiskStatus {
    return this.#status;
  }

  /** Idempotent. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  async #poll(): Promise<void> {
    const space = await measureSpace(this.#deps.disk, this.#directory);
    if (this.#isClosed) return;
    if (space !== undefined) this.#update(space);
    // Without any measurement, only a write that waits can have raised the alarm.
    else if (this.#status.freeBytes === undefined) this.#setAlarm(this.#isWaiting, {});
    this.#timer = this.#deps.clock.after(intervalMs, () => {
      void this.#poll();
    });
  }

  get #isWaiting(): boolean {
    return this.#deps.room?.isWaiting === true;
  }

  #onShortage(): void {
    this.#wasBelowReserve = true;
    if (!this.#isClosed) this.#setAlarm(true, { freeBytes: 0 });
  }

  #update({ freeBytes, totalBytes }: DiskSpace): void {
    const reserveBytes = reserveOf(totalBytes);
    const isLow = freeBytes < reserveBytes * (this.#status.isLow ? clearFactor : 1);
    if (isLow && freeBytes >= reserveBytes && this.#wasBelowReserve) {
      this.#deps.logger.warn(
        { freeBytes, neededBytes: Math.ceil(reserveBytes * clearFactor) },
        'the disk of this node has more free space, but not yet enough for writes to resume',
      );
    }
    this.#wasBelowReserve = freeBytes < reserveBytes;
    this.#status = { ...this.#status, freeBytes };
    this.#setAlarm(isLow || this.#isWaiting, { freeBytes, reserveBytes });
    this.#deps.onMeasured?.({ totalBytes, spareBytes: freeBytes - reserveBytes * clearFactor });
  }

  #setAlarm(isLow: boolean, fields: LogFields): void {
    const { logger, onChange } = this.#deps;
    if (isLow === this.#status.isLow) return;
    this.#status = { ...this.#status, isLow };
    if (isLow) {
      logger.error(
        fields,
        'the disk of this node is nearly full: free some space, and writes resume automatically',
      );
    } else {
      logger.info(fields, 'the disk of this node has enough free space again');
    }
    onChange(isLow);
  }
}

/** Returns the largest checkpoint, in bytes, that the reserve covers; Infinity if the disk size is unknown. */
export async function findCheckpointBytesMax(
  disk: Deps['disk'],
  directory: string,
): Promise<number> {
  const space = await measureSpace(disk, directory);
  return space === undefined
    ? Infinity
    : Math.floor(checkpointFraction * reserveOf(space.totalBytes));
}

function reserveOf(totalBytes: number): number {
  return Math.min(reserveBytesMax, Math.floor(totalBytes * reserveFraction));
}
