/** Writes tags, numbers and strings, in the forms that V8 chooses. */
import { allocate } from '../../base/byte-arrays.ts';
import { tags } from './format.ts';

const double = new DataView(new ArrayBuffer(8));
const doubleBytes = new Uint8Array(double.buffer);

/** A larger buffer is not reused. */
const keptBytesMax = 128 * 1024;
/** The buffer of the last writer that has finished. A getter may start another writer meanwhile. */
let spare: Uint8Array | undefined;

/** Must not be used after it has finished. */
export class ScalarWriter {
  #bytes = spare ?? new Uint8Array(2048);
  #length = 0;

  constructor() {
    spare = undefined;
  }

  get length(): number {
    return this.#length;
  }

  finish(): Uint8Array {
    return this.#finishInto(new Uint8Array(this.#length));
  }

  /** Like `finish`, for a result that lives briefly. */
  finishPooled(): Uint8Array {
    return this.#finishInto(allocate(this.#length));
  }

  #finishInto(copy: Uint8Array): Uint8Array {
    copy.set(this.#bytes.subarray(0, this.#length));
    if (this.#bytes.length <= keptBytesMax) spare = this.#bytes;
    return copy;
  }

  /** Writes a tag, and then unsigned 32-bit integers. */
  writeTag(tag: string, ...integers: readonly number[]): this {
    this.#writeByte(tag.charCodeAt(0));
    for (const integer of integers) this.writeUint32(integer);
    return this;
  }

  writeUint32(value: number): void {
    if (value >= 2 ** 32) throw new TypeError('A buffer of 4 GiB or more cannot be stored');
    let rest = value;
    for (; rest >= 0x80; rest >>>= 7) this.#writeByte(rest | 0x80);
    this.#writeByte(rest);
  }

  writeNumber(value: number): void {
    if (Object.is(value, value | 0))
      this.writeTag(tags.int32, ((value << 1) ^ (value >> 31)) >>> 0);
    else this.writeTag(tags.double).writeDouble(value);
  }

  writeDouble(value: number): void {
    double.setFloat64(0, value, true);
    this.writeRawBytes(doubleBytes);
  }

  writeBigint(value: bigint): void {
    const digits = value === 0n ? '' : (value < 0n ? -value : value).toString(16);
    // Whole words of 64 bits.
    const hex = digits.padStart(Math.ceil(digits.length / 16) * 16, '0');
    this.writeUint32(hex.length + Number(value < 0n));
    for (let end = hex.length; end > 0; end -= 2) {
      this.#writeByte(Number.parseInt(hex.slice(end - 2, end), 16));
    }
  }

  writeString(text: string): void {
    const { length } = text;
    const start = this.#length;
    this.writeTag(tags.latin1, length).#reserve(length);
    const bytes = this.#bytes;
    const from = this.#length;
    for (let at = 0; at < length; at += 1) {
      const unit = text.charCodeAt(at);
      if (unit > 0xff) return this.#writeWide(text, start);
      bytes[from + at] = unit;
    }
    this.#length += length;
  }

  #writeWide(text: string, start: number): void {
    this.#length = start;
    this.writeTag(tags.utf16, text.length * 2);
    if (this.#length % 2 === 1) {
      // V8 aligns the characters.
      this.#length = start;
      this.writeTag(tags.padding).writeTag(tags.utf16, text.length * 2);
    }
    for (let at = 0; at < text.length; at += 1) {
      const unit = text.charCodeAt(at);
      this.#writeByte(unit);
      this.#writeByte(unit >> 8);
    }
  }

  writeRawBytes(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  #writeByte(byte: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = byte;
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#bytes.length) return;
    const grown = new Uint8Array(4 * this.#length + count);
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
  }
}
