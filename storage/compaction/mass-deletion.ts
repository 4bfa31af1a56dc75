/**
 * Notices that most of the data was deleted, by the size of the tables. Only then does the change log give up history
 * below its limit: it would otherwise outweigh the data that is left.
 */
import type { Clock } from '../../base/clock.ts';

/** The tables must shrink by half, and by at least this much. */
const freedBytesMin = 128 * 1024 * 1024;
/** Long enough for the compactions to end, and for the last changes before the deletion to age. */
const aftermathMs = 10 * 60 * 1000;

export class MassDeletion {
  readonly #clock: Pick<Clock, 'monotonic'>;
  #peakBytes = 0;
  #seenAt = -Infinity;

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /**
   * Records the size of the tables, and returns true if a mass deletion was seen lately. `youngBytes` of them may be
   * nothing but overwritten values, so their loss is no deletion.
   */
  isRecent(tableBytes: number, youngBytes: number): boolean {
    const now = this.#clock.monotonic();
    const isSeen = this.#peakBytes - tableBytes >= Math.max(freedBytesMin, tableBytes);
    if (isSeen) this.#seenAt = now;
    this.#peakBytes = Math.max(isSeen ? 0 : this.#peakBytes, tableBytes - youngBytes);
    return now - this.#seenAt < aftermathMs;
  }
}
