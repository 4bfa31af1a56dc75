import type { Clock } from './clock.ts';
import { nextTurn } from './waits.ts';

const sliceMsMax = 20;

/**
 * Divides work that writes may wait for, such as a checkpoint, among turns of the event loop. A client's write spans
 * several turns, so slices are short. To finish on a busy node too, a slice takes half as long as the other work did.
 */
export class TimeSlice {
  readonly #clock: Clock;
  readonly #msMin: number;
  #endsAt: number;

  constructor(clock: Clock, msMin = 0) {
    this.#clock = clock;
    this.#msMin = msMin;
    this.#endsAt = clock.monotonic() + msMin;
  }

  /** Lets other work run if this slice has ended, and then begins the next slice. */
  readonly yieldIfOver = async (): Promise<void> => {
    const clock = this.#clock;
    const yieldedAt = clock.monotonic();
    if (yieldedAt < this.#endsAt) return;
    await nextTurn(clock);
    const now = clock.monotonic();
    this.#endsAt = now + Math.max(this.#msMin, Math.min((now - yieldedAt) / 2, sliceMsMax));
  };
}
