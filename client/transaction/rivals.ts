/** Lines up the transactions of one client that compete for the same key or range, so that only one of them retries. */
import type { Clock, Timer } from '../../base/clock.ts';

/** A transaction that is first in line, and begins no attempt for this long, lets the next one start. */
const turnMsMax = 1000;

export type Place = {
  /** Resolves when the transaction is first in line. Undefined if it is first from the start. */
  readonly first: Promise<void> | undefined;
  readonly hasLeft: boolean;
  /** Call this at the start of an attempt. */
  renew(): void;
  /** Idempotent. */
  leave(): void;
};

type Member = { readonly begin: () => void };

export class Rivals {
  readonly #clock: Clock;
  /** Each line is bounded by the transactions that the program has started. */
  readonly #lines = new Map<string, Set<Member>>();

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
    const line = this.#lines.get(subject) ?? new Set<Member>();
    let timer: Timer | undefined;
    let onFirst: (() => void) | undefined;
    const leave = (): void => {
      if (!line.delete(member)) return;
      const [next] = line;
      if (next === undefined) this.#lines.delete(subject);
      else if (timer) next.begin();
      timer?.cancel();
    };
    const member = {
      begin: () => {
        timer = this.#clock.after(turnMsMax, leave);
        onFirst?.();
      },
    };
    this.#lines.set(subject, line.add(member));
    const first = line.size > 1 ? new Promise<void>((resolve) => (onFirst = resolve)) : undefined;
    if (first === undefined) member.begin();
    return {
      first,
      get hasLeft() {
        return !line.has(member);
      },
      renew: () => {
        if (!timer || !line.has(member)) return;
        timer.cancel();
        timer = this.#clock.after(turnMsMax, leave);
      },
      leave,
    };
  }
}
