/** Keeps restored records that a node of cluster version 2 could not read out of its log (N-6). */
import type { LoadAction } from '../../../api/model/index.ts';
import { isQueuesKey, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { findTimerTarget, isMessageKey } from '../queue/queue-keys.ts';
import { decodeDeadLetter } from '../queue/queue-records.ts';
import { decodeQueuedMessage } from '../queue/queued-message.ts';
import { isScheduleKey } from '../schedule/schedule-record.ts';
import { decodeChunk } from '../snapshot/snapshot-format.ts';
import { isFloor } from './load-floor.ts';
import { isDefinition } from './load-indexes.ts';

/** `action` must have passed `findLoadProblem`. */
export function needsVersion3(action: LoadAction): boolean {
  if (action.kind !== 'records') return false;
  const decoded = decodeChunk(action.chunk);
  if (typeof decoded === 'string' || decoded.kind !== 'records') return false;
  if (decoded.records.some(isDefinition) || decoded.records.some(isFloor)) return true;
  return decoded.records.some(([key, record]) => isQueuesKey(key) && isOfVersion3(key, record));
}

function isOfVersion3(key: KeyText, record: RecordText): boolean {
  if (isMessageKey(key)) return decodeQueuedMessage(record).tickMs !== undefined;
  if (findTimerTarget(key)?.kind !== 'deadLetter') return isScheduleKey(key);
  const { error, message } = decodeDeadLetter(record);
  return error !== undefined || message.tickMs !== undefined;
}
