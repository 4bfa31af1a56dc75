/**
 * The network between machines. A link has a direction and may be cut in one only (23.2). It carries single messages,
 * which are lost, doubled, delayed and overtaken, and streams, which keep their order, and end with the loss of a tail
 * or when their link has been cut for too long.
 */
import type { Random } from '../../base/random.ts';
import { between, chance, exponential, streamOf } from '../seeded-random.ts';
import type { Host } from './host.ts';
import type { Scheduler } from './scheduler.ts';

/** How messages fare; shares are probabilities. */
export type NetworkWeather = {
  readonly dropShare: number;
  readonly doubleShare: number;
  /** Share of messages that take up to `tailMs` instead of about a millisecond. */
  readonly tailShare: number;
  readonly tailMs: number;
  /** Share of the pieces of snapshots, and of the entries in messages that travel alone, that arrive with a wrong bit. */
  readonly rotShare: number;
};

export const fairWeather: NetworkWeather = {
  dropShare: 0,
  doubleShare: 0,
  tailShare: 0,
  tailMs: 0,
  rotShare: 0,
};

/** Share of the writes on a stream that find the kernel's buffer full. */
const fullBufferShare = 0.05;
/** A stream whose link is cut is given up by both ends after about this long. */
const silenceMs = 2000;
/** What would wait longer on a narrow link is lost, if it travels alone. */
const queueMsMax = 1000;
/** A stream tries again this often to get through a link that is cut. */
const retryMs = 50;

/** A message on a snapshot's stream begins so if it is a piece: field 3, with a length. What names and numbers it stands before this. */
const pieceTag = 0x1a;
const pieceHeadBytes = 16;
/** What a piece ends with: its checksum. */
const pieceTailBytes = 8;

type StreamEnds = {
  readonly onMessage: (bytes: Uint8Array) => void;
  readonly onEnd: (reason: string) => void;
};

/** The side of a stream that one process holds. */
export type StreamSide = {
  /** `onWritten`: the bytes have left the process. */
  write(bytes: Uint8Array, onWritten: () => void): void;
  close(): void;
};

export class Network {
  weather: NetworkWeather = fairWeather;
  readonly #scheduler: Scheduler;
  readonly #hosts: readonly Host[];
  readonly #random: Random;
  readonly #rot: Random;
  readonly #cuts = new Set<string>();
  readonly #narrow = new Map<string, { readonly bytesPerMs: number; freeAt: number }>();
  readonly #streams = new Set<Stream>();
  sentCount = 0;
  lostCount = 0;

  constructor(
    seed: number,
    deps: { readonly scheduler: Scheduler; readonly hosts: readonly Host[] },
  ) {
    this.#random = streamOf(seed, 'network');
    this.#rot = streamOf(seed, 'rot');
    this.#scheduler = deps.scheduler;
    this.#hosts = deps.hosts;
  }

  /** Cuts the link from one machine to another, in this direction. */
  cut(from: number, to: number): void {
    this.#cuts.add(`${from}>${to}`);
  }

  mend(from: number, to: number): void {
    this.#cuts.delete(`${from}>${to}`);
  }

  mendAll(): void {
    this.#cuts.clear();
    this.#narrow.clear();
  }

  /** From now on the link carries only so much; what does not fit waits. */
  narrow(from: number, to: number, bytesPerMs: number): void {
    this.#narrow.set(`${from}>${to}`, { bytesPerMs, freeAt: 0 });
  }

  widen(from: number, to: number): void {
    this.#narrow.delete(`${from}>${to}`);
  }

  /** How long it takes until `size` more bytes have left on a link, behind what all streams and messages put there before. */
  queue(from: number, to: number, size: number): number {
    const link = this.#narrow.size > 0 ? this.#narrow.get(`${from}>${to}`) : undefined;
    if (link === undefined) return 0;
    const { now } = this.#scheduler;
    link.freeAt = Math.max(now, link.freeAt) + size / link.bytesPerMs;
    return link.freeAt - now;
  }

  isCut(from: number, to: number): boolean {
    return this.#cuts.size > 0 && this.#cuts.has(`${from}>${to}`);
  }

  /** Whom a client, which sits on the machine itself, or a peer could reach. */
  hostOf(number: number): Host | undefined {
    return this.#hosts[number - 1];
  }

