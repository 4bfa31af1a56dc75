/**
 * Returns `clock` with a wall time that is never behind log time, which leaders set (N-2). A node whose clock is days
 * behind does not lead but still serves; with its own time it would make clients retry endlessly, or reject valid
 * requests.
 */
import type { WallMs } from '../base/brand.ts';
import { withWall, type Clock } from '../base/clock.ts';

export function logClock(clock: Clock, state: { readonly now: WallMs }): Clock {
  return withWall(clock, () => {
    const own = clock.wall();
    return own > state.now ? own : state.now;
  });
}
