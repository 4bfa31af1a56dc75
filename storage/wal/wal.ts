/**
 * The write-ahead log: a chain of segment files to which batches are appended as checksummed frames (format:
 * docs/internals/formats.md). `segment-chain.ts` writes the files; `recovery.ts` and `rewrite.ts` reopen them.
 *
 * - Batches become durable in call order, and readers see only durable ones. Calls made during a write share the next
 *   write (group commit, W-1).
 * - `append` resolves once its batch is durable. A batch without `mustSync` is deferred to the next write or `close`.
 * - `compact` moves the base, the position before the first entry, forward. `rebase` empties the log at an installed
 *   snapshot. Each makes a snapshot marker durable before it removes files (P-9). Only these drop committed entries.
 * - After the first failure nothing is written or acknowledged (W-12).
 */
import { asLogIndex, asTerm } from '../../base/brand.ts';
import type { ClusterId, LogIndex, NodeId, Term } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import type { Histogram } from '../../base/metrics.ts';
import { isError } from '../../base/realms.ts';
import type {
  Entry,
  EntryId,
  HardState,
  IndexedMembership,
  LogStore,
  LogWrite,
  StoredState,
} from '../../raft/index.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { DamagedLogError } from '../errors.ts';
import { HINT_NAME, openHint, readHint } from './durable-hint.ts';
import type { LogEnd } from './durable-hint.ts';
import { EntryIndex } from './entry-index.ts';
import { readEntries } from './entry-reader.ts';
import {
  SEGMENT_END_BYTES,
  batchFrameLength,
  encodeBatchFrame,
  firstEntryOffset,
  paddedLength,
} from './frame.ts';
import type { Batch } from './frame.ts';
import { LogOutline, membershipRun } from './outline.ts';
import type { LogPart } from './outline.ts';
import {
  FIRST_SEGMENT_BYTES,
  closeAll,
  createTemporary,
  publish,
  segmentBytesOf,
} from './preparation.ts';
import { recoverLog, rethrowAsLogDamage } from './recovery.ts';
import type { RecoveredLog } from './recovery.ts';
import { rewriteSegment } from './rewrite.ts';
import type { ActiveSegment } from './rewrite.ts';
import { SegmentChain } from './segment-chain.ts';
import type { PlannedFrame, WrittenSegment } from './segment-chain.ts';
import {
  SEGMENT_HEADER_BYTES,
  encodeSegmentHeader,
  segmentName,
  segmentSalt,
} from './segment-header.ts';
import { encodeMarkerFrame, markerFrameLength } from './snapshot-marker.ts';
import type { SnapshotMarker } from './snapshot-marker.ts';

const SEGMENT_BYTES = 64 * 1024 * 1024;
const BULK_WRITE_BYTES = 32 * 1024;

export type WalOptions = {
  /** Absolute path of a directory that holds only the log. */
  readonly directory: string;
  readonly clusterId: ClusterId;
  readonly nodeId: NodeId;
  /** The node's start count, recorded in new segments. */
  readonly incarnation: number;
  /** Maximum segment size. The first segment has at most 4 MiB. */
  readonly segmentBytes?: number;
  /** A short log has smaller segments, and a closed log keeps no spare. */
  readonly scalesSegments?: boolean | undefined;
  /** While writes average more than this, they extend the file instead of replacing zeros (W-3). */
  readonly bulkWriteBytes?: number | undefined;
};

export type WalDeps = { readonly disk: Disk; readonly clock: Clock; readonly logger: Logger };

type Settle = { readonly resolve: () => void; readonly reject: (error: unknown) => void };

/** A queued call. */
type QueuedCall =
  | (Settle & { readonly kind: 'append'; readonly write: LogWrite })
  | (Settle & {
      readonly kind: 'marker';
      /** Builds the marker from the hard state at write time. Returns undefined if none is needed. */
      readonly make: (hardState: HardState) => SnapshotMarker | undefined;
    });

export class Wal implements LogStore {
  readonly #chain: SegmentChain;
  readonly #outline: LogOutline;
  /** The last frame that `#outline` includes. */
  #end: LogEnd;
  #hasEnded = false;
  #stored: StoredState;
  #index: EntryIndex;
  #base: EntryId;
  /** See `RecoveredLog`. */
  #baseSegment: number | undefined;
  /** The last hard state written. */
  #hardState: HardState | undefined;
  /** From a batch without `mustSync`; written with the next frame. */
  #deferredHardState: HardState | undefined;
  /** Bounded by the Raft core's limit on uncommitted bytes. */
  readonly #queue: QueuedCall[] = [];
  #lastSeq = 0;
  /** The last index once the queue is written. */
  #lastQueuedIndex: number;
  #writing: Promise<void> | undefined;
  #failure: Error | undefined;
  #isClosing = false;
  #closed: Promise<void> | undefined;

