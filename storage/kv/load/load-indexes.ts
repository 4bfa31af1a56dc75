/**
 * Indexes in a load. Its first step has only their definitions, and apply derives the pointers from the entries that
 * follow. So a ready index is ready when the database is published, and no input can make the two disagree.
 */
import { isSelective } from '../../../api/model/index.ts';
import { asWallMs, type Slot, type WallMs } from '../../../base/brand.ts';
import { joinWrites, noWrites, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { decodeIndex, encodeIndex, indexKey, type StoredIndex } from '../indexes/index-record.ts';
import { IndexSet } from '../indexes/index-set.ts';
import { PointerDraft } from '../indexes/pointer-draft.ts';
import { firstSlot, indexesPrefix, userDataPrefix } from '../model/keyspace.ts';
import type { ListedEntry } from '../scan/range-scan.ts';
import type { SnapshotRecord } from '../snapshot/snapshot-format.ts';
import { oldVersions } from '../model/old-versions.ts';

const nothing = (): undefined => undefined;
const emptyState = { find: nothing, findHead: nothing, tombstones: [], now: asWallMs(0) };

export function isDefinition([key]: SnapshotRecord): boolean {
  return key.startsWith(indexesPrefix);
}

export function toDefinition(index: StoredIndex): SnapshotRecord {
  return [indexKey({ slot: firstSlot, id: index.id }), encodeIndex({ ...index, next: '' })];
}

/** Stops at a definition that conflicts with an earlier one. The writes must be stored either way. */
export function loadDefinitions(
  records: readonly SnapshotRecord[],
  { slot, createdAt }: Pick<StoredIndex, 'slot' | 'createdAt'>,
  { indexes, version }: Executor,
): { readonly writes: Writes; readonly isComplete: boolean } {
  let writes = noWrites;
  for (const [key, record] of records) {
    const index = asReadAt(version.current, decodeIndex(key, record));
    const readsBuffers = version.current >= oldVersions.indexedBuffers && index.readsBuffers;
    const created = indexes.create(slot, { ...index, readsBuffers }, createdAt, index);
    if (created.result?.kind === 'rejected') return { writes, isComplete: false };
    writes = joinWrites(writes, created.writes);
  }
  return { writes, isComplete: true };
}

/** Release 0.4.0 could send a selective index into a log of version 3. Release 0.3.0 saw neither its selection nor its prefix. */
function asReadAt(version: number, index: StoredIndex): StoredIndex {
  if (version >= oldVersions.selectiveIndexes || !isSelective(index)) return index;
  const { depth: _depth, where: _where, ...known } = index;
  return { ...known, prefix: new Uint8Array() };
}

/** Each chunk of a blob replaces its header, which `Indexes.load` would take for a repeated key. */
export function indexBlobHeader(slot: Slot, header: Writes, now: WallMs, state: Executor): Writes {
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
