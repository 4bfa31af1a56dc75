/**
 * The client side of one HTTP/2 connection for gRPC, written directly on a socket (cleartext with prior knowledge, or
 * TLS). A general-purpose client costs many times more CPU per call than the server it would benchmark, and between
 * nodes it delays each message by an event-loop turn.
 *
 * Invariants: every call ends exactly once, whatever the peer does; a malformed frame closes the connection and never
 * crashes the process; buffered output is bounded. `client-output.ts` does the writing.
 */
import { connect, type LookupFunction, type Socket } from 'node:net';

import { owned } from '../../base/byte-arrays.ts';
import { codeOf } from '../../base/errors.ts';
import { InFlight } from '../../base/in-flight.ts';
import { HeaderBlockReader } from '../http2/header-block.ts';
import { Call, type CallEnd, type CallHandler } from './call.ts';
import { ClientOutput } from './client-output.ts';
import { formatAuthority, formatEndpoint, type Endpoint } from '../socket/endpoint.ts';
import {
  ConnectError,
  HandshakeError,
  NetworkDeniedError,
  PeerProtocolError,
} from '../socket/errors.ts';
import {
  errorCode,
  frameBytesMax,
  frameFlag,
  FrameReader,
  frameType,
  settingId,
  unpadded,
  violation,
  windowBytesMax,
  type Frame,
} from '../http2/frames.ts';
import { formatGrpcTimeout } from './grpc-timeout.ts';
import { encodeFields, encodeRequestHeaders, HeaderDecoder, type Field } from '../http2/hpack.ts';
import { failIfMoved } from '../socket/moved-host.ts';
import { NameLookups } from '../socket/name-lookup.ts';
import { connectTls, explainHandshake } from '../socket/tls-client.ts';
import { endFromHttpStatus, endFromTrailers, httpOk } from './call-status.ts';

const readBytes = 256 * 1024;
/** Calls beyond the peer's stream limit are queued, up to this many. */
const waitingCallsMax = 16_384;
/** A longer header block is a connection error. */
const headerBlockBytesMax = 65_536;
/** The connection drains at this stream id, before ids run out (RFC 9113 §5.1.1). */
const streamIdMax = 2 ** 31 - 3;
const creditAtBytesMax = 2 ** 24;
/** Per-address timeout of the second, slower connection attempt. */
const slowAddressMs = 5000;
const pingPayload = Buffer.alloc(8);

type State = 'opening' | 'open' | 'draining' | 'closed';
type TcpOptions = { readonly autoSelectFamilyAttemptTimeout?: number };
type WaitingCall = { path: string; message: Uint8Array; handler: CallHandler };

export type ConnectionOptions = Endpoint & {
  /** Extra header fields for every call. */
  readonly fields?: readonly Field[];
  /** Receive window of each stream. Defaults to the HTTP/2 maximum. */
  readonly streamWindowBytes?: number;
  /** Unrefs the socket, so that it does not keep the process alive. */
  readonly isBackground?: boolean | undefined;
  /** An already connected and authenticated socket to use. */
  readonly socket?: Socket | undefined;
  /** Resolves the host of a cleartext connection. */
  readonly lookup?: LookupFunction;
  /** Called when TCP connects, when the connection opens, and for each frame of a response. Pings are no progress. */
  readonly onProgress?: () => void;
  readonly observer?: LinkObserver;
};

/** Learns the speed of a connection. `isPartial` says that more of the same transfer must follow. */
type LinkObserver = {
  readonly onReceived: (isPartial: boolean) => void;
  /** The peer has confirmed request bytes, with flow-control credit. */
  readonly onCredited: (isPartial: boolean) => void;
  readonly onPingAck: () => void;
};

/** The request side of a client-streaming call. */
export interface RequestStream {
  /**
   * Copies `message` and sends it at once; the caller does any batching and bounds the backlog. `onWritten` fires when
   * the bytes have left the process, and not at all if they never do.
   */
  write(message: Uint8Array, onWritten: () => void): void;
  /** Half-closes the stream, after a copy of `last` if given. */
  end(last?: Uint8Array): void;
  /** Resets the stream and ends the call as unknown. Does nothing once the call has ended. */
  cancel(reason: string): void;
  /** While paused, the peer can send at most `streamWindowBytes` more. */
  hold(isPaused: boolean): void;
}

