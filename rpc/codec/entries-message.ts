/**
 * Encodes `ListResponse` and `GetResponse` (protos/kv.proto), which share their field numbers, directly into one
 * buffer. They are the largest and the most frequent responses, and an object per entry would cost more than the read.
 */
import {
  recordEncodingNumber,
  recordExpiresAt,
  recordValueBytes,
  writeRecordValue,
  writeRecordVersionstamp,
} from '../../storage/index.ts';
import type { EncodedList, ListedEntry, ListEncoding, StoredEntry } from '../../storage/index.ts';
import { encodingNumber } from '../../api/model/index.ts';
import { Entry } from '../../protos/gen/kv.ts';
import { limits } from '../../api/index.ts';
import {
  fieldBytes,
  varintBytes,
  writeBytes,
  writeTagged,
  writeText,
} from '../../api/wire/index.ts';

// Tags: field number << 3 | wire type.
const responseEntries = 0x0a;
const responseCursor = 0x12;
// Field numbers above 15 take a two-byte tag; `tagEnd` is the second byte of both.
const responseReadVersionstamp = 0xa2;
const responseStaleness = 0xa8;
const tagEnd = 0x01;
const entryKey = 0x0a;
const entryValue = 0x12;
const entryVersionstamp = 0x1a;
const entryExpiry = 0x20;
const valueData = 0x0a;
const valueEncoding = 0x10;

const versionstampFieldBytes = 2 + limits.versionstampBytes;
const encodingFieldBytes = 2;

/** Identifies the state that was read. */
type ReadAtFields = { readonly readVersionstamp?: Uint8Array; readonly stalenessMs?: number };

/** The fields of a `ListResponse` that follow its entries, and the encoding of the entries. */
type Rest = ReadAtFields & {
  readonly encoding: ListEncoding;
  /** Omitted if empty, as in proto3. */
  readonly cursor: string;
};

type EntryForm = { readonly keysOnly: boolean; readonly withExpiry: boolean };

function newEncoding({ keysOnly, withExpiry }: EntryForm): ListEncoding {
  const dataBytesOf = (record: string): number | undefined =>
    keysOnly ? undefined : recordValueBytes(record);
  const expiryOf = (record: string): Uint8Array => (withExpiry ? encodeExpiry(record) : noField);
  return {
    bytesOf: ({ key, record }) =>
      fieldBytes(entryBytes(key, dataBytesOf(record)) + expiryOf(record).length),
    write: (message, start, { key, record }) => {
      const dataBytes = dataBytesOf(record);
      const expiry = expiryOf(record);
      const bytes = entryBytes(key, dataBytes) + expiry.length;
      let at = writeTagged(message, start, responseEntries, bytes);
      at = writeText(message, at, entryKey, key);
      if (dataBytes !== undefined) at = writeValue(message, at, record, dataBytes);
      at = writeTagged(message, at, entryVersionstamp, limits.versionstampBytes);
      writeRecordVersionstamp(record, message, at);
      at += limits.versionstampBytes;
      if (withExpiry) message.set(expiry, at);
      return at + expiry.length;
    },
  };
}

const noField = new Uint8Array();
const noExpiry = Uint8Array.of(entryExpiry, 0);

function encodeExpiry(record: string): Uint8Array {
  const expireAtMs = recordExpiresAt(record);
  return expireAtMs === undefined ? noExpiry : Entry.encode({ expireAtMs }).finish();
}

const plainEncoding = newEncoding({ keysOnly: false, withExpiry: false });
const expiryEncoding = newEncoding({ keysOnly: false, withExpiry: true });

/** An encoding with values is a constant, and so can have a list cache. */
export function listEncodingOf(form: EntryForm): ListEncoding {
  if (form.keysOnly) return newEncoding(form);
  return form.withExpiry ? expiryEncoding : plainEncoding;
}

export function encodeListMessage(
  entries: readonly ListedEntry[] | EncodedList,
  rest: Rest,
): Uint8Array {
  const { encoding, cursor } = rest;
  const restBytes = (cursor === '' ? 0 : fieldBytes(cursor.length)) + readAtBytes(rest);
  const message =
    'slices' in entries
      ? copyEntries(entries, restBytes)
      : writeEntries(entries, encoding, restBytes);
  let at = message.length - restBytes;
  if (cursor !== '') at = writeText(message, at, responseCursor, cursor);
  writeReadAt(message, at, rest);
  return message;
}

