/** Encodes the responses of com.deno.kv.datapath directly into buffers. */
import {
  recordEncodingNumber,
  recordValueBytes,
  writeRecordValue,
  writeRecordVersionstamp,
} from '../../storage/index.ts';
import type { EncodedList, ListedEntry, ListEncoding, StoredEntry } from '../../storage/index.ts';
import { encodingNumber } from '../../api/model/index.ts';
import { versionstampBytes } from '../../api/index.ts';
import {
  fieldBytes,
  varintBytes,
  writeBytes,
  writeTagged,
  writeText,
  writeVarint,
} from '../../api/wire/index.ts';

export type FoundEntry = { readonly key: Uint8Array; readonly entry: StoredEntry };

// Tags: field number << 3 | wire type.
const readRanges = 0x0a;
const rangeValues = 0x0a;
const entryKey = 0x0a;
const entryValue = 0x12;
const entryEncoding = 0x18;
const entryVersionstamp = 0x22;
const writeStatus = 0x08;
const writeVersionstamp = 0x12;
const writeFailedChecks = 0x22;
const watchStatus = 0x08;
const watchKeys = 0x12;
const keyChanged = 0x08;
const keyEntry = 0x12;

/** The end of a `SnapshotReadOutput`: read_is_strongly_consistent, without which clients fail a strong read, and SR_SUCCESS. */
export const snapshotReadEnds: Readonly<Record<'strong' | 'eventual', Uint8Array>> = {
  strong: Uint8Array.of(0x20, 1, 0x40, 1),
  eventual: Uint8Array.of(0x40, 1),
};

/** The size of an entry's encoding and versionstamp fields. */
const fixedEntryBytes = 2 + 2 + versionstampBytes;

/** Encodes the response to point reads: one range per element, with at most one entry. */
export function encodePointRead(
  ranges: readonly (FoundEntry | undefined)[],
  end: Uint8Array,
): Uint8Array {
  let total = end.length;
  for (const found of ranges) total += fieldBytes(found ? fieldBytes(foundBytes(found)) : 0);
  const message = Buffer.allocUnsafe(total);
  let at = 0;
  for (const found of ranges) {
    const length = found ? foundBytes(found) : 0;
    at = writeTagged(message, at, readRanges, found ? fieldBytes(length) : 0);
    if (found) at = writeFound(message, writeTagged(message, at, rangeValues, length), found);
  }
  message.set(end, at);
  return message;
}

export const rangeEncoding: ListEncoding = {
  bytesOf: (entry) => fieldBytes(listedBytes(entry)),
  write: (message, at, entry) =>
    writeListed(message, writeTagged(message, at, rangeValues, listedBytes(entry)), entry),
};

/** Encodes one range per list. The lists must use `rangeEncoding`. */
export function encodeListsRead(lists: readonly EncodedList[], end: Uint8Array): Uint8Array {
  const parts = lists.flatMap(({ slices, bytes }) => [encodeRangeHeader(bytes), ...slices]);
  return Buffer.concat([...parts, end]);
}

/** Returns the size of what `encodeRangeEntries` writes. */
export function rangeEntriesBytes(entries: readonly ListedEntry[]): number {
  let total = 0;
  for (const entry of entries) total += rangeEncoding.bytesOf(entry);
  return total;
}

/** Encodes the tag and length of a range. `entriesBytes` must be below 2^32. */
export function encodeRangeHeader(entriesBytes: number): Uint8Array {
  const head = Buffer.allocUnsafe(1 + varintBytes(entriesBytes));
  writeTagged(head, 0, readRanges, entriesBytes);
  return head;
}

export function encodeRangeEntries(entries: readonly ListedEntry[]): Uint8Array {
  const message = Buffer.allocUnsafe(rangeEntriesBytes(entries));
  let at = 0;
  for (const entry of entries) at = rangeEncoding.write(message, at, entry);
  return message;
}

/** `AW_SUCCESS` with the versionstamp of the commit. */
export function encodeCommitted(versionstamp: Uint8Array): Uint8Array {
  const message = Buffer.allocUnsafe(2 + fieldBytes(versionstamp.length));
  writeBytes(message, writeTagged(message, 0, writeStatus, 1), writeVersionstamp, versionstamp);
  return message;
}

/** `AW_CHECK_FAILURE` with the positions of the checks that failed, ascending. */
export function encodeConflict(failedChecks: readonly number[]): Uint8Array {
  let length = 0;
  for (const position of failedChecks) length += varintBytes(position);
  const message = Buffer.allocUnsafe(2 + fieldBytes(length));
  let at = writeTagged(message, writeTagged(message, 0, writeStatus, 2), writeFailedChecks, length);
  for (const position of failedChecks) at = writeVarint(message, at, position);
  return message;
}

/**
 * Encodes a watch frame: a 4-byte little-endian length, then a `WatchOutput` with every key. All keys are marked as
 * changed, because clients treat an unchanged key as deleted.
 */
export function encodeWatchFrame(
  keys: readonly Uint8Array[],
  entries: readonly (StoredEntry | undefined)[],
): Uint8Array {
  const found = keys.map((key, position) => {
    const entry = entries[position];
    return entry && { key, entry };
  });
  const sizes = found.map((each) => 2 + (each ? fieldBytes(foundBytes(each)) : 0));
  let total = 2;
  for (const size of sizes) total += fieldBytes(size);
  // Unpooled, because an idle watch keeps its last frame.
  const frame = Buffer.allocUnsafeSlow(4 + total);
  frame.writeUInt32LE(total, 0);
  let at = writeTagged(frame, 4, watchStatus, 1);
  for (const [position, each] of found.entries()) {
    at = writeTagged(frame, at, watchKeys, sizes[position] ?? 0);
    at = writeTagged(frame, at, keyChanged, 1);
    if (each) at = writeFound(frame, writeTagged(frame, at, keyEntry, foundBytes(each)), each);
  }
  return frame;
}

export const keepAliveFrame: Uint8Array = new Uint8Array(4);

function foundBytes({ key, entry }: FoundEntry): number {
  return fieldBytes(key.length) + fieldBytes(entry.value.bytes.length) + fixedEntryBytes;
}

function writeFound(message: Buffer, start: number, { key, entry }: FoundEntry): number {
  const { value, versionstamp } = entry;
  let at = writeBytes(message, start, entryKey, key);
  at = writeBytes(message, at, entryValue, value.bytes);
  at = writeTagged(message, at, entryEncoding, encodingNumber(value.encoding));
  return writeBytes(message, at, entryVersionstamp, versionstamp);
}

function listedBytes({ key, record }: ListedEntry): number {
  return fieldBytes(key.length) + fieldBytes(recordValueBytes(record)) + fixedEntryBytes;
}

function writeListed(message: Buffer, start: number, { key, record }: ListedEntry): number {
  const valueLength = recordValueBytes(record);
  let at = writeText(message, start, entryKey, key);
  at = writeTagged(message, at, entryValue, valueLength);
  writeRecordValue(record, message, at, valueLength);
  at = writeTagged(message, at + valueLength, entryEncoding, recordEncodingNumber(record));
  at = writeTagged(message, at, entryVersionstamp, versionstampBytes);
  writeRecordVersionstamp(record, message, at);
  return at + versionstampBytes;
}