const endedStream: RequestStream = {
  write: () => undefined,
  end: () => undefined,
  cancel: () => undefined,
  hold: () => undefined,
};

const nameLookups = new NameLookups();

type StreamOptions = {
  readonly timeoutMs?: number;
  /** Headers of this call, besides those of the connection. */
  readonly fields?: readonly Field[] | undefined;
};

/** The part of a connection that other transports also implement. */
export type ClientConnection = Pick<
  Connection,
  'isOpen' | 'callsInFlight' | 'stream' | 'checkAlive' | 'close'
>;

export class Connection {
  readonly #socket: Socket;
  readonly #endpoint: Endpoint;
  #fields: readonly Field[];
  readonly #creditAtBytes: number;
  readonly #onProgress: (() => void) | undefined;
  readonly #observer: LinkObserver | undefined;
  /** Whether the last DATA frame of the current read left its message incomplete. */
  #isInsideMessage: boolean | undefined;
  readonly #reader = new FrameReader();
  readonly #output: ClientOutput;
  readonly #headerDecoder = new HeaderDecoder();
  readonly #requestHeaders = new Map<string, Uint8Array>();
  readonly #calls = new InFlight<Call>();
  readonly #waiting: WaitingCall[] = [];
  readonly #opened = defer();
  readonly #closed = defer();
  #state: State = 'opening';
  #endReason = 'the connection was closed';
  #nextStreamId = 1;
  #sweep = 0;
  #peerStreamsMax = Number.POSITIVE_INFINITY;
  #uncreditedBytes = 0;
  /** Nothing has arrived since the last PING. */
  #isSilent = false;
  readonly #blocks = new HeaderBlockReader(headerBlockBytesMax, this.#onHeaderBlock.bind(this));
  readonly #onFrame = (frame: Frame): void => {
    if (this.#state !== 'closed') this.#dispatch(frame);
  };

