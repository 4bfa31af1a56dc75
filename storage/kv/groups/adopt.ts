/**
 * Stores or deletes records of a frozen database as they are. Between two batches such a copy may contradict itself, so
 * each derived record follows from one given record alone.
 */
import { idOfBlobKey } from '../blobs/blob-record.ts';
import { joinWrites, noWrites, type FindRecord, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { idOfSessionKey, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { timerOf } from '../queue/queue-timers.ts';
import { kindOf } from '../records/kinds.ts';
import { belongsTo } from '../catalog/owners.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { isMoved, type MovedKind } from './database-records.ts';
import { countResults } from '../results/shares.ts';

type Derive = (
  key: KeyText,
  record: RecordText | undefined,
  state: Executor,
  at: ApplyPosition,
) => Writes;

/** Updates what is mirrored in memory, and returns the derived records. */
const derive: Readonly<Record<MovedKind['name'], Derive>> = {
  blob: (key, record, state) => state.blobs.adopt(idOfBlobKey(key), record),
  blobChunk: () => noWrites,
  blobOwner: () => noWrites,
  entry: (key, record, state) => state.expiries.adopt(key, record),
  idempotency: (key, record, state) => state.expiries.adopt(key, record),
  importRecord: () => noWrites,
  index: (key, record, state) => state.indexes.adopt(key, state.find(key), record),
  pointer: () => noWrites,
  queue: (key, record, state) => moveTimer(key, state.findUncached(key), record),
  tombstone(key, record, state) {
    state.deletedRanges.adopt(key, record);
    return noWrites;
  },
  session: (key, record, state, at) => state.sessions.adopt(idOfSessionKey(key), record, at),
};

/** Returns `given` with what follows from it, without the records of other databases. */
export function adopt(database: number, given: Writes, at: ApplyPosition, state: Executor): Writes {
  const address = state.catalog.slots.addressOf(database);
  const find: FindRecord = (key) => state.find(key) ?? given.get(key);
  const writes = new Map<KeyText, RecordText | undefined>();
  // Sessions of one entry must be in the order in which a restart reads them.
  for (const key of [...given.keys()].toSorted()) {
    const kind = kindOf(key);
    if (!isMoved(kind) || !belongsTo(address, key, find)) continue;
    const record = given.get(key);
    writes.set(key, record);
    for (const [other, derived] of derive[kind.name](key, record, state, at))
      writes.set(other, derived);
  }
  return joinWrites(writes, countResults(writes, state.findUncached));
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
