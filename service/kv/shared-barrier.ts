/**
 * Shares one read barrier at a time among many callers: new watches, and calls whose token this node does not know.
 * Without a leader each barrier retries every few milliseconds, and thousands of them would starve the election.
 *
 * A caller never uses a barrier that began before it arrived. There is at most one waiter per open request.
 */
import { asMonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { NoLeaderError } from '../../api/index.ts';
import type { Gateway, ReadPermit } from '../ports/gateway.ts';

type SharedBarrierDeps = { readonly gateway: Pick<Gateway, 'readBarrier'>; readonly clock: Clock };

/** Called with its barrier once that has settled. */
type Waiter = (barrier: Promise<ReadPermit>) => void;

export class SharedBarrier {
  readonly #deps: SharedBarrierDeps;
  readonly #holdMs: number;
  /** The waiters for the next barrier. */
  #waiters = new Set<Waiter>();
  #isRunning = false;

  /** `holdMs` is how long one barrier waits for a leader. */
  constructor(deps: SharedBarrierDeps, holdMs: number) {
    this.#deps = deps;
    this.#holdMs = holdMs;
  }

  /**
   * Resolves when this node has applied everything committed before the call. Rejects like `Gateway.readBarrier`;
   * `NoLeaderError` comes after one to two times `holdMs`. Never settles once `signal` is aborted.
   */
  async pass(signal: AbortSignal): Promise<void> {
    await new Promise((resolve) => {
      if (!signal.aborted) signal.addEventListener('abort', this.#add(resolve));
    });
  }

  /** Like `pass`, but rejects with `NoLeaderError` after `waitMs` at the latest. */
  async passWithin(waitMs: number): Promise<void> {
    const permit = await new Promise<ReadPermit>((resolve, reject) => {
      const timer = this.#deps.clock.after(Math.max(0, waitMs), () => {
        forget();
        reject(new NoLeaderError());
      });
      const forget = this.#add((barrier) => {
        timer.cancel();
        resolve(barrier);
      });
    });
    if (!permit.confirm()) throw new NoLeaderError();
  }

  /** Returns a function that removes the waiter. */
  #add(waiter: Waiter): () => void {
    const waiters = this.#waiters.add(waiter);
    if (!this.#isRunning) void this.#run();
    return () => waiters.delete(waiter);
  }

  async #run(): Promise<void> {
    const { gateway, clock } = this.#deps;
    const holdMs = this.#holdMs;
    this.#isRunning = true;
    while (this.#waiters.size > 0) {
      const waiters = this.#waiters;
      this.#waiters = new Set();
      const deadline = asMonotonicMs(clock.monotonic() + holdMs);
      const barrier = gateway.readBarrier({ deadline, holdMs });
      await Promise.allSettled([barrier]);
      for (const waiter of waiters) waiter(barrier);
      waiters.clear();
    }
    this.#isRunning = false;
  }
}
