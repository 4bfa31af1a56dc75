/** Keeps restored and moved records out of the log of a group whose nodes could not read them (N-6). */
import {
  featureVersions,
  oldestClusterVersion,
  type LoadAction,
} from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { isHoldKey } from '../queue/hold-record.ts';
import { findTimerTarget, isHeldKey, isMessageKey, isSummaryKey } from '../queue/queue-keys.ts';
import { decodeDeadLetter, decodeQueueSummary } from '../queue/queue-records.ts';
import { isRunMessage } from '../queue/queued-message.ts';
import { isRunsKey } from '../queue/run-record.ts';
import { kindOf } from '../records/kinds.ts';
import { decodeChunk } from '../snapshot/snapshot-format.ts';

/** `action` must have passed `findLoadProblem`. */
export function versionToLoad(action: LoadAction): number {
  const decoded = action.kind === 'records' ? decodeChunk(action.chunk) : undefined;
  const hasRecords = typeof decoded === 'object' && decoded.kind === 'records';
  return versionOfRecords(hasRecords ? decoded.records : []);
}

/** Returns the lowest cluster version that can store all of the records, which must be valid. */
export function versionOfRecords(
  records: Iterable<readonly [KeyText, RecordText | undefined]>,
): number {
  let version = oldestClusterVersion;
  for (const [key, record] of records) {
    if (record === undefined || kindOf(key)?.name !== 'queue') continue;
    if (isHoldKey(key)) version = Math.max(version, featureVersions.heldCopies);
    else if (isSummaryKey(key) && decodeQueueSummary(record).account !== undefined)
      version = Math.max(version, featureVersions.sizedDeadLetters);
    else if (hasRuns(key, record)) version = Math.max(version, featureVersions.scheduleRuns);
  }
  return version;
}

function hasRuns(key: KeyText, record: RecordText): boolean {
  if (isMessageKey(key) || isHeldKey(key)) return isRunMessage(record);
  if (findTimerTarget(key)?.kind !== 'deadLetter') return isRunsKey(key);
  return decodeDeadLetter(record).message.run !== undefined;
}
