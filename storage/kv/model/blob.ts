/** The commands and stored headers of blobs. api/model/blob.ts describes the layouts. */
import { inlineBlob, isSmallBlob, uploadedBlob } from '../../../api/model/index.ts';
import { isCount, type DatabaseNumber, type Term } from '../../../base/brand.ts';
import { asBuffer } from './keyspace.ts';
import type { Origin } from './origin.ts';
import { readNumeric } from './value-codec.ts';

/** `blob` is the id of the upload (groups/group-ids.ts). */
export type BlobCommand = { readonly database: DatabaseNumber; readonly origin?: Origin } & (
  | { readonly kind: 'beginBlob' }
  /** Idempotent, in any order. Empty `data` only keeps the upload alive. */
  | {
      readonly kind: 'writeBlob';
      readonly blob: number;
      readonly chunk: number;
      readonly data: Uint8Array;
    }
  /** Removes an upload. Does not affect a blob that a commit has stored. */
  | { readonly kind: 'abortBlob'; readonly blob: number }
);

/** Proposed by the leader of `term`; ignored in an entry of another term. Blobs that are not due stay. */
export type RemoveBlobsCommand = {
  readonly kind: 'removeBlobs';
  readonly term: Term;
  readonly blobs: readonly number[];
  /** No client remains, so every listed blob that no key owns is due. Needs `featureVersions.smallBlobs`. */
  readonly endsGrace?: boolean;
  /** Never forwarded. */
  readonly origin?: never;
};

/**
 * - `notFound`: the database has no such upload, or was dropped.
 * - `tooLarge`: the chunk's number or size is over its limit.
 * - `chunkDiffers`: the chunk was already written with other bytes.
 */
export type BlobOutcome = 'done' | 'notFound' | 'tooLarge' | 'chunkDiffers';

export type BlobResult = {
  readonly kind: 'blob';
  readonly outcome: BlobOutcome;
  readonly blob: number;
};

/** Returns `{ blob: layout, bytes }` in V8's format 15, which every client reads. `bytes` is below 2^30. */
export function encodeBlobHeader(bytes: number, layout: number = uploadedBlob.layout): Uint8Array {
  const [version, beginObject, endObject] = [[0xff, 15], 0x6f, 0x7b] as const;
  const fields = [...v8Text('blob'), ...v8Integer(layout), ...v8Text('bytes'), ...v8Integer(bytes)];
  return Uint8Array.of(...version, beginObject, ...fields, endObject, 2);
}

/** Returns the size in a valid `{ blob: 1, bytes }`. */
export function readInlineBlobSize(header: Uint8Array): number | undefined {
  const size = readSize(header, inlineBlob.layout) ?? Infinity;
  return isSmallBlob(size) ? size : undefined;
}

/** Returns the size in a valid `{ blob: 2, bytes }`. */
export function readUploadedBlobSize(header: Uint8Array): number | undefined {
  return readSize(header, uploadedBlob.layout);
}

/** V8 may have written either number as an integer or as a double. */
function readSize(header: Uint8Array, expectedLayout: number): number | undefined {
  const [layout, size] = ['blob', 'bytes'].map((name) => {
    const field = Buffer.from(v8Text(name));
    const at = asBuffer(header).indexOf(field);
    if (at === -1 || header[2] !== 0x6f) return undefined;
    const version = header.subarray(0, 2);
    const read = readNumeric(Buffer.concat([version, header.subarray(at + field.length)]));
    return read.kind === 'numeric' ? read.value : undefined;
  });
  if (layout !== expectedLayout || typeof size !== 'number') return undefined;
  return isCount(size) ? size : undefined;
}

function v8Text(text: string): readonly number[] {
  return [0x22, text.length, ...Buffer.from(text, 'latin1')];
}

/** A tag, then the zigzag encoding as a varint. */
function v8Integer(value: number): readonly number[] {
  const bytes = [0x49];
  let rest = value * 2;
  for (; rest >= 0x80; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80);
  return [...bytes, rest];
}
