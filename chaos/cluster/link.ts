/**
 * A TCP proxy that can block or delay either direction, or simulate packet loss. It never drops bytes from a live
 * connection: TCP would retransmit them, so they arrive late instead.
 *
 * A blocked direction is not read, so the sender's buffers fill up as on a real network. At most `delayedBytesMax` are
 * delayed per connection and direction.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { invariant } from '../../base/invariant.ts';
import type { Random } from '../../base/random.ts';
import { dialDirectly } from '../../launcher/index.ts';

const delayedBytesMax = 1024 * 1024;
/** TCP's retransmission timeout, which doubles with each loss. */
const resendMs = 200;

/** The faults of one direction. */
export type LinkFaults = {
  readonly isBlocked: boolean;
  readonly delayMs: number;
  /** Share of packets that are lost and retransmitted. */
  readonly lossShare: number;
};

export const noLinkFaults: LinkFaults = { isBlocked: false, delayMs: 0, lossShare: 0 };

/** Holds the faults of one direction and notifies listeners of changes. */
export class LinkState {
  #faults = noLinkFaults;
  readonly #listeners = new Set<() => void>();

  get faults(): LinkFaults {
    return this.#faults;
  }

  set faults(faults: LinkFaults) {
    this.#faults = faults;
    for (const listener of this.#listeners) listener();
  }

  listen(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

export type LinkOptions = {
  /** The local port to forward to. */
  readonly target: number;
  readonly forward: LinkState;
  readonly back: LinkState;
  readonly random: Random;
};

export class Link {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  /** Listens on a free port. */
  static async open(options: LinkOptions): Promise<Link> {
    const server = createServer({ noDelay: true });
    const link = new Link(server, options);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return link;
  }

  private constructor(server: Server, { target, forward, back, random }: LinkOptions) {
    this.#server = server;
    server.on('connection', (near) => {
      const far = dialDirectly(target);
      for (const socket of [near, far]) {
        this.#sockets.add(socket);
        // Errors are passed on by 'close'.
        socket.on('error', () => undefined);
        socket.once('close', () => this.#sockets.delete(socket));
      }
      new Direction(near, far, { state: forward, random }).begin();
      new Direction(far, near, { state: back, random }).begin();
    });
  }

  get port(): number {
    const address = this.#server.address();
    invariant(typeof address === 'object' && address !== null, 'the link is closed');
    return address.port;
  }

  /** Resets every connection, like a firewall that lost its state. */
  reset(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await once(this.#server, 'close');
  }
}

/** One direction of one connection. Preserves the order of the bytes and of the close. */
class Direction {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #state: LinkState;
  readonly #random: Random;
  /** Bytes in transit, in order. */
  readonly #delayed: { readonly bytes: Buffer; readonly at: number }[] = [];
  #delayedBytes = 0;
  #isFull = false;

  constructor(
    from: Socket,
    to: Socket,
    { state, random }: { readonly state: LinkState; readonly random: Random },
  ) {
    this.#from = from;
    this.#to = to;
    this.#state = state;
    this.#random = random;
  }

  begin(): void {
    const unsubscribe = this.#state.listen(() => this.#updateFlow());
    this.#from.on('data', (bytes: Buffer) => this.#relay(bytes));
    this.#to.on('drain', () => {
      this.#isFull = false;
      this.#updateFlow();
    });
    // The opposite direction propagates that close.
    this.#to.once('close', unsubscribe);
    this.#from.once('close', () => {
      unsubscribe();
      this.#afterDelivery(() => this.#to.destroy());
    });
    this.#updateFlow();
  }

  /** Pauses or resumes reading. */
  #updateFlow(): void {
    const isHeld =
      this.#state.faults.isBlocked || this.#isFull || this.#delayedBytes > delayedBytesMax;
    if (isHeld) this.#from.pause();
    else this.#from.resume();
  }

  #relay(bytes: Buffer): void {
    const delayMs = this.#drawDelay();
    if (delayMs === 0 && this.#delayed.length === 0) {
      this.#write(bytes);
      return;
    }
    const before = this.#delayed.at(-1)?.at ?? 0;
    this.#delayed.push({ bytes, at: Math.max(before, performance.now() + delayMs) });
    this.#delayedBytes += bytes.length;
    if (this.#delayed.length === 1) this.#arriveLater();
    this.#updateFlow();
  }

  #arriveLater(): void {
    const next = this.#delayed[0];
    if (next === undefined) return;
    setTimeout(() => {
      this.#delayed.shift();
      this.#delayedBytes -= next.bytes.length;
      this.#write(next.bytes);
      this.#arriveLater();
      this.#updateFlow();
    }, next.at - performance.now());
  }

  #write(bytes: Buffer): void {
    if (this.#to.destroyed || this.#to.write(bytes)) return;
    this.#isFull = true;
    this.#updateFlow();
  }

  #drawDelay(): number {
    const { delayMs, lossShare } = this.#state.faults;
    let lostMs = 0;
    for (let wait = resendMs; this.#random.next() < lossShare; wait *= 2) lostMs += wait;
    return delayMs + lostMs;
  }

  /** Defers the close until earlier bytes have arrived and the direction is not blocked. */
  #afterDelivery(end: () => void): void {
    if (this.#to.destroyed) return;
    if (this.#state.faults.isBlocked) {
      const unsubscribe = this.#state.listen(() => {
        if (this.#state.faults.isBlocked) return;
        unsubscribe();
        this.#afterDelivery(end);
      });
      return;
    }
    const lastAt = this.#delayed.at(-1)?.at ?? 0;
    // One millisecond after the last delayed bytes.
    setTimeout(end, Math.max(0, lastAt - performance.now()) + 1);
  }
}
