/** Reads tags, numbers and strings. Every length is checked against the input before anything is allocated. */
import { decodeUtf8, fromCodeUnits, latin1Of } from '../../base/byte-arrays.ts';
import { tags } from './format.ts';
import { check } from './unreadable.ts';

/** Up to here a loop is cheaper than a view, and V8 keeps the string flat. */
const shortCharactersMax = 12;

export class ScalarReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    // The methods of a subclass are slower.
    this.#bytes = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get position(): number {
    return this.#at;
  }

  readTag(): string {
    this.#skipPadding();
    return String.fromCharCode(this.#readByte());
  }

  /** Consumes the next tag only if it is `tag`. */
  accept(tag: string): boolean {
    this.#skipPadding();
    const isNext = this.#bytes[this.#at] === tag.charCodeAt(0);
    if (isNext) this.#at += 1;
    return isNext;
  }

  readUint32(): number {
    let value = 0;
    for (let weight = 1; ; weight *= 0x80) {
      const byte = this.#readByte();
      value += (byte & 0x7f) * weight;
      check(value < 2 ** 32 && weight < 2 ** 32);
      if (byte < 0x80) return value;
    }
  }

  readInt32(): number {
    const zigzag = this.readUint32();
    return (zigzag >>> 1) ^ -(zigzag & 1);
  }

  readDouble(): number {
    const { buffer, byteOffset } = this.readRawBytes(8);
    return new DataView(buffer).getFloat64(byteOffset, true);
  }

  readBigint(): bigint {
    const lengthAndSign = this.readUint32();
    // Hex digits are parsed in linear time, whereas a shift for each byte is quadratic.
    const hex = this.readRawBytes(lengthAndSign >>> 1).reduceRight(
      (digits, byte) => digits + byte.toString(16).padStart(2, '0'),
      '0x0',
    );
    return lengthAndSign & 1 ? -BigInt(hex) : BigInt(hex);
  }

  readString(tag: string = this.readTag()): string {
    let length = this.readUint32();
    if (tag === tags.latin1 && length <= shortCharactersMax) {
      let text = '';
      for (; length > 0; length -= 1) text += String.fromCharCode(this.#readByte());
      return text;
    }
    const bytes = this.readRawBytes(length);
    if (tag === tags.latin1) return latin1Of(bytes);
    if (tag === tags.utf8) return decodeUtf8(bytes);
    check(tag === tags.utf16 && bytes.length % 2 === 0);
    return fromCodeUnits(new Uint16Array(bytes.slice().buffer));
  }

  /** The result shares memory with the input. */
  readRawBytes(length: number): Uint8Array {
    this.skip(length);
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  skip(length: number): void {
    this.#at += length;
    check(this.#at <= this.#bytes.length);
  }

  #readByte(): number {
    const byte = this.#bytes[this.#at++];
    check(byte !== undefined);
    return byte;
  }

  #skipPadding(): void {
    while (this.#bytes[this.#at] === 0) this.#at += 1;
  }
}
