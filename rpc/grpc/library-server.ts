/**
 * Serves the same handlers through grpc-js (`--grpc-server library`), to isolate faults in our own HTTP/2 and as a
 * fallback for incompatible clients. It is not the default, because it costs more CPU per call than the call itself.
 *
 * Its protection is weaker:
 * - An unauthenticated connection is closed without GOAWAY, and its bytes are checked only once a second.
 * - A request's bytes count only once it is complete.
 * - A streaming handler may have 16 messages buffered.
 * - A client that does not read loses its connection, not just its call.
 * - Of two `authorization` headers, the first is used.
 */
import { createServer, type Socket } from 'node:net';
import { Metadata, Server, ServerCredentials } from '@grpc/grpc-js';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { Clock } from '../../base/clock.ts';
import {
  anonymousBounds,
  errorCode,
  Handshakes,
  Listener,
  narrowQuota,
  ownerOfCall,
  OwnerQuotas,
  serveTls,
  shareOf,
  type TlsIdentity,
  type CallFailure,
  type CallHead,
  type ServerBounds,
  type ServerLoad,
  type Quota,
  type GrpcServerDeps,
  type GrpcServerOptions,
  type MethodHandler,
  type RequestSink,
  type ServerCall,
} from '../../net/index.ts';
import { pipelineMessageBytesMax } from '../../api/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { unknownMethod } from './unimplemented.ts';

type LibraryCall = ServerDuplexStream<Buffer, Buffer>;
type AdaptedCallDeps = Pick<GrpcServerDeps, 'refusal' | 'clock'> & {
  readonly bounds: ServerBounds;
  readonly load: ServerLoad;
  readonly head: CallHead;
  /** The quota is that of the call's database. */
  readonly isShare: boolean;
  readonly client: Client | undefined;
};

/** The used part of Node's HTTP/2 server. */
type SessionSource = { on(event: 'session', listener: (session: Session) => void): void };
type Session = {
  readonly socket: Socket;
  once(event: 'goaway', listener: (code: number) => void): void;
};

type Client = {
  readonly socket: Socket;
  /** Present until a call has brought a valid token. */
  anonymous: { readonly calls: Set<AdaptedCall>; share?: Quota } | undefined;
  /** The client has left a silent node, and has not ended its calls; see `ServerCall.isLost`. */
  hasGivenUp?: boolean;
};

const messageCharactersMax = 1024;
const pathCharactersMax = 256;
/** grpc-js buffers a whole message before it can be rejected. This allows for one value of the maximum size. */
const anonymousBytesReadMax = 128 * 1024;

/** A drop-in replacement for `GrpcServer`. */
export class LibraryServer {
  readonly load: ServerLoad = { calls: 0, requestBytes: 0, responseBytes: 0 };
  readonly bounds: ServerBounds;
  readonly #clock: Clock;
  readonly #deps: GrpcServerDeps;
  readonly #quotas: OwnerQuotas;
  /** Calls without a valid token share like one more database. */
  readonly #unauthenticated: Quota;
  /** Empty without TLS. */
  readonly #handshakes = new Handshakes();
  readonly #calls = new Set<AdaptedCall>();
  /** By peer address, as `getPeer` returns it. */
  readonly #clients = new Map<string, Client>();
  readonly #connections: ReturnType<Server['createConnectionInjector']>;
  #listener: Listener | undefined = undefined;

