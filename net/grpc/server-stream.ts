/**
 * The server side of one gRPC call: message framing, buffered output and quota accounting. The connection drives it;
 * handlers see it as a `ServerCall`.
 */
import { copyOf, sliceOf } from '../../base/bytes.ts';
import type { Party } from '../../base/fair-share.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { errorCode, loadUInt32, messagePrefixBytes } from '../http2/frames.ts';
import type { ServerBounds, ServerLoad, Quota } from '../socket/server-limits.ts';
import { GrowingBuffer } from '../socket/growing-buffer.ts';
import type { ReadScheduler } from '../socket/read-scheduler.ts';
import type { RequestHead } from '../http2/request-head.ts';
import {
  responseHeaders,
  encodeTrailers,
  encodeTrailersOnly,
  successTrailers,
  type CallFailure,
} from '../http2/response.ts';
import type { ServerOutput } from '../http2/server-output.ts';
import type { Stream, UnsentChunk } from '../http2/stream.ts';
import type { StreamDeps, StreamStart } from '../http2/protocol.ts';

/** A client's message takes at most this multiple of the bytes that have arrived. */
const reservedFactorMax = 4;

/** The request metadata that handlers can read. */
export type CallHead = Pick<RequestHead, 'authorization' | 'database' | 'cluster'>;

/**
 * A call as its handler sees it. The handler must end every call once, even a cancelled one: the call counts against
 * the quota until then, so resetting streams gains a client no extra work. Methods may be called at any time, and send
 * nothing after the end or a cancellation.
 */
export interface ServerCall {
  /** Calls with identical header blocks share this object while it is cached. */
  readonly head: CallHead;
  /** The `grpc-timeout`, counted from the request headers. */
  readonly timeoutMs: number | undefined;
  /** The client's IP address, while it is connected. */
  readonly remoteAddress?: string | undefined;
  /** True while the client works through a backlog on its connection, so a write that waits has not stalled. */
  readonly isReading?: boolean | undefined;
  /** True once the client has disconnected, cancelled or been dropped. */
  readonly isCancelled: boolean;
  /** The call was cancelled because its path failed, and not because its caller ended it. */
  readonly isLost?: boolean | undefined;
  /** Called at most once, if the stream closes before the handler ends the call. Must not throw. */
  onCancelled: (() => void) | undefined;
  /**
   * Ends the call with a copy of `message`. Returns false and sends nothing if that exceeds the quota; the handler must
   * then fail the call.
   */
  tryRespond(message: Uint8Array): boolean;
  /**
   * Sends a copy of one message of a response stream. `onSent` fires when it has left the process, possibly after a
   * cancellation, and not at all if it never does. Returns false like `tryRespond`; a small message always fits.
   */
  tryWrite(message: Uint8Array, onSent: () => void): boolean;
  /** Charges request bytes that the handler still holds to the quota. Returns the function that releases them. */
  keep(bytes: number): () => void;
  /** Ends the call with OK, after the messages already written. */
  end(): void;
  /** Ends the call with a failure, after the messages already written. */
  fail(failure: CallFailure): void;
}

/** Receives the messages of a client-streaming call. Neither method may throw. */
export interface RequestSink {
  /** Overrides the server's limit for the next message. */
  readonly messageBytesMax?: number;
  /** The handler has authenticated the caller; see `ServerBounds.evictsWhenFull`. */
  readonly isAuthenticated?: boolean;
  /**
   * The sink may keep `message`. A returned promise, which must not reject, delays the next message; meanwhile the
   * server buffers at most one flow-control window.
   */
  onMessage(message: Buffer): Promise<void> | undefined;
  /** The client has half-closed the stream. */
  onEnd(): void;
}

/** Handles the calls of one method. It may respond synchronously and must not throw. */
export type MethodHandler =
  /** One request message, which the handler may keep. */
  | {
      readonly kind: 'single';
      /** A health check. Each connection reserves capacity for a few of these, with short requests. */
      readonly isProbe?: boolean;
      handle(call: ServerCall, request: Buffer): void;
    }
  | {
      readonly kind: 'stream';
      /** Exempts authenticated calls from `arrivalMsMax`. */
      readonly isLongLived?: boolean;
      open(call: ServerCall): RequestSink;
    };

/** State of a call that was unauthenticated when it started. */
type PendingAuth = {
  /** The quota that the call moves to once it is authenticated. */
  readonly authenticatedQuota: () => Quota;
  readonly awaitRefusal: ((head: CallHead) => Promise<CallFailure | undefined>) | undefined;
};

export class ServerStream implements ServerCall, Stream {
  readonly id: number;
  readonly timeoutMs: number | undefined;
  readonly head: RequestHead;
  onCancelled: (() => void) | undefined = undefined;

