/**
 * The layout of storage keys: one byte for the key space, then, for per-database data, the database's slot (4 bytes,
 * big-endian). docs/internals/formats.md has the table.
 *
 * Keys are latin1 strings, one character per byte: they compare like the bytes and can be `Map` keys.
 */
import { isCount } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { CorruptionError } from '../../errors.ts';

/** The first byte of a storage key. A letter is never reassigned. */
const prefix = {
  blobs: 'b',
  userData: 'd',
  expiry: 'e',
  idempotency: 'i',
  indexes: 'n',
  pointers: 'p',
  queue: 'q',
  tombstones: 'r',
  queueTimers: 't',
  changeLog: 'w',
  sessions: 's',
  meta: 'm',
  journal: 'j',
  local: 'l',
} as const;

/** A storage key as latin1 text. */
export type KeyText = string;

/** Returns the prefix of all user keys in `database`. */
export function userDataPrefix(database: number): KeyText {
  if (database === 0) return defaultDatabasePrefix;
  invariant(
    Number.isInteger(database) && database > 0 && database <= 0xff_ff_ff_ff,
    () => `not a database id: ${database}`,
  );
  return prefix.userData + textOfWord(database);
}

/** Returns the prefix of all queue keys in `database`; see queue/queue-keys.ts. */
export function queuesPrefix(database: number): KeyText {
  invariant(database >>> 0 === database, () => `not a database id: ${database}`);
  return prefix.queue + textOfWord(database);
}

export function isQueuesKey(key: KeyText): boolean {
  return key.startsWith(prefix.queue);
}

export const queuesPrefixBytes = 5;

/** See queue/queue-timers.ts. */
export const queueTimersPrefix = prefix.queueTimers;

