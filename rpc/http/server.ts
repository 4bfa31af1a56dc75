/**
 * The HTTP port: HTTP/1.1 and HTTP/2 on one listener, in cleartext or TLS, for one handler plus the health probes.
 *
 * `stop` closes the listener, fails `/readyz` and calls `onDraining`. The handler must then end its streamed bodies at
 * their next boundary, and serve other requests as usual. HTTP/2 clients get GOAWAY and HTTP/1.1 responses get
 * `Connection: close`. Exchanges still open after the grace period are aborted.
 *
 * A node that stays unready also drains its connections, so that clients can try another node behind the same name or
 * load balancer. It keeps accepting, since it may become ready again.
 *
 * Every GOAWAY ends the long-lived streams of its connection; see `HttpResponse.onDraining`.
 */
import { createServer, type Server, type Socket } from 'node:net';
import { administration } from '../../base/fair-share.ts';
import type { Clock } from '../../base/clock.ts';
import {
  addressOf,
  createTlsServer,
  Http2Server,
  Listener,
  localLedger,
  OwnerQuotas,
  PlainProtocol,
  type Admit,
  type ConnectionGate,
  type Exchange,
  type ExchangeHead,
  type LoadLedger,
  type Refuse,
  type ServerLoad,
  type TlsIdentity,
  Http1Server,
} from '../../net/index.ts';
import { httpBounds, httpUnauthenticatedBounds, type HttpBounds } from './limits.ts';
import { withHealth, type ProbedHealth } from './health.ts';
import {
  isResponse,
  textResponse,
  type HttpHandler,
  type HttpHead,
  type HttpRoutes,
} from './http-port.ts';
import { sniffVersion } from './protocol-sniffer.ts';
import { headerNames, headOf, serveExchange } from './serve-exchange.ts';

export type HttpServerOptions = {
  /** host:port, with an IPv6 host in brackets. Port 0 picks a free port. */
  readonly address: string;
  /** Cleartext if absent. */
  readonly tls?: TlsIdentity | undefined;
  /** Overrides of `httpBounds`. */
  readonly bounds?: Partial<HttpBounds>;
};

export type HttpServerDeps = HttpRoutes & {
  /** If set, unauthenticated connections are held to `anonymousBounds`. */
  readonly gate?: ConnectionGate;
  /** Set if servers in other threads share the port and its limits. */
  readonly ledger?: LoadLedger;
  /** Returns a promise, which must not reject, if a request must wait before `admit` can tell who sent it. */
  readonly prepare?: (head: HttpHead) => Promise<unknown> | undefined;
  /** For HTTP/2 requests; see `Protocol`. */
  readonly diverts?: (head: HttpHead, userAgent: string) => boolean;
  readonly health: () => ProbedHealth;
  /** Called once, when `stop` begins. Streamed bodies must end soon after. */
  readonly onDraining: () => void;
  /** The handler threw; the process must end. */
  readonly onBug: (error: unknown) => void;
  readonly clock: Clock;
};

const stopping: ProbedHealth = {
  unready: { cause: 'stopping', reason: 'this node is about to stop' },
  servesEventual: false,
  isLive: true,
};
/** Time for HTTP/1.1 clients to read the final 503. A request to a closed socket causes a reset that can destroy it. */
const finalCloseDelayMs = 250;
/** An idle HTTP/1.1 connection never closes by itself. It delays a stop only this long, for a request in transit. */
const idleGraceMs = 2000;
const idleCheckMs = 100;
const tooManyConnections = textResponse(
  503,
  'Too many connections are open on this node: this user or this database is at its share.',
);

export class HttpServer {
  readonly load: ServerLoad;
  readonly unauthenticatedLoad: ServerLoad;
  readonly #deps: HttpServerDeps;
  readonly #bounds: HttpBounds;
  readonly #http1: Http1Server;
  readonly #http2: Http2Server;
  /** The TCP sockets of all connections. */
  readonly #sockets = new Set<Socket>();
  /** Connections without a valid token so far, by `addressOf`, oldest first. */
  readonly #anonymous = new Map<string, Socket>();
  readonly #authenticated = new WeakSet<Socket>();
  /** Connections whose HTTP version is not known yet, with their start times. */
  readonly #sniffing = new Map<Socket, number>();
  /** When the node became unready, or last drained its connections. */
  #unreadyMs: number | undefined = undefined;
  #listener: Listener | undefined = undefined;
  #stopped: Promise<void> | undefined = undefined;
  /** The listener is closed and connections are draining. */
  #isStopping = false;
  /** No new request is started. */
  #isGraceOver = false;