  /**
   * Resolves when the peer's SETTINGS arrive. Rejects with `ConnectError` or `PeerProtocolError`. `signal` aborts only
   * the opening.
   */
  static async open(options: ConnectionOptions, signal: AbortSignal): Promise<Connection> {
    signal.throwIfAborted();
    const attempts = new Set<Connection>();
    const abortAttempts = (): void => {
      for (const attempt of attempts) attempt.#end('it did not respond in time');
    };
    signal.addEventListener('abort', abortAttempts);
    try {
      return await new Promise((resolve, reject) => {
        const begin = (tcp: TcpOptions): Socket => {
          const attempt = new Connection(options, signal, tcp);
          attempts.add(attempt);
          attempt.#opened.promise.then(
            () => {
              attempts.delete(attempt);
              abortAttempts();
              resolve(attempt);
            },
            (error: Error) => {
              attempts.delete(attempt);
              if (attempts.size === 0) reject(error);
            },
          );
          return attempt.#socket;
        };
        // Node.js abandons every address of a name except the last after 250 to 500 ms. That skips a dead address
        // quickly but never reaches a distant one, so start a slower attempt in parallel.
        begin({}).once('connectionAttemptTimeout', () => {
          if (attempts.size > 0) begin({ autoSelectFamilyAttemptTimeout: slowAddressMs });
        });
      });
    } finally {
      signal.removeEventListener('abort', abortAttempts);
    }
  }

  private constructor(options: ConnectionOptions, signal: AbortSignal, tcp: TcpOptions) {
    const { host, port, tls, fields = [], streamWindowBytes = windowBytesMax } = options;
    this.#fields = fields;
    this.#onProgress = options.onProgress;
    this.#observer = options.observer;
    this.#creditAtBytes = Math.min(creditAtBytesMax, streamWindowBytes / 2);
    this.#endpoint = { host, port, ...(tls !== undefined && { tls }) };
    options.socket?.on('data', (bytes: Buffer) => this.#receive(bytes));
    this.#socket =
      options.socket ??
      (tls === undefined
        ? this.#connectClear(signal, tcp, options.lookup)
        : connectTls({ host, port, ...tcp }, tls));
    if (options.isBackground === true) {
      this.#socket.unref();
      // Each address of a name gets a new handle.
      this.#socket.once('connect', () => this.#socket.unref());
    }
    this.#socket.once('connect', () => this.#onProgress?.());
    this.#socket.on('error', (error) => this.#end(error.message, this.#explain(error)));
    this.#socket.on('end', () => this.#end('the peer ended the connection', this.#explain()));
    this.#socket.on('close', () => this.#end('the connection is gone'));
    this.#output = new ClientOutput(this.#socket, () => this.#end('the peer is not reading'));
    if (tls === undefined) this.#output.preface(streamWindowBytes);
    else {
      this.#socket.on('data', (bytes: Buffer) => this.#receive(bytes));
      // Send nothing until the certificate is verified.
      this.#socket.once('secureConnect', () => this.#output.preface(streamWindowBytes));
    }
  }

  /** True while new calls may start. */
  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get hasFreeStream(): boolean {
    return this.isOpen && this.#calls.size < this.#peerStreamsMax;
  }

  get callsInFlight(): number {
    return this.#calls.size + this.#waiting.length;
  }

  /** Resolves when the connection has closed. Never rejects. */
  get closed(): Promise<void> {
    return this.#closed.promise;
  }

  /** Replaces `options.fields` for later calls. */
  setFields(fields: readonly Field[]): void {
    this.#fields = fields;
    this.#requestHeaders.clear();
  }

  /** Starts a call with one request message, which is copied. `path` is "/package.Service/Method". */
  call(path: string, message: Uint8Array, handler: CallHandler): void {
    if (this.#state !== 'open') {
      handler.onEnd({ kind: 'unsent', message: this.#endReason });
    } else if (this.#calls.size < this.#peerStreamsMax && this.#waiting.length === 0) {
      this.#start(path, message, handler);
    } else if (this.#waiting.length < waitingCallsMax) {
      this.#waiting.push({ path, message: Uint8Array.from(message), handler });
    } else {
      handler.onEnd({ kind: 'unsent', message: 'too many calls wait for a free stream' });
    }
  }

  /** Starts a client-streaming call. `timeoutMs` is sent as `grpc-timeout` but not enforced here. */
  stream(
    path: string,
    handler: CallHandler,
    { timeoutMs = Infinity, fields }: StreamOptions = {},
  ): RequestStream {
    if (!this.hasFreeStream) {
      const message = this.isOpen ? 'the stream limit of the peer is reached' : this.#endReason;
      handler.onEnd({ kind: 'unsent', message });
      return endedStream;
    }
    const begin = { isOpenEnded: true, timeoutMs, fields };
    const { streamId, call } = this.#begin(path, handler, begin);
    const hasEnded = (): boolean => this.#calls.get(streamId) !== call;
    return {
      write: (message, onWritten) => {
        if (hasEnded()) return;
        this.#output.message(streamId, call, message, onWritten);
        this.#output.flush();
      },
      end: (last) => {
        if (hasEnded() || !call.isOpenEnded) return;
        if (last === undefined) this.#output.end(streamId, call);
        else {
          call.isOpenEnded = false;
          this.#output.message(streamId, call, last);
        }
      },
      cancel: (reason) => {
        if (hasEnded()) return;
        this.#output.reset(streamId, errorCode.cancel);
        this.#endCall(streamId, call, { kind: 'unknown', reason: 'timeout', message: reason });
      },
      hold: (isPaused) => {
        call.isPaused = isPaused;
        if (!hasEnded()) this.#giveCredit(streamId, call);
      },
    };
  }

  /** Closes the connection if nothing has arrived since the previous check; otherwise sends a PING. */
  checkAlive(): void {
    if (this.#state === 'closed') return;
    if (this.#isSilent) {
      // A peer that wakes up learns from this that the callers have not ended; see `ServerCall.isLost`.
      this.#output.goAway(errorCode.cancel);
      this.#end('the peer does not respond');
      return;
    }
    this.#isSilent = true;
    this.#output.ping(pingPayload, 0);
  }

  /** Times out calls older than `sweepsMax` sweeps. Call it at a regular interval. */
  sweep(sweepsMax: number): void {
    this.#sweep += 1;
    for (const [streamId, call] of this.#calls.entries()) {
      if (this.#sweep - call.startSweep <= sweepsMax) continue;
      this.#output.reset(streamId, errorCode.cancel);
      this.#endCall(streamId, call, {
        kind: 'unknown',
        reason: 'timeout',
        message: 'no response in time',
      });
    }
  }

  /** Closes at once; calls in flight end as unknown. Idempotent. */
  close(): void {
    this.#end('the connection was closed');
  }

  /** Rejects new calls, and closes after the last call in flight. */
  closeWhenIdle(): void {
    this.#drain('the connection was closed');
    if (this.#calls.size === 0) this.close();
  }

  /** Connects in cleartext, reusing one buffer for all reads. */
  #connectClear(signal: AbortSignal, tcp: TcpOptions, lookup?: LookupFunction): Socket {
    const { host, port } = this.#endpoint;
    const onRead = (length: number, buffer: Uint8Array): boolean => {
      this.#receive(Buffer.from(buffer.buffer, buffer.byteOffset, length));
      return true;
    };
    const socket = connect({
      host,
      port,
      ...tcp,
      lookup: lookup ?? nameLookups.for(signal),
      noDelay: true,
      onread: { buffer: Buffer.allocUnsafeSlow(readBytes), callback: onRead },
    });
    return failIfMoved(socket, { host, port }, lookup);
  }

  /** Diagnoses a missing permission or a TLS problem if the connection ended before the peer sent anything. */
  #explain(error?: Error): ConnectError | undefined {
    const socket = this.#socket;
    const hasBegun = 'authorized' in socket ? socket.authorized === true : socket.bytesRead > 0;
    if (this.#state !== 'opening' || hasBegun) return undefined;
    const endpoint = formatEndpoint(this.#endpoint);
    if (codeOf(error) === 'ERR_ACCESS_DENIED') return new NetworkDeniedError(endpoint);
    const reason = explainHandshake(endpoint, error);
    return reason === undefined ? undefined : new HandshakeError(reason);
  }

  #start(path: string, message: Uint8Array, handler: CallHandler): void {
    const { streamId, call } = this.#begin(path, handler, {
      isOpenEnded: false,
      timeoutMs: Infinity,
    });
    this.#output.message(streamId, call, message);
  }

  #begin(
    path: string,
    handler: CallHandler,
    {
      isOpenEnded,
      timeoutMs = Infinity,
      fields,
    }: StreamOptions & { readonly isOpenEnded: boolean },
  ): { readonly streamId: number; readonly call: Call } {
    const streamId = this.#nextStreamId;
    this.#nextStreamId += 2;
    if (this.#nextStreamId > streamIdMax) this.#drain('its stream ids are used up');
    const call = new Call(handler, {
      startSweep: this.#sweep,
      sendWindow: this.#output.streamWindow,
      isOpenEnded,
    });
    this.#calls.set(streamId, call);
    const shared = this.#headersFor(path);
    const headers = fields?.length ? Buffer.concat([shared, encodeFields(fields)]) : shared;
    const timeout = formatGrpcTimeout(timeoutMs);
    this.#output.headers(
      streamId,
      timeout === undefined
        ? headers
        : Buffer.concat([headers, encodeFields([['grpc-timeout', timeout]])]),
    );
    return { streamId, call };
  }

  #headersFor(path: string): Uint8Array {
    const cached = this.#requestHeaders.get(path);
    if (cached !== undefined) return cached;
    const headers = encodeRequestHeaders({
      path,
      authority: formatAuthority(this.#endpoint),
      scheme: this.#endpoint.tls === undefined ? 'http' : 'https',
      fields: this.#fields,
    });
    this.#requestHeaders.set(path, owned(headers));
    return headers;
  }

  #receive(bytes: Buffer): void {
    // Any bytes prove liveness: on a slow link the PING ack queues behind all earlier data.
    this.#isSilent = false;
    this.#output.collect(() => {
      try {
        this.#reader.read(bytes, this.#onFrame);
      } catch (error) {
        if (!(error instanceof PeerProtocolError)) throw error;
        this.#goAway(error);
      }
    });
    const isPartial = this.#reader.isInsideFrame || this.#isInsideMessage;
    this.#isInsideMessage = undefined;
    if (isPartial !== undefined) this.#observer?.onReceived(isPartial);
  }

  #dispatch(frame: Frame): void {
    const { type, flags, streamId, payload } = frame;
    if (this.#state === 'opening' && type !== frameType.settings) {
      throw violation('the first frame is not SETTINGS');
    }
    if (this.#blocks.isOpen && type !== frameType.continuation) {
      throw violation('a header block was interrupted');
    }
    switch (type) {
      case frameType.data:
        this.#onData(streamId, flags, payload);
        break;
      case frameType.headers:
        this.#blocks.onHeaders(streamId, flags, payload);
        break;
      case frameType.continuation:
        this.#blocks.onContinuation(streamId, flags, payload);
        break;
      case frameType.settings:
        this.#onSettings(streamId, flags, payload);
        break;
      case frameType.windowUpdate:
        this.#onWindowUpdate(streamId, payload);
        break;
      case frameType.rstStream:
        this.#onReset(streamId, payload);
        break;
      case frameType.ping:
        if (payload.length !== 8) throw violation('PING has a wrong size', errorCode.frameSize);
        if ((flags & frameFlag.ack) === 0) this.#output.ping(payload, frameFlag.ack);
        else this.#observer?.onPingAck();
        break;
      case frameType.goAway:
        this.#onGoAway(payload);
        break;
      case frameType.pushPromise:
        throw violation('PUSH_PROMISE although push is disabled');
      default:
        // Ignore PRIORITY and unknown frame types (RFC 9113 §5.5).
        break;
    }
  }

  #onData(streamId: number, flags: number, payload: Buffer): void {
    this.#uncreditedBytes += payload.length;
    if (this.#uncreditedBytes > creditAtBytesMax) {
      this.#output.credit(0, this.#uncreditedBytes);
      this.#uncreditedBytes = 0;
    }
    const call = this.#findCall(streamId);
    // The rest of a cancelled response fills the link too.
    this.#isInsideMessage = payload.length === frameBytesMax;
    if (call === undefined) return;
    call.uncreditedBytes += payload.length;
    this.#onProgress?.();
    const problem = call.receive(unpadded(payload, flags));
    this.#isInsideMessage = call.isInsideMessage;
    if (problem !== undefined) this.#abandon(streamId, call, problem);
    else if ((flags & frameFlag.endStream) !== 0) {
      this.#abandon(streamId, call, 'the response has no status');
    } else this.#giveCredit(streamId, call);
  }

  #giveCredit(streamId: number, call: Call): void {
    if (call.isPaused || call.uncreditedBytes <= this.#creditAtBytes) return;
    this.#output.credit(streamId, call.uncreditedBytes);
    call.uncreditedBytes = 0;
  }

  #onHeaderBlock(streamId: number, endStream: boolean, block: Buffer): void {
    const headers = this.#headerDecoder.decode(block);
    const call = this.#findCall(streamId);
    if (call === undefined) return;
    if (!endStream) {
      const status = headers.get(':status');
      if (status === undefined) this.#abandon(streamId, call, 'trailers do not end the stream');
      else if (status !== httpOk && !status.startsWith('1')) {
        this.#output.reset(streamId, errorCode.cancel);
        this.#endCall(streamId, call, endFromHttpStatus(status));
      }
      return;
    }
    if (call.unsent !== undefined || call.isOpenEnded)
      this.#output.reset(streamId, errorCode.cancel);
    if (call.isInsideMessage) {
      const message = 'the response ends inside a message';
      this.#endCall(streamId, call, { kind: 'unknown', reason: 'malformed', message });
    } else this.#endCall(streamId, call, endFromTrailers(headers));
  }

  #onSettings(streamId: number, flags: number, payload: Buffer): void {
    if (streamId !== 0) throw violation('SETTINGS on a stream');
    if ((flags & frameFlag.ack) !== 0) return;
    if (payload.length % 6 !== 0) throw violation('SETTINGS has a wrong size', errorCode.frameSize);
    for (let at = 0; at < payload.length; at += 6) {
      const [id, value] = [payload.readUInt16BE(at), payload.readUInt32BE(at + 2)];
      if (id === settingId.streamsMax) this.#peerStreamsMax = value;
      else this.#output.applySetting(id, value, () => this.#calls.values());
    }
    this.#output.settings([], frameFlag.ack);
    if (this.#state === 'opening') {
      this.#state = 'open';
      this.#onProgress?.();
      this.#opened.resolve();
    }
    this.#startWaiting();
  }

  #onWindowUpdate(streamId: number, payload: Buffer): void {
    if (payload.length !== 4)
      throw violation('WINDOW_UPDATE has a wrong size', errorCode.frameSize);
    const increment = payload.readUInt32BE(0) & 0x7fffffff;
    if (streamId === 0) {
      this.#output.growWindow(increment);
      this.#observer?.onCredited(this.#output.isInTransit);
    } else {
      const call = this.#findCall(streamId);
      if (call !== undefined) this.#output.growCallWindow(call, increment);
    }
  }

  #onReset(streamId: number, payload: Buffer): void {
    if (payload.length !== 4) throw violation('RST_STREAM has a wrong size', errorCode.frameSize);
    const call = this.#findCall(streamId);
    if (call === undefined) return;
    const code = payload.readUInt32BE(0);
    const message = `the peer reset the stream with code ${code}`;
    this.#endCall(
      streamId,
      call,
      code === errorCode.refusedStream
        ? { kind: 'unsent', message }
        : { kind: 'unknown', reason: 'lost', message },
    );
  }

  #onGoAway(payload: Buffer): void {
    if (payload.length < 8) throw violation('GOAWAY has a wrong size', errorCode.frameSize);
    const lastStreamId = payload.readUInt32BE(0) & 0x7fffffff;
    const message = `the peer sent GOAWAY with code ${payload.readUInt32BE(4)}`;
    this.#drain(message);
    // The peer will never process streams above this id (RFC 9113 §6.8).
    for (const [streamId, call] of this.#calls.entries()) {
      if (streamId > lastStreamId) this.#endCall(streamId, call, { kind: 'unsent', message });
    }
    if (this.#calls.size === 0) this.#end(message);
  }

  /** Returns undefined if the stream is closed. Throws if it was never opened. */
  #findCall(streamId: number): Call | undefined {
    const call = this.#calls.get(streamId);
    if (call === undefined && (streamId % 2 === 0 || streamId >= this.#nextStreamId)) {
      throw violation(`a frame on stream ${streamId}, which was never opened`);
    }
    return call;
  }

  #abandon(streamId: number, call: Call, message: string): void {
    this.#output.reset(streamId, errorCode.cancel);
    this.#endCall(streamId, call, { kind: 'unknown', reason: 'malformed', message });
  }

  #endCall(streamId: number, call: Call, end: CallEnd): void {
    this.#calls.delete(streamId);
    this.#output.forget(streamId);
    call.handler.onEnd(end);
    if (this.#waiting.length > 0) this.#startWaiting();
    if (this.#state === 'draining' && this.#calls.size === 0) this.#end(this.#endReason);
  }

  #startWaiting(): void {
    while (this.#state === 'open' && this.#calls.size < this.#peerStreamsMax) {
      const next = this.#waiting.shift();
      if (next === undefined) break;
      this.#start(next.path, next.message, next.handler);
    }
  }

  /** Rejects new and queued calls; calls in flight continue. */
  #drain(reason: string): void {
    if (this.#state === 'closed') return;
    this.#state = 'draining';
    this.#endReason = reason;
    for (const { handler } of this.#waiting.splice(0)) {
      handler.onEnd({ kind: 'unsent', message: reason });
    }
  }

  #goAway(error: PeerProtocolError): void {
    this.#output.goAway(error.http2Code);
    this.#end(error.message, error);
  }

  #end(reason: string, cause?: PeerProtocolError | ConnectError): void {
    if (this.#state === 'closed') return;
    this.#drain(reason);
    this.#state = 'closed';
    this.#output.close();
    this.#socket.destroy();
    const endpoint = formatEndpoint(this.#endpoint);
    this.#opened.reject(cause ?? new ConnectError(`no connection to ${endpoint}: ${reason}`));
    const calls = this.#calls.values();
    this.#calls.clear();
    for (const { handler } of calls)
      handler.onEnd({ kind: 'unknown', reason: 'lost', message: reason });
    this.#closed.resolve();
  }
}

/** A rejection that nobody awaits is not reported as unhandled. */
function defer(): PromiseWithResolvers<void> {
  const deferred = Promise.withResolvers<void>();
  deferred.promise.catch(() => undefined);
  return deferred;
}