  /** Atomically and durably creates a log in an empty directory. The first batch must have a hard state. */
  static async create(
    options: Pick<WalOptions, 'directory' | 'clusterId' | 'nodeId'> & { readonly first: Batch },
    deps: Pick<WalDeps, 'disk'>,
  ): Promise<void> {
    const { directory, clusterId, nodeId, first } = options;
    const { disk } = deps;
    invariant(first.hardState !== undefined, 'the first batch has no hard state');
    await disk.makeDirectory(directory);
    const firstIndex = first.entries[0]?.index ?? 1;
    const owner = { clusterId, nodeId };
    const header = {
      owner,
      number: 1,
      firstIndex,
      firstFrame: 1,
      durableFrame: 1,
      prevChain: 0,
      incarnation: 0,
    };
    const name = segmentName(1, firstIndex);
    const end = SEGMENT_HEADER_BYTES + paddedLength(batchFrameLength(first));
    const bytes = new Uint8Array(end);
    bytes.set(encodeSegmentHeader(header));
    const place = { prevChain: 0, frame: 1, durableFrame: 0, salt: segmentSalt(owner, 1) };
    encodeBatchFrame(bytes, SEGMENT_HEADER_BYTES, place, first);
    const file = await createTemporary(disk, directory, name);
    try {
      await file.writeDurable(bytes, 0);
      await (await publish(disk, file, { directory, name })).close();
    } catch (error) {
      await closeAll([file]);
      throw error;
    }
  }

  /**
   * Recovers the log and prepares it for appends; everything recovered is durable on return. Changes nothing if
   * recovery throws `CorruptionError` for damage or `WrongOwnerError` for another node's log.
   */
  static async open(options: WalOptions, deps: WalDeps): Promise<Wal> {
    const {
      directory,
      clusterId,
      nodeId,
      incarnation,
      segmentBytes = SEGMENT_BYTES,
      scalesSegments = false,
      bulkWriteBytes = BULK_WRITE_BYTES,
    } = options;
    const { disk, logger } = deps;
    const owner = { clusterId, nodeId };
    const startedAt = deps.clock.monotonic();
    const hintedFrame = await readHint(disk, directory, owner);
    const log = await recoverLog({ directory, owner, hintedFrame }, deps);
    if (log.tornAt !== undefined) {
      logger.warn(
        { path: log.segments.at(-1)?.file.path, offset: log.tornAt },
        'dropped a torn write at the end of the log; it was never acknowledged',
      );
    }
    const last = log.segments.at(-1);
    invariant(last !== undefined, 'recovery found no segment and no error');
    const { lastFrame, hardState } = log;
    const sizing = { segmentBytes, scalesSegments };
    const logBytes = log.segments.reduce((sum, { end }) => sum + end, 0);
    const fullBytes = segmentBytesOf(sizing, logBytes);
    // A full segment gets space only for its end frame, or frequent restarts would grow it without bound.
    const zeroFillBytes =
      last.end < fullBytes ? Math.min(fullBytes, FIRST_SEGMENT_BYTES) : SEGMENT_END_BYTES;
    const source = { directory, segment: last, lastFrame, hardState, zeroFillBytes, incarnation };
    let active: ActiveSegment | undefined;
    let hintFile: DiskFile;
    try {
      // Unpublished files take space that the copy may need.
      for (const name of await disk.list(directory)) {
        if (name.endsWith('.tmp')) {
          await disk.remove(`${directory}/${name}`);
        }
      }
      active = await rewriteSegment(source, disk).catch(rethrowAsLogDamage);
      // Only now: the file that superseded them may not have had a durable name, so a power cut could have taken both
      // that file and these. Its copy has a durable name.
      for (const file of log.superseded) {
        await file.close();
        await disk.remove(file.path);
      }
      // The old file may lie on a bad sector.
      if (hintedFrame === 0) await disk.remove(`${directory}/${HINT_NAME}`);
      hintFile = await openHint(disk, directory);
    } catch (error) {
      await closeAll([...log.segments.map(({ file }) => file), ...log.superseded, active?.file]);
      throw error;
    }
    const files = new Map(log.segments.map(({ header, file }) => [header.number, file]));
    files.delete(last.header.number);
    files.set(active.number, active.file);
    log.index.renameSegment(last.header.number, active.number);
    const baseSegment = log.baseSegment === last.header.number ? active.number : log.baseSegment;
    const opened = new Wal(deps, { ...log, baseSegment }, (chainDeps) => {
      const chainOptions = { directory, owner, bulkWriteBytes, incarnation, ...sizing };
      return new SegmentChain(chainOptions, chainDeps, {
        active,
        files,
        sizes: new Map(log.segments.slice(0, -1).map(({ header, end }) => [header.number, end])),
        lastFrame: log.lastFrame,
        hintFile,
      });
    });
    await opened.#purge();
    logger.info(
      {
        firstIndex: log.index.firstIndex,
        lastIndex: log.index.lastIndex,
        segments: files.size,
        ms: Math.round(deps.clock.monotonic() - startedAt),
      },
      'opened the log',
    );
    return opened;
  }

