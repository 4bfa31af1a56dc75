/** The synchronous queries of the state machine. They change nothing, and all see the same state within one turn. */
import { isSmallBlob } from '../../api/model/index.ts';
import type { DatabaseNumber, LogIndex, Slot, Term, WallMs } from '../../base/brand.ts';
import type { Entry, HashMismatch, SnapshotMeta } from '../../raft/index.ts';
import { laterOf, type AppliedState } from './applied-state.ts';
import type { CatalogReads } from './catalog/catalog.ts';
import type { StateFormat } from './checked-engine.ts';
import type { ChangeHistory, ChangeReads } from './changes/change-log.ts';
import type { BackupState } from './model/backup.ts';
import type { AtomicCommand } from './model/command.ts';
import { findRefusals } from './separate-commits.ts';
import { findMismatch } from './mismatch-marker.ts';
import { chunkKey, findBlobIn, findOwnedBlob, goesWithKey } from './blobs/blob-record.ts';
import { readUploadedBlobSize } from './model/blob.ts';
import { bytesOfText, textOfBytes, userDataPrefix } from './model/keyspace.ts';
import { lookUp } from '../engine/engine.ts';
import type { Miss } from './read/cold-reads.ts';
import type { EncodedList, ListLimit } from './read/list-cache.ts';
import { releaseSize } from './queue/ordering.ts';
import { isHeldKey, type Delivery } from './queue/queue-keys.ts';
import type { QueuedMessage } from './queue/queued-message.ts';
import { findHold, type Hold } from './queue/hold-record.ts';
import {
  attemptsOfMessage,
  isAttemptAt,
  decodeQueuedMessage,
  leaseOfMessage,
  rejectionSize,
} from './queue/queued-message.ts';
import { indexOfSpan, skippedIndexOf } from './indexes/index-reads.ts';
import type { StoredIndex } from './indexes/index-record.ts';
import { pointerKeyOfName, targetOf } from './indexes/pointers.ts';
import type { ChangeRange } from './changes/change-range.ts';
import { storageRange } from './changes/change-range.ts';
import type { KeyText } from './model/keyspace.ts';
import type { EncodedRange } from './read/reader.ts';
import type { StoredEntry } from './model/record.ts';
import { findFirstResult, idempotencyKey } from './session/idempotency.ts';
import { findSnapshotMarker } from './snapshot/snapshot-marker.ts';
import type { Touches } from './touches/touches.ts';
import type { UsageReads } from './usage/ledger.ts';
import { ChangedKeys } from './groups/changed-keys.ts';
import type { DatabaseRecords } from './groups/database-records.ts';
import { KvorumError } from '../../base/errors.ts';
import { commandOf, readingOf } from './command-codec.ts';
import type { EarlierState } from './commands/definition.ts';
import { touchesOfMutations } from './mutations/mutations.ts';
import { definitionOf } from './commands/table.ts';
import { everything, nothing, onlyJumps } from './touches/touches.ts';
import { asLogIndex } from '../../base/brand.ts';

/** An uploaded blob, and the entry that owns it. */
export type StoredBlob = {
  readonly blob: number;
  readonly bytes: number;
  readonly chunkCount: number;
  /** Without a grace period, all chunks must be read from this state. */
  readonly hasGrace: boolean;
  readonly entry: StoredEntry;
};

export abstract class StateQueries {
  /** Installing a snapshot replaces it. */
  protected abstract state: AppliedState;

  get lastApplied(): LogIndex {
    return this.state.applied.index;
  }

  /** The term of the entry at `lastApplied`; 0 before the first. */
  get lastAppliedTerm(): Term {
    return this.state.applied.term;
  }

  /** The cluster version as of `lastApplied` (N-6). */
  get clusterVersion(): number {
    return this.state.clusterVersion;
  }

  /** Undefined while continuous backup is off. */
  get backup(): BackupState | undefined {
    return this.state.executor.backup.state;
  }

