/**
 * Sends snapshots as the engine's files, from hard links that keep one checkpoint while the engine moves on (S-16). The
 * receiver verifies them, so a busy leader only copies bytes. With their header beside them, the links outlive a restart (S-5).
 *
 * After any failure of this form, snapshots are sent as records for a while. Those need no links, leave out garbage,
 * and find and repair damage here.
 */
import type { LogIndex } from '../../../../base/brand.ts';
import type { Clock } from '../../../../base/clock.ts';
import { KvorumError } from '../../../../base/errors.ts';
import type { Logger } from '../../../../base/logger.ts';
import type { SnapshotChunk, SnapshotMeta, SnapshotSource } from '../../../../raft/index.ts';
import type { DiskRoom } from '../../../space/disk-room.ts';
import type { EngineDirectory, LinkedDirectory } from '../../../engine/engine-directory.ts';
import { StagedFiles } from '../../../engine/staged-files.ts';
import { CorruptionError, ViewEndedError } from '../../../errors.ts';
import type { AppliedState } from '../../applied-state.ts';
import { decodeCheckpointMark } from '../../memtable/checkpoint-mark.ts';
import { bytesOfText, metaAppliedKey } from '../../model/keyspace.ts';
import { sealChunk } from '../snapshot-format.ts';
import { chunkBytesMax } from '../staging-sink.ts';
import { FileLayout, filesPerHeader } from './file-layout.ts';
import { oldVersions } from '../../model/old-versions.ts';

const fallbackMs = 10 * 60_000;
/** Beyond this, the live records arrive sooner than the files. */
const garbageShareMax = 3 / 4;

type Deps = {
  readonly directory: EngineDirectory;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly room?: DiskRoom | undefined;
};

type Linked = {
  readonly links: LinkedDirectory;
  readonly files: StagedFiles;
  readonly layout: FileLayout;
};

export class FileSources {
  /** Those that the previous process left. */
  readonly kept: SnapshotSource[] = [];
  readonly #deps: Deps;
  /** Until their links are removed. */
  readonly #sources = new Set<FileSource>();
  #fallbackEndsAt = -Infinity;

  constructor(deps: Deps) {
    this.#deps = deps;
    // Links keep the space of replaced files.
    deps.room?.onShortage(() => void this.closeAll());
  }

  get isEmpty(): boolean {
    return this.#sources.size === 0;
  }

  /** Returns the approximate size of the files, or undefined if records must be sent. */
  sizeOf(state: AppliedState): number | undefined {
    const { directory, clock, room } = this.#deps;
    const { engine } = directory;
    if (engine.linkFiles === undefined || engine.tableBytes === undefined) return undefined;
    if (state.clusterVersion < oldVersions.fileSnapshots || state.engine.format !== 'checked')
      return undefined;
    // On a full disk the checkpoint would wait.
    if (room?.isWaiting === true || room?.budget.pressure === 'full') return undefined;
    if (clock.monotonic() < this.#fallbackEndsAt) return undefined;
    const bytes = engine.tableBytes + (engine.valueBytes ?? 0);
    return (engine.deadValueBytes ?? 0) > garbageShareMax * bytes ? undefined : bytes;
  }

  /** After `writing`, the engine must be at `meta.last`, and stay there until `whenPinned` resolves. */
  open(meta: SnapshotMeta, state: AppliedState, writing?: Promise<void>): SnapshotSource {
    const { directory, clock, logger } = this.#deps;
    const source: FileSource = this.#add(meta, state, {
      isKept: false,
      link: async (onPinned) => {
        await writing;
        const mark = decodeCheckpointMark(bytesOfText(state.engine.get(metaAppliedKey) ?? ''));
        const isDue = !source.hasEnded && mark.index === meta.last.index;
        const links = isDue ? await directory.linkFiles?.(meta.id, onPinned) : undefined;
        if (links === undefined) return undefined;
        const isDivided = state.clusterVersion >= oldVersions.dividedFileLists;
        const headerCount = isDivided ? Math.ceil(links.files.length / filesPerHeader) : 1;
        const layout = new FileLayout({ meta, mark }, links.files, headerCount);
        return { links, files: this.#filesOf(links), layout };
      },
      onFailed: (reason) => {
        this.#fallbackEndsAt = clock.monotonic() + fallbackMs;
        logger.warn({ snapshot: meta.id, reason }, 'sending snapshots as records for ten minutes');
      },
    });
    return source;
  }

