/**
 * Time as a capability. Nothing outside base/system.ts reads a clock or arms a timer (rule T-1), so
 * that tests and the simulator decide what time it is.
 */
import type { MonotonicMs, WallMs } from './brand.ts';

/** A timer that was armed. Cancelling twice, or after it fired, does nothing. */
export interface Timer {
  cancel(): void;
}

export interface Clock {
  /** Monotonic time, sampled now: never a cached event-loop time. */
  monotonic(): MonotonicMs;
  /** Wall time, sampled now. It may jump in both directions. */
  wall(): WallMs;
  /** Calls `callback` once, `delayMs` (0 or more) from now at the earliest. */
  after(delayMs: number, callback: () => void): Timer;
  /**
   * Calls `callback` once, after the input and output that is ready now has been handled. If it `isUrgent` it may come before that, as soon as
   * the present callback has returned; so only input may ask for it, or the event loop would never turn again.
   */
  soon(callback: () => void, isUrgent?: boolean): void;
}

/** Settles `delayMs` (0 or more) from now at the earliest. It cannot be called off. */
export async function pause(clock: Clock, delayMs: number): Promise<void> {
  await new Promise<void>((resolve) => {
    clock.after(delayMs, resolve);
  });
}
