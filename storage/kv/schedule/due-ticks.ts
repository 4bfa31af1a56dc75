/** The leader's part of a schedule (N-8): it turns a due timer into a command that lists the ticks. */
import type { Term } from '../../../base/brand.ts';
import type { Executor } from '../executor.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { EnqueueTicksCommand } from '../model/schedule.ts';
import { decodeTimerKey, wireOfTimerKey } from '../queue/queue-timers.ts';
import { parseTiming } from './cron.ts';
import { decodeSchedule, slotOfSchedule } from '../queue/schedule-record.ts';
import type { TickFrom } from './time-zone.ts';

/** A tick that is later than this is enqueued only if no newer tick is due. */
const catchUpMs = 3_600_000;
/** Per command, so that it never delays the entries after it. */
const ticksMax = 16;

/**
 * Returns undefined while its database is being loaded or was dropped, and the problem if this node cannot evaluate the
 * schedule: its Node.js may not know the time zone.
 */
export function planTicks(
  timer: KeyText,
  { now, term }: { readonly now: number; readonly term: Term },
  { catalog, find }: Executor,
): EnqueueTicksCommand | string | undefined {
  const { time, key } = decodeTimerKey(timer);
  const record = catalog.isLive(catalog.slots.ownerOf(slotOfSchedule(key))) ? find(key) : undefined;
  if (record === undefined) return undefined;
  const { name, cron, timeZone, skipIfQueued } = decodeSchedule(key, record);
  const tickFrom = parseTiming({ cron, timeZone });
  if (typeof tickFrom === 'string') return `${name}: ${tickFrom}`;
  // With `skipIfQueued`, one tick's message would hold back the others.
  const oldestMs = skipIfQueued ? now + 1 : now - catchUpMs;
  const ticksMs: number[] = [];
  let nextMs = tickFrom(time);
  if (nextMs !== undefined && nextMs < oldestMs) {
    const recentMs = tickFrom(oldestMs) ?? Infinity;
    nextMs = recentMs <= now ? recentMs : findNewestTick(tickFrom, nextMs, now);
  }
  while (nextMs !== undefined && nextMs <= now && ticksMs.length < ticksMax) {
    ticksMs.push(nextMs);
    nextMs = tickFrom(nextMs + 1);
  }
  if (nextMs === undefined) return undefined;
  return {
    kind: 'enqueueTicks',
    term,
    timer: wireOfTimerKey(timer),
    cron,
    timeZone,
    ticksMs,
    nextMs,
  };
}

/** Returns the last tick from the tick `firstMs` up to `now`. It bisects, since a year may have millions. */
function findNewestTick(tickFrom: TickFrom, firstMs: number, now: number): number {
  let [newestMs, endMs] = [firstMs, now];
  while (newestMs < endMs && (tickFrom(newestMs + 1) ?? Infinity) <= endMs) {
    const middleMs = Math.ceil((newestMs + endMs) / 2);
    const tickMs = tickFrom(middleMs) ?? Infinity;
    if (tickMs <= endMs) newestMs = tickMs;
    else endMs = middleMs - 1;
  }
  return newestMs;
}
