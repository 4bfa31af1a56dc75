/**
 * The replicated state as of the last applied entry: the engine holds the last checkpoint, and memtables hold the
 * writes applied since. Installing a snapshot replaces the whole object.
 *
 * Apply is a pure function of state and entry (N-1): no clock, randomness or configuration. It uses "log time", the
 * highest leader timestamp applied so far (N-2). Checkpoint timing affects what is durable, never what is visible.
 */
import { featureVersions } from '../../api/model/index.ts';
import type { DatabaseNumber, LogIndex, Term, WallMs } from '../../base/brand.ts';
import { asLogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import { readThreads } from '../../base/read-threads.ts';
import { TimeSlice } from '../../base/time-slice.ts';
import { nextTurn } from '../../base/waits.ts';
import type { Entry } from '../../raft/index.ts';
import type { Engine, EngineWrite } from '../engine/engine.ts';
import { TablesCheck } from '../engine/table-check.ts';
import { hostOf } from '../engine/value-log/value-log-engine.ts';
import { CorruptionError, DamagedRecordError, IoError } from '../errors.ts';
import type { ApplyJournal } from './memtable/apply-journal.ts';
import type { ChangeLog } from './changes/change-log.ts';
import type { CheckedEngine } from './checked-engine.ts';
import type { CheckpointMark } from './memtable/checkpoint-mark.ts';
import { encodeCheckpointMark } from './memtable/checkpoint-mark.ts';
import { readingOf } from './command-codec.ts';
import { executeCommand } from './commands/table.ts';
import type { Applied, Command } from './model/command.ts';
import { SpanCounts } from './counts/span-counts.ts';
import type { Effects } from './effects.ts';
import { joinWrites, noWrites } from './effects.ts';
import { EncodedWrites } from './memtable/encoded-writes.ts';
import { ColdReads } from './read/cold-reads.ts';
import { EngineEpoch } from './read/engine-epoch.ts';
import { Executor } from './executor.ts';
import { indexOfSpan, requireReady } from './indexes/index-reads.ts';
import type { IndexSet } from './indexes/index-set.ts';
import { pointerKeyOfName, targetOf } from './indexes/pointers.ts';
import { TrackedRanges } from './range-checks/tracked-ranges.ts';
import { FormatMigration } from './migrations/format-migration.ts';
import type { KeyText } from './model/keyspace.ts';
import { bytesOfText, metaAppliedKey, textOfBytes, userDataPrefix } from './model/keyspace.ts';
import type { EncodedList, ListLimit } from './read/list-cache.ts';
import { ListCache } from './read/list-cache.ts';
import type { ListEncoding } from './read/list-page.ts';
import { putLookupMarker } from './migrations/lookup-marker.ts';
import { ValueChecksums } from './memtable/value-checksums.ts';
import { Memtable, type Version } from './memtable/memtable.ts';
import type { CacheWriter } from './read/caching-scan.ts';
import type { OpenViews } from './read/open-views.ts';
import type { EncodedRange, StateView, ViewSource } from './read/reader.ts';
import { findInMemtables } from './read/merged-scan.ts';
import { spanOf } from './read/reader.ts';
import type { RecordText, StoredEntry } from './model/record.ts';
import { decodeRecord, isExpired } from './model/record.ts';
import { RowCache } from './read/row-cache.ts';
import { ShadowedRuns } from './read/shadowed-runs.ts';
import { StateHash } from './state-hash.ts';
import type { Watchers } from './changes/watchers.ts';
import type { Span } from './scan/range-scan.ts';
import type { KnownSizes } from './usage/known-sizes.ts';
import { IndexProgress } from './indexes/index-progress.ts';
import type { CutRecord } from './usage/record-size.ts';
import type { ChangedKeys } from './groups/changed-keys.ts';
import { jumpForTerm } from './apply-jumps.ts';
import { Prefetcher } from './prefetch/prefetcher.ts';
import { loadStoredState } from './stored-state.ts';
import type { StoredState, StoredStateDeps, StoredStateOptions } from './stored-state.ts';
import { oldVersions } from './model/old-versions.ts';

export type AppliedStateOptions = StoredStateOptions & {
  /** Approximate size limit of each read cache: the row cache, and one list cache per encoding. */
  readonly cacheBytesMax: number;
  /** See `SpanCountsOptions`. */
  readonly spanRecords?: number;
};

export type AppliedStateDeps = StoredStateDeps & { readonly watchers: Watchers };

/** The active memtable, then the frozen one while a checkpoint is in progress. */
type Memtables = readonly [Memtable] | readonly [Memtable, Memtable];

type Position = { readonly index: LogIndex; readonly term: Term; readonly now: WallMs };

/** A checkpoint, written to the engine as one batch. */
export type Checkpoint = {
  readonly frozen: Memtable;
  /** Last index of the previous checkpoint. */
  readonly after: LogIndex;
  readonly target: CheckpointMark;
  /** As of `target`. */
  readonly hasFormat5: boolean;
};

export class AppliedState {
  readonly engine: CheckedEngine;
  readonly migration: FormatMigration;
  readonly executor: Executor;
  readonly coldReads: ColdReads;
  readonly prefetcher: Prefetcher;
  readonly changeLog: ChangeLog;
  readonly sizes: KnownSizes;
  readonly indexProgress: IndexProgress;
  readonly trackedRanges: TrackedRanges;
  /** One for each database that this node is sending to another group. */
  readonly changedKeys = new Set<ChangedKeys>();
  readonly #deps: AppliedStateDeps;
  readonly #journal: ApplyJournal;
  readonly #hash: StateHash;
  readonly #views: OpenViews;
  readonly #cacheBytesMax: number;
  readonly #toleratesDamage: boolean;
  readonly #rows: RowCache;
  /** One per encoding. */
  readonly #lists: ListCache[] = [];
  readonly #counts: SpanCounts;
  #applied: Position;
  #checkpointed: LogIndex;
  /** The last entry since the start that deleted a range. */
  #rangeDeletedAt = asLogIndex(0);
  #memtables: Memtables = [new Memtable()];
  /** The last checkpoint's memtable. Reused unless a view still references it. */
  #written: Memtable | undefined;
  /** Scratch buffer for the entry being applied. */
  readonly #writes = new EncodedWrites();
  #epoch: EngineEpoch;
  #shadowedRuns = new ShadowedRuns();

  private constructor(options: AppliedStateOptions, deps: AppliedStateDeps, stored: StoredState) {
    this.#cacheBytesMax = options.cacheBytesMax;
    this.#toleratesDamage = options.toleratesDamage === true;
    this.coldReads = new ColdReads(
      { fetchesMax: readThreads.countMax, heldBytesMax: options.cacheBytesMax },
      { engine: stored.engine, findRecent: this.findRecent, clock: deps.clock },
    );
    this.#rows = new RowCache(this.#findStored, options.cacheBytesMax);
    this.#counts = new SpanCounts(
      { spanRecords: options.spanRecords ?? 256, bytesMax: options.cacheBytesMax / 8 },
      () => this.#applied.index,
    );
    this.prefetcher = new Prefetcher(options.cacheBytesMax, {
      state: this,
      engine: stored.engine,
      rows: this.#rows,
      findInMemtables: this.findRecent,
    });
    this.#deps = deps;
    this.#views = stored.views;
    this.engine = stored.engine;
    this.migration = new FormatMigration({
      engine: stored.engine,
      stored: deps.directory.engine,
      checkTables: () => this.checkTables(),
    });
    this.#journal = stored.journal;
    this.executor = new Executor(
      stored,
      { find: this.find, findHead: this.#findHead, findUncached: this.findUncached },
      this.#writes,
    );
    this.trackedRanges = new TrackedRanges(this.executor, () => this.#applied.index, {
      changes: () => this.changeLog,
      pause: this.#pause,
    });
    this.changeLog = stored.changeLog;
    this.sizes = stored.sizes;
    this.indexProgress = new IndexProgress({
      clock: deps.clock,
      engine: () => hostOf(deps.directory.engine),
      find: (database, name) =>
        stored.indexes.set.findByName(stored.catalog.slots.of(database), name),
      entryCountOf: (slot) => stored.sizes.of(slot)?.estimate?.entries,
    });
    this.#applied = stored.mark;
    this.#checkpointed = stored.mark.index;
    this.#hash = new StateHash(stored.mark.index, stored.mark.hash);
    this.#epoch = new EngineEpoch(stored.engine);
  }

  /** Loads the current engine. Throws `CorruptionError` unless it holds an exact prefix of the log (D-5). */
  static async open(options: AppliedStateOptions, deps: AppliedStateDeps): Promise<AppliedState> {
    const findRecent = (alias: KeyText): RecordText | undefined =>
      state.#memtables[0].findAliased(alias) ?? state.#memtables[1]?.findAliased(alias);
    const stored = await loadStoredState(options, deps, findRecent);
    const state: AppliedState = new AppliedState(options, deps, stored);
    return state;
  }

  get applied(): Position {
    return this.#applied;
  }

  get clusterVersion(): number {
    return this.executor.version.current;
  }

  /** The last entry whose effects survive a crash without the log. */
  get checkpointed(): LogIndex {
    return this.#checkpointed;
  }

  /** The mark for a checkpoint or snapshot taken now. */
  get mark(): CheckpointMark {
    const { index, term, now } = this.#applied;
    return { index, term, now, hash: this.#hash.stored };
  }

  /** True if the cluster version requires format 5. The engine switches at the next checkpoint. */
  get hasFormat5(): boolean {
    return this.clusterVersion >= oldVersions.stateFormat5;
  }

  /** Starts a block checksum check of the engine's current tables. */
  checkTables(): TablesCheck {
    return new TablesCheck(this.engine.tables(), this.#deps.directory.files.disk, this.#pause);
  }

  hashAt(index: LogIndex): string | undefined {
    return this.#hash.at(index);
  }

  /** The memtable that the next checkpoint writes. The change log buffers at most as much again. */
  get active(): Pick<Memtable, 'bytes' | 'keyCount'> {
    return this.#memtables[0];
  }

  /** Must be called once per entry, in log order. */
  apply(entry: Entry, command: Command | undefined): Applied {
    const { index, term, stampedAt } = entry;
    invariant(
      index === this.#applied.index + 1,
      () => `apply of entry ${index} after entry ${this.#applied.index}`,
    );
    const { watchers } = this.#deps;

    // Execute. Until the phase Store, reads see the records from before the entry.
    const now = laterOf(stampedAt, this.#applied.now);
    const writes = this.#writes;
    const { clusterVersion } = this;
    const hasStubs = clusterVersion >= oldVersions.valueStubs;
    writes.clear(this.hasFormat5, hasStubs ? new ValueChecksums(entry) : undefined);
    const indexes = this.executor.indexes.set;
    if (!this.#counts.isEmpty && !indexes.isEmpty) this.executor.storedPointers = new Map();
    // A replacement, a move and a load begin a database's history. Each changes the slots, and none is a commit.
    const slots =
      command === undefined || command.kind === 'atomic' ? undefined : this.executor.catalog.slots;
    const effects =
      command === undefined
        ? this.#applyRaftEntry(entry, now)
        : executeCommand(command, { index, term, now }, this.executor);
    const { result, deletedRanges, unreported } = effects;
    for (const [key, record] of effects.writes) writes.add(key, record);

    // Report. The unreported writes are added afterwards, or change feeds would show them as a client's writes.
    watchers.onReported(writes.keys);
    const areSeparate = command?.kind === 'atomic' && command.areSeparate === true;
    const hasTimes = clusterVersion >= featureVersions.changeTimes;
    const isMarked = slots !== undefined && slots !== this.executor.catalog.slots;
    const logged = { index, now, hasTimes, isMarked };
    this.changeLog.onApplied(logged, { result, writes, deletedRanges }, areSeparate);
    if (deletedRanges !== undefined) this.#onRangesDeleted(deletedRanges, index);
    if (this.executor.indexes.set !== indexes) this.#onIndexesChanged(indexes);
    if (unreported !== undefined) for (const [key, record] of unreported) writes.add(key, record);

    // Store. Usage comes first, because it subtracts the size of each record that the memtable is about to hide.
    if (command !== undefined) this.#trackUsage(command, index);
    this.executor.blobs.ownerFilter?.track(joinWrites(effects.writes, unreported), this.find);
    if (this.changedKeys.size > 0)
      for (const each of this.changedKeys) each.onApplied(writes.keys, effects.writes);
    this.#memtables[0].put(writes, index);
    for (const key of writes.keys) {
      this.#rows.invalidate(key);
      for (const cache of this.#lists) cache.invalidate(key);
    }
    this.#hash.onApplied(entry, { result, writes }, this.executor.usage);
    this.#applied = { index, term, now };

    // Publish. These observers read the new state, or wake callers that do.
    this.#counts.onApplied(writes.keys, this.#changeOfCount);
    this.executor.storedPointers = undefined;
    this.coldReads.onWritten(writes.keys);
    this.prefetcher.onApplied(index);
    if (command !== undefined) this.trackedRanges.onApplied(command, writes.keys, deletedRanges);
    watchers.onVisible(command, writes.keys, effects.writes, this.executor);
    if (result === undefined) return {};
    const from = command?.origin;
    return from === undefined ? { result } : { result, origin: from };
  }

  readonly findRecent = (key: KeyText): Version | undefined =>
    findInMemtables(this.#memtables, key, this.#applied.index);

  readonly #findStored = (key: KeyText): RecordText | undefined => {
    const held = this.coldReads.find(key);
    return held === undefined ? this.prefetcher.get(key) : held.record;
  };

  /** Returns the current record under a storage key, even if expired or hidden. Blocks for one lookup. */
  readonly find = (key: KeyText): RecordText | undefined => {
    const found = this.findRecent(key);
    if (found !== undefined) return found.record;
    return this.coldReads.defers(key, this.#rows) ? undefined : this.#rows.get(key);
  };

  /** Like `find`, for a caller that needs only the versionstamp and the deadline. */
  readonly #findHead = (key: KeyText): RecordText | undefined => {
    const found = this.findRecent(key);
    if (found !== undefined) return found.record;
    return this.#rows.has(key) ? this.#rows.get(key) : this.prefetcher.getHead(key);
  };

  /** Like `find`, for a record that is read once and should not fill the row cache. */
  readonly findUncached = (key: KeyText): RecordText | undefined => {
    const found = this.findRecent(key);
    if (found !== undefined) return found.record;
    return this.coldReads.defers(key) ? undefined : this.#findStored(key);
  };

  readonly #findCut = (key: KeyText): CutRecord | undefined => {
    const found = this.findRecent(key);
    if (found === undefined) return this.prefetcher.getCut(key);
    return found.record === undefined ? undefined : { record: found.record };
  };

  /** Must be called when the entry's writes are complete, and not yet in the memtable. */
  #trackUsage(command: Command, index: LogIndex): void {
    const { usage, catalog } = this.executor;
    if (command.kind === 'replaceDatabase') usage.onReplaced(index);
    else if (command.kind === 'clearDatabase' && !catalog.isLive(command.database))
      usage.remove(command.database);
    usage.track(this.#writes, index, this.#findCut, this.executor.version.current);
    this.sizes.onApplied(command, index, this.#writes, this);
  }

  /** Puts the changed accounts into the memtable, as if the last entry had written them. No cache has them. */
  #storeUsage(): void {
    this.#writes.clear();
    for (const [key, record] of this.executor.usage.takeRecords()) this.#writes.add(key, record);
    this.#memtables[0].put(this.#writes, this.#applied.index);
  }

  /** Returns a user key's entry unless it has expired by log time. Blocks for one lookup, or two in an index. */
  get(database: DatabaseNumber, key: Uint8Array): StoredEntry | undefined {
    const slot = this.executor.catalog.slots.of(database);
    const dataKey = userDataPrefix(slot) + textOfBytes(key);
    const index = this.executor.indexes.set.findByKey(dataKey);
    if (index === undefined) return this.#entryAt(dataKey);
    requireReady(index);
    const pointerKey = pointerKeyOfName(index, dataKey);
    const pointer = this.find(pointerKey) ?? this.#requireNotLost(pointerKey);
    if (pointer === undefined) return undefined;
    const entry = this.#entryAt(targetOf(index, pointer));
    return entry && Object.assign(entry, { primaryKey: bytesOfText(pointer) });
  }

  #requireNotLost(key: KeyText): undefined {
    if (this.#deps.salvage?.lost.has(key) === true) throw new DamagedRecordError(key);
  }

  #entryAt(dataKey: KeyText): StoredEntry | undefined {
    const record = this.executor.findVisible(dataKey) ?? this.#requireNotLost(dataKey);
    if (record === undefined || isExpired(record, this.#applied.now)) return undefined;
    return decodeRecord(record);
  }

  /** Returns the first entries of `range` if the list cache for its encoding has them all. */
  findList(range: EncodedRange, limit: ListLimit): EncodedList | undefined {
    const span = spanOf(range, this.executor.catalog.slots.of(range.database));
    // Indexes are not cached, and the page of a wider list would show this one as empty (Y-9).
    if (indexOfSpan(this.executor.indexes.set, span) !== undefined) return undefined;
    return this.#listCacheFor(range.encoding).find(span, limit, this.#applied.now);
  }

  openView(): StateView {
    return this.#views.open(this.#viewSource);
  }

  /** Opens a view for sending a snapshot. Such views are evicted last. */
  openViewForPeer(stored: Pick<Engine, 'holdFiles'>): StateView {
    this.#storeUsage();
    return this.#views.openForPeer(this.#viewSource, stored.holdFiles?.());
  }

  get hasViewForPeer(): boolean {
    return this.#views.hasViewForPeer;
  }

  /** Ends the oldest views until the rest pin at most `bytesMax`. Returns how many it ended. */
  endOldestViews(bytesMax: number): number {
    return this.#views.endOldest({ current: this.#memtables, bytesMax });
  }

  endAllViews(reason: string): void {
    this.#views.endAll(reason);
  }

  /** Starts a checkpoint of everything applied so far. Later writes go to a new memtable. */
  freeze(): Checkpoint {
    invariant(this.#memtables.length === 1, 'a checkpoint is already in progress');
    this.#storeUsage();
    const frozen = this.#memtables[0];
    const target = this.mark;
    this.#setMemtables([this.#takeMemtable(), frozen]);
    this.#freezeChangeLog();
    this.sizes.freeze();
    return { frozen, after: this.#checkpointed, target, hasFormat5: this.hasFormat5 };
  }

  /** Makes the checkpoint durable, and switches to format 5 when due. A failure is fatal (D-6). */
  async write(checkpoint: Checkpoint, migrationBytes: number): Promise<void> {
    const first = asLogIndex(checkpoint.after + 1);
    const journal = this.#journal.record({ first, last: checkpoint.target.index });
    // Apply stops if the next memtable fills up meanwhile.
    const isHurried = (): boolean => this.active.bytes > checkpoint.frozen.bytes / 8;
    const changes = await this.changeLog.write(isHurried);
    const mayBeStored = this.#toleratesDamage ? undefined : this.#mayBeStored;
    const { yieldIfOver } = new TimeSlice(this.#deps.clock);
    const newest = await checkpoint.frozen.newest(yieldIfOver, mayBeStored);
    const { target, hasFormat5 } = checkpoint;
    const isPlain = this.engine.format === 'plain';
    await this.sizes.weigh(this.engine);
    const sizes = this.storesSizes ? this.sizes.takeWrites(target.index) : [];
    const metadata = [...changes, ...journal, ...sizes];
    if (isPlain && !hasFormat5) metadata.push(putLookupMarker(target.index));
    const writes = { [Symbol.iterator]: () => checkpointWrites(newest, target, metadata) };
    await (isPlain && hasFormat5
      ? this.migration.begin(writes, this.#toleratesDamage ? 0 : migrationBytes)
      : this.engine.write(writes));
    await this.#deps.directory.syncNames();
    await this.changeLog.removeFiles();
  }

  /**
   * Returns false only if deleting `key` would leave the engine as it is (D-7). The answer holds until the checkpoint is
   * written, since nothing else adds a memtable's key to the engine. A damaged record counts as stored.
   */
  readonly #mayBeStored = (key: KeyText): boolean => this.#isInEngine(key) ?? true;

  /** Returns undefined if the disk is slow or the lookup fails. */
  #isInEngine(key: KeyText): boolean | undefined {
    try {
      if (!this.engine.mayBlock()) return undefined;
      return hostOf(this.#deps.directory.engine).get(key) !== undefined;
    } catch (error) {
      if (error instanceof CorruptionError || error instanceof IoError) return undefined;
      throw error;
    }
  }

  /** Returns what the last entry's write to `key` added to the number of stored records, or NaN if that is unknown. */
  readonly #changeOfCount = (key: KeyText): number => {
    const before = findInMemtables(this.#memtables, key, asLogIndex(this.#applied.index - 1));
    const wasStored =
      before === undefined
        ? (this.executor.storedPointers?.get(key) ?? this.#isInEngine(key))
        : before.record !== undefined;
    if (wasStored === undefined) return Number.NaN;
    return Number(this.findRecent(key)?.record !== undefined) - Number(wasStored);
  };

  /** Deletes trimmed changes without a checkpoint. Everything applied must be checkpointed. A failure is fatal. */
  async writeChangeLog(): Promise<void> {
    this.#freezeChangeLog();
    await this.engine.write(await this.changeLog.write());
    await this.#deps.directory.syncNames();
    await this.changeLog.removeFiles();
    this.changeLog.onWritten();
  }

  #freezeChangeLog(): void {
    this.changeLog.freeze(this.#applied.now, this.clusterVersion >= featureVersions.changeTimes);
  }

  get storesSizes(): boolean {
    return this.clusterVersion >= oldVersions.storedSizes && !this.#toleratesDamage;
  }

  /** Drops the frozen memtable once its checkpoint is durable. */
  onWritten({ target, frozen }: Checkpoint): void {
    this.#written = frozen;
    this.prefetcher.onCheckpoint((key) => frozen.find(key, target.index) !== undefined);
    this.#shadowedRuns = this.#shadowedRuns.after(frozen);
    this.#checkpointed = target.index;
    this.changeLog.onWritten();
    this.#setMemtables([this.#memtables[0]]);
  }

  /** Returns an empty memtable, reusing the last one if possible. */
  #takeMemtable(): Memtable {
    const written = this.#written;
    this.#written = undefined;
    if (written === undefined || this.#views.pins(written)) return new Memtable();
    written.clear();
    return written;
  }

  get #viewSource(): ViewSource {
    return {
      appliedIndex: this.#applied.index,
      now: this.#applied.now,
      tombstones: this.executor.deletedRanges.tombstones,
      hasDeadlines: this.#deps.salvage === undefined ? this.executor.expiries.count > 0 : undefined,
      slots: this.executor.catalog.slots,
      memtables: this.#memtables,
      indexes: this.executor.indexes.set,
      epoch: this.#epoch,
      shadowedRuns: this.#shadowedRuns,
      counts: this.#counts,
      latest: this.engine,
      cacheWriterFor: this.#cacheWriterFor,
      pause: this.#pause,
    };
  }

  readonly #pause = (): Promise<void> => nextTurn(this.#deps.clock);

  readonly #cacheWriterFor = (
    encoding: ListEncoding,
    viewIndex: LogIndex,
  ): CacheWriter | undefined => {
    const cache = this.#listCacheFor(encoding);
    if (!cache.admits()) return undefined;
    return (span, entries) => {
      if (this.#isUnchanged(span, viewIndex)) cache.keep(span, entries);
    };
  };

  #listCacheFor(encoding: ListEncoding): ListCache {
    for (const cache of this.#lists) if (cache.encoding === encoding) return cache;
    const cache = new ListCache(encoding, this.#cacheBytesMax);
    this.#lists.push(cache);
    return cache;
  }

  /** Returns true only if no entry after `index` wrote in `span`. */
  #isUnchanged(span: Span, index: LogIndex): boolean {
    if (index === this.#applied.index) return true;
    // The memtables cover only writes of single keys after the last checkpoint.
    if (index < this.#checkpointed || index < this.#rangeDeletedAt) return false;
    return this.#memtables.every((memtable) => memtable.isUnchanged(span, index));
  }

  #applyRaftEntry(entry: Entry, now: WallMs): Effects {
    const at = { index: entry.index, now, sinceMs: now };
    const unreported = jumpForTerm(readingOf(entry), at, this.executor);
    return { result: undefined, writes: noWrites, unreported };
  }

  #onRangesDeleted(ranges: readonly Span[], index: LogIndex): void {
    this.#rangeDeletedAt = index;
    for (const range of ranges) {
      for (const cache of this.#lists) cache.invalidateRange(range);
      this.#deps.watchers.onRangeDeleted(range, this.executor);
    }
  }

  #onIndexesChanged(before: IndexSet): void {
    const { watchers } = this.#deps;
    const { indexes } = this.executor;
    for (const slot of indexes.takeChangedSlots()) {
      for (const index of indexes.set.of(slot)) {
        const old = before.findByName(slot, index.name);
        if (old?.id !== index.id) watchers.onIndexCreated(index);
        this.indexProgress.onChanged(old, index);
      }
      for (const index of before.of(slot))
        if (indexes.set.findByName(slot, index.name)?.state !== index.state)
          watchers.onIndexChanged(index);
    }
  }

  /**
   * Replaces the memtables and starts a new epoch. New views must not share the engine snapshot of open views: it may
   * lack writes that are no longer in any memtable.
   */
  #setMemtables(memtables: Memtables): void {
    this.#memtables = memtables;
    this.#epoch.end();
    this.#epoch = new EngineEpoch(this.engine);
  }
}

/** Returns the later time. Log time never goes back (N-2). */
export function laterOf(left: WallMs, right: WallMs): WallMs {
  return left > right ? left : right;
}

/** Yields the data, the mark and the metadata as one batch, so that they become durable atomically (D-1). */
function* checkpointWrites(
  newest: Iterable<EngineWrite>,
  target: CheckpointMark,
  metadata: readonly EngineWrite[],
): Generator<EngineWrite> {
  yield* newest;
  yield {
    kind: 'put',
    key: metaAppliedKey,
    value: textOfBytes(encodeCheckpointMark(target)),
  };
  yield* metadata;
}
