/**
 * A large record on its way from a log entry to the memtable. From cluster version 3 the entry's writes have a stub in
 * its place, and that is all of it that the state hash and the change log take.
 *
 *     stub   the record's envelope (6), its length (4), the entry's large user values before it (3)
 *
 * Numbers are big-endian base 128. No user record begins like an envelope.
 */
import type { Value } from '../../../api/model/index.ts';
import { isUserDataKey, textOfBytes, type KeyText } from '../model/keyspace.ts';
import { hasLargeValue, isRawHeader, type RecordText } from '../model/record.ts';
import { envelopeLength } from '../record-checksum.ts';

export const stubOrdinalAt = envelopeLength + 4;
export const stubLength = stubOrdinalAt + 3;
/** For chunks of blobs and queued messages. Affects the state hash, so changing it needs a new cluster version. */
export const internalBytesMin = 8192;

/** The record is `head` followed by `tail`. */
export type LargeRecord = {
  /** The offset of its write. */
  readonly start: number;
  readonly key: KeyText;
  readonly envelope: string;
  readonly head: string;
  readonly tail: Uint8Array;
  /** The change log sets the key under which it will read the record. */
  alias: KeyText | undefined;
};

export function isLargeRecord(key: KeyText, record: RecordText): boolean {
  return isUserDataKey(key) ? hasLargeValue(record) : record.length >= internalBytesMin;
}

export function ordinalOfStub(stub: string): number {
  let ordinal = 0;
  for (let at = stubOrdinalAt; at < stubLength; at += 1)
    ordinal = 128 * ordinal + stub.charCodeAt(at);
  return ordinal;
}

/** The large values of a commit by key. Its `Writes` have only their headers, so that the bytes never become strings. */
export type LargeValues = ReadonlyMap<KeyText, Value>;

/** Returns the value that belongs after `record`, unless a later mutation has replaced it. */
export function findLargeValue(
  values: LargeValues | undefined,
  key: KeyText,
  record: RecordText | undefined,
): Value | undefined {
  return values !== undefined && record !== undefined && isRawHeader(record)
    ? values.get(key)
    : undefined;
}

export function wholeRecord(
  values: LargeValues | undefined,
  key: KeyText,
  record: RecordText | undefined,
): RecordText | undefined {
  const large = findLargeValue(values, key, record);
  return large === undefined ? record : record?.concat(textOfBytes(large.bytes));
}
