/**
 * Bounds the bytes that calls have in flight, and starts the others in order as earlier ones complete. Sent all at once,
 * the calls of a burst would share the bandwidth and time out together. The bound follows the speed of the cluster, so
 * that a call that has started completes within about a second.
 */
import type { Clock } from '../../base/clock.ts';
import type { Deadline } from './deadline.ts';
import { WaitingCalls } from './waiting-calls.ts';

/** The maximum is what a node reads ahead on one stream. */
const windowBytes = { min: 256 * 1024, first: 1024 * 1024, max: 4 * 1024 * 1024 };
/** A call that takes longer halves the window. A faster one widens it by its own size. */
const slowMs = 1000;

export class Pacer {
  readonly waiting: WaitingCalls;
  readonly #clock: Clock;
  #windowBytes = windowBytes.first;
  #inFlightBytes = 0;
  #narrowedAt = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.waiting = new WaitingCalls(clock);
  }

  /** Asks for `bytes` when the call starts, so an estimate can improve meanwhile. `start` must not throw. */
  run<T>(deadline: Deadline, bytes: () => number, start: () => Promise<T>): Promise<T> {
    if (this.waiting.calls.size === 0 && this.#hasRoom()) return this.#start(bytes(), start);
    return this.waiting.wait(deadline, () => this.#start(bytes(), start));
  }

  /** The last call may exceed the window, so that one of any size can start. */
  readonly #hasRoom = (): boolean => this.#inFlightBytes < this.#windowBytes;

  #start<T>(bytes: number, start: () => Promise<T>): Promise<T> {
    const startedAt = this.#clock.monotonic();
    this.#inFlightBytes += bytes;
    const result = start();
    result.then(
      () => this.#release(bytes, startedAt),
      () => this.#release(bytes),
    );
    return result;
  }

  /** A call that failed has no `startedAt`. */
  #release(bytes: number, startedAt?: number): void {
    this.#inFlightBytes -= bytes;
    if (startedAt !== undefined) this.#adapt(bytes, startedAt);
    if (this.waiting.calls.size > 0) this.waiting.startWhile(this.#hasRoom);
  }

  #adapt(bytes: number, startedAt: number): void {
    const now = this.#clock.monotonic();
    this.waiting.onProgress();
    if (now - startedAt < slowMs) {
      this.#windowBytes = Math.min(windowBytes.max, this.#windowBytes + bytes);
    } else if (startedAt > this.#narrowedAt) {
      // Calls that started before the last change say nothing about its effect.
      this.#windowBytes = Math.max(windowBytes.min, this.#windowBytes / 2);
      this.#narrowedAt = now;
    }
  }
}
