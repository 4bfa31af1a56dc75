/** The wall times by which a node serves its clients. */
import type { WallMs } from '../base/brand.ts';
import { withWall, type Clock } from '../base/clock.ts';
import type { CoreStatus } from '../raft/index.ts';

/**
 * Returns `clock` with a wall time that is never behind log time, which leaders set (N-2). A node whose clock is days
 * behind does not lead but still serves; with its own time it would make clients retry endlessly, or reject valid
 * requests.
 */
export function logClock(clock: Clock, state: { readonly now: WallMs }): Clock {
  return withWall(clock, () => {
    const own = clock.wall();
    return own > state.now ? own : state.now;
  });
}

/** Log time is often ahead by this much, because clocks differ slightly. */
const usualLeadMs = 1000;

/**
 * Returns the time by which tokens expire (U-7). Log time keeps a slow clock from reviving a token. But log time never goes
 * back, so it counts only until the other voters have confirmed this clock. A sole voter has no one to ask.
 */
export function tokenTime(
  wall: number,
  logTime: number,
  status: () => Pick<CoreStatus, 'clock' | 'membership'>,
): number {
  if (logTime <= wall + usualLeadMs) return Math.max(wall, logTime);
  const { clock, membership } = status();
  if ('skewMs' in clock) return Math.min(logTime, wall - Math.min(0, clock.skewMs));
  return membership.voters.length === 1 ? wall : logTime;
}
