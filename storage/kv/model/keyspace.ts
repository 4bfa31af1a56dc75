/**
 * The layout of storage keys: the prefix of the record's kind (records/kinds.ts), then, for most data of a database,
 * its slot (4 bytes, big-endian). docs/internals/formats.md has the stored forms.
 *
 * Keys are latin1 strings, one character per byte: they compare like the bytes and can be `Map` keys.
 */
import { asSlot, isCount, type DatabaseNumber, type Slot } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { CorruptionError } from '../../errors.ts';
import { kindOf, prefixOf } from '../records/kinds.ts';

const entryPrefix = prefixOf('entry');
const queuePrefix = prefixOf('queue');

/** A storage key as latin1 text. */
export type KeyText = string;

/** The first slot of the default database. The records of a load also carry it, until they are placed. */
export const firstSlot = asSlot(0);
/** No database ever has it. */
export const lastSlot = asSlot(0xff_ff_ff_ff);

/** Returns the prefix of all user keys in `slot`. */
export const userDataPrefix: (slot: Slot) => KeyText = entriesPrefix;

/** Returns the prefix of a database's keys in `Touches` and footprints, which is no prefix of stored keys. */
export const touchedPrefix: (database: DatabaseNumber) => KeyText = entriesPrefix;

function entriesPrefix(word: number): KeyText {
  if (word === 0) return defaultDatabasePrefix;
  invariant(word >>> 0 === word, () => `not a database id: ${word}`);
  return entryPrefix + textOfWord(word);
}

/** Returns the prefix of all queue keys in `slot`; see queue/queue-keys.ts. */
export function queuesPrefix(slot: Slot): KeyText {
  invariant(slot >>> 0 === slot, () => `not a database id: ${slot}`);
  return queuePrefix + textOfWord(slot);
}

/** Reads the slot in a storage key. */
export function slotAt(key: KeyText, at: number): Slot {
  return asSlot(wordAt(key, at));
}

/** For the end of a range of keys. */
export function slotAfter(slot: Slot): Slot {
  return asSlot(slot + 1);
}

export function isQueuesKey(key: KeyText): boolean {
  return key.startsWith(queuePrefix);
}

export const queuesPrefixBytes = 5;

/** See queue/queue-timers.ts. */
export const queueTimersPrefix = prefixOf('queueTimer');

/** Returns the queue key for the tail of a timer key: the slot and what follows it. */
export function queueKeyOfTimer(rest: string): KeyText {
  return queuePrefix + rest;
}

/** Encodes the low 32 bits as 4 big-endian bytes. */
export function textOfWord(word: number): string {
  return String.fromCharCode(word >>> 24, (word >>> 16) & 0xff, (word >>> 8) & 0xff, word & 0xff);
}

/** The inverse of `textOfWord`. */
export function wordAt(text: string, at: number): number {
  const high = (text.charCodeAt(at) << 8) | text.charCodeAt(at + 1);
  return high * 0x1_0000 + ((text.charCodeAt(at + 2) << 8) | text.charCodeAt(at + 3));
}

const defaultDatabasePrefix = `${entryPrefix}\0\0\0\0`;

export const userDataPrefixBytes = 5;

/** The checkpoint mark. */
export const metaAppliedKey = prefixOf('checkpointMark');

/** The number of records with a deadline; absent if 0. */
export const metaExpiringKey = prefixOf('expiringCount');

/** The number of remembered idempotency keys; absent if 0. */
export const metaIdempotencyKey = prefixOf('idempotencyCount');

/** See session/idempotency.ts. */
export const idempotencyPrefix = prefixOf('idempotency');

/** The number of uploaded blobs; absent if 0. */
export const metaBlobsKey = prefixOf('blobCount');

/** The setting and progress of continuous backup; absent while it is off. */
export const metaBackupKey = prefixOf('backup');
export const metaStoppedBackupKey = `${metaBackupKey}stopped`;
export const metaRestoredBackupKey = `${metaBackupKey}restored`;

/** The number of indexes ever created; absent if 0. */
export const metaIndexesKey = prefixOf('newestIndex');

/** See indexes/index-record.ts. */
export const indexesPrefix = prefixOf('index');
export const pointersPrefix = prefixOf('pointer');

/** See ranges/tombstone.ts. */
export const tombstonesPrefix = prefixOf('tombstone');

/** The cluster version in decimal; absent for version 1. */
export const metaVersionKey = prefixOf('clusterVersion');

/** The number of databases ever created. */
export const metaCatalogKey = prefixOf('newestDatabase');

/** Followed by the database number. */
export const databasesPrefix = prefixOf('database');

/** Followed by the database number; see usage/account.ts. */
export const usagePrefix = prefixOf('usage');

/** Followed by the 8-byte token id. */
export const tokensPrefix = prefixOf('token');

/** Followed by the database number; see catalog/key-ring.ts. */
export const keyRingsPrefix = prefixOf('keyRing');

