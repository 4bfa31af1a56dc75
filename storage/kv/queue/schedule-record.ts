/**
 * Stored schedules. They are queue records, so they are copied, replaced and dropped with their database. After
 * `queuesPrefix`, a key has:
 *
 *     16 name   fromMs skipIfQueued cron timeZone topic message
 *     17        the number of schedules, and from cluster version 5 maybe "paused"; absent if 0
 *
 * The name is UTF-8. The three texts are base64url, and the message is as in queued-message.ts. From cluster
 * version 6, the message may have an ordering key.
 */
import { asSlot, type Slot } from '../../../base/brand.ts';
import type { KeyText } from '../model/keyspace.ts';
import { queuesPrefix, queuesPrefixBytes } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { Schedule } from '../model/schedule.ts';
import { decodeNumber, decodeQueuedMessage, encodeQueuedMessage } from './queued-message.ts';
import type { ReadView } from '../read/reader.ts';
import { firstPageOf } from '../scan/range-scan.ts';

/** Per database. Changing it changes the log format (N-6). */
export const schedulesMax = 100;

/** The ticks from `fromMs` on are still to be enqueued. The schedule's timer is due then. */
export type StoredSchedule = Schedule & { readonly fromMs: number };

const scheduleType = '\u0010';
const countType = '\u0011';

export function scheduleKey(slot: Slot, name: string): KeyText {
  return queuesPrefix(slot) + scheduleType + Buffer.from(name).toString('latin1');
}

export function scheduleCountKey(slot: Slot): KeyText {
  return queuesPrefix(slot) + countType;
}

/** Paused schedules skip their ticks. */
type ScheduleCount = { readonly count: number; readonly isPaused: boolean };

export function encodeScheduleCount(count: number, isPaused = false): RecordText {
  return isPaused ? `${count} paused` : String(count);
}

export function decodeScheduleCount(record: RecordText = '0'): ScheduleCount {
  const [count, state] = record.split(' ');
  return { count: Number(count), isPaused: state === 'paused' };
}

/** For any queue record. */
export function withoutPause(key: KeyText, record: RecordText): RecordText {
  return key.charAt(queuesPrefixBytes) === countType
    ? encodeScheduleCount(decodeScheduleCount(record).count)
    : record;
}

/** `key` must be in the queue key space. */
export function isScheduleKey(key: KeyText): boolean {
  return key.charAt(queuesPrefixBytes) === scheduleType;
}

export function slotOfSchedule(key: KeyText): Slot {
  return asSlot(Buffer.from(key, 'latin1').readUInt32BE(1));
}

export function encodeSchedule(schedule: Schedule, fromMs: number): RecordText {
  const { skipIfQueued, cron, timeZone, topic, payload, backoffMs, orderingKey } = schedule;
  const texts = [cron, timeZone, topic].map((text) => Buffer.from(text).toString('base64url'));
  const message = encodeQueuedMessage({
    payload,
    backoffMs,
    orderingKey,
    keysIfUndelivered: [],
    attempts: 0,
  });
  return [fromMs, Number(skipIfQueued), ...texts, message].join(' ');
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeSchedule(key: KeyText, record: RecordText): StoredSchedule {
  const [from = '', skips, ...rest] = record.split(' ');
  const [cron = '', timeZone = '', topic = ''] = rest
    .slice(0, 3)
    .map((text) => Buffer.from(text, 'base64url').toString());
  const { payload, backoffMs, orderingKey } = decodeQueuedMessage(rest.slice(3).join(' '));
  const name = Buffer.from(key.slice(queuesPrefixBytes + 1), 'latin1').toString();
  const fromMs = decodeNumber(from);
  return {
    name,
    cron,
    timeZone,
    topic,
    payload,
    backoffMs,
    skipIfQueued: skips === '1',
    fromMs,
    ...(orderingKey !== undefined && { orderingKey }),
  };
}

/** Reads all schedules of a database by name, or only the one with `name`. */
export async function readSchedules(
  view: ReadView,
  slot: Slot,
  name?: string,
): Promise<readonly StoredSchedule[]> {
  const start = scheduleKey(slot, name ?? '');
  const scan = view.scanStored({
    start,
    end: name === undefined ? scheduleCountKey(slot) : `${start}\0`,
  });
  const records = await firstPageOf(scan, { countMax: schedulesMax, bytesMax: Infinity });
  return records.map(({ key, record }) => decodeSchedule(key, record));
}
