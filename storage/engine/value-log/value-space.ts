/** The sizes of the value log that follow its volume. */
import { diskBudget } from '../../space/disk-budget.ts';
import type { DiskPressure } from '../../space/disk-budget.ts';
import type { Disk, DiskSpace } from '../../disk/disk.ts';
import { measureSpace } from '../../disk/measure-space.ts';

const mib = 1024 * 1024;
/** Garbage per live byte. With the error of the estimate, the files stay within twice their live values. */
const garbageRatios: Record<DiskPressure, number> = { none: 0.6, tight: 0.4, full: 0.25 };
/** Room to delete the records of a file. */
const recordsBytes = mib;
/** Room for LevelDB to flush its memtable. Checkpoints stop well above it, so that a collection can still run. */
const flushBytesMax = 10 * mib;
const flushFraction = 1 / 64;

export type ValueSpaceOptions = {
  readonly path: string;
  /** A file takes no further value once it has this size. By default it follows the volume. */
  readonly fileBytesMax?: number;
};

export class ValueSpace {
  pressure: DiskPressure = 'none';
  readonly #options: ValueSpaceOptions;
  readonly #disk: Disk;
  #space: DiskSpace = { freeBytes: Infinity, totalBytes: Infinity };

  constructor(options: ValueSpaceOptions, disk: Disk) {
    this.#options = options;
    this.#disk = disk;
  }

  get fileBytesMax(): number {
    return this.#options.fileBytesMax ?? diskBudget(this.#space.totalBytes).fileBytes;
  }

  async measure(): Promise<void> {
    this.#space = (await measureSpace(this.#disk, this.#options.path)) ?? this.#space;
  }

  garbageLimitFor(liveBytes: number): number {
    const { garbageBytes } = diskBudget(this.#space.totalBytes, this.pressure);
    return garbageRatios[this.pressure] * liveBytes + garbageBytes;
  }

  /** Returns true if there is room to collect a file with that many live bytes. */
  canMove(liveBytes: number): boolean {
    const { freeBytes, totalBytes } = this.#space;
    const flushBytes = liveBytes > 0 ? Math.min(flushBytesMax, flushFraction * totalBytes) : 0;
    return freeBytes >= recordsBytes + liveBytes + flushBytes;
  }
}
