/** Receives at most one snapshot at a time. A newer offer supersedes the older, whose next call fails (S-10). */
import { defineError } from '../../base/errors.ts';
import type { SnapshotChunk, SnapshotMeta, SnapshotSink } from '../ports.ts';

export class SnapshotSupersededError extends defineError(
  'SnapshotSupersededError',
  'SNAPSHOT_SUPERSEDED',
) {}

/** One stream's handle on the snapshot being received. Calls must not overlap. */
export interface IncomingSnapshot {
  /** The next chunk number. */
  readonly next: number;
  /** Stages a chunk durably. Rejects with a `KvorumError` for a bad one. */
  write(chunk: SnapshotChunk): Promise<void>;
  /** Verifies and installs the complete snapshot. */
  finish(onProgress?: () => void): Promise<void>;
}

export type SnapshotReceivingDeps = {
  readonly receive: (meta: SnapshotMeta) => Promise<SnapshotSink>;
  /** May delay a chunk, and so slow the sender. */
  readonly beforeChunk?: () => Promise<void>;
  readonly install: (sink: SnapshotSink, meta: SnapshotMeta) => Promise<void>;
};

export class SnapshotReceiving {
  readonly #deps: SnapshotReceivingDeps;
  #current: { readonly meta: SnapshotMeta; readonly sink: SnapshotSink } | undefined;
  /** The number of the latest offer, the only one that may continue. */
  #offers = 0;
  #installCount = 0;
  /** The last queued call; never rejects. */
  #busy: Promise<unknown> = Promise.resolve();

  constructor(deps: SnapshotReceivingDeps) {
    this.#deps = deps;
  }

  /** Starts or resumes receiving `meta`. */
  async accept(meta: SnapshotMeta): Promise<IncomingSnapshot> {
    this.#offers += 1;
    const offer = this.#offers;
    const installCount = this.#installCount;
    const sink = await this.#serialize(offer, async () => {
      // Otherwise a sender whose stream broke during a long install would send everything again.
      if (installCount !== this.#installCount)
        throw new SnapshotSupersededError('a snapshot was installed since this offer');
      if (this.#current?.meta.id !== meta.id || this.#current.sink.isUsable === false) {
        this.#current = undefined;
        this.#current = { meta, sink: await this.#deps.receive(meta) };
      }
      return this.#current.sink;
    });
    return {
      get next() {
        return sink.next;
      },
      write: async (chunk) => {
        if (this.#deps.beforeChunk !== undefined) await this.#deps.beforeChunk();
        await this.#serialize(offer, async () => {
          try {
            await sink.write(chunk);
          } catch (error) {
            // The sink may be unusable (a full disk), so the next offer opens a new one.
            this.#current = undefined;
            throw error;
          }
        });
      },
      finish: async (onProgress) => {
        const verifyMore = sink.verifyMore?.bind(sink);
        if (verifyMore !== undefined)
          while (await this.#serialize(offer, verifyMore)) onProgress?.();
        await this.#serialize(offer, async () => {
          this.#current = undefined;
          await sink.finish();
          await this.#deps.install(sink, meta);
          this.#installCount += 1;
        });
      },
    };
  }

  /** Waits for the running call and rejects all further ones. */
  async stop(): Promise<void> {
    this.#offers += 1;
    await this.#busy;
  }

  /** Serializes calls, and rejects those of a superseded offer. */
  async #serialize<T>(offer: number, run: () => Promise<T>): Promise<T> {
    const mine = this.#busy.then(async () => {
      if (offer !== this.#offers) {
        throw new SnapshotSupersededError('a newer snapshot superseded this one');
      }
      return await run();
    });
    this.#busy = mine.catch(() => undefined);
    return await mine;
  }
}
