/** Writes archives as streams. docs/internals/backup-format.md specifies the bytes. */
import { promisify } from 'node:util';
import { constants, gzip, gzipSync } from 'node:zlib';
import { invariant } from '../../../base/invariant.ts';
import type { Entry } from '../../../raft/index.ts';
import { encodeRecords } from '../../index.ts';
import type { SnapshotRecord } from '../../index.ts';
import type { Bytes } from './byte-reader.ts';
import { encodedBytesOf, encodeEntries } from './entries.ts';
import { frameTypes, payloadBytesMax, writeFrames } from './frames.ts';
import type { Frame } from './frames.ts';
import { encodeHeader, encodeTotals } from './header.ts';
import type { ArchiveHeader, FullHeader, LogHeader } from './header.ts';

/** A block exceeds this by less than its last item. */
export const blockBytes = 256 * 1024;

/** After a block that compression leaves above this part of its size, some blocks are stored without trying. */
const incompressibleRatio = 0.95;
const storedBlocksMax = 15;

type Batches<Item> = AsyncIterable<readonly Item[]> | Iterable<readonly Item[]>;

type Codec<Item> = {
  readonly sizeOf: (item: Item) => number;
  readonly encode: (items: readonly Item[]) => Uint8Array;
};

/** `records` are in key order, in batches of any size. */
export function writeFull(header: FullHeader, records: Batches<SnapshotRecord>): Bytes {
  return writeFrames(framesOf(header, records, { sizeOf: sizeOfRecord, encode: encodeRecords }));
}

export function sizeOfRecord([key, record]: SnapshotRecord): number {
  return key.length + record.length;
}

/** `entries` are those from `header.first` to `header.last`, in batches of any size. */
export function writeLog(header: LogHeader, entries: Batches<Entry>): Bytes {
  return writeFrames(framesOf(header, entries, { sizeOf: encodedBytesOf, encode: encodeEntries }));
}

async function* framesOf<Item>(
  header: ArchiveHeader,
  batches: Batches<Item>,
  { sizeOf, encode }: Codec<Item>,
): AsyncGenerator<Frame> {
  yield { type: frameTypes.header, payload: encodeHeader(header) };
  const totals = { count: 0, bytes: 0 };
  const compress = compressor();
  for await (const items of inBlocks(batches, sizeOf)) {
    const block = encode(items);
    invariant(block.length < payloadBytesMax, 'a block is too large for a backup');
    totals.count += items.length;
    totals.bytes += block.length;
    yield { type: frameTypes.block, payload: await compress(block) };
  }
  yield { type: frameTypes.totals, payload: encodeTotals(totals) };
}

/** Random bytes compress slowest of all, and would keep the shipper behind a cluster that is written at full speed. */
function compressor(): (block: Uint8Array) => Promise<Uint8Array> {
  let storedLeft = 0;
  return async (block) => {
    // One output buffer means one trip to the thread pool.
    const chunkSize = block.length + 1024;
    if (storedLeft > 0) {
      storedLeft -= 1;
      return gzipSync(block, { level: constants.Z_NO_COMPRESSION, chunkSize });
    }
    const payload = await promisify(gzip)(block, { level: constants.Z_BEST_SPEED, chunkSize });
    if (payload.length > incompressibleRatio * block.length) storedLeft = storedBlocksMax;
    return payload;
  };
}

export async function* inBlocks<Item>(
  batches: Batches<Item>,
  sizeOf: Codec<Item>['sizeOf'],
  bytesMin: number = blockBytes,
): AsyncGenerator<readonly Item[]> {
  let block: Item[] = [];
  let bytes = 0;
  for await (const batch of batches) {
    for (const item of batch) {
      block.push(item);
      bytes += sizeOf(item);
      if (bytes < bytesMin) continue;
      yield block;
      block = [];
      bytes = 0;
    }
  }
  if (block.length > 0) yield block;
}
