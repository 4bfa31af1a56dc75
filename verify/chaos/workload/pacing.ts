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

/** Calls `turn` repeatedly, `pauseMs` apart, until `signal` is aborted. */
export async function repeat(
  turn: () => Promise<void> | void,
  { pauseMs, signal }: { readonly pauseMs: number; readonly signal: AbortSignal },
): Promise<void> {
  while (!signal.aborted) {
    await turn();
    await pause(pauseMs);
  }
}
