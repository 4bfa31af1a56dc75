/** Picks records from a LevelDB table, each with a chance in proportion to its size, and counts those in a range. */
import { crc32 } from 'node:zlib';
import { invariant } from '../../base/invariant.ts';
import type { Disk } from '../disk/disk.ts';
import { rawMarker } from './raw-values.ts';
import { openIfThere, recordsIn, stepBytes, TableReader } from './table-reader.ts';
import type { TableRecord } from './table-reader.ts';

/** Twice what one read of an iterator returns, so that a count of live records is exact. */
const countedBytesMax = 512 * 1024;

type Deps = { readonly disk: Pick<Disk, 'open'>; readonly breathe: () => Promise<void> };

export type TableSample = {
  /** The lowest and the highest key. */
  readonly first: string;
  readonly last: string;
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
    const table = new TableReader(file, await file.size(), stepBytes);
    const blocks = table.listRecordBlocks();
    const bytes = blocks.at(-1)?.end ?? 0;
    const recordAt = (position: number): TableSample['records'][number] => {
      const block = blocks.find(({ end }) => position < end) ?? { position: 0, end: 0 };
      return findRecord(table.read(block), position - block.position);
    };
    const records = [];
    for (const position of samplePositions(count, bytes, bytes)) {
      await deps.breathe();
      records.push(recordAt(position));
    }
    return { first: recordAt(0).key, last: recordAt(bytes - 1).key, records };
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
    const table = new TableReader(file, await file.size(), stepBytes);
    const [start, end] = [Buffer.from(range.start), Buffer.from(range.end)];
    const blocks = table.listBlocksIn(start, end);
    let [count, bytes] = [0, 0];
    for (const [at, block] of blocks.entries()) {
      if (bytes >= countedBytesMax) return (count * blocks.length) / at;
      await deps.breathe();
      const isInside = at > 0 && at < blocks.length - 1;
      for (const { key } of recordsIn(table.read(block)))
        if (isInside || (key.compare(start) >= 0 && key.compare(end) < 0)) count += 1;
      bytes += block.end - block.position;
    }
    return count;
  } finally {
    await file.close();
  }
}

/** Returns the record that covers `position` in a verified block, or the last one. */
function findRecord(block: Uint8Array, position: number): TableSample['records'][number] {
  let found: TableRecord | undefined;
  for (found of recordsIn(block)) if (position < found.end) break;
  invariant(found !== undefined, 'a block of a table has no record');
  const { key, isDeletion, start, end } = found;
  const value = Buffer.from(block.buffer, block.byteOffset + start, end - start);
  const length = value[0] === rawMarker ? value.length - 1 : value.toString().length;
  return { key: key.toString(), valueLength: isDeletion ? undefined : length };
}
