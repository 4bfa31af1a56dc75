import type { MonotonicMs } from '../../../base/brand.ts';

/** Longer than a burst of writes, or the chunks of a snapshot that were already in flight. */
const periodMs = 30_000;
/** Slowed writes make a lag hover, so only a clear gain ends the verdict. */
const gainShare = 1 / 10;

/** Decides whether entries are committed faster than a peer that catches up receives them (S-33). */
export class LagTrend {
  #isOutrun = false;
  #recordedAt = -Infinity;
  /** The start of a period in which the peer was always behind, or never. */
  #start = { lag: 0, at: -Infinity };

  get isOutrun(): boolean {
    return this.#isOutrun;
  }

  /** `lag` is in entries, and 0 while the peer keeps up. */
  record(lag: number, now: MonotonicMs): void {
    const start = this.#start;
    // What a peer missed while it was away says nothing about its link.
    const isSteady = now - this.#recordedAt < periodMs / 4 && lag > 0 === start.lag > 0;
    this.#recordedAt = now;
    if (isSteady) {
      if (now - start.at < periodMs) return;
      if (lag <= (1 - gainShare) * start.lag) this.#isOutrun = false;
      else if (lag >= start.lag) this.#isOutrun = true;
      else if (this.#isOutrun) return;
    }
    this.#start = { lag, at: now };
  }

  /** The log was compacted past what the peer needs. */
  onOverrun(): void {
    this.#isOutrun = true;
  }

  onCaughtUp(): void {
    this.#isOutrun = false;
  }
}
