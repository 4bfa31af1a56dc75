/**
 * The records that make up one database (Z-9). Numbers and slots are the same in every group, so a move copies them as
 * they are. The expiry index, timers and counts are not among them: each group derives its own (adopt.ts).
 */
import {
  blobKey,
  chunkKey,
  findBlobRecord,
  idOfBlobKey,
  isChunkKey,
  ownerKey,
} from '../blobs/blob-record.ts';
import type { FindRecord } from '../effects.ts';
import {
  idempotencyPrefix,
  indexesPrefix,
  pointersPrefix,
  queuesPrefix,
  sessionsPrefix,
  textOfWord,
  tombstonesPrefix,
  userDataPrefix,
  type KeyText,
} from '../model/keyspace.ts';
import { inRawForm, type RecordText } from '../model/record.ts';
import { spanOfPrefix, type ScanLimit } from '../read/range-scan.ts';
import type { ReadView } from '../read/reader.ts';
import { decodeSession } from '../session/session-record.ts';
import { blobRecordsPrefix, isBlobRecordKey } from '../usage/record-size.ts';

export type RecordPage = {
  readonly records: Map<KeyText, RecordText>;
  /** The last key that was passed; empty at the end. */
  readonly last: KeyText;
};

export type PageRequest = ScanLimit & {
  readonly after: KeyText;
  /** Inclusive. Absent or empty: to the end. */
  readonly upTo?: KeyText;
  readonly headsOnly?: boolean;
};

/** Returns the next records under `prefixes`, which are in key order. */
export async function readPage(
  view: ReadView,
  prefixes: readonly KeyText[],
  request: PageRequest,
): Promise<RecordPage> {
  const { after, upTo = '', headsOnly } = request;
  let { countMax, bytesMax } = request;
  const records = new Map<KeyText, RecordText>();
  for (const prefix of prefixes) {
    const span = spanOfPrefix(prefix);
    const start = after < span.start ? span.start : `${after}\0`;
    const end = upTo === '' || upTo >= span.end ? span.end : `${upTo}\0`;
    if (start >= end) continue;
    const scan = view.scanStored({ start, end, headsOnly });
    try {
      // A scan returns less than its limits only at the end of its range.
      for (const { key, record } of await scan.next({ countMax, bytesMax })) {
        records.set(key, record);
        countMax -= 1;
        bytesMax -= key.length + record.length;
        if (countMax <= 0 || bytesMax <= 0) return { records, last: key };
      }
    } finally {
      await scan.close();
    }
  }
  return { records, last: '' };
}

export class DatabaseRecords {
  readonly database: number;
  readonly slot: number;
  readonly #prefixes: readonly KeyText[];

  constructor(database: number, slot: number) {
    this.database = database;
    this.slot = slot;
    const word = textOfWord(slot);
    this.#prefixes = [
      ownerKey(userDataPrefix(slot)),
      userDataPrefix(slot),
      idempotencyPrefix + textOfWord(database),
      indexesPrefix + word,
      pointersPrefix + word,
      queuesPrefix(slot),
      tombstonesPrefix + word,
    ];
  }

  /** The keys of blobs and sessions name no database, so `find` must return their records. */
  includes(key: KeyText, find: FindRecord): boolean {
    if (this.#prefixes.some((prefix) => key.startsWith(prefix))) return true;
    if (isBlobRecordKey(key) || isChunkKey(key))
      return findBlobRecord(idOfBlobKey(key), find)?.database === this.slot;
    const session = key.startsWith(sessionsPrefix) ? find(key) : undefined;
    return session !== undefined && decodeSession(session).database === this.database;
  }

  /** Leaves out the chunks of blobs; see `chunkKeysOf`. A page may be empty before the end. */
  async readPage(view: ReadView, request: PageRequest): Promise<RecordPage> {
    const page = await readPage(
      view,
      [blobRecordsPrefix, ...this.#prefixes, sessionsPrefix],
      request,
    );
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

/** Each group expires sessions by itself, and orders them by its own log, so two copies may differ in them. */
export function isCompared(key: KeyText): boolean {
  return !key.startsWith(sessionsPrefix);
}
