/**
 * An outgoing Exchange stream to one peer, with its send queue. The link reconnects indefinitely. It never resends a
 * message, because the Raft core tolerates any loss (C-5).
 *
 *     idle --start--> connecting --accepted--> open
 *                      ^   |                     |
 *                      |   +--- end, timeout ----+
 *                      |                         v
 *                      +------- timer ------ backing-off        any --close--> closed
 *
 * Two lanes, because a large append must not delay a heartbeat:
 * - `control` (votes, heartbeats, read indexes) keeps its queue while it reconnects. A heartbeat, or its
 *   response, replaces the queued one; a full queue drops its oldest message.
 * - `bulk` (appends and their responses) queues nothing while disconnected, and a full queue drops the new message.
 *   `onLost` reports each such episode once, so that the core probes the peer again.
 */
import type { NodeId } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import type { Envelope, RaftMessage } from '../../raft/index.ts';
import { takeBatch, isRefusedAs } from './channel.ts';
import type { Dial, PeerStream, StreamEnd } from './channel.ts';
import { encodeExchangeMessages } from './codec/raft-codec.ts';

export type Lane = 'control' | 'bulk';

export type QueueBounds = { readonly messagesMax: number; readonly bytesMax: number };

export type PeerLinkOptions = {
  readonly peer: NodeId;
  readonly lane: Lane;
  /** The encoded handshake that opens every stream. */
  readonly handshake: Uint8Array;
  readonly bounds: QueueBounds;
};

export type PeerLinkDeps = {
  readonly dial: Dial;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Reports that enqueued messages may have been lost. */
  readonly onLost: () => void;
};

/**
 * The delay before attempt n is drawn from the upper half of `min(first * 2^n, max)`. It stays short, to find a peer that
 * returns. Attempts at a slow peer become rare anyway, as their timeout grows (`stream-timeouts.ts`).
 */
const backoffFirstMs = 50;
const backoffMaxMs = 500;
/** A refusal by the intended peer persists until an operator changes the configuration, so it is retried slowly. */
const refusedRetryMs = 5000;
/** While this many writes are still buffered, further messages accumulate in the queue. */
const writesInFlightMax = 4;

type LinkState =
  | { readonly kind: 'idle' }
  | { readonly kind: 'connecting'; readonly stream: PeerStream }
  | { readonly kind: 'open'; readonly stream: PeerStream }
  | { readonly kind: 'backing-off'; readonly timer: Timer }
  | { readonly kind: 'closed' };

export class PeerLink {
  readonly #options: PeerLinkOptions;
  readonly #deps: PeerLinkDeps;
  #state: LinkState = { kind: 'idle' };
  #queue: Envelope[] = [];
  #queueBytes = 0;
  #writesInFlight = 0;
  /** Failed attempts since the stream was last open. */
  #failures = 0;
  /** Distinguishes callbacks of the current stream from those of earlier ones. */
  #attempt = 0;
  #reportedFull = false;
  #loggedRefusal: string | undefined;

