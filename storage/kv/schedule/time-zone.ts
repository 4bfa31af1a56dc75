/**
 * Turns the ticks of a local clock into real times. The cron library can too, but it converts each match in a skipped or
 * repeated hour, which blocks a node for up to minutes.
 */
import { CronDate } from 'croner';

/** Returns the first tick at or after `fromMs`, if there is one. */
export type TickFrom = (fromMs: number) => number | undefined;

/** No zone changes its clocks twice within this time. */
const dayMs = 86_400_000;
/** Enough to pass 20 skipped hours that have no tick between them. */
const stepsMax = 80;

/** `localFrom` treats local times as UTC. A fixed time is neither skipped nor repeated. */
export function inZone(localFrom: TickFrom, timeZone: string, isFixedTime: boolean): TickFrom {
  return (fromMs) => {
    let at = Math.ceil(fromMs / 1000) * 1000;
    for (let step = 0; step < stepsMax; step += 1) {
      const offset = offsetAt(at, timeZone);
      let start = at + offset;
      const lastChange = isFixedTime ? findChange(at - dayMs, at, timeZone) : undefined;
      if (lastChange !== undefined) {
        const reached = lastChange + offsetAt(at - dayMs, timeZone);
        if (at === lastChange || start < reached) start = reached;
      }
      const local = localFrom(start);
      if (local === undefined) break;
      const tick = Math.max(at, local - offset);
      const end = Math.min(tick, at + dayMs);
      const change = findChange(at, end, timeZone);
      if (change === undefined && end === tick) return tick;
      // A change that is far from both ends can neither add nor remove a tick.
      at = change ?? Math.max(end, tick - dayMs);
    }
    return undefined;
  };
}

/** Returns the first second after `from`, up to `to`, that has another offset. */
function findChange(from: number, to: number, timeZone: string): number | undefined {
  if (offsetAt(from, timeZone) === offsetAt(to, timeZone)) return undefined;
  if (to - from <= 1000) return to;
  const middle = Math.floor((from + to) / 2000) * 1000;
  return findChange(from, middle, timeZone) ?? findChange(middle, to, timeZone);
}

function offsetAt(ms: number, timeZone: string): number {
  const { year, month, day, hour, minute, second } = new CronDate(new Date(ms), timeZone);
  return Date.UTC(year, month, day, hour, minute, second) - ms;
}
