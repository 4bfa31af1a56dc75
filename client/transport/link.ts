/**
 * The connection to one endpoint: dialed on demand and redialed with backoff. A host whose packets are dropped closes
 * nothing, so the link pings while calls are pending and drops a silent connection within 4 s, or later
 * if the round trip is long.
 */
import { Backoff } from '../../base/backoff.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import { within } from '../../base/waits.ts';
import {
  Connection,
  HandshakeError,
  NetworkDeniedError,
  parseEndpoint,
  withinMs,
  type ClientConnection,
  type ConnectError,
  type Field,
  type TlsTrust,
} from '../../net/index.ts';
import { LinkPace } from '../core/link-pace.ts';
import { ForeignEndpointError, UnservedEndpointError, type ClusterPin } from './cluster-pin.ts';
import { ConnectionPool, type PooledConnection } from './connection-pool.ts';
import { isWebEndpoint, WebConnection } from './web-connection.ts';
import { openSession } from './web-session.ts';

/** The backoff between dials. Short, because calls skip this endpoint meanwhile and have their own backoff. */
const reconnectMs = { first: 20, max: 1000 };
const connectMsMax = 10_000;
/** The ping interval while calls are pending, and also the ping timeout. */
const keepAliveMs = 2000;
/** How much unread data a node may send on one stream. */
const streamWindowBytes = 1024 * 1024;

/** Rejects with a `KvorumError` if it cannot connect. */
export type Dial = (signal: AbortSignal) => Promise<ClientConnection>;

export class Link {
  readonly endpoint: string;
  readonly pace: LinkPace;
  readonly #clock: Clock;
  #pingedAt = 0;
  readonly #dial: Dial;
  #connection: ClientConnection | undefined;
  #attempt: Promise<boolean> | undefined;
  #abortDial: AbortController | undefined;
  #dialWaiters = 0;
  readonly #backoff = new Backoff(reconnectMs);
  #redialAtMs = -Infinity;
  /** Connections with calls in flight: the current one, and those that are draining. */
  readonly #pingTimers = new Map<ClientConnection, Timer>();
  #isClosed = false;
  #connectError: ConnectError | undefined;

  constructor(
    endpoint: string,
    {
      fields,
      tls,
      isBackground,
      dial,
      pin,
    }: {
      readonly fields: readonly Field[];
      readonly tls?: TlsTrust | undefined;
      readonly isBackground?: boolean | undefined;
      readonly dial?: Dial | undefined;
      readonly pin?: ClusterPin | undefined;
    },
    clock: Clock,
  ) {
    this.endpoint = endpoint;
    const pace = (this.pace = new LinkPace(clock));
    // A dial may have been slow because the node was paused. A ping only lowers the estimate: it may have queued.
    const onPingAck = (): void =>
      pace.setRoundTrip(Math.min(pace.delayMs, 2 * (clock.monotonic() - this.#pingedAt)));
    const dialOne = async (signal: AbortSignal): Promise<PooledConnection> =>
      await withinMs(connectMsMax, { clock, signal }, async (limited) => {
        if (isWebEndpoint(endpoint)) {
          const url = new URL(endpoint);
          const session = await openSession(url, tls, limited);
          return new WebConnection(session, url.pathname, pin?.withCluster(fields) ?? fields, {
            pace,
            onPingAck,
          });
        }
        const observer = { onReceived: pace.track(), onCredited: pace.track(), onPingAck };
        const target = {
          ...parseEndpoint(endpoint, tls),
          fields,
          streamWindowBytes,
          isBackground,
          observer,
        };
        return await (pin?.open(endpoint, target, limited) ?? Connection.open(target, limited));
      });
    this.#dial = dial ?? (async (signal) => new ConnectionPool(await dialOne(signal), dialOne));
    this.#clock = clock;
  }

  /** The open connection, if any. Call `keepAlive` after starting a call on it. */
  get connection(): ClientConnection | undefined {
    return this.#connection?.isOpen === true ? this.#connection : undefined;
  }

  /** Why the last dial failed, if the cause needs the user's attention. */
  get connectError(): ConnectError | undefined {
    return this.#connectError;
  }

  /** Returns false if the dial fails, is in backoff, or takes longer than `timeoutMs`. */
  async connect(timeoutMs: number): Promise<boolean> {
    if (this.connection !== undefined) return true;
    if (this.#isClosed) return false;
    if (this.#attempt === undefined) {
      if (this.#clock.monotonic() < this.#redialAtMs) return false;
      this.#attempt = this.#open();
    }
    const attempt = this.#attempt;
    this.#dialWaiters += 1;
    try {
      return (await within(this.#clock, timeoutMs, attempt)) ?? false;
    } finally {
      this.#dialWaiters -= 1;
    }
  }

  /** Ends a dial that no caller waits for, because it would keep the process alive. Open connections stay. */
  abandonDial(): void {
    if (this.#attempt !== undefined && this.#dialWaiters === 0) this.#abortDial?.abort();
  }

  /** Pings the node for as long as `isAwaited` returns true. */
  keepAlive(connection: ClientConnection, isAwaited: () => boolean): void {
    if (this.#pingTimers.has(connection)) return;
    const timer = this.#clock.after(keepAliveMs + this.pace.delayMs, () => {
      // After this process was paused, timers run before I/O, so the ping response may still be unread.
      this.#clock.soon(() => {
        this.#pingTimers.delete(connection);
        if (!isAwaited()) return;
        if (!this.pace.isUploading) this.#ping(connection);
        this.keepAlive(connection, isAwaited);
      });
    });
    this.#pingTimers.set(connection, timer);
  }

  /** Closes all connections immediately. Idempotent. */
  close(): void {
    this.#isClosed = true;
    this.#abortDial?.abort();
    this.#connection?.close();
    for (const [connection, timer] of this.#pingTimers) {
      timer.cancel();
      connection.close();
    }
    this.#pingTimers.clear();
  }

  #ping(connection: ClientConnection): void {
    this.#pingedAt = this.#clock.monotonic();
    connection.checkAlive();
  }

  async #open(): Promise<boolean> {
    const abortDial = new AbortController();
    this.#abortDial = abortDial;
    try {
      const dialedAt = this.#clock.monotonic();
      const connection = await this.#dial(abortDial.signal);
      this.pace.setRoundTrip(this.#clock.monotonic() - dialedAt);
      if (this.pace.delayMs > 0) this.#ping(connection);
      this.#connection = connection;
      this.#backoff.reset();
      this.#connectError = undefined;
      if (this.#isClosed) connection.close();
      return connection.isOpen;
    } catch (error) {
      if (!(error instanceof KvorumError) && !abortDial.signal.aborted) throw error;
      const isReported =
        error instanceof HandshakeError ||
        error instanceof NetworkDeniedError ||
        error instanceof ForeignEndpointError ||
        error instanceof UnservedEndpointError;
      this.#connectError = isReported ? error : undefined;
      this.#redialAtMs = this.#clock.monotonic() + this.#backoff.next();
      return false;
    } finally {
      this.#attempt = undefined;
    }
  }
}
