/**
 * Reads what is left of LevelDB's logs. Each record of a log is a batch:
 *
 *   first sequence number u64 | count u32 | writes                             (little-endian)
 *   write: 1, key length varint, key, value length varint, value; or 0, key length varint, key
 */
import { readLevelLog, withoutBlockHeaders } from '../engine/leveldb/level-log.ts';
import { Cursor } from '../engine/leveldb/table-reader.ts';
import { keyBytesMax, takeLength, type FoundRecord } from './table-scan.ts';

const BATCH_HEADER_BYTES = 12;
const PUT = 1;

/** A `hole` stands for lost writes, and has those puts that their own checksums prove. */
export type LogPart = { readonly kind: 'batch' | 'hole'; readonly records: Iterable<FoundRecord> };

export class BatchScan {
  readonly #isProven: (record: FoundRecord) => boolean;
  /** A batch with a higher sequence number follows a hole. */
  #expected: number;

  /** The logs must have every write after `lastSequence`. */
  constructor(lastSequence: number, isProven: (record: FoundRecord) => boolean) {
    this.#expected = lastSequence + 1;
    this.#isProven = isProven;
  }

  /** Must be called for each log, oldest first. The records have no sequence numbers. */
  *read(log: Buffer): Generator<LogPart> {
    let brokenAt: number | undefined;
    for (const item of readLevelLog({ readSync: (at, length) => log.subarray(at, at + length) })) {
      if (item.kind === 'broken' || item.bytes.length < BATCH_HEADER_BYTES) {
        brokenAt ??= item.position;
        continue;
      }
      const { bytes, position } = item;
      const sequence = Number(bytes.readBigUInt64LE(0));
      if (brokenAt !== undefined || sequence > this.#expected)
        yield this.#hole(withoutBlockHeaders(log, brokenAt ?? position, position));
      brokenAt = undefined;
      this.#expected = sequence + bytes.readUInt32LE(8);
      yield { kind: 'batch', records: writesIn(bytes.subarray(BATCH_HEADER_BYTES), () => true) };
    }
    if (brokenAt !== undefined) yield this.#hole(withoutBlockHeaders(log, brokenAt, log.length));
  }

  #hole(bytes: Buffer): LogPart {
    return { kind: 'hole', records: writesIn(bytes, this.#isProven) };
  }
}

/** Where no accepted write begins, the search goes on at the next byte. */
function* writesIn(
  bytes: Buffer,
  accepts: (record: FoundRecord) => boolean,
): Generator<FoundRecord> {
  const cursor = new Cursor(bytes);
  for (let at = 0; at < bytes.length; at += 1) {
    const type = bytes.readUInt8(at);
    const keyBytes = type > PUT ? 0 : takeLength(cursor, at + 1);
    if (keyBytes === 0 || keyBytes > keyBytesMax) continue;
    const key = bytes.toString('utf8', cursor.at, (cursor.at += keyBytes));
    const end = (type === PUT ? takeLength(cursor) : 0) + cursor.at;
    const value = type === PUT ? bytes.subarray(cursor.at, end) : undefined;
    const record = { key, value, sequence: 0 };
    if (end > bytes.length || !accepts(record)) continue;
    yield record;
    at = end - 1;
  }
}
