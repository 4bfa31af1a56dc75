/**
 * The network between hosts. Each direction of a link can be blocked separately. A link carries datagrams, which may be
 * lost, duplicated, delayed and reordered, and streams, which keep their order but lose their tail when they are reset
 * or blocked for too long.
 */
import type { Random } from '../../../base/random.ts';
import { between, chance, exponential, streamOf } from '../seeded-random.ts';
import { roundTripMs } from './geography.ts';
import type { Geography } from './geography.ts';
import type { Host } from './host.ts';
import type { Scheduler } from './scheduler.ts';
import { Stream } from './stream.ts';
import type { StreamEnds, StreamSide } from './stream.ts';

/** The current fault rates. Shares are probabilities. */
export type FaultRates = {
  readonly dropShare: number;
  readonly duplicateShare: number;
  /** Fraction of the messages that take up to `tailMs` instead of about a millisecond. */
  readonly tailShare: number;
  readonly tailMs: number;
  /** Fraction of the snapshot chunks, and of the entries in datagrams, that arrive with a flipped bit. */
  readonly corruptShare: number;
};

export const noFaults: FaultRates = {
  dropShare: 0,
  duplicateShare: 0,
  tailShare: 0,
  tailMs: 0,
  corruptShare: 0,
};

/** Fraction of the stream writes that find the kernel's buffer full. */
const fullBufferShare = 0.05;
/** A datagram that would wait longer on a throttled link is dropped. */
const queueMsMax = 1000;
/** A shorter message passes a bottleneck at once, as one packet among those of a long message would. */
const packetBytes = 1400;

/**
 * The first byte of a snapshot chunk: protobuf field 3, length-delimited. Its header lies within the first 16 bytes.
 */
const chunkTag = 0x1a;
const chunkHeadBytes = 16;
/** The checksum at the end of a chunk. */
const chunkTailBytes = 8;

export class Network {
  rates: FaultRates = noFaults;
  /** What has been queued at the bottleneck. */
  bottleneckBytes = 0;
  #bottleneck: { readonly to: number; readonly bytesPerMs: number; freeAt: number } | undefined;
  readonly #scheduler: Scheduler;
  readonly #hosts: readonly Host[];
  readonly #random: Random;
  readonly #corruptionRandom: Random;
  readonly #blocked = new Set<string>();
  readonly #throttled = new Map<string, { readonly bytesPerMs: number; freeAt: number }>();
  readonly #slowed = new Map<string, number>();
  readonly #moved = new Map<number, number>();
  readonly #geography: Geography | undefined;
  readonly #streams = new Set<Stream>();

  constructor(
    seed: number,
    deps: {
      readonly scheduler: Scheduler;
      readonly hosts: readonly Host[];
      readonly geography?: Geography | undefined;
    },
  ) {
    this.#random = streamOf(seed, 'network');
    this.#corruptionRandom = streamOf(seed, 'rot');
    this.#scheduler = deps.scheduler;
    this.#hosts = deps.hosts;
    this.#geography = deps.geography;
  }

  /** Blocks the link in this direction only. */
  block(from: number, to: number): void {
    this.#blocked.add(`${from}>${to}`);
  }

  unblock(from: number, to: number): void {
    this.#blocked.delete(`${from}>${to}`);
  }

  healAll(): void {
    this.#blocked.clear();
    this.#throttled.clear();
    this.#slowed.clear();
  }

  /** Sets the extra latency of the link in this direction. */
  slow(from: number, to: number, extraMs: number): void {
    this.#slowed.set(`${from}>${to}`, extraMs);
  }

