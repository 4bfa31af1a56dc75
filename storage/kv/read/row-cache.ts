/**
 * Caches engine lookups, including misses. A LevelDB lookup is about half the cost of a get, even from LevelDB's cache.
 *
 * Eviction is FIFO, so a hit needs no bookkeeping. An evicted hot key soon returns.
 */
import { KeyMap } from '../key-map.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';

/** Approximate memory per row besides its text: a map slot and two string headers. */
const overheadBytes = 100;
/**
 * A nearly full cache admits one in this many misses. Otherwise cold rows would churn through V8's old generation,
 * costing more than their few hits save. Hot keys still get in.
 */
const missesPerAdmission = 16;
const nearlyFull = 0.95;
/** Eviction shrinks the cache to this fraction of its limit. */
const usedAfterEviction = 0.98;

/** `null` caches the absence of a record. */
type Row = RecordText | null;

export class RowCache {
  readonly #read: (key: KeyText) => RecordText | undefined;
  readonly #bytesMax: number;
  readonly #rows = new KeyMap<Row>();
  #bytes = 0;
  #missCount = 0;

  constructor(read: (key: KeyText) => RecordText | undefined, bytesMax: number) {
    this.#read = read;
    this.#bytesMax = bytesMax;
  }

  /** Approximate memory; never above the limit. */
  get bytes(): number {
    return this.#bytes;
  }

  has(key: KeyText): boolean {
    return this.#rows.has(key);
  }

  /** Reads through to the engine. Must not be called for a key in a memtable, whose engine value is about to change. */
  get(key: KeyText): RecordText | undefined {
    const row = this.#rows.get(key);
    if (row !== undefined) return row ?? undefined;
    const record = this.#read(key);
    this.#missCount += 1;
    if (this.#bytes < nearlyFull * this.#bytesMax || this.#missCount % missesPerAdmission === 0) {
      this.#keep(key, record ?? null);
    }
    return record;
  }

  /** Must be called for every written key. */
  invalidate(key: KeyText): void {
    if (this.#bytes === 0) return;
    const row = this.#rows.get(key);
    if (row === undefined) return;
    this.#rows.delete(key);
    this.#bytes -= bytesOf(key, row);
  }

  #keep(key: KeyText, row: Row): void {
    this.#rows.set(key, row);
    this.#bytes += bytesOf(key, row);
    if (this.#bytes <= this.#bytesMax) return;
    // Evict in bulk, because iterating a `Map` first skips the holes that deletions left.
    for (const oldest of this.#rows.keys()) {
      if (this.#bytes <= usedAfterEviction * this.#bytesMax) return;
      this.invalidate(oldest);
    }
  }
}

function bytesOf(key: KeyText, row: Row): number {
  return overheadBytes + key.length + (row?.length ?? 0);
}
