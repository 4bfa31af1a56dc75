/**
 * Decides when a full backup may begin in a target that is short of space. The log comes first: an attempt that does not
 * fit takes the log's space for a moment, and costs an upload. So the next attempt waits, in proportion to that cost.
 */
import type { Clock } from '../../base/clock.ts';
import type { TargetFullError } from './store-calls.ts';

export type SpaceLimits = {
  readonly spaceWaitMsMin: number;
  readonly spaceWaitMsMax: number;
};

/** The wait, in durations of the failed attempt. */
const waitFactor = 10;

export class SpaceWait {
  /** Present while the target has no space for the log. */
  ofLog: TargetFullError | undefined;
  readonly #clock: Clock;
  readonly #limits: SpaceLimits;
  /** The monotonic time at which this leader began its last attempt. */
  #begunAt: number | undefined;
  /** The monotonic time of the next attempt. Undefined unless the last attempt did not fit. */
  #nextAt: number | undefined;

  constructor(clock: Clock, limits: SpaceLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  get isShort(): boolean {
    return this.ofLog !== undefined || this.#nextAt !== undefined;
  }

  /** Returns false if the full backup must wait. */
  tryBegin(): boolean {
    const now = this.#clock.monotonic();
    if (this.ofLog !== undefined || now < (this.#nextAt ?? 0)) return false;
    this.#begunAt = now;
    return true;
  }

  onRefused(): void {
    const { spaceWaitMsMin, spaceWaitMsMax } = this.#limits;
    const now = this.#clock.monotonic();
    const waitMs = waitFactor * (now - (this.#begunAt ?? now));
    this.#nextAt = now + Math.min(spaceWaitMsMax, Math.max(spaceWaitMsMin, waitMs));
  }

  /** Retention has removed a full backup. */
  onFreed(): void {
    if (this.#nextAt !== undefined) this.#nextAt = 0;
  }

  /** No full backup is due any more. Returns true if one was waiting for space. */
  onFit(): boolean {
    const wasWaiting = this.#nextAt !== undefined;
    this.#nextAt = undefined;
    return wasWaiting;
  }
}
