/** A gRPC server on raw sockets, in cleartext or TLS. Its handlers take and return bytes. */
import { createServer } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import type { ConnectionGate } from '../socket/connection-gate.ts';
import { localLedger, type LoadLedger } from '../socket/ledger.ts';
import type { ServerBounds, ServerLoad } from '../socket/server-limits.ts';
import { Http2Server } from '../http2/server.ts';
import { GrpcProtocol, type GrpcProtocolDeps } from './grpc-protocol.ts';
import { OwnerQuotas } from '../socket/owner-quotas.ts';
import { Listener } from '../socket/listener.ts';
import { Handshakes, serveTls, type TlsIdentity } from '../socket/tls-server.ts';

export type GrpcServerDeps = GrpcProtocolDeps & {
  readonly clock: Clock;
  /** Set on a client port, to hold unauthenticated connections to `anonymousBounds`. */
  readonly gate?: ConnectionGate | undefined;
  /** Set if servers in other threads share the port and its limits. */
  readonly ledger?: LoadLedger;
};

export type GrpcServerOptions = {
  /** host:port, with an IPv6 host in brackets. Port 0 picks a free port. */
  readonly address: string;
  readonly bounds: ServerBounds;
  /** Cleartext if absent. */
  readonly tls?: TlsIdentity | undefined;
};

export class GrpcServer {
  readonly #http2: Http2Server;
  readonly #handshakes: Handshakes;
  readonly #listener: Listener;
  readonly #clock: Clock;
  #stopped: Promise<void> | undefined = undefined;

  /** Resolves once listening. Rejects if the address cannot be bound, or the certificate or key is invalid. */
  static async open(options: GrpcServerOptions, deps: GrpcServerDeps): Promise<GrpcServer> {
    const { clock, gate, ledger = localLedger } = deps;
    const load = ledger.load('all');
    const quotas = deps.auth && new OwnerQuotas({ bounds: options.bounds, load }, gate, ledger);
    const protocol = new GrpcProtocol(deps, quotas);
    const http2 = new Http2Server({ bounds: options.bounds, load }, { protocol, clock, gate });
    const handshakes = new Handshakes();
    const tcp =
      options.tls === undefined
        ? createServer((socket) => http2.accept(socket))
        : serveTls(options.tls, http2, handshakes);
    gate?.guard(tcp);
    const listener = await Listener.open(tcp, options.address, {
      clock,
      reusePort: ledger !== localLedger,
      onSweep: () => {
        http2.sweep();
        gate?.sweep();
      },
    });
    return new GrpcServer({ http2, handshakes }, listener, clock);
  }

  private constructor(
    { http2, handshakes }: { readonly http2: Http2Server; readonly handshakes: Handshakes },
    listener: Listener,
    clock: Clock,
  ) {
    this.#http2 = http2;
    this.#handshakes = handshakes;
    this.#listener = listener;
    this.#clock = clock;
  }

  /** The bound port; 0 once closed. */
  get port(): number {
    return this.#listener.port;
  }

  get bounds(): ServerBounds {
    return this.#http2.bounds;
  }

  get load(): ServerLoad {
    return this.#http2.load;
  }

  get connectionCount(): number {
    return this.#http2.connectionCount;
  }

  renewTls(identity: TlsIdentity): void {
    this.#listener.renewTls(identity);
  }

  /** Stops accepting, sends GOAWAY, and drops the remaining connections after `graceMs`. Idempotent. */
  async stop(graceMs: number): Promise<void> {
    this.#stopped ??= this.#drain(graceMs);
    await this.#stopped;
  }

  /** Stops accepting and drops all connections. */
  destroy(): void {
    void this.#listener.close();
    this.#handshakes.destroy();
    this.#http2.destroy();
  }

  async #drain(graceMs: number): Promise<void> {
    const closed = this.#listener.close();
    // These connections have no requests yet.
    this.#handshakes.destroy();
    this.#http2.drain();
    const grace = this.#clock.after(graceMs, () => this.#http2.destroy());
    await closed;
    grace.cancel();
  }
}
