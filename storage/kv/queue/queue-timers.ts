/**
 * Timers of dead letters, deduplication keys and schedules: replicated state in key space `t`, sorted by time. Each timer
 * belongs to one queue record and is deleted with it.
 *
 *     +---+------+----------+--------------------------+
 *     | t | time | database | rest of the record's key |
 *     |   | 8    | 4        |                          |
 *     +---+------+----------+--------------------------+
 */
import { isCount } from '../../../base/brand.ts';
import { CorruptionError } from '../../errors.ts';
import type { Writes, FindRecord } from '../effects.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  asBuffer,
  bytesOfText,
  isQueuesKey,
  queueKeyOfTimer,
  queueTimersPrefix,
  textOfBytes,
  textOfWord,
} from '../model/keyspace.ts';
import { findTimerTarget } from './queue-keys.ts';
import { decodeReservation, diedAtOf } from './queue-records.ts';
import type { StateView } from '../read/reader.ts';
import { decodeSchedule, isScheduleKey } from './schedule-record.ts';
import { pagesOf } from '../scan/range-scan.ts';

/** Retention of dead letters. Changing it changes the log format (N-6). */
const deadLetterMs = 14 * 86_400_000;

/** Limits per command, so that it never delays the entries after it. */
const dueMax = 500;
const dueBytesMax = 64 * 1024;
const timeBytes = 8;

/** `time` is a log time and a safe integer; `key` is a queue key. */
export function timerKey(time: number, key: KeyText): KeyText {
  const high = textOfWord(Math.floor(time / 0x1_0000_0000));
  return queueTimersPrefix + high + textOfWord(time) + key.slice(1);
}

/** Throws `CorruptionError` if the key is malformed. */
export function decodeTimerKey(key: KeyText): { readonly time: number; readonly key: KeyText } {
  const bytes = asBuffer(bytesOfText(key));
  const time = bytes.length > 1 + timeBytes + 4 ? Number(bytes.readBigUInt64BE(1)) : -1;
  if (!key.startsWith(queueTimersPrefix) || !isCount(time)) {
    throw new CorruptionError('a queue timer is malformed');
  }
  return { time, key: queueKeyOfTimer(key.slice(1 + timeBytes)) };
}

/** Returns the key as commands carry it: without the key space byte. */
export function wireOfTimerKey(key: KeyText): Uint8Array {
  return bytesOfText(key.slice(queueTimersPrefix.length));
}

export function timerKeyOfWire(bytes: Uint8Array): KeyText {
  return queueTimersPrefix + textOfBytes(bytes);
}

/** Returns the timer key of a queue record, if it has one. */
export function timerOf(key: KeyText, record: string): KeyText | undefined {
  if (isScheduleKey(key)) return timerKey(decodeSchedule(key, record).fromMs, key);
  const kind = findTimerTarget(key)?.kind;
  if (kind === undefined) return undefined;
  return timerKey(
    kind === 'reservation' ? decodeReservation(record).until : diedAtOf(record) + deadLetterMs,
    key,
  );
}

/** Adds deletes for the timers of the records that `writes` deletes. `find` reads the state before `writes`. */
export function withTimers(writes: Writes, find: FindRecord): Writes {
  const timers: KeyText[] = [];
  for (const [key, written] of writes) {
    if (written !== undefined || !isQueuesKey(key)) continue;
    if (findTimerTarget(key) === undefined && !isScheduleKey(key)) continue;
    const record = find(key);
    const timer = record === undefined ? undefined : timerOf(key, record);
    if (timer !== undefined) timers.push(timer);
  }
  if (timers.length === 0) return writes;
  return new Map([...writes, ...timers.map((key) => [key, undefined] as const)]);
}

/** Yields the timers that are due at log time `now`, in order. Each page fits in one command. */
export async function* findDueTimers(
  now: number,
  view: StateView,
): AsyncGenerator<readonly KeyText[]> {
  const scan = view.scanAll(queueTimersPrefix);
  for await (const entries of pagesOf(scan, { countMax: dueMax, bytesMax: dueBytesMax })) {
    const timers = entries.map(({ key }) => key).filter((key) => key.startsWith(queueTimersPrefix));
    const due = timers.filter((key) => decodeTimerKey(key).time <= now);
    if (due.length === 0) return;
    yield due;
  }
}
