/**
 * The key-value state machine: applies log entries and makes the state durable. state-queries.ts has its reads.
 *
 * Writes are visible at once, in memory (applied-state.ts). A periodic checkpoint writes them to the engine with the
 * applied index in one synced batch, so the engine always holds an exact prefix of the log (D-1, D-4). After a crash,
 * the log replays the rest. One checkpoint runs at a time, concurrently with apply.
 *
 * A snapshot is sent from a view or as files, and received into a staged engine. Installing it replaces the whole state in one turn
 * and ends every view (S-4, S-11).
 */
import { asLogIndex } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import { sizesWithoutBudget } from '../../base/memory-budget.ts';
import type { Random } from '../../base/random.ts';
import { logLines } from '../../base/pinned-messages.ts';
import type {
  Entry,
  HashMismatch,
  SnapshotMeta,
  SnapshotSource,
  StateFiles,
  StateMachine,
} from '../../raft/index.ts';
import type { DiskRoom } from '../space/disk-room.ts';
import type { EngineDirectory, StagedEngine } from '../engine/engine-directory.ts';
import { SnapshotRejectedError, ViewEndedError } from '../errors.ts';
import type { AppliedStateDeps, AppliedStateOptions, Checkpoint } from './applied-state.ts';
import { AppliedState } from './applied-state.ts';
import type { RecordRepairs } from './checked-engine.ts';
import { Salvage } from './salvage.ts';
import type { CheckpointMark } from './memtable/checkpoint-mark.ts';
import { CheckpointTiming } from './memtable/checkpoint-timing.ts';
import type { CheckpointBounds } from './memtable/checkpoint-timing.ts';
import type { Applied } from './model/command.ts';
import { putMismatch } from './mismatch-marker.ts';
import type { IndexSet } from './indexes/index-set.ts';
import { reclaimKeysMaxDefault } from './ranges/reclaim.ts';
import type { KeyText } from './model/keyspace.ts';
import { repairLookupsIfNeeded } from './migrations/lookup-marker.ts';
import type { ReadView } from './read/reader.ts';
import { FileSources } from './snapshot/files/file-sources.ts';
import { IncomingSnapshots } from './snapshot/incoming-snapshots.ts';
import { findSnapshotMarker } from './snapshot/snapshot-marker.ts';
import { ViewSnapshotSource } from './snapshot/snapshot-source.ts';
import type { StagingSink } from './snapshot/staging-sink.ts';
import { StateRecords } from './snapshot/state-records.ts';
import { StateQueries } from './state-queries.ts';
import { SweepSearches } from './sweep-searches.ts';
import { Watchers } from './changes/watchers.ts';
import type { SizeView } from './usage/size-scan.ts';
import { commandOf, encodeReading } from './command-codec.ts';
import { readClock } from './jumps.ts';
import { WritePace } from './memtable/write-pace.ts';
import { WriteLock } from './write-lock.ts';
import { hostOf } from '../engine/value-log/value-log-engine.ts';

export type KvStateMachineOptions = AppliedStateOptions &
  CheckpointBounds & {
    /** Limit on the memory that open views pin, enforced after each checkpoint. */
    readonly pinnedBytesMax: number;
    /** Limit on the memtable while a checkpoint waits for disk space. Strong reads need apply to go on. */
    readonly waitingBytesMax: number;
    /** Limit on the records that one command reclaims from deleted ranges. */
    readonly reclaimKeysMax: number;
    /** Of a snapshot of records. */
    readonly snapshotChunkBytes?: number;
  };

export type KvStateMachineDeps = {
  /** The state machine takes ownership and closes it. */
  readonly directory: EngineDirectory;
  readonly clock: Clock;
  readonly logger: Logger;
  /** For jumps (N-10), and to stagger the replicas' checkpoints. If absent, a checkpoint starts exactly at the bounds. */
  readonly random?: Random | undefined;
  /** Makes writes wait for disk space. If absent, a full disk is fatal. */
  readonly room?: DiskRoom | undefined;
  /** Called for each damaged record that a salvage skips. */
  readonly onSkip?: (key: KeyText) => void;
  /** Called once if a write to the engine fails (D-6). The node must stop. */
  readonly onFatal: (error: unknown) => void;
};

