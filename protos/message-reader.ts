/** The reader of the generated decoders. A 64-bit integer above 2^53 is rounded, so callers check the range. */
import { allocate, ByteView } from '../base/byte-arrays.ts';

const depthMax = 100;
const varintBytesMax = 10;
const half = 2 ** 32;
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

export const noBytes: Uint8Array = allocate(0);

export class MessageReader {
  readonly #bytes: Uint8Array;
  /** Looking this up for each field would cost more than the rest of decoding a set. */
  readonly #memory: ArrayBufferLike;
  readonly #offset: number;
  readonly #View: typeof ByteView;
  #at = 0;
  /** The end of the innermost open message. */
  #end: number;
  #depth = 0;
  /** The upper half of the last varint. */
  #high = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#memory = bytes.buffer;
    this.#offset = bytes.byteOffset;
    this.#View = bytes instanceof ByteView ? ByteView : Uint8Array;
    this.#end = bytes.length;
  }

  hasMore(): boolean {
    return this.#at < this.#end;
  }

  uint32(): number {
    const first = this.#bytes[this.#at] ?? 0x80;
    if (first >= 0x80 || this.#at >= this.#end) return this.#varint() >>> 0;
    this.#at += 1;
    return first;
  }

  int32(): number {
    return this.uint32() | 0;
  }

  bool(): boolean {
    return this.uint32() !== 0;
  }

  uint64(): number {
    const low = this.#varint() >>> 0;
    return this.#high === 0 ? low : (this.#high >>> 0) * half + low;
  }

  int64(): number {
    return (this.#varint() >>> 0) + this.#high * half;
  }

  /** Zigzag: the sign is the lowest bit. */
  sint64(): number {
    const low = this.#varint();
    const sign = -(low & 1);
    return ((((low >>> 1) | (this.#high << 31)) ^ sign) >>> 0) + ((this.#high >>> 1) ^ sign) * half;
  }

  fixed32(): number {
    return new DataView(this.#memory).getUint32(this.#offset + this.#take(4), true);
  }

  bytes(): Uint8Array {
    const length = this.uint32();
    if (length === 0) return noBytes;
    return new this.#View(this.#memory, this.#offset + this.#take(length), length);
  }

  string(): string {
    const bytes = this.bytes();
    return bytes.length === 0 ? '' : utf8.decode(bytes);
  }

  /** Opens a nested message. Returns the end of the outer one, for `leave`. */
  enter(): number {
    if (++this.#depth > depthMax) throw new RangeError('the messages are nested too deeply');
    const outerEnd = this.#end;
    const start = this.#take(this.uint32());
    this.#end = this.#at;
    this.#at = start;
    return outerEnd;
  }

  leave<Message>(outerEnd: number, message: Message): Message {
    this.#depth -= 1;
    this.#end = outerEnd;
    return message;
  }

  /** Calls `read` for each item of a repeated number, which a sender may or may not pack. */
  packed(tag: number, read: () => void): void {
    if ((tag & 7) !== 2) return read();
    const outerEnd = this.enter();
    while (this.#at < this.#end) read();
    return this.leave(outerEnd, undefined);
  }

  /** Skips the value of an unknown field. Groups do not exist in proto3. */
  skip(tag: number): void {
    const wireType = tag & 7;
    if (wireType === 0) this.#varint();
    else if (wireType === 1) this.#take(8);
    else if (wireType === 2) this.#take(this.uint32());
    else if (wireType === 5) this.#take(4);
    else throw new RangeError(`invalid wire type ${wireType} at offset ${this.#at}`);
  }

  /** Advances by `count` bytes, and returns where they start. */
  #take(count: number): number {
    const start = this.#at;
    if (start + count > this.#end) {
      throw new RangeError(`index out of range: ${start} + ${count} > ${this.#end}`);
    }
    this.#at = start + count;
    return start;
  }

  /** Returns the lower half. */
  #varint(): number {
    let low = 0;
    this.#high = 0;
    for (let count = 0, shift = 0; count < varintBytesMax; count += 1, shift += 7) {
      const byte = this.#bytes[this.#at + count] ?? 0;
      const bits = byte & 0x7f;
      if (shift < 32) low |= bits << shift;
      if (shift >= 28) this.#high |= shift === 28 ? bits >> 4 : bits << (shift - 32);
      if (byte >= 0x80) continue;
      // One check of the bounds, for all bytes.
      this.#take(count + 1);
      return low;
    }
    throw new RangeError('invalid varint encoding');
  }
}

/**
 * For long input from clients, of which 2 MiB of empty fields would become a million objects. Bounds the fields, nested
 * ones included, and checks their wire types, which the generated decoders ignore.
 */
export class BoundedReader extends MessageReader {
  #fieldsLeft: number;
  #tag = 0;
  #next: 'tag' | 'value' | 'rest' = 'tag';

  constructor(bytes: Uint8Array, fieldsMax: number) {
    super(bytes);
    this.#fieldsLeft = fieldsMax;
  }

  get isExceeded(): boolean {
    return this.#fieldsLeft < 0;
  }

  override hasMore(): boolean {
    if (!super.hasMore()) return false;
    if (--this.#fieldsLeft < 0) throw new RangeError('it has too many fields');
    this.#next = 'tag';
    return true;
  }

  override uint32(): number {
    if (this.#next !== 'tag') {
      this.#expect(0);
      return super.uint32();
    }
    this.#next = 'value';
    this.#tag = super.uint64();
    if (this.#tag >= half) throw new RangeError('a field has no valid number');
    return this.#tag;
  }

  override uint64(): number {
    this.#expect(0);
    return super.uint64();
  }

  override int64(): number {
    this.#expect(0);
    return super.int64();
  }

  override bytes(): Uint8Array {
    this.#expect(2);
    return super.bytes();
  }

  override enter(): number {
    this.#expect(2);
    return super.enter();
  }

  override skip(tag: number): void {
    this.#expect(tag & 7);
    super.skip(tag);
  }

  #expect(wireType: number): void {
    if (this.#next === 'value' && (this.#tag & 7) !== wireType)
      throw new RangeError(`field ${this.#tag >>> 3} has the wire type ${this.#tag & 7}`);
    this.#next = 'rest';
  }
}

export function readerOf(source: Uint8Array | MessageReader): MessageReader {
  return source instanceof MessageReader ? source : new MessageReader(source);
}
