/** Keeps restored records that a node of cluster version 2 could not read out of its log (N-6). */
import type { LoadAction } from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { findTimerTarget, isMessageKey } from '../queue/queue-keys.ts';
import { decodeDeadLetter } from '../queue/queue-records.ts';
import { decodeQueuedMessage } from '../queue/queued-message.ts';
import { kindOf, type ByKind } from '../records/kinds.ts';
import { isScheduleKey } from '../schedule/schedule-record.ts';
import { decodeChunk } from '../snapshot/snapshot-format.ts';

const isOfVersion3: ByKind<
  'load',
  'first' | 'records',
  (key: KeyText, record: RecordText) => boolean
> = {
  entry: () => false,
  slot: () => true,
  index: () => true,
  queue: isQueueRecordOfVersion3,
};

/** `action` must have passed `findLoadProblem`. */
export function needsVersion3(action: LoadAction): boolean {
  if (action.kind !== 'records') return false;
  const decoded = decodeChunk(action.chunk);
  if (typeof decoded === 'string' || decoded.kind !== 'records') return false;
  return decoded.records.some(([key, record]) => {
    const kind = kindOf(key);
    return (
      (kind?.load === 'first' || kind?.load === 'records') && isOfVersion3[kind.name](key, record)
    );
  });
}

function isQueueRecordOfVersion3(key: KeyText, record: RecordText): boolean {
  if (isMessageKey(key)) return decodeQueuedMessage(record).tickMs !== undefined;
  if (findTimerTarget(key)?.kind !== 'deadLetter') return isScheduleKey(key);
  const { error, message } = decodeDeadLetter(record);
  return error !== undefined || message.tickMs !== undefined;
}
