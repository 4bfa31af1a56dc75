/**
 * Sends snapshots, each on its own stream. The sender stays a few chunks ahead of what the receiver has made
 * durable, and limits its rate so that replication and clients are not starved (S-4).
 */
import type { LogIndex, NodeId, Term } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { KvorumError, reasonOf } from '../../base/errors.ts';
import { startTimeout } from '../../base/timeouts.ts';
import type {
  SnapshotOutcome,
  SnapshotSender,
  SnapshotSource,
  SnapshotTarget,
} from '../../raft/index.ts';
import { createHandshake } from './handshake.ts';
import type { Handshake, PeerIdentity } from './handshake.ts';
import { peerMethods } from './channel.ts';
import type { Dial, DialPeer, PeerStream } from './channel.ts';
import type { MembershipCodec } from './ports.ts';
import { decodeSnapshotResponse, encodeSnapshotRequest } from './codec/snapshot-codec.ts';
import type { SnapshotRequest } from './codec/snapshot-codec.ts';
import { SnapshotPace } from './snapshot-pace.ts';

export type SnapshotClientDeps = {
  readonly clock: Clock;
  readonly membershipCodec: MembershipCodec;
  /** Returns a member's peer address (host:port), or undefined for a non-member. */
  readonly addressOf: (peer: NodeId) => string | undefined;
  readonly dialPeer: DialPeer;
  /** Reports corruption found while reading the snapshot. */
  readonly onDamage?: (error: KvorumError) => void;
};

/** Unacknowledged chunks: 6 MiB of memory on each side, which sustains 20 MiB/s over a round trip of 300 ms. */
const chunksAheadMax = 12;
/** A chunk may wait for a slow link, for the log that shares the link, and for disk space. */
const responseTimeoutMs = 60_000;
/** Added after the last chunk, because the receiver is silent while it opens and syncs all files. */
const installMsPerChunk = 1;

export class SnapshotClient implements SnapshotSender {
  readonly #options: PeerIdentity;
  readonly #deps: SnapshotClientDeps;

