/**
 * The record stored under a user key.
 *
 *     +----------+--------------+----------+-----------...
 *     | encoding | versionstamp | deadline | value
 *     | 1 digit  | 20 hex       | 14 hex   | base64url, not padded
 *     +----------+--------------+----------+-----------...
 *
 * The deadline is optional; if present, the digit is 3 higher. From cluster version 2, values of at least `rawBytesMin`
 * are stored raw, and the digits 1 to 6 become the letters a to f.
 *
 * Records are ASCII, at the cost of a third more space, because LevelDB's binding returns strings and converts ASCII
 * several times faster. The readers below throw `CorruptionError` on a malformed record.
 */
import { encodingNumber, encodingOf, versionstampBytes } from '../../../api/model/index.ts';
import type { Value, ValueEncoding } from '../../../api/model/index.ts';
import type { WallMs } from '../../../base/brand.ts';
import { isCount } from '../../../base/brand.ts';
import { viewAt } from '../../../base/bytes.ts';
import { invariant } from '../../../base/invariant.ts';
import { CorruptionError } from '../../errors.ts';
import { base64urlLength, writeBase64url } from './base64url.ts';
import type { KeyText } from './keyspace.ts';
import { asBuffer, isUserDataKey } from './keyspace.ts';

/** A record as latin1 text. */
export type RecordText = string;

/** A decoded record. It owns its bytes. */
export type StoredEntry = {
  readonly value: Value;
  readonly versionstamp: Uint8Array;
  /** The deadline in Unix ms; absent if there is none. */
  readonly expiresAt?: number;
  /** Of an entry that was read through an index. */
  readonly primaryKey?: Uint8Array;
};

/** Offset of the deadline, or of the value if there is none. */
const stampEnd = 1 + 2 * versionstampBytes;
/** Enough hex digits for a safe integer. */
const deadlineLength = 14;
/** Added to the encoding digit if there is a deadline. */
const expiringOffset = 3;
/** Added to the first character if the value is raw. */
const rawOffset = 0x30;
/** Affects the state hash, so changing it needs a new cluster version. */
const rawBytesMin = 2048;

/** `versionstamp` is already hex, because a commit's records share it. `expiresAt` is a safe integer in Unix ms. */
export function encodeRecord(value: Value, versionstamp: string, expiresAt?: number): RecordText {
  const text = asBuffer(value.bytes).toString('base64url');
  return encodeHeader(encodingNumber(value.encoding), versionstamp, expiresAt) + text;
}

/** Returns what precedes the bytes of a large value in `inRawForm` of `encodeRecord`. */
export function encodeRawHeader(value: Value, versionstamp: string, expiresAt?: number): string {
  return encodeHeader(rawOffset + encodingNumber(value.encoding), versionstamp, expiresAt);
}

/** Returns true for a result of `encodeRawHeader`, which no user record equals. */
export function isRawHeader(record: RecordText): boolean {
  return record.length < rawBytesMin && isRaw(record);
}

function encodeHeader(kind: number, versionstamp: string, expiresAt?: number): string {
  if (expiresAt === undefined) return String.fromCharCode(digitZero + kind) + versionstamp;
  invariant(isCount(expiresAt), () => `not a deadline: ${expiresAt}`);
  const deadline = expiresAt.toString(16).padStart(deadlineLength, '0');
  return String.fromCharCode(digitZero + kind + expiringOffset) + versionstamp + deadline;
}

/** Returns the record as cluster version 2 stores it: large user values become raw, all else is unchanged. */
export function inRawForm(key: KeyText, record: RecordText): RecordText {
  if (record.length < rawBytesMin || !isUserDataKey(key) || isRaw(record)) return record;
  if (valueBytesOf(record) < rawBytesMin) return record;
  return withRawValue(record.slice(0, headerLength(record)), decodeRecord(record).value.bytes);
}

function withRawValue(header: string, bytes: Uint8Array): RecordText {
  const first = String.fromCharCode(header.charCodeAt(0) + rawOffset);
  return first + header.slice(1) + asBuffer(bytes).toString('latin1');
}

/** Returns true if `inRawForm` stores this value raw. */
export function isLarge(value: Value): boolean {
  return value.bytes.length >= rawBytesMin;
}

/** Like `isLarge`, for a record in either form, or its head. A lookup cuts no other record to its head. */
export function hasLargeValue(record: RecordText): boolean {
  return isRaw(record) || valueBytesOf(record) >= rawBytesMin;
}

/** Returns the length of a record without a deadline. */
export function recordLengthOf(value: Value): number {
  return stampEnd + base64urlLength(value.bytes.length);
}

/** Encodes a record without a deadline into `target` at `start`, which must have `recordLengthOf` bytes free. */
export function writeRecord(
  target: DataView,
  start: number,
  value: Value,
  versionstamp: Uint8Array,
): void {
  writeHeader(target, start, digitZero + encodingNumber(value.encoding), versionstamp);
  writeBase64url(value.bytes, target, start + stampEnd);
}

function writeHeader(
  target: DataView,
  start: number,
  first: number,
  versionstamp: Uint8Array,
): void {
  target.setUint8(start, first);
  for (let byte = 0; byte < versionstampBytes; byte += 1) {
    target.setUint16(start + 1 + 2 * byte, hexPairs[versionstamp[byte] ?? 0] ?? 0);
  }
}

