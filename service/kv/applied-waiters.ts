/**
 * Requests that wait for this node to apply an index. Each belongs to a call and expires with its deadline, so
 * `callsInFlightMax` bounds their number.
 */
import type { LogIndex, MonotonicMs } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';

type Waiter = {
  readonly index: LogIndex;
  readonly isObsolete: (() => boolean) | undefined;
  readonly timer: Timer;
  readonly settle: (isApplied: boolean) => void;
};

export class AppliedWaiters {
  readonly #clock: Clock;
  readonly #waiters = new Set<Waiter>();

  constructor(deps: { readonly clock: Clock }) {
    this.#clock = deps.clock;
  }

  get size(): number {
    return this.#waiters.size;
  }

  /** Resolves to true when `index` is applied, or to false at `deadline`, on shutdown, or once it `isObsolete`. */
  async wait(index: LogIndex, deadline: MonotonicMs, isObsolete?: () => boolean): Promise<boolean> {
    return await new Promise((resolve) => {
      const delayMs = Math.max(0, deadline - this.#clock.monotonic());
      const timer = this.#clock.after(delayMs, () => {
        this.#waiters.delete(waiter);
        resolve(false);
      });
      const waiter: Waiter = { index, isObsolete, timer, settle: resolve };
      this.#waiters.add(waiter);
    });
  }

  /** Call once everything up to `index` is visible to reads. */
  onApplied(index: LogIndex): void {
    for (const waiter of this.#waiters) {
      if (waiter.index <= index) this.#settle(waiter, true);
      else if (waiter.isObsolete?.() === true) this.#settle(waiter, false);
    }
  }

  stop(): void {
    for (const waiter of this.#waiters) this.#settle(waiter, false);
  }

  #settle(waiter: Waiter, isApplied: boolean): void {
    this.#waiters.delete(waiter);
    waiter.timer.cancel();
    waiter.settle(isApplied);
  }
}
