/**
 * When a call fails. A call gets one deadline, which it keeps through every queue and attempt.
 *
 * - A call's own `timeoutMs` limits the whole call.
 * - The default timeout counts only time without progress. It begins anew when a call ahead of this call succeeds, and
 *   while a large message moves on the link. Otherwise a burst that the cluster steadily works off would fail at its tail.
 * - A waiting call fails a little before its deadline, as not applied. If it were sent with so little time, it would
 *   time out with an unknown outcome.
 */
import type { Clock } from '../../base/clock.ts';
import { attemptMsMin } from '../core/attempt.ts';
import { transferDeadline } from '../core/link-pace.ts';
import type { CallOptions } from '../core/router.ts';

type Time = { readonly clock: Clock; readonly client: { readonly movedAt: number } };

export class Deadline {
  readonly timeoutMs: number;
  readonly isDefault: boolean;
  readonly signal: AbortSignal | undefined;
  readonly #time: Time;
  #dueAt: number;

  constructor(time: Time, timeoutMs: number, options: CallOptions) {
    this.timeoutMs = timeoutMs;
    this.isDefault = options.timeoutMs === undefined;
    this.signal = options.signal;
    this.#time = time;
    this.#dueAt = time.clock.monotonic() + timeoutMs;
  }

  get leftMs(): number {
    const { clock, client } = this.#time;
    const movedAt = this.isDefault ? client.movedAt : undefined;
    return Math.max(0, transferDeadline(this.#dueAt, this.timeoutMs, movedAt) - clock.monotonic());
  }

  /** How much longer the call may wait. */
  get spareMs(): number {
    if (this.signal?.aborted === true) return 0;
    return this.leftMs - Math.min(attemptMsMin, this.timeoutMs / 2);
  }

  /** What the router gets for a request that starts now. */
  get limits(): CallOptions {
    return { timeoutMs: this.leftMs, signal: this.signal, excludesTransferTime: this.isDefault };
  }

  onProgress(at: number): void {
    if (this.isDefault) this.#dueAt = Math.max(this.#dueAt, at + this.timeoutMs);
  }
}
