/** Keeps the blobs of an arriving database apart from other databases' blobs with the same ids (Z-8). */
import type { Slot } from '../../../base/brand.ts';
import {
  aliasOf,
  findBlobIn,
  findBlobRecord,
  idOfBlobKey,
  isAliasKey,
  isBlobRecordKey,
  isChunkKey,
  withBlobId,
} from '../blobs/blob-record.ts';
import type { FindRecord, Writes } from '../effects.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';

export type Placed = { readonly records: Writes; readonly hasAliases: boolean };

/** Returns the batch with this group's keys. Undefined if another slot has both the id and the alias of a blob. */
export function placeBlobs(slot: Slot, batch: Writes, find: FindRecord): Placed | undefined {
  const records = new Map<KeyText, RecordText | undefined>();
  for (const [key, record] of batch) {
    if (!isBlobRecordKey(key) && !isChunkKey(key)) {
      records.set(key, record);
      continue;
    }
    const id = idOfBlobKey(key);
    const place =
      findBlobIn(slot, id, find)?.id ??
      [id, aliasOf(slot, id)].find((each) => findBlobRecord(each, find) === undefined);
    if (place === undefined) return undefined;
    // The source may have removed the blob, and given its id to another database, before it sent the change.
    const isOwn = findBlobRecord(id, (other) => batch.get(other))?.slot === slot;
    records.set(withBlobId(key, place), isOwn ? record : undefined);
  }
  return { records, hasAliases: [...records.keys()].some(isAliasKey) };
}
