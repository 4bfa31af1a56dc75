/**
 * Reads the record format of LevelDB's logs and MANIFEST files: blocks of 32 KiB, filled with fragments.
 *
 *   fragment: masked CRC-32C of type and data, u32 | length u16 | type u8 | data      (little-endian)
 *
 * A record is one fragment of type FULL, or FIRST, any number of MIDDLE, and LAST.
 */
import type { DiskFile } from '../../disk/disk.ts';
import { maskedCrc32c } from './crc32c.ts';

const BLOCK_BYTES = 32 * 1024;
const HEADER_BYTES = 7;
const FULL = 1;
const FIRST = 2;
const LAST = 4;

/** `position` is where the record begins, intact or broken. */
export type LogItem =
  | {
      readonly kind: 'record';
      readonly position: number;
      readonly end: number;
      readonly bytes: Buffer;
    }
  | { readonly kind: 'broken'; readonly position: number };

/**
 * Yields the records that LevelDB would read and the places it would skip. Like LevelDB, skips the rest of a block
 * after a bad fragment. `from` is 0, or the `end` of a record.
 */
export function* readLevelLog(file: Pick<DiskFile, 'readSync'>, from = 0): Generator<LogItem> {
  let partial: { readonly position: number; readonly parts: Uint8Array[] } | undefined;
  for (const { position, type, data } of readFragments(file, from)) {
    const begins = type === FULL || type === FIRST;
    if (data === undefined || begins === (partial !== undefined)) {
      yield { kind: 'broken', position: partial?.position ?? position };
      partial = undefined;
    }
    if (data === undefined) continue;
    if (begins) partial = { position, parts: [] };
    partial?.parts.push(data);
    if (partial !== undefined && (type === FULL || type === LAST)) {
      const end = position + HEADER_BYTES + data.length;
      yield {
        kind: 'record',
        position: partial.position,
        end,
        bytes: Buffer.concat(partial.parts),
      };
      partial = undefined;
    }
  }
  if (partial !== undefined) yield { kind: 'broken', position: partial.position };
}

/** Returns a part of a log without the header at the start of each block, which may lie within a record. */
export function withoutBlockHeaders(log: Buffer, start: number, end: number): Buffer {
  const parts: Buffer[] = [];
  for (let block = start - (start % BLOCK_BYTES); block < end; block += BLOCK_BYTES)
    parts.push(
      log.subarray(Math.max(start, block + HEADER_BYTES), Math.min(end, block + BLOCK_BYTES)),
    );
  return Buffer.concat(parts);
}

/** A damaged fragment has no `data`. */
type Fragment = { readonly position: number; readonly type?: number; readonly data?: Uint8Array };

function* readFragments(file: Pick<DiskFile, 'readSync'>, from: number): Generator<Fragment> {
  for (let start = from; ;) {
    const length = BLOCK_BYTES - (start % BLOCK_BYTES);
    const block = file.readSync(start, length);
    const view = new DataView(block.buffer, block.byteOffset, block.byteLength);
    for (let at = 0; at + HEADER_BYTES <= block.length;) {
      const end = at + HEADER_BYTES + view.getUint16(at + 4, true);
      const checked = block.subarray(at + HEADER_BYTES - 1, end);
      if (end > block.length || view.getUint32(at, true) !== maskedCrc32c(checked)) {
        yield { position: start + at };
        break;
      }
      yield { position: start + at, type: view.getUint8(at + 6), data: checked.subarray(1) };
      at = end;
    }
    if (block.length < length) return;
    start += length;
  }
}
