/**
 * The HTTP/1.1 connections of one port; the owner listens and calls `sweep`. It replaces `node:http`, with which a KV
 * Connect request cost more CPU than the same call over gRPC. Not supported: upgrades, CONNECT, compression, transfer
 * codings other than chunked, and trailers for handlers.
 */
import type { Socket } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import { ReadScheduler } from '../socket/read-scheduler.ts';
import { SweepTime } from '../socket/sweep-time.ts';
import { ResponseHeadFormatter } from './response-head.ts';
import { Http1Connection } from './connection.ts';
import type { ServerContext } from './server-context.ts';

export class Http1Server {
  readonly #context: ServerContext;
  #isDismissing = false;
  readonly #clock: Clock;
  readonly #time: SweepTime;
  readonly #connections = new Set<Http1Connection>();
  readonly #onClosed = (connection: Http1Connection): void => {
    this.#connections.delete(connection);
  };

  /** `load` may be shared with the port's HTTP/2 server. */
  constructor(
    options: Pick<ServerContext, 'bounds' | 'load' | 'unauthenticated' | 'fieldNames'>,
    deps: Pick<
      ServerContext,
      'prepare' | 'admit' | 'refuse' | 'handle' | 'onBodyDropped' | 'gate'
    > & {
      readonly clock: Clock;
    },
  ) {
    this.#clock = deps.clock;
    this.#time = new SweepTime(deps.clock);
    const { keepAliveMs } = options.bounds;
    this.#context = {
      ...options,
      ...deps,
      scheduler: new ReadScheduler(deps.clock, deps.gate),
      heads: new ResponseHeadFormatter({ keepAliveMs, wallMs: deps.clock.wall() }),
      nowMs: this.#time.now(),
      isDraining: false,
    };
  }

  /** Serves a connection. Bytes already read must have been unshifted into the socket. */
  accept(socket: Socket): void {
    const deps = { owner: this.#context, onClosed: this.#onClosed };
    const connection = new Http1Connection(socket, deps);
    this.#connections.add(connection);
    if (this.#isDismissing) connection.dismiss();
  }

  /** Enforces timeouts. Call about once a second. */
  sweep(): void {
    this.#context.nowMs = this.#time.advance();
    this.#context.heads.setTime(this.#clock.wall());
    for (const connection of this.#connections) connection.sweep();
  }

  /**
   * Adds `Connection: close` to responses. Idle connections stay open: a request may be in transit, and clients do not
   * retry one that is lost to a closed connection.
   */
  setDraining(isDraining: boolean): void {
    this.#context.isDraining = isDraining;
  }

  /** Drops connections with unfinished requests. All others, and later ones, get a 503 and are half-closed. */
  dismiss(): void {
    this.#isDismissing = true;
    for (const connection of this.#connections) connection.dismiss();
  }
}