  receiveWindow: number;
  sendWindow: number;
  bodyBytes = 0;
  isRequestEnded = false;
  readonly unsent: UnsentChunk[] = [];
  unsentOffset = 0;
  trailers: Uint8Array | undefined = undefined;
  isResponseEnded = false;
  responseEndedMs: number | undefined = undefined;

  readonly #handler: MethodHandler;
  readonly #refusal: (message: string, isShare?: boolean) => CallFailure;
  readonly #isCallerAuthenticated: ((head: CallHead) => boolean) | undefined;
  readonly sinceMs: number;
  #hasSentHeaders = false;
  readonly #output: ServerOutput;
  #bounds: ServerBounds;
  #load: ServerLoad;
  #pendingAuth: PendingAuth | undefined;
  /** The request exceeded the quota and is discarded while `awaitRefusal` decides. */
  #isDropping = false;
  readonly #scheduler: ReadScheduler;
  readonly #owner: Party | undefined;
  #sink: RequestSink | undefined = undefined;
  #request: Buffer | undefined = undefined;
  readonly #partial = new GrowingBuffer();
  /** The length of that message with its prefix, or of the prefix while that is incomplete. */
  #neededBytes = messagePrefixBytes;
  /** Bytes received while the sink was busy. */
  #held: GrowingBuffer | undefined = undefined;
  /** Also true while waiting for the read scheduler. */
  #sinkIsBusy = false;
  #requestBytes = 0;
  #responseBytes = 0;
  #isHandling = false;
  #isClosed = false;
  #isReleased = false;

  constructor(
    handler: MethodHandler,
    start: StreamStart & { readonly timeoutMs: number | undefined; readonly head: RequestHead },
    deps: StreamDeps & {
      readonly scheduler: ReadScheduler;
      /** In whose turn its messages are read. */
      readonly owner?: Party | undefined;
      readonly refusal: (message: string, isShare?: boolean) => CallFailure;
      readonly isCallerAuthenticated: ((head: CallHead) => boolean) | undefined;
      readonly pendingAuth?: PendingAuth | undefined;
    },
  ) {
    this.#handler = handler;
    this.#refusal = deps.refusal;
    this.#isCallerAuthenticated = deps.isCallerAuthenticated;
    this.id = start.id;
    this.timeoutMs = start.timeoutMs;
    this.sinceMs = start.sinceMs;
    this.head = start.head;
    this.receiveWindow = deps.bounds.streamWindowBytes;
    this.sendWindow = start.sendWindow;
    this.#output = deps.output;
    this.#bounds = deps.bounds;
    this.#load = deps.load;
    this.#scheduler = deps.scheduler;
    this.#owner = deps.owner;
    this.#pendingAuth = deps.pendingAuth;
    this.#load.calls += 1;
  }

  get abortCode(): number {
    return errorCode.cancel;
  }

  get contentLength(): number | undefined {
    return this.head.contentLength;
  }

  get remoteAddress(): string | undefined {
    return this.#output.remoteAddress;
  }

  get isReading(): boolean {
    return this.#output.isReading;
  }

  get isLost(): boolean {
    return this.#output.isLost;
  }

  get isCancelled(): boolean {
    return this.#isClosed;
  }

  get isAuthenticated(): boolean {
    return this.#sink?.isAuthenticated ?? this.#isCallerAuthenticated?.(this.head) ?? false;
  }

