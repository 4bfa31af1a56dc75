/**
 * The protobuf wire format (https://protobuf.dev/programming-guides/encoding/), for paths where the
 * generated code is too slow or too trusting. Malformed input throws `InvalidRequestError`.
 */
import { isCount } from '../../base/brand.ts';
import { InvalidRequestError, LimitExceededError } from '../errors.ts';
import { fieldsMax } from '../limits.ts';
import { reasonOf } from '../../base/errors.ts';

// Wire types.
const varint = 0;
const fixed64 = 1;
export const lengthDelimited = 2;
const fixed32 = 5;

const varint64BytesMax = 10;

/** Throws `InvalidRequestError`. Pass a function if the message is costly to build. */
export function requireValid(holds: boolean, message: string | (() => string)): asserts holds {
  if (!holds) throw new InvalidRequestError(typeof message === 'string' ? message : message());
}

/** Like `requireValid`, but throws `LimitExceededError`. */
export function requireWithin(holds: boolean, message: string | (() => string)): void {
  if (!holds) throw new LimitExceededError(typeof message === 'string' ? message : message());
}

/** Returns a uint64 field that is a safe integer. Throws `InvalidRequestError`. */
export function requireCount(field: string, value: number | undefined): number {
  const number = value ?? 0;
  if (!isCount(number)) throw new InvalidRequestError(`The field ${field} exceeds 2^53 - 1.`);
  return number;
}

/** Runs a generated decoder, and turns what it throws into an `InvalidRequestError`. */
export function decodeMessage<T>(bytes: Uint8Array, decode: (bytes: Uint8Array) => T): T {
  try {
    return decode(bytes);
  } catch (error) {
    throw invalid(reasonOf(error), { cause: error });
  }
}

/** Walks the fields of a message without copying. Skipped fields allocate nothing. */
export class FieldReader {
  readonly #bytes: Uint8Array;
  /** How many more fields may be read. Shared with the readers of nested messages. */
  readonly #budget: { left: number };
  #at = 0;
  #end: number;
  #field = 0;
  #wireType = 0;
  // The last varint: its two 32-bit halves.
  #low = 0;
  #high = 0;

  constructor(bytes: Uint8Array, budget: { left: number } = { left: fieldsMax }) {
    this.#bytes = bytes;
    this.#budget = budget;
    this.#end = bytes.length;
  }