/** Encodes one entry per key; `found` holds undefined for a missing key. */
export function encodeGetMessage(
  keys: readonly Uint8Array[],
  found: readonly (StoredEntry | undefined)[],
  readAt: ReadAtFields,
): Uint8Array {
  let total = readAtBytes(readAt);
  const sizes: number[] = [];
  for (const key of keys) {
    const size = foundBytes(key, found[sizes.length]);
    sizes.push(size);
    total += fieldBytes(size);
  }
  const message = Buffer.allocUnsafe(total);
  let at = 0;
  let position = 0;
  for (const key of keys) {
    at = writeTagged(message, at, responseEntries, sizes[position] ?? 0);
    at = writeFound(message, at, key, found[position++]);
  }
  writeReadAt(message, at, readAt);
  return message;
}

function foundBytes(key: Uint8Array, entry: StoredEntry | undefined): number {
  return entry === undefined ? fieldBytes(key.length) : entryBytes(key, entry.value.bytes.length);
}

function writeFound(
  message: Buffer,
  start: number,
  key: Uint8Array,
  entry: StoredEntry | undefined,
): number {
  let at = writeBytes(message, start, entryKey, key);
  if (entry === undefined) return at;
  const { bytes, encoding } = entry.value;
  at = writeTagged(message, at, entryValue, valueBytes(bytes.length));
  at = writeBytes(message, at, valueData, bytes);
  at = writeTagged(message, at, valueEncoding, encodingNumber(encoding));
  return writeBytes(message, at, entryVersionstamp, entry.versionstamp);
}

function readAtBytes({ readVersionstamp, stalenessMs }: ReadAtFields): number {
  const stampBytes = readVersionstamp === undefined ? 0 : 1 + fieldBytes(readVersionstamp.length);
  return stampBytes + (stalenessMs === undefined ? 0 : 2 + varintBytes(stalenessMs));
}

function writeReadAt(message: Buffer, start: number, readAt: ReadAtFields): void {
  const { readVersionstamp, stalenessMs } = readAt;
  let at = start;
  if (readVersionstamp !== undefined) {
    message[at] = responseReadVersionstamp;
    at = writeBytes(message, at + 1, tagEnd, readVersionstamp);
  }
  if (stalenessMs !== undefined) {
    message[at] = responseStaleness;
    writeTagged(message, at + 1, tagEnd, stalenessMs);
  }
}

/** Returns the message with `restBytes` left unwritten after the entries. */
function copyEntries({ slices, bytes }: EncodedList, restBytes: number): Buffer {
  const message = Buffer.allocUnsafe(bytes + restBytes);
  let at = 0;
  for (const chunk of slices) {
    message.set(chunk, at);
    at += chunk.length;
  }
  return message;
}

/** Like `copyEntries`, for entries that are not yet encoded. */
function writeEntries(
  entries: readonly ListedEntry[],
  { bytesOf, write }: ListEncoding,
  restBytes: number,
): Buffer {
  let total = restBytes;
  for (const entry of entries) total += bytesOf(entry);
  const message = Buffer.allocUnsafe(total);
  let at = 0;
  for (const entry of entries) at = write(message, at, entry);
  return message;
}

function writeValue(message: Buffer, start: number, record: string, dataBytes: number): number {
  let at = writeTagged(message, start, entryValue, valueBytes(dataBytes));
  at = writeTagged(message, at, valueData, dataBytes);
  writeRecordValue(record, message, at, dataBytes);
  return writeTagged(message, at + dataBytes, valueEncoding, recordEncodingNumber(record));
}

/** `dataBytes` is undefined if the value is omitted. */
function entryBytes(key: string | Uint8Array, dataBytes: number | undefined): number {
  const value = dataBytes === undefined ? 0 : fieldBytes(valueBytes(dataBytes));
  return fieldBytes(key.length) + value + versionstampFieldBytes;
}

function valueBytes(dataLength: number): number {
  return fieldBytes(dataLength) + encodingFieldBytes;
}
