/** The keys of a leaving database whose records the target lacks. Only the leader that sends it keeps them, in memory. */
import type { FindRecord, Writes } from '../effects.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { ScanLimit } from '../read/range-scan.ts';
import { blobKeyOfChunk, type DatabaseRecords } from './database-records.ts';

/** The memory that the keys may take. Beyond it, the attempt fails. */
const keyBytesMax = 64 * 1024 * 1024;
const bytesPerKey = 64;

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

  /** Removes the oldest keys, and returns their records as they are now. */
  take({ countMax, bytesMax }: ScanLimit): Writes {
    const writes = new Map<KeyText, RecordText | undefined>();
    let bytes = 0;
    for (const key of this.#keys) {
      if (writes.size >= countMax || bytes >= bytesMax) break;
      this.#keys.delete(key);
      this.#bytes -= bytesPerKey + key.length;
      const record = this.#find(key);
      writes.set(key, record);
      bytes += key.length + (record?.length ?? 0);
      // Only its blob's record says whose a chunk is.
      const blob = blobKeyOfChunk(key);
      if (blob !== undefined) writes.set(blob, this.#find(blob));
    }
    return writes;
  }
}
