/**
 * Fetches a snapshot from a member that need not lead (S-5, S-13). Once the member has made its offer, the stream carries
 * the same messages as one that the leader opens, so `SnapshotSession` does the receiving.
 */
import type { LogIndex, NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import { startTimeout } from '../../base/timeouts.ts';
import { PeerProtocolError } from '../../api/index.ts';
import { peerMethods } from './channel.ts';
import type { DialPeer, PeerStream } from './channel.ts';
import {
  decodeFetchReply,
  decodeSnapshotResponse,
  encodeFetchRequest,
} from './codec/snapshot-codec.ts';
import { createHandshake } from './handshake.ts';
import type { PeerIdentity } from './handshake.ts';
import type { MembershipCodec } from './ports.ts';
import { SnapshotSession } from './snapshot-service.ts';
import type { OfferSnapshot } from './snapshot-service.ts';

/** The member may first wait a moment for the entries that it lacks. */
const offerTimeoutMs = 5000;
/** Long, because the member verifies its tables before it sends the last chunk. */
const chunkTimeoutMs = 60_000;
/** Messages that wait to be handled; more than the sender's window. */
const waitingMax = 128;

export type FetchRequest = {
  readonly from: NodeId;
  readonly address: string;
  /** The snapshot must include this entry. */
  readonly minIndex: LogIndex;
  /** Asks for the rest of this snapshot, and for no other. */
  readonly id?: string;
  readonly signal: AbortSignal;
};

export type FetchOutcome =
  /** This node installed the snapshot, or no longer needs it. */
  | { readonly kind: 'installed' }
  /** The member is sending to others. */
  | { readonly kind: 'busy' }
  /** The member has no state that it may send, none that is new enough, or not the requested snapshot. */
  | { readonly kind: 'unable' }
  /** `isStalled`: the member responded, and then nothing arrived for a long time. */
  | { readonly kind: 'failed'; readonly reason: string; readonly isStalled?: true };

export type FetchDeps = {
  readonly self: PeerIdentity;
  readonly clock: Clock;
  readonly dialPeer: DialPeer;
  readonly membershipCodec: MembershipCodec;
  readonly offerSnapshot: OfferSnapshot;
};

/** Rejects only because of a bug. */
export async function fetchSnapshot(request: FetchRequest, deps: FetchDeps): Promise<FetchOutcome> {
  const { signal } = request;
  const cancelled = { kind: 'failed', reason: 'the transfer was cancelled' } as const;
  if (signal.aborted) return cancelled;
  const fetch = new Fetch(request, deps);
  const cancel = (): void => fetch.end(cancelled);
  signal.addEventListener('abort', cancel);
  try {
    return await fetch.run();
  } finally {
    signal.removeEventListener('abort', cancel);
    fetch.end(cancelled);
  }
}

class Fetch {
  readonly #deps: FetchDeps;
  readonly #stream: PeerStream;
  readonly #session: SnapshotSession;
  readonly #waiting: Uint8Array[] = [];
  readonly #id: string;
  #isInstalled = false;
  #lastMessageAt = Infinity;
  #wake: (() => void) | undefined;
  #outcome: FetchOutcome | undefined;

  constructor({ from, address, minIndex, id = '' }: FetchRequest, deps: FetchDeps) {
    const { self, clock, dialPeer, offerSnapshot } = deps;
    this.#deps = deps;
    this.#id = id;
    this.#session = new SnapshotSession(from, {
      offerSnapshot,
      write: (bytes) => this.#respond(bytes),
      end: ({ message }) => this.#fail(message),
    });
    const dial = dialPeer(address, peerMethods.fetchSnapshot, clock);
    this.#stream = dial({
      onMessage: (bytes) => {
        this.#lastMessageAt = clock.monotonic();
        if (this.#waiting.push(bytes) > waitingMax) this.#fail('the member sends too fast');
        this.#wake?.();
      },
      onEnd: ({ reason }) => this.#fail(reason),
    });
    const handshake = createHandshake(self, from);
    this.#stream.write(encodeFetchRequest({ handshake, minIndex, id }), () => undefined);
  }

  /** Handles the member's messages one at a time. */
  async run(): Promise<FetchOutcome> {
    for (let timeoutMs = offerTimeoutMs; this.#outcome === undefined; timeoutMs = chunkTimeoutMs) {
      const bytes = this.#waiting.shift();
      await (bytes === undefined ? this.#waitForMessage(timeoutMs) : this.#handle(bytes));
    }
    return this.#outcome;
  }

  /** The first outcome counts. */
  end(outcome: FetchOutcome): void {
    this.#outcome ??= this.#isInstalled ? { kind: 'installed' } : outcome;
    this.#stream.close();
    this.#wake?.();
  }

  async #waitForMessage(timeoutMs: number): Promise<void> {
    const timer = startTimeout(this.#deps.clock, timeoutMs, () => {
      this.#fail('the member does not respond');
    });
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    timer.cancel();
  }

  async #handle(bytes: Uint8Array): Promise<void> {
    try {
      const reply = decodeFetchReply(bytes, this.#deps.membershipCodec.decode);
      if (reply.kind === 'handshake') throw new PeerProtocolError('received a handshake');
      if (reply.kind === 'declined') this.end({ kind: reply.isBusy ? 'busy' : 'unable' });
      // A released member ignores the id.
      else if (reply.kind === 'offer' && this.#id !== '' && reply.offer.meta.id !== this.#id)
        this.end({ kind: 'unable' });
      else await this.#session.receive(reply);
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      this.#fail(error.message);
    }
  }

  /** After `done` the member ends the stream, and drops its snapshot. */
  #respond(bytes: Uint8Array): void {
    const { kind } = decodeSnapshotResponse(bytes);
    this.#isInstalled ||= kind === 'done';
    if (kind !== 'refused') this.#stream.write(bytes, () => undefined);
    else if (this.#id === '') this.end({ kind: 'unable' });
    else this.#fail('this node cannot accept the snapshot now');
  }

  #fail(reason: string): void {
    // The member's own timeout may end the stream first.
    const isStalled = this.#deps.clock.monotonic() - this.#lastMessageAt >= chunkTimeoutMs / 2;
    this.end({ kind: 'failed', reason, ...(isStalled && { isStalled }) });
  }
}
