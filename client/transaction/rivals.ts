/** Lines up the transactions of one client that compete for the same key or range, so that only one of them retries. */
import type { Clock, Timer } from '../../base/clock.ts';

/** A transaction that is first in line, and begins no attempt for this long, lets the next one start. */
const runMsMax = 1000;

export type Place = {
  /** Resolves when the transaction is first in line. Undefined if it is first from the start. */
  readonly first: Promise<void> | undefined;
  readonly hasLeft: boolean;
  /** Call this at the start of an attempt. */
  renew(): void;
  /** Idempotent. `hasOnlyRead` is true for a transaction that has finished without a write. */
  leave(hasOnlyRead?: boolean): void;
};

type Line = {
  /** Starts each waiting transaction, in order. Bounded by the transactions that the program has started. */
  readonly waiting: Set<() => void>;
  runningCount: number;
};

export class Rivals {
  readonly #clock: Clock;
  readonly #lines = new Map<string, Line>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#lines.size === 0;
  }

  has(subject: string): boolean {
    return this.#lines.has(subject);
  }

  join(subject: string): Place {
    const line = this.#lines.get(subject) ?? { waiting: new Set(), runningCount: 0 };
    this.#lines.set(subject, line);
    let timer: Timer | undefined;
    let onFirst: (() => void) | undefined;
    const begin = (): void => {
      line.waiting.delete(begin);
      line.runningCount += 1;
      timer = this.#clock.after(runMsMax, leave);
      onFirst?.();
    };
    const leave = (hasOnlyRead = false): void => {
      if (place.hasLeft) return;
      place.hasLeft = true;
      if (line.waiting.delete(begin)) return;
      timer?.cancel();
      line.runningCount -= 1;
      // Transactions that write nothing, as once the seats are sold out, do not conflict. So ever more of them run at once.
      const wanted = hasOnlyRead ? line.runningCount + 2 : 1;
      for (const next of line.waiting) {
        if (line.runningCount >= wanted) break;
        next();
      }
      if (line.runningCount === 0) this.#lines.delete(subject);
    };
    const isFirst = line.runningCount === 0;
    const place = {
      first: isFirst ? undefined : new Promise<void>((resolve) => (onFirst = resolve)),
      hasLeft: false,
      renew: () => {
        if (!timer || place.hasLeft) return;
        timer.cancel();
        timer = this.#clock.after(runMsMax, leave);
      },
      leave,
    };
    if (isFirst) begin();
    else line.waiting.add(begin);
    return place;
  }
}
