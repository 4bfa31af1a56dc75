/** The keys of a leaving database whose records the target lacks. Only the leader that sends it keeps them, in memory. */
import { invariant } from '../../../base/invariant.ts';
import { isBlobRecordKey, isChunkKey } from '../blobs/blob-record.ts';
import type { FindRecord, Writes } from '../effects.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { ScanLimit } from '../scan/range-scan.ts';
import { blobKeyOfChunk, type DatabaseRecords } from './database-records.ts';

/** The memory that the keys may take. Beyond it, the sender ends. */
const keyBytesMax = 32 * 1024 * 1024;
const bytesPerKey = 64;

/** The lookups at a time. */
const fetchesMax = 32;

/** Returns the record as of some moment between the call and the result. */
type Fetch = (key: KeyText) => Promise<RecordText | undefined>;

type Taken = {
  readonly writes: Writes;
  /** The keys that were left to the scan. */
  readonly leftCount: number;
  /** No key remains that had changed before the call. */
  readonly isAll: boolean;
};

export class ChangedKeys {
  readonly #records: DatabaseRecords;
  readonly #find: FindRecord;
  readonly #keys = new Set<KeyText>();
  #bytes = 0;
  #hasOverflowed = false;

  /** `find` reads the applied state. */
  constructor(records: DatabaseRecords, find: FindRecord) {
    this.#records = records;
    this.#find = find;
  }

  get keys(): ReadonlySet<KeyText> {
    return this.#keys;
  }

  get hasOverflowed(): boolean {
    return this.#hasOverflowed;
  }

  get isFilling(): boolean {
    return this.#bytes >= keyBytesMax / 4;
  }

  /** Call before the entry's writes are visible. `written` has those to blobs and sessions. */
  onApplied(keys: readonly KeyText[], written: Writes): void {
    const find: FindRecord = (key) => written.get(key) ?? this.#find(key);
    for (const key of keys)
      if (!this.#keys.has(key) && this.#records.includes(key, find)) this.add(key);
  }

  add(key: KeyText): void {
    this.#hasOverflowed ||= this.#bytes >= keyBytesMax;
    if (this.#hasOverflowed || this.#keys.has(key)) return;
    this.#keys.add(key);
    this.#bytes += bytesPerKey + key.length;
  }

  /**
   * Removes the oldest keys, and returns their records. A key that changes during its lookup is added again. The keys
   * that are `leftToScan` are only removed, except those of blobs, which no scan keeps together with their chunks.
   */
  async take(
    { countMax, bytesMax }: ScanLimit,
    fetch: Fetch,
    leftToScan?: (key: KeyText) => boolean,
  ): Promise<Taken> {
    const writes = new Map<KeyText, RecordText | undefined>();
    const oldest = this.#keys.values();
    let [dueCount, leftCount, bytes, width] = [this.#keys.size, 0, 0, 1];
    while (dueCount > 0 && writes.size < countMax && bytes < bytesMax) {
      const keys: KeyText[] = [];
      for (; dueCount > 0 && keys.length < width; dueCount -= 1) {
        const key = oldest.next().value;
        invariant(key !== undefined, 'only one call at a time removes keys');
        this.#keys.delete(key);
        this.#bytes -= bytesPerKey + key.length;
        if (leftToScan?.(key) === true && !isBlobRecordKey(key) && !isChunkKey(key)) leftCount += 1;
        else keys.push(key);
      }
      const found = await Promise.all(keys.map(async (key) => await fetchWithBlob(key, fetch)));
      for (const { key, record, blob } of found) {
        if (bytes >= bytesMax) {
          this.add(key);
          dueCount += 1;
          continue;
        }
        writes.set(key, record);
        if (blob !== undefined) writes.set(...blob);
        bytes += key.length + (record?.length ?? 0);
      }
      const fitting = Math.ceil(((bytesMax - bytes) * writes.size) / bytes);
      width = Math.min(fetchesMax, fitting, countMax - writes.size);
    }
    return { writes, leftCount, isAll: dueCount === 0 };
  }
}

type Fetched = {
  readonly key: KeyText;
  readonly record: RecordText | undefined;
  readonly blob?: readonly [KeyText, RecordText | undefined];
};

/** Only its blob's record says whose a chunk is. That record is read last, so it covers the chunk. */
async function fetchWithBlob(key: KeyText, fetch: Fetch): Promise<Fetched> {
  const record = await fetch(key);
  const blob = blobKeyOfChunk(key);
  return blob === undefined ? { key, record } : { key, record, blob: [blob, await fetch(blob)] };
}
