/**
 * gRPC client for the peer port of another node, with opaque payloads. Each stream and each unary call has its own
 * connection, which closes with it. This layer never reconnects, so the caller's backoff is the only one.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { KvorumError, reasonOf, type ErrorReason } from '../../base/errors.ts';
import { GrowingTimeouts, startTimeout } from '../../base/timeouts.ts';
import type { CallEnd, Connection, RequestStream } from '../../net/index.ts';
import { PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { decodeFailureDetail } from '../../api/wire/index.ts';

/** The largest peer message: a maximum-size append plus framing. */
export const peerMessageBytesMax = 4 * 1024 * 1024 + 64 * 1024;

const okCode = 0;
const refusedCode: number = grpcCodes.FAILED_PRECONDITION;

/**
 * How long a stream waits for TCP to connect. It never grows: such an attempt costs the peer nothing, and a longer one
 * would notice a healed partition late, because TCP repeats its SYN after 1 s and then ever more rarely.
 */
const reachTimeoutMs = 2000;

/** Returns the least time that a peer gets to respond. A delay that Raft tolerates must not break a connection. */
export function responseTimeoutMsOf(electionTimeoutMs: number): number {
  return Math.max(2000, 2 * electionTimeoutMs);
}

export const peerMethods = {
  hello: '/kvorum.raft.v1.Peer/Hello',
  adopt: '/kvorum.raft.v1.Peer/Adopt',
  join: '/kvorum.raft.v1.Peer/Join',
  exchange: '/kvorum.raft.v1.Peer/Exchange',
  forward: '/kvorum.raft.v1.Peer/Forward',
  snapshot: '/kvorum.raft.v1.Peer/InstallSnapshot',
  dispatch: '/kvorum.raft.v1.Peer/Dispatch',
  probe: '/kvorum.raft.v1.Peer/Probe',
  fetchSnapshot: '/kvorum.raft.v1.Peer/FetchSnapshot',
  fetchRecord: '/kvorum.raft.v1.Peer/FetchRecord',
  replica: '/kvorum.raft.v1.Peer/Replica',
  groups: '/kvorum.raft.v1.Peer/Groups',
  relay: '/kvorum.raft.v1.Peer/Relay',
  lineage: '/kvorum.raft.v1.Peer/Lineage',
  supersede: '/kvorum.raft.v1.Peer/Supersede',
  resetAdmin: '/kvorum.raft.v1.Peer/ResetAdmin',
  tokenFiles: '/kvorum.raft.v1.Peer/TokenFiles',
} as const;

/** Why a stream ended. `refused`: the peer rejected it deliberately, so a prompt retry is useless. */
export type StreamEnd = {
  readonly kind: 'refused' | 'lost';
  /** For people. */
  readonly reason: string;
  /** The typed reason of a refused handshake. */
  readonly refusal?: string | undefined;
};

export function isRefusedAs(end: StreamEnd, wanted: ErrorReason): boolean {
  return end.kind === 'refused' && end.refusal === wanted;
}

export type StreamHandlers = {
  readonly onMessage: (bytes: Uint8Array) => void;
  /** Called at most once, and never after `close`. */
  readonly onEnd: (end: StreamEnd) => void;
  /** A step of connecting, of at most two round trips, is complete. */
  readonly onSetupStep?: () => void;
  /** `checkAlive` ends the stream if nothing has arrived since its previous call, and otherwise sends a ping. */
  readonly onConnected?: (checkAlive: () => void) => void;
};

/** A bidirectional stream. */
export interface PeerStream {
  /** Never throws. Calls `onWritten` if and when the bytes have left this process's buffers. */
  write(bytes: Uint8Array, onWritten: () => void): void;
  /** Drops the connection immediately. Idempotent. */
  close(): void;
}

/** Opens a stream to one peer; returns before it is connected. `stream-timeouts.ts` adds its timeouts. */
export type Dial = (handlers: StreamHandlers) => PeerStream;

/** Returns a `Dial` for one method of the peer at `address` (host:port). */
export type DialPeer = (address: string, method: string, clock: Clock) => Dial;

/**
 * Makes a unary call. Throws `PeerRefusedError` if the peer rejects it deliberately, and `PeerUnreachableError` if the
 * call fails otherwise or times out.
 */
export type CallPeer = (request: PeerCall, clock: Clock) => Promise<Uint8Array>;

type PeerCall = {
  readonly address: string;
  readonly method: string;
  readonly bytes: Uint8Array;
  /** The longest wait for progress. It grows while the peer accepts such calls and is too slow for them. */
  readonly timeoutMs: number;
  /** `timeoutMs` limits the whole call instead. */
  readonly isDeadline?: boolean;
};

/** Carries all of a node's outgoing peer traffic. `dialer.ts` provides the real one, and the simulator its own. */
export type PeerDialer = { readonly dialPeer: DialPeer; readonly callPeer: CallPeer };

/** Rejects with a `KvorumError` if it cannot connect. */
type Connect = (address: string, attempt: ConnectAttempt) => Promise<Connection>;

export type ConnectAttempt = {
  readonly signal: AbortSignal;
  /** Called when TCP connects, when TLS does, and as in `ConnectionOptions`. */
  readonly onProgress: () => void;
};

export function dialerOver(connect: Connect): PeerDialer {
  let timeouts: GrowingTimeouts | undefined;
  return {
    dialPeer: (address, method, clock) => (handlers) =>
      new DialedStream({ address, method, handlers }, { clock, connect }),
    callPeer: async (request, clock) => {
      timeouts ??= new GrowingTimeouts(clock);
      return await callPeer(request, { clock, connect, timeouts });
    },
  };
}

