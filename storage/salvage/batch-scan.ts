/** Reads what is left of LevelDB's logs. */
import { BATCH_HEADER_BYTES, BatchCursor, sequencesOf } from '../engine/leveldb/batch-cursor.ts';
import { readLevelLog, withoutBlockHeaders } from '../engine/leveldb/level-log.ts';
import { keyBytesMax, type FoundRecord } from './table-scan.ts';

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
      const { first, next } = sequencesOf(bytes);
      if (brokenAt !== undefined || first > this.#expected)
        yield this.#hole(withoutBlockHeaders(log, brokenAt ?? position, position));
      brokenAt = undefined;
      this.#expected = next;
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
  const cursor = new BatchCursor(bytes, keyBytesMax);
  for (let at = 0; at < bytes.length; at += 1) {
    if (!cursor.next(at) || cursor.keyEnd === cursor.keyStart) continue;
    const record = cursor.decode();
    if (!accepts(record)) continue;
    yield record;
    at = cursor.valueEnd - 1;
  }
}
