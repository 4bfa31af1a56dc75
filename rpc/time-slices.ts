/** Runs the long computations of many calls in turns, so that together they block the event loop for one slice at a time. */
import { limits } from '../api/index.ts';
import type { Clock } from '../base/clock.ts';

export class TimeSlices {
  readonly #clock: Clock;
  /** Each takes one step, and returns whether more remain. There is at most one for each call. */
  readonly #jobs = new Set<() => boolean>();
  /** In this turn of the event loop. */
  #spentMs = 0;
  #isScheduled = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Starts at once, unless the slice is used up. `steps` yields wherever it can pause, and must not call this. */
  async run<T>(steps: Iterator<unknown, T, undefined>): Promise<T> {
    return await new Promise((resolve, reject: (error: unknown) => void) => {
      this.#jobs.add(() => {
        try {
          const step = steps.next();
          if (step.done !== true) return true;
          resolve(step.value);
        } catch (error) {
          reject(error);
        }
        return false;
      });
      this.#work();
    });
  }

  #work(): void {
    const startedAt = this.#clock.monotonic() - this.#spentMs;
    for (const job of this.#jobs) {
      if (this.#spentMs >= limits.pipelineSliceMs) break;
      this.#jobs.delete(job);
      let hasMore = true;
      while (hasMore && this.#spentMs < limits.pipelineSliceMs) {
        hasMore = job();
        this.#spentMs = this.#clock.monotonic() - startedAt;
      }
      if (hasMore) this.#jobs.add(job);
    }
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.soon(() => {
      this.#isScheduled = false;
      this.#spentMs = 0;
      if (this.#jobs.size > 0) this.#work();
    });
  }
}
