/**
 * Forwards client commands to the leader over one stream per peer. Commands are pipelined, and their outcomes arrive in
 * any order.
 *
 * An outcome is `refused` only if the command never left this process or the leader rejected it. It is `unknown` if the
 * stream ended between sending and the response. No command is sent twice.
 */
import { Backoff } from '../../base/backoff.ts';
import type { DatabaseNumber, NodeId } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { KvorumError } from '../../base/errors.ts';
import { FairShare } from '../../base/fair-share.ts';
import { InFlight } from '../../base/in-flight.ts';
import { startTimeout } from '../../base/timeouts.ts';
import { within } from '../../base/waits.ts';
import {
  decodeForwardAcceptance,
  decodeForwardOutcomes,
  encodeForwardCommands,
  encodeForwardHandshake,
} from './codec/forward-codec.ts';
import type { ForwardCommand, NumberedCommand } from './codec/forward-codec.ts';
import type { EntryId } from '../../raft/index.ts';
import { createHandshake } from './handshake.ts';
import type { PeerIdentity } from './handshake.ts';
import { peerMethods, takeBatch } from './channel.ts';
import type { Dial, DialPeer, PeerStream } from './channel.ts';
import type { PeerAddresses } from './transport.ts';

import type { ForwardOutcome } from '../../service/index.ts';

type ForwardStreamDeps = Pick<ForwardClientDeps, 'clock' | 'logger'> & { readonly dial: Dial };

export type ForwardClientDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly dialPeer: DialPeer;
  /** Returns the current address of a peer that may have moved. The default is the address from `setPeers`. */
  readonly addressOf?: (peer: NodeId) => string | undefined;
};

/** Per-peer limits on commands that await an outcome. Further commands fail with OVERLOADED. Databases share the bytes. */
const inFlightMax = 20_000;
const inFlightBytesMax = 32 * 1024 * 1024;
/** The longest that an unresponsive peer can delay a leadership transfer. */
const preconnectTimeoutMs = 100;
/** After a stream ends, commands are refused immediately for this long. It doubles with each attempt that fails. */
const cooldownMs = { first: 50, max: 400 };
/** Commands wait this long for a stream to open. They are then refused, so that their outcome is known; the attempt goes on. */
const queuedMsMax = 1000;
/** How often, and for how long, to redial a leader that may hold commands of unknown outcome. No write waits longer. */
const logEndPollMs = 500;
const logEndTimeoutMs = 300_000;
const writesInFlightMax = 4;

export class ForwardClient {
  readonly #options: PeerIdentity;
  readonly #deps: ForwardClientDeps;
  readonly #peers = new Map<NodeId, { address: string; readonly stream: ForwardStream }>();
  #isClosed = false;

