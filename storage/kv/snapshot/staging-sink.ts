/** What the receivers of both forms of a snapshot share. */
import { encodeMembership } from '../../../raft/index.ts';
import type { SnapshotChunk, SnapshotMeta, SnapshotSink } from '../../../raft/index.ts';
import type { DiskRoom } from '../../disk-room.ts';
import type { EngineDirectory, StagedEngine } from '../../engine/engine-directory.ts';
import { SnapshotRejectedError } from '../../errors.ts';
import type { CheckpointMark } from '../memtable/checkpoint-mark.ts';
import { isChunkIntact, isSnapshotId } from './snapshot-format.ts';

/** Several times the usual chunk plus the largest record. */
export const chunkBytesMax = 4 * 1024 * 1024;

export type SinkDeps = {
  readonly directory: EngineDirectory;
  readonly room?: DiskRoom | undefined;
  /** Switches the state machine to a staged engine that holds the state at `mark`. */
  readonly install: (staged: StagedEngine, mark: CheckpointMark) => Promise<void>;
};

export abstract class StagingSink implements SnapshotSink {
  readonly meta: SnapshotMeta;
  protected state: 'open' | 'sealed' | 'installed' | 'discarded' | 'failed' = 'open';
  #busy: Promise<unknown> = Promise.resolve();

  protected constructor(meta: SnapshotMeta) {
    this.meta = meta;
  }

  abstract get next(): number;
  abstract write(chunk: SnapshotChunk): Promise<void>;
  abstract finish(): Promise<void>;
  abstract install(): Promise<void>;
  abstract discard(): Promise<void>;
  /** Waits for pending work and accepts no more. Staged data is kept for the next start. */
  abstract stop(): Promise<void>;

  /** False once it is installed, discarded or failed. */
  get isUsable(): boolean {
    return this.state === 'open' || this.state === 'sealed';
  }

  /** Serializes operations, since a newer snapshot may discard this one during a write. */
  protected async run(work: () => Promise<void> | void): Promise<void> {
    const before = this.#busy;
    const running = (async () => {
      await before;
      await work();
    })();
    this.#busy = running.catch(() => undefined);
    await running;
  }

  protected assertOpen(): void {
    if (this.state === 'open') return;
    throw new SnapshotRejectedError(`the snapshot ${this.meta.id} is ${this.state}`);
  }

  protected requireExpected(chunk: SnapshotChunk): void {
    if (chunk.number !== this.next) {
      throw new SnapshotRejectedError(
        `received chunk ${chunk.number}, expected chunk ${this.next}`,
      );
    }
    if (chunk.bytes.length > chunkBytesMax || !isChunkIntact(this.meta.id, chunk)) {
      throw new SnapshotRejectedError(`chunk ${chunk.number} is damaged or too large`);
    }
  }
}

export function requireSnapshotId({ id }: SnapshotMeta): void {
  if (!isSnapshotId(id)) throw new SnapshotRejectedError('the snapshot has an invalid id');
}

export function isSame(a: SnapshotMeta, b: SnapshotMeta): boolean {
  return serializeMeta(a) === serializeMeta(b);
}

/** Serializes the metadata for comparison. */
function serializeMeta({ id, last, membership }: SnapshotMeta): string {
  const members = new TextDecoder().decode(encodeMembership(membership.membership));
  return [id, last.index, last.term, membership.index, members].join('\n');
}
