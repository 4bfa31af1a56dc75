/**
 * Receives a snapshot of files into a staging directory. PROGRESS, which is never ahead of the synced bytes, lets the
 * transfer and its verification resume after a crash (S-5). LevelDB opens the files only after all were read back and
 * verified, because its compactions would give damage new block checksums (S-16).
 */
import type { Clock } from '../../../../base/clock.ts';
import { defineError } from '../../../../base/errors.ts';
import { invariant } from '../../../../base/invariant.ts';
import type { Logger } from '../../../../base/logger.ts';
import type { SnapshotChunk, SnapshotMeta } from '../../../../raft/index.ts';
import type { StagedEngine } from '../../../engine/engine-directory.ts';
import type { Engine, EngineWrite } from '../../../engine/engine.ts';
import { StagedFiles } from '../../../engine/staged-files.ts';
import type { StagedProgress } from '../../../engine/staged-files.ts';
import { hostOf } from '../../../engine/value-log/value-log-engine.ts';
import { CorruptionError, SnapshotRejectedError } from '../../../errors.ts';
import { dropChunks } from '../../changes/change-chunks.ts';
import { CheckedEngine } from '../../checked-engine.ts';
import { journalOfSnapshot } from '../../memtable/apply-journal.ts';
import { encodeCheckpointMark } from '../../memtable/checkpoint-mark.ts';
import { journalPrefix, localPrefix, metaAppliedKey, textOfBytes } from '../../model/keyspace.ts';
import { forEachRecord } from '../../scan/engine-scan.ts';
import { sizesKey } from '../../usage/known-sizes.ts';
import { noTotals } from '../snapshot-format.ts';
import { putSnapshotMarker } from '../snapshot-marker.ts';
import { isSame, requireSnapshotId, StagingSink } from '../staging-sink.ts';
import type { SinkDeps, StagedSnapshot } from '../staging-sink.ts';
import { FileCheck } from './file-check.ts';
import { checkedBytesPerChunk, FileLayout, LayoutDecoder } from './file-layout.ts';

/** After a crash, up to 16 MiB are sent again, or what a slow link carries in this time. */
const chunksPerProgress = 32;
const progressMs = 500;
/** On a slow disk that time grows, so that PROGRESS takes no more than this share. */
const progressShareMax = 0.1;
const warningMs = 60_000;

/** Unlike a rejection, it only ends the stream, and the next stream resumes. */
class ChunkRefusedError extends defineError('ChunkRefusedError', 'SNAPSHOT_SUPERSEDED') {}

type Deps = SinkDeps & { readonly clock: Clock; readonly logger: Logger };
type Begun = { readonly layout: FileLayout; readonly check: FileCheck };

export class FileSnapshotSink extends StagingSink {
  readonly #deps: Deps;
  readonly #files: StagedFiles;
  readonly #decoder = new LayoutDecoder();
  /** Undefined until the last header arrives. */
  #begun: Begun | undefined;
  #next = 0;
  #progressDueAt = 0;
  #warnedAt = -Infinity;
  #isVerifying = false;
  #staged: StagedEngine | undefined;

  /** Starts receiving, or resumes after a crash. */
  static async open(meta: SnapshotMeta, deps: Deps): Promise<FileSnapshotSink> {
    requireSnapshotId(meta);
    const files = await openFiles(meta.id, deps);
    if (files === undefined) throw new SnapshotRejectedError('this node cannot receive files');
    const sink = new FileSnapshotSink(meta, files, deps);
    const progress = await files.findProgress();
    const layout = progress && (await FileLayout.load(files));
    if (progress && layout && isSame(layout.header.meta, meta)) sink.#resume(layout, progress);
    return sink;
  }

  /** Describes the files that an earlier process has staged, if they can be resumed. */
  static async describe(id: string, deps: Deps): Promise<StagedSnapshot | undefined> {
    const files = await openFiles(id, deps);
    const progress = await files?.findProgress();
    const layout = files && progress && (await FileLayout.load(files));
    // Only the sender's `end` starts the install.
    return progress && layout && { ...describe(layout, progress.next), isComplete: false };
  }

  private constructor(meta: SnapshotMeta, files: StagedFiles, deps: Deps) {
    super(meta);
    this.#files = files;
    this.#deps = deps;
  }

