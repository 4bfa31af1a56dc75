/**
 * A TCP proxy that can delay, throttle or block either direction, accept late, or simulate packet loss. It never drops bytes
 * from a live connection: TCP would retransmit them, so they arrive late instead. Delays are accurate to about a millisecond.
 *
 * A direction that is blocked or full is not read, so the sender's buffers fill up as on a real network.
 */
import { createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { dialDirectly } from './redirects.ts';

/** Per connection and direction. With 100 ms each way, that allows over 600 MB/s. */
const inTransitBytesMax = 64 * 1024 * 1024;
/** A throttled direction buffers what it can send in this time. */
const throttledBufferMs = 1000;
/** Counted for each chunk on top of its bytes, so that tiny chunks are bounded too. */
const chunkOverheadBytes = 256;
/** Timers count whole milliseconds, so bytes arrive at the nearest one. */
const roundingMs = 0.5;
/** TCP's retransmission timeout, which doubles with each loss. */
const resendMs = 200;

/** The faults of one direction. */
export type LinkFaults = {
  readonly isBlocked: boolean;
  readonly delayMs: number;
  /** Share of packets that are lost and retransmitted. */
  readonly lossShare: number;
  /** Limits the rate of each connection. */
  readonly msPerKiB: number;
  /** How long a connection that is dialed in this direction waits to be accepted. */
  readonly acceptDelayMs: number;
};

export const noLinkFaults: LinkFaults = {
  isBlocked: false,
  delayMs: 0,
  lossShare: 0,
  msPerKiB: 0,
  acceptDelayMs: 0,
};

/** Holds the faults of one direction and notifies listeners of changes. */
export class LinkState {
  #faults: LinkFaults;
  readonly #listeners = new Set<() => void>();

  constructor(faults = noLinkFaults) {
    this.#faults = faults;
  }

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

type LinkOptions = {
  /** The local port to forward to. */
  readonly target: number;
  readonly forward: LinkState;
  readonly back: LinkState;
  /** Decides which packets are lost. Without it, none is. */
  readonly random?: { next(): number };
};

export class Link {
  /** The port to dial instead of the target. */
  readonly port: number;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #bytesOfClosed = 0;

  /** Listens on a free port of 127.0.0.1. */
  static async open(options: LinkOptions): Promise<Link> {
    const server = createServer({ noDelay: true, allowHalfOpen: true, pauseOnConnect: true });
    await new Promise<void>((resolve, reject) => {
      server.on('error', reject).listen(0, '127.0.0.1', resolve);
    });
    return new Link(server, options);
  }

  /** Opens a link that delays each direction by half of `roundTripMs`. */
  static async delayed(target: number, roundTripMs: number): Promise<Link> {
    const state = new LinkState({ ...noLinkFaults, delayMs: roundTripMs / 2 });
    return await Link.open({ target, forward: state, back: state });
  }

  private constructor(server: Server, { target, forward, back, random }: LinkOptions) {
    this.#server = server;
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it listens on a TCP port
    this.port = (server.address() as AddressInfo).port;
    const accept = (near: Socket): void => {
      if (near.destroyed) return;
      const far = dialDirectly(target);
      far.allowHalfOpen = true;
      this.#track(far);
      new Direction(near, far, { state: forward, random }).begin();
      new Direction(far, near, { state: back, random }).begin();
    };
    server.on('connection', (near) => {
      this.#track(near);
      const { acceptDelayMs } = forward.faults;
      if (acceptDelayMs === 0) accept(near);
      else setTimeout(accept, acceptDelayMs, near).unref();
    });
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    // Errors are passed on by 'close'.
    socket.on('error', () => undefined);
    socket.once('close', () => {
      this.#bytesOfClosed += socket.bytesRead;
      this.#sockets.delete(socket);
    });
  }

  /** The bytes that have entered the link, in both directions. */
  get bytes(): number {
    return [...this.#sockets].reduce((sum, { bytesRead }) => sum + bytesRead, this.#bytesOfClosed);
  }

  /** Resets every connection, like a firewall that lost its state. */
  reset(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** Bytes, the sender's half-close, or the loss of its socket. */
type Payload = Buffer | 'end' | 'close';
type Conditions = { readonly state: LinkState; readonly random: LinkOptions['random'] };

/** One direction of one connection. Preserves the order of the bytes and of the close. */
class Direction {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #conditions: Conditions;
  /** In order of arrival. */
  readonly #inTransit: { readonly payload: Payload; readonly at: number }[] = [];
  #inTransitBytes = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(from: Socket, to: Socket, conditions: Conditions) {
    this.#from = from;
    this.#to = to;
    this.#conditions = conditions;
  }

  begin(): void {
    const unsubscribe = this.#conditions.state.listen(() => this.#advance());
    this.#from.on('data', (bytes: Buffer) => this.#send(bytes));
    this.#from.once('end', () => this.#send('end'));
    this.#from.once('close', () => this.#send('close'));
    this.#to.on('drain', () => this.#advance());
    // The opposite direction passes that close on.
    this.#to.once('close', () => {
      unsubscribe();
      clearTimeout(this.#timer);
      this.#inTransit.length = 0;
      // What the sender still writes is discarded, or its socket would never finish.
      this.#from.resume();
    });
    this.#advance();
  }

  #send(payload: Payload): void {
    if (this.#to.destroyed) return;
    const sendMs = (sizeOf(payload) / 1024) * this.#conditions.state.faults.msPerKiB;
    const at =
      sendMs + Math.max(this.#inTransit.at(-1)?.at ?? 0, performance.now() + this.#drawDelay());
    this.#inTransit.push({ payload, at });
    this.#inTransitBytes += sizeOf(payload);
    this.#advance();
  }

  /** Delivers what is due, sets the timer for the rest, and pauses or resumes reading. */
  #advance(): void {
    const { isBlocked, msPerKiB } = this.#conditions.state.faults;
    if (!isBlocked) this.#deliver();
    const bytesMax = Math.min(inTransitBytesMax, (1024 * throttledBufferMs) / msPerKiB);
    const isFull = this.#to.writableNeedDrain || this.#inTransitBytes > bytesMax;
    if (isBlocked || isFull) this.#from.pause();
    else this.#from.resume();
  }

  #deliver(): void {
    const now = performance.now();
    const firstLate = this.#inTransit.findIndex(({ at }) => at > now + roundingMs);
    if (firstLate !== 0) this.#handOver(firstLate < 0 ? this.#inTransit.length : firstLate);
    const [next] = this.#inTransit;
    if (next === undefined) return;
    this.#timer ??= setTimeout(
      () => {
        this.#timer = undefined;
        this.#advance();
      },
      Math.round(next.at - now),
    );
  }

  /** Writes the first `count` payloads with one system call. */
  #handOver(count: number): void {
    this.#to.cork();
    for (const { payload } of this.#inTransit.splice(0, count)) {
      this.#inTransitBytes -= sizeOf(payload);
      if (payload === 'end') this.#to.end();
      else if (payload === 'close') this.#to.destroySoon();
      else this.#to.write(payload);
    }
    this.#to.uncork();
  }

  #drawDelay(): number {
    const { state, random } = this.#conditions;
    const { delayMs, lossShare } = state.faults;
    let lostMs = 0;
    for (let wait = resendMs; (random?.next() ?? 1) < lossShare; wait *= 2) lostMs += wait;
    return delayMs + lostMs;
  }
}

function sizeOf(payload: Payload): number {
  return typeof payload === 'string' ? 0 : payload.length + chunkOverheadBytes;
}
