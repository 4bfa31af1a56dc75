/**
 * Says what a record adds to the size of its database. Apply and scans share it, so they agree to the byte. Changing it
 * changes the log format (N-6).
 */
import type { Slot } from '../../../base/brand.ts';
import { findBlobRecord } from '../blobs/blob-record.ts';
import type { KeyText } from '../model/keyspace.ts';
import { slotAt, userDataPrefixBytes } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { valueBytesOf } from '../model/record.ts';
import { kindOf } from '../records/kinds.ts';
import { recordTextAt, type EncodedWrites } from '../memtable/encoded-writes.ts';
import { partitionPoint } from '../search.ts';

/** A record, of which the last `cutBytes` may be missing. */
export type CutRecord = { readonly record: RecordText; readonly cutBytes?: number | undefined };

/** So that empty uploads count too. */
const blobOverheadBytes = 64;

/** Returns the record of the write at `start`; undefined for a deletion. */
export function cutRecordAt({ bytes, large }: EncodedWrites, start: number): CutRecord | undefined {
  const next = large[partitionPoint(large, (each) => each.start >= start)];
  if (next?.start === start) return { record: next.head, cutBytes: next.tail.length };
  const record = recordTextAt(bytes, start);
  return record === undefined ? undefined : { record };
}

/** Returns the slot that the record counts for, if any. Only a blob needs its `record`. */
export function slotOfRecord(key: KeyText, record: RecordText | undefined): Slot | undefined {
  const kind = kindOf(key);
  if (kind === undefined || kind.size === 'free') return undefined;
  if (kind.size !== 'blob') return slotAt(key, kind.prefix.length);
  const blob = findBlobRecord(0, () => record);
  return blob && blob.slot;
}

/** The record must have a slot. An entry counts its value, whose stored form may differ between nodes. */
export function sizeOfRecord(key: KeyText, stored: CutRecord | undefined): number {
  if (stored === undefined) return 0;
  const { record, cutBytes = 0 } = stored;
  const size = kindOf(key)?.size;
  if (size === 'blob') {
    const blob = findBlobRecord(0, () => record);
    return blob === undefined || blob.state === 'released' ? 0 : blobOverheadBytes + blob.bytes;
  }
  const bytes = size === 'value' ? valueBytesOf(record, cutBytes) : record.length + cutBytes;
  return key.length - userDataPrefixBytes + bytes;
}

/** For the record of an idempotency key. The expiry index has the key again. */
export function sizeOfResult(key: KeyText, stored: CutRecord | undefined): number {
  return stored === undefined ? 0 : 2 * key.length + valueBytesOf(stored.record, stored.cutBytes);
}
