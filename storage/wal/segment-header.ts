/**
 * The name and header of a segment file.
 *
 *   name: <number, 16 hex digits>-<firstIndex, 16 hex digits>.wal; a number is never used twice
 *
 *    0  magic "KVRMWAL1"     8 bytes
 *    8  format version       u32, 2; version 1 is also readable
 *   12  crc                  u32, CRC-32 of the header with this field zero
 *   16  cluster id          16 bytes
 *   32  node id              8 bytes
 *   40  number               u64, counts the segment files of this log
 *   48  firstIndex           u64, the next entry index when the file was created
 *   56  firstFrame           u64, number of the first frame
 *   64  durableFrame         u64, all frames up to this one were durable before the file was published
 *   72  prevChain            u32, crc of the frame before the first one, 0 at the start of the log
 *   76  incarnation          u32, of the node when it created the file, 0 for the very first file
 */
import { crc32 } from 'node:zlib';
import { asClusterId, asNodeId, isCount } from '../../base/brand.ts';
import type { ClusterId, NodeId } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import { readU64, writeU64 } from './u64.ts';

export const SEGMENT_HEADER_BYTES = 80;

const MAGIC = new TextEncoder().encode('KVRMWAL1');
const FORMAT_VERSION = 2;
/** Version 1 differs only in having no snapshot markers. */
const FORMAT_VERSION_OLDEST = 1;

/** Recovery rejects a log with another owner. */
export type LogOwner = { readonly clusterId: ClusterId; readonly nodeId: NodeId };

export type SegmentHeader = {
  readonly owner: LogOwner;
  readonly number: number;
  readonly firstIndex: number;
  readonly firstFrame: number;
  readonly durableFrame: number;
  readonly prevChain: number;
  readonly incarnation: number;
};

export type DecodedHeader =
  | { readonly kind: 'valid'; readonly header: SegmentHeader }
  | { readonly kind: 'unknownVersion'; readonly version: number }
  | { readonly kind: 'damaged' };

export function encodeSegmentHeader(header: SegmentHeader): Uint8Array {
  const { incarnation } = header;
  invariant(
    incarnation >>> 0 === incarnation,
    () => `incarnation ${incarnation} does not fit a u32 field`,
  );
  const bytes = new Uint8Array(SEGMENT_HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  bytes.set(MAGIC, 0);
  view.setUint32(8, FORMAT_VERSION);
  bytes.set(hexToBytes(header.owner.clusterId), 16);
  bytes.set(hexToBytes(header.owner.nodeId), 32);
  writeU64(view, 40, header.number);
  writeU64(view, 48, header.firstIndex);
  writeU64(view, 56, header.firstFrame);
  writeU64(view, 64, header.durableFrame);
  view.setUint32(72, header.prevChain);
  view.setUint32(76, incarnation);
  view.setUint32(12, crc32(bytes));
  return bytes;
}

export function decodeSegmentHeader(bytes: Uint8Array): DecodedHeader {
  if (bytes.length < SEGMENT_HEADER_BYTES || MAGIC.some((byte, at) => bytes[at] !== byte)) {
    return { kind: 'damaged' };
  }
  const copy = bytes.slice(0, SEGMENT_HEADER_BYTES);
  const view = new DataView(copy.buffer);
  const version = view.getUint32(8);
  const crc = view.getUint32(12);
  view.setUint32(12, 0);
  if (version < FORMAT_VERSION_OLDEST || version > FORMAT_VERSION) {
    // A later format may have another checksum. But if a known version fits this checksum, only the version has changed.
    const isDamaged = [FORMAT_VERSION_OLDEST, FORMAT_VERSION].some((known) => {
      view.setUint32(8, known);
      return crc32(copy) === crc;
    });
    return isDamaged ? { kind: 'damaged' } : { kind: 'unknownVersion', version };
  }
  const header = {
    owner: {
      clusterId: asClusterId(bytesToHex(copy.subarray(16, 32))),
      nodeId: asNodeId(bytesToHex(copy.subarray(32, 40))),
    },
    number: readU64(view, 40),
    firstIndex: readU64(view, 48),
    firstFrame: readU64(view, 56),
    durableFrame: readU64(view, 64),
    prevChain: view.getUint32(72),
    incarnation: view.getUint32(76),
  };
  const counts = [header.number, header.firstIndex, header.firstFrame, header.durableFrame];
  if (crc32(copy) !== crc || !counts.every(isCount)) {
    return { kind: 'damaged' };
  }
  return { kind: 'valid', header };
}

export function segmentName(number: number, firstIndex: number): string {
  return `${hex16(number)}-${hex16(firstIndex)}.wal`;
}

/** Returns undefined if `name` is not a segment name. */
export function parseSegmentName(
  name: string,
): { readonly number: number; readonly firstIndex: number } | undefined {
  const match = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/.exec(name);
  if (match === null) {
    return undefined;
  }
  const number = Number.parseInt(match[1] ?? '', 16);
  const firstIndex = Number.parseInt(match[2] ?? '', 16);
  return isCount(number) && isCount(firstIndex) ? { number, firstIndex } : undefined;
}

/** Returns the seed of a segment's frame checksums, which makes a frame from another log or another segment invalid. */
export function segmentSalt(owner: LogOwner, number: number): number {
  return crc32(hexToBytes(owner.clusterId + owner.nodeId + hex16(number)));
}

export function hexToBytes(hex: string): Uint8Array {
  return Buffer.from(hex, 'hex');
}

export function bytesToHex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}

function hex16(value: number): string {
  return value.toString(16).padStart(16, '0');
}