  /** Finds the snapshots that the previous process kept. Removes them unless `maySend`. */
  async findKept(state: AppliedState, maySend: boolean): Promise<void> {
    const { directory, logger } = this.#deps;
    for (const links of directory.keptLinks ?? []) {
      const files = this.#filesOf(links);
      const layout = maySend ? await FileLayout.load(files) : undefined;
      if (layout === undefined || layout.header.mark.index > state.applied.index) {
        await links.remove();
        continue;
      }
      const meta = { ...layout.header.meta, isFiles: true };
      const source = this.#add(meta, state, {
        isKept: true,
        link: async () => await Promise.resolve({ links, files, layout }),
        // A loss of power may have cut a file short, which says nothing about new links.
        onFailed: (reason) => logger.info({ snapshot: meta.id, reason }, 'dropped a kept snapshot'),
      });
      this.kept.push(source);
    }
  }

  /** Waits for the sources that are open now. */
  async whenPinned(): Promise<void> {
    await Promise.all([...this.#sources].map(async ({ pinned }) => await pinned));
  }

  /** Like `closeAll`, but leaves the kept snapshots on disk. */
  async stop(): Promise<void> {
    await Promise.all([...this.#sources].map(async (source) => await source.stop()));
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#sources].map(async (source) => await source.remove()));
  }

  #add(
    meta: SnapshotMeta,
    state: AppliedState,
    deps: Pick<SourceDeps, 'isKept' | 'link' | 'onFailed'>,
  ): FileSource {
    const source: FileSource = new FileSource(meta, {
      lastApplied: () => state.applied.index,
      onRemoved: () => void this.#sources.delete(source),
      ...deps,
    });
    this.#sources.add(source);
    return source;
  }

  #filesOf({ path }: LinkedDirectory): StagedFiles {
    const { directory, clock } = this.#deps;
    return new StagedFiles(path, { disk: directory.files.disk, clock });
  }
}

type SourceDeps = {
  readonly isKept: boolean;
  readonly lastApplied: () => LogIndex;
  readonly link: (onPinned: () => void) => Promise<Linked | undefined>;
  readonly onFailed: (reason: string) => void;
  readonly onRemoved: () => void;
};

class FileSource implements SnapshotSource {
  readonly meta: SnapshotMeta;
  readonly lastApplied: () => LogIndex;
  /** Resolves when the engine may be written again. */
  readonly pinned: Promise<void>;
  readonly #linked: Promise<Linked | undefined>;
  readonly #deps: SourceDeps;
  #keeping: Promise<void> | undefined;
  #removing: Promise<void> | undefined;

  constructor(meta: SnapshotMeta, deps: SourceDeps) {
    this.meta = meta;
    this.#deps = deps;
    this.lastApplied = deps.lastApplied;
    if (deps.isKept) this.#keeping = Promise.resolve();
    const { promise, resolve: onPinned } = Promise.withResolvers<void>();
    this.pinned = promise;
    this.#linked = deps
      .link(onPinned)
      .catch((error: unknown) => this.#fail(error))
      .finally(onPinned);
  }

  get hasEnded(): boolean {
    return this.#removing !== undefined;
  }

  async read(number: number): Promise<SnapshotChunk | undefined> {
    const linked = await this.#linked;
    try {
      if (linked !== undefined && !this.hasEnded) {
        if (number >= linked.layout.chunkCount) return undefined;
        return sealChunk(this.meta.id, number, await readChunk(linked, number));
      }
    } catch (error) {
      // The links may have been removed during the read.
      if (!this.hasEnded) this.#fail(error);
    }
    this.close();
    throw new ViewEndedError(`the snapshot ${this.meta.id} was closed`);
  }

  keep(): void {
    if (this.hasEnded) return;
    this.#keeping ??= this.#linked
      .then(async (linked) => await linked?.layout.store(linked.files))
      .catch((error: unknown) => {
        // The transfer goes on, and a start removes links without a whole header.
        if (!(error instanceof KvorumError)) throw error;
      });
  }

  async stop(): Promise<void> {
    this.#removing ??= this.#keeping;
    await this.remove();
  }

  onRejected(reason: string): void {
    this.#deps.onFailed(reason);
    this.close();
  }

  close(): void {
    void this.remove();
  }

  async remove(): Promise<void> {
    this.#removing ??= this.#linked.then(async (linked) => {
      await linked?.links.remove();
      // The header may have waited for that space, and have been written meanwhile.
      await this.#keeping?.then(linked?.links.remove);
      this.#deps.onRemoved();
    });
    await this.#removing;
  }

  #fail(error: unknown): undefined {
    if (!(error instanceof KvorumError)) throw error;
    this.onRejected(error.message);
  }
}

async function readChunk({ files, layout }: Linked, number: number): Promise<Uint8Array> {
  if (number < layout.headerCount) {
    const header = layout.encode(number);
    if (header.length <= chunkBytesMax) return header;
    throw new ViewEndedError('the state has too many files for one header');
  }
  const slice = layout.sliceAt(number);
  if (slice === undefined) return new Uint8Array();
  const bytes = await files.fetch(slice.name, slice.position, slice.length);
  if (bytes.length === slice.length) return bytes;
  throw new CorruptionError(`the file ${slice.name} of the state is missing or short`);
}
