/** The node's single timer, set to the core's next deadline. */
import type { MonotonicMs } from '../base/brand.ts';
import type { Clock, Timer } from '../base/clock.ts';

type Deps = {
  readonly clock: Clock;
  readonly nextDeadline: () => MonotonicMs;
  readonly onDue: () => void;
};

export class WakeTimer {
  readonly #deps: Deps;
  #timer: Timer | undefined;
  #dueAt = Number.POSITIVE_INFINITY;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** No later than the deadline at the last `arm`. */
  get dueAt(): number {
    return this.#dueAt;
  }

  /** Must be called after anything that may bring the deadline forward. */
  arm(): void {
    const { clock, nextDeadline, onDue } = this.#deps;
    const dueAt = nextDeadline();
    // An earlier timer stays; it re-arms when it fires.
    if (dueAt >= this.#dueAt) return;
    this.#timer?.cancel();
    this.#dueAt = dueAt;
    this.#timer = clock.after(Math.max(0, dueAt - clock.monotonic()), () => {
      this.#dueAt = Number.POSITIVE_INFINITY;
      // Each message from the leader postpones a follower's deadline, so usually nothing is due.
      if (nextDeadline() > clock.monotonic()) this.arm();
      else onDue();
    });
  }

  cancel(): void {
    this.#timer?.cancel();
  }
}
