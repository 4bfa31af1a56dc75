/** The messages of the blob calls. The decoders throw `InvalidRequestError`. */
import type { LogIndex } from '../../base/brand.ts';
import * as wire from '../../protos/gen/kv.ts';
import { versionstampAt } from '../../api/model/index.ts';
import type { BlobCommand } from '../../storage/index.ts';
import { limits } from '../../api/index.ts';
import type { BlobPart, BlobPosition, OpenedBlob, ReadConsistency } from '../../service/index.ts';
import { requireKeySize } from './mutation-codec.ts';
import { decodeReadOptions } from './read-options.ts';
import {
  countFields,
  decodeMessage,
  requireCount,
  requireValid,
  requireWithin,
} from '../../api/wire/index.ts';
import type { MessageShape } from '../../api/wire/index.ts';

const { AbortBlobRequest, BeginBlobResponse, WriteBlobRequest } = wire;
const { ReadBlobRequest, ReadBlobResponse } = wire;

/** They mirror protos/kv.proto; a test compares them. */
export const blobShapes = {
  WriteBlobRequest: { 1: 'long', 2: 'number', 3: 'bytes' },
  AbortBlobRequest: { 1: 'long' },
  ReadBlobRequest: {
    1: 'bytes',
    2: 'number',
    3: { 1: 'long', 2: 'number', 3: 'long', 4: 'bytes' },
    20: 'number',
    21: 'bytes',
  },
} as const satisfies Record<string, MessageShape>;
/** Allows for fields that later versions may add. */
const fieldLimit = { fieldsMax: 64, message: 'The request has too many fields.' };

/** `versionstamp` belongs to the commit that stored the blob. */
export type BlobCursor = BlobPosition & { readonly versionstamp: Uint8Array };

export type ReadBlobCall =
  | { readonly key: Uint8Array; readonly readOptions: ReadConsistency }
  | { readonly cursor: BlobCursor };

export function decodeWriteBlob(bytes: Uint8Array, database: number): BlobCommand {
  countFields(bytes, { ...fieldLimit, shape: blobShapes.WriteBlobRequest });
  const { blob, chunk, data } = decodeMessage(bytes, (source) => WriteBlobRequest.decode(source));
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

export function decodeAbortBlob(bytes: Uint8Array, database: number): BlobCommand {
  countFields(bytes, { ...fieldLimit, shape: blobShapes.AbortBlobRequest });
  const { blob } = decodeMessage(bytes, (source) => AbortBlobRequest.decode(source));
  return { kind: 'abortBlob', database, blob: requireCount('blob', blob) };
}

export function encodeBlobBegun(blob: number): Uint8Array {
  return BeginBlobResponse.encode({ blob }).finish();
}

export function decodeReadBlob(bytes: Uint8Array): ReadBlobCall {
  countFields(bytes, { ...fieldLimit, shape: blobShapes.ReadBlobRequest });
  const request = decodeMessage(bytes, (source) => ReadBlobRequest.decode(source));
  if (!request.cursor) {
    requireKeySize(request.key, limits.keyBytesMax);
    return { key: Uint8Array.from(request.key), readOptions: decodeReadOptions(request) };
  }
  const cursor = {
    blob: requireCount('cursor.blob', request.cursor.blob),
    chunk: request.cursor.chunk ?? 0,
    remainingBytes: requireCount('cursor.remaining_bytes', request.cursor.remainingBytes),
    versionstamp: Uint8Array.from(request.cursor.versionstamp ?? []),
  };
  requireValid(
    cursor.remainingBytes > 0 && cursor.versionstamp.length === limits.versionstampBytes,
    'The cursor is invalid: pass it back unchanged.',
  );
  return { cursor };
}

/** Encodes the first message of a read; `opened` is undefined for an absent key. */
export function encodeOpenedBlob(opened: OpenedBlob | undefined, applied: LogIndex): Uint8Array {
  if (opened === undefined) {
    const readVersionstamp = applied > 0 ? versionstampAt(applied) : undefined;
    return ReadBlobResponse.encode({ readVersionstamp }).finish();
  }
  const { versionstamp, expiresAt = 0 } = opened.entry;
  const head = { versionstamp, bytes: opened.bytes, expireAtMs: expiresAt };
  return ReadBlobResponse.encode({ head, ...fieldsOf(opened, versionstamp) }).finish();
}

export function encodeBlobPart(part: BlobPart, versionstamp: Uint8Array): Uint8Array {
  return ReadBlobResponse.encode(fieldsOf(part, versionstamp)).finish();
}

function fieldsOf({ data, next }: BlobPart, versionstamp: Uint8Array): wire.IReadBlobResponse {
  return { data, cursor: next === undefined ? undefined : { ...next, versionstamp } };
}
