/**
 * Deno KV's order-preserving key encoding. A key is the concatenation of its parts, without length or terminator.
 *
 *     Uint8Array  01  bytes, each 00 as 00 ff      00
 *     string      02  UTF-8, each 00 as 00 ff      00
 *     bigint      0b (n xor ff) ~m | 0c..13 ~m | 14 | 15..1c m | 1d n m     m: minimal big-endian magnitude
 *     number      21  double, big-endian; sign set: all bits inverted, else the sign bit flipped
 *     false       26
 *     true        27
 *
 * Order: Uint8Array < string < bigint < number < false < true; -0 and 0 are distinct keys, and so are 1 and 1n.
 */
import { bytesOfHex, decodeUtf8, encodeUtf8, hexOf } from '../../base/byte-arrays.ts';

export type KeyPart = Uint8Array | string | bigint | number | boolean;

const bigintTooLarge = 'BigUint requires more than 255 bytes to be represented';

const tag = {
  bytes: 0x01,
  string: 0x02,
  zero: 0x14,
  number: 0x21,
  false: 0x26,
  true: 0x27,
} as const;
const tagHugeNegative = 0x0b;
const tagHugePositive = 0x1d;

/** The caller owns the returned bytes. Throws `RangeError` for a bigint of more than 255 bytes. */
export function encodeKey(parts: readonly KeyPart[]): Uint8Array {
  const bytes: number[] = [];
  for (const part of parts) encodePart(part, bytes);
  return new Uint8Array(bytes);
}

function encodePart(part: KeyPart, bytes: number[]): void {
  if (typeof part === 'string') {
    bytes.push(tag.string);
    pushString(part, bytes);
  } else if (typeof part === 'bigint') {
    pushBigInt(part, bytes);
  } else if (typeof part === 'number') {
    pushNumber(part, bytes);
  } else if (typeof part === 'boolean') {
    bytes.push(part ? tag.true : tag.false);
  } else {
    bytes.push(tag.bytes);
    pushEscaped(part, bytes);
  }
}

/** Copies ASCII by hand: most parts are short, and `encodeUtf8` costs more than the rest of the key. */
function pushString(text: string, bytes: number[]): void {
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code === 0 || code > 0x7f) {
      pushEscaped(encodeUtf8(text.slice(at)), bytes);
      return;
    }
    bytes.push(code);
  }
  bytes.push(0);
}

function pushEscaped(body: Uint8Array, bytes: number[]): void {
  for (const byte of body) {
    bytes.push(byte);
    if (byte === 0) bytes.push(0xff);
  }
  bytes.push(0);
}

function pushBigInt(value: bigint, bytes: number[]): void {
  if (value === 0n) {
    bytes.push(tag.zero);
    return;
  }
  const digits = (value < 0n ? -value : value).toString(16);
  const magnitude = bytesOfHex(digits.length % 2 === 0 ? digits : `0${digits}`);
  const length = magnitude.length;
  if (length > 255) throw new RangeError(bigintTooLarge);
  if (value > 0n) {
    if (length <= 8) bytes.push(tag.zero + length);
    else bytes.push(tagHugePositive, length);
    bytes.push(...magnitude);
  } else {
    if (length <= 8) bytes.push(tag.zero - length);
    else bytes.push(tagHugeNegative, length ^ 0xff);
    for (const byte of magnitude) bytes.push(byte ^ 0xff);
  }
}

const numberView = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8));

function pushNumber(value: number, bytes: number[]): void {
  const view = numberView;
  view.setFloat64(0, value);
  const isNegative = view.getUint8(0) >= 0x80;
  if (Number.isNaN(value)) view.setBigUint64(0, isNegative ? 0xfff8n << 48n : 0x7ff8n << 48n);
  bytes.push(tag.number);
  for (let offset = 0; offset < 8; offset += 1) {
    const byte = view.getUint8(offset);
    bytes.push(isNegative ? byte ^ 0xff : offset === 0 ? byte ^ 0x80 : byte);
  }
}

export type KeyOutcome =
  | { readonly kind: 'key'; readonly parts: readonly KeyPart[] }
  | { readonly kind: 'invalid'; readonly message: string };

