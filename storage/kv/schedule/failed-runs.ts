/** Tells whether the last run of a cron job has failed. A run that succeeds leaves no record, so it is inferred from the ticks. */
import type { Slot } from '../../../base/brand.ts';
import { readLastDeathMs, readMessages } from '../queue/queue-reader.ts';
import { decodeQueuedMessage } from '../queue/queued-message.ts';
import type { StoredSchedule } from '../queue/schedule-record.ts';
import type { ReadView } from '../read/reader.ts';
import { parseTiming } from './cron.ts';

/**
 * Returns the time of the failure, or 0 if a later run has ended. Returns undefined for a schedule that is no cron job: other
 * messages may share its queue, and its runs may overlap.
 */
export async function readFailedRunMs(
  view: ReadView,
  slot: Slot,
  schedule: StoredSchedule,
): Promise<number | undefined> {
  const { name, topic, skipIfQueued, fromMs } = schedule;
  if (!name.startsWith('cron/') || topic !== name || !skipIfQueued) return undefined;
  const diedMs = await readLastDeathMs(view, { slot, topic });
  if (diedMs === undefined) return 0;
  const tickFrom = parseTiming(schedule);
  if (typeof tickFrom === 'string') return undefined;
  const [queued] = (await readMessages(view, { slot, topic }, { countMax: 1, bytesMax: 1 })).items;
  // Every tick before this one has run or was skipped. A run that ended without a dead letter has succeeded.
  const openMs = (queued && decodeQueuedMessage(queued.record).tickMs) ?? fromMs;
  return openMs <= (tickFrom(diedMs + 1) ?? Infinity) ? diedMs : 0;
}
