/** When the faults of a run are over. How many fit into some minutes depends on the machine, so time alone does not make sure of any kind. */
import type { Clock, Timer } from '../base/clock.ts';
import type { FaultSpan } from './record.ts';

/** A cluster that thwarts a fault every time must not keep the run from its verdict. */
export const overtimeMsMax = 4 * 60_000;

export type EndingOptions = {
  readonly durationMs: number;
  /** Kinds of faults for which the run goes on beyond its time, by `overtimeMsMax` at most. */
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
  #timer: Timer;
  #isTimeUp = false;

  constructor({ durationMs, awaited, signal }: EndingOptions, { clock, report }: EndingDeps) {
    this.signal = AbortSignal.any([signal, this.#end.signal]);
    this.#awaited = new Set(awaited);
    this.#timer = clock.after(Math.max(0, durationMs), () => {
      this.#isTimeUp = true;
      this.#endIfDue();
      if (this.signal.aborted) return;
      report(`going on for ${[...this.#awaited].join(', ')}`);
      this.#timer = clock.after(overtimeMsMax, () => this.#end.abort());
    });
  }

  onFault({ kind, endedEarly }: Pick<FaultSpan, 'kind' | 'endedEarly'>): void {
    if (endedEarly !== true) this.#awaited.delete(kind);
    this.#endIfDue();
  }

  /** Ends the faults, if they are not over yet. */
  close(): void {
    this.#timer.cancel();
    this.#end.abort();
  }

  #endIfDue(): void {
    if (this.#isTimeUp && this.#awaited.size === 0) this.#end.abort();
  }
}