/** Decodes a key, which may be empty. The parts share no memory with `bytes`. */
export function decodeKey(bytes: Uint8Array): KeyOutcome {
  // V8 may drop the sign of a NaN in an array that has held only numbers.
  const parts: KeyPart[] = [''];
  parts.pop();
  let position = 0;
  while (position < bytes.length) {
    const end = partEnd(bytes, position);
    if (typeof end === 'string') return { kind: 'invalid', message: end };
    parts.push(decodePart(bytes, position, end));
    position = end;
  }
  return { kind: 'key', parts };
}

/**
 * Returns why a key must not be written, or undefined if it is valid. Accepts only canonical encodings. It runs on
 * every write, so it builds no parts.
 */
export function validateKey(bytes: Uint8Array): string | undefined {
  if (bytes.length === 0) return 'key cannot be empty';
  let position = 0;
  while (position < bytes.length) {
    const end = partEnd(bytes, position);
    if (typeof end === 'string') return `key is malformed: ${end}`;
    position = end;
  }
  return undefined;
}

/** Returns undefined if the key is malformed. */
export function countKeyParts(bytes: Uint8Array): number | undefined {
  let count = 0;
  for (let position = 0; position < bytes.length; count += 1) {
    const end = partEnd(bytes, position);
    if (typeof end === 'string') return undefined;
    position = end;
  }
  return count;
}

/** Returns the length of the first `count` parts of an encoded key, or undefined if it has fewer or is malformed. */
export function lengthOfKeyParts(bytes: Uint8Array, count: number): number | undefined {
  let position = 0;
  for (let left = count; left > 0; left -= 1) {
    const end = position < bytes.length ? partEnd(bytes, position) : endOfFile;
    if (typeof end === 'string') return undefined;
    position = end;
  }
  return position;
}

const endOfFile = 'unexpected end of file';
const notMinimal = 'bigint is not minimal';

/** Returns the end of the part at `start`, or an error message. */
function partEnd(bytes: Uint8Array, start: number): number | string {
  const first = bytes[start] ?? 0;
  switch (first) {
    case tag.bytes:
      return escapedEnd(bytes, start + 1);
    case tag.string:
      return stringEnd(bytes, start + 1);
    case tag.number:
      return numberEnd(bytes, start + 1);
    case tag.zero:
    case tag.false:
    case tag.true:
      return start + 1;
    default:
      if (first < tagHugeNegative || first > tagHugePositive) return 'invalid tag';
      return bigintEnd(bytes, start);
  }
}

function escapedEnd(bytes: Uint8Array, start: number): number | string {
  for (let position = start; position < bytes.length; position += 1) {
    if (bytes[position] === 0) {
      if (bytes[position + 1] !== 0xff) return position + 1;
      position += 1;
    }
  }
  return endOfFile;
}

function stringEnd(bytes: Uint8Array, start: number): number | string {
  for (let position = start; position < bytes.length; position += 1) {
    const byte = bytes[position] ?? 0;
    if (byte >= 0x80) {
      const count = continuationCount(bytes, position, byte);
      if (count === 0) return bytes.includes(0, position) ? 'invalid utf8' : endOfFile;
      position += count;
    } else if (byte === 0) {
      if (bytes[position + 1] !== 0xff) return position + 1;
      position += 1;
    }
  }
  return endOfFile;
}

/** Returns how many bytes continue the UTF-8 sequence that `lead` begins at `at`; 0 if it is malformed. */
function continuationCount(bytes: Uint8Array, at: number, lead: number): number {
  const second = bytes[at + 1] ?? 0;
  if (lead < 0xc2 || second >> 6 !== 2) return 0;
  if (lead < 0xe0) return 1;
  if ((bytes[at + 2] ?? 0) >> 6 !== 2) return 0;
  // The first two bytes reveal overlong forms, surrogates, and code points above U+10FFFF.
  const pair = (lead << 8) | second;
  if (lead < 0xf0) return pair < 0xe0_a0 || (lead === 0xed && second >= 0xa0) ? 0 : 2;
  return pair >= 0xf0_90 && pair < 0xf4_90 && (bytes[at + 3] ?? 0) >> 6 === 2 ? 3 : 0;
}