  /** Returns the next field's number, or 0 at the end. The caller must read or skip the field. */
  next(): number {
    if (this.#at === this.#end) return 0;
    if (this.#budget.left-- === 0) throw invalid('it has too many fields');
    if (this.#readTag() === 0) throw invalid('a field has no valid number');
    return this.#field;
  }

  bytes(): Uint8Array {
    this.#requireWireType(lengthDelimited);
    const start = this.#skipDelimited();
    return this.#bytes.subarray(start, this.#at);
  }

  message(): FieldReader {
    this.#requireWireType(lengthDelimited);
    const nested = new FieldReader(this.#bytes, this.#budget);
    nested.#at = this.#skipDelimited();
    nested.#end = this.#at;
    return nested;
  }

  /** Reads an int32 or an enum: the low 32 bits, signed. */
  int32(): number {
    this.#requireWireType(varint);
    this.#readVarint();
    return this.#low | 0;
  }

  bool(): boolean {
    return (this.int32() | this.#high) !== 0;
  }

  /** Exact up to 2^53. Larger magnitudes are rounded, but never to a safe integer. */
  int64(): number {
    const low = this.int32() >>> 0;
    return (this.#high | 0) * 0x1_0000_0000 + low;
  }

  /** Calls `take` with each element of a repeated uint32, packed or not. */
  uint32s(take: (number: number) => void): void {
    if (this.#wireType !== lengthDelimited) return take(this.int32() >>> 0);
    const start = this.#skipDelimited();
    const end = this.#at;
    for (this.#at = start; this.#at < end; take(this.#low >>> 0)) {
      this.#readVarint();
      if (this.#at > end) throw invalid('a number exceeds its field');
    }
  }

  skip(): void {
    const type = this.#wireType;
    if (type === varint) this.#readVarint();
    else if (type === lengthDelimited) this.#skipDelimited();
    else if (type === fixed64 || type === fixed32) {
      this.#at += type === fixed64 ? 8 : 4;
      if (this.#at > this.#end) throw invalid('a field is cut off');
    } else throw invalid(`the wire type ${type} is not used`);
  }

  #requireWireType(wireType: number): void {
    if (this.#wireType !== wireType) {
      throw invalid(`field ${this.#field} has the wire type ${this.#wireType}`);
    }
  }

  /** Returns the field number. */
  #readTag(): number {
    this.#readVarint();
    if (this.#high !== 0) throw invalid('a field has no valid number');
    this.#wireType = this.#low & 7;
    return (this.#field = this.#low >>> 3);
  }

  /** Moves past a length and its payload, and returns where the payload starts. */
  #skipDelimited(): number {
    this.#readVarint();
    const start = this.#at;
    this.#at += this.#low >>> 0;
    if (this.#high === 0 && this.#at <= this.#end) return start;
    throw invalid('a field is longer than its message');
  }

  #readVarint(): void {
    let low = 0;
    let high = 0;
    for (let count = 0; count < varint64BytesMax; count += 1) {
      if (this.#at >= this.#end) throw invalid('a number is cut off');
      const byte = this.#bytes[this.#at++] ?? 0;
      const bits = byte & 0x7f;
      if (count <= 4) low |= bits << (7 * count);
      if (count >= 4) high |= count === 4 ? bits >>> 4 : bits << (7 * count - 32);
      if (byte < 0x80) {
        if (count === 9 && byte > 1) break;
        this.#low = low;
        this.#high = high;
        return;
      }
    }
    throw invalid('a number has more than 64 bits');
  }
}

function invalid(detail: string, options?: { readonly cause: unknown }): InvalidRequestError {
  return new InvalidRequestError(`Request protobuf is invalid: ${detail}.`, options);
}

// The writers fill a buffer that the caller has sized, and return the offset after what they wrote.
// Tags take one byte; numbers are below 2^32.

/** Up to this length a loop copies faster than `Buffer.write`. */
const loopedCharactersMax = 32;

type TextTarget = Uint8Array & { write(text: string, at: number, encoding: 'latin1'): number };

/** Writes a field of latin1 text, one byte per character. */
export function writeText(message: TextTarget, start: number, tag: number, text: string): number {
  const at = writeTagged(message, start, tag, text.length);
  if (text.length > loopedCharactersMax) return at + message.write(text, at, 'latin1');
  for (let index = 0; index < text.length; index += 1) message[at + index] = text.charCodeAt(index);
  return at + text.length;
}

export function writeBytes(
  message: Uint8Array,
  start: number,
  tag: number,
  bytes: Uint8Array,
): number {
  const at = writeTagged(message, start, tag, bytes.length);
  message.set(bytes, at);
  return at + bytes.length;
}

/** Writes a tag and a varint: a whole varint field, or the header of a length-delimited one. */
export function writeTagged(
  message: Uint8Array,
  start: number,
  tag: number,
  number: number,
): number {
  message[start] = tag;
  return writeVarint(message, start + 1, number);
}

export function writeVarint(message: Uint8Array, start: number, number: number): number {
  let at = start;
  let rest = number;
  for (; rest > 0x7f; rest >>>= 7) message[at++] = (rest & 0x7f) | 0x80;
  message[at] = rest;
  return at + 1;
}

/** Returns the encoded size of a length-delimited field with `length` bytes of payload. */
export function fieldBytes(length: number): number {
  return 1 + varintBytes(length) + length;
}

export function varintBytes(number: number): number {
  if (number < 0x80) return 1;
  return number < 0x4000 ? 2 : number < 0x20_0000 ? 3 : number < 0x1000_0000 ? 4 : 5;
}
