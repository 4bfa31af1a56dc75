/**
 * Decides when a run stops injecting faults. How many faults fit into a given time depends on the machine, so the run
 * can be extended until every kind has completed.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import type { FaultSpan } from './record.ts';

/** Bounds the extension, in case a kind of fault always ends early. */
export const overtimeMsMax = 6 * 60_000;

export type FaultDeadlineOptions = {
  readonly durationMs: number;
  /** Kinds that must complete once, even if that extends the run. */
  readonly awaited: readonly string[];
  /** Stops the faults at once, whatever is still awaited. */
  readonly signal: AbortSignal;
};

export type FaultDeadlineDeps = {
  readonly clock: Clock;
  readonly report: (line: string) => void;
};

export class FaultDeadline {
  /** Aborted when no further fault may start. */
  readonly signal: AbortSignal;
  readonly #end = new AbortController();
  readonly #awaited: Set<string>;
  #timer: Timer;
  #isTimeUp = false;

  constructor(
    { durationMs, awaited, signal }: FaultDeadlineOptions,
    { clock, report }: FaultDeadlineDeps,
  ) {
    this.signal = AbortSignal.any([signal, this.#end.signal]);
    this.#awaited = new Set(awaited);
    this.#timer = clock.after(Math.max(0, durationMs), () => {
      this.#isTimeUp = true;
      this.#endIfDue();
      if (this.signal.aborted) return;
      report(`extending the run for the remaining faults: ${[...this.#awaited].join(', ')}`);
      this.#timer = clock.after(overtimeMsMax, () => this.#end.abort());
    });
  }

  onFault({ kind, endedEarly }: Pick<FaultSpan, 'kind' | 'endedEarly'>): void {
    if (endedEarly !== true) this.#awaited.delete(kind);
    this.#endIfDue();
  }

  close(): void {
    this.#timer.cancel();
    this.#end.abort();
  }

  #endIfDue(): void {
    if (this.#isTimeUp && this.#awaited.size === 0) this.#end.abort();
  }
}
