/** Derives index keys outside a node, for an export. It does not load the storage engine. */
import { selectionOf, type IndexDefinition, type Value } from '../../../api/model/index.ts';
import {
  bytesOfText,
  firstSlot,
  textOfBytes,
  userDataPrefix,
  userDataPrefixBytes,
} from '../model/keyspace.ts';
import { withSpans } from './index-record.ts';
import { covers, partsOf, pointerKey } from './pointers.ts';

/** Returns an entry's encoded keys in the index, or why it cannot be in it. */
export type IndexKeysOf = (key: Uint8Array, value: Value) => readonly Uint8Array[] | string;

export function indexKeysOf(definition: IndexDefinition): IndexKeysOf {
  const { name, prefix, fields, unique, readsBuffers } = definition;
  const unstored = { slot: firstSlot, id: 0, createdAt: 0, scanned: 0, isDropped: false, next: '' };
  const index = withSpans({
    name,
    prefix,
    fields,
    unique,
    readsBuffers,
    ...selectionOf(definition),
    state: 'ready',
    ...unstored,
  });
  const start = index.names.start.slice(userDataPrefixBytes);
  return (key, value) => {
    const dataKey = userDataPrefix(firstSlot) + textOfBytes(key);
    const [parts = []] = covers(index, dataKey) ? partsOf([index], dataKey, value) : [];
    if (typeof parts === 'string') return parts;
    return parts.map((part) =>
      bytesOfText(start + pointerKey(index, dataKey, part).slice(index.pointers.start.length)),
    );
  };
}
