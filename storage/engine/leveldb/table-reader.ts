/**
 * Reads the blocks of a LevelDB table, and verifies their checksums.
 *
 * A table is a sequence of blocks and a footer that locates two of them: the index, which lists the data blocks, and
 * the metaindex, which lists the filter block. Integers are little-endian.
 *
 *   block: contents | compression u8, 0 for none | masked CRC-32C of both, u32
 *   contents: entries | restarts, u32 each | restart count u32
 *   entry: shared varint, key length varint, value length varint, key, value
 *   handle, the value of an index entry: position varint, length of the contents varint
 *   footer, 48 bytes: metaindex handle, index handle, zeros | magic u64
 */
import type { Disk, DiskFile } from '../../disk/disk.ts';
import { CorruptionError, DamagedBlockError, IoError } from '../../errors.ts';
import { maskedCrc32c } from './crc32c.ts';

const FOOTER_BYTES = 48;
const MAGIC = 0xdb4775248b80fb57n;
/** Follows a block's contents. */
const TRAILER_BYTES = 5;

/** The default chunk size. */
export const stepBytes = 256 * 1024;
/** Follows a record's key: its type and a 7-byte sequence number. */
export const TAG_BYTES = 8;
const DELETION = 0;

export type ReadableFile = Pick<DiskFile, 'path' | 'readSync'>;

/** Includes the trailer. */
type Block = { readonly position: number; readonly end: number };

/** `key` is UTF-8, and the next record overwrites it. `start` and `end` locate the value in the block. */
export type TableRecord = {
  readonly key: Buffer;
  readonly isDeletion: boolean;
  readonly start: number;
  readonly end: number;
};

export function* recordsIn(block: Uint8Array): Generator<TableRecord, void, undefined> {
  let key = Buffer.alloc(0);
  for (const { sharedBytes, keyRest, cursor, end } of entriesIn(block)) {
    // Only in a damaged block.
    if (!(sharedBytes <= key.length && end <= block.length)) return;
    const length = sharedBytes + keyRest.length;
    if (length > key.length) key = Buffer.concat([key], 2 * length);
    key.set(keyRest, sharedBytes);
    const tagAt = length - TAG_BYTES;
    yield {
      key: key.subarray(0, tagAt),
      isDeletion: key[tagAt] === DELETION,
      start: cursor.at,
      end,
    };
  }
}

/** Ignores open errors: LevelDB reports them when it needs the file. */
export async function openIfThere(
  disk: Pick<Disk, 'open'>,
  path: string,
): Promise<DiskFile | undefined> {
  try {
    return await disk.open(path, { create: false });
  } catch (error) {
    if (error instanceof IoError) return undefined;
    throw error;
  }
}

export class TableReader {
  readonly #file: ReadableFile;
  readonly #blocksEnd: number;
  readonly #chunkBytes: number;

  constructor(file: ReadableFile, size: number, chunkBytes: number) {
    this.#file = file;
    this.#blocksEnd = size - FOOTER_BYTES;
    this.#chunkBytes = chunkBytes;
  }

  *recordBlocks(): Generator<Uint8Array, void, undefined> {
    for (const block of this.listRecordBlocks()) yield this.read(block);
  }

