/**
 * Decides when a checkpoint is due, by size or by age. A busy node waits longer: a key that is overwritten meanwhile
 * reaches LevelDB only once, and LevelDB has fewer tables to compact.
 */
import type { Clock, Timer } from '../../../base/clock.ts';
import type { Random } from '../../../base/random.ts';

export type CheckpointBounds = {
  /** Memtable size that forces a checkpoint. */
  readonly checkpointBytesMax: number;
  /** Longest time from a write to the start of its checkpoint; tripled on a busy node. */
  readonly checkpointIntervalMs: number;
};

/** A node is busy if it writes this fraction of `checkpointBytesMax` in one interval. */
const busyFraction = 1 / 16;
const intervalsMax = 3;
/** Limit on keys, however small: the first sorting pass (key-order.ts) blocks for about 5 ms at this count. */
const keysMax = 80_000;

type Deps = {
  readonly clock: Clock;
  /** Staggers the replicas' checkpoints. If absent, each starts exactly at the bounds. */
  readonly random?: Random | undefined;
  /** Returns the size of the active memtable. */
  readonly waiting: () => { readonly bytes: number; readonly keyCount: number };
  /** Called after each interval; the owner should check `isDue` again. */
  readonly onInterval: () => void;
};

export class CheckpointTiming {
  readonly #bounds: CheckpointBounds;
  readonly #deps: Deps;
  /** The fraction of the bounds at which the next checkpoint starts. */
  #share: number;
  #timer: Timer | undefined;
  #intervalCount = 0;
  /** Memtable size at the end of the last interval. */
  #earlierBytes = 0;
  #isOverdue = false;

  constructor(bounds: CheckpointBounds, deps: Deps) {
    this.#bounds = bounds;
    this.#deps = deps;
    this.#share = drawShare(deps.random);
  }

  get isDue(): boolean {
    return this.#isOverdue || this.fullness >= this.#share;
  }

  /** True if the memtable has reached the full bounds. */
  get isFull(): boolean {
    return this.fullness >= 1;
  }

  /** Starts an interval unless one is running. Call it when there are pending writes but no checkpoint is due. */
  wait(): void {
    const intervalMs = this.#share * this.#bounds.checkpointIntervalMs;
    this.#timer ??= this.#deps.clock.after(intervalMs, () => this.#endInterval());
  }

  /** Cancels the timer and starts over for the next checkpoint. */
  reset(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#intervalCount = 0;
    this.#earlierBytes = 0;
    this.#isOverdue = false;
    this.#share = drawShare(this.#deps.random);
  }

  /** The share of the bounds that the memtable has reached. */
  get fullness(): number {
    const { bytes, keyCount } = this.#deps.waiting();
    return Math.max(bytes / this.#bounds.checkpointBytesMax, keyCount / keysMax);
  }

  #endInterval(): void {
    const { bytes } = this.#deps.waiting();
    const isBusy =
      bytes - this.#earlierBytes >= busyFraction * this.#share * this.#bounds.checkpointBytesMax;
    this.#timer = undefined;
    this.#earlierBytes = bytes;
    this.#intervalCount += 1;
    this.#isOverdue = !isBusy || this.#intervalCount >= intervalsMax;
    this.#deps.onInterval();
  }
}

/** Returns a fraction from 0.5 to 1. With equal bounds all replicas would checkpoint at once, slowing every quorum. */
function drawShare(random: Random | undefined): number {
  return random === undefined ? 1 : (1 + random.next()) / 2;
}