/** A stream that opens and owns its connection. */
class DialedStream implements PeerStream {
  readonly #handlers: StreamHandlers;
  readonly #controller = new AbortController();
  #connection: Connection | undefined;
  #stream: RequestStream | undefined;
  /** Writes made before the connection opened. The caller bounds them. */
  readonly #pendingWrites: { readonly bytes: Uint8Array; readonly onWritten: () => void }[] = [];
  readonly #reachTimeout: Timer;
  #ended = false;

  constructor(
    target: {
      readonly address: string;
      readonly method: string;
      readonly handlers: StreamHandlers;
    },
    { clock, connect }: { readonly clock: Clock; readonly connect: Connect },
  ) {
    this.#handlers = target.handlers;
    this.#reachTimeout = startTimeout(clock, reachTimeoutMs, () => {
      this.#end({ kind: 'lost', reason: 'no response in time' });
    });
    const onProgress = (): void => {
      if (this.#connection !== undefined) return;
      this.#reachTimeout.cancel();
      this.#handlers.onSetupStep?.();
    };
    connect(target.address, { signal: this.#controller.signal, onProgress }).then(
      (connection) => this.#onConnected(connection, target.method),
      (error: unknown) => this.#onFailed(error),
    );
  }

  write(bytes: Uint8Array, onWritten: () => void): void {
    if (this.#ended) return;
    if (this.#stream === undefined) this.#pendingWrites.push({ bytes, onWritten });
    else this.#stream.write(bytes, onWritten);
  }

  close(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#reachTimeout.cancel();
    this.#controller.abort();
    this.#connection?.close();
  }

  /** Rethrows anything but a network failure or the abort from `close`: that is a bug, and must end the process. */
  #onFailed(error: unknown): void {
    if (!(error instanceof KvorumError) && !this.#controller.signal.aborted) throw error;
    this.#end({ kind: 'lost', reason: reasonOf(error) });
  }

  #onConnected(connection: Connection, method: string): void {
    if (this.#ended) {
      connection.close();
      return;
    }
    this.#connection = connection;
    this.#handlers.onConnected?.(() => connection.checkAlive());
    const stream = connection.stream(method, {
      onMessage: (bytes) => {
        if (!this.#ended) this.#handlers.onMessage(Buffer.from(bytes));
      },
      onEnd: (end) => {
        this.#end(streamEnd(end));
      },
    });
    this.#stream = stream;
    for (const { bytes, onWritten } of this.#pendingWrites.splice(0))
      stream.write(bytes, onWritten);
  }

  #end(end: StreamEnd): void {
    if (this.#ended) return;
    this.close();
    this.#handlers.onEnd(end);
  }
}

function streamEnd(end: CallEnd): StreamEnd {
  if (end.kind !== 'responded') return { kind: 'lost', reason: end.message };
  return {
    kind: end.code === refusedCode ? 'refused' : 'lost',
    reason: end.code === okCode ? 'the peer ended the stream' : end.message,
    refusal: end.details && decodeFailureDetail(end.details)?.reason,
  };
}

async function callPeer(
  request: PeerCall,
  deps: { readonly clock: Clock; readonly connect: Connect; readonly timeouts: GrowingTimeouts },
): Promise<Uint8Array> {
  const { address, method, bytes, timeoutMs, isDeadline = false } = request;
  const { clock, connect, timeouts } = deps;
  const key = `${address}${method}`;
  const controller = new AbortController();
  let connection: Connection | undefined;
  const abort = (): void => {
    controller.abort();
    connection?.close();
  };
  let timer = startTimeout(clock, timeoutMs, abort);
  const onProgress = (): void => {
    if (isDeadline) return;
    const grownMs = timeouts.get(key, timeoutMs);
    timer.cancel();
    timer = startTimeout(clock, grownMs, () => {
      timeouts.grow(key, grownMs);
      abort();
    });
  };
  try {
    connection = await connect(address, { signal: controller.signal, onProgress });
    const { end, response } = await callOnce(connection, method, bytes);
    if (end.kind === 'responded' && end.code === refusedCode)
      throw new PeerRefusedError(end.message);
    if (end.kind === 'responded' && end.code === okCode && response !== undefined) return response;
    const reason = controller.signal.aborted || end.message === '' ? 'no response' : end.message;
    throw new PeerUnreachableError(`${address}: ${reason}`);
  } catch (error) {
    if (connection !== undefined || !(error instanceof KvorumError)) throw error;
    throw new PeerUnreachableError(`${address}: ${error.message}`, { cause: error });
  } finally {
    timer.cancel();
    abort();
  }
}

async function callOnce(
  connection: Connection,
  method: string,
  bytes: Uint8Array,
): Promise<{ readonly end: CallEnd; readonly response: Uint8Array | undefined }> {
  return await new Promise((resolve) => {
    let response: Uint8Array | undefined;
    connection.call(method, bytes, {
      onMessage: (message) => {
        response = Buffer.from(message);
      },
      onEnd: (end) => resolve({ end, response }),
    });
  });
}

const batchBytesMax = 1024 * 1024;

/** Dequeues the items of one message: up to `batchBytesMax`, and at least one. */
export function takeBatch<T>(queue: T[], sizeOf: (item: T) => number): T[] {
  let count = 0;
  let bytes = 0;
  for (const item of queue) {
    bytes += sizeOf(item);
    if (count > 0 && bytes > batchBytesMax) break;
    count += 1;
  }
  return queue.splice(0, count);
}
