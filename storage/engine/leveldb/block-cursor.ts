/**
 * Steps through the records of a table's block, without allocating for each. Accepts any bytes.
 *
 *   block: records | restarts, u32 each | restart count u32 | compression u8, 0 for none | masked CRC-32C u32
 *   record: shared varint | own varint | value length varint | the key's own bytes | value
 *
 * A key begins with `shared` bytes of the previous key, and ends with its tag.
 */
import { DELETION, LENGTH_BYTES, TAG_BYTES, Varints, type Write } from './encoding.ts';

/** The restart count, the compression and the checksum. */
export const ENDING_BYTES = 9;
const noBytes = Buffer.alloc(0);

/** The public fields describe the current record. The next record overwrites `key`. */
export class BlockCursor {
  type = DELETION;
  key: DataView = new DataView(noBytes.buffer, 0, 0);
  readonly keyStart = 0;
  keyEnd = 0;
  value = this.key;
  valueStart = 0;
  valueEnd = 0;
  /** The key is below the previous key, which may be that of the previous block. */
  isDescending = false;
  readonly #keyBytesMax: number;
  #key = noBytes;
  #sharedBytesMax = 0;
  #bytes: Buffer = noBytes;
  #varints = new Varints(noBytes);
  #end = 0;

  constructor(keyBytesMax = Infinity) {
    this.#keyBytesMax = keyBytesMax;
  }

  /** False if `next` has stopped at a malformed record. */
  get isAtEnd(): boolean {
    return this.valueEnd === this.#end;
  }

  /** Moves before the first record. Bytes that are no whole block need the `end` of their records. */
  open(block: Uint8Array, end?: number): this {
    this.#bytes = Buffer.from(block.buffer, block.byteOffset, block.length);
    this.value = new DataView(block.buffer, block.byteOffset, block.length);
    this.#varints = new Varints(this.#bytes);
    const countAt = block.length - ENDING_BYTES;
    this.#end = end ?? (countAt < 0 ? -1 : countAt - 4 * this.value.getUint32(countAt, true));
    return this.seek(0);
  }

  /** Moves before the record at `at`. `previous` is this cursor's `copyTaggedKey` of the record before that. */
  seek(at: number, previous?: Buffer): this {
    if (previous !== undefined) this.#key.set(previous);
    this.#sharedBytesMax = previous?.length ?? 0;
    this.valueEnd = at;
    return this;
  }

  /** Returns false, and stays in place, at the end and before a malformed record. */
  next(): boolean {
    const varints = this.#varints;
    varints.at = this.valueEnd;
    const shared = varints.take(LENGTH_BYTES);
    const own = varints.take(LENGTH_BYTES);
    const valueBytes = varints.take(LENGTH_BYTES);
    const keyEnd = shared + own - TAG_BYTES;
    const valueEnd = varints.at + own + valueBytes;
    // LevelDB never repeats a key with its tag, so each record has bytes of its own.
    if (shared > this.#sharedBytesMax || own === 0 || valueEnd > this.#end) return false;
    if (keyEnd < 0 || keyEnd > this.#keyBytesMax) return false;
    this.#takeKey(varints.at - shared, shared, keyEnd);
    this.valueStart = valueEnd - valueBytes;
    this.valueEnd = valueEnd;
    return true;
  }

  /** The value shares the block's memory. */
  decode(): Write {
    const key = this.#key.toString('utf8', 0, this.keyEnd);
    const value =
      this.type === DELETION ? undefined : this.#bytes.subarray(this.valueStart, this.valueEnd);
    return { key, value, sequence: this.#key.readUIntLE(this.keyEnd + 1, 6) };
  }

  /** Returns a negative number if the key is below `other`, which is UTF-8. */
  compareKey(other: Buffer): number {
    return this.#key.compare(other, 0, other.length, 0, this.keyEnd);
  }

  copyTaggedKey(): Buffer {
    return Buffer.from(this.#key.subarray(0, this.keyEnd + TAG_BYTES));
  }

  /** Byte n of the key, unless it is shared, is at `origin + n`. */
  #takeKey(origin: number, shared: number, keyEnd: number): void {
    const length = keyEnd + TAG_BYTES;
    if (length > this.#key.length) {
      this.#key = Buffer.concat([this.#key], 2 * length);
      this.key = new DataView(this.#key.buffer, this.#key.byteOffset, 2 * length);
    }
    const key = this.#key;
    const bytes = this.#bytes;
    const common = Math.min(keyEnd, this.keyEnd);
    let at = shared;
    while (at < common && key[at] === bytes[origin + at]) at += 1;
    this.isDescending =
      at < common ? (key[at] ?? 0) > (bytes[origin + at] ?? 0) : keyEnd < this.keyEnd;
    for (; at + 4 <= length; at += 4)
      this.key.setInt32(at, this.value.getInt32(origin + at, true), true);
    for (; at < length; at += 1) key[at] = bytes[origin + at] ?? 0;
    this.type = key[keyEnd] ?? DELETION;
    this.keyEnd = keyEnd;
    this.#sharedBytesMax = length;
  }
}
