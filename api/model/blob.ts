/**
 * Blobs: byte sequences too large for one entry. The blob's key holds a small header, in one of two layouts.
 *
 *     inline     key                     { blob: 1, bytes }    written with its chunks in one commit
 *                key, "kvorum.blob", n   chunk n
 *     uploaded   key                     { blob: 2, bytes }    chunks are uploaded first, outside the users' keys
 *
 * Clients write and read a small blob in the inline layout, but nodes store it as uploaded.
 *
 * Changing a limit below changes the log format (N-6).
 */
import { concatBytes, hasBytesAt } from '../../base/byte-arrays.ts';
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
  /** Chunks outlive their key by this much log time, so that readers can finish. A small blob is read at once instead. */
  graceMs: 60_000,
} as const;

/** Returns true if a blob of this size fits the inline layout. */
export function isSmallBlob(bytes: number): boolean {
  return bytes <= inlineBlob.chunksMax * inlineBlob.chunkBytes;
}

/** Encoded on first use, so that a bundler can leave them out. */
let chunkSuffixes: readonly Uint8Array[] | undefined;

function suffixesOfChunks(): readonly Uint8Array[] {
  return (chunkSuffixes ??= Array.from({ length: inlineBlob.chunksMax }, (_, number) =>
    encodeKey([inlineBlob.chunkPart, number]),
  ));
}

/** Returns the encoded keys of all chunks that an inline blob under `key` may have. */
export function inlineChunkKeys(key: Uint8Array): readonly Uint8Array[] {
  return suffixesOfChunks().map((suffix) => concatBytes([key, suffix]));
}

/** Returns true for a key that is followed by exactly its `inlineChunkKeys`. */
export function areInlineBlobKeys(keys: readonly Uint8Array[]): boolean {
  const [key] = keys;
  if (keys.length !== 1 + inlineBlob.chunksMax || key === undefined) return false;
  return suffixesOfChunks().every((suffix, number) => {
    const chunk = keys[number + 1];
    if (chunk?.length !== key.length + suffix.length) return false;
    return hasBytesAt(chunk, suffix, key.length) && hasBytesAt(chunk, key, 0);
  });
}
