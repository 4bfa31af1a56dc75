/** A listening socket with a once-a-second timer, on which its connections check their timeouts. */
import type { Server as TcpServer } from 'node:net';
import type { Clock, Timer } from '../../base/clock.ts';
import { sweepIntervalMs } from './sweep-time.ts';
import { renewIdentity, type TlsIdentity } from './tls-server.ts';

export type ListenerDeps = {
  readonly clock: Clock;
  /** Called on binding, then once a second. Must not throw. */
  readonly onSweep: () => void;
  /** Other threads listen at the same address, and the kernel spreads the connections. */
  readonly reusePort?: boolean | undefined;
};

export class Listener {
  readonly #tcp: TcpServer;
  readonly #deps: ListenerDeps;
  #sweeper: Timer | undefined = undefined;
  #reopener: Timer | undefined = undefined;
  #closed: Promise<void> | undefined = undefined;

  /** Listens at host:port, with an IPv6 host in brackets. Port 0 picks a free port. Rejects if binding fails. */
  static async open(tcp: TcpServer, address: string, deps: ListenerDeps): Promise<Listener> {
    const colon = address.lastIndexOf(':');
    const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
    await new Promise<void>((resolve, reject) => {
      tcp.once('error', reject);
      const shared = deps.reusePort === true && { reusePort: true };
      tcp.listen({ host, port: Number(address.slice(colon + 1)), ...shared }, () => {
        tcp.off('error', reject);
        resolve();
      });
    });
    // A failed accept, such as EMFILE, affects only that client.
    tcp.on('error', () => undefined);
    const listener = new Listener(tcp, deps);
    listener.#sweep();
    return listener;
  }

  private constructor(tcp: TcpServer, deps: ListenerDeps) {
    this.#tcp = tcp;
    this.#deps = deps;
  }

  /** The bound port; 0 once closed. */
  get port(): number {
    const address = this.#tcp.address();
    return typeof address === 'object' && address !== null ? address.port : 0;
  }

  /** Replaces the certificate for new connections. Does nothing without TLS. */
  renewTls(identity: TlsIdentity): void {
    renewIdentity(this.#tcp, identity);
  }

  /** Refuses new connections for `ms`. Returns false, and does nothing, if it refuses them already. */
  pause(ms: number): boolean {
    const bound = this.#tcp.address();
    if (typeof bound !== 'object' || bound === null) return false;
    this.#tcp.close();
    this.#reopener = this.#deps.clock.after(ms, () => this.#tcp.listen(bound.port, bound.address));
    return true;
  }

  /** Stops accepting, and keeps sweeping until the last connection closes. Idempotent. */
  async close(): Promise<void> {
    this.#reopener?.cancel();
    this.#closed ??= new Promise((resolve) => {
      this.#tcp.close(() => {
        this.#sweeper?.cancel();
        resolve();
      });
    });
    await this.#closed;
  }

  #sweep(): void {
    this.#deps.onSweep();
    this.#sweeper = this.#deps.clock.after(sweepIntervalMs, () => {
      this.#sweep();
    });
  }
}
