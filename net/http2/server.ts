/**
 * The HTTP/2 connections of one port and their shared quota. The owner listens and calls `sweep`; the `Protocol`
 * interprets requests. Timeouts are checked by the sweep, so a call needs no timer.
 */
import type { Socket } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import type { ConnectionGate } from '../socket/connection-gate.ts';
import type { ServerBounds, ServerLoad } from '../socket/server-limits.ts';
import { ReadScheduler } from '../socket/read-scheduler.ts';
import { SweepTime } from '../socket/sweep-time.ts';
import { ServerConnection, type ServerContext } from './server-connection.ts';
import type { Protocol } from './protocol.ts';

/** Most responses of a local cluster are sent sooner, and carry the ack themselves. */
const earlyAckMs = 4;

export class Http2Server implements ServerContext {
  readonly protocol: Protocol;
  readonly bounds: ServerBounds;
  readonly load: ServerLoad;
  readonly scheduler: ReadScheduler;
  readonly gate: ConnectionGate | undefined;
  readonly #clock: Clock;
  readonly #time: SweepTime;
  readonly #connections = new Set<ServerConnection>();
  /** The connections that get an ack when the timer fires. */
  readonly #pending = new Set<ServerConnection>();
  /** The connections that get an ack at the end of this turn, unless they have read more by then. */
  readonly #stalled = new Set<ServerConnection>();
  #nowMs: number;

  /** `load` may be shared with the port's HTTP/1.1 server. */
  constructor(
    options: { readonly bounds: ServerBounds; readonly load: ServerLoad },
    deps: {
      readonly protocol: Protocol;
      readonly clock: Clock;
      readonly gate?: ConnectionGate | undefined;
    },
  ) {
    this.bounds = options.bounds;
    this.load = options.load;
    this.protocol = deps.protocol;
    this.scheduler = new ReadScheduler(deps.clock, deps.gate);
    this.gate = deps.gate;
    this.#clock = deps.clock;
    this.#time = new SweepTime(deps.clock);
    this.#nowMs = this.#time.now();
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  onPending(connection: ServerConnection): void {
    if (this.protocol.needsEarlyAck !== true) return;
    if (this.#pending.size === 0) this.#clock.after(earlyAckMs, () => this.#acknowledge());
    this.#pending.add(connection);
  }

  #acknowledge(): void {
    for (const connection of this.#pending) connection.acknowledge();
    this.#pending.clear();
  }

  onStalled(connection: ServerConnection): void {
    if (this.protocol.needsEarlyAck !== true) return;
    if (this.#stalled.size === 0) this.#clock.soon(() => this.#acknowledgeStalled());
    this.#stalled.add(connection);
  }

  #acknowledgeStalled(): void {
    for (const connection of this.#stalled) connection.acknowledgeStalled();
    this.#stalled.clear();
  }

  onClosed(connection: ServerConnection): void {
    this.#connections.delete(connection);
  }

  /** Serves a connection, or closes it if the server is full. */
  accept(socket: Socket): void {
    const hasCapacity =
      this.#connections.size < this.bounds.connectionsMax || this.evictUnauthenticated();
    if (hasCapacity) this.#connections.add(new ServerConnection(socket, this));
    else socket.destroy();
  }

  /** Enforces timeouts. Call about once a second. */
  sweep(): void {
    this.#nowMs = this.#time.advance();
    for (const connection of this.#connections) connection.sweep();
  }

  /** Starts a graceful shutdown of every connection. */
  drain(): void {
    for (const connection of this.#connections) connection.drain();
  }

  destroy(): void {
    for (const connection of this.#connections) connection.destroy();
  }

  /** Drops the oldest unauthenticated connection, if allowed. Returns whether it did. */
  evictUnauthenticated(): boolean {
    if (!this.bounds.evictsWhenFull) return false;
    for (const connection of this.#connections) {
      if (connection.isAuthenticated) continue;
      connection.destroy();
      return true;
    }
    return false;
  }
}
