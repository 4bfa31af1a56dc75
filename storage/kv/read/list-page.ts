/**
 * All entries of a range, already encoded for a response. A page is a fixed number of objects, so serving from it is
 * one copy and the garbage collector has little to trace.
 */
import type { KeyText } from '../model/keyspace.ts';
import { recordExpiresAt } from '../model/record.ts';
import type { ListedEntry, Span } from '../scan/range-scan.ts';

/** A protocol's encoding of one list entry, independent of its neighbors. */
export type ListEncoding = {
  readonly bytesOf: (entry: ListedEntry) => number;
  /** Encodes the entry at `at`, which must have `bytesOf` bytes free. Returns the end offset. */
  readonly write: (target: Buffer, at: number, entry: ListedEntry) => number;
};

/** Approximate memory per page besides its entries and bounds. */
const overheadBytes = 600;

export class ListPage implements Span {
  readonly start: KeyText;
  readonly end: KeyText;
  /** The earliest deadline among its entries. */
  readonly expiresAt: number = Infinity;
  /** Approximate memory. */
  readonly bytes: number;
  readonly #encoded: Buffer;
  /** The user keys, concatenated. */
  readonly #keys: string;
  /** Each entry's offsets in `#encoded` and `#keys`, followed by the two end offsets. */
  readonly #offsets: Uint32Array;

  /** `entries` must be ascending. */
  constructor({ start, end }: Span, entries: readonly ListedEntry[], encoding: ListEncoding) {
    this.start = start;
    this.end = end;
    const length = entries.reduce((sum, entry) => sum + encoding.bytesOf(entry), 0);
    // Unpooled, so that the page does not keep Node's buffer pool alive.
    this.#encoded = Buffer.allocUnsafeSlow(length);
    this.#keys = entries.map(({ key }) => key).join('');
    this.#offsets = new Uint32Array(2 * (entries.length + 1));
    let at = 0;
    let keyAt = 0;
    for (const [position, entry] of entries.entries()) {
      at = encoding.write(this.#encoded, at, entry);
      keyAt += entry.key.length;
      this.#offsets[2 * position + 2] = at;
      this.#offsets[2 * position + 3] = keyAt;
      this.expiresAt = Math.min(this.expiresAt, recordExpiresAt(entry.record) ?? Infinity);
    }
    const textBytes = start.length + end.length + keyAt;
    this.bytes = overheadBytes + textBytes + length + this.#offsets.byteLength;
  }

  get count(): number {
    return this.#offsets.length / 2 - 1;
  }

  /** Returns a key in the form of `ListedEntry.key`. */
  keyAt(position: number): string {
    return this.#keys.slice(this.#offsets[2 * position + 1], this.#offsets[2 * position + 3]);
  }

  /** Returns the position of the first key at or above `key`, or `count` if there is none. */
  positionOf(key: string): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.keyAt(middle) < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the encoded entries [first, end). They share the page's memory and must not be modified. */
  slice(first: number, end: number): Uint8Array {
    return this.#encoded.subarray(this.#offsets[2 * first], this.#offsets[2 * end]);
  }
}
