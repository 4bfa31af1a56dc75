/** Keeps restored and moved records out of the log of a group whose nodes could not read them (N-6). */
import { featureVersions, versionOfIndex, type LoadAction } from '../../../api/model/index.ts';
import { isMoved, type MovedKind } from '../groups/database-records.ts';
import { decodeIndex, versionToMaintain } from '../indexes/index-record.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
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
import {
  decodeSchedule,
  isScheduleKey,
  versionOfSchedule,
  withoutPause,
} from '../schedule/schedule-record.ts';
import { decodeChunk } from '../snapshot/snapshot-format.ts';

const versionOf: ByKind<'load', 'first' | 'records', (key: KeyText, record: RecordText) => number> =
  {
    entry: () => 1,
    idempotency: () => featureVersions.resultSpaces,
    slot: () => 3,
    index: (key, record) => versionOfIndex(decodeIndex(key, record)),
    queue: versionOfQueueRecord,
  };

/** Returns the cluster version that the records need. `action` must have passed `findLoadProblem`. */
export function versionToLoad(action: LoadAction): number {
  if (action.kind !== 'records') return 1;
  const decoded = decodeChunk(action.chunk);
  if (typeof decoded === 'string' || decoded.kind !== 'records') return 1;
  let version = 1;
  for (const [key, record] of decoded.records) {
    const kind = kindOf(key);
    if (kind?.load === 'first' || kind?.load === 'records')
      version = Math.max(version, versionOf[kind.name](key, record));
  }
  return version;
}

const movedVersionOf: Readonly<
  Record<MovedKind['name'], (key: KeyText, record: RecordText) => number>
> = {
  blob: () => 1,
  blobChunk: () => 1,
  blobOwner: () => 1,
  entry: () => 1,
  idempotency: (_, record) => (isPlainResult(record) ? 1 : featureVersions.resultSpaces),
  importRecord: () => featureVersions.importRecords,
  // Unlike a load, a move does not build an index anew.
  index: (key, record) => versionToMaintain(decodeIndex(key, record)),
  pointer: () => 1,
  queue: versionOfQueueRecord,
  session: () => 1,
  tombstone: () => 1,
};

/** The record must be valid. Every group has at least version 3. */
export function versionToMove(key: KeyText, record: RecordText | undefined): number {
  const kind = kindOf(key);
  return record !== undefined && isMoved(kind) ? movedVersionOf[kind.name](key, record) : 1;
}

function versionOfQueueRecord(key: KeyText, record: RecordText): number {
  if (isMessageKey(key)) return versionOfMessage(decodeQueuedMessage(record));
  if (isHeldKey(key) || isLinkKey(key)) return featureVersions.orderingKeys;
  if (isSummaryKey(key))
    return decodeQueueSummary(record).held === undefined ? 1 : featureVersions.orderingKeys;
  if (withoutPause(key, record) !== record) return featureVersions.pausedSchedules;
  if (isScheduleKey(key)) return versionOfSchedule(decodeSchedule(key, record));
  if (findTimerTarget(key)?.kind !== 'deadLetter') return 1;
  const { error, message } = decodeDeadLetter(record);
  return Math.max(error === undefined ? 1 : 3, versionOfMessage(message));
}

function versionOfMessage({ tickMs, orderingKey, leaseMs }: QueuedMessage): number {
  if (leaseMs !== undefined) return featureVersions.orderedLeases;
  if (orderingKey !== undefined) return featureVersions.orderingKeys;
  return tickMs === undefined ? 1 : 3;
}
