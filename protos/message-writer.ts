/**
 * The writer of the generated encoders. It produces the same bytes as protobufjs's, which allocates an object per tag,
 * length and value; one write passes through five encoders in a cluster. 64-bit integers are plain numbers.
 */
import { allocate, concatBytes } from '../base/byte-arrays.ts';

const firstBytes = 16 * 1024;
/** A larger buffer is not reused. */
const keptBytesMax = 2 * 1024 * 1024;
const varintBytesMax = 10;
/** Up to this length a loop copies faster than `set`. */
const loopedBytesMax = 24;
/** From this length, bytes are copied only by `finish`, instead of being shifted by every message around them. */
const deferredBytesMin = 8192;
const half = 2 ** 32;
const utf8 = new TextEncoder();

/** Must not be used after `finish`. The bytes that it is given must not change until then. */
export class MessageWriter {
  /** The last finished writer, for reuse. A writer whose encoder throws is never reused. */
  static #spare: MessageWriter | undefined;
  #bytes = new Uint8Array(firstBytes);
  #length = 0;
  /** The payload offsets of the open nested messages, innermost last. */
  readonly #starts: number[] = [];
  /** Long values, each with the offset at which it belongs. */
  readonly #deferred: [at: number, value: Uint8Array][] = [];

  static create(): MessageWriter {
    const writer = MessageWriter.#spare ?? new MessageWriter();
    MessageWriter.#spare = undefined;
    return writer;
  }

  /** Writes a field's number and wire type. Nearly all take one byte. */
  tag(value: number): this {
    if (value > 0x7f) return this.uint32(value);
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
    return this;
  }

  uint32(value: number): this {
    this.#reserve(varintBytesMax);
    this.#length = this.#varintAt(this.#length, value >>> 0);
    return this;
  }

  /** A negative value takes ten bytes. */
  int32(value: number): this {
    return this.uint64(value | 0);
  }

  bool(value: boolean): this {
    return this.uint32(value ? 1 : 0);
  }

  /** A number below 2^32 needs no division into halves. */
  uint64(value: number): this {
    return value >>> 0 === value ? this.uint32(value) : this.int64(value);
  }

  int64(value: number): this {
    return this.#halves(Math.floor(Math.trunc(value) / half), value);
  }

  /** Zigzag: the sign is the lowest bit. */
  sint64(value: number): this {
    const high = Math.floor(Math.trunc(value) / half);
    const sign = high >> 31;
    return this.#halves(((high << 1) | (value >>> 31)) ^ sign, (value << 1) ^ sign);
  }

  fixed32(value: number): this {
    this.#reserve(4);
    for (let shift = 0; shift < 32; shift += 8) this.#bytes[this.#length++] = value >>> shift;
    return this;
  }

  bytes(value: Uint8Array): this {
    const { length } = value;
    this.uint32(length);
    if (length >= deferredBytesMin) {
      this.#deferred.push([this.#length, value]);
      return this;
    }
    this.#reserve(length);
    if (length > loopedBytesMax) this.#bytes.set(value, this.#length);
    else for (let at = 0; at < length; at += 1) this.#bytes[this.#length + at] = value[at] ?? 0;
    this.#length += length;
    return this;
  }

  /** A lone surrogate becomes U+FFFD, where protobufjs may write invalid UTF-8. */
  string(value: string): this {
    // A UTF-16 code unit takes at most three bytes.
    this.fork().#reserve(3 * value.length);
    this.#length += utf8.encodeInto(value, this.#bytes.subarray(this.#length)).written;
    return this.ldelim();
  }

  /** Opens a nested message, reserving one byte for its length. */
  fork(): this {
    this.#reserve(1);
    this.#length += 1;
    this.#starts.push(this.#length);
    return this;
  }

  /** Closes a nested message, and shifts it if its length needs more than one byte. */
  ldelim(): this {
    const start = this.#starts.pop();
    if (start === undefined) throw new Error('ldelim was called without a matching fork');
    const inside = this.#deferred.length > 0 ? this.#deferredAfter(start) : undefined;
    let length = this.#length - start;
    if (inside) for (const each of inside) length += each[1].length;
    if (length > 0x7f) {
      const moreBytes = Math.floor((31 - Math.clz32(length)) / 7);
      this.#reserve(moreBytes);
      this.#bytes.copyWithin(start + moreBytes, start, this.#length);
      this.#length += moreBytes;
      if (inside) for (const each of inside) each[0] += moreBytes;
    }
    this.#varintAt(start - 1, length);
    return this;
  }

  /** Returns a copy that the caller owns. */
  finish(): Uint8Array {
    const message = this.#deferred.length > 0 ? this.#merge() : this.#copy();
    this.#length = 0;
    if (this.#bytes.length <= keptBytesMax) MessageWriter.#spare = this;
    return message;
  }

  #copy(): Uint8Array {
    const length = this.#length;
    const message = allocate(length);
    if (length > loopedBytesMax) message.set(this.#bytes.subarray(0, length));
    else for (let at = 0; at < length; at += 1) message[at] = this.#bytes[at] ?? 0;
    return message;
  }

  #merge(): Uint8Array {
    const parts: Uint8Array[] = [];
    let start = 0;
    for (const [at, value] of this.#deferred.splice(0)) {
      parts.push(this.#bytes.subarray(start, at), value);
      start = at;
    }
    parts.push(this.#bytes.subarray(start, this.#length));
    return concatBytes(parts);
  }

  #deferredAfter(start: number): [number, Uint8Array][] {
    return this.#deferred.slice(this.#deferred.findLastIndex((each) => each[0] < start) + 1);
  }

  /** Writes a 64-bit varint from the low 32 bits of each half. */
  #halves(highHalf: number, lowHalf: number): this {
    this.#reserve(varintBytesMax);
    let low = lowHalf >>> 0;
    for (let high = highHalf >>> 0; high > 0; high >>>= 7) {
      this.#bytes[this.#length++] = low | 0x80;
      low = ((low >>> 7) | (high << 25)) >>> 0;
    }
    this.#length = this.#varintAt(this.#length, low);
    return this;
  }

  /** Returns the offset after the varint. */
  #varintAt(start: number, value: number): number {
    let at = start;
    let rest = value;
    for (; rest > 0x7f; rest >>>= 7) this.#bytes[at++] = rest | 0x80;
    this.#bytes[at] = rest;
    return at + 1;
  }

  #reserve(count: number): void {
    if (this.#length + count > this.#bytes.length) this.#grow(count);
  }

  #grow(count: number): void {
    const needed = this.#length + count + firstBytes;
    const bytes = new Uint8Array(Math.max(needed, 2 * this.#bytes.length));
    bytes.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = bytes;
  }
}
