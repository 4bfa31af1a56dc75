/**
 * The checksum envelope around every stored value in state format 5.
 *
 *     +---------+-----------------------------+-------...
 *     | 05      | CRC-32 of key and value     | value
 *     | 1 byte  | 5 digits to the base 128    |
 *     +---------+-----------------------------+-------...
 *
 * The header is ASCII, which LevelDB's binding converts fastest. No format 4 value starts with 05.
 */
import { crc32 } from 'node:zlib';
import { joinCrcs } from '../../base/crc32.ts';
import { isVerifiedHead } from '../engine/engine.ts';
import type { EngineWrite } from '../engine/engine.ts';
import { PutOfBytes } from '../engine/put-of-bytes.ts';
import { AliasPut } from '../engine/value-log/alias-put.ts';

type Pair = readonly [key: string, value: string];
type Put = Extract<EngineWrite, { readonly kind: 'put' }>;

const formatByte = 5;
export const envelopeLength = 6;
/** Values from this length are stored raw. */
const rawLengthMin = 2048;

export function hasEnvelope(stored: string): boolean {
  return stored.charCodeAt(0) === formatByte;
}

/**
 * Returns true if two stored records have the same checksum, or differ only in one digit of it. An equal value alone
 * proves nothing, because a flipped bit can turn one version's value into another's.
 */
export function matchesChecksum(a: string, b: string): boolean {
  let differences = 0;
  for (let at = 1; at < envelopeLength; at += 1) if (a[at] !== b[at]) differences += 1;
  return (
    differences === 0 || (differences === 1 && a.slice(envelopeLength) === b.slice(envelopeLength))
  );
}

/** Returns true for a value of the value log whose start is destroyed, as by a lost sector. */
export function isLargeWithoutEnvelope(stored: string): boolean {
  return stored.length >= envelopeLength + rawLengthMin && crcIn(stored) === undefined;
}

/** A large record got its envelope when it was applied. */
export function withEnvelope(put: Put): Put {
  if (put instanceof PutOfBytes) {
    if (put.head !== '') return put;
    const { source, keyStart, valueStart, end } = put;
    const { buffer, byteOffset } = source.view;
    const crc = crc32(new Uint8Array(buffer, byteOffset + keyStart, end - keyStart));
    return put.withHead(headerOf(crc), end - valueStart >= rawLengthMin);
  }
  if (put instanceof AliasPut) return put;
  const { key, value } = put;
  const head = headerOf(crc32(bytesOf(key + value)));
  return { kind: 'put', key, value: head + value, isRaw: value.length >= rawLengthMin };
}

/** Returns the envelope of a record that consists of `head` and then bytes with the given checksum and length. */
export function envelopeOf(key: string, head: string, tailCrc: number, tailLength: number): string {
  return headerOf(joinCrcs(crc32(bytesOf(key + head)), tailCrc, tailLength));
}

function headerOf(crc: number): string {
  return String.fromCharCode(
    formatByte,
    crc >>> 28,
    (crc >>> 21) & 0x7f,
    (crc >>> 14) & 0x7f,
    (crc >>> 7) & 0x7f,
    crc & 0x7f,
  );
}

/** Appending (CRC xor this mask) in little-endian to a message resets its CRC-32 to 0, that of the empty message. */
const resetMask = ~0x92_26_f5_62;
/** A bit flip in UTF-8 can produce these characters, and converting to latin1 would hide it. */
const beyondLatin1 = /[\u0100-\uffff]/;

/** Limit on concatenation, because long strings are slow to allocate. */
const joinedLengthMax = 32 * 1024;

/**
 * Returns true if every value has a matching envelope. A zlib call costs more than a small record's CRC, so the records
 * are concatenated, each followed by four bytes that reset the CRC to 0 if it is intact.
 */
export function areIntact(pairs: readonly Pair[]): boolean {
  let sum = 0;
  let isLatin1 = true;
  const add = (text: string): void => {
    sum = crc32(bytesOf(text), sum);
    isLatin1 &&= !beyondLatin1.test(text);
  };
  let joined = '';
  for (const pair of pairs) {
    if (isVerifiedHead(pair)) continue;
    const [key, stored] = pair;
    const crc = crcIn(stored);
    if (crc === undefined) return false;
    const value = stored.slice(envelopeLength);
    joined += key;
    if (value.length < rawLengthMin && joined.length < joinedLengthMax) {
      joined += value;
    } else {
      add(joined);
      add(value);
      joined = '';
    }
    const reset = crc ^ resetMask;
    joined += String.fromCharCode(
      reset & 255,
      (reset >>> 8) & 255,
      (reset >>> 16) & 255,
      reset >>> 24,
    );
  }
  add(joined);
  return sum === 0 && isLatin1;
}

/** Returns undefined if there is no envelope. */
function crcIn(stored: string): number | undefined {
  if (stored.length < envelopeLength || !hasEnvelope(stored)) return undefined;
  let crc = stored.charCodeAt(1);
  let invalid = crc >>> 4;
  for (let at = 2; at < envelopeLength; at += 1) {
    const digit = stored.charCodeAt(at);
    invalid |= digit >>> 7;
    crc = (crc << 7) | digit;
  }
  return invalid === 0 ? crc : undefined;
}

/** Fits the largest user value. */
const scratch = Buffer.allocUnsafeSlow(128 * 1024);

/** The next call overwrites the result. */
function bytesOf(text: string): Uint8Array {
  if (text.length > scratch.length) return Buffer.from(text, 'latin1');
  return new Uint8Array(scratch.buffer, 0, scratch.write(text, 'latin1'));
}
