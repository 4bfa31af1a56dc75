/** What the receivers of both forms of a snapshot share. */
import { encodeMembership } from '../../../raft/index.ts';
import type { SnapshotChunk, SnapshotMeta, SnapshotSink } from '../../../raft/index.ts';
import type { DiskRoom } from '../../space/disk-room.ts';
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

/** How much of a snapshot has arrived. Of records that an earlier process left, only the id is known. */
export type StagedSnapshot = {
  readonly id: string;
  readonly index?: number;
  readonly chunkCount?: number;
  readonly receivedBytes: number;
  /** Only a snapshot of files announces its size. */
  readonly totalBytes?: number;
  /** The last chunk has arrived. */
  readonly isComplete: boolean;
  /** The install will follow without the sender. */
  readonly isVerifying?: boolean;
};

export abstract class StagingSink implements SnapshotSink {
  readonly meta: SnapshotMeta;
  protected state: 'open' | 'sealed' | 'installed' | 'discarded' | 'failed' = 'open';
  /** The operations that have ended. */
  stepCount = 0;
  #begunCount = 0;
  #busy: Promise<unknown> = Promise.resolve();

  protected constructor(meta: SnapshotMeta) {
    this.meta = meta;
  }

  abstract get next(): number;
  abstract get staged(): StagedSnapshot;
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

  get isInstalling(): boolean {
    return this.state === 'installed';
  }

  /** A sealed snapshot counts too, because the node is about to install it. */
  get isBusy(): boolean {
    return this.stepCount < this.#begunCount || this.state === 'sealed';
  }

  /** Serializes operations, since a newer snapshot may discard this one during a write. */
  protected async run(work: () => Promise<void> | void): Promise<void> {
    const before = this.#busy;
    this.#begunCount += 1;
    const running = (async () => {
      await before;
      try {
        await work();
      } finally {
        this.stepCount += 1;
      }
    })();
    this.#busy = running.catch(() => undefined);
    await running;
  }

  protected assertOpen(): void {
    if (this.state === 'open') return;
    throw new SnapshotRejectedError(`the snapshot ${this.meta.id} is ${this.state}`);
  }

  /** Returns why the chunk cannot be staged, if so. */
  protected findFault(chunk: SnapshotChunk): string | undefined {
    if (chunk.number !== this.next)
      return `received chunk ${chunk.number}, expected chunk ${this.next}`;
    const isIntact = chunk.bytes.length <= chunkBytesMax && isChunkIntact(this.meta.id, chunk);
    return isIntact ? undefined : `chunk ${chunk.number} is damaged or too large`;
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
