/** The messages of the blob calls. The decoders throw `InvalidRequestError`. */
import type { DatabaseNumber, LogIndex } from '../../base/brand.ts';
import type * as wire from '../../protos/gen/kv.ts';
import { versionstampAt } from '../../api/model/index.ts';
import type { BlobCommand } from '../../storage/index.ts';
import { limits } from '../../api/index.ts';
import type { BlobPart, BlobPosition, OpenedBlob, ReadConsistency } from '../../service/index.ts';
import { requireKeySize } from './mutation-codec.ts';
import { decodeReadOptions } from './read-options.ts';
import { requireCount, requireValid, requireWithin } from '../../api/wire/index.ts';

/** `versionstamp` belongs to the commit that stored the blob. */
export type BlobCursor = BlobPosition & { readonly versionstamp: Uint8Array };

export type ReadBlobCall =
  | { readonly key: Uint8Array; readonly readOptions: ReadConsistency }
  | { readonly cursor: BlobCursor };

export function decodeWriteBlob(
  request: wire.WriteBlobRequest,
  database: DatabaseNumber,
): BlobCommand {
  const { blob, chunk, data } = request;
  requireWithin(
    chunk < limits.blobChunksMax,
    () => `The chunk number ${chunk} is too high: a blob may have ${limits.blobChunksMax} chunks.`,
  );
  requireWithin(
    data.length <= limits.blobChunkBytesMax,
    () => `The chunk has ${data.length} bytes, ${limits.blobChunkBytesMax} are allowed.`,
  );
  return { kind: 'writeBlob', database, blob: requireCount('blob', blob), chunk, data };
}

export function decodeReadBlob(request: wire.ReadBlobRequest): ReadBlobCall {
  if (!request.cursor) {
    requireKeySize(request.key, limits.keyBytesMax);
    return { key: Uint8Array.from(request.key), readOptions: decodeReadOptions(request) };
  }
  const cursor = {
    blob: requireCount('cursor.blob', request.cursor.blob),
    chunk: request.cursor.chunk,
    remainingBytes: requireCount('cursor.remaining_bytes', request.cursor.remainingBytes),
    versionstamp: Uint8Array.from(request.cursor.versionstamp),
  };
  requireValid(
    cursor.remainingBytes > 0 && cursor.versionstamp.length === limits.versionstampBytes,
    'The cursor is invalid: pass it back unchanged.',
  );
  return { cursor };
}

/** Encodes the first message of a read; `opened` is undefined for an absent key. */
export function encodeOpenedBlob(
  opened: OpenedBlob | undefined,
  applied: LogIndex,
): wire.IReadBlobResponse {
  if (opened === undefined) {
    const readVersionstamp = applied > 0 ? versionstampAt(applied) : undefined;
    return { readVersionstamp };
  }
  const { versionstamp, expiresAt = 0 } = opened.entry;
  const head = { versionstamp, bytes: opened.bytes, expireAtMs: expiresAt };
  return { head, ...encodeBlobPart(opened, versionstamp) };
}

export function encodeBlobPart(
  { data, next }: BlobPart,
  versionstamp: Uint8Array,
): wire.IReadBlobResponse {
  return { data, cursor: next === undefined ? undefined : { ...next, versionstamp } };
}