/** Returns the queue key for the tail of a timer key: the database number and what follows it. */
export function queueKeyOfTimer(rest: string): KeyText {
  return prefix.queue + rest;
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

const defaultDatabasePrefix = `${prefix.userData}\0\0\0\0`;

export const userDataPrefixBytes = 5;

/** The checkpoint mark. */
export const metaAppliedKey = `${prefix.meta}applied`;

/** The number of records with a deadline; absent if 0. */
export const metaExpiringKey = `${prefix.meta}expiring`;

/** The number of remembered idempotency keys; absent if 0. */
export const metaIdempotencyKey = `${prefix.meta}idempotency`;

/** See session/idempotency.ts. */
export const idempotencyPrefix = prefix.idempotency;

/** The number of uploaded blobs; absent if 0. */
export const metaBlobsKey = `${prefix.meta}blobs`;

/** The setting and progress of continuous backup; absent while it is off. */
export const metaBackupKey = `${prefix.meta}backup`;

/** See blobs/blob-record.ts. */
export const blobsPrefix = prefix.blobs;

/** The number of indexes ever created; absent if 0. */
export const metaIndexesKey = `${prefix.meta}indexes`;

/** See indexes/index-record.ts. */
export const indexesPrefix = prefix.indexes;
export const pointersPrefix = prefix.pointers;

/** See ranges/tombstone.ts. */
export const tombstonesPrefix = prefix.tombstones;

/** The cluster version in decimal; absent for version 1. */
export const metaVersionKey = `${prefix.meta}version`;

/** The number of databases ever created. */
export const metaCatalogKey = `${prefix.meta}catalog`;

/** Followed by the database number. */
export const databasesPrefix = `${prefix.meta}d`;

/** Followed by the database number; see usage/account.ts. */
export const usagePrefix = `${prefix.meta}u`;

/** Followed by the 8-byte token id. */
export const tokensPrefix = `${prefix.meta}t`;

/** See groups/directory.ts. The three prefixes are followed by the number of a group or database. */
export const metaIdentityKey = `${prefix.meta}self`;
export const groupsPrefix = `${prefix.meta}g`;
export const residencesPrefix = `${prefix.meta}p`;
export const holdingsPrefix = `${prefix.meta}h`;

/** See groups/group-ids.ts. */
export const metaIdsKey = `${prefix.meta}next`;

export function databaseKey(database: number): KeyText {
  return databasesPrefix + textOfWord(database);
}

/** Followed by the database number; see catalog/slots.ts. */
export const slotsPrefix = `${prefix.meta}slot`;

export function slotKey(database: number): KeyText {
  return slotsPrefix + textOfWord(database);
}

/** `id` is 16 hex digits. */
export function tokenKey(id: string): KeyText {
  return tokensPrefix + Buffer.from(id, 'hex').toString('latin1');
}

/** Returns the key that bars `id` from reuse; see catalog/catalog.ts. */
export function retiredTokenKey(id: string): KeyText {
  return `${prefix.meta}r${Buffer.from(id, 'hex').toString('latin1')}`;
}

export function idOfTokenKey(key: KeyText): string {
  return Buffer.from(key.slice(tokensPrefix.length), 'latin1').toString('hex');
}

/** Returns the prefixes of the database's keys, in key order. Its expiry index keys and blobs go with their records. */
export function databasePrefixes(database: number): readonly KeyText[] {
  const { userData, queue } = prefix;
  return [userData, queue].map((first) => first + textOfWord(database));
}

export function isUserDataKey(key: KeyText): boolean {
  return key[0] === prefix.userData;
}

/** The apply journal. Followed by a checkpoint's first log index. */
export const journalPrefix = prefix.journal;
export const journalEnd = String.fromCharCode(prefix.journal.charCodeAt(0) + 1);

/** The markers below. */
export const localPrefix = prefix.local;

/** The snapshot that is staged or was installed last; see snapshot/snapshot-marker.ts. */
export const snapshotMarkerKey = `${prefix.local}snapshot`;

/** Present if the state has diverged from the quorum's; see fence-marker.ts. */
export const fenceMarkerKey = `${prefix.local}fence`;

/** The next key to migrate to format 5; absent once the migration is complete. */
export const migrationMarkerKey = `${prefix.local}migration`;

/** Shows that lookups in a format 4 state can be trusted; see lookup-marker.ts. */
export const lookupMarkerKey = `${prefix.local}lookups`;

/** The change log is local and sorts last, so a scan of everything else can stop here. */
export const changeLogPrefix = prefix.changeLog;

/** The range of indexes that the change log covers. */
export const changeWindowKey = `${prefix.changeLog}b`;

/** Chunk metadata. Followed by the chunk's first log index. */
export const changeChunksPrefix = `${prefix.changeLog}p`;

/** The aliases of the change log's large values. They sort last, and their checksums cover the values' own keys. */
export const changeValuesPrefix = `${prefix.changeLog}v`;

/** `ordinal` counts the large user values of the entry at `index`. */
export function changeValueKey(index: number, ordinal: number): KeyText {
  return changeValuesPrefix + textOfIndex(index) + textOfWord(ordinal);
}

/** Keys of the legacy change log layout, which kept the texts in the engine. */
export const legacyChangeKeys = {
  window: `${prefix.changeLog}a`,
  chunks: `${prefix.changeLog}i`,
  texts: `${prefix.changeLog}t`,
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

/**
 * Returns true for keys that are identical on all nodes and sent in snapshots. The checkpoint mark travels in the
 * snapshot header; the journal, markers and change log are local.
 */
export function isReplicatedKey(key: KeyText): boolean {
  const first = key.charAt(0);
  if (first === prefix.journal || first === prefix.local) return false;
  return first !== prefix.changeLog && key !== metaAppliedKey;
}

/** Followed by the session id. */
export const sessionsPrefix = prefix.sessions;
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
export const expiryPrefix = prefix.expiry;
export const expiryEnd = String.fromCharCode(prefix.expiry.charCodeAt(0) + 1);

/** `rest` is the database number and the user key. */
export function userDataKey(rest: string): KeyText {
  return prefix.userData + rest;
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
