/**
 * Decides whether a read may block the main thread (D-9). Nothing says in advance whether a read will hit the page
 * cache, and a hit costs several times more through the thread pool. So direct reads are timed, and what they lose
 * comes out of a budget that refills with time. A rare disk read is free if the reads before have saved as much.
 */
import type { Clock } from '../../base/clock.ts';
import { diskReadCounter } from '../disk/disk-reads.ts';

/** A read of cached data takes less than this, plus the time to copy its bytes. */
const cachedMsMax = 0.05;
const copiedBytesPerMs = 512 * 1024;
/** On a busy machine, cached data can take this much longer. Only a counted disk read shows that such a call waited. */
const doubtfulMs = 0.2;
/** Asking for that count costs as much as a lookup, so smaller losses add up first. */
const unchargedMsMax = 0.5;
/** The part of its time that the main thread may lose, and how much it may lose at once. */
const lostShareMax = 0.02;
const lostMsMax = 4;
/** However long a read took, direct reads are tried again after this. */
const pauseMsMax = 2000;
/** The share of slow reads is averaged over about this many. */
const recentReads = 32;
/** A direct read saves the main thread at least this much, compared with the thread pool. Savings have a limit. */
const savedMsPerRead = 0.005;
const savedMsMax = 50;
/** Two slow reads in a row exceed this share. Savings must not hide that the disk has become slow. */
const rareShareMax = 1.5 / recentReads;

export class BlockingBudget {
  readonly #clock: Clock;
  readonly #countDiskReads: () => number;
  #diskReads: number;
  #slowShare = 0;
  #savedMs = 0;
  #unchargedMs = 0;
  /** When the budget stops being overdrawn, or when it did. */
  #repaidAt = -Infinity;
  #isOverdrawn = false;

  constructor(clock: Clock, countDiskReads: () => number = diskReadCounter()) {
    this.#clock = clock;
    this.#countDiskReads = countDiskReads;
    this.#diskReads = countDiskReads();
  }

  mayBlock(): boolean {
    this.#isOverdrawn &&= this.#clock.monotonic() < this.#repaidAt;
    return !this.#isOverdrawn;
  }

  /** Call after each direct read. */
  charge(startedAt: number, bytes = 0): void {
    const now = this.#clock.monotonic();
    const lostMs = now - startedAt - cachedMsMax - bytes / copiedBytesPerMs;
    const earlierShare = this.#slowShare;
    this.#slowShare += ((lostMs > doubtfulMs ? 1 : 0) - this.#slowShare) / recentReads;
    this.#savedMs = Math.min(this.#savedMs + savedMsPerRead, savedMsMax);
    if (lostMs <= 0) return;
    this.#unchargedMs += lostMs;
    if (this.#unchargedMs < unchargedMsMax) return;
    const before = this.#diskReads;
    this.#diskReads = this.#countDiskReads();
    // Without a disk read, a rare slow call was preempted or collected garbage. But some file systems count no reads.
    const chargedMs = this.#unchargedMs * (this.#diskReads === before ? earlierShare : 1);
    this.#unchargedMs = 0;
    const isFree = chargedMs <= this.#savedMs && earlierShare <= rareShareMax;
    this.#savedMs = Math.max(0, this.#savedMs - chargedMs);
    if (isFree) return;
    const from = Math.max(this.#repaidAt, now - lostMsMax / lostShareMax);
    this.#repaidAt = Math.min(from + chargedMs / lostShareMax, now + pauseMsMax);
    this.#isOverdrawn = true;
  }
}