  /** The last setting of continuous backup, while that is off. */
  get stoppedBackup(): BackupState['setting'] | undefined {
    return this.state.executor.backup.stopped;
  }

  /** A setting from before a restore, which may not be the last one. */
  get restoredBackup(): BackupState['setting'] | undefined {
    return this.state.executor.backup.restored;
  }

  get format(): StateFormat {
    return this.state.engine.format;
  }

  /** Log time: the highest timestamp of any applied entry (N-2). */
  get now(): WallMs {
    return this.state.applied.now;
  }

  /** Returns true if an index or a limit on size would fail all these separate commits, were they the next entry. */
  refusesBatch(command: AtomicCommand, { stampedAt }: Entry): boolean {
    const { executor } = this.state;
    const now = laterOf(stampedAt, this.now);
    const pointers = executor.draftPointers(now);
    if (command.isPartial === true) return false;
    const full = executor.findSizeRefusal(command.database);
    const slot = executor.catalog.slots.of(command.database);
    return findRefusals(command, slot, now, pointers, full).length > 0;
  }

  /** Returns the state hash at `index` (H-1), if it is among the last 1024 entries applied since the start. */
  hashAt(index: LogIndex): string | undefined {
    return this.state.hashAt(index);
  }

  /** The last entry whose effects survive a crash without the log. */
  get durableIndex(): LogIndex {
    return this.state.checkpointed;
  }

  /** The installed snapshot, if no later checkpoint exists. Only then may the state be ahead of the log at startup. */
  get installedSnapshot(): SnapshotMeta | undefined {
    const meta = findSnapshotMarker(this.state.engine)?.header.meta;
    return meta?.last.index === this.state.checkpointed ? meta : undefined;
  }

  get mismatch(): HashMismatch | undefined {
    return findMismatch(this.state.engine);
  }

  /** True while a backup or a snapshot holds a view. */
  get isBeingCopied(): boolean {
    return this.state.hasViewForPeer;
  }

  /** The number of sessions, including expired ones. */
  get sessionCount(): number {
    return this.state.executor.sessions.count;
  }

  sessionsOf(database: DatabaseNumber): ReadonlySet<number> {
    return this.state.executor.sessions.idsOf(database);
  }

  /** The number of stored records with a deadline, including expired ones. */
  get expiringCount(): number {
    return this.state.executor.expiries.count;
  }

  /** The number of range tombstones whose records are not yet reclaimed. */
  get tombstoneCount(): number {
    return this.state.executor.deletedRanges.tombstones.length;
  }

  /** If true, the database's further range deletions should wait. */
  mustAwaitReclaim(database: DatabaseNumber, isUser = false): boolean {
    return this.state.executor.deletedRanges.isBehind(this.catalog.slots.of(database), isUser);
  }

  /** Do not retain the result: installing a snapshot replaces it. */
  get usage(): UsageReads {
    return this.state.executor.usage;
  }

  /** Only for a leader, which installs no snapshot. */
  get trackedRanges(): AppliedState['trackedRanges'] {
    return this.state.trackedRanges;
  }

  /** Do not retain the result: installing a snapshot replaces it. */
  get sizes(): Pick<AppliedState['sizes'], 'of' | 'markChanged'> {
    return this.state.sizes;
  }

  get indexProgress(): Pick<AppliedState['indexProgress'], 'ofBuild' | 'ofVerification'> {
    return this.state.indexProgress;
  }

  /** Runs queries that must not wait for the disk. See `ColdReads.attempt`. */
  attempt<T>(read: () => T, discard?: (result: T) => void): T | Miss {
    return this.state.coldReads.attempt(read, discard);
  }

  /** Like `findStored`, without waiting for the disk. The record is that of some moment between the call and its result. */
  async fetchStored(key: KeyText): Promise<string | undefined> {
    const recent = this.state.findRecent(key);
    return recent === undefined ? await lookUp(this.state.engine, key) : recent.record;
  }

  /** Returns the record under a storage key. Blocks for one lookup. */
  findStored(key: KeyText): string | undefined {
    return this.state.findUncached(key);
  }

