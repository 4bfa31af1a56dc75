/**
 * Rewrites a database's records for another slot. A group that is set back to before a replacement has a database in the
 * slot that the replacement gave to another database, so a move may find its slot in use.
 */
import type { Slot } from '../../../base/brand.ts';
import {
  encodeBlob,
  findBlobRecord,
  idOfBlobKey,
  isBlobRecordKey,
  isChunkKey,
  shiftAlias,
  withBlobId,
} from '../blobs/blob-record.ts';
import type { Writes } from '../effects.ts';
import { decodeIndex, encodeIndex } from '../indexes/index-record.ts';
import { textOfWord, wordAt, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { decodeTombstone, encodeTombstone } from '../ranges/tombstone.ts';
import { kindOf } from '../records/kinds.ts';
import { isMoved, type MovedKind } from './database-records.ts';

export type SlotChange = { readonly from: Slot; readonly to: Slot };

type Rewrite = (record: RecordText, key: KeyText, change: SlotChange) => RecordText;

const unchanged: Rewrite = (record) => record;

const rewrite: Readonly<Record<MovedKind['name'], Rewrite>> = {
  blob(record, key, { from, to }) {
    const blob = findBlobRecord(idOfBlobKey(key), () => record);
    return blob?.slot === from ? encodeBlob({ ...blob, slot: to }) : record;
  },
  blobChunk: unchanged,
  blobOwner: unchanged,
  entry: unchanged,
  idempotency: unchanged,
  importRecord: unchanged,
  index(record, key, change) {
    const index = decodeIndex(key, record);
    return encodeIndex({ ...index, next: keyInSlot(index.next, change) });
  },
  pointer: unchanged,
  queue: unchanged,
  tombstone(record, key, change) {
    const { end, next, written, ...rest } = decodeTombstone(key, record);
    const moved = (each: KeyText): KeyText => keyInSlot(each, change);
    return encodeTombstone({
      ...rest,
      end: moved(end),
      next: moved(next),
      written: written && { start: moved(written.start), end: moved(written.end) },
    });
  },
  session: unchanged,
};

/** Keeps the order of all keys but the aliases of blobs. The end of a range may be the start of the next slot. */
export function keyInSlot(key: KeyText, { from, to }: SlotChange): KeyText {
  if (from === to) return key;
  if (isBlobRecordKey(key) || isChunkKey(key))
    return withBlobId(key, shiftAlias(idOfBlobKey(key), to - from));
  const kind = kindOf(key);
  if (kind?.owner !== 'slot') return key;
  const { prefix } = kind;
  return prefix + textOfWord(wordAt(key, prefix.length) - from + to) + key.slice(prefix.length + 4);
}

export function recordsInSlot(records: Writes, change: SlotChange): Writes {
  if (change.from === change.to) return records;
  return new Map(
    Array.from(records, ([key, record]) => {
      const kind = kindOf(key);
      return [
        keyInSlot(key, change),
        record !== undefined && isMoved(kind) ? rewrite[kind.name](record, key, change) : record,
      ];
    }),
  );
}
