/** Calls that have not been sent, the oldest first. The owner decides when they start, and deadline.ts when they fail. */
import type { Clock, Timer } from '../../base/clock.ts';
import { microtask } from '../../base/real-time.ts';
import { notApplied } from '../core/errors.ts';
import type { Deadline } from './deadline.ts';

/** A waiting call takes about 7 KiB besides its data. Further calls fail with OVERLOADED. */
const waitingMax = 65_536;
/** Making very many calls in one tick can take longer than their timeout. So the end of a long tick counts as progress. */
const longTickMs = 20;

type Waiting = {
  readonly start: () => void;
  readonly fail: (error: unknown) => void;
  timer?: Timer;
};

export class WaitingCalls {
  readonly #clock: Clock;
  readonly #lateError: (deadline: Deadline) => Error;
  readonly #calls = new Map<Deadline, Waiting>();
  #progressAt = -Infinity;

  constructor(clock: Clock, lateError: (deadline: Deadline) => Error = tooMany) {
    this.#clock = clock;
    this.#lateError = lateError;
  }

  get calls(): ReadonlyMap<Deadline, unknown> {
    return this.#calls;
  }

  /** The owner's start calls `start` synchronously, which must not throw. `poll` returns the pause until its next call. */
  wait<T>(deadline: Deadline, start: () => Promise<T>, poll = (): number => Infinity): Promise<T> {
    if (this.#calls.size >= waitingMax) return Promise.reject(tooMany());
    if (this.#calls.size === 0) {
      const beganAt = this.#clock.monotonic();
      microtask(() => this.#clock.monotonic() - beganAt > longTickMs && this.onProgress());
    }
    return new Promise((resolve, fail) => {
      const waiting: Waiting = { start: () => resolve(start()), fail };
      const check = (): void => {
        const pauseMs = Math.min(poll(), this.spareMs(deadline));
        if (this.#calls.get(deadline) !== waiting) return;
        if (pauseMs > 0) waiting.timer = this.#clock.after(pauseMs, check);
        else this.fail(deadline);
      };
      this.#calls.set(deadline, waiting);
      check();
    });
  }

  /** Gives every waiting call its default timeout anew. */
  onProgress(): void {
    if (this.#calls.size > 0) this.#progressAt = this.#clock.monotonic();
  }

  spareMs(deadline: Deadline): number {
    deadline.onProgress(this.#progressAt);
    return deadline.spareMs;
  }

  start(deadline: Deadline): void {
    if (this.spareMs(deadline) > 0) this.#take(deadline)?.start();
    else this.fail(deadline);
  }

  startWhile(hasRoom: () => boolean): void {
    for (const deadline of this.#calls.keys()) {
      if (!hasRoom()) return;
      this.start(deadline);
    }
  }

  fail(deadline: Deadline, error?: unknown): void {
    this.#take(deadline)?.fail(error ?? this.#lateError(deadline));
  }

  failAll(error: unknown): void {
    for (const deadline of this.#calls.keys()) this.fail(deadline, error);
  }

  #take(deadline: Deadline): Waiting | undefined {
    const waiting = this.#calls.get(deadline);
    this.#calls.delete(deadline);
    waiting?.timer?.cancel();
    return waiting;
  }
}

export function tooMany(): Error {
  return notApplied('OVERLOADED', 'too many concurrent calls; this one was not sent');
}
