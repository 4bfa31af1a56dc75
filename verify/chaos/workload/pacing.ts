/** Loops and retries for the workloads. */
import { setTimeout as pause } from 'node:timers/promises';

/** The pause before a retry. Without it a client would spin, because a node rejects at once. */
export const retryPauseMs = 100;

const backoffStepMs = 10;
const backoffMsMax = 500;

/**
 * Slows the clients that share it while there is no quorum. A refused call returns at once, so the load would
 * otherwise peak just when restarting nodes need the CPU. With a quorum, a pause would lower the share of failed calls.
 */
export class Backoff {
  readonly #hasQuorum: () => boolean;
  #failures = 0;

  constructor(hasQuorum: () => boolean) {
    this.#hasQuorum = hasQuorum;
  }

  /** Records the end of a call, and returns how long its client must pause. */
  next(hasFailed: boolean): number {
    this.#failures = hasFailed && !this.#hasQuorum() ? this.#failures + 1 : 0;
    return Math.min(backoffMsMax, backoffStepMs * this.#failures);
  }
}

/** Concurrent tasks that stop together. */
export class Loops {
  readonly #stopping = new AbortController();
  readonly #running = new Set<Promise<unknown>>();
  readonly signal: AbortSignal = this.#stopping.signal;

  /** Makes `stop` wait for `task`, which must end soon after `signal` is aborted. */
  track(task: Promise<unknown>): void {
    const tracked: Promise<unknown> = task.then(() => this.#running.delete(tracked));
    this.#running.add(tracked);
  }

  /** Calls `turn` repeatedly, `pauseMs` apart. */
  repeat(turn: () => unknown, pauseMs: number): void {
    const loop = async (): Promise<void> => {
      for (; !this.signal.aborted; await pause(pauseMs)) await turn();
    };
    this.track(loop());
  }

  /** Resolves when every task has ended. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    while (this.#running.size > 0) await Promise.all(this.#running);
  }
}
