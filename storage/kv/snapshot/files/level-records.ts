/**
 * Visits the puts in a table or log of LevelDB that a peer sent, without allocating for each. The generators yield the
 * bytes read after each step, and throw `CorruptionError`. table-reader.ts has the layout of a block.
 *
 *     batch in a log: sequence number u64 | count u32 | for each write: type u8, key, and for a put the value,
 *                     both after their length as a varint
 */
import { readLevelLog } from '../../../engine/leveldb/level-log.ts';
import {
  Cursor,
  entriesEndOf,
  stepBytes,
  TableReader,
} from '../../../engine/leveldb/table-reader.ts';
import type { ReadableFile } from '../../../engine/leveldb/table-reader.ts';
import { CorruptionError } from '../../../errors.ts';

/** The next record overwrites it, and its key. */
export type StoredRecord = {
  readonly key: DataView;
  keyStart: number;
  keyEnd: number;
  readonly value: DataView;
  valueStart: number;
  valueEnd: number;
};

type Visit = (record: StoredRecord) => void;

const PUT = 1;
const TAG_BYTES = 8;
const BATCH_HEADER_BYTES = 12;
/** Above any real key, and within what a lookup accepts. */
const keyBytesMax = 8000;

export function* visitTable(file: ReadableFile, size: number, visit: Visit): Generator<number> {
  const last = { bytes: new Uint8Array(keyBytesMax + TAG_BYTES), length: 0 };
  try {
    yield* new TableReader(file, size, stepBytes).run((block) => {
      if (!visitBlock(block, last, visit)) throw malformed(file);
    });
  } catch (error) {
    throw error instanceof RangeError ? malformed(file) : error;
  }
  yield 0;
}

/** Returns false if the block is malformed, or a key is below the `last` one. */
function visitBlock(
  block: Uint8Array,
  last: { readonly bytes: Uint8Array; length: number },
  visit: Visit,
): boolean {
  const cursor = new Cursor(block);
  const end = entriesEndOf(cursor.view);
  const key = last.bytes;
  const record = recordOf(new DataView(key.buffer), cursor.view);
  while (cursor.at < end) {
    const shared = cursor.takeVarint();
    const length = shared + cursor.takeVarint() - TAG_BYTES;
    const valueBytes = cursor.takeVarint();
    // Byte n of the key, unless it is shared, is at `origin + n`.
    const origin = cursor.at - shared;
    cursor.at = origin + length + TAG_BYTES + valueBytes;
    const isBounded = length >= 0 && length <= keyBytesMax && cursor.at <= end;
    if (!isBounded || shared > last.length + TAG_BYTES) return false;
    const common = Math.min(length, last.length);
    let at = shared;
    while (at < common && key[at] === block[origin + at]) at += 1;
    if (at < common ? (key[at] ?? 0) > (block[origin + at] ?? 0) : length < last.length)
      return false;
    for (; at < length + TAG_BYTES; at += 1) key[at] = block[origin + at] ?? 0;
    last.length = length;
    if ((key[length] ?? 0) > PUT) return false;
    record.keyEnd = length;
    record.valueStart = cursor.at - valueBytes;
    record.valueEnd = cursor.at;
    if (key[length] === PUT) visit(record);
    else if (valueBytes > 0) return false;
  }
  return cursor.at === end;
}

export function* visitLog(file: ReadableFile, visit: Visit): Generator<number> {
  for (const item of readLevelLog(file)) {
    if (item.kind === 'broken') throw malformed(file);
    const cursor = new Cursor(item.bytes);
    for (cursor.at = BATCH_HEADER_BYTES; cursor.at < item.bytes.length;) {
      const start = cursor.at;
      if (!visitWrites(cursor, visit)) throw malformed(file);
      yield cursor.at - start;
    }
  }
}

/** Takes one step through a batch. Returns false if it is malformed. */
function visitWrites(cursor: Cursor, visit: Visit): boolean {
  const { view } = cursor;
  const record = recordOf(view, view);
  const end = Math.min(view.byteLength, cursor.at + stepBytes);
  while (cursor.at < end) {
    const type = cursor.takeVarint();
    const keyBytes = cursor.takeVarint();
    record.keyStart = cursor.at;
    record.keyEnd = cursor.at += keyBytes;
    const valueBytes = type === PUT ? cursor.takeVarint() : 0;
    record.valueStart = cursor.at;
    record.valueEnd = cursor.at += valueBytes;
    if (!(type <= PUT && keyBytes <= keyBytesMax && cursor.at <= view.byteLength)) return false;
    if (type === PUT) visit(record);
  }
  return true;
}

function recordOf(key: DataView, value: DataView): StoredRecord {
  return { key, keyStart: 0, keyEnd: 0, value, valueStart: 0, valueEnd: 0 };
}

function malformed({ path }: ReadableFile): CorruptionError {
  return new CorruptionError(`${path} has a record that is malformed or out of order`);
}
