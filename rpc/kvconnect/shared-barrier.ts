/**
 * One read barrier at a time for all watches that begin. Without a leader a barrier asks again every few milliseconds, and
 * thousands of them would take the thread that has to elect one.
 *
 * Nobody passes by a barrier that began before they came (rule Q-2). Bound: one waiter for each request that the front holds.
 */
import { asMonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Gateway } from '../gateway-port.ts';
import { holdMs } from './limits.ts';

type SharedBarrierDeps = { readonly gateway: Pick<Gateway, 'readBarrier'>; readonly clock: Clock };

/** Is given its barrier when that has settled. */
type Waiter = (barrier: Promise<unknown>) => void;

export class SharedBarrier {
  readonly #deps: SharedBarrierDeps;
  /** Those of the next barrier. */
  #waiters = new Set<Waiter>();
  #isAsking = false;

  constructor(deps: SharedBarrierDeps) {
    this.#deps = deps;
  }

  /**
   * Settles when this node has applied all that was committed before the call. Rejects as `Gateway.readBarrier` does, with
   * `NoLeaderError` after `holdMs` to twice that. Once `signal` is aborted the caller is forgotten, and this never settles.
   */
  async pass(signal: AbortSignal): Promise<void> {
    await new Promise((resolve) => {
      if (signal.aborted) return;
      const waiters = this.#waiters.add(resolve);
      signal.addEventListener('abort', () => waiters.delete(resolve));
      if (!this.#isAsking) void this.#ask();
    });
  }

  async #ask(): Promise<void> {
    const { gateway, clock } = this.#deps;
    this.#isAsking = true;
    while (this.#waiters.size > 0) {
      const waiters = this.#waiters;
      this.#waiters = new Set();
      const deadline = asMonotonicMs(clock.monotonic() + holdMs);
      const barrier = gateway.readBarrier({ deadline, holdMs });
      await Promise.allSettled([barrier]);
      for (const waiter of waiters) waiter(barrier);
      waiters.clear();
    }
    this.#isAsking = false;
  }
}
