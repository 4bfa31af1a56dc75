/**
 * Spares a write the lookup of what its key owns: a counting Bloom filter, with one hash function, of the keys that have
 * a `bo` record. The filter is not replicated. It never denies such a key, so apply stays deterministic.
 */
import type { Engine } from '../../engine/engine.ts';
import { CorruptionError } from '../../errors.ts';
import type { FindRecord, Writes } from '../effects.ts';
import { hashOf } from '../memtable/key-slots.ts';
import type { KeyText } from '../model/keyspace.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import { dataKeyOfOwner, ownerPrefix } from './blob-record.ts';

/** A power of two. Each counter takes a byte. */
const counterCount = 2 ** 20;
/** A counter that reaches this has lost count, and is never lowered. */
const countMax = 255;
/** A state with more blobs opens without a filter, because the scan would delay the start. */
const scannedBlobsMax = 100_000;

export class OwnerFilter {
  #counters: Uint8Array | undefined;

  /** Returns undefined if there are too many blobs, or if a record is damaged. Every write then needs its lookup. */
  static async read(engine: Engine, blobCount: number): Promise<OwnerFilter | undefined> {
    if (blobCount > scannedBlobsMax) return undefined;
    const filter = new OwnerFilter();
    try {
      // Also without blobs: a move may bring an owner before its blob.
      await forEachRecord(engine, ownerPrefix, (key) =>
        filter.#count(dataKeyOfOwner(key) ?? '', 1),
      );
    } catch (error) {
      if (error instanceof CorruptionError) return undefined;
      throw error;
    }
    return filter;
  }

  mayOwn(dataKey: KeyText): boolean {
    return this.#counters !== undefined && this.#counters[positionOf(dataKey)] !== 0;
  }

  /** Must be called with the writes of each entry, while `find` still reads the state before the entry. */
  track(writes: Writes, find: FindRecord): void {
    for (const [key, record] of writes) {
      const dataKey = dataKeyOfOwner(key);
      if (dataKey === undefined) continue;
      const wasOwner = this.mayOwn(dataKey) && find(key) !== undefined;
      this.#count(dataKey, Number(record !== undefined) - Number(wasOwner));
    }
  }

  #count(dataKey: KeyText, change: number): void {
    const counters = (this.#counters ??= new Uint8Array(counterCount));
    const at = positionOf(dataKey);
    const count = counters[at] ?? countMax;
    if (count < countMax) counters[at] = count + change;
  }
}

/** The seed is fixed, so that a simulated run repeats its lookups. */
function positionOf(dataKey: KeyText): number {
  return hashOf(dataKey, 1) & (counterCount - 1);
}
