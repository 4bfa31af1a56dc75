/**
 * Reads what is left of a LevelDB table (../engine/leveldb/ has the layout). The scan needs neither the index nor
 * the footer, because a block's entries lead to its checksum. Between two intact blocks, a record is *proven* if the
 * record's own checksum matches.
 */
import { BlockCursor, ENDING_BYTES } from '../engine/leveldb/block-cursor.ts';
import { findFlippedBit } from '../engine/leveldb/crc32c.ts';
import { PUT, type Write } from '../engine/leveldb/encoding.ts';
import { isIntactBlock, TableReader } from '../engine/leveldb/table-reader.ts';
import { CorruptionError } from '../errors.ts';
import type { LostRange } from './losses.ts';

/** Above every stored key, in UTF-8. */
export const keyBytesMax = 16 * 1024;
/** In a longer run of bytes, other damage could too easily pass for one flipped bit. */
const correctedBytesMax = 256 * 1024;

export type FoundRecord = Write & {
  /** No checksum vouches for the record. Its key is in a lost range. */
  readonly isUnproven?: boolean;
};

type Deps = {
  readonly isProven: (record: FoundRecord) => boolean;
  readonly onLoss: (range: LostRange) => void;
};

/** `tagged` is the key with its tag, from which the next entry takes a prefix. */
type Entry = { readonly record: FoundRecord; readonly tagged: Buffer; readonly end: number };
type Block = { readonly start: number; readonly end: number; readonly records: FoundRecord[] };

/** Yields the records in the table's order. `bounds` cover all its keys. */
export function* scanTable(bytes: Buffer, bounds: LostRange, deps: Deps): Generator<FoundRecord> {
  const dataEnd = findDataEnd(bytes);
  const data = bytes.subarray(0, dataEnd);
  const parser = new Parser(data);
  let lastKey: string | undefined;
  for (let at = 0; ;) {
    const block = parser.findBlock(at);
    const isCutOff = block === undefined && dataEnd === undefined && lastKey !== bounds[1];
    if ((block?.start ?? dataEnd ?? at) > at || isCutOff) {
      const damaged = data.subarray(at, block?.start);
      const range = [lastKey ?? bounds[0], block?.records[0]?.key ?? bounds[1]] as const;
      yield* (
        (isCutOff ? undefined : correctBlock(damaged)) ??
        scanDamaged(damaged, { range, isCutOff }, deps)
      );
    }
    if (block === undefined) return;
    yield* block.records;
    lastKey = block.records.at(-1)?.key;
    at = block.end;
  }
}

/** Returns undefined if the footer or the index is damaged. */
function findDataEnd(bytes: Buffer): number | undefined {
  const readSync = (at: number, length: number): Buffer => bytes.subarray(at, at + length);
  try {
    return new TableReader({ path: '', readSync }, bytes.length, Infinity).listRecordBlocks().at(-1)
      ?.end;
  } catch (error) {
    if (error instanceof CorruptionError) return undefined;
    throw error;
  }
}

function correctBlock(damaged: Buffer): readonly FoundRecord[] | undefined {
  if (damaged.length < ENDING_BYTES || damaged.length > correctedBytesMax) return undefined;
  const bit = findFlippedBit(damaged);
  if (bit === undefined) return undefined;
  const copy = Buffer.from(damaged);
  copy.writeUInt8(copy.readUInt8(bit >>> 3) ^ (1 << (bit & 7)), bit >>> 3);
  return new Parser(copy).findBlock(0)?.records;
}

/**
 * Follows the chain of entries. Unproven entries are lost up to their proven neighbors. Where the chain breaks, the scan
 * searches for the next proven entry. All keys between two breaks count as lost, since a stray sector may lie there.
 */
function* scanDamaged(
  bytes: Buffer,
  { range, isCutOff }: { readonly range: LostRange; readonly isCutOff: boolean },
  { isProven, onLoss }: Deps,
): Generator<FoundRecord> {
  const parser = new Parser(bytes);
  let proven: Entry | undefined;
  let unproven: Entry[] = [];
  let firstBreak: string | undefined;
  let isBroken = false;
  const lastKey = (): string => proven?.record.key ?? range[0];
  function* closeGap(next: string): Generator<FoundRecord> {
    if (isBroken) onLoss([(firstBreak ??= lastKey()), next]);
    else if (unproven.length > 0) onLoss([lastKey(), next]);
    // A record with the key `next` is that key's newer version.
    for (const { record } of unproven)
      if (lastKey() < record.key && record.key <= next) yield { ...record, isUnproven: true };
  }
  for (let at = 0; at < bytes.length;) {
    const entry = parser.entryAt(at, (unproven.at(-1) ?? proven)?.tagged);
    const key = entry?.record.key ?? '';
    if (entry !== undefined && lastKey() <= key && key <= range[1] && isProven(entry.record)) {
      yield* closeGap(key);
      yield entry.record;
      [proven, unproven, isBroken, at] = [entry, [], false, entry.end];
    } else if (isBroken) at += 1;
    else {
      const next = entry?.end ?? parser.endOfRestarts(at);
      if (entry !== undefined) unproven.push(entry);
      if (next === undefined) [unproven, isBroken, at] = [[], true, (proven?.end ?? 0) + 1];
      else at = next;
    }
  }
  isBroken ||= isCutOff;
  if (proven?.record.key !== range[1]) yield* closeGap(range[1]);
}

/** Accepts any bytes. */
class Parser {
  readonly #bytes: Buffer;
  readonly #cursor: BlockCursor;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#cursor = new BlockCursor(keyBytesMax).open(bytes, bytes.length);
  }

  /** Returns the next block of records that matches its checksum. */
  findBlock(from: number): Block | undefined {
    for (let start = from; start < this.#bytes.length; start += 1) {
      // The first entry shares nothing, and has a key.
      if (this.#bytes[start] !== 0 || this.#bytes[start + 1] === 0) continue;
      const records: FoundRecord[] = [];
      let at = start;
      for (let entry = this.entryAt(at); entry; entry = this.entryAt(at, entry.tagged)) {
        records.push(entry.record);
        at = entry.end;
      }
      const end = this.endOfRestarts(at);
      if (end !== undefined && isIntactBlock(this.#bytes.subarray(start, end)))
        return { start, end, records };
    }
    return undefined;
  }

  entryAt(at: number, previous?: Buffer): Entry | undefined {
    const cursor = this.#cursor.seek(at, previous);
    if (!cursor.next() || cursor.keyEnd === 0 || cursor.type > PUT) return undefined;
    if (cursor.type !== PUT && cursor.valueEnd > cursor.valueStart) return undefined;
    const tagged = cursor.copyTaggedKey();
    // The last byte rules out the index, whose last key has the highest sequence number.
    if (tagged.at(-1) !== 0) return undefined;
    return { record: cursor.decode(), tagged, end: cursor.valueEnd };
  }

  /** Returns the end of the block whose restarts begin at `start`: ascending offsets from 0, and then their count. */
  endOfRestarts(start: number): number | undefined {
    for (let count = 0, before = -1; ; count += 1) {
      const at = start + 4 * count;
      if (at + ENDING_BYTES > this.#bytes.length) return undefined;
      const word = this.#bytes.readUInt32LE(at);
      if (count > 0 && word === count) return at + ENDING_BYTES;
      if (count === 0 ? word !== 0 : word <= before) return undefined;
      before = word;
    }
  }
}
