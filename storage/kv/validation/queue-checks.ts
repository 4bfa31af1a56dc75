/** Checks the records of queues and schedules. A check may throw `CorruptionError`. */
import { firstSlot, queuesPrefixBytes, slotAt, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { decodeHold, isHoldKey } from '../queue/hold-record.ts';
import {
  deadLetterKey,
  decodeQueueKey,
  findTimerTarget,
  headPlace,
  heldKey,
  isHeldKey,
  isLinkKey,
  isMessageKey,
  isTopic,
  numberOfDeadLetter,
  queueSummaryKey,
  reservationKey,
} from '../queue/queue-keys.ts';
import {
  decodeDeadLetter,
  decodeLink,
  decodeQueueSummary,
  decodeReservation,
} from '../queue/queue-records.ts';
import type { QueuedMessage } from '../queue/queued-message.ts';
import { decodeQueuedMessage } from '../queue/queued-message.ts';
import { decodeRuns, isRunsKey, runErrorBytesMax, runRowsMax } from '../queue/run-record.ts';
import { findScheduleProblem } from '../schedule/cron.ts';
import {
  decodeSchedule,
  isScheduleKey,
  scheduleCountKey,
  scheduleKey,
  schedulesMax,
} from '../queue/schedule-record.ts';
import { isKey, keyBytesMax, numberMax, valueBytesMax, wordMax } from './bounds.ts';

const orderingKeyBytesMax = 128;
const leaseMsMax = 3_600_000;
const listLengthMax = 10;

export function isQueueRecord(key: KeyText, record: RecordText): boolean {
  if (key.length > keyBytesMax || !/^[\w ,-]+$/.test(record)) return false;
  if (isMessageKey(key)) {
    return decodeQueueKey(key).deadlineMs < numberMax && isMessage(decodeQueuedMessage(record));
  }
  if (isHeldKey(key)) {
    const { dueMs = Infinity, ...message } = decodeQueuedMessage(record);
    const hasTimes = Math.max(dueMs, decodeQueueKey(key).deadlineMs) < numberMax;
    return hasTimes && isMessage(message);
  }
  if (isLinkKey(key)) return Object.values(decodeLink(record)).every((place) => isNeighbor(place));
  const slot = slotAt(key, 1);
  if (key === scheduleCountKey(slot)) return /^\d{1,3}(?: paused)?$/.test(record);
  if (isHoldKey(key)) {
    const { schedules, origin } = decodeHold(record);
    return Math.max(schedules.length, origin?.schedules.length ?? 0) <= schedulesMax;
  }
  if (isScheduleKey(key)) return isSchedule(key, record);
  if (isRunsKey(key)) return areRuns(record);
  const target = findTimerTarget(key);
  const queue = target?.queue ?? { slot, topic: key.slice(queuesPrefixBytes + 1) };
  if (!isTopic(queue.topic)) return false;
  if (target === undefined) {
    const { account, ...summary } = decodeQueueSummary(record);
    const counts = Object.values({ ...summary, ...account });
    return key === queueSummaryKey(queue) && counts.every((count) => count < numberMax);
  }
  if (target.kind === 'reservation') {
    const prefix = reservationKey(queue, new Uint8Array());
    return key.startsWith(prefix) && decodeReservation(record).until < numberMax;
  }
  if (key.length !== deadLetterKey(queue, 0).length) return false;
  const { diedAt, message } = decodeDeadLetter(record);
  const number = numberOfDeadLetter(key);
  const hasKey = number < numberMax && key === deadLetterKey(queue, number);
  return hasKey && diedAt < numberMax && isMessage(message);
}

function isNeighbor(place: string): boolean {
  if (place === headPlace) return true;
  return decodeQueueKey(heldKey({ slot: firstSlot, topic: '' }, place)).deadlineMs < numberMax;
}

function isSchedule(key: KeyText, record: RecordText): boolean {
  const schedule = decodeSchedule(key, record);
  return (
    key === scheduleKey(slotAt(key, 1), schedule.name) &&
    schedule.fromMs < numberMax &&
    isTopic(schedule.topic) &&
    isMessage({ attempts: 0, keysIfUndelivered: [], ...schedule }) &&
    findScheduleProblem(schedule, schedule.fromMs) === undefined
  );
}

function areRuns(record: RecordText): boolean {
  const runs = decodeRuns(record);
  return (
    runs.length <= runRowsMax &&
    runs.every(
      ({ count, attempt = 0, error = '' }) =>
        count < numberMax && attempt <= wordMax && Buffer.byteLength(error) <= runErrorBytesMax,
    )
  );
}

function isMessage(message: QueuedMessage): boolean {
  const { attempts, payload, backoffMs, keysIfUndelivered, deduplicationKey } = message;
  return (
    attempts < wordMax &&
    message.dueMs === undefined &&
    (message.leaseMs ?? 0) <= leaseMsMax &&
    Buffer.byteLength(message.orderingKey ?? '') <= orderingKeyBytesMax &&
    payload.length <= valueBytesMax &&
    (deduplicationKey?.length ?? 0) <= keyBytesMax &&
    Math.max(backoffMs.length, keysIfUndelivered.length) <= listLengthMax &&
    backoffMs.every((waitMs) => waitMs < wordMax) &&
    keysIfUndelivered.every((key) => isKey(key))
  );
}
