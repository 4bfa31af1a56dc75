/** Exponential backoff: a delay that doubles up to a maximum. The caller waits on its own clock, and adds any jitter. */

export type BackoffRange = { readonly first: number; readonly max: number };

export class Backoff {
  readonly #rangeMs: BackoffRange;
  #ms: number;

  constructor(rangeMs: BackoffRange) {
    this.#rangeMs = rangeMs;
    this.#ms = rangeMs.first;
  }

  /** The delay that `next` will return. */
  get ms(): number {
    return this.#ms;
  }

  /** Returns the delay, and doubles the following delay. */
  next(): number {
    const ms = this.#ms;
    this.#ms = Math.min(2 * ms, this.#rangeMs.max);
    return ms;
  }

  reset(): void {
    this.#ms = this.#rangeMs.first;
  }
}