  constructor(options: PeerIdentity, deps: SnapshotClientDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async send(
    to: SnapshotTarget,
    source: SnapshotSource,
    signal: AbortSignal,
  ): Promise<SnapshotOutcome> {
    const { clock, addressOf, dialPeer: dial } = this.#deps;
    const address = addressOf(to.peer);
    if (address === undefined) return { kind: 'failed', reason: `${to.peer} is not a member` };
    const handshake = createHandshake(this.#options, to.peer);
    const transfer = new SnapshotTransfer(
      { handshake, term: to.term, minIndex: to.minIndex, source },
      { ...this.#deps, dial: dial(address, peerMethods.snapshot, clock) },
    );
    return await transfer.run(signal);
  }
}

type Transfer = {
  /** Absent if the receiver opened the stream. */
  readonly handshake?: Handshake;
  readonly term: Term;
  readonly minIndex?: LogIndex | undefined;
  readonly source: SnapshotSource;
};

type TransferDeps = Pick<SnapshotClientDeps, 'clock' | 'membershipCodec' | 'onDamage'> & {
  readonly dial: Dial;
};

/** One attempt to send one snapshot to one peer. */
export class SnapshotTransfer {
  readonly #transfer: Transfer;
  readonly #deps: TransferDeps;
  #stream: PeerStream | undefined;
  #settle: ((outcome: SnapshotOutcome) => void) | undefined;
  #isEnded = false;
  /** The receiver has all chunks before this one. Undefined until its first response. */
  #wanted: number | undefined;
  #next = 0;
  #isSending = false;
  readonly #pace: SnapshotPace;
  #timeoutMs = responseTimeoutMs;
  #timeout: Timer | undefined;

  constructor(transfer: Transfer, deps: TransferDeps) {
    this.#transfer = transfer;
    this.#pace = new SnapshotPace(transfer.source);
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<SnapshotOutcome> {
    return await new Promise((resolve) => {
      this.#settle = resolve;
      signal.addEventListener('abort', () => {
        this.#fail('the transfer was cancelled');
      });
      if (signal.aborted) {
        this.#fail('the transfer was cancelled');
        return;
      }
      const { handshake, term, minIndex, source } = this.#transfer;
      this.#stream = this.#deps.dial({
        onMessage: (bytes) => {
          this.#receive(bytes);
        },
        onEnd: ({ reason }) => {
          this.#fail(reason);
        },
      });
      this.#resetTimeout();
      if (handshake !== undefined) this.#write({ kind: 'handshake', handshake });
      this.#write({ kind: 'offer', offer: { term, minIndex, meta: source.meta } });
    });
  }

  #receive(bytes: Uint8Array): void {
    if (this.#isEnded) return;
    this.#resetTimeout();
    try {
      const response = decodeSnapshotResponse(bytes);
      switch (response.kind) {
        case 'done':
          this.#end({ kind: 'installed' });
          return;
        case 'refused':
          this.#fail(`the peer refused the snapshot in term ${response.term}`);
          return;
        case 'rejected':
          this.#transfer.source.onRejected?.(response.reason);
          this.#fail(response.reason);
          return;
        case 'deferred':
          this.#end(response);
          return;
        case 'wanted':
          this.#onWanted(response.next);
      }
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      this.#fail(error.message);
    }
  }

  #onWanted(next: number): void {
    if (this.#wanted === undefined) this.#next = next;
    else if (next === this.#wanted) this.#transfer.source.onVerifying?.();
    this.#wanted = next;
    this.#pace.onAcknowledged(next - 1, this.#deps.clock.monotonic());
    if (!this.#isSending) void this.#sendChunks();
  }

  /** Sends until the window is full. The next acknowledgement calls it again. */
  async #sendChunks(): Promise<void> {
    const { clock } = this.#deps;
    const { source } = this.#transfer;
    this.#isSending = true;
    let dueAt: number = clock.monotonic();
    try {
      while (!this.#isEnded && this.#next < (this.#wanted ?? 0) + chunksAheadMax) {
        const readAt = clock.monotonic();
        const chunk = await source.read(this.#next);
        // oxlint-disable-next-line typescript/no-unnecessary-condition -- it may have ended during the read.
        if (this.#isEnded) return;
        if (chunk === undefined) this.#timeoutMs += this.#next * installMsPerChunk;
        // The peer cannot acknowledge what this node's disk has not delivered.
        this.#resetTimeout();
        if (chunk === undefined) {
          this.#write({ kind: 'end' });
          // Keeps later acknowledgements from sending `end` again.
          this.#next = Number.POSITIVE_INFINITY;
          return;
        }
        this.#write({ kind: 'chunk', chunk });
        this.#next += 1;
        dueAt += this.#pace.onSent(chunk.number, chunk.bytes.length, readAt, clock.monotonic());
        await this.#pauseUntil(dueAt);
      }
    } catch (error) {
      if (error instanceof KvorumError && error.code === 'CORRUPTION') this.#deps.onDamage?.(error);
      // A read may fail in any way after the transfer has ended, because its view is closed.
      if (!this.#isEnded && !(error instanceof KvorumError)) throw error;
      this.#fail(reasonOf(error));
    } finally {
      this.#isSending = false;
    }
  }

  async #pauseUntil(dueAt: number): Promise<void> {
    const { clock } = this.#deps;
    const pauseMs = dueAt - clock.monotonic();
    if (pauseMs < 1) return;
    await pause(clock, pauseMs);
  }

  #resetTimeout(): void {
    this.#timeout?.cancel();
    this.#timeout = startTimeout(this.#deps.clock, this.#timeoutMs, () => {
      // This node may still be linking its files.
      if (this.#isSending) this.#resetTimeout();
      else this.#fail('the peer does not respond');
    });
  }

  #write(request: SnapshotRequest): void {
    const bytes = encodeSnapshotRequest(request, this.#deps.membershipCodec.encode);
    this.#stream?.write(bytes, () => undefined);
  }

  #fail(reason: string): void {
    this.#end({ kind: 'failed', reason });
  }

  #end(outcome: SnapshotOutcome): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#timeout?.cancel();
    this.#stream?.close();
    this.#settle?.(outcome);
  }
}
