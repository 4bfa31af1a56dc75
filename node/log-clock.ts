/**
 * The clock by which callers are answered: as that of this machine, but its wall clock is never behind log time, which is that of the
 * leaders. A node whose clock is days behind does not lead, and serves; what it told its callers of the time would make them ask again
 * and again, or refuse what is right (N-2).
 */
import type { WallMs } from '../base/brand.ts';
import type { Clock } from '../base/clock.ts';

export function logClock(clock: Clock, state: { readonly now: WallMs }): Clock {
  return {
    monotonic: () => clock.monotonic(),
    wall: () => {
      const own = clock.wall();
      return own > state.now ? own : state.now;
    },
    after: (delayMs, callback) => clock.after(delayMs, callback),
    soon: (callback, isUrgent) => clock.soon(callback, isUrgent),
  };
}
