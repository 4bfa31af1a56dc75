/**
 * Uploaded blobs in key space `b`. Values are decimal numbers, except for a chunk's bytes.
 *
 *     bb  id                  state database bytes chunkCount chunkEnd removeAt
 *     bc  id, chunk number    the chunk
 *     bo  database, user key  the id of the blob that the key owns
 *     bt  removeAt, id        empty: a timer, for every blob that no key owns
 */
import { CorruptionError } from '../../errors.ts';
import type { FindRecord } from '../effects.ts';
import { type KeyText, wordAt } from '../model/keyspace.ts';
import { asBuffer, bytesOfText, textOfIndex, textOfWord } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { Span } from '../read/range-scan.ts';
import { prefixOf } from '../records/kinds.ts';

const blobPrefix = prefixOf('blob');
const chunkPrefix = prefixOf('blobChunk');
const ownerPrefix = prefixOf('blobOwner');
const timerPrefix = prefixOf('blobTimer');

const states = ['uploading', 'owned', 'released'] as const;

export type BlobRecord = {
  readonly id: number;
  readonly state: (typeof states)[number];
  readonly database: number;
  readonly bytes: number;
  readonly chunkCount: number;
  /** One more than the highest chunk number. Equals `chunkCount` if none is missing. */
  readonly chunkEnd: number;
  /** In log time; 0 while a key owns the blob. */
  readonly removeAt: number;
};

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

export function ownerKey(dataKey: KeyText): KeyText {
  return `${ownerPrefix}${dataKey.slice(1)}`;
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
  database,
  bytes,
  chunkCount,
  chunkEnd,
  removeAt,
}: BlobRecord): RecordText {
  return [states.indexOf(state), database, bytes, chunkCount, chunkEnd, removeAt].join(' ');
}

/** Throws `CorruptionError` if the record is malformed. */
export function findBlobRecord(id: number, find: FindRecord): BlobRecord | undefined {
  const record = find(blobKey(id));
  if (record === undefined) return undefined;
  const [number = -1, database = 0, bytes = 0, chunkCount = 0, chunkEnd = 0, removeAt = 0] = record
    .split(' ')
    .map(Number);
  const state = states[number];
  if (state === undefined || !/^\d(?: \d{1,16}){5}$/.test(record)) {
    throw new CorruptionError('a stored blob is malformed');
  }
  return { id, state, database, bytes, chunkCount, chunkEnd, removeAt };
}

/** Returns the id of the blob that the record under `dataKey` owns, even if that record is expired or hidden. */
export function findOwnedBlob(dataKey: KeyText, find: FindRecord): number | undefined {
  const record = find(ownerKey(dataKey));
  return record === undefined ? undefined : Number(record);
}