  /** Resolves once listening. Rejects if the address cannot be bound, or the certificate or key is invalid. */
  static async open(options: HttpServerOptions, deps: HttpServerDeps): Promise<HttpServer> {
    const server = new HttpServer({ ...httpBounds, ...options.bounds }, deps);
    const onSweep = (): void => server.#sweep();
    const tcp = server.#makeTcp(options.tls);
    const listening = { clock: deps.clock, onSweep, reusePort: deps.ledger !== undefined };
    server.#listener = await Listener.open(tcp, options.address, listening);
    return server;
  }

  private constructor(bounds: HttpBounds, deps: HttpServerDeps) {
    this.#bounds = bounds;
    this.#deps = deps;
    const { clock, onBug, explain, ledger = localLedger } = deps;
    this.load = ledger.load('all');
    this.unauthenticatedLoad = ledger.load('unauthenticated');
    const health = (): ProbedHealth => (this.#isStopping ? stopping : deps.health());
    const { gate, diverts } = deps;
    const decide = withHealth(deps.admit, health);
    const quotas = new OwnerQuotas({ bounds, load: this.load }, gate, ledger);
    const prepare = (head: ExchangeHead): Promise<unknown> | undefined =>
      deps.prepare?.(headOf(head));
    const admit: Admit = (head, socket) => {
      const admission = decide(headOf(head));
      if (isResponse(admission) || admission === 'unauthenticated') return admission;
      const owner = admission === 'authenticated' ? administration : admission;
      if (!quotas.claim(socket, owner))
        return explain?.(headOf(head), tooManyConnections, false) ?? tooManyConnections;
      if (!this.#authenticated.has(socket)) {
        this.#authenticated.add(socket);
        this.#anonymous.delete(addressOf(socket));
      }
      return quotas.of(owner);
    };
    const refuse: Refuse = (head, status) => {
      const refusal = { status, body: new Uint8Array() };
      const explained = explain?.(headOf(head), refusal, false);
      if (explained !== undefined && explained !== refusal) return explained;
      // Deno repeats a request only after a 5xx. On a slow link it is late at a node that does not know its token yet.
      const isLateDeno = status === 408 && head.field('user-agent')?.startsWith('Deno/') === true;
      return isLateDeno ? { ...refusal, status: 503 } : undefined;
    };
    const unauthenticated = {
      bounds: httpUnauthenticatedBounds(bounds),
      load: this.unauthenticatedLoad,
    };
    const serving =
      (handler: HttpHandler) =>
      (exchange: Exchange): void => {
        void serveExchange(exchange, {
          handler,
          explain,
          clock,
          stallMs: bounds.unreadMsMax,
          onBug,
        });
      };
    const handle = serving(deps.handler);
    const onBodyDropped = deps.onBodyDropped && serving(deps.onBodyDropped);
    const { load } = this;
    const protocol = new PlainProtocol(
      {
        fieldNames: new Set([...headerNames, 'user-agent']),
        diverts:
          diverts &&
          (({ method, path, fields }) =>
            diverts(
              headOf({ method, target: path, field: (name) => fields.get(name), identity: fields }),
              fields.get('user-agent') ?? '',
            )),
        discardedBytesMax: bounds.discardedBytesMax,
        unauthenticated,
        prepare,
        admit,
        refuse,
        onBodyDropped,
      },
      handle,
    );
    this.#http1 = new Http1Server(
      { bounds, load, unauthenticated, fieldNames: headerNames },
      { clock, prepare, admit, refuse, handle, onBodyDropped, gate },
    );
    this.#http2 = new Http2Server({ bounds, load }, { protocol, clock, gate });
  }

  /** The bound port; 0 once closed. */
  get port(): number {
    return this.#listener?.port ?? 0;
  }

  get connectionCount(): number {
    return this.#sockets.size;
  }

  renewTls(identity: TlsIdentity): void {
    this.#listener?.renewTls(identity);
  }

  /** See `Listener.pause`. */
  pause(ms: number): boolean {
    return this.#listener?.pause(ms) ?? false;
  }

  /** Resolves when all connections are closed, at most 250 ms after `graceMs`. Idempotent. */
  async stop(graceMs: number): Promise<void> {
    this.#stopped ??= acceptBacklog().then(async () => await this.#drain(graceMs));
    await this.#stopped;
  }

