/**
 * Bounds the bytes that calls have in flight, and starts the others in order as earlier ones complete. Sent all at once,
 * the calls of a burst would share the bandwidth and time out together. The bound follows the speed of the cluster, so
 * that a call that has started completes within about a second.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { microtask } from '../../base/real-time.ts';
import { notApplied, type KvorumCallError } from '../core/errors.ts';

/** The maximum is what a node reads ahead on one stream. */
const windowBytes = { min: 256 * 1024, first: 1024 * 1024, max: 4 * 1024 * 1024 };
/** A call that takes longer halves the window. A faster one widens it by its own size. */
const slowMs = 1000;
/** A waiting call takes about 7 KiB besides its data. Further ones fail with OVERLOADED. */
const waitingMax = 65_536;

export type PacedCall<T> = {
  /** Asked when it is the call's turn, so an estimate can improve meanwhile. */
  readonly bytes: () => number;
  readonly timeoutMs: number;
  /** Time spent waiting does not count, as long as other calls complete. */
  readonly excludesQueueTime: boolean;
  readonly signal: AbortSignal | undefined;
  /** Gets the time that is left. Must not throw. */
  readonly start: (timeoutMs: number) => Promise<T>;
};

type Waiting = {
  readonly start: () => void;
  readonly fail: (error: Error) => void;
};

export class Pacer {
  readonly #clock: Clock;
  readonly #movedAt: () => number;
  /** In FIFO order. */
  readonly #queue = new Set<Waiting>();
  #windowBytes = windowBytes.first;
  #inFlightBytes = 0;
  #narrowedAt = -Infinity;
  /** When a call last succeeded, or the queue became non-empty. */
  #progressAt = -Infinity;

  /** `movedAt` returns when a transfer last advanced, which is progress too. */
  constructor(clock: Clock, movedAt: () => number = () => -Infinity) {
    this.#movedAt = movedAt;
    this.#clock = clock;
  }

  /** Starts the call now if there is room. If it times out while waiting, it fails as not applied. */
  run<T>(call: PacedCall<T>): Promise<T> {
    if (this.#queue.size === 0 && this.#hasRoom) return this.#start(call, call.timeoutMs);
    if (this.#queue.size >= waitingMax) return Promise.reject(tooMany());
    if (this.#queue.size === 0) {
      // The timeout starts at the end of this tick: starting very many calls can take longer than the timeout.
      microtask(() => {
        this.#progressAt = this.#clock.monotonic();
      });
    }
    return new Promise((resolve, reject) => this.#enqueue(call, resolve, reject));
  }

  /** Fails the calls that have not started. */
  failWaiting(error: Error): void {
    for (const { fail } of this.#queue) fail(error);
  }

  /** The last call may exceed the window, so that one of any size can start. */
  get #hasRoom(): boolean {
    return this.#inFlightBytes < this.#windowBytes;
  }

  #enqueue<T>(
    call: PacedCall<T>,
    resolve: (result: Promise<T>) => void,
    reject: (error: Error) => void,
  ): void {
    const clock = this.#clock;
    const queuedAt = clock.monotonic();
    const leftMs = (): number => {
      const since = call.excludesQueueTime
        ? Math.max(queuedAt, this.#progressAt, this.#movedAt())
        : queuedAt;
      return Math.max(0, since + call.timeoutMs - clock.monotonic());
    };
    const dequeue = (): void => {
      timer.cancel();
      this.#queue.delete(waiting);
    };
    const waiting: Waiting = {
      start: () => {
        dequeue();
        // An aborted call has been reported to its caller already.
        if (call.signal?.aborted === true || leftMs() === 0) reject(tooMany());
        else resolve(this.#start(call, leftMs()));
      },
      fail: (error) => {
        dequeue();
        reject(error);
      },
    };
    const wait = (): Timer =>
      clock.after(leftMs(), () => {
        if (leftMs() > 0) timer = wait();
        else waiting.fail(tooMany());
      });
    let timer = wait();
    this.#queue.add(waiting);
  }

  #start<T>(call: PacedCall<T>, timeoutMs: number): Promise<T> {
    const bytes = call.bytes();
    const startedAt = this.#clock.monotonic();
    this.#inFlightBytes += bytes;
    const result = call.start(timeoutMs);
    result.then(
      () => {
        this.#adapt(bytes, startedAt);
        return this.#release(bytes);
      },
      () => this.#release(bytes),
    );
    return result;
  }

  #adapt(bytes: number, startedAt: number): void {
    const now = this.#clock.monotonic();
    this.#progressAt = now;
    if (now - startedAt < slowMs) {
      this.#windowBytes = Math.min(windowBytes.max, this.#windowBytes + bytes);
    } else if (startedAt > this.#narrowedAt) {
      // Calls that started before the last change say nothing about its effect.
      this.#windowBytes = Math.max(windowBytes.min, this.#windowBytes / 2);
      this.#narrowedAt = now;
    }
  }

  #release(bytes: number): void {
    this.#inFlightBytes -= bytes;
    for (const waiting of this.#queue) {
      if (!this.#hasRoom) return;
      waiting.start();
    }
  }
}

function tooMany(): KvorumCallError {
  return notApplied('OVERLOADED', 'too many concurrent calls; this one was not sent');
}
