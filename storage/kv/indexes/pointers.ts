/** The pointers that one entry has in an index. index-record.ts has their layout. */
import { readFields } from '../../../api/indexed-fields/index.ts';
import {
  countKeyParts,
  indexKeyBytesMax,
  lengthOfKeyParts,
  type Value,
} from '../../../api/model/index.ts';
import { inlineChunkSuffixes } from '../commit-draft.ts';
import type { KeyText } from '../model/keyspace.ts';
import { bytesOfText, userDataPrefixBytes } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { decodeRecord } from '../model/record.ts';
import { contains } from '../ranges/tombstone.ts';
import type { StoredIndex } from './index-record.ts';

/** The encoded field values of each index key of an entry, or why the entry cannot be in the index. */
export type Parts = readonly KeyText[] | string;

/** Looks only at the key: `partsOf` applies `where`. The chunks of an inline blob are parts of a value, so no index covers them. */
export function covers(index: StoredIndex, dataKey: KeyText): boolean {
  if (!contains(index.entries, dataKey)) return false;
  if (index.depth !== undefined && depthOf(index, dataKey) !== index.depth) return false;
  if (index.leadingParts !== undefined && (depthOf(index, dataKey) ?? 0) <= index.leadingParts)
    return false;
  return !inlineChunkSuffixes.some((suffix) => dataKey.endsWith(suffix));
}

/** Returns an item for each of the `indexes`, which must cover the key. */
export function partsOf(
  indexes: readonly StoredIndex[],
  dataKey: KeyText,
  value: Value,
): readonly Parts[] {
  const outcomes = readFields(value, indexes);
  return indexes.map((index, position) => {
    const outcome = outcomes[position];
    if (outcome?.kind !== 'parts') return outcome?.reason ?? [];
    const nameBytes = index.names.start.length - userDataPrefixBytes;
    const bytesMax = indexKeyBytesMax - nameBytes - ownPartsOf(index, dataKey).length;
    return outcome.parts.every((part) => part.length <= bytesMax)
      ? outcome.parts
      : `the index key is too large (max ${indexKeyBytesMax} bytes)`;
  });
}

export function pointerKey(index: StoredIndex, dataKey: KeyText, part: KeyText): KeyText {
  const own = ownPartsOf(index, dataKey);
  const { length } = leadOf(index, dataKey);
  return index.pointers.start + own.slice(0, length) + part + own.slice(length);
}

/** Returns the key parts that come before the fields. */
export function leadOf({ prefix, leadingParts }: StoredIndex, dataKey: KeyText): KeyText {
  if (leadingParts === undefined) return '';
  const rest = dataKey.slice(userDataPrefixBytes + prefix.length);
  return rest.slice(0, lengthOfKeyParts(bytesOfText(rest), leadingParts));
}

/** Returns the storage keys of a whole record's pointers, or why it can have none. */
export function pointerKeysOf(
  index: StoredIndex,
  dataKey: KeyText,
  record: RecordText,
): readonly KeyText[] | string {
  if (!covers(index, dataKey)) return [];
  const [parts = []] = partsOf([index], dataKey, decodeRecord(record).value);
  return typeof parts === 'string' ? parts : parts.map((part) => pointerKey(index, dataKey, part));
}

/**
 * Returns the pointers of the entry that is stored under `dataKey`. An entry that keeps its field values gets a new
 * versionstamp without a write to them.
 */
export function currentPointersOf(
  index: StoredIndex,
  dataKey: KeyText,
  state: { find(key: KeyText): RecordText | undefined },
): readonly KeyText[] {
  const record = covers(index, dataKey) ? state.find(dataKey) : undefined;
  const pointers = record === undefined ? [] : pointerKeysOf(index, dataKey, record);
  return typeof pointers === 'string' ? [] : pointers;
}

/** Returns the key of the pointer for a storage key under the index's name. */
export function pointerKeyOfName(index: StoredIndex, key: KeyText): KeyText {
  return index.pointers.start + key.slice(index.names.start.length);
}

/** Returns the storage key of the entry that a pointer's record names. */
export function targetOf(index: StoredIndex, pointer: RecordText): KeyText {
  return index.entries.start.slice(0, userDataPrefixBytes) + pointer;
}

/** Where the parts of a large entry are stored. */
export function partsKey(index: StoredIndex, dataKey: KeyText): KeyText {
  return index.pointers.end + dataKey.slice(userDataPrefixBytes);
}

/** Each part follows its length, as two digits to the base 128. */
export function encodeParts(parts: readonly KeyText[]): RecordText | undefined {
  if (parts.length === 0) return undefined;
  return parts
    .map((part) => String.fromCharCode(part.length >> 7, part.length & 0x7f) + part)
    .join('');
}

export function decodeParts(record: RecordText = ''): readonly KeyText[] {
  const parts: KeyText[] = [];
  for (let at = 0; at < record.length;) {
    const end = at + 2 + record.charCodeAt(at) * 128 + record.charCodeAt(at + 1);
    parts.push(record.slice(at + 2, end));
    at = end;
  }
  return parts;
}

function depthOf({ prefix }: StoredIndex, dataKey: KeyText): number | undefined {
  return countKeyParts(bytesOfText(dataKey.slice(userDataPrefixBytes + prefix.length)));
}

/** Returns the parts of the primary key that an index key has. */
function ownPartsOf(index: StoredIndex, dataKey: KeyText): KeyText {
  return index.unique
    ? leadOf(index, dataKey)
    : dataKey.slice(userDataPrefixBytes + index.prefix.length);
}
