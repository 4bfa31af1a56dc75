/** Picks records from a LevelDB table, each with a chance in proportion to its size, and counts those in a range. */
import { crc32 } from 'node:zlib';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { damage } from '../errors.ts';
import { BlockCursor } from './leveldb/block-cursor.ts';
import { decodeFooter, FOOTER_BYTES, openIfThere, stepBytes } from './leveldb/table-reader.ts';
import { TableReader, type Block } from './leveldb/table-reader.ts';
import { rawMarker } from './raw-values.ts';

/** Twice what one read of an iterator returns, so that a count of live records is exact. */
const countedBytesMax = 512 * 1024;

type Deps = { readonly disk: Pick<Disk, 'open' | 'fetch'>; readonly breathe: () => Promise<void> };

export type TableSample = {
  /** `valueLength` is in characters, and undefined for a deletion. */
  readonly records: readonly { readonly key: string; readonly valueLength: number | undefined }[];
};

/** Returns `count` ascending positions, spread over `bytes`. They are hashed, so as to follow no rhythm of the keys. */
export function samplePositions(count: number, bytes: number, seed: number): readonly number[] {
  return Array.from({ length: count }, (_, at) => {
    const fraction = (Math.imul(crc32(`${at} ${seed}`), 0x9e_37_79_b1) >>> 0) / 2 ** 32;
    return Math.floor(((at + fraction) / count) * bytes);
  });
}

/** Returns the records at `count` bytes spread over a table, or undefined if it is gone. Verifies what it reads. */
export async function sampleTable(
  path: string,
  count: number,
  deps: Deps,
): Promise<TableSample | undefined> {
  const file = await openIfThere(deps.disk, path);
  if (file === undefined) return undefined;
  try {
    const table = await fetchTable(file, deps);
    const blocks = table.index.listRecordBlocks();
    const bytes = blocks.at(-1)?.end ?? 0;
    const positions = samplePositions(count, bytes, bytes);
    const records = [];
    for (const block of blocks) {
      const inside = positions.filter((each) => each >= block.position && each < block.end);
      if (inside.length === 0) continue;
      await deps.breathe();
      const contents = await table.fetch(block);
      records.push(...inside.map((each) => findRecord(contents, each - block.position)));
    }
    return { records };
  } finally {
    await file.close();
  }
}

/** Counts all versions and deletion markers in [start, end), and extrapolates in a long range. Verifies what it reads. */
export async function countRecords(
  path: string,
  range: { readonly start: string; readonly end: string },
  deps: Deps,
): Promise<number> {
  const file = await openIfThere(deps.disk, path);
  if (file === undefined) return 0;
  try {
    const table = await fetchTable(file, deps);
    const [start, end] = [Buffer.from(range.start), Buffer.from(range.end)];
    const blocks = table.index.listRecordBlocks({ start, end });
    const cursor = new BlockCursor();
    let [count, bytes] = [0, 0];
    for (const [at, block] of blocks.entries()) {
      if (bytes >= countedBytesMax) return (count * blocks.length) / at;
      await deps.breathe();
      const isInside = at > 0 && at < blocks.length - 1;
      for (cursor.open(await table.fetch(block)); cursor.next();)
        if (isInside || (cursor.compareKey(start) >= 0 && cursor.compareKey(end) < 0)) count += 1;
      bytes += block.end - block.position;
    }
    return count;
  } finally {
    await file.close();
  }
}

/** Reads a table off the main thread. `index` has only the bytes that list the blocks. */
async function fetchTable(
  file: DiskFile,
  { disk }: Deps,
): Promise<{ index: TableReader; fetch: (block: Block) => Promise<Uint8Array> }> {
  const { path } = file;
  const size = await file.size();
  // After a failure the open file still has the bytes of a deleted table, or reports the cause.
  const fetchBytes = async (start: number, end: number): Promise<Uint8Array> =>
    (await disk.fetch?.(path, start, end - start).catch(() => undefined)) ??
    file.readSync(start, end - start);
  const readerOf = async ({ position, end }: Block): Promise<TableReader> => {
    const bytes = await fetchBytes(position, end);
    const readSync = (at: number, length: number): Uint8Array =>
      bytes.subarray(at - position, at - position + length);
    return new TableReader({ path, readSync }, size, stepBytes);
  };
  const footerAt = Math.max(0, size - FOOTER_BYTES);
  // The footer first locates the small metaindex, which the index follows.
  const { position } = decodeFooter(await fetchBytes(footerAt, size)).metaindex;
  return {
    index: await readerOf({ position: Math.min(position, footerAt), end: size }),
    fetch: async (block) => (await readerOf(block)).read(block),
  };
}

/** Returns the record that covers `position` in a verified block, or the last one. */
function findRecord(block: Uint8Array, position: number): TableSample['records'][number] {
  const cursor = new BlockCursor().open(block);
  if (!cursor.next()) throw damage('a block of a table has no record');
  while (cursor.valueEnd <= position) if (!cursor.next()) break;
  const { key, value } = cursor.decode();
  const isRaw = value?.[0] === rawMarker;
  return { key, valueLength: isRaw ? value.length - 1 : value?.toString().length };
}
