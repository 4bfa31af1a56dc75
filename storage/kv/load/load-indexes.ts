/**
 * Indexes in a load. Its first step has only their definitions, and apply derives the pointers from the entries that
 * follow. So a ready index is ready when the database is published, and no input can make the two disagree.
 */
import {
  featureVersions,
  indexKeyBytesMax,
  validateIndex,
  validateKey,
} from '../../../api/model/index.ts';
import { asWallMs, type WallMs } from '../../../base/brand.ts';
import { joinWrites, noWrites, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { decodeIndex, encodeIndex, indexKey, type StoredIndex } from '../indexes/index-record.ts';
import { IndexSet } from '../indexes/index-set.ts';
import { PointerDraft } from '../indexes/pointer-draft.ts';
import { indexesPrefix, userDataPrefix } from '../model/keyspace.ts';
import type { ListedEntry } from '../read/range-scan.ts';
import type { SnapshotRecord } from '../snapshot/snapshot-format.ts';

const reasonPattern = /^\P{Cc}{1,1000}$/u;
const nothing = (): undefined => undefined;
const emptyState = { find: nothing, findHead: nothing, tombstones: [], now: asWallMs(0) };

export function isDefinition([key]: SnapshotRecord): boolean {
  return key.startsWith(indexesPrefix);
}

export function toDefinition(index: StoredIndex): SnapshotRecord {
  return [indexKey({ slot: 0, id: index.id }), encodeIndex({ ...index, next: '' })];
}

/** Checks what `loadDefinitions` takes from the record. Throws `CorruptionError` if it is malformed. */
export function isValidDefinition([key, record]: SnapshotRecord): boolean {
  const index = decodeIndex(key, record);
  const { state, failure } = index;
  if (validateIndex(index) !== undefined) return false;
  if (failure === undefined) return state !== 'failed';
  return (
    state === 'failed' &&
    reasonPattern.test(failure.reason) &&
    // One unreadable entry, or two with the same value.
    failure.keys.length <= 2 &&
    // A versionstamped key may exceed the limit a little.
    failure.keys.every(
      (each) => each.length <= 2 * indexKeyBytesMax && validateKey(each) === undefined,
    )
  );
}

/** Stops at a definition that conflicts with an earlier one. The writes must be stored either way. */
export function loadDefinitions(
  records: readonly SnapshotRecord[],
  { slot, createdAt }: Pick<StoredIndex, 'slot' | 'createdAt'>,
  { indexes, version }: Executor,
): { readonly writes: Writes; readonly isComplete: boolean } {
  let writes = noWrites;
  for (const [key, record] of records) {
    const index = decodeIndex(key, record);
    const readsBuffers = version.current >= featureVersions.indexedBuffers && index.readsBuffers;
    const created = indexes.create(slot, { ...index, readsBuffers }, createdAt, index);
    if (created.result?.kind === 'rejected') return { writes, isComplete: false };
    writes = joinWrites(writes, created.writes);
  }
  return { writes, isComplete: true };
}

/** Each chunk of a blob replaces its header, which `Indexes.load` would take for a repeated key. */
export function indexBlobHeader(
  slot: number,
  header: Writes,
  now: WallMs,
  state: Executor,
): Writes {
  const ready = state.indexes.set.of(slot).filter((index) => index.state === 'ready');
  if (ready.length === 0) return noWrites;
  const source = state.sourceAt(now);
  const draft = new PointerDraft(new IndexSet(new Map([[slot, ready]])), source);
  return draft.commit(header) === undefined
    ? draft.writes
    : state.indexes.load(slot, header, source);
}

/** Splits a page so that one log entry can derive the pointers of each part. */
export function* splitForIndexes(
  page: readonly ListedEntry[],
  indexes: readonly StoredIndex[],
): Generator<readonly ListedEntry[]> {
  const ready = indexes.filter(({ state }) => state === 'ready');
  for (let rest = page; rest.length > 0;) {
    const draft = new PointerDraft(new IndexSet(), emptyState);
    const spentAt = rest.findIndex(({ key, record }) => {
      for (const index of ready) draft.fill(index, userDataPrefix(index.slot) + key, record);
      return draft.isSpent;
    });
    const count = spentAt === -1 ? rest.length : Math.max(1, spentAt);
    yield rest.slice(0, count);
    rest = rest.slice(count);
  }
}