  /** Collects the keys that entries change while `use` runs. Only for a leader, which installs no snapshot. */
  async followChanges(
    records: DatabaseRecords,
    use: (changed: ChangedKeys) => Promise<void>,
  ): Promise<void> {
    const { changedKeys, findUncached } = this.state;
    const changed = new ChangedKeys(records, findUncached);
    changedKeys.add(changed);
    await use(changed).finally(() => changedKeys.delete(changed));
  }

  /** With `request`, the key must have been used for that request. */
  hasIdempotencyKey(database: DatabaseNumber, key: Uint8Array, request?: AtomicCommand): boolean {
    const { catalog, find } = this.state.executor;
    const results = catalog.slots.results.of(database);
    if (request === undefined) return find(idempotencyKey(results.space, key)) !== undefined;
    const first = findFirstResult(request, key, results, find);
    return first !== undefined && first.kind !== 'keyReused';
  }

  /** The number of uploaded blobs, including unfinished ones and those that await removal. */
  get blobCount(): number {
    return this.state.executor.blobs.count;
  }

  /** Do not retain the result: installing a snapshot replaces it. */
  get catalog(): CatalogReads {
    return this.state.executor.catalog;
  }

  /** Do not retain the result: installing a snapshot replaces it. */
  get changes(): ChangeReads {
    return this.state.changeLog;
  }

  /** Do not retain the result: installing a snapshot replaces it. */
  get history(): ChangeHistory {
    return this.state.changeLog;
  }

  /** Returns the key's entry unless it has expired. Calls in one turn see the same state. Throws `IndexNotReadyError`. */
  get(database: DatabaseNumber, key: Uint8Array): StoredEntry | undefined {
    return this.state.get(database, key);
  }

