/**
 * The stored form of an index. Slot and id have 4 bytes each, and no id is reused.
 *
 *     "n" slot id                        the definition and its state: `IndexRecord` in base64url
 *     "p" slot id parts after the name   a pointer: the entry's encoded key
 *     "p" slot id ff entry's key         the field values of a large entry, so that its removal need not read it
 */
import { asSlot, type Slot } from '../../../base/brand.ts';
import { encodeKey, isSelective, selectionOf } from '../../../api/model/index.ts';
import type { IndexState, IndexStatus } from '../../../api/model/index.ts';
import { nameOf } from '../../../base/enum.ts';
import * as wire from '../../../protos/gen/storage.ts';
import { CorruptionError } from '../../errors.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  asBuffer,
  bytesOfText,
  indexesPrefix,
  pointersPrefix,
  textOfBytes,
  textOfWord,
  userDataPrefix,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { Span } from '../scan/range-scan.ts';

type IndexRecord = IndexStatus & {
  readonly slot: Slot;
  readonly id: number;
  /** The index in the creation's versionstamp. Every later write has maintained the index. */
  readonly createdAt: number;
  /** It exists only until its pointers are removed. */
  readonly isDropped: boolean;
  /** Where the leader goes on: a build passes the keys under the name, then the entries; a removal, the pointers. Empty if done. */
  readonly next: KeyText;
};

export type StoredIndex = IndexRecord & {
  /** The storage keys of the entries that it covers. */
  readonly entries: Span;
  /** The storage keys under its name. `start` is that of `[name]`. */
  readonly names: Span;
  /** `start` takes the place of `[name]` in the key of a pointer. */
  readonly pointers: Span;
};

const numberByState = { building: 1, ready: 2, failed: 3 } as const satisfies Record<
  IndexState,
  number
>;

/** No key part starts with ff, which after 00 continues a string. */
export function withSpans(index: IndexRecord): StoredIndex {
  const base = userDataPrefix(index.slot);
  const prefix = base + textOfBytes(index.prefix);
  const name = base + textOfBytes(encodeKey([index.name]));
  const pointers = pointersPrefix + textOfWord(index.slot) + textOfWord(index.id);
  return {
    ...index,
    entries: { start: `${prefix}\0`, end: `${prefix}\xff` },
    names: { start: name, end: `${name}\xff` },
    pointers: { start: pointers, end: `${pointers}\xff` },
  };
}

/** Returns true if writes keep its pointers up to date. */
export function isMaintained({ state, isDropped }: StoredIndex): boolean {
  return state !== 'failed' && !isDropped;
}

export function indexKey({ slot, id }: Pick<IndexRecord, 'slot' | 'id'>): KeyText {
  return indexesPrefix + textOfWord(slot) + textOfWord(id);
}

export function encodeIndex(index: IndexRecord): RecordText {
  const message = {
    ...index,
    state: numberByState[index.state],
    next: bytesOfText(index.next),
    ...(isSelective(index) && {
      prefix: undefined,
      [index.leadingParts === undefined ? 'selectedPrefix' : 'leadingPrefix']: index.prefix,
    }),
  };
  return asBuffer(wire.IndexRecord.encode(message).finish()).toString('base64url');
}

/** Throws `CorruptionError` if the key or the record is malformed. */
export function decodeIndex(key: KeyText, record: RecordText): StoredIndex {
  try {
    const {
      failure,
      readsBuffers,
      depth,
      leadingParts,
      where,
      selectedPrefix,
      leadingPrefix,
      ...message
    } = wire.IndexRecord.decode(Buffer.from(record, 'base64url'));
    const state = nameOf(numberByState, message.state);
    if (state === undefined) throw new RangeError('unknown state');
    const place = asBuffer(bytesOfText(key.slice(indexesPrefix.length)));
    return withSpans({
      ...message,
      ...(failure && { failure }),
      ...(readsBuffers && { readsBuffers }),
      ...selectionOf({ depth, leadingParts, where }),
      prefix: leadingPrefix ?? selectedPrefix ?? message.prefix,
      slot: asSlot(place.readUInt32BE(0)),
      id: place.readUInt32BE(4),
      state,
      next: textOfBytes(message.next),
    });
  } catch (cause) {
    throw new CorruptionError('a stored index is malformed', { cause });
  }
}
