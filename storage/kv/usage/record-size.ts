/**
 * Says what a record adds to the size of its database. Apply and scans share it, so they agree to the byte. Changing it
 * changes the log format (N-6).
 *
 * Sessions and idempotency keys count for nothing: a deletion stores them too, and must make a database smaller.
 */
import { blobKey, findBlobRecord } from '../blobs/blob-record.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  isQueuesKey,
  isUserDataKey,
  pointersPrefix,
  userDataPrefixBytes,
  wordAt,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { valueBytesOf } from '../model/record.ts';

/** A record, of which the last `cutBytes` may be missing. */
export type CutRecord = { readonly record: RecordText; readonly cutBytes?: number | undefined };

export const blobRecordsPrefix = blobKey(0).slice(0, -8);
/** So that empty uploads count too. */
const blobOverheadBytes = 64;

/** Returns the slot that the record counts for, if any. Only a blob needs its `record`. */
export function slotOfRecord(key: KeyText, record: RecordText | undefined): number | undefined {
  if (isUserDataKey(key) || isQueuesKey(key) || key.startsWith(pointersPrefix))
    return wordAt(key, 1);
  return isBlobRecordKey(key) ? findBlobRecord(0, () => record)?.database : undefined;
}

export function isBlobRecordKey(key: KeyText): boolean {
  return key.startsWith(blobRecordsPrefix);
}

/** The record must have a slot. An entry counts its value, whose stored form may differ between nodes. */
export function sizeOfRecord(key: KeyText, stored: CutRecord | undefined): number {
  if (stored === undefined) return 0;
  const { record, cutBytes = 0 } = stored;
  if (isBlobRecordKey(key)) {
    const blob = findBlobRecord(0, () => record);
    return blob === undefined || blob.state === 'released' ? 0 : blobOverheadBytes + blob.bytes;
  }
  const bytes = isUserDataKey(key) ? valueBytesOf(record, cutBytes) : record.length + cutBytes;
  return key.length - userDataPrefixBytes + bytes;
}
