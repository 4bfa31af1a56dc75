/**
 * Uploaded blobs in key space `b`. Values are decimal numbers, except for a chunk's bytes.
 *
 *     bb  id                  state slot bytes chunkCount chunkEnd removeAt
 *     bc  id, chunk number    the chunk
 *     bo  slot, user key      the id of the blob that the key owns
 *     bt  removeAt, id        empty: a timer, for every blob that no key owns
 *
 * An id is unique only within its database. If a move brings a blob to a group where another database uses its id, the
 * keys `bb`, `bc` and `bt` have an alias in place of the id. The `bo` record and an uploading client keep the id.
 */
import { asSlot, type Slot } from '../../../base/brand.ts';
import { CorruptionError } from '../../errors.ts';
import type { FindRecord } from '../effects.ts';
import { type KeyText, wordAt } from '../model/keyspace.ts';
import { asBuffer, bytesOfText, textOfIndex, textOfWord } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { Span } from '../scan/range-scan.ts';
import { prefixOf } from '../records/kinds.ts';

const blobPrefix = prefixOf('blob');
const chunkPrefix = prefixOf('blobChunk');
const entryPrefix = prefixOf('entry');
export const ownerPrefix = prefixOf('blobOwner');
const timerPrefix = prefixOf('blobTimer');

const states = ['uploading', 'owned', 'released'] as const;

/** Ids are below this, and aliases from here on. Both constants are part of the stored format (N-6). */
const aliasesStart = 2 ** 52;
/** 2^52 divided by the golden ratio, which keeps the aliases of any two slots far apart. */
const aliasStride = 0x9_e377_9b97_f4a7n;

export type BlobRecord = {
  /** As in its keys, so it may be an alias. */
  readonly id: number;
  readonly state: (typeof states)[number];
  readonly slot: Slot;
  readonly bytes: number;
  readonly chunkCount: number;
  /** One more than the highest chunk number. Equals `chunkCount` if none is missing. */
  readonly chunkEnd: number;
  /** In log time. While a key owns the blob, 0 or `withKey`. */
  readonly removeAt: number;
};

/**
 * The `removeAt` of a blob without a grace period, which every node reads whole from one state. A blob from before
 * `featureVersions.smallBlobs` never has this mark, because a reader may hold a cursor from an older node.
 */
export const withKey = 1;

export function goesWithKey({ state, removeAt }: BlobRecord): boolean {
  return state === 'owned' && removeAt === withKey;
}

export function blobKey(id: number): KeyText {
  return `${blobPrefix}${textOfIndex(id)}`;
}

export function chunkKey(id: number, chunk: number): KeyText {
  return `${chunkPrefix}${textOfIndex(id)}${textOfWord(chunk)}`;
}

export function isBlobRecordKey(key: KeyText): boolean {
  return key.startsWith(blobPrefix);
}

export function isChunkKey(key: KeyText): boolean {
  return key.startsWith(chunkPrefix);
}

/** For the key of a blob or of a chunk. */
export function idOfBlobKey(key: KeyText): number {
  return wordAt(key, 2) * 0x1_0000_0000 + wordAt(key, 6);
}

/** No two ids of one slot have the same alias. An alias is its own alias. */
export function aliasOf(slot: Slot, id: number): number {
  if (id >= aliasesStart) return id;
  return aliasesStart + Number((BigInt(id) + BigInt(slot) * aliasStride) % BigInt(aliasesStart));
}

/** Returns the alias that the same blob has in a slot that is `distance` higher. An id stays as it is. */
export function shiftAlias(id: number, distance: number): number {
  if (id < aliasesStart) return id;
  return aliasesStart + Number(BigInt.asUintN(52, BigInt(id) + BigInt(distance) * aliasStride));
}

export function isAliasKey(key: KeyText): boolean {
  return isBlobRecordKey(key) && idOfBlobKey(key) >= aliasesStart;
}

/** For the key of a blob or of a chunk. */
export function withBlobId(key: KeyText, id: number): KeyText {
  return key.slice(0, 2) + textOfIndex(id) + key.slice(10);
}

export function ownerKey(dataKey: KeyText): KeyText {
  return `${ownerPrefix}${dataKey.slice(1)}`;
}

/** The inverse of `ownerKey`. Returns undefined for a key of another kind. */
export function dataKeyOfOwner(key: KeyText): KeyText | undefined {
  return key.startsWith(ownerPrefix) ? entryPrefix + key.slice(ownerPrefix.length) : undefined;
}

export function timerKey({ removeAt, id }: Pick<BlobRecord, 'removeAt' | 'id'>): KeyText {
  return `${timerPrefix}${textOfIndex(removeAt)}${textOfIndex(id)}`;
}

/** Returns the keys of the timers that are due at `now`. */
export function dueTimers(now: number): Span {
  return { start: timerKey({ removeAt: 0, id: 0 }), end: timerKey({ removeAt: now + 1, id: 0 }) };
}

export function idOfTimerKey(key: KeyText): number {
  return Number(asBuffer(bytesOfText(key.slice(-8))).readBigUInt64BE());
}

export function encodeBlob({
  state,
  slot,
  bytes,
  chunkCount,
  chunkEnd,
  removeAt,
}: BlobRecord): RecordText {
  return [states.indexOf(state), slot, bytes, chunkCount, chunkEnd, removeAt].join(' ');
}

/** Throws `CorruptionError` if the record is malformed. */
export function findBlobRecord(id: number, find: FindRecord): BlobRecord | undefined {
  const record = find(blobKey(id));
  if (record === undefined) return undefined;
  const [number = -1, slot = 0, bytes = 0, chunkCount = 0, chunkEnd = 0, removeAt = 0] = record
    .split(' ')
    .map(Number);
  const state = states[number];
  if (state === undefined || !/^\d(?: \d{1,16}){5}$/.test(record)) {
    throw new CorruptionError('a stored blob is malformed');
  }
  return { id, state, slot: asSlot(slot), bytes, chunkCount, chunkEnd, removeAt };
}

/** Returns the blob that has this id in the slot, and never that of another slot. */
export function findBlobIn(slot: Slot, id: number, find: FindRecord): BlobRecord | undefined {
  const blob = findBlobRecord(id, find);
  if (blob?.slot === slot) return blob;
  const aliased = findBlobRecord(aliasOf(slot, id), find);
  return aliased?.slot === slot ? aliased : undefined;
}

/** A collision before cluster version 4 may have left chunks without a blob. */
export function isBlobIdTaken(slot: Slot, id: number, find: FindRecord): boolean {
  const keys = [blobKey(id), blobKey(aliasOf(slot, id)), chunkKey(id, 0)];
  return keys.some((key) => find(key) !== undefined);
}

/** Returns the id of the blob that the record under `dataKey` owns, even if that record is expired or hidden. */
export function findOwnedBlob(dataKey: KeyText, find: FindRecord): number | undefined {
  const record = find(ownerKey(dataKey));
  return record === undefined ? undefined : Number(record);
}
