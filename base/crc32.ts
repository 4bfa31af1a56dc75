/**
 * Arithmetic on CRC-32s (IEEE), which derives one checksum from others without reading the bytes again. A checksum is a
 * polynomial over GF(2), with x^0 in its highest bit, and crc(a + b) = crc(a) * x^(8 * b.length) + crc(b).
 */
import { crc32 } from 'node:zlib';

const polynomial = 0xed_b8_83_20 | 0;
/** The polynomial is primitive, so a shift by this many bytes changes nothing. */
const period = 2 ** 32 - 1;

/** Item n is x^(8 * 2^n). */
const powers = new Int32Array(32);
for (let at = 0, power = 1 << 23; at < powers.length; at += 1, power = multiply(power, power))
  powers[at] = power;

/** Returns what `crc32(bytes, first)` would, given `second = crc32(bytes)`. */
export function joinCrcs(first: number, second: number, secondLength: number): number {
  return (shift(first, secondLength) ^ second) >>> 0;
}

/** Returns `crc32(part)`, given `crc = crc32(whole, seed)`. `part` is a view of `whole`; only the rest is read. */
export function crcOfPart(whole: Uint8Array, crc: number, part: Uint8Array, seed = 0): number {
  const start = part.byteOffset - whole.byteOffset;
  const after = whole.subarray(start + part.length);
  const throughPart = after.length === 0 ? crc : shift(crc ^ crc32(after), period - after.length);
  const before = start === 0 ? seed : crc32(whole.subarray(0, start), seed);
  return joinCrcs(before, throughPart, part.length);
}

function shift(crc: number, byteCount: number): number {
  let shifted = crc | 0;
  for (let at = 0, bits = byteCount | 0; bits !== 0; at += 1, bits >>>= 1)
    if ((bits & 1) !== 0) shifted = multiply(shifted, powers[at] ?? 0);
  return shifted;
}

function multiply(one: number, other: number): number {
  let product = 0;
  for (let bits = one, term = other; bits !== 0; bits <<= 1) {
    product ^= term & (bits >> 31);
    term = (term >>> 1) ^ (polynomial & ((term << 31) >> 31));
  }
  return product;
}
