/** Verifies the envelopes of record-checksum.ts on the bytes that the engine stores, without making strings. */
import { crc32 } from 'node:zlib';
import { slicingTables } from '../../../engine/leveldb/crc32c.ts';
import { envelopeLength } from '../../record-checksum.ts';
import type { StoredRecord } from './level-records.ts';

const formatByte = 5;
/** Of zlib's CRC-32, a call of which costs more than a small record. */
const tables = slicingTables(0xed_b8_83_20);

/** For a record that has one stored byte for each byte. */
export function isIntactRaw(key: string, stored: Uint8Array): boolean {
  const keyBytes = Buffer.from(key, 'latin1');
  const crc = crc32(stored.subarray(envelopeLength), crc32(keyBytes));
  const view = new DataView(stored.buffer, stored.byteOffset, stored.length);
  return (
    stored.length >= envelopeLength &&
    hasHeader(view, 0, crc) &&
    keyBytes.toString('latin1') === key
  );
}

export function isIntactUtf8(record: StoredRecord): boolean {
  const { key, keyStart, keyEnd, value, valueStart, valueEnd } = record;
  const start = valueStart + envelopeLength;
  if (start > valueEnd || value.getUint8(valueStart) !== formatByte) return false;
  const ofKey = addUtf8(-1, key, keyStart, keyEnd);
  const ofBoth = ofKey === undefined ? undefined : addUtf8(ofKey, value, start, valueEnd);
  return ofBoth !== undefined && hasHeader(value, valueStart, ~ofBoth);
}

function hasHeader(view: DataView, start: number, crc: number): boolean {
  for (let digit = 0; digit < 5; digit += 1)
    if (view.getUint8(start + 5 - digit) !== ((crc >>> (7 * digit)) & 127)) return false;
  return view.getUint8(start) === formatByte;
}

/** Adds the decoded bytes to a running CRC. Returns undefined unless they are the UTF-8 of latin1. */
function addUtf8(before: number, view: DataView, start: number, end: number): number | undefined {
  let crc = before;
  for (let at = start; at < end;) {
    const word = at + 4 <= end ? view.getInt32(at, true) : -1;
    if ((word & 0x80_80_80_80) === 0) {
      crc ^= word;
      crc =
        (tables[3 * 256 + (crc & 255)] ?? 0) ^
        (tables[2 * 256 + ((crc >>> 8) & 255)] ?? 0) ^
        (tables[256 + ((crc >>> 16) & 255)] ?? 0) ^
        (tables[crc >>> 24] ?? 0);
      at += 4;
      continue;
    }
    let byte = view.getUint8(at++);
    if (byte >= 0x80) {
      const low = at < end ? view.getUint8(at++) : 0;
      if ((byte & 0xfe) !== 0xc2 || (low & 0xc0) !== 0x80) return undefined;
      byte = (byte << 6) | (low & 63);
    }
    crc = (crc >>> 8) ^ (tables[(crc ^ byte) & 255] ?? 0);
  }
  return crc;
}
