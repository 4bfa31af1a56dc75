/** Reference model of uploaded blobs. It keeps the bytes of every blob that a commit stored, for late readers. */
import { featureVersions, inlineBlob, uploadedBlob } from '../../../../api/model/index.ts';
import type {
  AtomicCommand,
  BlobCommand,
  BlobOutcome,
  Command,
} from '../../../../storage/index.ts';
import { textOf } from './model-key.ts';
import type { At } from './queue-model.ts';

type Upload = { readonly database: number; readonly chunks: Map<number, string>; usedAt: number };

type Stored = {
  readonly chunks: readonly string[];
  /** The log time at which its key was overwritten, deleted or expired. */
  releasedAt: number | undefined;
};

export class BlobModel {
  readonly #uploads = new Map<number, Upload>();
  readonly #stored = new Map<number, Stored>();
  /** The inline blobs that must go in the entry that writes their key. */
  readonly #small = new Set<number>();
  #version = 0;

  /** The chunks of each blob that a key holds. */
  get owned(): readonly (readonly string[])[] {
    return [...this.#stored.values()]
      .filter(({ releasedAt }) => releasedAt === undefined)
      .map(({ chunks }) => chunks);
  }

  /** Applies the next entry. Returns the expected outcome and blob if it is a client's blob command. */
  apply(
    command: Command | undefined,
    at: At,
    isLive: (database: number) => boolean,
  ): string | undefined {
    if (command?.kind === 'raiseClusterVersion' && command.term === at.term)
      this.#version = Math.max(this.#version, command.version);
    if (command?.kind === 'removeBlobs' && command.term === at.term) {
      for (const blob of command.blobs) {
        const { usedAt = Infinity } = this.#uploads.get(blob) ?? {};
        if (usedAt + uploadedBlob.idleMs <= at.now) this.#uploads.delete(blob);
      }
    }
    const isClients =
      command?.kind === 'beginBlob' ||
      command?.kind === 'writeBlob' ||
      command?.kind === 'abortBlob';
    if (!isClients) return undefined;
    const blob = command.kind === 'beginBlob' ? (at.stamp ?? at.index) : command.blob;
    return `${isLive(command.database) ? this.#execute(command, blob, at.now) : 'notFound'} ${blob}`;
  }

  /**
   * Returns the commit that an inline blob stands for: that of an upload with the id `blob`. No other commit of the
   * workload has a chunk key.
   */
  asUpload(command: AtomicCommand, blob: number, now: number): AtomicCommand {
    const [header, ...rest] = command.mutations;
    const hasChunks = rest.some(({ key }) => textOf(key).includes(inlineBlob.chunkPart));
    if (header?.kind !== 'set' || !hasChunks) return command;
    const chunks = rest.flatMap((each) => (each.kind === 'set' ? [textOf(each.value.bytes)] : []));
    this.#uploads.set(blob, {
      database: command.database,
      chunks: new Map(chunks.entries()),
      usedAt: now,
    });
    if (this.#version >= featureVersions.smallBlobs) this.#small.add(blob);
    const { key, expiry } = header;
    const bytes = chunks.join('').length;
    return {
      ...command,
      mutations: [{ kind: 'setBlob', key, blob, bytes, ...(expiry && { expiry }) }],
    };
  }

  /** Returns the size of an upload that has no gap. */
  sizeOfUpload(database: number, blob: number): number | undefined {
    const upload = this.#uploads.get(blob);
    return upload?.database === database ? inOrder(upload)?.join('').length : undefined;
  }

  /** A commit gives `blob` to a key. Does nothing if the key already has it. */
  store(blob: number): void {
    const upload = this.#uploads.get(blob);
    if (upload === undefined) return;
    this.#uploads.delete(blob);
    this.#stored.set(blob, { chunks: inOrder(upload) ?? [], releasedAt: undefined });
  }

  release(blob: number, now: number): void {
    const stored = this.#stored.get(blob);
    if (stored !== undefined) stored.releasedAt ??= now;
  }

  /** Returns the bytes of a blob that a commit stored, as latin1 text. */
  contentOf(blob: number): string | undefined {
    return this.#stored.get(blob)?.chunks.join('');
  }

  /** Returns a small blob that has outlived its key, as the leader's sweep shows. */
  findLingering(command: Command | undefined): number | undefined {
    if (command?.kind !== 'removeBlobs') return undefined;
    return command.blobs.find((blob) => this.#small.has(blob));
  }

  /** True if the grace period of a stored blob is over at log time `now`. */
  mayBeGone(blob: number, now: number): boolean {
    return (this.#stored.get(blob)?.releasedAt ?? Infinity) + uploadedBlob.graceMs <= now;
  }

  #execute(command: BlobCommand, blob: number, now: number): BlobOutcome {
    const { database } = command;
    if (command.kind === 'beginBlob') {
      this.#uploads.set(blob, { database, chunks: new Map(), usedAt: now });
    }
    const upload = this.#uploads.get(blob);
    if (upload?.database !== database) return 'notFound';
    if (command.kind === 'abortBlob') this.#uploads.delete(blob);
    if (command.kind === 'writeBlob' && command.data.length > 0) {
      const data = textOf(command.data);
      if ((upload.chunks.get(command.chunk) ?? data) !== data) return 'chunkDiffers';
      upload.chunks.set(command.chunk, data);
    }
    upload.usedAt = now;
    return 'done';
  }
}

/** Returns undefined if a chunk is missing. */
function inOrder({ chunks }: Upload): readonly string[] | undefined {
  const found = Array.from({ length: chunks.size }, (_, chunk) => chunks.get(chunk));
  return found.every((data) => data !== undefined) ? found : undefined;
}