/** See directory/directory.ts. The three prefixes are followed by the number of a group or database. */
export const metaIdentityKey = prefixOf('identity');
export const groupsPrefix = prefixOf('group');
export const locationsPrefix = prefixOf('location');
export const ownershipsPrefix = prefixOf('ownership');

/** See groups/group-ids.ts. */
export const metaIdsKey = prefixOf('idCount');
export const metaJumpsKey = prefixOf('jumps');

export function databaseKey(database: DatabaseNumber): KeyText {
  return databasesPrefix + textOfWord(database);
}

/** Followed by the database number; see catalog/slots.ts. */
export const slotsPrefix = prefixOf('slot');

export function slotKey(database: DatabaseNumber): KeyText {
  return slotsPrefix + textOfWord(database);
}

/** `id` is 16 hex digits. */
export function tokenKey(id: string): KeyText {
  return tokensPrefix + Buffer.from(id, 'hex').toString('latin1');
}

/** Its record is the id of the database that an administrator dropped (Z-15). */
export function dropOrderKey(database: DatabaseNumber): KeyText {
  return prefixOf('dropOrder') + textOfWord(database);
}

/** Returns the key that bars `id` from reuse; see catalog/catalog.ts. */
export function retiredTokenKey(id: string): KeyText {
  return prefixOf('retiredToken') + Buffer.from(id, 'hex').toString('latin1');
}

export function idOfTokenKey(key: KeyText): string {
  return Buffer.from(key.slice(tokensPrefix.length), 'latin1').toString('hex');
}

export function isUserDataKey(key: KeyText): boolean {
  return key[0] === entryPrefix;
}

/** The apply journal. Followed by a checkpoint's first log index. */
export const journalPrefix = prefixOf('journal');
export const journalEnd = String.fromCharCode(journalPrefix.charCodeAt(0) + 1);

/** The markers below. */
export const localPrefix = prefixOf('marker');

/** The snapshot that is staged or was installed last; see snapshot/snapshot-marker.ts. */
export const snapshotMarkerKey = `${localPrefix}snapshot`;

/** Present if the state has diverged from the quorum's; see mismatch-marker.ts. */
export const mismatchMarkerKey = `${localPrefix}fence`;

/** The next key to migrate to format 5; absent once the migration is complete. */
export const migrationMarkerKey = `${localPrefix}migration`;

/** Shows that lookups in a format 4 state can be trusted; see migrations/lookup-marker.ts. */
export const lookupMarkerKey = `${localPrefix}lookups`;

/** The change log is local and sorts last, so a scan of everything else can stop here. */
export const changeLogPrefix = prefixOf('changeLog');

/** The range of indexes that the change log covers. */
export const changeWindowKey = `${changeLogPrefix}b`;

/** Chunk metadata. Followed by the chunk's first log index. */
export const changeChunksPrefix = `${changeLogPrefix}p`;

/** The aliases of the change log's large values. They sort last, and their checksums cover the values' own keys. */
export const changeValuesPrefix = `${changeLogPrefix}v`;

/** `ordinal` counts the large user values of the entry at `index`. */
export function changeValueKey(index: number, ordinal: number): KeyText {
  return changeValuesPrefix + textOfIndex(index) + textOfWord(ordinal);
}

/** Keys of the legacy change log layout, which kept the texts in the engine. */
export const legacyChangeKeys = {
  window: `${changeLogPrefix}a`,
  chunks: `${changeLogPrefix}i`,
  texts: `${changeLogPrefix}t`,
} as const;

export function changeChunkKey(first: number): KeyText {
  return changeChunksPrefix + textOfIndex(first);
}

/** Encodes 8 big-endian bytes. */
export function textOfIndex(index: number): string {
  return textOfWord(Math.floor(index / 0x1_0000_0000)) + textOfWord(index);
}

/** Above every storage key. */
export const keysEnd = '\x7f';

/** Returns true for keys that are identical on all nodes and sent in snapshots. */
export function isReplicatedKey(key: KeyText): boolean {
  return kindOf(key)?.scope !== 'node';
}

/** Followed by the session id. */
export const sessionsPrefix = prefixOf('session');
export function sessionKey(id: number): KeyText {
  return sessionsPrefix + textOfIndex(id);
}

/** Throws `CorruptionError` if the key is malformed. */
export function idOfSessionKey(key: KeyText): number {
  const bytes = asBuffer(bytesOfText(key.slice(sessionsPrefix.length)));
  const id = bytes.length === 8 ? Number(bytes.readBigUInt64BE()) : -1;
  if (!isCount(id)) throw new CorruptionError('the key of a stored session is malformed');
  return id;
}

/** See expiry/expiry-key.ts. */
export const expiryPrefix = prefixOf('expiry');
export const expiryEnd = String.fromCharCode(expiryPrefix.charCodeAt(0) + 1);

/** `rest` is the slot and the user key. */
export function userDataKey(rest: string): KeyText {
  return entryPrefix + rest;
}

export function textOfBytes(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('latin1');
}

/** The caller owns the returned bytes. */
export function bytesOfText(text: string): Uint8Array {
  return Buffer.from(text, 'latin1');
}

/** Returns a `Buffer` over the same memory. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