function numberEnd(bytes: Uint8Array, start: number): number | string {
  const end = start + 8;
  if (end > bytes.length) return endOfFile;
  const [high, next] = [bytes[start] ?? 0, bytes[start + 1] ?? 0];
  const isPositiveNaN = high === 0xff && next >= 0xf0;
  const isNegativeNaN = high === 0x00 && next <= 0x0f;
  if (!isPositiveNaN && !isNegativeNaN) return end;
  const rest = isPositiveNaN ? 0x00 : 0xff;
  const infinity = isPositiveNaN ? 0xf0 : 0x0f;
  const canonical = isPositiveNaN ? 0xf8 : 0x07;
  const isPlain = bytes.subarray(start + 2, end).every((byte) => byte === rest);
  return isPlain && (next === infinity || next === canonical) ? end : 'NaN is not canonical';
}

function bigintEnd(bytes: Uint8Array, start: number): number | string {
  const body = bigintBody(bytes, start);
  if (body === undefined || body.end > bytes.length) return endOfFile;
  if (body.isHuge && body.end - body.start < 9) return notMinimal;
  const leading = bytes[body.start];
  return leading === (body.isNegative ? 0xff : 0x00) ? notMinimal : body.end;
}

/** Locates the magnitude of a nonzero bigint. */
function bigintBody(
  bytes: Uint8Array,
  start: number,
):
  | {
      readonly start: number;
      readonly end: number;
      readonly isNegative: boolean;
      readonly isHuge: boolean;
    }
  | undefined {
  const first = bytes[start] ?? 0;
  const isNegative = first < tag.zero;
  const isHuge = first === tagHugeNegative || first === tagHugePositive;
  if (!isHuge) {
    const end = start + 1 + Math.abs(first - tag.zero);
    return { start: start + 1, end, isNegative, isHuge };
  }
  const length = bytes[start + 1];
  if (length === undefined) return undefined;
  const end = start + 2 + (isNegative ? length ^ 0xff : length);
  return { start: start + 2, end, isNegative, isHuge };
}

/** Decodes the part in [start, end), which `partEnd` has validated. */
function decodePart(bytes: Uint8Array, start: number, end: number): KeyPart {
  const first = bytes[start] ?? 0;
  switch (first) {
    case tag.bytes:
      return Uint8Array.from(unescaped(bytes.subarray(start + 1, end - 1)));
    case tag.string:
      return decodeString(bytes, start + 1, end - 1);
    case tag.number:
      return decodeNumber(bytes, start + 1);
    case tag.zero:
      return 0n;
    case tag.false:
      return false;
    case tag.true:
      return true;
    default: {
      const body = bigintBody(bytes, start);
      const isNegative = body?.isNegative === true;
      const magnitude = bytes
        .subarray(body?.start, end)
        .map((byte) => (isNegative ? byte ^ 0xff : byte));
      const value = BigInt(`0x${hexOf(magnitude)}`);
      return isNegative ? -value : value;
    }
  }
}

/** Drops the ff that follows each 00. */
function unescaped(body: Uint8Array): Uint8Array {
  return body.filter(
    (byte, position) => !(byte === 0xff && position > 0 && body[position - 1] === 0),
  );
}

/** V8 represents longer concatenations as ropes. */
const loopedCharactersMax = 12;

/** Decodes short ASCII by hand, as `pushString` encodes it. */
function decodeString(bytes: Uint8Array, start: number, end: number): string {
  let isPlain = end - start <= loopedCharactersMax;
  let text = '';
  for (let at = start; isPlain && at < end; at += 1) {
    const code = bytes[at] ?? 0;
    isPlain = code > 0 && code <= 0x7f;
    text += String.fromCharCode(code);
  }
  if (isPlain) return text;
  const body = bytes.subarray(start, end);
  return decodeUtf8(body.includes(0) ? unescaped(body) : body);
}

function decodeNumber(bytes: Uint8Array, start: number): number {
  const isNegative = (bytes[start] ?? 0) < 0x80;
  for (let offset = 0; offset < 8; offset += 1) {
    const byte = bytes[start + offset] ?? 0;
    numberView.setUint8(offset, isNegative ? byte ^ 0xff : offset === 0 ? byte ^ 0x80 : byte);
  }
  return numberView.getFloat64(0);
}
