/**
 * Visits the puts in a table or log of LevelDB that a peer sent, without allocating for each. The generators yield the
 * bytes read after each step, and throw `CorruptionError`.
 */
import { BatchCursor } from '../../../engine/leveldb/batch-cursor.ts';
import { BlockCursor } from '../../../engine/leveldb/block-cursor.ts';
import { PUT } from '../../../engine/leveldb/encoding.ts';
import { readLevelLog } from '../../../engine/leveldb/level-log.ts';
import { stepBytes, TableReader, type ReadableFile } from '../../../engine/leveldb/table-reader.ts';
import { CorruptionError } from '../../../errors.ts';

/** Valid only during the visit. */
export type StoredRecord = BlockCursor | BatchCursor;

type Visit = (record: StoredRecord) => void;

/** Above any real key, and within what a lookup accepts. */
const keyBytesMax = 8000;

export function* visitTable(file: ReadableFile, size: number, visit: Visit): Generator<number> {
  const cursor = new BlockCursor(keyBytesMax);
  try {
    yield* new TableReader(file, size, stepBytes).run((block) => {
      if (!visitBlock(cursor.open(block), visit)) throw malformed(file);
    });
  } catch (error) {
    throw error instanceof RangeError ? malformed(file) : error;
  }
  yield 0;
}

/** Returns false if the block is malformed, or a key is out of order. */
function visitBlock(cursor: BlockCursor, visit: Visit): boolean {
  while (cursor.next()) {
    if (cursor.isDescending || cursor.type > PUT) return false;
    if (cursor.type === PUT) visit(cursor);
    else if (cursor.valueEnd > cursor.valueStart) return false;
  }
  return cursor.isAtEnd;
}

export function* visitLog(file: ReadableFile, visit: Visit): Generator<number> {
  for (const item of readLevelLog(file)) {
    if (item.kind === 'broken') throw malformed(file);
    const cursor = new BatchCursor(item.bytes, keyBytesMax);
    for (let start = cursor.valueEnd; !cursor.isAtEnd; start = cursor.valueEnd) {
      for (const end = Math.min(item.bytes.length, start + stepBytes); cursor.valueEnd < end;) {
        if (!cursor.next()) throw malformed(file);
        if (cursor.type === PUT) visit(cursor);
      }
      yield cursor.valueEnd - start;
    }
  }
}

function malformed({ path }: ReadableFile): CorruptionError {
  return new CorruptionError(`${path} has a record that is malformed or out of order`);
}
