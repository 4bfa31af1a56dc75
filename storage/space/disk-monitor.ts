/** Polls the free space of the data directory and raises an alarm before it runs out (W-13), or at once if it has (W-15). */
import type { DiskStatus } from '../../base/node-state.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { LogFields, Logger } from '../../base/logger.ts';
import type { DiskBudget } from './disk-budget.ts';
import { diskBudget } from './disk-budget.ts';
import type { DiskRoom } from './disk-room.ts';
import type { Disk, DiskSpace } from '../disk/disk.ts';
import { measureSpace } from '../disk/measure-space.ts';

const intervalMs = 1000;
/** Near the reserve. In one second, a fast writer could pass every threshold down to the alarm. */
const nearIntervalMs = 100;
const nearFactor = 2;
/** Hysteresis: the alarm and the crowding end only at this multiple of the reserve. */
const clearFactor = 1.25;
/** The budget is tight below the first multiple of the reserve, until the second is free again. */
const tightFactors = [1.4, 1.8] as const;
/** The disk is crowded below this multiple. The budget is tight before that, and may free enough space by itself. */
const crowdedFactor = 1.2;
/**
 * Held files free their space by themselves, and writes are slowed meanwhile (node/disk/held-files.ts). So during a hold,
 * the disk is crowded only below this multiple of the reserve.
 */
const heldFactor = 1.05;
/** The time that the space of a hold takes to come back. */
const releaseMs = 30_000;

type Deps = {
  readonly disk: Pick<Disk, 'space'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly room?: Pick<DiskRoom, 'isWaiting' | 'onShortage'>;
  /** Returns true while a backup or a snapshot keeps old files on disk. */
  readonly isHeld?: () => boolean;
  /** Called after each poll with the free space beyond what clears the alarm, which may be negative. */
  readonly onMeasured?: (sizes: {
    readonly totalBytes: number;
    readonly spareBytes: number;
    readonly budget: DiskBudget;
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
  #isNear = false;
  #isTight = false;
  /** A hold does not raise it. */
  #isCrowdedByData = false;
  #isCrowded = false;
  #heldUntil = -Infinity;
  /** Since the last poll, or at it. */
  #wasBelowReserve = false;

  private constructor(directory: string, deps: Deps) {
    this.#directory = directory;
    this.#deps = deps;
  }

  /** Polls now, then at least every second until closed. */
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

  /** True if the largest database must leave the remaining space to the others. */
  get isCrowded(): boolean {
    return this.#isCrowded && !this.#status.isLow;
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
    this.#timer = this.#deps.clock.after(this.#isNear ? nearIntervalMs : intervalMs, () => {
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
    const { reserveBytes } = diskBudget(totalBytes);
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
    this.#isNear = freeBytes < reserveBytes * nearFactor && !this.#status.isLow;
    this.#isTight = freeBytes < reserveBytes * tightFactors[this.#isTight ? 1 : 0];
    this.#updateCrowding(freeBytes / reserveBytes);
    const pressure = this.#isTight ? 'tight' : 'none';
    this.#deps.onMeasured?.({
      totalBytes,
      spareBytes: freeBytes - reserveBytes * clearFactor,
      budget: diskBudget(totalBytes, this.#status.isLow ? 'full' : pressure),
    });
  }

  #updateCrowding(freeReserves: number): void {
    const now = this.#deps.clock.monotonic();
    if (this.#deps.isHeld?.() === true) this.#heldUntil = now + releaseMs;
    if (freeReserves >= clearFactor) this.#isCrowdedByData = false;
    else if (now >= this.#heldUntil && freeReserves < crowdedFactor) this.#isCrowdedByData = true;
    this.#isCrowded = this.#isCrowdedByData || freeReserves < heldFactor;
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
