/**
 * Sends this node's state to replicas that fetch it (S-13), and the rest of a snapshot to any member (S-5). No transfer is
 * queued: a replica that finds this node busy asks another, which may be one that has caught up meanwhile.
 */
import type { LogIndex, NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { logLines } from '../../base/pinned-messages.ts';
import { PeerProtocolError, PeerUnreachableError } from '../../api/index.ts';
import type { Resumer, SharedState } from '../../raft/index.ts';
import type { Dial, StreamHandlers } from './channel.ts';
import { encodeFetchDeclined } from './codec/snapshot-codec.ts';
import type { MembershipCodec, SharedSnapshot, StreamSink } from './ports.ts';
import { SnapshotTransfer } from './snapshot-client.ts';

const sharingMax = 2;
/** A former leader may also have begun four transfers of its own. */
const resumingMax = sharingMax + 4;

export type SnapshotSharingDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly membershipCodec: MembershipCodec;
  /** Resolves once `index` is applied, or after a short wait. Never rejects. */
  readonly awaitApplied: (index: LogIndex) => Promise<void>;
  /** See `RaftNode.shareSnapshot`. */
  readonly open: (minIndex: LogIndex, resumer?: Resumer) => SharedState | undefined;
  readonly onFatal: (error: unknown) => void;
};

type Request = {
  readonly peer: NodeId;
  readonly minIndex: LogIndex;
  readonly id: string | undefined;
  readonly dial: Dial;
  readonly decline: () => void;
  readonly signal: AbortSignal;
};

export class SnapshotSharing {
  readonly #deps: SnapshotSharingDeps;
  readonly #running = new Set<AbortController>();

  constructor(deps: SnapshotSharingDeps) {
    this.#deps = deps;
  }

  /** Serves one accepted FetchSnapshot stream. */
  share(peer: NodeId, minIndex: LogIndex, sink: StreamSink, id?: string): SharedSnapshot {
    const controller = new AbortController();
    let handlers: StreamHandlers | undefined;
    const dial: Dial = (given) => {
      handlers = given;
      return {
        write: (bytes, onWritten) => {
          sink.write(bytes);
          onWritten();
        },
        close: () => sink.end(new PeerUnreachableError('the member has ended the transfer')),
      };
    };
    if (this.#running.size >= (id ? resumingMax : sharingMax))
      sink.write(encodeFetchDeclined(true));
    else {
      this.#running.add(controller);
      const decline = (): void => sink.write(encodeFetchDeclined(false));
      this.#send({ peer, minIndex, id, dial, decline, signal: controller.signal }).then(
        () => this.#running.delete(controller),
        this.#deps.onFatal,
      );
    }
    return {
      receive: (bytes) => {
        if (handlers === undefined) throw new PeerProtocolError('no snapshot was offered');
        handlers.onMessage(bytes);
      },
      close: () => controller.abort(),
    };
  }

  /** Cancels the running transfers. */
  stop(): void {
    for (const controller of this.#running) controller.abort();
  }

  async #send({ peer, minIndex, id, dial, decline, signal }: Request): Promise<void> {
    const { clock, logger, membershipCodec, awaitApplied, open, onFatal } = this.#deps;
    if (!id) await awaitApplied(minIndex);
    const resumer = id === undefined ? undefined : { peer, id };
    const shared = signal.aborted ? undefined : open(minIndex, resumer);
    if (shared === undefined) {
      decline();
      return;
    }
    const { id: snapshot, last } = shared.source.meta;
    logger.info({ peer, snapshot, index: last.index }, logLines.sendingSnapshot);
    const deps = { clock, membershipCodec, dial, onDamage: onFatal };
    // The receiver logs the outcome.
    const { kind } = await new SnapshotTransfer(shared, deps).run(signal);
    if (shared.end === undefined) shared.source.close();
    else shared.end(kind);
  }
}
