/**
 * Applies the steps that load a database (model/catalog-load.ts). Their content was checked before it was proposed
 * (load-checks.ts). No client can reach a staged database, so watches and change feeds are not told of its writes.
 */
import { asLogIndex } from '../../../base/brand.ts';
import type { StagedDatabase } from '../catalog/catalog-record.ts';
import { unknown } from '../codec-fields.ts';
import type { Effects, Writes } from '../effects.ts';
import { joinWrites, noWrites } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { encodeBlobHeader } from '../model/blob.ts';
import type { CatalogOutcome } from '../model/catalog-command.ts';
import { formatVersionstamp, versionstampWithin } from '../../../api/model/index.ts';
import type { LoadAction, LoadCommand } from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  isUserDataKey,
  queuesPrefix,
  textOfBytes,
  userDataPrefix,
  userDataPrefixBytes,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { encodeRecord } from '../model/record.ts';
import { timerOf } from '../queue/queue-timers.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { decodeChunk, type SnapshotRecord } from '../snapshot/snapshot-format.ts';
import { isFloor, loadFloor } from './load-floor.ts';
import { indexBlobHeader, isDefinition, loadDefinitions } from './load-indexes.ts';

/** No entry has this many commits, so no commit of any cluster has a versionstamp that ends like this. */
const loadedOrder = 0xff_ff;

export function executeLoad(command: LoadCommand, at: ApplyPosition, state: Executor): Effects {
  const { id, step, action } = command;
  const { catalog } = state;
  const end = (outcome: CatalogOutcome, unreported = noWrites): Effects => ({
    result: { kind: 'catalog', outcome, id },
    writes: noWrites,
    unreported,
  });
  if (action.kind === 'begin') return catalog.stage({ id, name: action.name }, at);
  const database = catalog.findStaged(id);
  if (database === undefined) {
    const isPublished = action.kind === 'publish' && catalog.findById(id) !== undefined;
    return end(isPublished ? 'done' : 'notFound');
  }
  if (step < database.load.nextStep && action.kind !== 'publish') return end('done');
  if (step !== database.load.nextStep) return end('notFound');
  if (action.kind === 'publish') return catalog.publish(database);
  const records = action.kind === 'records' ? recordsOf(action.chunk) : [];
  if (records.some(isDefinition) || records.some(isFloor)) {
    // After any other step, there may be entries that an index would lack, or below the floor.
    if (step > 1) return end('limit');
    const raised = loadFloor(records, database, catalog);
    const place = { slot: database.number, createdAt: state.stamped(at, database.number).index };
    const defined = loadDefinitions(records.filter(isDefinition), place, state);
    const writes = joinWrites(raised, defined.writes);
    if (!defined.isComplete) return end('limit', writes);
    return end('done', joinWrites(writes, catalog.countStep(database, at)));
  }
  const writes =
    action.kind === 'records'
      ? loadRecords(records, database, at, state)
      : loadBlobChunk(action, database, at, state);
  if (writes === undefined) return end('limit');
  return end('done', joinWrites(writes, catalog.countStep(database, at)));
}

/** All entries get one versionstamp, as the chunks of an inline blob need that of their header. */
function versionstampOf({ load, number }: StagedDatabase, { catalog }: Executor): string {
  const index = load.beganAt + catalog.slots.offsetOf(number);
  return formatVersionstamp(versionstampWithin(asLogIndex(index + 1), loadedOrder));
}

function recordsOf(chunk: Uint8Array): readonly SnapshotRecord[] {
  const decoded = decodeChunk(chunk);
  if (typeof decoded === 'string' || decoded.kind !== 'records') throw unknown('malformed records');
  return decoded.records;
}

function loadRecords(
  records: readonly SnapshotRecord[],
  database: StagedDatabase,
  { now }: ApplyPosition,
  state: Executor,
): Writes {
  const { expiries, blobs, indexes, find } = state;
  const versionstamp = versionstampOf(database, state);
  const [entries, queues] = [userDataPrefix(database.number), queuesPrefix(database.number)];
  const writes = new Map<KeyText, RecordText | undefined>();
  for (const [given, record] of records) {
    const rest = given.slice(userDataPrefixBytes);
    if (isUserDataKey(given)) {
      const value = record.slice(1 + versionstamp.length);
      writes.set(entries + rest, record.charAt(0) + versionstamp + value);
      continue;
    }
    const key = queues + rest;
    const before = writes.get(key) ?? find(key);
    const [replaced, timer] = [before && timerOf(key, before), timerOf(key, record)];
    if (replaced !== undefined) writes.set(replaced, undefined);
    if (timer !== undefined) writes.set(timer, '');
    writes.set(key, record);
  }
  const pointers = indexes.load(database.number, writes, state.sourceAt(now));
  return joinWrites(joinWrites(expiries.track(writes), blobs.track(writes.keys(), now)), pointers);
}

/** Returns undefined if the chunk is not the blob's next. */
function loadBlobChunk(
  action: Extract<LoadAction, { readonly kind: 'blobChunk' }>,
  database: StagedDatabase,
  at: ApplyPosition,
  state: Executor,
): Writes | undefined {
  const { expiries, blobs } = state;
  const expiresAt = action.expiresAt === 0 ? undefined : action.expiresAt;
  // No reader will see this blob, and its earlier chunks may have been removed.
  if (expiresAt !== undefined && expiresAt <= at.now) return noWrites;
  const key = userDataPrefix(database.number) + textOfBytes(action.key);
  const appended = blobs.append({ ...action, key, database: database.number }, at);
  if (appended === undefined) return undefined;
  const value = { bytes: encodeBlobHeader(appended.bytes), encoding: 'v8' } as const;
  const header = new Map([[key, encodeRecord(value, versionstampOf(database, state), expiresAt)]]);
  const pointers = indexBlobHeader(database.number, header, at.now, state);
  return joinWrites(joinWrites(expiries.track(header), appended.writes), pointers);
}
