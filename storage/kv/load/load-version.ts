/** Keeps restored and moved records out of the log of a group whose nodes could not read them (N-6). */
import { featuresOfIndex, type Features, type LoadAction } from '../../../api/model/index.ts';
import { isMoved, type MovedKind } from '../groups/database-records.ts';
import { decodeIndex, featuresToMaintain } from '../indexes/index-record.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { isHoldKey } from '../queue/hold-record.ts';
import {
  findTimerTarget,
  isHeldKey,
  isLinkKey,
  isMessageKey,
  isSummaryKey,
} from '../queue/queue-keys.ts';
import { decodeDeadLetter, decodeQueueSummary } from '../queue/queue-records.ts';
import { decodeQueuedMessage, type QueuedMessage } from '../queue/queued-message.ts';
import { kindOf, type ByKind } from '../records/kinds.ts';
import { isPlainResult } from '../results/result-record.ts';
import { decodeSchedule, isScheduleKey, withoutPause } from '../queue/schedule-record.ts';
import { featuresOfSchedule } from '../schedule/deno-forms.ts';
import { decodeChunk } from '../snapshot/snapshot-format.ts';

type FindFeatures = (key: KeyText, record: RecordText) => Features;

const loaded: ByKind<'load', 'first' | 'records', FindFeatures> = {
  entry: () => [],
  idempotency: () => ['resultSpaces'],
  slot: () => ['versionstampOffsets'],
  index: (key, record) => featuresOfIndex(decodeIndex(key, record)),
  queue: featuresOfQueueRecord,
};

/** `action` must have passed `findLoadProblem`. */
export function featuresToLoad(action: LoadAction): Features {
  if (action.kind === 'blobs') return ['wholeBlobs'];
  if (action.kind !== 'records') return [];
  const decoded = decodeChunk(action.chunk);
  if (typeof decoded === 'string' || decoded.kind !== 'records') return [];
  return decoded.records.flatMap(([key, record]) => {
    const kind = kindOf(key);
    return kind?.load === 'first' || kind?.load === 'records' ? loaded[kind.name](key, record) : [];
  });
}

const moved: Readonly<Record<MovedKind['name'], FindFeatures>> = {
  blob: () => [],
  blobChunk: () => [],
  blobOwner: () => [],
  entry: () => [],
  idempotency: (_, record) => [!isPlainResult(record) && 'resultSpaces'],
  importRecord: () => ['importRecords'],
  // Unlike a load, a move does not build an index anew.
  index: (key, record) => featuresToMaintain(decodeIndex(key, record)),
  pointer: () => [],
  queue: featuresOfQueueRecord,
  session: () => [],
  tombstone: () => [],
};

/** The record must be valid. Every group has at least version 3. */
export function featuresToMove(key: KeyText, record: RecordText | undefined): Features {
  const kind = kindOf(key);
  return record !== undefined && isMoved(kind) ? moved[kind.name](key, record) : [];
}

function featuresOfQueueRecord(key: KeyText, record: RecordText): Features {
  if (isMessageKey(key)) return featuresOfMessage(decodeQueuedMessage(record));
  if (isHeldKey(key) || isLinkKey(key)) return ['orderingKeys'];
  if (isSummaryKey(key)) {
    const { held, account } = decodeQueueSummary(record);
    return [held !== undefined && 'orderingKeys', account !== undefined && 'sizedDeadLetters'];
  }
  if (isHoldKey(key)) return ['heldCopies'];
  if (withoutPause(key, record) !== record) return ['pausedSchedules'];
  if (isScheduleKey(key)) return featuresOfSchedule(decodeSchedule(key, record));
  if (findTimerTarget(key)?.kind !== 'deadLetter') return [];
  const { error, message } = decodeDeadLetter(record);
  return [error !== undefined && 'queueErrors', ...featuresOfMessage(message)];
}

function featuresOfMessage({ tickMs, orderingKey, leaseMs }: QueuedMessage): Features {
  return [
    tickMs !== undefined && 'schedules',
    orderingKey !== undefined && 'orderingKeys',
    leaseMs !== undefined && 'orderedLeases',
  ];
}