/** A checkpoint holds two or three seconds of writes at full speed. Its size and interval bound the replay after a restart. */
export const stateMachineDefaults: KvStateMachineOptions = {
  checkpointBytesMax: sizesWithoutBudget.checkpointBytes,
  checkpointIntervalMs: 1000,
  pinnedBytesMax: sizesWithoutBudget.pinnedBytes,
  waitingBytesMax: sizesWithoutBudget.waitingBytes,
  reclaimKeysMax: reclaimKeysMaxDefault,
  cacheBytesMax: sizesWithoutBudget.cacheBytes,
  changeLogBytesMax: 256 * 1024 * 1024,
  changeLogAgeMsMax: 24 * 60 * 60 * 1000,
};

/** Pause between migration steps, which leaves disk bandwidth for the log. */
const migrationPauseMs = 10;
/** Size of a migration step as a fraction of `checkpointBytesMax`: 2 MiB by default. */
const migrationStepFraction = 1 / 8;

export class KvStateMachine extends StateQueries implements StateMachine<Applied> {
  readonly watchedKeys: Watchers['keys'];
  readonly queueChanges: Watchers['queues'];
  readonly watchedRanges: Watchers['ranges'];
  readonly watchedPages: Watchers['pages'];
  readonly sweeps: SweepSearches;
  readonly incoming: IncomingSnapshots;
  /** The node sets `begin` once it can reach its peers. */
  readonly repairs: RecordRepairs;
  readonly #options: KvStateMachineOptions;
  readonly #deps: KvStateMachineDeps;
  readonly #stateDeps: AppliedStateDeps;
  protected state: AppliedState;
  readonly #timing: CheckpointTiming;
  readonly #pace: WritePace;
  readonly #lock = new WriteLock({
    onFree: () => {
      if (this.#closing === undefined) this.#schedule();
    },
    onFailure: (error) => this.#fail(error),
  });
  #failure: { readonly error: unknown } | undefined;
  readonly #fileSources: FileSources;
  /** The last index of the latest checkpoint that has begun. */
  #frozenIndex = 0;
  /** Never rejects. */
  #storingMismatch: Promise<void> | undefined;
  /** The timer before the next migration step, or `due` once it has fired. */
  #migrationPause: Timer | 'due' | undefined;
  #closing: Promise<void> | undefined;
  /** Ends the last `whenDrained` early. */
  #onShortage: (() => void) | undefined;

  private constructor(
    options: KvStateMachineOptions,
    deps: KvStateMachineDeps,
    { state, stateDeps }: { readonly state: AppliedState; readonly stateDeps: AppliedStateDeps },
  ) {
    super();
    this.#options = options;
    this.#deps = deps;
    this.#stateDeps = stateDeps;
    this.#fileSources = new FileSources(deps);
    this.repairs = stateDeps.repairs ?? {};
    this.state = state;
    this.#timing = new CheckpointTiming(options, {
      clock: deps.clock,
      random: deps.random,
      waiting: () => this.state.active,
      onInterval: () => this.#schedule(),
    });
    this.#pace = new WritePace({
      clock: deps.clock,
      countLevel0: () => hostOf(deps.directory.engine).countLevel0?.() ?? 0,
      fullness: () => this.#timing.fullness,
      // On a full disk, writes that free space must pass.
      writing: () => (deps.room?.isWaiting === true ? undefined : this.#lock.writing),
    });
    this.watchedKeys = stateDeps.watchers.keys;
    this.queueChanges = stateDeps.watchers.queues;
    this.watchedRanges = stateDeps.watchers.ranges;
    this.watchedPages = stateDeps.watchers.pages;
    this.sweeps = new SweepSearches(options, {
      logger: deps.logger,
      state: () => this.state,
      isEnding: () => (this.#lock.installing ?? this.#closing) !== undefined,
    });
    deps.room?.onShortage(() => this.#onShortage?.());
    this.incoming = new IncomingSnapshots({
      ...deps,
      lastApplied: () => this.lastApplied,
      install: async (staged, mark) => await this.#install(staged, mark),
    });
    this.#schedule();
  }

  /** Throws `CorruptionError` unless the engine holds an exact prefix of the log (D-5). */
  static async open(
    options: KvStateMachineOptions,
    deps: KvStateMachineDeps,
  ): Promise<KvStateMachine> {
    const stateDeps = {
      ...deps,
      repairs: {},
      salvage: options.toleratesDamage === true ? new Salvage(deps.logger, deps.onSkip) : undefined,
      watchers: new Watchers(),
    };
    if (options.toleratesDamage !== true) await repairLookupsIfNeeded(deps.directory, deps.logger);
    const state = await AppliedState.open(options, stateDeps);
    deps.logger.info({ lastApplied: state.applied.index }, 'state machine opened');
    const machine = new KvStateMachine(options, deps, { state, stateDeps });
    await machine.incoming.findLeftover();
    await machine.#fileSources.findKept(state, options.toleratesDamage !== true);
    return machine;
  }

  storeMismatch(mismatch: HashMismatch): void {
    const state = this.state;
    const store = this.#synced(async () => await state.engine.write([putMismatch(mismatch)]));
    this.#storingMismatch ??= this.#lock
      .whenIdle(async () => {
        // Skip the write if a snapshot has replaced the diverged state.
        if (this.state === state && (this.#failure ?? this.mismatch) === undefined)
          await this.#lock.run(store);
      })
      .then(() => {
        this.#storingMismatch = undefined;
      });
  }

  get isFull(): boolean {
    if (this.#lock.installing !== undefined || this.state.prefetcher.isFetching) return true;
    if (this.#lock.writing === undefined || !this.#timing.isFull) return false;
    return (
      this.#deps.room?.isWaiting !== true ||
      this.state.active.bytes >= this.#options.waitingBytesMax
    );
  }

  lookAhead(entry: Entry): boolean {
    return this.state.prefetcher.lookAhead(entry);
  }

  proposalDelayMs(): number {
    return this.#pace.delayMs();
  }

  async whenDrained(): Promise<void> {
    if (this.state.prefetcher.isFetching) return await this.state.prefetcher.whenFetched();
    await this.#lock.installing;
    const shortage = Promise.withResolvers<void>();
    this.#onShortage = shortage.resolve;
    await Promise.race([this.#lock.writing, shortage.promise]);
  }

  /** Begins to store the results of scans, unless a checkpoint is about to. */
  storeSizes(): void {
    const { engine, sizes, storesSizes, checkpointed } = this.state;
    if (!storesSizes || !sizes.hasUnstored || this.isShortOfSpace) return;
    void this.#writeAtRest(async () => await engine.write(sizes.takeWrites(checkpointed)));
  }

  /** Deletes a part of the change log's excess, unless a checkpoint is about to. */
  async trimHistory(): Promise<void> {
    await this.#writeAtRest(async () => await this.state.writeChangeLog());
  }

  /** Skips the write unless the engine has everything applied, and is free. */
  async #writeAtRest(write: () => Promise<void>): Promise<void> {
    if ((this.#closing ?? this.#failure) === undefined && this.lastApplied === this.durableIndex)
      await this.#lock.tryRun(this.#synced(write));
  }

  apply(
    entries: readonly Entry[],
    shouldContinue = (): boolean => true,
    mayDefer = false,
  ): readonly Applied[] {
    invariant(this.#closing === undefined, 'apply on a closed state machine');
    invariant(this.#lock.installing === undefined, 'apply during a snapshot install');
    if (this.#failure !== undefined) throw this.#failure.error;
    const applied: Applied[] = [];
    const { fullness } = this.#timing;
    for (const entry of entries) {
      const command = commandOf(entry);
      if (mayDefer && command && !this.state.prefetcher.prepare(entry, command)) break;
      applied.push(this.state.apply(entry, command));
      if (!shouldContinue()) break;
    }
    this.#pace.onApplied(this.#timing.fullness - fullness);
    this.#schedule();
    return applied;
  }

  termPayload(): Uint8Array {
    return encodeReading(readClock(this.#deps.clock, this.#deps.random));
  }

  /** Opens a view of the applied state. The caller must close it soon, because it pins memory. */
  openView(): ReadView {
    invariant(this.#closing === undefined, 'openView on a closed state machine');
    return this.state.openView();
  }

  /** Like `openView`, for a `SizeScan`. */
  openSizeView(): SizeView {
    const { tombstones } = this.state.executor.deletedRanges;
    return { view: this.openView(), now: this.now, tombstones, hasBlobs: this.blobCount > 0 };
  }

  /**
   * For the scrub: verifies the checksum of every record outside the change log, yielding the size of each batch. Holds
   * no view between batches, and advances `cursor`. Throws `CorruptionError`.
   */
  async *checkRecords(
    batchBytes: number,
    cursor: { after: KeyText } = { after: '' },
  ): AsyncGenerator<number, void, undefined> {
    let after: KeyText | undefined = cursor.after;
    while (after !== undefined && this.format !== 'plain' && this.#closing === undefined) {
      const view = this.state.openView();
      const scan = view.scanAll(after);
      let bytes = 0;
      try {
        const entries = await scan.next({ countMax: 1000, bytesMax: batchBytes });
        after = entries.at(-1)?.key;
        cursor.after = after ?? cursor.after;
        for (const { key, record } of entries) bytes += key.length + record.length;
      } catch (error) {
        if (!(error instanceof ViewEndedError)) throw error;
      } finally {
        await scan.close();
        view.close();
      }
      yield bytes;
    }
  }

  get indexes(): IndexSet {
    return this.state.executor.indexes.set;
  }

  /** The damaged records that a salvage has skipped. */
  get lostKeys(): Iterable<KeyText> {
    return this.#stateDeps.salvage?.lost ?? [];
  }

  /** Runs `CheckedEngine.replace` between checkpoints (D-4). Never rejects. */
  async replaceRecord(key: KeyText, damaged: string, copy: string): Promise<boolean> {
    let isReplaced = false;
    const replace = this.#synced(async () => {
      isReplaced = await this.state.engine.replace(key, damaged, copy);
    });
    await this.#lock.whenIdle(async () => {
      if ((this.#closing ?? this.#failure) === undefined) await this.#lock.run(replace);
    });
    return isReplaced;
  }

  findFiles(): StateFiles | undefined {
    const busy = this.#lock.installing ?? this.#closing ?? this.#failure;
    if (busy !== undefined || this.#options.toleratesDamage === true) return undefined;
    const sizeBytes = this.#fileSources.sizeOf(this.state);
    if (sizeBytes === undefined) return undefined;
    // Apply goes on during a write, so no later checkpoint would be at the applied index.
    const written = asLogIndex(Math.max(this.#frozenIndex, this.state.checkpointed));
    const index = this.#lock.writing === undefined ? this.lastApplied : written;
    const installed = findSnapshotMarker(this.state.engine)?.header.meta.last.index;
    return { index, sizeBytes, lacksHistory: this.changes.oldest === installed };
  }

  override get isBeingCopied(): boolean {
    return super.isBeingCopied || !this.#fileSources.isEmpty;
  }

  openSnapshot(meta: SnapshotMeta): SnapshotSource {
    if (meta.isFiles === true) {
      if (this.#lock.writing === undefined && this.durableIndex < meta.last.index)
        this.#startCheckpoint();
      return this.#fileSources.open(meta, this.state, this.#lock.writing);
    }
    const { index, term } = this.state.applied;
    invariant(
      meta.last.index === index && meta.last.term === term,
      () =>
        `cannot snapshot entry ${meta.last.index}: the state is at entry ${index} of term ${term}`,
    );
    const state = this.state;
    const { mark, hasFormat5 } = state;
    const options = {
      meta,
      mark,
      hasFormat5,
      tables: state.checkTables(),
      chunkBytes: this.#options.snapshotChunkBytes,
    };
    return new ViewSnapshotSource(options, state.openViewForPeer(this.#deps.directory.engine));
  }

  /** If true, a reader should release its view as soon as it can. */
  get isShortOfSpace(): boolean {
    return (this.#deps.room?.budget.pressure ?? 'none') !== 'none';
  }

  /** Opens the records for a backup. Like a snapshot's view, theirs is the last to be evicted. */
  openRecords(): StateRecords {
    if (this.#closing !== undefined) throw new ViewEndedError('the node is stopping');
    const state = this.state;
    const options = { mark: state.mark, hasFormat5: state.hasFormat5, tables: state.checkTables() };
    return new StateRecords(state.openViewForPeer(this.#deps.directory.engine), {
      ...options,
      slots: this.catalog.slots,
    });
  }

  get isReceivingRecords(): boolean {
    return this.incoming.isReceivingRecords;
  }

  get keptSnapshots(): readonly SnapshotSource[] {
    return this.#fileSources.kept;
  }

  async receiveSnapshot(meta: SnapshotMeta): Promise<StagingSink> {
    invariant(this.#closing === undefined, 'receiveSnapshot on a closed state machine');
    return await this.incoming.receive(meta);
  }

  /** Resolves when everything applied before the call is durable in the engine. */
  async checkpoint(): Promise<void> {
    const target = this.state.applied.index;
    while (this.state.checkpointed < target && this.#failure === undefined) {
      if (this.#lock.holder === undefined) this.#startCheckpoint();
      await this.#lock.holder;
    }
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Writes a final checkpoint unless one failed, then closes the views and the engine. Safe to call twice. */
  async close(): Promise<void> {
    this.#closing ??= this.#close();
    await this.#closing;
  }

  async #close(): Promise<void> {
    this.state.prefetcher.stop();
    await this.incoming.close();
    if (!this.#fileSources.isEmpty) await this.#fileSources.stop();
    await this.#storingMismatch;
    if (typeof this.#migrationPause === 'object') this.#migrationPause.cancel();
    if (this.#failure === undefined) {
      await this.checkpoint().catch((error: unknown) => {
        // The next start replays the log instead.
        if (this.#deps.room?.isAbandoned(error) !== true) throw error;
      });
    }
    await this.#lock.writing;
    await this.state.migration.close();
    this.#timing.reset();
    // End the views first, so that readers get this reason instead of a closed-engine error.
    this.state.endAllViews('the node is stopping');
    this.state.coldReads.close();
    await this.state.changeLog.close();
    await this.#deps.directory.close();
  }

  /** Starts a checkpoint or migration step if one is due and the engine is idle; otherwise sets a timer. */
  #schedule(): void {
    if (this.#lock.holder !== undefined) return;
    if (
      this.format === 'migrating' &&
      this.#failure === undefined &&
      this.#options.toleratesDamage !== true
    ) {
      if (this.#migrationPause === 'due') {
        this.#migrationPause = undefined;
        void this.#lock.run(this.#synced(async () => await this.#migrate()));
        return;
      }
      this.#migrationPause ??= this.#deps.clock.after(migrationPauseMs, () => {
        this.#migrationPause = 'due';
        if (this.#closing === undefined) this.#schedule();
      });
    }
    if (this.state.applied.index === this.state.checkpointed) return;
    if (this.#timing.isDue) this.#startCheckpoint();
    else this.#timing.wait();
  }

  get #migrationBytes(): number {
    return migrationStepFraction * this.#options.checkpointBytesMax;
  }

  async #migrate(): Promise<void> {
    await this.state.migration.step(this.#migrationBytes);
    this.#logIfMigrated();
  }

  #logIfMigrated(): void {
    if (this.format === 'checked')
      this.#deps.logger.info({}, 'every stored record has a checksum now');
  }

  #startCheckpoint(): void {
    this.#timing.reset();
    this.#frozenIndex = this.lastApplied;
    const checkpoint = this.state.freeze();
    void this.#lock.run(
      async () => await this.#write(checkpoint),
      () => this.#onWritten(checkpoint),
    );
  }

  async #write(checkpoint: Checkpoint): Promise<void> {
    if (!this.#fileSources.isEmpty) await this.#fileSources.whenPinned();
    const wasPlain = this.format === 'plain';
    await this.state.write(checkpoint, this.#migrationBytes);
    if (wasPlain) this.#logIfMigrated();
  }

  #onWritten(checkpoint: Checkpoint): void {
    const { logger } = this.#deps;
    const { after, frozen, target } = checkpoint;
    logger.debug({ after, last: target.index, keyCount: frozen.keyCount }, 'checkpoint written');
    this.state.onWritten(checkpoint);
    this.incoming.discardOvertaken();
    const ended = this.state.endOldestViews(this.#options.pinnedBytesMax);
    if (ended > 0) logger.warn({ count: ended }, 'ended views that were read too slowly');
  }

  /** Completes an engine write other than a checkpoint, which syncs the names of new files itself. */
  #synced(write: () => Promise<void>): () => Promise<void> {
    return async () => {
      await write();
      await this.#deps.directory.syncNames();
    };
  }

  /** Replaces the state with a staged engine that holds the state at `mark`. A failure is fatal. */
  async #install(staged: StagedEngine, mark: CheckpointMark): Promise<void> {
    if (mark.index <= this.state.applied.index) {
      await staged.discard();
      throw new SnapshotRejectedError(
        `the snapshot at entry ${mark.index} is stale: entry ${this.state.applied.index} is already applied`,
      );
    }
    await this.#lock.install(async () => await this.#replaceState(staged));
    await this.#deps.directory.retire();
  }

  async #replaceState(staged: StagedEngine): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure.error;
    if (!this.#fileSources.isEmpty) await this.#fileSources.closeAll();
    await staged.install();
    const state = await AppliedState.open(this.#options, this.#stateDeps);
    const before = this.state;
    // The swap happens in one turn, so no reader sees a mix of old and new state.
    before.prefetcher.stop();
    before.endAllViews('a snapshot was installed while the view was read');
    this.#timing.reset();
    this.state = state;
    this.#stateDeps.watchers.onReplaced();
    this.#deps.logger.info({ lastApplied: state.applied.index }, logLines.snapshotInstalled);
    await before.changeLog.close();
    await before.migration.close();
  }

  #fail(error: unknown): void {
    if (this.#failure !== undefined) return;
    this.#failure = { error };
    this.#deps.onFatal(error);
  }
}