  get next(): number {
    return this.#next;
  }

  get staged(): StagedSnapshot {
    if (this.#begun !== undefined)
      return { ...describe(this.#begun.layout, this.#next), isVerifying: this.#isVerifying };
    const { id, last } = this.meta;
    return { id, index: last.index, chunkCount: 0, receivedBytes: 0, isComplete: false };
  }

  async write(chunk: SnapshotChunk): Promise<void> {
    await this.run(async () => {
      this.assertOpen();
      const fault = this.findFault(chunk);
      if (fault !== undefined) throw new ChunkRefusedError(fault);
      const begun = this.#begun;
      if (begun !== undefined) await this.#requireRoom(chunk, begun.layout);
      await this.#orDiscard(begun === undefined ? this.#begin(chunk) : this.#store(chunk, begun));
    });
  }

  async verifyMore(): Promise<boolean> {
    this.#isVerifying = true;
    await this.run(async () => {
      if (this.state === 'sealed') return;
      this.assertOpen();
      await this.#orDiscard(this.#stepToSeal());
    }).finally(() => void (this.#isVerifying = false));
    return this.state !== 'sealed';
  }

  async finish(): Promise<void> {
    while (await this.verifyMore());
  }

  async install(): Promise<void> {
    await this.run(async () => {
      const [staged, begun] = [this.#staged, this.#begun];
      invariant(
        this.state === 'sealed' && staged !== undefined && begun !== undefined,
        () => `cannot install a snapshot that is ${this.state}`,
      );
      this.state = 'installed';
      await this.#files.removeNotes(begun.layout.headerCount);
      await this.#deps.install(staged, begun.layout.header.mark);
    });
  }

  async discard(): Promise<void> {
    await this.run(async () => {
      if (this.isUsable) await this.#remove();
    });
  }

  async stop(): Promise<void> {
    await this.run(() => {
      if (this.isUsable) this.state = 'discarded';
    });
  }

  async #remove(): Promise<void> {
    this.state = 'discarded';
    this.#begun = undefined;
    await (this.#staged?.discard() ?? this.#files.remove());
  }

  /** A failed sync is never retried (W-12), and damage in these files is not damage of this node. */
  async #orDiscard(work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      await this.#remove();
      if (!(error instanceof CorruptionError)) throw error;
      throw new SnapshotRejectedError(`the received files fail their check: ${error.message}`);
    }
  }

  async #begin({ bytes }: SnapshotChunk): Promise<void> {
    const layout = this.#decoder.add(bytes);
    this.#next += 1;
    if (layout === undefined) return;
    if (typeof layout === 'string') throw new SnapshotRejectedError(layout);
    if (!isSame(layout.header.meta, this.meta))
      throw new SnapshotRejectedError('the header of the snapshot does not match the offer');
    await this.#files.remove();
    const { room } = this.#deps;
    // Records may fit, since they have no garbage.
    if ((await room?.hasRoom(layout.sizeBytes + room.budget.reserveBytes)) === false)
      throw new SnapshotRejectedError('the receiver lacks the disk space for the files');
    await this.#files.create();
    await layout.store(this.#files);
    this.#resume(layout, { next: this.#next, checked: 0, suspectsStart: 0, suspectsEnd: 0 });
  }

  #resume(layout: FileLayout, progress: StagedProgress): void {
    const { clock } = this.#deps;
    this.#begun = { layout, check: new FileCheck(layout.files, this.#files, clock, progress) };
    this.#next = progress.next;
    this.#progressDueAt = clock.monotonic() + progressMs;
  }

  get #isProgressOld(): boolean {
    return this.#deps.clock.monotonic() >= this.#progressDueAt;
  }

  async #storeProgress(check: FileCheck): Promise<void> {
    const { clock } = this.#deps;
    const startedAt = clock.monotonic();
    await this.#files.storeProgress({ next: this.#next, ...(await check.save()) });
    this.#progressDueAt =
      startedAt + Math.max(progressMs, (clock.monotonic() - startedAt) / progressShareMax);
  }

  async #store({ number, bytes }: SnapshotChunk, { layout, check }: Begun): Promise<void> {
    const slice = layout.sliceAt(number);
    if (number >= layout.chunkCount || bytes.length !== (slice?.length ?? 0))
      throw new SnapshotRejectedError(`chunk ${number} does not match the list of files`);
    const next = number + 1;
    const isProgressDue = number % chunksPerProgress === 0 || this.#isProgressOld;
    if (slice !== undefined) await this.#files.write(slice, bytes);
    const mustSync = slice !== undefined && (slice.isLast || isProgressDue);
    const syncing = mustSync ? this.#files.sync(slice.name) : Promise.resolve();
    const both = [syncing, check.advance(layout.filesBefore(next), checkedBytesPerChunk)];
    await Promise.allSettled(both);
    await Promise.all(both);
    this.#next = next;
    if (isProgressDue) await this.#storeProgress(check);
  }