  /** Returns the index that a get of `key` reads, if any. */
  indexOfKey(database: DatabaseNumber, key: Uint8Array): StoredIndex | undefined {
    const { set } = this.state.executor.indexes;
    return set.isEmpty ? undefined : set.findByKey(this.#dataKeyOf(database, key));
  }

  /** Returns the index that a list of `range` reads, if any. */
  indexOfRange(range: ChangeRange): StoredIndex | undefined {
    const { set } = this.state.executor.indexes;
    return set.isEmpty
      ? undefined
      : indexOfSpan(set, storageRange(range, this.catalog.slots.of(range.database)));
  }

  /** Returns the name of the index that a list of `range` seems to read, but does not (Y-7). */
  findSkippedIndex(range: ChangeRange): string | undefined {
    const { set } = this.state.executor.indexes;
    return set.isEmpty
      ? undefined
      : skippedIndexOf(set, storageRange(range, this.catalog.slots.of(range.database)))?.name;
  }

  /**
   * Returns the storage keys on which the index keys among `keys` depend now: their pointers, and the entries that those
   * name, live or not.
   */
  linksOf(database: DatabaseNumber, keys: readonly Uint8Array[]): readonly KeyText[] {
    if (this.state.executor.indexes.set.isEmpty) return [];
    return keys.flatMap((key) => {
      const index = this.indexOfKey(database, key);
      if (index === undefined) return [];
      const pointerKey = pointerKeyOfName(index, this.#dataKeyOf(database, key));
      const pointer = this.state.find(pointerKey);
      return pointer === undefined ? [pointerKey] : [pointerKey, targetOf(index, pointer)];
    });
  }

  #dataKeyOf(database: DatabaseNumber, key: Uint8Array): KeyText {
    return userDataPrefix(this.catalog.slots.of(database)) + textOfBytes(key);
  }

  /** Returns the first entries of `range` if the list cache has them all. Sees the same state as `get`. */
  findList(range: EncodedRange, limit: ListLimit): EncodedList | undefined {
    return this.state.findList(range, limit);
  }

  /** Returns what an entry above `lastApplied` may change. On a slow disk, a rejection touches its whole database. */
  touchesOf(entry: Entry): Touches {
    const { engine, find } = this.state;
    return touchesOf(entry, {
      find: (key) => (engine.mayBlock() ? find(key) : undefined),
      catalog: this.catalog,
    });
  }

  /** Returns the uploaded blob under a key; undefined if it holds nothing or anything else. Sees the same state as `get`. */
  findBlob(database: DatabaseNumber, key: Uint8Array): StoredBlob | undefined {
    const entry = this.get(database, key);
    const id =
      entry && findOwnedBlob(this.#dataKeyOf(database, entry.primaryKey ?? key), this.state.find);
    if (entry === undefined || id === undefined) return undefined;
    const blob = findBlobIn(this.catalog.slots.of(database), id, this.state.find);
    // Before cluster version 4, another upload could take the id.
    if (blob?.state !== 'owned' || blob.bytes !== readUploadedBlobSize(entry.value.bytes))
      return undefined;
    const { bytes, chunkCount } = blob;
    return { blob: id, bytes, chunkCount, hasGrace: !goesWithKey(blob), entry };
  }

  /** Returns a chunk of a blob that a key of `database` owns, or did within the grace period. Blocks for two lookups. */
  readBlobChunk(database: DatabaseNumber, id: number, chunk: number): Uint8Array | undefined {
    const blob = findBlobIn(this.catalog.slots.of(database), id, this.state.find);
    if (blob === undefined || blob.state === 'uploading' || chunk >= blob.chunkEnd)
      return undefined;
    // Small blobs are read as often as values are. One large blob would displace the whole cache.
    const find = isSmallBlob(blob.bytes) ? this.state.find : this.state.findUncached;
    const text = find(chunkKey(blob.id, chunk));
    return text === undefined ? undefined : bytesOfText(text);
  }

  /** Returns true unless the delivery is stale. Blocks for one lookup. */
  isDeliveryCurrent(delivery: Delivery): boolean {
    const record = this.state.find(delivery.key);
    return record !== undefined && !isHeldKey(delivery.key) && isAttemptAt(record, delivery);
  }

  /** Returns the message's `leaseOfMessage`, or undefined if the delivery is stale. Blocks for one lookup. */
  leaseOf({ key, attempts }: Delivery): number | undefined {
    const record = this.state.find(key);
    if (record === undefined || attemptsOfMessage(record) !== attempts) return undefined;
    return leaseOfMessage(record);
  }

  /** Blocks for one lookup. */
  holdOf(slot: Slot): Hold | undefined {
    return findHold(slot, this.state.find);
  }

  /** Returns the most that a rejection writes, or undefined if the message does not exist. */
  sizeOfRejection(delivery: Delivery): number | undefined {
    const record = this.state.find(delivery.key);
    return record === undefined ? undefined : rejectionSize(record) + this.sizeOfRelease(delivery);
  }

  /** Returns the message's `releaseSize`. */
  sizeOfRelease({ key }: Delivery): number {
    return releaseSize(key, (each) => this.state.find(each));
  }

  /** Returns the message unless the delivery is stale. Blocks for one lookup. */
  findMessage({ key, attempts }: Delivery): QueuedMessage | undefined {
    const record = this.state.find(key);
    if (record === undefined || attemptsOfMessage(record) !== attempts) return undefined;
    return decodeQueuedMessage(record);
  }
}

export function touchesOf(entry: Entry, state: EarlierState): Touches {
  try {
    const command = commandOf(entry);
    if (command === undefined) return readingOf(entry) === undefined ? nothing : onlyJumps;
    if (command.kind === 'atomic' && command.importedIndex !== undefined)
      return { ...everything, movesSlots: true };
    // Enqueues and acknowledgements write no user key.
    if (command.kind === 'atomic')
      return touchesOfMutations(
        command,
        asLogIndex(entry.index + state.catalog.slots.offsetOf(command.database)),
      );
    return definitionOf(command.kind).touches(command, state);
  } catch (error) {
    // An unknown command or a damaged record: applying the entry will report it.
    if (error instanceof KvorumError) return everything;
    throw error;
  }
}