  /** Sends one message of `size` bytes. `deliver` runs in the receiver's process: never, once or more often. */
  send(from: number, to: number, deliver: () => void, size = 0): void {
    const { dropShare, doubleShare } = this.weather;
    if (this.hostOf(from)?.isAlive !== true) return;
    this.sentCount += 1;
    if (this.isCut(from, to) || chance(this.#random, dropShare)) {
      this.lostCount += 1;
      return;
    }
    const waitMs = this.queue(from, to, size);
    if (waitMs > queueMsMax) {
      this.lostCount += 1;
      return;
    }
    const copies = chance(this.#random, doubleShare) ? 2 : 1;
    for (let copy = 0; copy < copies; copy += 1) {
      this.#scheduler.after(waitMs + this.delay(), () => {
        if (this.isCut(from, to)) this.lostCount += 1;
        else this.hostOf(to)?.enterNow(deliver);
      });
    }
  }

  /**
   * Calls back in the process on the machine `from` when the kernel has taken bytes that it just wrote: nearly always at
   * once, which it hears of before its turn is over, and else when the other end has read some.
   */
  whenWritten(from: number, to: number, onWritten: () => void): void {
    const host = this.hostOf(from);
    if (host === undefined) return;
    const waitMs = this.queue(from, to, 0);
    if (waitMs > 0) {
      host.enter(waitMs, onWritten);
      return;
    }
    if (chance(this.#random, fullBufferShare)) {
      host.enter(this.delay(), onWritten);
      return;
    }
    const { life } = host;
    void Promise.resolve().then(() => {
      if (host.isAlive && host.life === life) onWritten();
    });
  }

  /** How long one message takes now. */
  delay(): number {
    const { tailShare, tailMs } = this.weather;
    const usual = 0.1 + exponential(this.#random, 0.4);
    return chance(this.#random, tailShare) ? usual + between(this.#random, 0, tailMs) : usual;
  }

  /** What came with an entry, as it arrives: in bad weather a bit is wrong, as in pieces of snapshots. */
  commandAsItArrives(command: Uint8Array): Uint8Array {
    const { rotShare } = this.weather;
    if (rotShare === 0 || command.length === 0 || !chance(this.#rot, rotShare)) return command;
    return withWrongBit(command, Math.floor(this.#rot.next() * command.length * 8));
  }

  /**
   * A message of a snapshot as it arrives. In bad weather a bit of a piece is wrong: the checksums of TCP miss some, and
   * the memory of a machine has none.
   */
  asItArrives(message: Uint8Array): Uint8Array {
    const rotting = message.length - pieceHeadBytes - pieceTailBytes;
    if (message[0] !== pieceTag || rotting <= 0) return message;
    if (!chance(this.#rot, this.weather.rotShare)) return message;
    const bit = Math.floor(this.#rot.next() * rotting * 8);
    return withWrongBit(message, pieceHeadBytes * 8 + bit);
  }

  /**
   * Opens a stream between two processes. `accept` is called in the other process when the stream arrives there, and
   * gives what that side does with it.
   */
  stream(
    route: { readonly from: number; readonly to: number },
    dialer: StreamEnds,
    accept: (side: StreamSide) => StreamEnds,
  ): StreamSide {
    const stream = new Stream(route, dialer, accept, {
      network: this,
      scheduler: this.#scheduler,
      over: () => this.#streams.delete(stream),
    });
    if (this.hostOf(route.from)?.isAlive === true) this.#streams.add(stream);
    else stream.break('the caller is gone');
    return stream.dialerSide();
  }

  /** Resets streams between two machines: what is under way is lost. */
  reset(a: number, b: number): void {
    for (const stream of this.#streams) if (stream.joins(a, b)) stream.break('connection reset');
  }

  /** The process on a machine died: its peers are told, if the network lets the news through. */
  onDeath(number: number): void {
    for (const stream of this.#streams)
      if (stream.touches(number)) stream.break('the peer is gone');
  }
}

function withWrongBit(bytes: Uint8Array, bit: number): Uint8Array {
  const spoiled = Uint8Array.from(bytes);
  const at = bit >> 3;
  spoiled[at] = (spoiled[at] ?? 0) ^ (1 << (bit & 7));
  return spoiled;
}

type Lane = { readonly queue: Uint8Array[]; isMoving: boolean; stuckSince: number | undefined };

/** One stream with a lane in each direction. */
class Stream {
  readonly #from: number;
  readonly #to: number;
  readonly #dialer: StreamEnds;
  readonly #accept: (side: StreamSide) => StreamEnds;
  readonly #deps: {
    readonly network: Network;
    readonly scheduler: Scheduler;
    readonly over: () => void;
  };
  readonly #lives: readonly [number, number];
  #acceptor: StreamEnds | undefined;
  #isOver = false;
  #isDialerDone = false;
  readonly #there: Lane = { queue: [], isMoving: false, stuckSince: undefined };
  readonly #back: Lane = { queue: [], isMoving: false, stuckSince: undefined };

  constructor(
    route: { readonly from: number; readonly to: number },
    dialer: StreamEnds,
    accept: (side: StreamSide) => StreamEnds,
    deps: { readonly network: Network; readonly scheduler: Scheduler; readonly over: () => void },
  ) {
    this.#from = route.from;
    this.#to = route.to;
    this.#dialer = dialer;
    this.#accept = accept;
    this.#deps = deps;
    const lifeOf = (number: number): number => deps.network.hostOf(number)?.life ?? 0;
    this.#lives = [lifeOf(route.from), lifeOf(route.to)];
  }

  dialerSide(): StreamSide {
    return {
      write: (bytes, onWritten) => this.#write(this.#there, bytes, onWritten),
      close: () => {
        this.#isDialerDone = true;
        this.break('the caller hung up');
      },
    };
  }

  joins(a: number, b: number): boolean {
    return (this.#from === a && this.#to === b) || (this.#from === b && this.#to === a);
  }

  touches(number: number): boolean {
    return this.#from === number || this.#to === number;
  }

  /** What is under way is lost; each end hears of it in its own time, at the latest when nothing comes any more. */
  break(reason: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#deps.over();
    const { network } = this.#deps;
    const tell = (number: number, life: number, peer: number, onEnd: () => void): void => {
      const host = network.hostOf(number);
      if (host === undefined || !host.isAlive || host.life !== life) return;
      host.enter(network.isCut(peer, number) ? silenceMs : network.delay(), onEnd);
    };
    if (!this.#isDialerDone) {
      tell(this.#from, this.#lives[0], this.#to, () => this.#dialer.onEnd(reason));
    }
    tell(this.#to, this.#lives[1], this.#from, () => this.#acceptor?.onEnd(reason));
  }

  #write(lane: Lane, bytes: Uint8Array, onWritten: () => void): void {
    if (this.#isOver) return;
    lane.queue.push(bytes);
    const [from, to] = lane === this.#there ? [this.#from, this.#to] : [this.#to, this.#from];
    this.#deps.network.whenWritten(from, to, onWritten);
    this.#move(lane);
  }

  /** Brings the oldest message over, then the next: a stream keeps its order. */
  #move(lane: Lane): void {
    if (lane.isMoving || this.#isOver || lane.queue.length === 0) return;
    lane.isMoving = true;
    const { network, scheduler } = this.#deps;
    const [from, to] = lane === this.#there ? [this.#from, this.#to] : [this.#to, this.#from];
    const isStuck = network.isCut(from, to);
    const waitMs = isStuck ? 0 : network.queue(from, to, lane.queue[0]?.length ?? 0);
    scheduler.after(isStuck ? retryMs : waitMs + network.delay(), () => {
      lane.isMoving = false;
      if (this.#isOver) return;
      if (network.isCut(from, to)) {
        lane.stuckSince ??= scheduler.now;
        if (scheduler.now - lane.stuckSince > silenceMs) this.break('no answer in time');
        else this.#move(lane);
        return;
      }
      lane.stuckSince = undefined;
      const arrive = this.#take(lane, to);
      this.#move(lane);
      arrive?.();
    });
  }

  /** Takes the oldest message from `lane`, and gives what hands it to the process on the machine `to`. */
  #take(lane: Lane, to: number): (() => void) | undefined {
    const host = this.#deps.network.hostOf(to);
    const life = lane === this.#there ? this.#lives[1] : this.#lives[0];
    if (host === undefined || !host.isAlive || host.life !== life) {
      this.break('connection refused');
      return undefined;
    }
    const bytes = lane.queue.shift();
    if (bytes === undefined) return undefined;
    const deliver = (): void => {
      if (this.#isOver) return;
      if (lane === this.#back) {
        if (!this.#isDialerDone) this.#dialer.onMessage(bytes);
        return;
      }
      this.#acceptor ??= this.#accept({
        write: (answer, onWritten) => this.#write(this.#back, answer, onWritten),
        close: () => this.break('the peer hung up'),
      });
      this.#acceptor.onMessage(bytes);
    };
    return () => host.enterNow(deliver);
  }
}
