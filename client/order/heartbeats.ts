/** Finds the calls whose request has ended. In workerd, such a call never settles, and its timers never fire. */
import type { Clock, Timer } from '../../base/clock.ts';
import type { Ticket } from './ticket.ts';

const heartbeatMs = 100;
/** A call without a heartbeat, or a barrier without a result, for twice this long has ended with its request. */
export const silenceMs = 250;

export class Heartbeats {
  readonly #clock: Clock;
  readonly #onAbandoned: (ticket: Ticket) => void;
  /** The oldest first. */
  readonly #beats = new Map<
    Ticket,
    { readonly at: number; readonly timer: Timer; missedAt?: number }
  >();

  constructor(clock: Clock, onAbandoned: (ticket: Ticket) => void) {
    this.#clock = clock;
    this.#onAbandoned = onAbandoned;
  }

  start(ticket: Ticket): void {
    this.#beats.delete(ticket);
    const timer = this.#clock.after(heartbeatMs, () => this.start(ticket));
    this.#beats.set(ticket, { at: this.#clock.monotonic(), timer });
    this.endAbandoned();
  }

  stop(ticket: Ticket): void {
    this.#beats.get(ticket)?.timer.cancel();
    this.#beats.delete(ticket);
  }

  endAbandoned(): void {
    const now = this.#clock.monotonic();
    for (const [ticket, beat] of this.#beats) {
      if (now - beat.at < silenceMs) return;
      // If the whole process has stalled, a live call's timer is about to fire.
      beat.missedAt ??= now;
      if (now - beat.missedAt < silenceMs) continue;
      this.#beats.delete(ticket);
      this.#onAbandoned(ticket);
    }
  }
}
