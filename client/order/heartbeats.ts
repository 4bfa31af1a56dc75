/** Finds the calls whose request has ended. In workerd, such a call never settles, and its timers never fire. */
import type { Clock, Timer } from '../../base/clock.ts';
import type { Turn } from './turn.ts';

const heartbeatMs = 100;
/** A call without a heartbeat, or a fence without a result, for twice this long has ended with its request. */
export const silenceMs = 250;

export class Heartbeats {
  readonly #clock: Clock;
  readonly #onAbandoned: (turn: Turn) => void;
  /** The oldest first. */
  readonly #beats = new Map<
    Turn,
    { readonly at: number; readonly timer: Timer; missedAt?: number }
  >();

  constructor(clock: Clock, onAbandoned: (turn: Turn) => void) {
    this.#clock = clock;
    this.#onAbandoned = onAbandoned;
  }

  start(turn: Turn): void {
    this.#beats.delete(turn);
    const timer = this.#clock.after(heartbeatMs, () => this.start(turn));
    this.#beats.set(turn, { at: this.#clock.monotonic(), timer });
    this.endAbandoned();
  }

  stop(turn: Turn): void {
    this.#beats.get(turn)?.timer.cancel();
    this.#beats.delete(turn);
  }

  endAbandoned(): void {
    const now = this.#clock.monotonic();
    for (const [turn, beat] of this.#beats) {
      if (now - beat.at < silenceMs) return;
      // If the whole process has stalled, a live call's timer is about to fire.
      beat.missedAt ??= now;
      if (now - beat.missedAt < silenceMs) continue;
      this.#beats.delete(turn);
      this.#onAbandoned(turn);
    }
  }
}
