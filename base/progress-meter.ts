/** Estimates the time that a long job still needs, from its recent rate. */
import type { Clock } from './clock.ts';

/** The rate is that of the last one to two windows. */
const windowMs = 60_000;
/** A shorter observation gives no estimate. */
const observedMsMin = 1000;

type Sample = { readonly atMs: number; readonly done: number };

export class ProgressMeter {
  readonly #clock: Pick<Clock, 'monotonic'>;
  /** The starts of the previous and of the current window. */
  #starts: readonly [Sample, Sample] | undefined;
  #done = 0;

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /**
   * `done` is all work so far, in any unit. The first call only sets the baseline, so the earlier work of a resumed job
   * does not count as speed. A lower value than before means that the job started over.
   */
  record(done: number): void {
    const now = { atMs: this.#clock.monotonic(), done };
    if (this.#starts === undefined || done < this.#done) this.#starts = [now, now];
    else if (now.atMs - this.#starts[1].atMs >= windowMs) this.#starts = [this.#starts[1], now];
    this.#done = done;
  }

  /** Returns undefined while the rate is unknown or zero. */
  remainingMs(total: number): number | undefined {
    const start = this.#starts?.[0];
    if (start === undefined) return undefined;
    const observedMs = this.#clock.monotonic() - start.atMs;
    if (observedMs < observedMsMin || this.#done === start.done) return undefined;
    return Math.round((Math.max(0, total - this.#done) * observedMs) / (this.#done - start.done));
  }
}
