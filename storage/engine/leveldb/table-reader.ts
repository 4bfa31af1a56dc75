/**
 * Reads the blocks of a LevelDB table, and verifies their checksums.
 *
 * A table is a sequence of blocks and a footer that locates two of them: the index, which lists the data blocks, and
 * the metaindex, which lists the filter block. block-cursor.ts has the layout of a block.
 *
 *   handle, the value of an index entry: position varint, length without the trailer varint
 *   footer, 48 bytes: metaindex handle, index handle, zeros | magic u64
 */
import type { Disk, DiskFile } from '../../disk/disk.ts';
import { damage, DamagedBlockError, IoError, type CorruptionError } from '../../errors.ts';
import { BlockCursor } from './block-cursor.ts';
import { maskedCrc32c } from './crc32c.ts';
import { Varints } from './encoding.ts';

export const FOOTER_BYTES = 48;
const MAGIC = 0xdb4775248b80fb57n;
/** A block's compression and checksum. */
const TRAILER_BYTES = 5;

/** The default chunk size. */
export const stepBytes = 256 * 1024;

export type ReadableFile = Pick<DiskFile, 'path' | 'readSync'>;

/** Includes the trailer. */
export type Block = { readonly position: number; readonly end: number };

type Footer = { readonly index: Block; readonly metaindex: Block };
/** In UTF-8. `end` is exclusive. */
type KeyRange = { readonly start: Buffer; readonly end: Buffer };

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

  /** With a `range`, lists only the blocks that may hold its keys. */
  listRecordBlocks(range?: KeyRange): readonly Block[] {
    return blocksIn(this.read(this.#readFooter().index), this.#file.path, range);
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
    const { path } = this.#file;
    const ofRecords = blocksIn(yield* this.#readBlocks([index]), path);
    const blocks = [...ofRecords, ...blocksIn(yield* this.#readBlocks([metaindex]), path)];
    for (let next = 0; next < blocks.length;) {
      const group = this.#groupFrom(blocks, next);
      const bytes = yield* this.#readBlocks(group);
      const start = group[0]?.position ?? 0;
      for (const { position, end } of ofRecords.slice(next, next + group.length))
        visit?.(bytes.subarray(position - start, end - start));
      next += group.length;
    }
  }

  #readFooter(): Footer {
    if (this.#blocksEnd < 0) throw this.#damage(0);
    const footer = Buffer.from(this.#file.readSync(this.#blocksEnd, FOOTER_BYTES));
    if (footer.readBigUInt64LE(FOOTER_BYTES - 8) !== MAGIC) throw this.#damage(this.#blocksEnd);
    return decodeFooter(footer);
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
    const place = `${this.#file.path} at byte ${offset}`;
    return damage(`${place}: the block is incomplete or fails its checksum.`);
  }
}

export function isIntactBlock(block: Uint8Array): boolean {
  const view = new DataView(block.buffer, block.byteOffset, block.byteLength);
  const end = block.length - 4;
  return view.getUint32(end, true) === maskedCrc32c(block.subarray(0, end));
}

export function decodeFooter(footer: Uint8Array): Footer {
  const varints = new Varints(footer);
  return { metaindex: takeHandle(varints), index: takeHandle(varints) };
}

/** Returns the blocks that a verified index lists. */
export function blocksIn(index: Uint8Array, path: string, range?: KeyRange): readonly Block[] {
  const blocks: Block[] = [];
  const cursor = new BlockCursor().open(index);
  const varints = new Varints(index);
  // An entry's key lies between the last key of its block and the first key of the next.
  while (cursor.next()) {
    if (range && cursor.compareKey(range.start) < 0) continue;
    varints.at = cursor.valueStart;
    blocks.push(takeHandle(varints));
    if (range && cursor.compareKey(range.end) >= 0) return blocks;
  }
  if (!cursor.isAtEnd) throw damage(`${path} has a malformed index`);
  return blocks;
}

function takeHandle(varints: Varints): Block {
  const position = varints.take();
  return { position, end: position + varints.take() + TRAILER_BYTES };
}
