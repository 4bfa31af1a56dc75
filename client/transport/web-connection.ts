/**
 * gRPC-Web calls to a node's HTTP port, directly or through proxies. A call is one POST with a complete body, and its
 * status is the last frame of the response, so it needs no trailers. There are no client streams.
 */
import type { ClientHttp2Session, ClientHttp2Stream, OutgoingHttpHeaders } from 'node:http2';
import { errorCode, formatGrpcTimeout } from '../../net/index.ts';
import type { CallEnd, CallHandler, Field, RequestStream } from '../../net/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import type { LinkPace, OnBytes } from '../core/link-pace.ts';
import type { PooledConnection } from './connection-pool.ts';
import { frameOf, WebFrames } from '../core/web-frames.ts';

const contentType = 'application/grpc-web+proto';

/** An endpoint with a path, such as `https://host/kv/v2`, is a node's data path. Any other is a gRPC listener. */
export function isWebEndpoint(endpoint: string): boolean {
  return /^https?:\/\/[^/]+\//.test(endpoint);
}

type WebConnectionDeps = { readonly pace: LinkPace; readonly onPingAck: () => void };

export class WebConnection implements PooledConnection {
  readonly closed: Promise<void>;
  readonly #session: ClientHttp2Session;
  readonly #path: string;
  readonly #headers: OutgoingHttpHeaders;
  readonly #calls = new Set<WebCall>();
  /** Nothing has arrived since the last PING. */
  #isSilent = false;
  /** As of that PING. Flow-control credit for a slow request shows only here. */
  #readBytes = 0;
  /** In Deno, the session itself closes only a turn later. */
  #hasGoaway = false;
  readonly #deps: WebConnectionDeps;

  /** `path` is the data path, and `fields` go with every call. */
  constructor(
    session: ClientHttp2Session,
    path: string,
    fields: readonly Field[],
    deps: WebConnectionDeps,
  ) {
    this.#deps = deps;
    this.#session = session;
    this.#path = path;
    this.#headers = { ':method': 'POST', 'content-type': contentType };
    for (const [name, value] of fields) this.#headers[name] = value;
    session.once('goaway', () => (this.#hasGoaway = true));
    this.closed = new Promise((resolve) => {
      session.once('close', resolve);
    });
  }

  /** False after a GOAWAY too. */
  get isOpen(): boolean {
    return !this.#hasGoaway && !this.#session.closed && !this.#session.destroyed;
  }

  get hasFreeStream(): boolean {
    const { maxConcurrentStreams = Infinity } = this.#session.remoteSettings;
    return this.isOpen && this.#calls.size < maxConcurrentStreams;
  }

  get callsInFlight(): number {
    return this.#calls.size;
  }

  stream(
    path: string,
    handler: CallHandler,
    { timeoutMs = Infinity, fields = [] }: Parameters<PooledConnection['stream']>[2] = {},
  ): RequestStream {
    const headers = {
      ':path': this.#path + path,
      'grpc-timeout': formatGrpcTimeout(timeoutMs),
      ...Object.fromEntries(fields),
    };
    const onBytes = this.#deps.pace.track();
    const call: WebCall = new WebCall(handler, {
      request: (bytes) =>
        this.isOpen
          ? this.#session.request({ 'content-length': bytes, ...this.#headers, ...headers })
          : undefined,
      onData: (isPartial) => {
        onBytes(isPartial);
        this.#isSilent = false;
      },
      onEnd: () => this.#calls.delete(call),
    });
    this.#calls.add(call);
    return call;
  }

  /** Closes the connection if nothing has arrived since the previous check; otherwise sends a PING. */
  checkAlive(): void {
    if (this.#session.destroyed) return;
    const readBytes = this.#session.socket.bytesRead || 0;
    if (this.#isSilent && readBytes === this.#readBytes) this.close();
    this.#readBytes = readBytes;
    // A draining session cannot ping; its calls have their own time limits.
    if (!this.isOpen) return;
    this.#isSilent = true;
    this.#session.ping((error) => {
      if (error) return;
      this.#isSilent = false;
      this.#deps.onPingAck();
    });
  }

  close(): void {
    this.#session.destroy();
    for (const call of this.#calls) call.cancel('the connection was closed');
  }

  closeWhenIdle(): void {
    this.#session.close();
  }
}

type WebCallDeps = {
  /** Starts the request, for a body of this size. Returns undefined if the connection is closed. */
  readonly request: (bytes: number) => ClientHttp2Stream | undefined;
  readonly onData: OnBytes;
  readonly onEnd: () => void;
};

class WebCall implements RequestStream {
  readonly #handler: CallHandler;
  readonly #deps: WebCallDeps;
  #stream: ClientHttp2Stream | undefined;
  #hasEnded = false;

  constructor(handler: CallHandler, deps: WebCallDeps) {
    this.#handler = handler;
    this.#deps = deps;
  }

  write(): void {
    const message = 'gRPC-Web has no client streams';
    this.#finish({ kind: 'responded', code: grpcCodes.UNIMPLEMENTED, message });
  }

  /** Sends the request. */
  end(message: Uint8Array = new Uint8Array()): void {
    if (this.#hasEnded || this.#stream !== undefined) return;
    const body = frameOf(message);
    const stream = (this.#stream = this.#deps.request(body.length));
    if (stream === undefined) {
      this.#finish({ kind: 'unsent', message: 'the connection was closed' });
      return;
    }
    let end: CallEnd = { kind: 'unknown', reason: 'lost', message: 'the response ended early' };
    const frames = new WebFrames((response) => {
      if (!this.#hasEnded) this.#handler.onMessage(response);
    });
    stream.on('response', ({ ':status': status = 0, 'content-type': type = '' }) => {
      if (status === 200 && type.startsWith('application/grpc-web')) return;
      this.#finish(endOfHttpStatus(status));
    });
    stream.on('data', (bytes: Buffer) => {
      const status = frames.push(bytes);
      this.#deps.onData(frames.isInsideFrame);
      if (status === undefined) return;
      // The server ends the stream next. Resetting it would cost a proxy its connection to the node.
      this.#finish(status, status.kind !== 'responded');
    });
    stream.on('error', (error: Error) => {
      const isRefused = stream.rstCode === errorCode.refusedStream;
      end = isRefused
        ? { kind: 'unsent', message: error.message }
        : { kind: 'unknown', reason: 'lost', message: error.message };
    });
    stream.on('close', () => this.#finish(end));
    stream.end(body);
  }

  cancel(message: string): void {
    this.#finish({ kind: 'unknown', reason: 'timeout', message });
  }

  hold(isPaused: boolean): void {
    if (isPaused && !this.#hasEnded) this.#stream?.pause();
    else this.#stream?.resume();
  }

  #finish(end: CallEnd, resets = true): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    if (resets) this.#stream?.close(errorCode.cancel);
    this.#stream?.resume();
    this.#deps.onEnd();
    this.#handler.onEnd(end);
  }
}

/** A plain HTTP response may come from a proxy that has passed a write on, so the end has no error details. */
function endOfHttpStatus(status: number): CallEnd {
  const message = `HTTP status ${status} without a gRPC status`;
  if (status === 401)
    return { kind: 'responded', code: grpcCodes.UNAUTHENTICATED, message: 'Invalid access token.' };
  if (status === 404) return { kind: 'responded', code: grpcCodes.NOT_FOUND, message };
  if ([400, 403, 405, 413].includes(status)) {
    return { kind: 'responded', code: grpcCodes.INVALID_ARGUMENT, message };
  }
  return { kind: 'unknown', reason: 'lost', message };
}
