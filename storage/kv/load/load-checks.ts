/** Checks a load step before it enters the log. Apply and every later read trust what it stores. */
import { isCount } from '../../../base/brand.ts';
import { compareBytes } from '../../../base/byte-arrays.ts';
import {
  indexesMax,
  uploadedBlob,
  type LoadAction,
  type LoadedBlob,
} from '../../../api/model/index.ts';
import { firstSlot, queuesPrefix, userDataPrefix, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { kindOf, type ByKind } from '../records/kinds.ts';
import { decodeChunk } from '../snapshot/snapshot-format.ts';
import { isKey, isName, numberMax } from '../validation/bounds.ts';
import { isValidRecord } from '../validation/record-checks.ts';
import { isFloor } from './load-floor.ts';
import { isDefinition } from './load-indexes.ts';
import { isValidResult } from './load-results.ts';

/** Limits of one step, so that it never delays the entries after it. */
export const loadRecordsMax = 1000;
const chunkBytesMax = 1024 * 1024;

/** Records travel as those of database 0. */
const isValid: ByKind<'load', 'first' | 'records', (key: KeyText, record: RecordText) => boolean> =
  {
    entry: (key, record) => key.startsWith(userDataPrefix(firstSlot)) && isValidRecord(key, record),
    slot: (key, record) =>
      isFloor([key, record]) && /^\d{1,16}$/.test(record) && Number(record) < numberMax,
    idempotency: isValidResult,
    index: isValidRecord,
    queue: (key, record) => key.startsWith(queuesPrefix(firstSlot)) && isValidRecord(key, record),
  };

/** Returns what is wrong with the step's content, if anything. */
export function findLoadProblem(action: LoadAction): string | undefined {
  if (action.kind === 'begin' && !isName(action.name)) return 'the name is invalid';
  if (action.kind === 'blobChunk') {
    const { key, number, data, expiresAt } = action;
    if (!isKey(key) || !isCount(expiresAt)) return 'the key or the deadline of a blob is invalid';
    const fits = number < uploadedBlob.chunksMax && data.length <= uploadedBlob.chunkBytesMax;
    return fits ? undefined : 'a blob or its chunk is too large';
  }
  if (action.kind === 'blobs') return findBlobsProblem(action.blobs);
  if (action.kind !== 'records') return undefined;
  if (action.chunk.length > chunkBytesMax) return `a step has at most ${chunkBytesMax} bytes`;
  const decoded = decodeChunk(action.chunk);
  if (typeof decoded === 'string' || decoded.kind !== 'records') return 'the records are malformed';
  const { records } = decoded;
  if (records.length > loadRecordsMax) return `a step has at most ${loadRecordsMax} records`;
  const hasLater = records.some(([key]) => kindOf(key)?.load !== 'first');
  if (hasLater && records.some(isFloor))
    return 'a step with a floor has no entries or queue records';
  const indexCount = records.filter(isDefinition).length;
  if (indexCount > (hasLater ? 0 : indexesMax))
    return `a step with indexes has at most ${indexesMax}, and no other records`;
  const position = records.findIndex(([key, record]) => !isRecord(key, record));
  return position === -1
    ? undefined
    : `record ${position} is no valid entry, index or queue record`;
}

function findBlobsProblem(blobs: readonly LoadedBlob[]): string | undefined {
  let [records, bytes] = [0, 0];
  let previous: Uint8Array = new Uint8Array();
  for (const { key, chunks } of blobs) {
    if (!isKey(key) || compareBytes(previous, key) >= 0)
      return 'the keys of the blobs must be valid, and ascend';
    if (chunks.some(({ length }) => length === 0 || length > uploadedBlob.chunkBytesMax))
      return 'a chunk of a blob is empty or too large';
    previous = key;
    records += 1 + chunks.length;
    bytes += key.length + bytesOfChunks(chunks);
  }
  return records > loadRecordsMax || bytes > chunkBytesMax
    ? `a step has at most ${loadRecordsMax} blobs and chunks in ${chunkBytesMax} bytes`
    : undefined;
}

export function bytesOfChunks(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, { length }) => sum + length, 0);
}

function isRecord(key: KeyText, record: RecordText): boolean {
  const kind = kindOf(key);
  if (kind?.load !== 'first' && kind?.load !== 'records') return false;
  return isValid[kind.name](key, record);
}
