/**
 * Injected time. Only base/system.ts reads a real clock or sets a timer (T-1), so tests and the simulator control both.
 */
import type { MonotonicMs, WallMs } from './brand.ts';

/** Cancelling twice, or after the timer fired, does nothing. */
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
   * Calls `callback` once, after pending I/O has been handled. With `isUrgent` it may run as soon as the current
   * callback returns. Only I/O handlers may pass that, or the event loop would starve.
   */
  soon(callback: () => void, isUrgent?: boolean): void;
}

/** The time of a database in memory, as its client sees it. */
export interface TestTime {
  now(): WallMs;
  /** Implements `Kv.advanceTime`. `timeoutMs` limits the deliveries at each due time. */
  advance(ms: number, timeoutMs: number): Promise<void>;
  /** Reports that a consumer got a message. `handled` resolves when its handler ends, and must not reject. */
  onDelivery(handled?: Promise<unknown>): void;
}

/** Returns `clock` with another wall time. */
export function withWall(clock: Clock, wall: () => WallMs): Clock {
  return {
    monotonic: () => clock.monotonic(),
    wall,
    after: (delayMs, callback) => clock.after(delayMs, callback),
    soon: (callback, isUrgent) => clock.soon(callback, isUrgent),
  };
}

/** Resolves after at least `delayMs`. Cannot be cancelled. */
export async function pause(clock: Clock, delayMs: number): Promise<void> {
  await new Promise<void>((resolve) => {
    clock.after(delayMs, resolve);
  });
}
