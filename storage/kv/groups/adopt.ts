/**
 * Stores or deletes records of a frozen database as they are. Between two batches such a copy may contradict itself, so
 * each derived record follows from one given record alone.
 */
import { idOfBlobKey } from '../blobs/blob-record.ts';
import { noWrites, type FindRecord, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import {
  idempotencyPrefix,
  idOfSessionKey,
  indexesPrefix,
  isQueuesKey,
  isUserDataKey,
  sessionsPrefix,
  tombstonesPrefix,
  type KeyText,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { timerOf } from '../queue/queue-timers.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { isBlobRecordKey } from '../usage/record-size.ts';
import { DatabaseRecords } from './database-records.ts';

/** Returns `given` with what follows from it, without the records of other databases. */
export function adopt(database: number, given: Writes, at: ApplyPosition, state: Executor): Writes {
  const records = new DatabaseRecords(database, state.catalog.slots.of(database));
  const find: FindRecord = (key) => state.find(key) ?? given.get(key);
  const writes = new Map<KeyText, RecordText | undefined>();
  // Sessions of one entry must be in the order in which a restart reads them.
  for (const key of [...given.keys()].toSorted()) {
    if (!records.includes(key, find)) continue;
    const record = given.get(key);
    writes.set(key, record);
    for (const [other, derived] of derive(key, record, at, state)) writes.set(other, derived);
  }
  return writes;
}

function derive(
  key: KeyText,
  record: RecordText | undefined,
  at: ApplyPosition,
  state: Executor,
): Writes {
  if (isUserDataKey(key) || key.startsWith(idempotencyPrefix))
    return state.expiries.adopt(key, record);
  if (isQueuesKey(key)) return moveTimer(key, state.findUncached(key), record);
  if (isBlobRecordKey(key)) return state.blobs.adopt(idOfBlobKey(key), record);
  if (key.startsWith(sessionsPrefix)) return state.sessions.adopt(idOfSessionKey(key), record, at);
  if (key.startsWith(indexesPrefix)) return state.indexes.adopt(key, state.find(key), record);
  if (key.startsWith(tombstonesPrefix)) state.deletedRanges.adopt(key, record);
  return noWrites;
}

function moveTimer(
  key: KeyText,
  before: RecordText | undefined,
  after: RecordText | undefined,
): Writes {
  const writes = new Map<KeyText, RecordText | undefined>();
  const [replaced, timer] = [before && timerOf(key, before), after && timerOf(key, after)];
  if (replaced) writes.set(replaced, undefined);
  if (timer) writes.set(timer, '');
  return writes;
}
