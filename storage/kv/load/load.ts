/**
 * Applies the steps that load a database (api/model/load.ts). Their content was checked before it was proposed
 * (load-checks.ts). No client can reach a staged database, so watches and change feeds are not told of its writes.
 */
import { firstSlotOf } from '../catalog/slots.ts';
import { asLogIndex } from '../../../base/brand.ts';
import type { StagedDatabase } from '../catalog/catalog-record.ts';
import { unknown } from '../codec-fields.ts';
import type { Effects, Writes } from '../effects.ts';
import { joinWrites, noWrites } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { isComplete, publishLoad } from '../groups/placed-load.ts';
import type { CatalogOutcome } from '../model/catalog-command.ts';
import { formatVersionstamp, versionstampWithin } from '../../../api/model/index.ts';
import type { LoadCommand } from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import { textOfWord } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { timerOf } from '../queue/queue-timers.ts';
import { kindOf, type ByKind } from '../records/kinds.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { decodeChunk, type SnapshotRecord } from '../snapshot/snapshot-format.ts';
import { loadBlobChunk, loadBlobs } from './load-blobs.ts';
import { loadFloor } from './load-floor.ts';
import { isDefinition, loadDefinitions } from './load-indexes.ts';
import { loadResults } from './load-results.ts';

/** No entry has this many commits, so no commit of any cluster has a versionstamp that ends like this. */
const loadedOrder = 0xff_ff;

type LoadFirst = (
  records: readonly SnapshotRecord[],
  database: StagedDatabase,
  at: ApplyPosition,
  state: Executor,
) => { readonly writes: Writes; readonly isComplete: boolean };

/** Applied in this order, because the floor raises the versionstamps of the indexes. */
const firstStep: ByKind<'load', 'first', LoadFirst> = {
  slot: (records, database, at, state) => ({
    writes: loadFloor(records, database, at, state),
    isComplete: true,
  }),
  index(records, { number }, at, state) {
    const place = { slot: firstSlotOf(number), createdAt: state.stamped(at, number).index };
    return loadDefinitions(records.filter(isDefinition), place, state);
  },
};

export function executeLoad(command: LoadCommand, at: ApplyPosition, state: Executor): Effects {
  const { id, step, action } = command;
  const { catalog } = state;
  const end = (outcome: CatalogOutcome, unreported = noWrites): Effects => ({
    result: { kind: 'catalog', outcome, id },
    writes: noWrites,
    unreported,
  });
  if (action.kind === 'begin')
    return catalog.stage({ id, name: action.name }, at, {
      clusterVersion: state.version.current,
      find: state.find,
    });
  const database = catalog.findStaged(id);
  if (database === undefined) {
    const isPublished = action.kind === 'publish' && catalog.findById(id) !== undefined;
    return end(isPublished ? 'done' : 'notFound');
  }
  if (step < database.load.nextStep && action.kind !== 'publish') return end('done');
  if (isComplete(database, catalog)) return end(action.kind === 'publish' ? 'done' : 'notFound');
  if (step !== database.load.nextStep) return end('notFound');
  if (action.kind === 'publish') return publishLoad(database, at, state);
  // After hundreds of elections, the versionstamp of the earlier steps is forgotten.
  if (database.load.beganAt < catalog.slots.knownFrom(undefined)) return end('notFound');
  const records = action.kind === 'records' ? recordsOf(action.chunk) : [];
  if (records.some(([key]) => kindOf(key)?.load === 'first')) {
    // After any other step, there may be entries that an index would lack, or below the floor.
    if (step > 1) return end('limit');
    let writes = noWrites;
    for (const load of Object.values(firstStep)) {
      const loaded = load(records, database, at, state);
      writes = joinWrites(writes, loaded.writes);
      if (!loaded.isComplete) return end('limit', writes);
    }
    return end('done', joinWrites(writes, catalog.countStep(database, at)));
  }
  const target = {
    slot: firstSlotOf(database.number),
    versionstamp: versionstampOf(database, state),
  };
  let writes;
  if (action.kind === 'records') writes = loadRecords(records, database, at, state);
  else if (action.kind === 'blobs') writes = loadBlobs(action.blobs, target.slot, at, state);
  else writes = loadBlobChunk(action, target, at, state);
  if (writes === undefined) return end('limit');
  return end('done', joinWrites(writes, catalog.countStep(database, at)));
}

/** All entries get one versionstamp, as the chunks of an inline blob need that of their header. */
function versionstampOf({ load, number }: StagedDatabase, { catalog }: Executor): string {
  const index = catalog.slots.stampAt(number, load.beganAt);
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
  const writes = new Map<KeyText, RecordText | undefined>();
  const results: SnapshotRecord[] = [];
  const store: ByKind<'load', 'records', (key: KeyText, record: RecordText) => void> = {
    idempotency: (key, record) => void results.push([key, record]),
    entry(key, record) {
      writes.set(key, record.charAt(0) + versionstamp + record.slice(1 + versionstamp.length));
    },
    queue(key, record) {
      const before = writes.get(key) ?? find(key);
      const [replaced, timer] = [before && timerOf(key, before), timerOf(key, record)];
      if (replaced !== undefined) writes.set(replaced, undefined);
      if (timer !== undefined) writes.set(timer, '');
      writes.set(key, record);
    },
  };
  const slot = textOfWord(database.number);
  for (const [given, record] of records) {
    const kind = kindOf(given);
    if (kind?.load !== 'records') throw unknown('a record that cannot be loaded');
    const prefix = kind.prefix + slot;
    store[kind.name](kind.owner === 'slot' ? prefix + given.slice(prefix.length) : given, record);
  }
  const pointers = indexes.load(firstSlotOf(database.number), writes, state.sourceAt(now));
  const tracked = joinWrites(expiries.track(writes), blobs.track(writes.keys(), now));
  return joinWrites(
    joinWrites(tracked, pointers),
    loadResults(results, { database: database.number, now }, state),
  );
}
