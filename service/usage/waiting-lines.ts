/** Requests that wait briefly for their database's turn: one FIFO line for each database. */
import type { Clock, Timer } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import type { RateLimit } from './rate-limit.ts';

/** Shorter than a client's attempt, whose deadline a forwarded write does not carry. */
const waitMsMax = 1500;
/** The waiters of one database. All together may be a quarter more. */
const waitersMax = 4096;

export type Waiter = {
  /** The tokens that it will take. */
  readonly count: number;
  /** Returns 0 if the request may start now, or else when to ask again. Infinity waits for `wake`. */
  readonly delayMs: () => number;
  /** Exactly one of these two is called, perhaps before `add` returns. */
  readonly start: () => void;
  readonly refuse: () => void;
};

/** Never empty. The map holds each waiter's timeout. */
type Line = { readonly waiters: Map<Waiter, Timer>; count: number; timer: Timer | undefined };

export class WaitingLines {
  readonly #clock: Clock;
  readonly #rate: RateLimit;
  readonly #lines = new Map<number, Line>();
  readonly #share = new FairShare(waitersMax);

  constructor(clock: Clock, rate: RateLimit) {
    this.#rate = rate;
    this.#clock = clock;
  }

  has(database: number): boolean {
    return this.#lines.has(database);
  }

  add(database: number, deadline: number, waiter: Waiter): void {
    // The other half of the time is for the request itself.
    const waitMs = Math.min(waitMsMax, (deadline - this.#clock.monotonic()) / 2);
    const line: Line = this.#lines.get(database) ?? {
      waiters: new Map(),
      count: 0,
      timer: undefined,
    };
    // A hopeless wait could outlast the deadline of a forwarded write, whose outcome would then be unknown.
    if (waitMs <= this.#rate.delayMs(database, line.count) || !this.#share.hasRoom(database)) {
      waiter.refuse();
      return;
    }
    line.count += waiter.count;
    this.#lines.set(database, line);
    this.#share.add(database, 1);
    const timeout = this.#clock.after(waitMs, () => {
      this.#remove(database, line, waiter);
      waiter.refuse();
      this.wake(database);
    });
    line.waiters.set(waiter, timeout);
    if (line.waiters.size === 1) this.wake(database);
  }

  /** Starts the waiters at the head of the line that may start. */
  wake(database: number): void {
    const line = this.#lines.get(database);
    if (line === undefined) return;
    for (const waiter of line.waiters.keys()) {
      const delayMs = waiter.delayMs();
      if (delayMs > 0) {
        line.timer?.cancel();
        if (delayMs < Infinity) line.timer = this.#clock.after(delayMs, () => this.wake(database));
        return;
      }
      this.#remove(database, line, waiter);
      waiter.start();
    }
  }

  wakeAll(): void {
    for (const database of this.#lines.keys()) this.wake(database);
  }

  /** Starts every waiter, before it returns. */
  flush(): void {
    for (const [database, line] of this.#lines) {
      for (const waiter of line.waiters.keys()) {
        this.#remove(database, line, waiter);
        waiter.start();
      }
    }
  }

  #remove(database: number, line: Line, waiter: Waiter): void {
    line.waiters.get(waiter)?.cancel();
    line.waiters.delete(waiter);
    line.count -= waiter.count;
    this.#share.add(database, -1);
    if (line.waiters.size > 0) return;
    line.timer?.cancel();
    this.#lines.delete(database);
  }
}
