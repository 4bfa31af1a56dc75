/** The one way to run work periodically. Work with a backlog is a task of scheduler.ts, which builds on this loop. */
import type { Clock } from './clock.ts';
import { Wakeup } from './waits.ts';

export type Loop = {
  /** Starts the next step as soon as the current step has ended. */
  readonly wake: () => void;
  /** No step begins after this call. Resolves when the current step has ended. Idempotent. */
  readonly stop: () => Promise<void>;
};

type LoopDeps = {
  readonly clock: Pick<Clock, 'after'>;
  /** Gets the error of a failed step, which ends the loop. A step that fails after `stop` is not reported. */
  readonly onFatal: (error: unknown) => void;
};

/**
 * Runs `step` after `firstDelayMs`, and then again after the delay that each step returns. With Infinity the next step
 * waits for `wake`. Steps never overlap.
 */
export function repeat(
  { clock, onFatal }: LoopDeps,
  step: () => Promise<number> | number,
  firstDelayMs = 0,
): Loop {
  const wakeup = new Wakeup(clock);
  const state = { isWoken: false, isStopped: false };
  const sleep = (ms: number): Promise<void> | undefined =>
    state.isStopped ? undefined : wakeup.wait(state.isWoken ? 0 : ms);
  const run = async (): Promise<void> => {
    await sleep(firstDelayMs);
    while (!state.isStopped) {
      state.isWoken = false;
      await sleep(await step());
    }
  };
  const running = run().catch((error: unknown) => {
    if (!state.isStopped) onFatal(error);
  });
  return {
    wake: () => {
      state.isWoken = true;
      wakeup.wake();
    },
    stop: async () => {
      state.isStopped = true;
      wakeup.wake();
      await running;
    },
  };
}
