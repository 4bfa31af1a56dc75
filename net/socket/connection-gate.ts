/**
 * Tracks the connections of all client ports of a node. It keeps their number within the available file descriptors,
 * shares them among their owners, and closes those that do not authenticate in time.
 */
import type { Server, Socket } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import {
  administration,
  capacityOf,
  limitWithin,
  type FairShare,
  type Party,
} from '../../base/fair-share.ts';
import { anonymousBounds } from './anonymous-limits.ts';
import { localLedger } from './ledger.ts';
import type { ServerLoad } from './server-limits.ts';
import { SweepTime } from './sweep-time.ts';
import { addressOf } from './tls-server.ts';

type Anonymous = {
  /** The TCP socket, even with TLS. */
  readonly socket: Socket;
  readonly sinceMs: number;
  isAuthenticated: () => boolean;
};

/** However many databases use up their shares, they leave a sixteenth of the limit to administration, and at most this. */
const reservedMax = 64;

export type ConnectionCounts = {
  readonly open: number;
  /** Connections that were closed, and requests that were refused, at a limit on connections. */
  readonly refusals: number;
};

export class ConnectionGate {
  /** All connections so far, including those that were closed at once. */
  acceptedCount = 0;
  readonly connectionsMax: number;
  readonly #time: SweepTime;
  readonly #sockets = new Set<Socket>();
  /** Counts each socket as a call. */
  readonly #open: ServerLoad;
  readonly #refused: ServerLoad;
  /** Connections not yet seen to be authenticated, by `keyOf`, oldest first. */
  readonly #anonymous = new Map<string, Anonymous>();
  readonly #shares: FairShare;
  readonly #owners = new WeakMap<Socket, Party>();

  constructor(connectionsMax: number, clock: Clock, ledger = localLedger) {
    this.connectionsMax = connectionsMax;
    this.#open = ledger.load('all');
    this.#refused = ledger.load('refused');
    this.#shares = ledger.share(limitWithin(connectionsMax));
    this.#time = new SweepTime(clock);
  }

  /** Includes the gates of other threads that have the same ledger. */
  get counts(): ConnectionCounts {
    return { open: this.#open.calls, refusals: this.#refused.calls >>> 0 };
  }

  /** Tracks `server`. At the limit, closes the oldest anonymous connection, or else the new one. */
  guard(server: Server): void {
    // Prepend, so that the connection is registered before its server calls `watch`.
    server.prependListener('connection', (socket) => {
      this.acceptedCount += 1;
      if (this.#open.calls >= this.connectionsMax && !this.#closeOldest(Infinity)) {
        this.#refused.calls += 1;
        // Let the other listeners run first: TLS cannot wrap a closed socket.
        process.nextTick(() => socket.destroy());
        return;
      }
      const key = keyOf(socket);
      this.#sockets.add(socket);
      this.#open.calls += 1;
      this.#anonymous.set(key, {
        socket,
        sinceMs: this.#time.now(),
        isAuthenticated: () => false,
      });
      socket.on('close', () => {
        this.#forget(socket);
        if (this.#anonymous.get(key)?.socket === socket) this.#anonymous.delete(key);
      });
    });
  }

  /** Registers the authentication check of a connection. `socket` may be its TCP or its TLS socket. */
  watch(socket: Socket, isAuthenticated: () => boolean): void {
    const anonymous = this.#anonymous.get(keyOf(socket));
    if (anonymous !== undefined) anonymous.isAuthenticated = isAuthenticated;
  }

  /**
   * Counts a connection, until it closes, for the first owner that has room for it here and in its port. After false,
   * refuse the request: the connection then stays anonymous, so it is closed soon, or to make room.
   */
  claim(socket: Socket, owner: Party, port: FairShare): boolean {
    if (this.#owners.has(socket) || socket.destroyed) return true;
    const shares = [this.#shares, port];
    if (!shares.every((share) => hasRoom(share, owner))) {
      this.#refused.calls += 1;
      return false;
    }
    const { database, user } = owner;
    this.#owners.set(socket, { database, user });
    for (const share of shares) share.add(database, 1, user);
    socket.once('close', () => {
      for (const share of shares) share.add(database, -1, user);
    });
    return true;
  }

  /** Undefined until it is claimed. */
  ownerOf(socket: Socket): Party | undefined {
    return this.#owners.get(socket);
  }

  /** Call about once a second. */
  sweep(): void {
    const latestMs = this.#time.advance() - anonymousBounds.closeAfterMs;
    while (this.#closeOldest(latestMs));
  }

  #forget(socket: Socket): void {
    if (this.#sockets.delete(socket)) this.#open.calls -= 1;
  }

  /** Closes the oldest anonymous connection accepted by `latestMs`. Returns false if there is none. */
  #closeOldest(latestMs: number): boolean {
    for (const [key, { socket, sinceMs, isAuthenticated }] of this.#anonymous) {
      if (sinceMs > latestMs) break;
      this.#anonymous.delete(key);
      if (isAuthenticated()) continue;
      this.#forget(socket);
      socket.destroy();
      return true;
    }
    return false;
  }
}

function hasRoom(share: FairShare, { database, user }: Party): boolean {
  if (!share.hasRoom(database, 1, user)) return false;
  const reserved = Math.min(reservedMax, Math.floor(share.limit / 16));
  return database === administration.database || share.total + reserved < capacityOf(share.limit);
}

/** Includes the local port, since a client may use one source port for both ports of the node. */
function keyOf(socket: Socket): string {
  return `${addressOf(socket)} ${socket.localPort}`;
}
