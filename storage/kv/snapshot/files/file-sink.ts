/**
 * Receives a snapshot of files into a staging directory. PROGRESS, which is never ahead of the synced bytes, lets the
 * transfer resume after a crash (S-5). LevelDB opens the files only after all were read back and verified, because its
 * compactions would give damage new block checksums (S-16).
 */
import type { Clock } from '../../../../base/clock.ts';
import { invariant } from '../../../../base/invariant.ts';
import type { SnapshotChunk, SnapshotMeta } from '../../../../raft/index.ts';
import type { StagedEngine } from '../../../engine/engine-directory.ts';
import type { Engine, EngineWrite } from '../../../engine/engine.ts';
import { StagedFiles } from '../../../engine/staged-files.ts';
import { CorruptionError, SnapshotRejectedError } from '../../../errors.ts';
import { dropChunks } from '../../changes/change-chunks.ts';
import { CheckedEngine } from '../../checked-engine.ts';
import { journalOfSnapshot } from '../../memtable/apply-journal.ts';
import { encodeCheckpointMark } from '../../memtable/checkpoint-mark.ts';
import { journalPrefix, localPrefix, metaAppliedKey, textOfBytes } from '../../model/keyspace.ts';
import { forEachRecord } from '../../read/engine-scan.ts';
import { noTotals } from '../snapshot-format.ts';
import { putSnapshotMarker } from '../snapshot-marker.ts';
import { isSame, requireSnapshotId, StagingSink } from '../staging-sink.ts';
import type { SinkDeps } from '../staging-sink.ts';
import { FileCheck } from './file-check.ts';
import { checkedBytesPerChunk, FileLayout } from './file-layout.ts';

/** After a crash, up to 16 MiB are sent again. */
const chunksPerProgress = 32;

type Deps = SinkDeps & { readonly clock: Clock };
type Begun = { readonly layout: FileLayout; readonly check: FileCheck };

export class FileSnapshotSink extends StagingSink {
  readonly #deps: Deps;
  readonly #files: StagedFiles;
  /** Undefined until the header arrives. */
  #begun: Begun | undefined;
  #next = 0;
  #staged: StagedEngine | undefined;

  /** Starts receiving, or resumes after a crash. */
  static async open(meta: SnapshotMeta, deps: Deps): Promise<FileSnapshotSink> {
    requireSnapshotId(meta);
    const path = await deps.directory.stagingPath?.(meta.id);
    if (path === undefined) throw new SnapshotRejectedError('this node cannot receive files');
    const files = new StagedFiles(path, { disk: deps.directory.files.disk, clock: deps.clock });
    const sink = new FileSnapshotSink(meta, files, deps);
    const progress = await files.findProgress();
    const layout = progress && FileLayout.decode(progress.header);
    if (progress !== undefined && typeof layout === 'object' && isSame(layout.header.meta, meta))
      sink.#resume(layout, progress.next);
    return sink;
  }

  private constructor(meta: SnapshotMeta, files: StagedFiles, deps: Deps) {
    super(meta);
    this.#files = files;
    this.#deps = deps;
  }

  get next(): number {
    return this.#next;
  }

  async write(chunk: SnapshotChunk): Promise<void> {
    await this.run(async () => {
      this.assertOpen();
      this.requireExpected(chunk);
      const begun = this.#begun;
      await this.#orDiscard(begun === undefined ? this.#begin(chunk) : this.#store(chunk, begun));
    });
  }

  async finish(): Promise<void> {
    await this.run(async () => {
      if (this.state === 'sealed') return;
      this.assertOpen();
      await this.#orDiscard(this.#seal());
      this.state = 'sealed';
    });
  }

  async install(): Promise<void> {
    await this.run(async () => {
      const [staged, begun] = [this.#staged, this.#begun];
      invariant(
        this.state === 'sealed' && staged !== undefined && begun !== undefined,
        () => `cannot install a snapshot that is ${this.state}`,
      );
      this.state = 'installed';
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
    const layout = FileLayout.decode(bytes);
    if (typeof layout === 'string') throw new SnapshotRejectedError(layout);
    if (!isSame(layout.header.meta, this.meta))
      throw new SnapshotRejectedError('the header of the snapshot does not match the offer');
    await this.#files.remove();
    await this.#requireRoom(layout.sizeBytes + (this.#deps.room?.budget.reserveBytes ?? 0));
    await this.#files.begin(bytes);
    this.#resume(layout, 1);
  }

  #resume(layout: FileLayout, next: number): void {
    this.#begun = { layout, check: new FileCheck(layout.files, this.#files, this.#deps.clock) };
    this.#next = next;
  }

  async #store({ number, bytes }: SnapshotChunk, { layout, check }: Begun): Promise<void> {
    const slice = layout.sliceAt(number);
    if (number >= layout.chunkCount || bytes.length !== (slice?.length ?? 0))
      throw new SnapshotRejectedError(`chunk ${number} does not match the list of files`);
    await this.#requireRoom(bytes.length);
    const next = number + 1;
    const isProgressDue = number % chunksPerProgress === 0;
    if (slice !== undefined) await this.#files.write(slice, bytes);
    const syncing = (async () => {
      if (slice !== undefined && (slice.isLast || isProgressDue))
        await this.#files.sync(slice.name);
      if (isProgressDue) await this.#files.storeProgress(next);
    })();
    const both = [syncing, check.advance(layout.filesBefore(next), checkedBytesPerChunk)];
    await Promise.allSettled(both);
    await Promise.all(both);
    this.#next = next;
  }

  /** Does not wait: records may fit, since they have no garbage. */
  async #requireRoom(bytes: number): Promise<void> {
    if ((await this.#deps.room?.hasRoom(bytes)) === false)
      throw new SnapshotRejectedError('the receiver lacks the disk space for the files');
  }

  async #seal(): Promise<void> {
    if (this.#begun?.layout.chunkCount !== this.#next)
      throw new SnapshotRejectedError(`the snapshot ${this.meta.id} ended before its last chunk`);
    const { layout, check } = this.#begun;
    await check.advance(layout.files.length, Infinity);
    await this.#files.complete(layout.files.at(-1)?.name ?? '');
    this.#staged = await this.#deps.directory.stage(this.meta.id);
    await check.requireSuspectsDead(this.#staged.engine);
    await replaceLocalKeys(this.#staged.engine, layout);
    await this.#staged.seal();
  }
}

/** Drops the sender's journal, markers and change log. Throws `CorruptionError` unless the state is the announced one. */
async function replaceLocalKeys(stored: Engine, { header, chunkCount }: FileLayout): Promise<void> {
  const engine = new CheckedEngine(stored, metaAppliedKey);
  const mark = textOfBytes(encodeCheckpointMark(header.mark));
  if (engine.format !== 'checked' || engine.get(metaAppliedKey) !== mark)
    throw new CorruptionError(`they do not hold the state at entry ${header.mark.index}`);
  const deletes: EngineWrite[] = [];
  for (const prefix of [journalPrefix, localPrefix])
    await forEachRecord(stored, prefix, (key) => deletes.push({ kind: 'delete', key }));
  await dropChunks(stored);
  await engine.write([
    ...deletes,
    journalOfSnapshot(header.mark.index),
    putSnapshotMarker({ header, next: chunkCount, lastKey: '', totals: noTotals, stage: 'whole' }),
  ]);
}
