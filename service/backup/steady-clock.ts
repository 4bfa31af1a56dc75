/**
 * The wall time by which backups expire. A wall clock may be wrong for a while, and a delete cannot be undone. So this
 * time advances with the monotonic clock, and follows a jump only after every reading of a whole period has shown that jump.
 */
import type { Clock } from '../../base/clock.ts';

/** The lowest and the highest lead of the wall clock over the monotonic clock since the monotonic time `since`. */
type Readings = { readonly since: number; readonly lowMs: number; readonly highMs: number };

export class SteadyClock {
  readonly #clock: Clock;
  #leadMs: number;
  #readings: Readings | undefined;
  #isNew = true;

  /** `knownMs` is a time that has passed according to an earlier process. The clock may be wrong from this one's start. */
  constructor(clock: Clock, knownMs: number) {
    this.#clock = clock;
    this.#leadMs = Math.min(knownMs, clock.wall()) - clock.monotonic();
  }

  /**
   * Returns the reading `readMs`, corrected. The first call sets this clock back to `safeMs`: if the earlier process ran
   * under a clock that was ahead, `knownMs` is ahead too, and good backups would expire at once.
   */
  rewindAtStart(readMs: number, safeMs: number): number {
    if (!this.#isNew) return readMs;
    this.#isNew = false;
    this.#leadMs = Math.min(this.#leadMs, safeMs - this.#clock.monotonic());
    return Math.min(readMs, safeMs);
  }

  /** Never later than the wall clock. A jump ahead counts after one to two periods. */
  read(periodMs: number): number {
    const now = this.#clock.monotonic();
    const leadMs = this.#clock.wall() - now;
    const fresh = { since: now, lowMs: leadMs, highMs: leadMs };
    const before = this.#readings ?? fresh;
    const [lowMs, highMs] = [Math.min(before.lowMs, leadMs), Math.max(before.highMs, leadMs)];
    const hasEnded = now - before.since >= periodMs;
    if (hasEnded) this.#leadMs = Math.min(highMs, Math.max(lowMs, this.#leadMs));
    this.#readings = hasEnded ? fresh : { since: before.since, lowMs, highMs };
    return now + Math.min(leadMs, this.#leadMs);
  }
}