  private constructor(
    deps: WalDeps,
    log: Omit<RecoveredLog, 'segments'>,
    openChain: (deps: ConstructorParameters<typeof SegmentChain>[1]) => SegmentChain,
  ) {
    this.#stored = { hardState: log.hardState, memberships: log.memberships };
    this.#index = log.index;
    this.#base = log.base;
    this.#baseSegment = log.baseSegment;
    this.#lastQueuedIndex = log.index.lastIndex;
    this.#hardState = log.hardState;
    this.#outline = new LogOutline({
      hardState: log.hardState ?? {
        term: asTerm(0),
        votedFor: undefined,
        commitIndex: asLogIndex(0),
      },
      base: log.base,
      lastIndex: log.index.lastIndex,
      terms: log.index.terms,
      memberships: log.memberships.map(membershipRun),
    });
    this.#chain = openChain({
      ...deps,
      summarize: () => ({ isClosed: this.#hasEnded, outline: this.#outline.stored, ...this.#end }),
      throwIfFailed: () => {
        this.#throwIfFailed();
      },
      onFailure: (error) => {
        this.#poison(error);
      },
    });
    this.#end = this.#chain.end;
  }

  get stored(): StoredState {
    return this.#stored;
  }

  get base(): EntryId {
    return this.#base;
  }

  get firstIndex(): LogIndex {
    return asLogIndex(this.#index.firstIndex);
  }

  get lastIndex(): LogIndex {
    return asLogIndex(this.#index.lastIndex);
  }

  get fsyncP99Us(): number {
    return this.#chain.fsyncP99Us;
  }

  get fsyncLatency(): Histogram {
    return this.#chain.fsyncLatency;
  }

  get syncedAt(): number {
    return this.#chain.syncedAt;
  }

  get sizeBytes(): number {
    return this.#chain.sizeBytes;
  }

  bytesBetween(after: LogIndex, last: LogIndex): number {
    return this.#index.bytesBetween(after, last);
  }

  /** In order, for the scrub. */
  get segments(): readonly WrittenSegment[] {
    return this.#chain.segments;
  }

  termAt(index: LogIndex): Term | undefined {
    if (index === this.#base.index) return this.#base.term;
    const term = this.#index.findTerm(index);
    return term === undefined ? undefined : asTerm(term);
  }

  /** The returned commands may share one buffer. */
  entries(range: {
    readonly start: LogIndex;
    readonly end: LogIndex;
    readonly bytesMax: number;
  }): readonly Entry[] {
    const { start, end } = range;
    invariant(
      start >= this.firstIndex && start <= end && end <= this.lastIndex + 1,
      () => `entries [${start}, ${end}) are not all stored`,
    );
    this.#throwIfFailed();
    try {
      const getFile = this.#chain.getFile.bind(this.#chain);
      return readEntries({ index: this.#index, getFile }, range);
    } catch (error) {
      this.#poison(error);
      throw error;
    }
  }

  /** Reads for a peer that repairs its log (W-19). */
  partFrom(index: number, bytesMax: number): LogPart {
    const range = { start: asLogIndex(index), end: asLogIndex(this.lastIndex + 1), bytesMax };
    const isStored = index >= this.firstIndex && index < range.end && !this.#isClosing;
    const part = this.#outline.partOf(index, isStored ? this.entries(range) : []);
    // An idle log does not write its last commit index.
    const committed = this.#outline.findId(this.#deferredHardState?.commitIndex ?? -1);
    return committed === undefined ? part : { ...part, committed };
  }

  async append(write: LogWrite): Promise<void> {
    this.#throwIfFailed();
    this.#check(write);
    this.#lastSeq = write.seq;
    this.#lastQueuedIndex = lastIndexAfter(write, this.#lastQueuedIndex);
    await this.#enqueue(({ resolve, reject }) => ({ kind: 'append', write, resolve, reject }));
  }

  async compact(to: {
    readonly index: LogIndex;
    readonly membership: IndexedMembership;
  }): Promise<void> {
    this.#throwIfFailed();
    invariant(!this.#isClosing, 'compaction of a closed log');
    const { index, membership } = to;
    if (index <= this.#base.index) return;
    invariant(index <= this.lastIndex, () => `compaction up to ${index}, past the last entry`);
    const make = (hardState: HardState): SnapshotMarker | undefined => {
      // Another queued compaction may have covered this one.
      if (index <= this.#base.index) return undefined;
      const term = this.termAt(index);
      invariant(term !== undefined, () => `cannot compact to entry ${index}, which was truncated`);
      const commitIndex = asLogIndex(Math.max(hardState.commitIndex, index));
      const base = { index, term };
      return { base, membership, hardState: { ...hardState, commitIndex }, isRebase: false };
    };
    await this.#enqueue((settle) => ({ kind: 'marker', make, ...settle }));
    await this.#purge();
  }

  async rebase(to: {
    readonly last: EntryId;
    readonly membership: IndexedMembership;
    readonly hardState: HardState;
  }): Promise<void> {
    this.#throwIfFailed();
    invariant(
      !this.#isClosing && this.#queue.length === 0,
      'rebase of a closed log, or during other writes',
    );
    const { last, membership, hardState } = to;
    invariant(last.index > this.#base.index, () => `rebase to ${last.index}, below the base`);
    const commitIndex = asLogIndex(Math.max(hardState.commitIndex, last.index));
    invariant(
      commitIndex === last.index,
      () => `rebase to ${last.index}, but ${commitIndex} is committed`,
    );
    const marker = {
      base: last,
      membership,
      hardState: { ...hardState, commitIndex },
      isRebase: true,
    };
    this.#lastQueuedIndex = last.index;
    await this.#enqueue((settle) => ({ kind: 'marker', make: () => marker, ...settle }));
    this.#stored = { hardState: marker.hardState, memberships: [membership] };
    await this.#purge();
  }

  async close(): Promise<void> {
    this.#closed ??= this.#close();
    await this.#closed;
  }

  #check(write: LogWrite): void {
    const { seq, entries, truncateFrom, mustSync } = write;
    invariant(!this.#isClosing, 'append to a closed log');
    invariant(seq > this.#lastSeq, () => `batch ${seq} after batch ${this.#lastSeq}`);
    invariant(
      mustSync || (entries.length === 0 && truncateFrom === undefined),
      'a batch with entries must be synced',
    );
    const commitIndex = this.#hardState?.commitIndex ?? 0;
    invariant(
      truncateFrom === undefined || truncateFrom > commitIndex,
      () => `entries from ${truncateFrom} on would be discarded, but ${commitIndex} is committed`,
    );
    let expected = lastIndexAfter({ entries: [], truncateFrom }, this.#lastQueuedIndex) + 1;
    for (const entry of entries) {
      invariant(entry.index === expected, () => `entry ${entry.index} instead of ${expected}`);
      expected += 1;
    }
  }

  async #enqueue(make: (settle: Settle) => QueuedCall): Promise<void> {
    const settled = new Promise<void>((resolve, reject) => {
      this.#queue.push(make({ resolve, reject }));
    });
    this.#writing ??= this.#writeQueue();
    await settled;
  }

  async #writeQueue(): Promise<void> {
    try {
      for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
        const count =
          next.kind === 'marker' ? await this.#writeMarker(next.make) : await this.#writeGroup();
        for (const call of this.#queue.splice(0, count)) {
          call.resolve();
        }
      }
    } catch (error) {
      this.#poison(error);
    } finally {
      this.#writing = undefined;
    }
  }

  /** Writes as many queued batches as fit in one durable write and returns their count. */
  async #writeGroup(): Promise<number> {
    let count = 0;
    let length = 0;
    const batches: Batch[] = [];
    let deferred = this.#deferredHardState;
    for (const call of this.#queue) {
      if (call.kind === 'marker') break;
      const { write } = call;
      if (write.mustSync) {
        const { hardState = deferred, truncateFrom, entries } = write;
        const batch = { hardState, truncateFrom, entries };
        const frameBytes = paddedLength(batchFrameLength(batch));
        if (batches.length > 0 && !this.#chain.fits(length + frameBytes)) {
          break;
        }
        length += frameBytes;
        batches.push(batch);
        deferred = undefined;
      } else {
        deferred = write.hardState ?? deferred;
      }
      count += 1;
    }
    if (batches.length > 0) {
      await this.#writeBatches(batches);
    }
    this.#deferredHardState = deferred;
    return count;
  }

  async #writeBatches(batches: readonly Batch[]): Promise<void> {
    const frames = batches.map((batch) => ({
      length: paddedLength(batchFrameLength(batch)),
      encode: (...[target, start, place]: Parameters<PlannedFrame['encode']>) =>
        encodeBatchFrame(target, start, place, batch),
    }));
    const { segment, position } = await this.#chain.write(frames, this.#carried());
    let at = position;
    for (const [number, batch] of batches.entries()) {
      this.#index.applyBatch(batch, { segment, offset: at + firstEntryOffset(batch) });
      this.#hardState = batch.hardState ?? this.#hardState;
      this.#outline.applyBatch(batch);
      at += frames[number]?.length ?? 0;
    }
    this.#end = this.#chain.end;
  }

  /** Makes a marker durable, and only then drops the entries that it covers. */
  async #writeMarker(make: (hardState: HardState) => SnapshotMarker | undefined): Promise<number> {
    const current = this.#deferredHardState ?? this.#hardState;
    invariant(current !== undefined, 'the log has no hard state');
    const marker = make(current);
    if (marker === undefined) return 1;
    const { segment } = await this.#chain.write([plannedMarker(marker)], this.#carried());
    this.#hardState = marker.hardState;
    this.#deferredHardState = undefined;
    this.#base = marker.base;
    this.#outline.hardState = marker.hardState;
    this.#outline.moveBase(marker);
    this.#end = this.#chain.end;
    if (marker.isRebase) this.#index = new EntryIndex(marker.base.index + 1);
    else this.#index.compact(marker.base.index);
    this.#baseSegment = this.#index.firstSegment ?? segment;
    return 1;
  }

  /** Returns the state that a new segment begins with. */
  #carried(): { readonly hardState: HardState | undefined; readonly nextIndex: number } {
    return { hardState: this.#hardState, nextIndex: this.#index.lastIndex + 1 };
  }

  /** Removes the segments that the latest marker made obsolete. */
  async #purge(): Promise<void> {
    if (this.#baseSegment !== undefined) await this.#chain.removeBefore(this.#baseSegment);
  }

  #throwIfFailed(): void {
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
  }

  /** Records the first failure, with which all queued and later calls reject. */
  #poison(error: unknown): void {
    this.#failure ??= isError(error) ? error : new Error(String(error));
    for (const call of this.#queue.splice(0)) {
      call.reject(this.#failure);
    }
  }

  async #close(): Promise<void> {
    this.#isClosing = true;
    await this.#writing;
    await this.#chain.stop();
    const hardState = this.#deferredHardState;
    if (this.#failure === undefined && hardState !== undefined) {
      // Persisting a deferred commit index saves the next start some work.
      try {
        await this.#writeBatches([{ hardState, entries: [] }]);
      } catch (error) {
        await this.#chain.close(false);
        throw error;
      }
    }
    this.#hasEnded = true;
    await this.#chain.close(
      this.#failure === undefined || this.#failure instanceof DamagedLogError,
    );
  }
}

function plannedMarker(marker: SnapshotMarker): PlannedFrame {
  return {
    length: paddedLength(markerFrameLength(marker)),
    encode: (target, start, place) => {
      const { bytes, crc } = encodeMarkerFrame(marker, place);
      target.set(bytes, start);
      return crc;
    },
  };
}

/** Returns the last index after appending `write` to a log that ends at `lastIndex`. */
function lastIndexAfter(
  write: { readonly entries: readonly Entry[]; readonly truncateFrom?: LogIndex | undefined },
  lastIndex: number,
): number {
  const kept =
    write.truncateFrom === undefined ? lastIndex : Math.min(lastIndex, write.truncateFrom - 1);
  return write.entries.at(-1)?.index ?? kept;
}
