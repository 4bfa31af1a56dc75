/**
 * Blobs: byte sequences too large for one entry. The blob's key holds a small header, in one of two layouts.
 *
 *     inline     key                     { blob: 1, bytes }    written with its chunks in one commit
 *                key, "kvorum.blob", n   chunk n
 *     uploaded   key                     { blob: 2, bytes }    chunks are uploaded first, outside the users' keys
 *
 * Changing a limit below changes the log format (N-6).
 */
import { concatBytes } from '../../base/byte-arrays.ts';
import { encodeKey } from './key-codec.ts';

export const inlineBlob = {
  layout: 1,
  chunkPart: 'kvorum.blob',
  chunkBytes: 65_536,
  chunksMax: 11,
} as const;

export const uploadedBlob = {
  layout: 2,
  chunkBytesMax: 256 * 1024,
  chunksMax: 1024,
  /** An upload is removed after this much log time without a write. */
  idleMs: 30_000,
  /** Chunks outlive their key by this much log time, so that readers can finish. */
  graceMs: 60_000,
} as const;

/** Returns the encoded keys of all chunks that an inline blob under `key` may have. */
export function inlineChunkKeys(key: Uint8Array): readonly Uint8Array[] {
  return Array.from({ length: inlineBlob.chunksMax }, (_, number) =>
    concatBytes([key, encodeKey([inlineBlob.chunkPart, number])]),
  );
}