  static async open(
    { address, bounds, tls }: GrpcServerOptions,
    deps: GrpcServerDeps,
  ): Promise<LibraryServer> {
    const server = new LibraryServer(bounds, deps);
    const tcp =
      tls === undefined
        ? createServer((socket) => server.accept(socket))
        : serveTls(tls, server, server.#handshakes);
    deps.gate?.guard(tcp);
    server.#listener = await Listener.open(tcp, address, {
      clock: deps.clock,
      onSweep: () => {
        server.#sweep();
      },
    });
    return server;
  }

  private constructor(bounds: ServerBounds, deps: GrpcServerDeps) {
    this.bounds = bounds;
    this.#clock = deps.clock;
    this.#deps = deps;
    this.#quotas = new OwnerQuotas(this, deps.gate);
    this.#unauthenticated = shareOf(this);
    const library = new Server({
      'grpc.max_concurrent_streams': bounds.streamsPerConnectionMax,
      // The largest of any method; each call checks its own limit.
      'grpc.max_receive_message_length': pipelineMessageBytesMax,
      'grpc.keepalive_time_ms': bounds.keepaliveIntervalMs,
      'grpc.keepalive_timeout_ms': bounds.keepaliveTimeoutMs,
      'grpc.enable_channelz': 0,
    });
    // grpc-js has no public way to serve an unknown method, and its own refusal has no error details.
    const retrieveHandler = (path: string): object => {
      const handler = deps.handlers.get(path);
      const func = (call: LibraryCall): void => {
        if (handler === undefined) failCall(call, unknownMethod(path.slice(0, pathCharactersMax)));
        else this.#begin(call, handler);
      };
      // Unary methods too, so that a call counts from the moment its headers arrive.
      return { path, func, serialize: identity, deserialize: identity, type: 'bidi' };
    };
    Object.assign(library, { _retrieveHandler: retrieveHandler });
    this.#connections = library.createConnectionInjector(ServerCredentials.createInsecure());
    // Nor does grpc-js report a client's GOAWAY.
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a private field, which a test depends on
    const servers = Reflect.get(library, 'http2Servers') as Map<SessionSource, unknown>;
    for (const server of servers.keys()) {
      server.on('session', (session) => {
        const client = this.#clients.get(peerOf(session.socket));
        session.once('goaway', (code) => {
          if (client !== undefined) client.hasGivenUp = code === errorCode.cancel;
        });
      });
    }
  }

  /** The bound port; 0 after `stop`. */
  get port(): number {
    return this.#listener?.port ?? 0;
  }

  renewTls(renewed: TlsIdentity): void {
    this.#listener?.renewTls(renewed);
  }

  /** Like `GrpcServer.stop`, but calls that are still in transit are refused. */
  async stop(graceMs: number): Promise<void> {
    const closed = this.#listener?.close();
    this.#handshakes.destroy();
    this.#connections.drain(graceMs);
    const grace = this.#clock.after(graceMs, () => {
      for (const { socket } of this.#clients.values()) socket.destroy();
    });
    await closed;
    grace.cancel();
  }

  get connectionCount(): number {
    return this.#clients.size;
  }

  /** This server never evicts an unauthenticated connection. */
  evictUnauthenticated(): boolean {
    return false;
  }

  accept(socket: Socket): void {
    if (this.#clients.size >= this.bounds.connectionsMax) {
      socket.destroy();
      return;
    }
    const peer = peerOf(socket);
    const { gate } = this.#deps;
    const client: Client = { socket, anonymous: gate && { calls: new Set() } };
    this.#clients.set(peer, client);
    socket.once('close', () => this.#clients.delete(peer));
    gate?.watch(socket, () => !this.#isAnonymous(client));
    this.#connections.injectConnection(socket);
  }

  #begin(call: LibraryCall, handler: MethodHandler): void {
    const head = headOf(call.metadata);
    const prepared = this.#deps.auth?.prepare?.(head);
    if (prepared === undefined) this.#admit(call, handler, head);
    else {
      void prepared.then(() => {
        if (!call.cancelled) this.#admit(call, handler, head);
      });
    }
  }

  #admit(call: LibraryCall, handler: MethodHandler, head: CallHead): void {
    const { auth } = this.#deps;
    const client = this.#clients.get(call.getPeer());
    const owner = ownerOfCall(auth, head, call.getPath());
    const isClaimed =
      client !== undefined && owner !== undefined && this.#quotas.claim(client.socket, owner);
    if (isClaimed) client.anonymous = undefined;
    const anonymous = client?.anonymous;
    const own = { callsMax: anonymousBounds.callsMax, requestBytesMax: Infinity };
    const { bounds, load } =
      anonymous === undefined
        ? owner === undefined
          ? this.#unauthenticated
          : this.#quotas.of(owner)
        : (anonymous.share ??= narrowQuota(this.#unauthenticated, own));
    const isShare = owner !== undefined;
    const adapted = new AdaptedCall(call, handler, {
      ...this.#deps,
      bounds,
      load,
      head,
      isShare,
      client,
    });
    const isRefused = isShare && anonymous !== undefined;
    this.#calls.add(adapted);
    if (!isRefused) anonymous?.calls.add(adapted);
    call.once('close', () => {
      this.#calls.delete(adapted);
      anonymous?.calls.delete(adapted);
    });
    if (isRefused)
      adapted.fail(this.#deps.refusal('too many connections are open on this node', true));
    else adapted.open();
  }

  /** Rechecks the tokens of open calls, since this node may have applied one of them by now. */
  #isAnonymous(client: Client): boolean {
    const calls = [...(client.anonymous?.calls ?? [])];
    if (calls.some(({ head }) => this.#deps.auth?.isAuthenticated(head)))
      client.anonymous = undefined;
    return client.anonymous !== undefined;
  }

  #sweep(): void {
    for (const client of this.#clients.values()) {
      if (this.#isAnonymous(client) && client.socket.bytesRead > anonymousBytesReadMax)
        client.socket.destroy();
    }
    this.#deps.gate?.sweep();
    for (const call of this.#calls) {
      if (call.isLate()) call.refuseLate();
      else if (call.isUnread()) this.#clients.get(call.peer)?.socket.destroy();
    }
  }
}

/** Adapts a grpc-js call to `ServerCall`. */
class AdaptedCall implements ServerCall {
  readonly head: CallHead;
  readonly timeoutMs: number | undefined;
  isLost = false;
  onCancelled: (() => void) | undefined = undefined;
  readonly #call: LibraryCall;
  readonly #handler: MethodHandler;
  readonly #deps: AdaptedCallDeps;
  readonly #sinceMs: number;
  #respondedMs: number | undefined = undefined;
  #isHalfClosed = false;
  /** The handler has started and has not ended the call. */
  #isHandling = false;
  #isClosed = false;
  #isReleased = false;
  #requestBytes = 0;
  #responseBytes = 0;

  constructor(call: LibraryCall, handler: MethodHandler, deps: AdaptedCallDeps) {
    this.#call = call;
    this.#handler = handler;
    this.#deps = deps;
    this.#sinceMs = deps.clock.monotonic();
    this.head = deps.head;
    const deadline = Number(call.getDeadline());
    this.timeoutMs = deadline === Infinity ? undefined : Math.max(0, deadline - deps.clock.wall());
    deps.load.calls += 1;
    // grpc-js emits this whenever a call ends, even successfully.
    call.once('cancelled', () => {
      this.#onClosed();
    });
  }

  get isCancelled(): boolean {
    return this.#isClosed;
  }

  get remoteAddress(): string | undefined {
    return this.peer.replace(/:\d+$/, '');
  }

  get peer(): string {
    return this.#call.getPeer();
  }

  /** Starts reading the request. */
  open(): void {
    const { load, bounds, refusal } = this.#deps;
    if (load.calls > bounds.callsMax) {
      this.#refuse(refusal('too many calls are open on this node', this.#deps.isShare));
      return;
    }
    const sink = this.#openSink();
    const messageBytesMax = sink.messageBytesMax ?? bounds.messageBytesMax;
    /** Set while the sink is busy with the last message. */
    let pause: Promise<void> | undefined;
    this.#call.on('data', (message: Buffer) => {
      if (this.#respondedMs !== undefined) return;
      if (message.length > messageBytesMax) {
        const text = `the request message has ${message.length} bytes, ${messageBytesMax} are allowed`;
        this.#refuse({ code: grpcCodes.RESOURCE_EXHAUSTED, message: text });
        return;
      }
      pause = sink.onMessage(message);
      if (pause === undefined) return;
      this.#call.pause();
      void pause.then(() => this.#call.resume());
    });
    const finish = (): void => {
      if (this.#respondedMs === undefined) sink.onEnd();
    };
    this.#call.on('end', () => {
      this.#isHalfClosed = true;
      // grpc-js emits 'end' even while the stream is paused.
      if (pause === undefined) finish();
      else void pause.then(finish);
    });
  }

  /** The request has not arrived within `arrivalMsMax`. */
  isLate(): boolean {
    const isLongLived = this.#handler.kind === 'stream' && this.#handler.isLongLived === true;
    if (isLongLived || this.#isHalfClosed || this.#respondedMs !== undefined) return false;
    return this.#deps.clock.monotonic() - this.#sinceMs >= this.#deps.bounds.arrivalMsMax;
  }

  refuseLate(): void {
    this.#refuse(this.#deps.refusal('the request did not arrive in time'));
  }

  /** The client has not read the response within `unreadMsMax`. */
  isUnread(): boolean {
    const sinceMs = this.#respondedMs;
    if (sinceMs === undefined || this.#isClosed) return false;
    return this.#deps.clock.monotonic() - sinceMs >= this.#deps.bounds.unreadMsMax;
  }

  tryRespond(message: Uint8Array): boolean {
    if (!this.tryWrite(message, () => undefined)) return false;
    this.end();
    return true;
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    if (this.#respondedMs !== undefined) return true;
    const { load, bounds } = this.#deps;
    const heldBytes = message.length <= bounds.smallResponseBytesMax ? 0 : message.length;
    if (heldBytes > 0 && load.responseBytes + heldBytes > bounds.responseBytesMax) return false;
    this.#responseBytes += heldBytes;
    load.responseBytes += heldBytes;
    this.#call.write(Buffer.from(message), () => {
      if (this.#isClosed) return;
      this.#responseBytes -= heldBytes;
      load.responseBytes -= heldBytes;
      onSent();
    });
    return true;
  }

  keep(bytes: number): () => void {
    this.#requestBytes += bytes;
    this.#deps.load.requestBytes += bytes;
    return () => {
      if (this.#isReleased) return;
      this.#requestBytes -= bytes;
      this.#deps.load.requestBytes -= bytes;
    };
  }

  end(): void {
    if (this.#respondedMs === undefined) {
      this.#respondedMs = this.#deps.clock.monotonic();
      this.#call.end();
    }
    this.#handled();
  }

  fail(failure: CallFailure): void {
    this.#refuse(failure);
    this.#handled();
  }

  #openSink(): RequestSink {
    const handler = this.#handler;
    if (handler.kind === 'stream') {
      this.#isHandling = true;
      return handler.open(this);
    }
    let request: Buffer | undefined;
    return {
      onMessage: (message) => {
        const { load, bounds, refusal } = this.#deps;
        if (request !== undefined) this.#refuse(cardinality('the request has two messages'));
        else if (load.requestBytes + message.length > bounds.requestBytesMax) {
          this.#refuse(refusal('too many requests are arriving at this node', this.#deps.isShare));
        }
        request = message;
        this.keep(message.length);
        return undefined;
      },
      onEnd: () => {
        if (request === undefined) this.#refuse(cardinality('the request has no message'));
        else {
          this.#isHandling = true;
          handler.handle(this, request);
          // A stream must not keep the request's pool alive.
          request = undefined;
        }
      },
    };
  }

  /** Sends an error status. The handler may still be running. */
  #refuse(failure: CallFailure): void {
    if (this.#respondedMs !== undefined) return;
    this.#respondedMs = this.#deps.clock.monotonic();
    failCall(this.#call, failure);
  }

  #onClosed(): void {
    this.#isClosed = true;
    const { socket, hasGivenUp = false } = this.#deps.client ?? {};
    // This side ends the connection first if the client has gone silent.
    this.isLost = hasGivenUp || (socket?.writableEnded === true && !socket.readableEnded);
    this.#respondedMs ??= this.#deps.clock.monotonic();
    this.#deps.load.responseBytes -= this.#responseBytes;
    if (this.#isHandling) this.onCancelled?.();
    else this.#release();
  }

  #handled(): void {
    if (!this.#isHandling) return;
    this.#isHandling = false;
    if (this.#isClosed) this.#release();
  }

  #release(): void {
    this.#isReleased = true;
    this.#deps.load.calls -= 1;
    this.#deps.load.requestBytes -= this.#requestBytes;
  }
}

function peerOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}

function failCall(call: LibraryCall, { code, message, details }: CallFailure): void {
  const metadata = new Metadata();
  if (details !== undefined) metadata.set('grpc-status-details-bin', Buffer.from(details));
  // Replaces lone surrogates, on which grpc-js throws.
  const text = Buffer.from(message.slice(0, messageCharactersMax)).toString();
  call.emit('error', { code, details: text, metadata });
}

function headOf(metadata: Metadata): CallHead {
  return {
    authorization: onlyText(metadata, 'authorization'),
    database: onlyText(metadata, 'kvorum-database'),
    cluster: onlyText(metadata, 'kvorum-cluster'),
  };
}

function identity(bytes: Buffer): Buffer {
  return bytes;
}

/** Returns a header's value; empty if it was repeated, which grpc-js shows as a comma-separated list. */
function onlyText(metadata: Metadata, name: string): string | undefined {
  const [value] = metadata.get(name);
  if (value === undefined) return undefined;
  return String(value).includes(',') ? '' : String(value);
}

/** The status that gRPC prescribes for a wrong number of messages. */
function cardinality(message: string): CallFailure {
  return { code: grpcCodes.UNIMPLEMENTED, message };
}
