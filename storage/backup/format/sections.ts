/** Writes a full backup of format 2 in sections. The writing can continue after any section, and gives the same bytes. */
import { promisify } from 'node:util';
import { brotliCompress, brotliCompressSync, constants } from 'node:zlib';
import { invariant } from '../../../base/invariant.ts';
import { cursorAfter, encodeRecords, firstCursor } from '../../index.ts';
import type { BackupCursor, SnapshotRecord } from '../../index.ts';
import { chainDigest, encodeFrame, frameTypes, payloadBytesMax } from './frames.ts';
import { encodeHeader, encodeTotals, resumableFormat, type FullHeader } from './header.ts';
import type { ArchivePosition } from './read-archive.ts';
import { blockBytes, inBlocks, sizeOfRecord } from './write-archive.ts';

export type SectionStart = ArchivePosition & BackupCursor;

/** `end` is where the next section would start. */
export type Section = { readonly frames: readonly Uint8Array[]; readonly end: SectionStart };

export const firstStart: SectionStart = {
  offset: 0,
  digest: '',
  count: 0,
  bytes: 0,
  ...firstCursor,
};

/** `records` are those after `start`. A section ends with the frame that brings it to `sectionBytes`. */
export async function* writeSections(
  header: FullHeader,
  records: AsyncIterable<readonly SnapshotRecord[]> | Iterable<readonly SnapshotRecord[]>,
  { start, sectionBytes }: { readonly start: SectionStart; readonly sectionBytes: number },
): AsyncGenerator<Section, void> {
  let [end, sectionAt] = [start, start.offset];
  const frames: Uint8Array[] = [];
  const add = (type: number, payload: Uint8Array): void => {
    const frame = encodeFrame({ type, payload });
    frames.push(frame);
    end = { ...end, offset: end.offset + frame.length, digest: chainDigest(end.digest, [frame]) };
  };
  if (start.offset === 0) add(frameTypes.header, encodeHeader(header, resumableFormat));
  for await (const { items, bytes, payload } of compressed(records, sectionBytes)) {
    add(frameTypes.block, await payload);
    const totals = { count: end.count + items.length, bytes: end.bytes + bytes };
    end = { ...end, ...totals, ...cursorAfter(end, items) };
    if (end.offset - sectionAt < sectionBytes) continue;
    sectionAt = end.offset;
    yield { frames: frames.splice(0), end };
  }
  add(frameTypes.totals, encodeTotals(end));
  const digest = Buffer.from(end.digest, 'hex');
  yield { frames: [...frames, digest], end: { ...end, offset: end.offset + digest.length } };
}

type Block = {
  readonly items: readonly SnapshotRecord[];
  readonly bytes: number;
  readonly payload: Promise<Uint8Array>;
};

/** Reads the next block while the last is being compressed. */
async function* compressed(
  records: Parameters<typeof writeSections>[1],
  sectionBytes: number,
): AsyncGenerator<Block> {
  let previous: Block | undefined;
  for await (const items of inBlocks(records, sizeOfRecord, Math.min(blockBytes, sectionBytes))) {
    const block = encodeRecords(items);
    invariant(block.length < payloadBytesMax, 'a block is too large for a backup');
    // The lowest quality compresses about as well as gzip's fastest level, in a third of the time or less.
    const options = {
      params: { [constants.BROTLI_PARAM_QUALITY]: 0 },
      chunkSize: block.length + 1024,
    };
    // Small blocks are not worth a trip to the thread pool.
    const payload =
      sectionBytes < blockBytes
        ? Promise.resolve(brotliCompressSync(block, options))
        : promisify(brotliCompress)(block, options);
    if (previous !== undefined) yield previous;
    previous = { items, bytes: block.length, payload };
  }
  if (previous !== undefined) yield previous;
}
