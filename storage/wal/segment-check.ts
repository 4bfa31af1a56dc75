/** Verifies the frame checksums of a live segment, chunk by chunk, for the scrub. Does not decode payloads. */
import { crc32 } from 'node:zlib';
import { FRAME_HEADER_BYTES, findFrameHeader, paddedLength } from './frame.ts';
import type { FrameHeader } from './frame.ts';
import { corruption } from './recovery.ts';
import type { WrittenSegment } from './segment-chain.ts';
import { decodeSegmentHeader, SEGMENT_HEADER_BYTES, segmentSalt } from './segment-header.ts';
import { readPastBadSectors } from '../disk/unreadable.ts';

type PartialFrame = {
  readonly header: FrameHeader;
  readonly position: number;
  /** Checksum of the bytes read so far. */
  crc: number;
  bytesLeft: number;
};

/**
 * Checks a segment with blocking reads and yields the length of each chunk. Calls `find` before each read and stops if
 * the segment was removed, so it never reads a closed file. Throws `CorruptionError` (W-6).
 */
export function* checkSegment(
  find: () => WrittenSegment | undefined,
  chunkBytes: number,
): Generator<number, void, undefined> {
  let position = 0;
  let salt = 0;
  let partial: PartialFrame | undefined;
  for (let segment = find(); segment !== undefined; segment = find()) {
    const { file, end = Infinity } = segment;
    if (position >= end) {
      // Durable data ends at a frame boundary, so this frame's length is wrong.
      if (partial !== undefined) throw damagedFrame(file.path, partial.position);
      return;
    }
    const bytes = readPastBadSectors(file, position, Math.min(chunkBytes, end - position));
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let at = 0;
    if (position === 0) {
      const decoded = decodeSegmentHeader(bytes);
      if (decoded.kind !== 'valid') {
        throw corruption(file.path, 0, 'the segment header is damaged');
      }
      salt = segmentSalt(decoded.header.owner, decoded.header.number);
      at = SEGMENT_HEADER_BYTES;
    }
    while (at < bytes.length) {
      if (partial === undefined) {
        // The frame header straddles the chunk's end: start the next chunk with it.
        if (at > 0 && at + FRAME_HEADER_BYTES > bytes.length) break;
        partial = beginFrame(view, at, position + at, salt);
        if (partial === undefined) throw damagedFrame(file.path, position + at);
        at += 4;
      }
      const part = bytes.subarray(at, at + partial.bytesLeft);
      partial.crc = crc32(part, partial.crc);
      partial.bytesLeft -= part.length;
      at += part.length;
      if (partial.bytesLeft > 0) break;
      if (partial.crc !== partial.header.crc) throw damagedFrame(file.path, partial.position);
      if (partial.header.type === 'segmentEnd') {
        yield at;
        return;
      }
      partial = undefined;
    }
    // The file was truncated.
    if (at === 0) throw damagedFrame(file.path, partial?.position ?? position);
    position += at;
    yield at;
  }
}

function beginFrame(
  view: DataView,
  offset: number,
  position: number,
  salt: number,
): PartialFrame | undefined {
  if (offset + FRAME_HEADER_BYTES > view.byteLength) return undefined;
  const header = findFrameHeader(view, offset);
  if (header === undefined) return undefined;
  // The checksum covers everything but its own 4 bytes.
  return { header, position, crc: salt, bytesLeft: paddedLength(header.length) - 4 };
}

function damagedFrame(path: string, position: number): Error {
  return corruption(path, position, 'a durable frame is damaged');
}
