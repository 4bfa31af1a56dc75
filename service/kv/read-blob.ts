/** Reads a blob of either layout (api/model/blob.ts). Each function reads from one state. */
import {
  encodeBlobHeader,
  readInlineBlobSize,
  readUploadedBlobSize,
  type StoredBlob,
  type StoredEntry,
} from '../../storage/index.ts';
import {
  areInlineBlobKeys,
  inlineBlob,
  inlineChunkKeys,
  isSmallBlob,
} from '../../api/model/index.ts';
import { BlobGoneError, NotABlobError } from '../../api/index.ts';
import type { KeyReads, KvReads } from '../ports/gateway.ts';
import { readKeys, type FoundKeys } from './read-keys.ts';

/** The unread rest of an uploaded blob. */
export type BlobPosition = {
  readonly blob: number;
  readonly chunk: number;
  readonly remainingBytes: number;
};

/** `next` is undefined at the blob's end. */
export type BlobPart = { readonly data: Uint8Array; readonly next: BlobPosition | undefined };

export type OpenedBlob = BlobPart & { readonly entry: StoredEntry; readonly bytes: number };

/**
 * Returns undefined if the key is absent, and throws `NotABlobError` for any other value. A small blob is read whole,
 * because its chunks do not outlive its key.
 */
export function openBlob(
  state: KeyReads,
  database: number,
  key: Uint8Array,
): OpenedBlob | undefined {
  const uploaded = state.findBlob(database, key);
  if (uploaded !== undefined) {
    const { blob, bytes, entry, hasGrace } = uploaded;
    const chunks = hasGrace ? undefined : readChunks(state, database, uploaded);
    if (chunks !== undefined) return { entry, bytes, data: Buffer.concat(chunks), next: undefined };
    const next = bytes === 0 ? undefined : { blob, chunk: 0, remainingBytes: bytes };
    return { entry, bytes, data: new Uint8Array(0), next };
  }
  const entry = state.get(database, key);
  if (entry === undefined) return undefined;
  if (entry.value.encoding === 'v8' && readUploadedBlobSize(entry.value.bytes) !== undefined)
    throw new NotABlobError(
      'this key holds no blob, only its header: the content is lost, or the header was copied with set. Store the blob again, or restore it from a backup',
    );
  const bytes = entry.value.encoding === 'v8' ? readInlineBlobSize(entry.value.bytes) : undefined;
  if (bytes === undefined) throw new NotABlobError('this key holds no blob; read it with get');
  const { chunkBytes } = inlineBlob;
  const chunkKeys = inlineChunkKeys(entry.primaryKey ?? key).slice(
    0,
    Math.ceil(bytes / chunkBytes),
  );
  const chunks = chunkKeys.map((chunkKey, number) => {
    const chunk = state.get(database, chunkKey);
    const isIntact =
      chunk?.value.bytes.length === Math.min(chunkBytes, bytes - number * chunkBytes) &&
      Buffer.compare(chunk.versionstamp, entry.versionstamp) === 0;
    if (isIntact) return chunk.value.bytes;
    throw new NotABlobError(`the blob is damaged: chunk ${number} was changed outside of setBlob`);
  });
  return { entry, bytes, data: Buffer.concat(chunks), next: undefined };
}

/**
 * Like `readKeys`. Clients begin to read a blob with a get of the keys of the inline layout, so that get returns a small
 * uploaded blob in that layout. This saves a request.
 */
export function readKeysOrBlob(
  state: KeyReads,
  database: number,
  keys: readonly Uint8Array[],
): FoundKeys {
  const found = readKeys(state, database, keys);
  const [key] = keys;
  const uploaded = key && areInlineBlobKeys(keys) ? state.findBlob(database, key) : undefined;
  if (uploaded === undefined) return found;
  const { bytes, chunkCount, entry } = uploaded;
  const { chunksMax, layout } = inlineBlob;
  if (chunkCount > chunksMax || !isSmallBlob(bytes)) return found;
  const chunks = readChunks(state, database, uploaded);
  if (chunks === undefined) return found;
  const parts = asInlineChunks(chunks);
  const { versionstamp, expiresAt } = entry;
  const shared = { versionstamp, ...(expiresAt !== undefined && { expiresAt }) };
  const entries = keys.map((_, at): StoredEntry | undefined => {
    if (at === 0)
      return { ...entry, value: { encoding: 'v8', bytes: encodeBlobHeader(bytes, layout) } };
    const data = parts[at - 1];
    return data && { value: { encoding: 'bytes', bytes: data }, ...shared };
  });
  return { ...found, entries, bytes: found.bytes + bytes };
}

/** Returns undefined if a chunk is missing. */
function readChunks(
  state: KeyReads,
  database: number,
  { blob, chunkCount }: StoredBlob,
): readonly Uint8Array[] | undefined {
  // Every lookup is made even after a miss, so that one round fetches all chunks (D-10).
  const chunks = Array.from({ length: chunkCount }, (_, chunk) =>
    state.readBlobChunk(database, blob, chunk),
  );
  return chunks.every((data) => data !== undefined) ? chunks : undefined;
}

/** Copies only the chunks of an upload, which may have any size. */
function asInlineChunks(chunks: readonly Uint8Array[]): readonly Uint8Array[] {
  const { chunkBytes } = inlineBlob;
  const fits = ({ length }: Uint8Array, at: number): boolean =>
    at === chunks.length - 1 ? length <= chunkBytes : length === chunkBytes;
  if (chunks.every(fits)) return chunks;
  const content = Buffer.concat(chunks);
  return Array.from({ length: Math.ceil(content.length / chunkBytes) }, (_, at) =>
    content.subarray(at * chunkBytes, (at + 1) * chunkBytes),
  );
}

/** Throws `BlobGoneError`. The state must include the commit that stored the blob. */
export function readBlobPart(state: KvReads, database: number, position: BlobPosition): BlobPart {
  const { blob, chunk } = position;
  const data = state.readBlobChunk(database, blob, chunk);
  if (data === undefined) {
    throw new BlobGoneError('the blob was replaced, deleted or expired while it was being read');
  }
  const remainingBytes = position.remainingBytes - data.length;
  return {
    data,
    next: remainingBytes > 0 ? { blob, chunk: chunk + 1, remainingBytes } : undefined,
  };
}
