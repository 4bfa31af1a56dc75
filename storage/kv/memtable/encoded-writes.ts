/**
 * The writes of one entry, packed into one buffer. Memtable, change log and state hash all read from it, so records are
 * copied in bulk and no per-record object outlives apply.
 *
 *     write   kind (1), key length (3), record length (4), storage key, record
 *
 * Numbers are big-endian base 128. The change log uses the same layout on disk. large-record.ts describes stubs.
 */
import { invariant } from '../../../base/invariant.ts';
import { formatVersionstamp, type Value } from '../../../api/model/index.ts';
import { isUserDataKey, textOfBytes, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import {
  encodeRawHeader,
  inRawForm,
  isLarge,
  recordLengthOf,
  writeRecord,
} from '../model/record.ts';
import { envelopeOf } from '../record-checksum.ts';
import {
  findLargeValue,
  internalBytesMin,
  isLargeRecord,
  stubLength,
  stubOrdinalAt,
} from './large-record.ts';
import type { LargeRecord, LargeValues } from './large-record.ts';
import type { ValueChecksums } from './value-checksums.ts';

/** The first byte of a write. */
export const writeKinds = { set: 0x73, deleted: 0x64 } as const;
/** Bytes before the key. */
export const writeHeaderLength = 8;

const firstCapacity = 1024;
const noBytes = new Uint8Array();

export class EncodedWrites {
  /** Completes the headers that `add` is given. */
  largeValues: LargeValues | undefined;
  #bytes = Buffer.allocUnsafeSlow(firstCapacity);
  #view = viewOf(this.#bytes);
  #length = 0;
  #keys: KeyText[] = [];
  #hasRawValues = false;
  #checksums: ValueChecksums | undefined;
  #large: LargeRecord[] = [];
  #largeValueCount = 0;
  #deferred: Map<KeyText, Uint8Array> | undefined;

  /** The buffer; its first `length` bytes are valid. Adding may replace it, and after `clear` it is overwritten. */
  get bytes(): Buffer {
    return this.#bytes;
  }

  /** A view of `bytes`. */
  get view(): DataView {
    return this.#view;
  }

  get length(): number {
    return this.#length;
  }

  /** The key of each write, in order. */
  get keys(): readonly KeyText[] {
    return this.#keys;
  }

  get hasRawValues(): boolean {
    return this.#hasRawValues;
  }

  get checksums(): ValueChecksums | undefined {
    return this.#checksums;
  }

  /** The record of each stub, in order. */
  get large(): readonly LargeRecord[] {
    return this.#large;
  }

  /** With `hasRawValues`, records added afterwards are converted by `inRawForm`. With `checksums`, large ones get stubs. */
  clear(hasRawValues = false, checksums?: ValueChecksums): void {
    this.#hasRawValues = hasRawValues;
    this.#checksums = checksums;
    this.largeValues = undefined;
    this.#deferred = undefined;
    if (this.#large.length > 0) this.#large = [];
    this.#largeValueCount = 0;
    this.#length = 0;
    this.#keys = [];
  }

  /** Returns what to give `add` for a chunk of a blob. For a large chunk that is empty, so the bytes never become a string. */
  defer(key: KeyText, bytes: Uint8Array): RecordText {
    if (!this.#hasRawValues || bytes.length < internalBytesMin) return textOfBytes(bytes);
    (this.#deferred ??= new Map()).set(key, bytes);
    return '';
  }

  /** `given` is undefined for a deletion. */
  add(key: KeyText, given: RecordText | undefined): void {
    const deferred = this.#deferred?.get(key);
    if (deferred !== undefined && given === '') return this.#addLarge(key, given, deferred);
    const record = this.#hasRawValues && given !== undefined ? inRawForm(key, given) : given;
    if (this.#hasRawValues && record !== undefined && isLargeRecord(key, record)) {
      this.#addLarge(key, record, findLargeValue(this.largeValues, key, record)?.bytes ?? noBytes);
      return;
    }
    const keyStart = this.#begin(key.length, record?.length);
    const recordStart = this.#writeText(key, keyStart);
    if (record !== undefined) this.#bytes.write(record, recordStart, 'latin1');
    this.#keys.push(key);
  }

  /** Equivalent to `add` with `encodeRecord(value, …)`, but allocates no record string. */
  addValue(prefix: KeyText, key: Uint8Array, value: Value, versionstamp: Uint8Array): void {
    if (this.#hasRawValues && isLarge(value)) {
      const header = encodeRawHeader(value, formatVersionstamp(versionstamp));
      this.#addLarge(prefix + textOfBytes(key), header, value.bytes);
      return;
    }
    const keyStart = this.#begin(prefix.length + key.length, recordLengthOf(value));
    const userKeyStart = this.#writeText(prefix, keyStart);
    const recordStart = userKeyStart + key.length;
    this.#bytes.set(key, userKeyStart);
    writeRecord(this.#view, recordStart, value, versionstamp);
    this.#keys.push(this.#bytes.toString('latin1', keyStart, recordStart));
  }

  #addLarge(key: KeyText, head: string, tail: Uint8Array): void {
    const [start, length, checksums] = [this.#length, head.length + tail.length, this.#checksums];
    const at = this.#writeText(
      key,
      this.#begin(key.length, checksums === undefined ? length : stubLength),
    );
    this.#keys.push(key);
    if (checksums === undefined) {
      this.#bytes.set(tail, at + this.#bytes.write(head, at, 'latin1'));
      return;
    }
    const envelope = envelopeOf(key, head, tail === noBytes ? 0 : checksums.of(tail), tail.length);
    writeDigits(this.#bytes, this.#writeText(envelope, at), 4, length);
    writeDigits(this.#bytes, at + stubOrdinalAt, 3, this.#largeValueCount);
    if (isUserDataKey(key)) this.#largeValueCount += 1;
    this.#large.push({ start, key, envelope, head, tail, alias: undefined });
  }

  /** Reserves space for a write and encodes its header. Returns the offset of its key. */
  #begin(keyLength: number, recordLength: number | undefined): number {
    const start = this.#length;
    invariant(keyLength < 2 ** 21 && (recordLength ?? 0) < 2 ** 28, 'a write is too long');
    this.#length = start + writeHeaderLength + keyLength + (recordLength ?? 0);
    if (this.#length > this.#bytes.length) {
      this.#bytes = enlarged(this.#bytes, { used: start, needed: this.#length });
      this.#view = viewOf(this.#bytes);
    }
    this.#bytes[start] = recordLength === undefined ? writeKinds.deleted : writeKinds.set;
    writeDigits(this.#bytes, start + 1, 3, keyLength);
    writeDigits(this.#bytes, start + 4, 4, recordLength ?? 0);
    return start + writeHeaderLength;
  }

  /** Returns the end offset. A loop, because most keys are too short to repay a native call. */
  #writeText(text: string, start: number): number {
    const bytes = this.#bytes;
    for (let at = 0; at < text.length; at += 1) bytes[start + at] = text.charCodeAt(at);
    return start + text.length;
  }
}

/** In these accessors, `start` is the offset of a write. */
export function keyLengthAt(bytes: Uint8Array, start: number): number {
  return ((bytes[start + 1] ?? 0) << 14) | ((bytes[start + 2] ?? 0) << 7) | (bytes[start + 3] ?? 0);
}

/** Returns the offset where the key ends and the record starts. */
export function keyEndAt(bytes: Uint8Array, start: number): number {
  return start + writeHeaderLength + keyLengthAt(bytes, start);
}

/** Returns the offset of the next write. */
export function writeEndAt(bytes: Uint8Array, start: number): number {
  const high = ((bytes[start + 4] ?? 0) << 21) | ((bytes[start + 5] ?? 0) << 14);
  return keyEndAt(bytes, start) + (high | ((bytes[start + 6] ?? 0) << 7) | (bytes[start + 7] ?? 0));
}

export function keyTextAt(bytes: Buffer, start: number): KeyText {
  return bytes.toString('latin1', start + writeHeaderLength, keyEndAt(bytes, start));
}

/** Returns undefined for a deletion. */
export function recordTextAt(bytes: Buffer, start: number): RecordText | undefined {
  if (bytes[start] === writeKinds.deleted) return undefined;
  return bytes.toString('latin1', keyEndAt(bytes, start), writeEndAt(bytes, start));
}

/** Writes `value`, which must fit, as `digits` (at most 4) base-128 digits. */
export function writeDigits(bytes: Uint8Array, at: number, digits: number, value: number): void {
  for (let digit = digits - 1, rest = value; digit >= 0; digit -= 1, rest >>>= 7) {
    bytes[at + digit] = rest & 0x7f;
  }
}

/** Copies the used part of `bytes` into a buffer at least twice as large. */
export function enlarged(
  bytes: Buffer,
  { used, needed }: { readonly used: number; readonly needed: number },
): Buffer<ArrayBuffer> {
  const larger = Buffer.allocUnsafeSlow(Math.max(needed, 2 * bytes.length));
  bytes.copy(larger, 0, 0, used);
  return larger;
}

function viewOf(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