  constructor(options: PeerIdentity, deps: ForwardClientDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Sets the peers and closes the streams to all other nodes. Streams connect on the first command or on `connectAll`.
   */
  setPeers(peers: PeerAddresses): void {
    if (this.#isClosed) return;
    for (const [id, { stream }] of this.#peers) {
      if (peers.has(id)) continue;
      this.#peers.delete(id);
      stream.close();
    }
    for (const [id, address] of peers) {
      const known = this.#peers.get(id);
      // An open stream continues; only the next one uses the new address.
      if (known !== undefined) known.address = address;
      else this.#peers.set(id, { address, stream: this.#makeStream(id) });
    }
  }

  #makeStream(peer: NodeId): ForwardStream {
    const { clock, logger, dialPeer: dial, addressOf } = this.#deps;
    const address = (): string => addressOf?.(peer) ?? this.#peers.get(peer)?.address ?? '';
    const handshake = encodeForwardHandshake(createHandshake(this.#options, peer));
    return new ForwardStream(handshake, {
      clock,
      logger: logger.child({ peer }),
      dial: (handlers) => dial(address(), peerMethods.forward, clock)(handlers),
    });
  }

  /**
   * Connects to all peers before a leadership transfer, so that this node's clients do not wait for a connection
   * afterwards. Resolves when every attempt has finished, or after `preconnectTimeoutMs`.
   */
  async connectAll(): Promise<void> {
    const attempts = Array.from(this.#peers.values(), async ({ stream }) => await stream.connect());
    await within(this.#deps.clock, preconnectTimeoutMs, Promise.all(attempts));
  }

  /** Never rejects. The command's bytes must not change until it resolves. */
  async send(leader: NodeId, command: ForwardCommand, database = 0): Promise<ForwardOutcome> {
    const peer = this.#peers.get(leader);
    if (peer === undefined) return refused('PEER_UNREACHABLE', `${leader} is not a peer`);
    return await peer.stream.send(command, database);
  }

  /** Resolves all pending commands. Idempotent. */
  close(): void {
    this.#isClosed = true;
    for (const { stream } of this.#peers.values()) stream.close();
  }
}

type Settle = (outcome: ForwardOutcome) => void;

type Sender = {
  readonly database: DatabaseNumber;
  readonly user: string | undefined;
  readonly settle: Settle;
};

type StreamState =
  | { readonly kind: 'idle' }
  | { readonly kind: 'connecting'; readonly stream: PeerStream; timeout: Timer }
  | { readonly kind: 'open'; readonly stream: PeerStream }
  | { readonly kind: 'cooldown'; readonly timer: Timer; readonly reason: string }
  | { readonly kind: 'closed' };

/** The stream to one peer. Exported for its tests. */
export class ForwardStream {
  readonly #handshake: Uint8Array;
  readonly #deps: ForwardStreamDeps;
  #state: StreamState = { kind: 'idle' };
  #attempt = 0;
  #nextId = 1;
  readonly #cooldown = new Backoff(cooldownMs);
  /** Commands that were definitely not sent. */
  #queued: (NumberedCommand & Sender)[] = [];
  /** Commands written to the current stream, by id. */
  readonly #sent = new InFlight<Sender & { readonly bytes: number }>();
  #bytes = new FairShare(inFlightBytesMax);
  #writesInFlight = 0;
  #flushing = false;
  /** Set while the leader may hold commands from a stream that has ended. */
  #resolveLogEnd: ((logEnd: EntryId | undefined) => void) | undefined;
  #pollTimer: Timer | undefined;
  #pollUntil = -Infinity;
  /** Callbacks to run when the connection attempt finishes. */
  readonly #whenConnected: (() => void)[] = [];

  constructor(handshake: Uint8Array, deps: ForwardStreamDeps) {
    this.#handshake = handshake;
    this.#deps = deps;
  }

  async send(
    { term, command, user, rivalry }: ForwardCommand,
    database = 0,
  ): Promise<ForwardOutcome> {
    if (this.#state.kind === 'closed') return refused('PEER_UNREACHABLE', 'this node is stopping');
    if (this.#state.kind === 'cooldown') return refused('PEER_UNREACHABLE', this.#state.reason);
    const full =
      this.#queued.length + this.#sent.size >= inFlightMax ||
      !this.#bytes.hasRoom(database, command.length, user);
    if (full) return refused('OVERLOADED', 'too many commands are waiting for the leader');
    return await new Promise((settle) => {
      this.#queued.push({ id: this.#nextId, term, command, database, user, rivalry, settle });
      this.#nextId += 1;
      this.#bytes.add(database, command.length, user);
      if (this.#state.kind === 'idle') this.#connect();
      else this.#flushSoon();
    });
  }

  /** Connects if idle. Resolves when the attempt succeeds or fails. */
  async connect(): Promise<void> {
    if (this.#state.kind === 'idle') this.#connect();
    if (this.#state.kind !== 'connecting') return;
    await new Promise<void>((resolve) => {
      this.#whenConnected.push(resolve);
    });
  }

  close(): void {
    const state = this.#state;
    if (state.kind === 'cooldown') state.timer.cancel();
    if (state.kind === 'connecting') state.timeout.cancel();
    if (state.kind === 'connecting' || state.kind === 'open') state.stream.close();
    this.#state = { kind: 'closed' };
    this.#attempt += 1;
    this.#settleAll('this node is stopping');
    this.#stopPolling();
  }

  /** Batches the commands of one event-loop turn. */
  #flushSoon(): void {
    if (this.#flushing || this.#state.kind !== 'open') return;
    this.#flushing = true;
    this.#deps.clock.soon(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  #flush(): void {
    while (
      this.#state.kind === 'open' &&
      this.#queued.length > 0 &&
      this.#writesInFlight < writesInFlightMax
    ) {
      const batch = this.#takeBatch();
      const attempt = this.#attempt;
      this.#writesInFlight += 1;
      this.#state.stream.write(encodeForwardCommands(batch), () => {
        if (attempt !== this.#attempt) return;
        this.#writesInFlight -= 1;
        this.#flush();
      });
    }
  }

  /** Dequeues a batch, whose commands count as sent from now on. */
  #takeBatch(): readonly NumberedCommand[] {
    const batch = takeBatch(this.#queued, ({ command }) => command.length);
    for (const { id, command, database, user, settle } of batch) {
      this.#sent.set(id, { bytes: command.length, database, user, settle });
    }
    return batch;
  }

  #connect(): void {
    this.#attempt += 1;
    this.#writesInFlight = 0;
    const attempt = this.#attempt;
    const stream = this.#deps.dial({
      onMessage: (bytes) => {
        if (attempt === this.#attempt) this.#received(bytes);
      },
      onEnd: ({ kind, reason }) => {
        if (attempt !== this.#attempt) return;
        // A handshake rejection is permanent.
        if (kind === 'refused') this.#stopPolling();
        this.#ended(reason);
      },
    });
    this.#state = { kind: 'connecting', stream, timeout: this.#refuseQueuedLater() };
    stream.write(this.#handshake, () => undefined);
  }

  #refuseQueuedLater(): Timer {
    return startTimeout(this.#deps.clock, queuedMsMax, () => {
      if (this.#state.kind !== 'connecting') return;
      this.#state.timeout = this.#refuseQueuedLater();
      this.#settleAll('no response in time');
    });
  }

  #received(bytes: Uint8Array): void {
    if (this.#state.kind !== 'connecting' && this.#state.kind !== 'open') return;
    try {
      if (this.#state.kind === 'connecting') {
        this.#resolveLogEnd?.(decodeForwardAcceptance(bytes));
        this.#resolveLogEnd = undefined;
        this.#state.timeout.cancel();
        this.#state = { kind: 'open', stream: this.#state.stream };
        this.#cooldown.reset();
        for (const resolve of this.#whenConnected.splice(0)) resolve();
        this.#flush();
        return;
      }
      for (const { id, outcome } of decodeForwardOutcomes(bytes)) {
        const open = this.#sent.get(id);
        if (open === undefined) continue;
        this.#sent.delete(id);
        this.#bytes.add(open.database, -open.bytes, open.user);
        open.settle(outcome);
      }
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      this.#state.stream.close();
      this.#ended(error.message);
    }
  }

  #ended(reason: string): void {
    if (this.#state.kind === 'connecting') this.#state.timeout.cancel();
    this.#attempt += 1;
    this.#state = {
      kind: 'cooldown',
      reason,
      timer: this.#deps.clock.after(this.#cooldown.next(), () => {
        this.#state = { kind: 'idle' };
      }),
    };
    this.#deps.logger.debug({ reason }, 'the stream to the leader ended');
    this.#settleAll(reason);
  }

  #settleAll(reason: string): void {
    for (const resolve of this.#whenConnected.splice(0)) resolve();
    const queued = this.#queued;
    const sent = this.#sent.values();
    this.#queued = [];
    this.#sent.clear();
    this.#bytes = new FairShare(inFlightBytesMax);
    for (const { settle } of queued) settle(refused('PEER_UNREACHABLE', reason));
    if (sent.length === 0) return;
    const logEnd = new Promise<EntryId | undefined>((resolve) => {
      this.#resolveLogEnd = resolve;
    });
    for (const { settle } of sent) settle({ kind: 'unknown', logEnd });
    this.#pollUntil = this.#deps.clock.monotonic() + logEndTimeoutMs;
    this.#pollLogEndLater();
  }

  #stopPolling(): void {
    this.#pollTimer?.cancel();
    this.#pollTimer = undefined;
    this.#resolveLogEnd?.(undefined);
    this.#resolveLogEnd = undefined;
  }

  /** Redials even if no command is queued, because the leader reports the end of its log only when a stream opens. */
  #pollLogEndLater(): void {
    this.#pollTimer ??= this.#deps.clock.after(logEndPollMs, () => {
      this.#pollTimer = undefined;
      if (this.#resolveLogEnd === undefined) return;
      if (this.#deps.clock.monotonic() >= this.#pollUntil) {
        this.#stopPolling();
        return;
      }
      if (this.#state.kind === 'idle') this.#connect();
      this.#pollLogEndLater();
    });
  }
}

function refused(code: string, message: string): ForwardOutcome {
  return { kind: 'refused', code, message };
}
