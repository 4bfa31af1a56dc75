/**
 * Small blobs: split into entries that are written in one commit and read from one snapshot.
 *
 *     key                       { blob: 1, bytes: length }
 *     key, "kvorum.blob", 0     the first 65,536 bytes
 *     key, "kvorum.blob", 1     the next 65,536 bytes ...
 *
 * One commit fits 11 chunks with the longest keys. Every write sets or deletes all 11, so no chunk of an earlier,
 * longer blob remains. Nodes recognize this commit and this read, and keep the chunks outside the
 * user's keys. So the order of the keys must not change.
 */
import { isBytes } from '../base/realms.ts';
import { inlineBlob, uploadedBlob } from '../api/model/index.ts';
import { planSet } from './atomic-operation.ts';
import type { Calls } from './internal/calls.ts';
import type { PlannedMutation } from './internal/commit.ts';
import { toEntriesMaybe } from './internal/entries.ts';
import { iterableStream } from './internal/iterable-stream.ts';
import { checkKey, encodeReadKey } from './internal/keys.ts';
import type {
  KvBlobStreamEntry,
  KvBytes,
  KvEntryMaybe,
  KvKey,
  KvReadOptions,
  KvSetOptions,
} from './types.ts';
import type { ValueCodec } from './internal/values.ts';

const { layout, chunkPart, chunkBytes, chunksMax } = inlineBlob;
const bytesMax = chunksMax * chunkBytes;

/** The entries of `blobKeys`. */
export type BlobEntries = readonly KvEntryMaybe<unknown>[];
type EntryMutation = Extract<PlannedMutation, { readonly key: KvKey }>;

export function chunkKeys(key: KvKey): readonly KvKey[] {
  checkKey(key);
  return Array.from({ length: chunksMax }, (_, number) => [...key, chunkPart, number]);
}

/** Returns the key of the header entry, then the keys of all possible chunks. */
export function blobKeys(key: KvKey): readonly KvKey[] {
  return [key, ...chunkKeys(key)];
}

export function fitsEntries(source: unknown): source is Uint8Array {
  return isBytes(source) && source.length <= bytesMax;
}

/** Returns true for the value of a key whose blob was uploaded instead. */
export function isStreamed(head: unknown): boolean {
  return (
    typeof head === 'object' && head !== null && 'blob' in head && head.blob === uploadedBlob.layout
  );
}

export async function readBlobEntries(
  calls: Calls,
  keys: readonly KvKey[],
  options: KvReadOptions,
): Promise<BlobEntries> {
  const found = await calls.reads.get(keys.map(encodeReadKey), options);
  return toEntriesMaybe<unknown[]>(calls.codec, found, keys);
}

/** Returns false for a blob that must be streamed, and for a header with no chunks beside it, as an index shows it. */
export function isWhole([head, first]: BlobEntries): boolean {
  if (head === undefined || head.versionstamp === null) return true;
  return !isStreamed(head.value) && (lengthOf(head.value) === 0 || first?.versionstamp !== null);
}

/** `bytes` must pass `fitsEntries`. */
export function planSetBlob(
  codec: ValueCodec,
  key: KvKey,
  bytes: Uint8Array,
  options: KvSetOptions,
): readonly EntryMutation[] {
  const chunks = chunkKeys(key).map((chunkKey, number): EntryMutation => {
    const start = number * chunkBytes;
    if (start >= bytes.length) return { type: 'delete', key: chunkKey };
    return planSet(codec, chunkKey, bytes.subarray(start, start + chunkBytes), options);
  });
  return [planSet(codec, key, { blob: layout, bytes: bytes.length }, options), ...chunks];
}

export function planDeleteBlob(key: KvKey): readonly EntryMutation[] {
  return blobKeys(key).map((each) => ({ type: 'delete', key: each }));
}

/**
 * Assembles a blob from the entries of `blobKeys`. Throws `TypeError` if the key holds no blob or a chunk was
 * overwritten.
 */
export function joinBlob(key: KvKey, [head, ...chunks]: BlobEntries): KvEntryMaybe<KvBytes> {
  if (head === undefined || head.versionstamp === null) {
    return { key, value: null, versionstamp: null };
  }
  const length = lengthOf(head.value);
  const value = new Uint8Array(length);
  for (const [number, chunk] of chunks.slice(0, Math.ceil(length / chunkBytes)).entries()) {
    const start = number * chunkBytes;
    const bytes = chunk.versionstamp === head.versionstamp ? chunk.value : undefined;
    const expected = Math.min(chunkBytes, length - start);
    if (!isBytes(bytes) || bytes.length !== expected) {
      throw new TypeError(`the blob is damaged: chunk ${number} was changed outside of setBlob`);
    }
    value.set(bytes, start);
  }
  return { ...head, value };
}

/** Like `joinBlob`, for `getBlobStream`. */
export function streamBlob(key: KvKey, entries: BlobEntries): KvBlobStreamEntry {
  const whole = joinBlob(key, entries);
  if (whole.versionstamp === null) return whole;
  const value = iterableStream<KvBytes>({
    start: (controller) => {
      if (whole.value.length > 0) controller.enqueue(whole.value);
      controller.close();
    },
  });
  return { ...whole, value, size: whole.value.length };
}

function lengthOf(head: unknown): number {
  if (typeof head === 'object' && head !== null && 'blob' in head && 'bytes' in head) {
    const { blob, bytes } = head;
    if (blob === layout && Number.isInteger(bytes) && Number(bytes) <= bytesMax) {
      return Number(bytes);
    }
  }
  throw new TypeError('this key holds no blob; read it with get');
}
