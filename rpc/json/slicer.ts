/** Lets all conversions of a node share short slices of the event loop, so that Raft's messages pass between them. Databases and users wait in a fair queue. */
import { limits } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { FairShare, Party } from '../../base/fair-share.ts';
import { FairQueue } from '../../base/fair-queue.ts';
import { localLedger } from '../../net/index.ts';

/** Yields wherever other work may run. */
export type Steps<T> = Generator<undefined, T, undefined>;

/** Other work runs after this long. A slice holds at least one whole value, and the largest values with tags take over 100 ms. */
const sliceMs = 5;

export class Slicer {
  /** The bytes of the results that wait to be converted. */
  readonly heldBytes: FairShare;
  readonly #clock: Clock;
  #spentMs = 0;
  /** One for each paused request. */
  readonly #waiting = new FairQueue<() => void>();

  constructor(clock: Clock, ledger = localLedger) {
    this.heldBytes = ledger.share(limits.callBytesInFlightMax);
    this.#clock = clock;
  }

  run<T>({ database, user }: Party, steps: Steps<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const advance = (): void => {
        const wasOpen = this.#spentMs < sliceMs;
        const startMs = this.#clock.monotonic() - this.#spentMs;
        let isDone = false;
        while (!isDone && this.#spentMs < sliceMs) {
          try {
            const step = steps.next();
            if (step.done === true) resolve(step.value);
            isDone = step.done === true;
          } catch (error) {
            reject(error);
            isDone = true;
          }
          this.#spentMs = this.#clock.monotonic() - startMs;
        }
        if (!isDone) this.#waiting.add(database, advance, user);
        if (wasOpen && this.#spentMs >= sliceMs) this.#clock.soon(() => this.#resume());
      };
      advance();
    });
  }

  #resume(): void {
    this.#spentMs = 0;
    this.#waiting.run(sliceMs, (advance) => {
      const beforeMs = this.#spentMs;
      advance();
      return this.#spentMs < sliceMs ? this.#spentMs - beforeMs : sliceMs;
    });
  }
}