  listRecordBlocks(): readonly Block[] {
    return blocksIn(this.read(this.#readFooter().index));
  }

  /** Lists the blocks that may hold keys in [start, end), which are UTF-8. */
  listBlocksIn(start: Buffer, end: Buffer): readonly Block[] {
    const index = this.read(this.#readFooter().index);
    const blocks: Block[] = [];
    // An entry's key lies between the last key of its block and the first key of the next.
    for (const entry of recordsIn(index)) {
      if (entry.key.compare(start) < 0) continue;
      blocks.push(new Cursor(index.subarray(entry.start)).takeHandle());
      if (entry.key.compare(end) >= 0) break;
    }
    return blocks;
  }

  read(block: Block): Uint8Array {
    const chunks = this.#readBlocks([block]);
    for (;;) {
      const chunk = chunks.next();
      if (chunk.done === true) return chunk.value;
    }
  }

  /** Verifies all blocks, and passes those with records to `visit` in order. */
  *run(visit?: (block: Uint8Array) => void): Generator<number, void, undefined> {
    const { index, metaindex } = this.#readFooter();
    const ofRecords = blocksIn(yield* this.#readBlocks([index]));
    const blocks = [...ofRecords, ...blocksIn(yield* this.#readBlocks([metaindex]))];
    for (let next = 0; next < blocks.length;) {
      const group = this.#groupFrom(blocks, next);
      const bytes = yield* this.#readBlocks(group);
      const start = group[0]?.position ?? 0;
      for (const { position, end } of ofRecords.slice(next, next + group.length))
        visit?.(bytes.subarray(position - start, end - start));
      next += group.length;
    }
  }

  /** Locates the index and the metaindex. */
  #readFooter(): { readonly index: Block; readonly metaindex: Block } {
    if (this.#blocksEnd < 0) throw this.#damage(0);
    const footer = new Cursor(this.#file.readSync(this.#blocksEnd, FOOTER_BYTES));
    const metaindex = footer.takeHandle();
    const index = footer.takeHandle();
    if (footer.view.getBigUint64(FOOTER_BYTES - 8, true) !== MAGIC) {
      throw this.#damage(this.#blocksEnd);
    }
    return { index, metaindex };
  }

  /** Returns the blocks from `first` that fit in one chunk, at least one. */
  #groupFrom(blocks: readonly Block[], first: number): readonly Block[] {
    const start = blocks[first]?.position ?? 0;
    let next = first + 1;
    while ((blocks[next]?.end ?? Infinity) - start <= this.#chunkBytes) next += 1;
    return blocks.slice(first, next);
  }

  /** Reads and verifies consecutive blocks. */
  *#readBlocks(blocks: readonly Block[]): Generator<number, Uint8Array, undefined> {
    const start = blocks[0]?.position ?? 0;
    const end = blocks.at(-1)?.end ?? 0;
    // The footer has no checksum.
    if (!(start < end && end <= this.#blocksEnd)) throw this.#damage(this.#blocksEnd);
    const chunks: Uint8Array[] = [];
    for (let at = start; at < end;) {
      const chunk = this.#file.readSync(at, Math.min(this.#chunkBytes, end - at));
      if (chunk.length === 0) throw this.#damage(at);
      chunks.push(chunk);
      at += chunk.length;
      yield chunk.length;
    }
    const bytes = (chunks.length === 1 ? chunks[0] : undefined) ?? Buffer.concat(chunks);
    for (const block of blocks) {
      if (!isIntactBlock(bytes.subarray(block.position - start, block.end - start))) {
        const { message } = this.#damage(block.position);
        throw new DamagedBlockError(message, { path: this.#file.path, ...block });
      }
    }
    return bytes;
  }

  #damage(offset: number): CorruptionError {
    return new CorruptionError(
      `the state is damaged: ${this.#file.path} at byte ${offset}: the block is incomplete or fails its checksum.`,
    );
  }
}

export function isIntactBlock(block: Uint8Array): boolean {
  const view = new DataView(block.buffer, block.byteOffset, block.byteLength);
  const end = block.length - 4;
  return view.getUint32(end, true) === maskedCrc32c(block.subarray(0, end));
}

/** Returns the blocks that a verified index block lists. */
function blocksIn(list: Uint8Array): readonly Block[] {
  return Array.from(entriesIn(list), ({ cursor }) => cursor.takeHandle());
}

/**
 * Yields the entries of a verified block. A key shares `sharedBytes` with the previous key. `cursor` points at the
 * value, which stops at `end`.
 */
function* entriesIn(block: Uint8Array): Generator<{
  readonly sharedBytes: number;
  readonly keyRest: Uint8Array;
  readonly cursor: Cursor;
  readonly end: number;
}> {
  const cursor = new Cursor(block);
  const end = entriesEndOf(cursor.view);
  while (cursor.at < end) {
    const sharedBytes = cursor.takeVarint();
    const keyBytes = cursor.takeVarint();
    const valueBytes = cursor.takeVarint();
    const next = cursor.at + keyBytes + valueBytes;
    const keyRest = block.subarray(cursor.at, cursor.at + keyBytes);
    cursor.at += keyBytes;
    yield { sharedBytes, keyRest, cursor, end: next };
    cursor.at = next;
  }
}

/** Returns where a block's restarts begin. */
export function entriesEndOf(block: DataView): number {
  const countAt = block.byteLength - TRAILER_BYTES - 4;
  return countAt - 4 * block.getUint32(countAt, true);
}

export class Cursor {
  readonly view: DataView;
  at = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  takeVarint(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.#bytes[this.at] ?? 0;
      this.at += 1;
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
  }

  takeHandle(): Block {
    const position = this.takeVarint();
    return { position, end: position + this.takeVarint() + TRAILER_BYTES };
  }
}