  /** Like `stop`, but resolves as soon as another server can bind the address. */
  async releasePort(graceMs: number): Promise<void> {
    await acceptBacklog();
    this.#stopped ??= this.#drain(graceMs);
  }

  async #drain(graceMs: number): Promise<void> {
    const closed = this.#listener?.close();
    // Close the listener first: drained clients reconnect at once and would race with its closing.
    this.#isStopping = true;
    this.#deps.onDraining();
    this.#http1.setDraining(true);
    this.#http2.drain();
    const { clock } = this.#deps;
    const deadline = clock.monotonic() + graceMs;
    const endGrace = (): void => {
      const leftMs = deadline - clock.monotonic();
      if (leftMs > 0 && (this.load.calls > 0 || this.#http2.connectionCount > 0)) {
        timer = clock.after(Math.min(leftMs, idleCheckMs), endGrace);
        return;
      }
      this.#isGraceOver = true;
      this.#http1.dismiss();
      this.#http2.destroy();
      timer = clock.after(finalCloseDelayMs, () => {
        for (const socket of this.#sockets) socket.destroy();
      });
    };
    let timer = clock.after(Math.min(graceMs, idleGraceMs), endGrace);
    await closed;
    timer.cancel();
  }

  #makeTcp(tls: TlsIdentity | undefined): Server {
    const accept = (socket: Socket): void => this.#accept(socket);
    const tcp =
      tls === undefined
        ? createServer({ noDelay: true }, accept)
        : createTlsServer(
            tls,
            { protocols: ['h2', 'http/1.1'], handshakeMsMax: this.#bounds.arrivalMsMax },
            accept,
          );
    tcp.on('connection', (socket: Socket) => {
      if (!this.#makeCapacity()) {
        socket.destroy();
        return;
      }
      const address = addressOf(socket);
      this.#sockets.add(socket);
      this.#anonymous.set(address, socket);
      socket.on('close', () => this.#forget(socket, address));
    });
    this.#deps.gate?.guard(tcp);
    return tcp;
  }

  /** At the connection limit, evicts the oldest unauthenticated connection if there is one. */
  #makeCapacity(): boolean {
    if (this.#sockets.size < this.#bounds.connectionsMax) return true;
    for (const [address, socket] of this.#anonymous) {
      this.#forget(socket, address);
      socket.destroy();
      return true;
    }
    return false;
  }

  #forget(socket: Socket, address: string): void {
    this.#sockets.delete(socket);
    if (this.#anonymous.get(address) === socket) this.#anonymous.delete(address);
  }

  #accept(socket: Socket): void {
    this.#sniffing.set(socket, this.#deps.clock.monotonic());
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#sniffing.delete(socket));
    sniffVersion(socket, (version) => {
      this.#sniffing.delete(socket);
      if (version === 'http1') this.#http1.accept(socket);
      else if (this.#isGraceOver) socket.destroy();
      else {
        this.#http2.accept(socket);
        if (this.#isStopping) this.#http2.drain();
      }
    });
  }

  #sweep(): void {
    if (this.#stopped === undefined) this.#drainIfUnready();
    const latestMs = this.#deps.clock.monotonic() - this.#bounds.arrivalMsMax;
    for (const [socket, sinceMs] of this.#sniffing) if (sinceMs <= latestMs) socket.destroy();
    this.#http1.sweep();
    this.#http2.sweep();
    this.#deps.gate?.sweep();
  }

  /** Repeats every `unreadyMsMax`: a client that came back may reach another node next time. */
  #drainIfUnready(): void {
    if (this.#deps.health().unready === undefined) {
      this.#unreadyMs = undefined;
      this.#http1.setDraining(false);
      return;
    }
    const nowMs = this.#deps.clock.monotonic();
    this.#unreadyMs ??= nowMs;
    if (nowMs - this.#unreadyMs < this.#bounds.unreadyMsMax) return;
    this.#unreadyMs = nowMs;
    this.#http1.setDraining(true);
    this.#http2.drain();
  }
}

/**
 * Yields a full event-loop turn to accept the connections in the listen backlog. Closing the listener would reset them,
 * and clients do not retry what they sent on them.
 */
async function acceptBacklog(): Promise<void> {
  for (let turn = 0; turn < 2; turn += 1) {
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
  }
}
