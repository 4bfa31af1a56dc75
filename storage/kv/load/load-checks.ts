/** Checks a load step before it enters the log. Apply and every later read trust what it stores. */
import { isCount } from '../../../base/brand.ts';
import { CorruptionError } from '../../errors.ts';
import {
  indexesMax,
  uploadedBlob,
  validateKey,
  type LoadAction,
} from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  bytesOfText,
  queuesPrefix,
  queuesPrefixBytes,
  userDataPrefix,
  userDataPrefixBytes,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { decodeRecord } from '../model/record.ts';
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
import { kindOf, type ByKind } from '../records/kinds.ts';
import { findScheduleProblem } from '../schedule/cron.ts';
import {
  decodeSchedule,
  isScheduleKey,
  scheduleCountKey,
  scheduleKey,
} from '../schedule/schedule-record.ts';
import { decodeChunk } from '../snapshot/snapshot-format.ts';
import { isFloor } from './load-floor.ts';
import { isDefinition, isValidDefinition } from './load-indexes.ts';

/** Limits of one step, so that it never delays the entries after it. */
export const loadRecordsMax = 1000;
const chunkBytesMax = 1024 * 1024;

/** What ordinary writes can store, as in api/limits.ts. A versionstamped key grows by 22 bytes. */
const keyBytesMax = 2048 + 22;
const valueBytesMax = 65_536;
const orderingKeyBytesMax = 128;
const listLengthMax = 10;
/** Apply adds to times and counts, which must stay safe integers, and to attempts, which must fit in 32 bits. */
const numberMax = 2 ** 52;
const attemptsMax = 2 ** 31;

/** Records travel as those of database 0. A check may throw `CorruptionError`. */
const isValid: ByKind<'load', 'first' | 'records', (key: KeyText, record: RecordText) => boolean> =
  {
    entry: (key, record) => key.startsWith(userDataPrefix(0)) && isEntry(key, record),
    slot: (key, record) =>
      isFloor([key, record]) && /^\d{1,16}$/.test(record) && Number(record) < numberMax,
    index: (key, record) => isValidDefinition([key, record]),
    queue: (key, record) => key.startsWith(queuesPrefix(0)) && isQueueRecord(key, record),
  };

/** Returns what is wrong with the step's content, if anything. */
export function findLoadProblem(action: LoadAction): string | undefined {
  if (action.kind === 'blobChunk') {
    const { key, number, data, expiresAt } = action;
    if (!isKey(key) || !isCount(expiresAt)) return 'the key or the deadline of a blob is invalid';
    const fits = number < uploadedBlob.chunksMax && data.length <= uploadedBlob.chunkBytesMax;
    return fits ? undefined : 'a blob or its chunk is too large';
  }
  if (action.kind !== 'records') return undefined;
  if (action.chunk.length > chunkBytesMax) return `a step has at most ${chunkBytesMax} bytes`;
  const decoded = decodeChunk(action.chunk);
  if (typeof decoded === 'string' || decoded.kind !== 'records') return 'the records are malformed';
  const { records } = decoded;
  if (records.length > loadRecordsMax) return `a step has at most ${loadRecordsMax} records`;
  const hasLater = records.some(([key]) => kindOf(key)?.load !== 'first');
  if (hasLater && records.some(isFloor))
    return 'a step with a floor has no entries or queue records';
  const indexCount = records.filter(isDefinition).length;
  if (indexCount > (hasLater ? 0 : indexesMax))
    return `a step with indexes has at most ${indexesMax}, and no other records`;
  const position = records.findIndex(([key, record]) => !isRecord(key, record));
  return position === -1
    ? undefined
    : `record ${position} is no valid entry, index or queue record`;
}

function isRecord(key: KeyText, record: RecordText): boolean {
  const kind = kindOf(key);
  if (kind?.load !== 'first' && kind?.load !== 'records') return false;
  try {
    return isValid[kind.name](key, record);
  } catch (error) {
    if (error instanceof CorruptionError) return false;
    throw error;
  }
}

function isKey(key: Uint8Array): boolean {
  return key.length <= keyBytesMax && validateKey(key) === undefined;
}

function isEntry(key: KeyText, record: RecordText): boolean {
  const { bytes, encoding } = decodeRecord(record).value;
  const hasSize = encoding === 'le64' ? bytes.length === 8 : bytes.length <= valueBytesMax;
  return hasSize && isKey(bytesOfText(key.slice(userDataPrefixBytes)));
}

function isQueueRecord(key: KeyText, record: RecordText): boolean {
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
  if (key === scheduleCountKey(0)) return /^\d{1,3}$/.test(record);
  if (isScheduleKey(key)) return isSchedule(key, record);
  const target = findTimerTarget(key);
  const queue = target?.queue ?? { database: 0, topic: key.slice(queuesPrefixBytes + 1) };
  if (!isTopic(queue.topic)) return false;
  if (target === undefined) {
    const counts = Object.values(decodeQueueSummary(record));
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
  return decodeQueueKey(heldKey({ database: 0, topic: '' }, place)).deadlineMs < numberMax;
}

function isSchedule(key: KeyText, record: RecordText): boolean {
  const schedule = decodeSchedule(key, record);
  return (
    key === scheduleKey(0, schedule.name) &&
    schedule.fromMs < numberMax &&
    isTopic(schedule.topic) &&
    isMessage({ attempts: 0, keysIfUndelivered: [], ...schedule }) &&
    findScheduleProblem(schedule, schedule.fromMs) === undefined
  );
}

function isMessage(message: QueuedMessage): boolean {
  const { attempts, payload, backoffMs, keysIfUndelivered, deduplicationKey } = message;
  return (
    attempts < attemptsMax &&
    message.dueMs === undefined &&
    Buffer.byteLength(message.orderingKey ?? '') <= orderingKeyBytesMax &&
    payload.length <= valueBytesMax &&
    (deduplicationKey?.length ?? 0) <= keyBytesMax &&
    Math.max(backoffMs.length, keysIfUndelivered.length) <= listLengthMax &&
    backoffMs.every((waitMs) => waitMs < attemptsMax) &&
    keysIfUndelivered.every((key) => isKey(key))
  );
}
