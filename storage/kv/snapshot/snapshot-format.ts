/**
 * The wire format of a snapshot of records: chunk 0 is the header, the last chunk has the totals, and those between hold the
 * records in key order. docs/internals/formats.md has the bytes.
 *
 *     header   text: title "kvorum snapshot 1" or 2, id, index, term, membership, checkpoint mark, crc
 *     records  'R', then for each record: key length u16, record length u32, key, record
 *     end      text: title "kvorum snapshot-end 1", record count, byte count, CRC-32 of the records, crc
 *
 * A chunk's CRC is seeded with the snapshot id and the chunk number, so a misplaced chunk fails the check.
 */
import { crc32 } from 'node:zlib';
import { asLogIndex, asTerm, isCount } from '../../../base/brand.ts';
import { KvorumError } from '../../../base/errors.ts';
import { invariant } from '../../../base/invariant.ts';
import { decodeMembership, encodeMembership } from '../../../raft/index.ts';
import type { Membership, SnapshotChunk, SnapshotMeta } from '../../../raft/index.ts';
import { decodeSealedText, encodeSealedText } from '../../sealed-text.ts';
import { decodeCheckpointMark, encodeCheckpointMark } from '../memtable/checkpoint-mark.ts';
import type { CheckpointMark } from '../memtable/checkpoint-mark.ts';
import type { KeyText } from '../model/keyspace.ts';
import { asBuffer } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';

/** Both are latin1 text. */
export type SnapshotRecord = readonly [key: KeyText, record: RecordText];

export type SnapshotHeader = {
  readonly meta: SnapshotMeta;
  /** The state's mark at `meta.last`. */
  readonly mark: CheckpointMark;
  /** Snapshot version 2: large values are raw, and the receiver stores the state in format 5. */
  readonly hasFormat5?: boolean;
};

/** Count, size and checksum of a snapshot's records, or of those up to some chunk. */
export type SnapshotTotals = {
  readonly records: number;
  /** Encoded size. */
  readonly bytes: number;
  readonly crc: number;
};

export type DecodedChunk =
  | { readonly kind: 'records'; readonly records: readonly SnapshotRecord[] }
  | { readonly kind: 'end'; readonly totals: SnapshotTotals };

export const noTotals: SnapshotTotals = { records: 0, bytes: 0, crc: 0 };

const headerTitle = 'kvorum snapshot 1';
const format5Title = 'kvorum snapshot 2';
export const headerFields = [
  'id',
  'index',
  'term',
  'membershipIndex',
  'membership',
  'mark',
] as const;
const endTitle = 'kvorum snapshot-end 1';
const endFields = ['records', 'bytes', 'crc32'] as const;
const recordsType = 'R';
const keyLengthMax = 0xff_ff;
const recordHeaderLength = 6;
/** Characters converted to bytes per call. */
const convertedCharacters = 8192;

/** Returns true if `id`, which comes from a peer, is safe as a directory name and in a line of text. */
export function isSnapshotId(id: string): boolean {
  return /^[A-Za-z0-9-]{1,100}$/.test(id);
}

/** Adds the number and CRC to a chunk's bytes. */
export function sealChunk(id: string, number: number, bytes: Uint8Array): SnapshotChunk {
  return { number, bytes, crc: crc32(bytes, chunkSeed(id, number)) };
}

export function isChunkIntact(id: string, chunk: SnapshotChunk): boolean {
  return crc32(chunk.bytes, chunkSeed(id, chunk.number)) === chunk.crc;
}

export function encodeHeader(header: SnapshotHeader): Uint8Array {
  return encodeSealedText(
    header.hasFormat5 === true ? format5Title : headerTitle,
    fieldsOfHeader(header),
  );
}

export function fieldsOfHeader({
  meta,
  mark,
}: SnapshotHeader): readonly (readonly [string, string])[] {
  return [
    [headerFields[0], meta.id],
    [headerFields[1], String(meta.last.index)],
    [headerFields[2], String(meta.last.term)],
    [headerFields[3], String(meta.membership.index)],
    [headerFields[4], new TextDecoder().decode(encodeMembership(meta.membership.membership))],
    [headerFields[5], asBuffer(encodeCheckpointMark(mark)).toString('hex')],
  ];
}

/** Returns the header, or an error message. */
export function decodeHeader(bytes: Uint8Array): SnapshotHeader | string {
  const newer = decodeSealedText(bytes, format5Title, headerFields);
  const hasFormat5 = newer.kind !== 'unknownVersion';
  const text = hasFormat5 ? newer : decodeSealedText(bytes, headerTitle, headerFields);
  if (text.kind === 'unknownVersion') return 'the snapshot has an unknown format';
  if (text.kind === 'damaged') return 'the header of the snapshot is malformed';
  return headerOfValues(text.values, hasFormat5);
}

