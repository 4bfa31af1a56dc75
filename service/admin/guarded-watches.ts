import type { Clock, Timer } from '../../base/clock.ts';
import type { WatchPort } from '../ports/watch.ts';

/** Bounds the delay if the wall clock jumps, or log time is ahead of it. */
const recheckMsMax = 5000;

/**
 * Returns watches that end with the error of `check`. It runs in the turn that reads each state, and so sees the same
 * indexes. With `expiry`, it also runs at that time.
 */
export function guardWatches(
  watches: WatchPort,
  check: (keys: readonly Uint8Array[]) => void,
  expiry?: { readonly clock: Clock; readonly atMs: number },
): WatchPort {
  return {
    watch(params, receiver) {
      let timer: Timer | undefined;
      const close = (): void => {
        timer?.cancel();
        source.close();
      };
      const passes = (): boolean => {
        try {
          check(params.keys);
          return true;
        } catch (error) {
          close();
          receiver.onEnd(error);
          return false;
        }
      };
      const awaitExpiry = (): void => {
        if (expiry === undefined) return;
        const { clock, atMs } = expiry;
        timer = clock.after(Math.max(1, Math.min(atMs - clock.wall(), recheckMsMax)), () => {
          if (passes()) awaitExpiry();
        });
      };
      check(params.keys);
      const source = watches.watch(params, {
        onNext(state) {
          if (passes()) receiver.onNext(state);
        },
        onEnd(error) {
          timer?.cancel();
          // The error may describe an index that the caller may not read.
          if (passes()) receiver.onEnd(error);
        },
      });
      awaitExpiry();
      return { pull: () => source.pull(), close };
    },
  };
}
