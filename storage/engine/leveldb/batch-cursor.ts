/**
 * Steps through the writes of a batch, which is one record of a log, without allocating for each. Accepts any bytes.
 *
 *   batch: first sequence number u64 | count u32 | writes
 *   write: type u8 | key length varint | key | for a put: value length varint | value
 */
import { DELETION, LENGTH_BYTES, PUT, Varints, type Write } from './encoding.ts';

export const BATCH_HEADER_BYTES = 12;

/** Returns the batch's first sequence number, and that of the next batch. `batch` must have a header. */
export function sequencesOf(batch: Buffer): { readonly first: number; readonly next: number } {
  const first = Number(batch.readBigUInt64LE(0));
  return { first, next: first + batch.readUInt32LE(8) };
}

/** The public fields describe the current write. */
export class BatchCursor {
  type = DELETION;
  readonly key: DataView;
  keyStart = 0;
  keyEnd = 0;
  readonly value: DataView;
  valueStart = 0;
  valueEnd = BATCH_HEADER_BYTES;
  readonly #bytes: Buffer;
  readonly #varints: Varints;
  readonly #keyBytesMax: number;

  constructor(batch: Buffer, keyBytesMax = Infinity) {
    this.key = this.value = new DataView(batch.buffer, batch.byteOffset, batch.length);
    this.#bytes = batch;
    this.#varints = new Varints(batch);
    this.#keyBytesMax = keyBytesMax;
  }

  /** False if `next` has stopped at a malformed write. */
  get isAtEnd(): boolean {
    return this.valueEnd >= this.#bytes.length;
  }

  /** Moves to the write at `at`. Returns false, and stays in place, at the end and before a malformed write. */
  next(at = this.valueEnd): boolean {
    const type = this.#bytes[at];
    if (type !== PUT && type !== DELETION) return false;
    const varints = this.#varints;
    varints.at = at + 1;
    const keyBytes = varints.take(LENGTH_BYTES);
    if (keyBytes > Math.min(this.#keyBytesMax, this.#bytes.length)) return false;
    const keyEnd = (varints.at += keyBytes);
    const valueBytes = type === PUT ? varints.take(LENGTH_BYTES) : 0;
    if (varints.at + valueBytes > this.#bytes.length) return false;
    this.type = type;
    this.keyStart = keyEnd - keyBytes;
    this.keyEnd = keyEnd;
    this.valueStart = varints.at;
    this.valueEnd = varints.at + valueBytes;
    return true;
  }

  /** The value shares the batch's memory. Only its place in the batch gives a write's `sequence`. */
  decode(sequence = 0): Write {
    const key = this.#bytes.toString('utf8', this.keyStart, this.keyEnd);
    const value =
      this.type === PUT ? this.#bytes.subarray(this.valueStart, this.valueEnd) : undefined;
    return { key, value, sequence };
  }
}
