/** Finds the records of one database, by the column `owner` of kinds.ts. */
import { findBlobRecord, idOfBlobKey, idOfTimerKey } from '../blobs/blob-record.ts';
import { decodeToken } from './catalog-record.ts';
import type { DatabaseAddress } from './slots.ts';
import type { FindRecord } from '../effects.ts';
import { decodeExpiryKey } from '../expiry/expiry-key.ts';
import { textOfWord, wordAt, type KeyText } from '../model/keyspace.ts';
import { decodeTimerKey } from '../queue/queue-timers.ts';
import { decodeSession } from '../model/session-record.ts';
import { kindOf, type ByKind, type RecordKind } from '../records/kinds.ts';

type BelongsTo = (address: DatabaseAddress, key: KeyText, find: FindRecord) => boolean;

const hasBlob: BelongsTo = ({ slot }, key, find) =>
  findBlobRecord(idOfBlobKey(key), find)?.slot === slot;

const byContent: ByKind<'owner', 'content', BelongsTo> = {
  blob: hasBlob,
  blobChunk: hasBlob,
  blobTimer: ({ slot }, key, find) => findBlobRecord(idOfTimerKey(key), find)?.slot === slot,
  expiry: (address, key, find) => belongsTo(address, decodeExpiryKey(key).dataKey, find),
  queueTimer: (address, key, find) => belongsTo(address, decodeTimerKey(key).key, find),
  session({ database }, key, find) {
    const record = find(key);
    return record !== undefined && decodeSession(record).database === database;
  },
  token({ database }, key, find) {
    const record = find(key);
    return record !== undefined && decodeToken(key, record).database === database;
  },
};

/** The keys of blobs, sessions and tokens name no database, so `find` must return their records. */
export function belongsTo(address: DatabaseAddress, key: KeyText, find: FindRecord): boolean {
  const kind = kindOf(key);
  if (kind === undefined || kind.owner === 'none') return false;
  if (kind.owner === 'content') return byContent[kind.name](address, key, find);
  const { length } = kind.prefix;
  return key.length >= length + 4 && wordAt(key, length) === wordOf(address, kind.owner);
}

/** Returns the longest prefix of all the database's records of that kind. It may cover other databases too. */
export function prefixIn(address: DatabaseAddress, { prefix, owner }: RecordKind): KeyText {
  return owner === 'content' || owner === 'none'
    ? prefix
    : prefix + textOfWord(wordOf(address, owner));
}

function wordOf(address: DatabaseAddress, owner: 'slot' | 'space' | 'number'): number {
  return owner === 'number' ? address.database : address[owner];
}
