/** Waits that leave no timer or listener behind. `pause` in clock.ts is the wait that nothing ends early. */
import type { Clock } from './clock.ts';

/** Resolves after pending I/O has been handled. */
export function nextTurn(clock: Pick<Clock, 'soon'>): Promise<void> {
  return new Promise((resolve) => {
    clock.soon(resolve);
  });
}

/** Settles as `work` does, or resolves to undefined after `ms`. The work then goes on, and its failure is ignored. */
export function within<Result>(
  clock: Pick<Clock, 'after'>,
  ms: number,
  work: Promise<Result>,
): Promise<Result | undefined> {
  return new Promise((resolve, reject) => {
    const timer = clock.after(ms, () => resolve(undefined));
    const cancel = (): void => timer.cancel();
    work.then(cancel, cancel);
    work.then(resolve, reject);
  });
}

/** Lets any number of callers wait for the next `wake`. A `wake` without a waiting caller is not remembered. */
export class Wakeup {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #ends = new Set<() => void>();

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
  }

  /** Also resolves after `ms`, and when `signal` is aborted. Never rejects. */
  wait(ms = Infinity, signal?: AbortSignal): Promise<void> {
    if (signal?.aborted === true) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        timer?.cancel();
        signal?.removeEventListener('abort', end);
        this.#ends.delete(end);
        resolve();
      };
      const timer = ms === Infinity ? undefined : this.#clock.after(ms, end);
      signal?.addEventListener('abort', end);
      this.#ends.add(end);
    });
  }

  wake(): void {
    for (const end of this.#ends) end();
  }
}

/** Resolves after `ms`, or when `signal` is aborted. */
export function pauseUntilAborted(
  clock: Pick<Clock, 'after'>,
  ms: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  return new Wakeup(clock).wait(ms, signal);
}
