/**
 * Exponential backoff between an unhealthy leader's attempts to transfer leadership, because each attempt blocks
 * writes. It spans terms, since a failed attempt ends one.
 */
import { Backoff } from '../../../base/backoff.ts';
import type { MonotonicMs } from '../../../base/brand.ts';

/** Election timeouts between attempts. */
const pauseTimeoutsMin = 10;
const pauseTimeoutsMax = 160;

export class TransferBackoff {
  readonly #pause: Backoff;
  #nextAttemptAt = -Infinity;

  constructor({ electionTimeoutMs }: { readonly electionTimeoutMs: number }) {
    this.#pause = new Backoff({
      first: pauseTimeoutsMin * electionTimeoutMs,
      max: pauseTimeoutsMax * electionTimeoutMs,
    });
  }

  isDue(now: MonotonicMs): boolean {
    return now >= this.#nextAttemptAt;
  }

  onAttempt(now: MonotonicMs): void {
    this.#nextAttemptAt = now + this.#pause.next();
  }

  reset(): void {
    this.#pause.reset();
  }
}
