/**
 * Sends snapshots as the engine's files, from hard links that keep one checkpoint while the engine moves on (S-16). The
 * receiver verifies them, so a busy leader only copies bytes.
 *
 * After any failure of this form, snapshots are sent as records for a while. Those need no links, leave out garbage,
 * and find and repair damage here.
 */
import { featureVersions } from '../../../../api/model/index.ts';
import type { LogIndex } from '../../../../base/brand.ts';
import type { Clock } from '../../../../base/clock.ts';
import { KvorumError } from '../../../../base/errors.ts';
import type { Logger } from '../../../../base/logger.ts';
import type { SnapshotChunk, SnapshotMeta, SnapshotSource } from '../../../../raft/index.ts';
import type { DiskRoom } from '../../../disk-room.ts';
import type { EngineDirectory, LinkedDirectory } from '../../../engine/engine-directory.ts';
import { CorruptionError, ViewEndedError } from '../../../errors.ts';
import type { AppliedState } from '../../applied-state.ts';
import { decodeCheckpointMark } from '../../memtable/checkpoint-mark.ts';
import { bytesOfText, metaAppliedKey } from '../../model/keyspace.ts';
import { sealChunk } from '../snapshot-format.ts';
import { chunkBytesMax } from '../staging-sink.ts';
import { FileLayout } from './file-layout.ts';

const fallbackMs = 10 * 60_000;
/** Beyond this, the live records arrive sooner than the files. */
const garbageShareMax = 3 / 4;

type Deps = {
  readonly directory: EngineDirectory;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly room?: DiskRoom | undefined;
};

type Linked = { readonly links: LinkedDirectory; readonly layout: FileLayout };

export class FileSources {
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
    if (engine.linkFiles === undefined || engine.tables === undefined) return undefined;
    if (state.clusterVersion < featureVersions.fileSnapshots || state.engine.format !== 'checked')
      return undefined;
    // On a full disk the checkpoint would wait.
    if (room?.isWaiting === true || room?.budget.pressure === 'full') return undefined;
    if (clock.monotonic() < this.#fallbackEndsAt) return undefined;
    const bytes = engine.tables().reduce((sum, it) => sum + it.sizeBytes, engine.valueBytes ?? 0);
    return (engine.deadValueBytes ?? 0) > garbageShareMax * bytes ? undefined : bytes;
  }

  /** After `writing`, the engine must be at `meta.last`, and stay there until `whenLinked` resolves. */
  open(meta: SnapshotMeta, state: AppliedState, writing?: Promise<void>): SnapshotSource {
    const { directory, clock, logger } = this.#deps;
    const source: FileSource = new FileSource(meta, {
      clock,
      lastApplied: () => state.applied.index,
      link: async () => {
        await writing;
        const mark = decodeCheckpointMark(bytesOfText(state.engine.get(metaAppliedKey) ?? ''));
        const isDue = !source.hasEnded && mark.index === meta.last.index;
        const links = isDue ? await directory.linkFiles?.(meta.id) : undefined;
        return links && { links, layout: new FileLayout({ meta, mark }, links.files) };
      },
      onFailed: (reason) => {
        this.#fallbackEndsAt = clock.monotonic() + fallbackMs;
        logger.warn({ snapshot: meta.id, reason }, 'sending snapshots as records for ten minutes');
      },
      onRemoved: () => void this.#sources.delete(source),
    });
    this.#sources.add(source);
    return source;
  }

  /** Waits for the sources that are open now. */
  async whenLinked(): Promise<void> {
    await Promise.all([...this.#sources].map(async ({ linked }) => await linked));
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#sources].map(async (source) => await source.remove()));
  }
}

type SourceDeps = {
  readonly clock: Clock;
  readonly lastApplied: () => LogIndex;
  readonly link: () => Promise<Linked | undefined>;
  readonly onFailed: (reason: string) => void;
  readonly onRemoved: () => void;
};

class FileSource implements SnapshotSource {
  readonly meta: SnapshotMeta;
  readonly lastApplied: () => LogIndex;
  readonly linked: Promise<Linked | undefined>;
  readonly #deps: SourceDeps;
  #removing: Promise<void> | undefined;

  constructor(meta: SnapshotMeta, deps: SourceDeps) {
    this.meta = meta;
    this.#deps = deps;
    this.lastApplied = deps.lastApplied;
    this.linked = deps.link().catch((error: unknown) => this.#fail(error));
  }

  get hasEnded(): boolean {
    return this.#removing !== undefined;
  }

  async read(number: number): Promise<SnapshotChunk | undefined> {
    const linked = await this.linked;
    // On a busy node a turn is long, and so the pace drops.
    await new Promise<void>((resolve) => this.#deps.clock.soon(resolve));
    try {
      if (linked !== undefined && !this.hasEnded) {
        if (number >= linked.layout.chunkCount) return undefined;
        return sealChunk(this.meta.id, number, readChunk(linked, number));
      }
    } catch (error) {
      this.#fail(error);
    }
    this.close();
    throw new ViewEndedError(`the snapshot ${this.meta.id} was closed`);
  }

  onRejected(reason: string): void {
    this.#deps.onFailed(reason);
    this.close();
  }

  close(): void {
    void this.remove();
  }

  async remove(): Promise<void> {
    this.#removing ??= this.linked.then(async (linked) => {
      await linked?.links.remove();
      this.#deps.onRemoved();
    });
    await this.#removing;
  }

  #fail(error: unknown): undefined {
    if (!(error instanceof KvorumError)) throw error;
    this.onRejected(error.message);
  }
}

function readChunk({ links, layout }: Linked, number: number): Uint8Array {
  if (number === 0) {
    const header = layout.encode();
    if (header.length <= chunkBytesMax) return header;
    throw new ViewEndedError('the state has too many files for one header');
  }
  const slice = layout.sliceAt(number);
  if (slice === undefined) return new Uint8Array();
  const bytes = links.read(slice.name, slice.position, slice.length);
  if (bytes?.length === slice.length) return bytes;
  throw new CorruptionError(`the file ${slice.name} of the state is missing or short`);
}