  /** The sender repeats a refused chunk. `DiskRoom.retry` would report a shortage, which discards the spool. */
  async #requireRoom({ number, bytes }: SnapshotChunk, layout: FileLayout): Promise<void> {
    const { room, clock, logger } = this.#deps;
    const neededBytes = layout.sizeBytes - layout.bytesBefore(number);
    if (room === undefined || (await room.hasRoom(neededBytes))) return;
    if (clock.monotonic() - this.#warnedAt >= warningMs) {
      this.#warnedAt = clock.monotonic();
      logger.warn({ neededBytes }, 'the disk has no space for the rest of the snapshot');
    }
    if (!(await room.hasRoom(bytes.length)))
      throw new ChunkRefusedError("the receiver's disk is full");
  }

  /** Each step may be repeated after a crash. */
  async #stepToSeal(): Promise<void> {
    if (this.#begun?.layout.chunkCount !== this.#next)
      throw new SnapshotRejectedError(`the snapshot ${this.meta.id} ended before its last chunk`);
    const { layout, check } = this.#begun;
    if (this.#staged === undefined) {
      await check.advance(layout.files.length, Infinity);
      await this.#storeProgress(check);
      await this.#files.complete(layout.files.at(-1)?.name ?? '');
      this.#staged = await this.#deps.directory.stage(this.meta.id);
    } else if (check.suspects.start < check.suspects.end) {
      await check.suspects.requireBatchDead(hostOf(this.#staged.engine), this.#deps.clock);
      if (this.#isProgressOld) await this.#storeProgress(check);
    } else {
      await replaceLocalKeys(this.#staged.engine, layout);
      await this.#staged.seal();
      this.state = 'sealed';
    }
  }
}

async function openFiles(id: string, { directory, clock }: Deps): Promise<StagedFiles | undefined> {
  const path = await directory.stagingPath?.(id);
  return path === undefined
    ? undefined
    : new StagedFiles(path, { disk: directory.files.disk, clock });
}

function describe(layout: FileLayout, next: number): StagedSnapshot {
  const { id, last } = layout.header.meta;
  return {
    id,
    index: last.index,
    chunkCount: next,
    receivedBytes: layout.bytesBefore(next),
    totalBytes: layout.sizeBytes,
    isComplete: next === layout.chunkCount,
  };
}

/** Drops the sender's journal, markers and change log. Throws `CorruptionError` unless the state is the announced one. */
async function replaceLocalKeys(stored: Engine, { header, chunkCount }: FileLayout): Promise<void> {
  const engine = new CheckedEngine(stored, metaAppliedKey);
  const mark = textOfBytes(encodeCheckpointMark(header.mark));
  if (engine.format !== 'checked' || engine.get(metaAppliedKey) !== mark)
    throw new CorruptionError(`they do not hold the state at entry ${header.mark.index}`);
  const deletes: EngineWrite[] = [];
  for (const prefix of [journalPrefix, localPrefix])
    await forEachRecord(stored, prefix, (key) => {
      // The sizes hold for the checkpoint on any node, and spare this node a scan.
      if (!key.startsWith(sizesKey)) deletes.push({ kind: 'delete', key });
    });
  await dropChunks(stored);
  await engine.write([
    ...deletes,
    journalOfSnapshot(header.mark.index),
    putSnapshotMarker({ header, next: chunkCount, lastKey: '', totals: noTotals, stage: 'whole' }),
  ]);
}
