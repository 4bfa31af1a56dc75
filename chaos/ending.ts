/** When the faults of a run are over. How many fit into some minutes depends on the machine, so time alone does not make sure of any kind. */
import type { Clock, Timer } from '../base/clock.ts';

export type EndingOptions = {
  readonly durationMs: number;
  /** Kinds of faults for which the run goes on beyond its time. */
  readonly awaited: readonly string[];
  /** Ends it at once, whatever is awaited. */
  readonly signal: AbortSignal;
};

export type EndingDeps = {
  readonly clock: Clock;
  readonly report: (line: string) => void;
};

export class Ending {
  /** Aborted when no other fault is to begin. */
  readonly signal: AbortSignal;
  readonly #end = new AbortController();
  readonly #awaited: Set<string>;
  readonly #timer: Timer;
  #isTimeUp = false;

  constructor({ durationMs, awaited, signal }: EndingOptions, { clock, report }: EndingDeps) {
    this.signal = AbortSignal.any([signal, this.#end.signal]);
    this.#awaited = new Set(awaited);
    this.#timer = clock.after(Math.max(0, durationMs), () => {
      this.#isTimeUp = true;
      this.#endIfDue();
      if (!this.signal.aborted) report(`going on for ${[...this.#awaited].join(', ')}`);
    });
  }

  /** One that ended early counts too: a cluster that thwarts a fault every time must not keep the run from its verdict. */
  onFault(kind: string): void {
    this.#awaited.delete(kind);
    this.#endIfDue();
  }

  close(): void {
    this.#timer.cancel();
  }

  #endIfDue(): void {
    if (this.#isTimeUp && this.#awaited.size === 0) this.#end.abort();
  }
}
