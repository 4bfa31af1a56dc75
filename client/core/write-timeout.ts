/**
 * How long one attempt of a resendable write may take. A paused node must not use up the whole call. But each attempt is
 * another log entry that waits as long as the one before it, so the timeout follows the time that writes take now.
 */
import { deadlineMarginMs } from '../../api/limits.ts';
import { idempotentAttemptMs } from './attempt.ts';
import type { KvorumCallError } from './errors.ts';

/** Gives a second attempt the rest of the default timeout of a call. */
const growth = 4;

export class WriteTimeout {
  #firstMs: number = idempotentAttemptMs;

  /** The timeout of a write's first attempt. */
  get firstMs(): number {
    return this.#firstMs;
  }

  onSuccess(tookMs: number): void {
    this.#firstMs = Math.max(idempotentAttemptMs, growth * tookMs);
  }

  /** Returns the timeout of the next attempt. */
  onFailure({ code }: KvorumCallError, tookMs: number, timeoutMs: number): number {
    // A node reports a timeout a little early.
    if (code === 'NO_LEADER' || tookMs < timeoutMs - 2 * deadlineMarginMs) return timeoutMs;
    this.#firstMs = Math.max(this.#firstMs, growth * idempotentAttemptMs);
    return growth * timeoutMs;
  }
}