/** Returns the deadline, if any. */
export function recordExpiresAt(record: RecordText): number | undefined {
  if (!hasDeadline(record)) return undefined;
  let expiresAt = 0;
  let invalid = 0;
  for (let at = stampEnd; at < stampEnd + deadlineLength; at += 1) {
    const digit = hexDigit(record.charCodeAt(at));
    invalid |= digit;
    expiresAt = expiresAt * 16 + digit;
  }
  if (invalid > 0xf || !isCount(expiresAt)) {
    throw new CorruptionError('the deadline of a stored record is malformed');
  }
  return expiresAt;
}

/** Returns true if the record has expired at log time `now` (N-3). */
export function isExpired(record: RecordText, now: WallMs): boolean {
  return hasDeadline(record) && (recordExpiresAt(record) ?? Infinity) <= now;
}

function hasDeadline(record: RecordText): boolean {
  return kindOf(record) > expiringOffset;
}

function isRaw(record: RecordText): boolean {
  return record.charCodeAt(0) > digitZero + rawOffset;
}

/** Returns 1 to 6 for a well-formed record. */
function kindOf(record: RecordText): number {
  const kind = record.charCodeAt(0) - digitZero;
  return kind > rawOffset ? kind - rawOffset : kind;
}

function headerLength(record: RecordText): number {
  return hasDeadline(record) ? stampEnd + deadlineLength : stampEnd;
}

export function decodeRecord(record: RecordText): StoredEntry {
  const encoding = recordEncoding(record);
  const valueBytes = valueBytesOf(record);
  const bytes = Buffer.allocUnsafe(versionstampBytes + valueBytes);
  writeRecordVersionstamp(record, bytes, 0);
  writeRecordValue(record, bytes, versionstampBytes, valueBytes);
  const { buffer, byteOffset, length } = bytes;
  const value = {
    bytes: viewAt(buffer, byteOffset + versionstampBytes, length - versionstampBytes),
    encoding,
  };
  const versionstamp = viewAt(buffer, byteOffset, versionstampBytes);
  const expiresAt = recordExpiresAt(record);
  return expiresAt === undefined ? { value, versionstamp } : { value, versionstamp, expiresAt };
}

/** Also validates the deadline and the length. */
function recordEncoding(record: RecordText): ValueEncoding {
  const number = kindOf(record);
  const expires = number > expiringOffset;
  const encoding = encodingOf(expires ? number - expiringOffset : number);
  if (expires) recordExpiresAt(record);
  const valueLength = record.length - stampEnd - (expires ? deadlineLength : 0);
  // Four base64 characters hold three bytes, so a remainder of one is invalid.
  const isWhole = isRaw(record)
    ? valueLength >= rawBytesMin
    : valueLength >= 0 && valueLength % 4 !== 1;
  if (!isWhole || encoding === undefined) {
    throw new CorruptionError(`a stored record of ${record.length} characters is malformed`);
  }
  return encoding;
}

export function recordEncodingNumber(record: RecordText): number {
  return encodingNumber(recordEncoding(record));
}

/** Returns 20 hex digits. */
export function recordVersionstamp(record: RecordText): string {
  return record.slice(1, stampEnd);
}

/** Decodes the 10-byte versionstamp into `target` at `at`. A loop, because lists call this for every entry. */
export function writeRecordVersionstamp(record: RecordText, target: Uint8Array, at: number): void {
  let invalid = 0;
  for (let byte = 0; byte < versionstampBytes; byte += 1) {
    const high = hexDigit(record.charCodeAt(1 + 2 * byte));
    const low = hexDigit(record.charCodeAt(2 + 2 * byte));
    invalid |= high | low;
    target[at + byte] = high * 16 + low;
  }
  if (invalid > 0xf) {
    throw new CorruptionError('the versionstamp of a stored record is malformed');
  }
}

/** Returns the decoded length of the value. */
export function recordValueBytes(record: RecordText): number {
  recordEncoding(record);
  return valueBytesOf(record);
}

/** Like `recordValueBytes`, without validation, for a record whose last `cutBytes` may be missing. */
export function valueBytesOf(record: RecordText, cutBytes = 0): number {
  const length = record.length + cutBytes - headerLength(record);
  return isRaw(record) ? length : (length * 3) >> 2;
}

/** Decodes the value into `target` at `at`, which must have `length` bytes free: the result of `recordValueBytes`. */
export function writeRecordValue(
  record: RecordText,
  target: Buffer,
  at: number,
  length: number,
): void {
  const written = target.write(
    record.slice(headerLength(record)),
    at,
    isRaw(record) ? 'latin1' : 'base64url',
  );
  if (written !== length) {
    throw new CorruptionError('the value of a stored record is malformed');
  }
}

const digitZero = 0x30;

/** Indexed by character code. A table, because a branch on digit or letter is unpredictable. */
const hexDigits = Uint8Array.from({ length: 0x80 }, (_, code) => {
  const digit = '0123456789abcdef'.indexOf(String.fromCharCode(code));
  return digit === -1 ? 16 : digit;
});

/** The two hex digits of each byte, the first in the high byte. */
const hexPairs = Uint16Array.from({ length: 256 }, (_, byte) => {
  const digits = byte.toString(16).padStart(2, '0');
  return (digits.charCodeAt(0) << 8) | digits.charCodeAt(1);
});

/** Returns 0 to 15 for a lowercase hex digit, and 16 otherwise. */
function hexDigit(code: number): number {
  return hexDigits[code] ?? 16;
}