export function headerOfValues(
  values: readonly string[],
  hasFormat5: boolean,
): SnapshotHeader | string {
  const [id = '', index, term, membershipIndex, membershipText = '', markText = ''] = values;
  const numbers = [Number(index), Number(term), Number(membershipIndex)];
  const membership = findMembership(membershipText);
  const mark = findMark(markText);
  if (!numbers.every(isCount) || membership === undefined || mark === undefined) {
    return 'the header of the snapshot has an invalid field';
  }
  const last = { index: asLogIndex(Number(index)), term: asTerm(Number(term)) };
  if (mark.index !== last.index || mark.term !== last.term) {
    return `the snapshot claims entry ${last.index}, but its state is at entry ${mark.index}`;
  }
  return {
    meta: { id, last, membership: { index: asLogIndex(Number(membershipIndex)), membership } },
    mark,
    ...(hasFormat5 && { hasFormat5 }),
  };
}

export function encodeRecords(records: readonly SnapshotRecord[]): Uint8Array {
  let byteCount = recordsType.length;
  for (const [key, record] of records) byteCount += recordHeaderLength + key.length + record.length;
  const bytes = Buffer.allocUnsafe(byteCount);
  let written = 0;
  // Convert in batches: per record is several times slower, and one string for all would be a V8 large object.
  let text = recordsType;
  for (const [key, record] of records) {
    const { length } = record;
    invariant(key.length <= keyLengthMax, 'a key is too long for a snapshot');
    text += String.fromCharCode(
      key.length >>> 8,
      key.length & 0xff,
      length >>> 24,
      (length >>> 16) & 0xff,
      (length >>> 8) & 0xff,
      length & 0xff,
    );
    text += key;
    text += record;
    if (text.length < convertedCharacters) continue;
    written += bytes.write(text, written, 'latin1');
    text = '';
  }
  bytes.write(text, written, 'latin1');
  return new Uint8Array(bytes.buffer, bytes.byteOffset, byteCount);
}

export function addToTotals(
  totals: SnapshotTotals,
  chunk: { readonly count: number; readonly bytes: Uint8Array },
): SnapshotTotals {
  const encoded = chunk.bytes.subarray(recordsType.length);
  return {
    records: totals.records + chunk.count,
    bytes: totals.bytes + encoded.length,
    crc: crc32(encoded, totals.crc),
  };
}

export function encodeEnd(totals: SnapshotTotals): Uint8Array {
  return encodeSealedText(endTitle, [
    [endFields[0], String(totals.records)],
    [endFields[1], String(totals.bytes)],
    [endFields[2], String(totals.crc)],
  ]);
}

/** Decodes any chunk but the header. Returns an error message if it is malformed. */
export function decodeChunk(bytes: Uint8Array): DecodedChunk | string {
  if (bytes[0] === recordsType.charCodeAt(0)) {
    const records = findRecords(asBuffer(bytes));
    return records === undefined ? 'a chunk of records is malformed' : { kind: 'records', records };
  }
  const text = decodeSealedText(bytes, endTitle, endFields);
  const numbers = text.kind === 'valid' ? text.values.map(Number) : [];
  const [records = -1, count = -1, crc = -1] = numbers;
  if (![records, count, crc].every(isCount)) return 'the last chunk of the snapshot is malformed';
  return { kind: 'end', totals: { records, bytes: count, crc } };
}

/** Makes one string per record. One for the whole chunk would be a V8 large object and linger until a full GC. */
function findRecords(bytes: Buffer): readonly SnapshotRecord[] | undefined {
  const records: SnapshotRecord[] = [];
  let at = recordsType.length;
  while (at + recordHeaderLength <= bytes.length) {
    const keyLength = bytes.readUInt16BE(at);
    const start = at + recordHeaderLength;
    at = start + keyLength + bytes.readUInt32BE(at + 2);
    if (at > bytes.length) return undefined;
    const text = bytes.toString('latin1', start, at);
    records.push([text.slice(0, keyLength), text.slice(keyLength)]);
  }
  return at === bytes.length ? records : undefined;
}

function findMembership(text: string): Membership | undefined {
  try {
    return decodeMembership(new TextEncoder().encode(text));
  } catch (error) {
    if (error instanceof KvorumError) return undefined;
    throw error;
  }
}

function findMark(hex: string): CheckpointMark | undefined {
  try {
    return decodeCheckpointMark(Buffer.from(hex, 'hex'));
  } catch (error) {
    if (error instanceof KvorumError) return undefined;
    throw error;
  }
}

function chunkSeed(id: string, number: number): number {
  return crc32(`${id} ${number}`);
}
