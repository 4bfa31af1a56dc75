/** A gRPC client for load generation: round-robin over a fixed pool of connections, which reconnect. */
import { setMaxListeners } from 'node:events';

import type { Clock, Timer } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { CallEnd, CallHandler } from './call.ts';
import { Connection, type ConnectionOptions } from './client-connection.ts';
import { parseEndpoint } from '../socket/endpoint.ts';
import { ConnectError, PeerProtocolError } from '../socket/errors.ts';
import type { Field } from '../http2/hpack.ts';
import { withinMs } from '../socket/timeout.ts';
import type { TlsTrust } from '../socket/tls-client.ts';

/** A call times out after this many sweeps. */
const callSweepsMax = 10;
const sweepIntervalMs = 1000;
const reconnectPauseMs = 100;
const connectTimeoutMs = 5000;

export type LoadClientOptions = {
  /** At least one "host:port", or "https://host:port". */
  readonly endpoints: readonly string[];
  /** At least 1. */
  readonly connectionsPerEndpoint: number;
  /** Header fields for every call, such as the token and the database. */
  readonly fields?: readonly Field[];
  readonly tls?: TlsTrust | undefined;
};

export type LoadClientDeps = {
  readonly clock: Clock;
  /** Opens every connection and verifies the server. If absent, any server at the endpoint is trusted. */
  readonly pin?: {
    open(endpoint: string, options: ConnectionOptions, signal: AbortSignal): Promise<Connection>;
  };
};

/** The first response message, or how the call failed. */
export type UnaryResult =
  | { readonly kind: 'ok'; readonly message: Uint8Array }
  | { readonly kind: 'failed'; readonly end: CallEnd };

type Target = ConnectionOptions & { readonly endpoint: string };

/** A pool entry. Its connection is replaced on reconnect. */
type Slot = { readonly target: Target; connection: Connection };

export class LoadClient {
  readonly #clock: Clock;
  readonly #deps: LoadClientDeps;
  readonly #slots: Slot[];
  readonly #closing = new AbortController();
  #sweeper: Timer;
  #next = 0;

  /** Resolves when all connections are open. If one fails, closes the others and rejects. */
  static async open(options: LoadClientOptions, deps: LoadClientDeps): Promise<LoadClient> {
    const targets = options.endpoints.flatMap((endpoint) =>
      Array.from({ length: options.connectionsPerEndpoint }, () => ({
        endpoint,
        ...parseEndpoint(endpoint, options.tls),
        ...(options.fields !== undefined && { fields: options.fields }),
      })),
    );
    invariant(targets.length > 0, 'a client needs an endpoint and a connection');
    const closing = new AbortController();
    // Each opening connection adds a listener.
    setMaxListeners(0, closing.signal);
    const attempts = await Promise.allSettled(
      targets.map(async (target) => ({
        target,
        connection: await openConnection(target, deps, closing.signal),
      })),
    );
    const slots = attempts.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
    for (const attempt of attempts) {
      if (attempt.status === 'fulfilled') continue;
      for (const { connection } of slots) connection.close();
      throw attempt.reason;
    }
    return new LoadClient(slots, deps);
  }

  private constructor(slots: Slot[], deps: LoadClientDeps) {
    const { clock } = deps;
    this.#deps = deps;
    this.#slots = slots;
    this.#clock = clock;
    for (const slot of slots) this.#reopenOnClose(slot);
    this.#sweeper = clock.after(sweepIntervalMs, () => this.#sweep());
  }

  /** Starts a call on the next open connection. Copies `message`. The call ends as unknown after about 10 s. */
  call(path: string, message: Uint8Array, handler: CallHandler): void {
    const count = this.#slots.length;
    for (let tried = 0; tried < count; tried += 1) {
      this.#next = (this.#next + 1) % count;
      const connection = this.#slots[this.#next]?.connection;
      if (connection?.isOpen !== true) continue;
      connection.call(path, message, handler);
      return;
    }
    handler.onEnd({ kind: 'unsent', message: 'no connection is open' });
  }

  /** `call` as a promise, for single calls off the hot path. Never rejects. */
  async unary(path: string, message: Uint8Array): Promise<UnaryResult> {
    return await new Promise((resolve) => {
      let response: Uint8Array | undefined;
      this.call(path, message, {
        onMessage: (bytes) => {
          response ??= Uint8Array.from(bytes);
        },
        onEnd: (end) => {
          const isOk = end.kind === 'responded' && end.code === 0 && response !== undefined;
          resolve(
            isOk ? { kind: 'ok', message: response ?? new Uint8Array() } : { kind: 'failed', end },
          );
        },
      });
    });
  }

  /** Closes all connections at once; calls in flight end as unknown. Idempotent. */
  close(): void {
    this.#closing.abort();
    this.#sweeper.cancel();
    for (const { connection } of this.#slots) connection.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #reopenOnClose(slot: Slot): void {
    void slot.connection.closed.then(() => this.#reopenLater(slot));
  }

  #reopenLater(slot: Slot): void {
    if (this.#closing.signal.aborted) return;
    this.#clock.after(reconnectPauseMs, () => void this.#reopen(slot));
  }

  async #reopen(slot: Slot): Promise<void> {
    if (this.#closing.signal.aborted) return;
    try {
      const connection = await openConnection(slot.target, this.#deps, this.#closing.signal);
      slot.connection = connection;
      this.#reopenOnClose(slot);
    } catch (error) {
      if (!(error instanceof ConnectError || error instanceof PeerProtocolError)) throw error;
      this.#reopenLater(slot);
    }
  }

  #sweep(): void {
    for (const { connection } of this.#slots) connection.sweep(callSweepsMax);
    this.#sweeper = this.#clock.after(sweepIntervalMs, () => this.#sweep());
  }
}

async function openConnection(
  target: Target,
  { clock, pin }: LoadClientDeps,
  signal: AbortSignal,
): Promise<Connection> {
  return await withinMs(
    connectTimeoutMs,
    { clock, signal },
    async (limited) =>
      await (pin?.open(target.endpoint, target, limited) ?? Connection.open(target, limited)),
  );
}