  arrivalMsLeft(nowMs: number): number {
    const isLongLived = this.#handler.kind === 'stream' && this.#handler.isLongLived === true;
    if (isLongLived && this.#isCallerAuthenticated?.(this.head) !== false) return Infinity;
    return this.isRequestEnded ? Infinity : this.sinceMs + this.#bounds.arrivalMsMax - nowMs;
  }

  /** Starts a client-streaming handler before its first message. */
  open(): void {
    if (this.#handler.kind !== 'stream') return;
    this.#isHandling = true;
    this.#sink = this.#handler.open(this);
  }

  receive(payload: Buffer): boolean {
    if (this.#isDropping) return false;
    if (this.#pendingAuth !== undefined && this.isAuthenticated)
      this.#moveTo(this.#pendingAuth.authenticatedQuota());
    if (this.#load.requestBytes + payload.length > this.#bounds.requestBytesMax) {
      this.#refuseOverQuota();
      return false;
    }
    this.#requestBytes += payload.length;
    this.#load.requestBytes += payload.length;
    const failure = this.#read(payload);
    if (failure === undefined) return true;
    this.#refuse(failure);
    return false;
  }

  /** Moves the call to another quota when its newly created token reaches this node. */
  #moveTo({ bounds, load }: Quota): void {
    for (const [to, sign] of [
      [this.#load, -1],
      [load, 1],
    ] as const) {
      to.calls += sign;
      to.requestBytes += sign * this.#requestBytes;
      to.responseBytes += sign * this.#responseBytes;
    }
    this.#bounds = bounds;
    this.#load = load;
    this.#pendingAuth = undefined;
  }

  /** Reports an invalid token in preference to overload, or the client would retry until its deadline. */
  #refuseOverQuota(): void {
    const overloaded = (): CallFailure =>
      this.#refusal('too many requests are arriving at this node', this.#pendingAuth === undefined);
    const awaitRefusal = this.#pendingAuth?.awaitRefusal;
    if (awaitRefusal === undefined || this.isResponseEnded) {
      this.#refuse(overloaded());
      return;
    }
    this.#isDropping = true;
    this.#partial.clear();
    // The wait counts as a call of its own, even if the client resets the stream.
    const load = this.#load;
    load.calls += 1;
    void awaitRefusal(this.head).then((failure) => {
      load.calls -= 1;
      this.#refuse(failure ?? overloaded());
    });
  }

  giveCredit(): void {
    const { streamWindowBytes } = this.#bounds;
    const isWanted = !this.#sinkIsBusy && !this.isRequestEnded && !this.isResponseEnded;
    if (!isWanted || this.receiveWindow >= streamWindowBytes / 2) return;
    this.#output.credit(this.id, streamWindowBytes - this.receiveWindow);
    this.receiveWindow = streamWindowBytes;
  }

  finishRequest(): void {
    const failure = this.#finish();
    if (failure !== undefined) this.#refuse(failure);
  }

  refuseLate(): void {
    this.#refuse(this.#refusal('the request did not arrive in time'));
  }

  /** Handles the end of the request. Returns a failure if the request is incomplete. */
  #finish(): CallFailure | undefined {
    if (this.#sinkIsBusy || this.#isDropping) return undefined;
    if (this.#partial.length > 0) return cardinality('the request ends inside a message');
    if (this.#handler.kind === 'stream') {
      this.#sink?.onEnd();
      return undefined;
    }
    if (this.#request === undefined) return cardinality('the request has no message');
    const request = this.#request;
    this.#request = undefined;
    this.#isHandling = true;
    this.#handler.handle(this, request);
    return undefined;
  }

  tryRespond(message: Uint8Array): boolean {
    if (!this.isResponseEnded) {
      const isSmall = message.length <= this.#bounds.smallResponseBytesMax;
      if (!isSmall && !this.#tryReserve(message.length)) return false;
      this.isResponseEnded = true;
      this.#sendHeaders();
      this.#output.message(this, message, undefined);
      this.#output.end(this, successTrailers);
    }
    this.#onHandlerDone();
    return true;
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    if (this.isResponseEnded) return true;
    const isSmall = message.length <= this.#bounds.smallResponseBytesMax;
    if (!isSmall && !this.#tryReserve(message.length)) return false;
    this.#sendHeaders();
    this.#output.message(this, message, isSmall ? onSent : this.#releasing(message.length, onSent));
    return true;
  }

  #releasing(heldBytes: number, onSent: () => void): () => void {
    return () => {
      if (this.#isClosed) return;
      this.#responseBytes -= heldBytes;
      this.#load.responseBytes -= heldBytes;
      onSent();
    };
  }

  keep(bytes: number): () => void {
    this.#requestBytes += bytes;
    this.#load.requestBytes += bytes;
    return () => {
      if (this.#isReleased) return;
      this.#requestBytes -= bytes;
      this.#load.requestBytes -= bytes;
    };
  }

  end(): void {
    if (!this.isResponseEnded) {
      this.isResponseEnded = true;
      this.#sendHeaders();
      this.#output.end(this, successTrailers);
    }
    this.#onHandlerDone();
  }

  fail(failure: CallFailure): void {
    this.#refuse(failure);
    this.#onHandlerDone();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.isResponseEnded = true;
    this.#load.responseBytes -= this.#responseBytes;
    this.#partial.clear();
    this.#held = undefined;
    if (this.#isHandling) this.onCancelled?.();
    else this.#releaseQuota();
  }

  #sendHeaders(): void {
    if (this.#hasSentHeaders) return;
    this.#hasSentHeaders = true;
    this.#output.headers(this, responseHeaders);
  }

  /** Ends the response with a failure. A running handler gets `onCancelled` once that is written. */
  #refuse(failure: CallFailure): void {
    if (this.isResponseEnded) return;
    this.isResponseEnded = true;
    const block = this.#hasSentHeaders ? encodeTrailers(failure) : encodeTrailersOnly(failure);
    this.#output.end(this, block);
  }

  #onHandlerDone(): void {
    if (!this.#isHandling) return;
    this.#isHandling = false;
    if (this.#isClosed) this.#releaseQuota();
  }

  #releaseQuota(): void {
    this.#isReleased = true;
    this.#load.calls -= 1;
    this.#load.requestBytes -= this.#requestBytes;
  }

  #tryReserve(bytes: number): boolean {
    if (this.#load.responseBytes + bytes > this.#bounds.responseBytesMax) return false;
    this.#responseBytes += bytes;
    this.#load.responseBytes += bytes;
    return true;
  }

  /** Each streamed message is scheduled like a request, except from peers, where waiting would delay commits. */
  get #isPaced(): boolean {
    return this.#sink !== undefined && this.#sink.isAuthenticated !== true;
  }

  #read(payload: Buffer): CallFailure | undefined {
    let at = 0;
    while (at < payload.length && !this.isResponseEnded) {
      if (this.#isPaced && !this.#sinkIsBusy && !this.#scheduler.mayRead) {
        this.#sinkIsBusy = true;
        this.#scheduler.wait({ resumeReading: () => this.#resumeReading() }, this.#owner);
      }
      if (this.#sinkIsBusy) {
        this.#held ??= new GrowingBuffer();
        this.#held.append(payload.subarray(at));
        return undefined;
      }
      const end = this.#partial.length === 0 ? endOfMessage(payload, at) : undefined;
      let failure: CallFailure | undefined;
      if (end === undefined) {
        const wanted = this.#neededBytes - this.#partial.length;
        const chunk = sliceOf(payload, at, Math.min(at + wanted, payload.length));
        at += chunk.length;
        failure = this.#readFragment(chunk);
      } else {
        failure = this.#checkPrefix(payload, at);
        if (failure === undefined) {
          this.#deliver(copyOf(sliceOf(payload, at + messagePrefixBytes, end)));
        }
        at = end;
      }
      if (failure !== undefined) return failure;
    }
    return undefined;
  }

  /** Appends to a fragmented message. `#read` splits the input so that one fragment ends with the prefix. */
  #readFragment(chunk: Buffer): CallFailure | undefined {
    const length = this.#partial.length + chunk.length;
    // One allocation for the whole message. Only a peer gets it on the word of its prefix.
    if (this.#neededBytes <= reservedFactorMax * length || this.#sink?.isAuthenticated === true)
      this.#partial.reserve(this.#neededBytes);
    this.#partial.append(chunk);
    if (length === messagePrefixBytes) {
      const { bytes } = this.#partial;
      const failure = this.#checkPrefix(bytes, 0);
      if (failure !== undefined) return failure;
      this.#neededBytes += bytes.readUInt32BE(1);
    }
    if (length < this.#neededBytes) return undefined;
    this.#neededBytes = messagePrefixBytes;
    this.#deliver(this.#partial.take().subarray(messagePrefixBytes));
    return undefined;
  }

  #checkPrefix(bytes: Buffer, at: number): CallFailure | undefined {
    const messageBytesMax = this.#sink?.messageBytesMax ?? this.#bounds.messageBytesMax;
    const length = loadUInt32(bytes, at + 1);
    if (bytes[at] !== 0) {
      const message = 'compressed messages are not supported';
      return { code: grpcCodes.UNIMPLEMENTED, message, sendsAcceptEncoding: true };
    }
    if (length > messageBytesMax) {
      const message = `the request message has ${length} bytes, ${messageBytesMax} are allowed`;
      return { code: grpcCodes.RESOURCE_EXHAUSTED, message };
    }
    return this.#request === undefined ? undefined : cardinality('the request has two messages');
  }

  #deliver(message: Buffer): void {
    if (this.#handler.kind === 'single') {
      this.#request = message;
      return;
    }
    const bytes = messagePrefixBytes + message.length;
    this.#requestBytes -= bytes;
    this.#load.requestBytes -= bytes;
    if (this.#isPaced) this.#scheduler.onRequest();
    const pause = this.#sink?.onMessage(message);
    if (pause === undefined) return;
    this.#sinkIsBusy = true;
    void pause.then(() => this.#resumeReading());
  }

  /** Resumes delivery, starting with the buffered bytes. */
  #resumeReading(): void {
    this.#sinkIsBusy = false;
    if (this.isResponseEnded || this.#isDropping) return;
    const held = this.#held?.bytes;
    this.#held = undefined;
    let failure = held === undefined ? undefined : this.#read(held);
    if (failure === undefined && this.isRequestEnded) failure = this.#finish();
    if (failure === undefined) this.giveCredit();
    else this.#refuse(failure);
  }
}

/** gRPC prescribes UNIMPLEMENTED for a wrong number of messages. */
function cardinality(message: string): CallFailure {
  return { code: grpcCodes.UNIMPLEMENTED, message };
}

/** Returns the end offset of the message at `at`, if it is complete. */
function endOfMessage(payload: Buffer, at: number): number | undefined {
  if (payload.length - at < messagePrefixBytes) return undefined;
  const end = at + messagePrefixBytes + loadUInt32(payload, at + 1);
  return end <= payload.length ? end : undefined;
}
