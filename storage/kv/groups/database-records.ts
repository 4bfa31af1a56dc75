/**
 * The records that make up one database (Z-9). A move copies them as they are, unless their slot is in use
 * (slot-change.ts). The expiry index, timers and counts are not among them: each group derives its own (adopt.ts).
 */
import type { DatabaseNumber, Slot } from '../../../base/brand.ts';
import {
  blobKey,
  chunkKey,
  findBlobRecord,
  idOfBlobKey,
  isAliasKey,
  isChunkKey,
  isBlobRecordKey,
} from '../blobs/blob-record.ts';
import type { DatabaseAddress } from '../catalog/slots.ts';
import type { FindRecord } from '../effects.ts';
import { sessionKey, type KeyText } from '../model/keyspace.ts';
import { inRawForm, type RecordText } from '../model/record.ts';
import type { ReadView } from '../read/reader.ts';
import { kindOf, recordKinds, type KindWith, type RecordKind } from '../records/kinds.ts';
import { belongsTo, prefixIn } from '../catalog/owners.ts';
import { readPage, type PageRequest, type RecordPage } from '../scan/pager.ts';
import { sizeOfRecord } from '../usage/record-size.ts';

/** Up to this many sessions of a database are read one by one, which spares a scan of all other databases' sessions. */
const soughtSessionsMax = 64;

export type MovedKind = KindWith<'move', 'copy' | 'uncompared' | 'withBlob'>;

export function isMoved(kind: RecordKind | undefined): kind is MovedKind {
  return kind !== undefined && kind.move !== 'derive' && kind.move !== 'stay';
}

export class DatabaseRecords {
  readonly database: DatabaseNumber;
  readonly slot: Slot;
  readonly space: number;
  readonly #sessions: (() => ReadonlySet<number>) | undefined;

  /** `sessions` returns the ids of the database's sessions in the applied state. */
  constructor({ database, slot, space }: DatabaseAddress, sessions?: () => ReadonlySet<number>) {
    this.#sessions = sessions;
    this.database = database;
    this.slot = slot;
    this.space = space;
  }

  /** The keys of blobs and sessions name no database, so `find` must return their records. */
  includes(key: KeyText, find: FindRecord): boolean {
    return isMoved(kindOf(key)) && belongsTo(this, key, find);
  }

  /** Leaves out the chunks of blobs; see `chunkKeysOf`. A page may be empty before the end. */
  async readPage(view: ReadView, request: PageRequest): Promise<RecordPage> {
    const prefixes = recordKinds
      .filter((kind) => isMoved(kind) && kind.move !== 'withBlob')
      .flatMap((kind) => this.#prefixesOf(kind));
    const page = await readPage(view, prefixes, request);
    let chunks = 0;
    const records = new Map<KeyText, RecordText>();
    for (const [key, record] of page.records) {
      if (!this.includes(key, () => record)) continue;
      // A value from cluster version 1 changes its form when it is stored again.
      records.set(key, request.headsOnly === true ? record : inRawForm(key, record));
      chunks += chunkKeysOf(key, record).length;
      if (chunks >= request.countMax) return { records, last: key };
    }
    return { records, last: page.last };
  }

  #prefixesOf(kind: RecordKind): readonly KeyText[] {
    const ids = kind.name === 'session' ? this.#sessions?.() : undefined;
    return ids === undefined || ids.size > soughtSessionsMax
      ? [prefixIn(this, kind)]
      : Array.from(ids, (id) => sessionKey(id)).toSorted();
  }
}

/** Counts as a measurement of the database's size does. */
export function measurePage({ records }: RecordPage): Record<'entries' | 'bytes', number> {
  const size = { entries: 0, bytes: 0 };
  for (const [key, record] of records) {
    const kind = kindOf(key);
    if (kind?.name === 'entry') size.entries += 1;
    if (kind?.size !== 'free') size.bytes += sizeOfRecord(key, { record });
  }
  return size;
}

/** Returns the keys of the chunks, if the record is a blob's. */
export function chunkKeysOf(key: KeyText, record: RecordText | undefined): readonly KeyText[] {
  const blob = isBlobRecordKey(key) ? findBlobRecord(idOfBlobKey(key), () => record) : undefined;
  return blob === undefined
    ? []
    : Array.from({ length: blob.chunkEnd }, (_, chunk) => chunkKey(blob.id, chunk));
}

/** Returns the key of the blob, for that of a chunk. */
export function blobKeyOfChunk(key: KeyText): KeyText | undefined {
  return isChunkKey(key) ? blobKey(idOfBlobKey(key)) : undefined;
}

/** Returns false for a record in which two copies of a database may differ. */
export function isCompared(key: KeyText): boolean {
  return kindOf(key)?.move !== 'uncompared' && !isAliasKey(key);
}
