/**
 * Receives a snapshot: offers it to the Raft node, stages its chunks, and acknowledges each once it is durable. The
 * stream is paused while a message is being handled, except for chunks of files.
 */
import type { NodeId } from '../../base/brand.ts';
import { KvorumError } from '../../base/errors.ts';
import type { IncomingSnapshot, SnapshotOfferResult } from '../../raft/index.ts';
import { PeerProtocolError } from '../../api/index.ts';
import { encodeSnapshotResponse } from './codec/snapshot-codec.ts';
import type { SnapshotOffer, SnapshotRequest, SnapshotResponse } from './codec/snapshot-codec.ts';

/** More than the sender's window. */
const queuedMax = 16;

type Request = Exclude<SnapshotRequest, { readonly kind: 'handshake' }>;

/** Asks the Raft node whether it wants the snapshot. */
export type OfferSnapshot = (
  offer: SnapshotOffer & { readonly from: NodeId },
) => Promise<SnapshotOfferResult>;

export type SnapshotSessionDeps = {
  readonly offerSnapshot: OfferSnapshot;
  readonly write: (bytes: Uint8Array) => void;
  readonly end: (error: KvorumError) => void;
};

/** One accepted InstallSnapshot stream. */
export class SnapshotSession {
  readonly #from: NodeId;
  readonly #deps: SnapshotSessionDeps;
  #snapshot: IncomingSnapshot | undefined;
  #isFiles = false;
  #lastQueued: Promise<void> = Promise.resolve();
  #queuedCount = 0;

  constructor(from: NodeId, deps: SnapshotSessionDeps) {
    this.#from = from;
    this.#deps = deps;
  }

  /** Like `receive`, but returns undefined if the caller may read on. A paused stream copies its backlog for each message. */
  enqueue(request: Request): Promise<void> | undefined {
    if (!this.#isFiles) return this.receive(request);
    // The stream may reuse its buffer.
    const kept =
      request.kind === 'chunk'
        ? { ...request, chunk: { ...request.chunk, bytes: Buffer.from(request.chunk.bytes) } }
        : request;
    this.#queuedCount += 1;
    this.#lastQueued = this.#lastQueued.then(async () => {
      await this.receive(kept);
      this.#queuedCount -= 1;
    });
    return this.#queuedCount < queuedMax ? undefined : this.#lastQueued;
  }

  /** The caller must not read on until this resolves. A `KvorumError` ends the stream instead of rejecting. */
  async receive(request: Request): Promise<void> {
    try {
      this.#deps.write(encodeSnapshotResponse(await this.#handle(request)));
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      if (this.#isFiles && error.code === 'SNAPSHOT_REJECTED')
        this.#deps.write(encodeSnapshotResponse({ kind: 'rejected', reason: error.message }));
      else this.#deps.end(error);
    }
  }

  async #handle(request: Request): Promise<SnapshotResponse> {
    if (request.kind === 'offer') return await this.#onOffer(request.offer);
    const snapshot = this.#snapshot;
    if (snapshot === undefined)
      throw new PeerProtocolError('received snapshot data before the offer');
    if (request.kind === 'end') {
      // Repeating the last acknowledgement shows the sender that the verification advances.
      const wanted = encodeSnapshotResponse({ kind: 'wanted', next: snapshot.next });
      await snapshot.finish(() => this.#deps.write(wanted));
      return { kind: 'done' };
    }
    await snapshot.write(request.chunk);
    return { kind: 'wanted', next: snapshot.next };
  }

  async #onOffer(offer: SnapshotOffer): Promise<SnapshotResponse> {
    if (this.#snapshot !== undefined) throw new PeerProtocolError('received a second offer');
    this.#isFiles = offer.meta.isFiles === true;
    const result = await this.#deps.offerSnapshot({ from: this.#from, ...offer });
    switch (result.kind) {
      case 'held':
        return { kind: 'done' };
      case 'refused':
      case 'deferred':
        return result;
      case 'wanted':
        this.#snapshot = result.snapshot;
        return { kind: 'wanted', next: result.snapshot.next };
    }
  }
}