  /** Returns the fixed part of a message's latency; `delay` draws the rest. */
  latencyMs(from: number, to: number): number {
    const extraMs = this.#slowed.size > 0 ? (this.#slowed.get(`${from}>${to}`) ?? 0) : 0;
    return extraMs + (this.#geography ? roundTripMs(this.#geography, from, to) / 2 : 0);
  }

  /** Limits the link's bandwidth; excess traffic queues. */
  throttle(from: number, to: number, bytesPerMs: number): void {
    this.#throttled.set(`${from}>${to}`, { bytesPerMs, freeAt: 0 });
  }

  unthrottle(from: number, to: number): void {
    this.#throttled.delete(`${from}>${to}`);
  }

  /** Limits the bandwidth that all links into one host share. */
  setBottleneck(to: number, bytesPerMs: number): void {
    this.#bottleneck = { to, bytesPerMs, freeAt: 0 };
  }

  /** Queues `size` bytes on a link and returns the time until they have been sent. */
  queue(from: number, to: number, size: number): number {
    let link = this.#throttled.size > 0 ? this.#throttled.get(`${from}>${to}`) : undefined;
    if (this.#bottleneck?.to === to && size > packetBytes) {
      link = this.#bottleneck;
      this.bottleneckBytes += size;
    }
    if (link === undefined) return 0;
    const { now } = this.#scheduler;
    link.freeAt = Math.max(now, link.freeAt) + size / link.bytesPerMs;
    return link.freeAt - now;
  }

  isBlocked(from: number, to: number): boolean {
    return this.#blocked.size > 0 && this.#blocked.has(`${from}>${to}`);
  }

  /** From now on, the address of host `from` leads to host `to`. */
  moveAddress(from: number, to: number): void {
    this.#moved.set(from, to);
  }

  /** Returns the host that has the address of host `number` now. */
  resolve(number: number): number {
    return this.#moved.get(number) ?? number;
  }

  hostOf(number: number): Host | undefined {
    return this.#hosts[number - 1];
  }

  /** Sends a datagram of `size` bytes. `deliver` runs in the receiver's process zero, one or two times. */
  send(from: number, to: number, deliver: () => void, size = 0): void {
    const { dropShare, duplicateShare } = this.rates;
    if (this.hostOf(from)?.isAlive !== true) return;
    if (this.isBlocked(from, to) || chance(this.#random, dropShare)) return;
    const waitMs = this.queue(from, to, size);
    if (waitMs > queueMsMax) return;
    const copies = chance(this.#random, duplicateShare) ? 2 : 1;
    for (let copy = 0; copy < copies; copy += 1) {
      this.#scheduler.after(waitMs + this.latencyMs(from, to) + this.delay(), () => {
        if (!this.isBlocked(from, to)) this.hostOf(to)?.enterNow(deliver);
      });
    }
  }

  /**
   * Calls `onWritten` in the sender's process when the kernel has accepted a write: usually within the same turn,
   * otherwise after a delay.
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
    const { bootCount } = host;
    void Promise.resolve().then(() => {
      if (host.isAlive && host.bootCount === bootCount) onWritten();
    });
  }

  /** Draws the latency of one message. */
  delay(): number {
    const { tailShare, tailMs } = this.rates;
    const usual = 0.1 + exponential(this.#random, 0.4);
    return chance(this.#random, tailShare) ? usual + between(this.#random, 0, tailMs) : usual;
  }

  /** Returns an entry's command, with a flipped bit at the rate `corruptShare`. */
  maybeCorruptCommand(command: Uint8Array): Uint8Array {
    const { corruptShare } = this.rates;
    if (corruptShare === 0 || command.length === 0 || !chance(this.#corruptionRandom, corruptShare))
      return command;
    return withWrongBit(command, Math.floor(this.#corruptionRandom.next() * command.length * 8));
  }

  /**
   * Returns a snapshot message; a chunk has a flipped bit at the rate `corruptShare`. TCP checksums miss some errors, and
   * memory has none.
   */
  maybeCorruptChunk(message: Uint8Array): Uint8Array {
    const payloadBytes = message.length - chunkHeadBytes - chunkTailBytes;
    if (message[0] !== chunkTag || payloadBytes <= 0) return message;
    if (!chance(this.#corruptionRandom, this.rates.corruptShare)) return message;
    const bit = Math.floor(this.#corruptionRandom.next() * payloadBytes * 8);
    return withWrongBit(message, chunkHeadBytes * 8 + bit);
  }

  /**
   * Opens a stream between two processes. `accept` runs in the receiver when the first message arrives, and returns its
   * handlers.
   */
  stream(
    route: { readonly from: number; readonly to: number },
    dialer: StreamEnds,
    accept: (side: StreamSide) => StreamEnds,
  ): StreamSide {
    const stream = new Stream(route, dialer, accept, {
      network: this,
      scheduler: this.#scheduler,
      onBroken: () => this.#streams.delete(stream),
    });
    if (this.hostOf(route.from)?.isAlive === true) this.#streams.add(stream);
    else stream.break('the caller is gone');
    return stream.dialerSide();
  }

  /** Resets the streams between two hosts. Messages in flight are lost. */
  reset(a: number, b: number): void {
    for (const stream of this.#streams) if (stream.joins(a, b)) stream.break('connection reset');
  }

  /** Breaks the streams of a process that has died. */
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