  constructor(options: PeerLinkOptions, deps: PeerLinkDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  get kind(): LinkState['kind'] {
    return this.#state.kind;
  }

  start(): void {
    if (this.#state.kind === 'idle') this.#connect();
  }

  /** Ends a backoff, except the first: two nodes whose streams keep breaking must not redial each other in a loop. */
  retryNow(): void {
    if (this.#state.kind !== 'backing-off' || this.#failures <= 1) return;
    this.#state.timer.cancel();
    this.#connect();
  }

  /** Queues a message for the next `flush`. Never blocks or throws, but may drop messages. */
  enqueue(envelope: Envelope): void {
    if (this.#options.lane === 'bulk') this.#enqueueBulk(envelope);
    else this.#enqueueControl(envelope);
  }

  /** Sends queued messages, up to `writesInFlightMax` batches. */
  flush(): void {
    while (
      this.#state.kind === 'open' &&
      this.#queue.length > 0 &&
      this.#writesInFlight < writesInFlightMax
    ) {
      const attempt = this.#attempt;
      this.#writesInFlight += 1;
      this.#state.stream.write(encodeExchangeMessages(this.#takeBatch()), () => {
        if (attempt !== this.#attempt) return;
        this.#writesInFlight -= 1;
        this.flush();
      });
    }
  }

  close(): void {
    const state = this.#state;
    this.#state = { kind: 'closed' };
    this.#attempt += 1;
    this.#dropQueue();
    if (state.kind === 'connecting' || state.kind === 'open') state.stream.close();
    if (state.kind === 'backing-off') state.timer.cancel();
  }

  #enqueueBulk(envelope: Envelope): void {
    // The loss of the stream was already reported; the core's next probe detects the reconnection.
    if (this.#state.kind !== 'open') return;
    const bytes = messageBytes(envelope.message);
    const { messagesMax, bytesMax } = this.#options.bounds;
    if (this.#queue.length >= messagesMax || this.#queueBytes + bytes > bytesMax) {
      if (!this.#reportedFull) this.#deps.onLost();
      this.#reportedFull = true;
      return;
    }
    this.#queue.push(envelope);
    this.#queueBytes += bytes;
  }

  #enqueueControl(envelope: Envelope): void {
    if (this.#state.kind === 'closed') return;
    const { kind } = envelope.message;
    if (kind === 'heartbeat' || kind === 'heartbeatResponse') {
      this.#queue = this.#queue.filter((queued) => queued.message.kind !== kind);
    }
    if (this.#queue.length >= this.#options.bounds.messagesMax) this.#queue.shift();
    this.#queue.push(envelope);
  }

  #takeBatch(): readonly Envelope[] {
    const batch = takeBatch(this.#queue, ({ message }) => messageBytes(message));
    if (this.#queue.length === 0) this.#queueBytes = 0;
    else for (const { message } of batch) this.#queueBytes -= messageBytes(message);
    this.#reportedFull = false;
    return batch;
  }

  #connect(): void {
    this.#attempt += 1;
    const attempt = this.#attempt;
    this.#writesInFlight = 0;
    const stream = this.#deps.dial({
      onMessage: () => {
        if (attempt === this.#attempt) this.#accepted();
      },
      onEnd: (end) => {
        if (attempt === this.#attempt) this.#ended(end);
      },
    });
    this.#state = { kind: 'connecting', stream };
    stream.write(this.#options.handshake, () => undefined);
  }

  /** The peer's only message on this stream acknowledges the handshake. */
  #accepted(): void {
    if (this.#state.kind !== 'connecting') return;
    this.#state = { kind: 'open', stream: this.#state.stream };
    this.#failures = 0;
    this.#loggedRefusal = undefined;
    this.#deps.logger.info({}, 'connected to peer');
    this.flush();
  }

  #ended(end: StreamEnd): void {
    const state = this.#state;
    if (state.kind !== 'connecting' && state.kind !== 'open') return;
    this.#attempt += 1;
    const isLasting = end.kind === 'refused' && !isRefusedAs(end, 'MISDIRECTED');
    const delayMs = isLasting ? refusedRetryMs : this.#nextBackoffMs();
    this.#state = {
      kind: 'backing-off',
      timer: this.#deps.clock.after(delayMs, () => this.#connect()),
    };
    this.#log(end, state.kind === 'open');
    if (this.#options.lane === 'bulk') {
      this.#dropQueue();
      if (state.kind === 'open') this.#deps.onLost();
    }
  }

  #nextBackoffMs(): number {
    const ceilingMs = Math.min(backoffMaxMs, backoffFirstMs * 2 ** Math.min(this.#failures, 10));
    this.#failures += 1;
    return ceilingMs * (0.5 + this.#deps.random.next() / 2);
  }

  /** Logs a repeated refusal once, every lost connection, and the first of a series of failed attempts. */
  #log({ kind, reason }: StreamEnd, wasOpen: boolean): void {
    if (kind === 'refused') {
      if (this.#loggedRefusal !== reason) {
        this.#deps.logger.error({ reason }, 'peer refuses to talk to this node');
      }
      this.#loggedRefusal = reason;
    } else if (wasOpen) {
      this.#deps.logger.warn({ reason }, 'lost the connection to peer');
    } else if (this.#failures === 1) {
      this.#deps.logger.warn({ reason }, 'cannot reach peer yet');
    }
  }

  #dropQueue(): void {
    this.#queue = [];
    this.#queueBytes = 0;
    this.#reportedFull = false;
  }
}

/** Estimates the encoded size, for the queue and batch limits. */
function messageBytes(message: RaftMessage): number {
  const overhead = 64;
  if (message.kind !== 'append' && message.kind !== 'spool') return overhead;
  return message.entries.reduce((sum, entry) => sum + entry.command.length + overhead, overhead);
}
