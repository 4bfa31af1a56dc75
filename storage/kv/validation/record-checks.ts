/** Checks each record that a load, a move or a copy of the directory brings. Apply and every later read trust what is stored. */
import {
  indexKeyBytesMax,
  uploadedBlob,
  validateIndex,
  validateKey,
} from '../../../api/model/index.ts';
import { isCount } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/groups.ts';
import { CorruptionError } from '../../errors.ts';
import { findBlobRecord, idOfBlobKey } from '../blobs/blob-record.ts';
import { isUuid } from '../catalog/catalog-codec.ts';
import { decodeCounter, decodeDatabase, decodeToken } from '../catalog/catalog-record.ts';
import { decodeKeyRing } from '../catalog/key-ring.ts';
import { isMoved, type MovedKind } from '../groups/database-records.ts';
import { decodeMessage } from '../directory/group-records.ts';
import { isImportRecord } from '../import-records.ts';
import { decodeIndex } from '../indexes/index-record.ts';
import {
  bytesOfText,
  idOfSessionKey,
  slotAfter,
  slotAt,
  userDataPrefix,
  userDataPrefixBytes,
  wordAt,
  type KeyText,
} from '../model/keyspace.ts';
import { decodeRecord, type RecordText } from '../model/record.ts';
import { decodeTombstone } from '../ranges/tombstone.ts';
import { kindOf, type KindWith } from '../records/kinds.ts';
import { decodeResult } from '../results/result-record.ts';
import { decodeResponse, decodeSession } from '../model/session-record.ts';
import { hasSafeNumbers, isKey, isName, numberMax, valueBytesMax, wordMax } from './bounds.ts';
import { isQueueRecord } from './queue-checks.ts';

type Check = {
  /** The length of a key after its prefix. Without this, the key has at least a slot or a database's number. */
  readonly keyBytes?: number;
  /** May throw `CorruptionError`. */
  readonly isValid: (key: KeyText, record: RecordText) => boolean;
};

/** Far above the longest key, which is a pointer's. */
const storageKeyBytesMax = 16 * 1024;
/** The prefix, the slot and the index's id. */
const pointerPrefixBytes = 9;

const checks: Readonly<Record<(MovedKind | KindWith<'scope', 'cluster'>)['name'], Check>> = {
  blob: { keyBytes: 8, isValid: isBlob },
  blobChunk: { keyBytes: 12, isValid: (_, { length }) => length <= uploadedBlob.chunkBytesMax },
  blobOwner: { isValid: (_, record) => isCount(decodeCounter(record)) },
  entry: { isValid: isEntry },
  idempotency: { isValid: isStoredResult },
  importRecord: { isValid: isImportRecord },
  index: { keyBytes: 8, isValid: isIndex },
  pointer: { isValid: isPointer },
  queue: { isValid: isQueueRecord },
  session: { keyBytes: 8, isValid: isSession },
  tombstone: { isValid: isTombstone },

  database: {
    keyBytes: 4,
    isValid: (key, record) => numberIn(key) > 0 && isName(decodeDatabase(key, record).name),
  },
  dropOrder: { keyBytes: 4, isValid: (_, record) => isUuid(record) },
  group: {
    keyBytes: 4,
    isValid(key, record) {
      const group = decodeMessage(wire.Group, record);
      return group.number === numberIn(key) && hasSafeNumbers(group);
    },
  },
  keyRing: { keyBytes: 4, isValid: (key, record) => hasSafeNumbers(decodeKeyRing(key, record)) },
  location: {
    keyBytes: 4,
    isValid(key, record) {
      const location = decodeMessage(wire.Residence, record);
      return location.database === numberIn(key) && hasSafeNumbers(location);
    },
  },
  newestDatabase: { keyBytes: 0, isValid: (_, record) => decodeCounter(record) < 2 ** 32 },
  token: { keyBytes: 8, isValid: (key, record) => hasSafeNumbers(decodeToken(key, record)) },
};

/** An undefined record is a deletion. Returns false for a kind that never leaves its group. */
export function isValidRecord(key: KeyText, record: RecordText | undefined): boolean {
  const kind = kindOf(key);
  if (!isMoved(kind) && kind?.scope !== 'cluster') return false;
  const { keyBytes, isValid } = checks[kind.name];
  const length = key.length - kind.prefix.length;
  if (length < (keyBytes ?? 4) || length > (keyBytes ?? storageKeyBytesMax)) return false;
  return record === undefined || passes(() => isValid(key, record));
}

/** The decoders take their input for stored bytes, and report damage. Here that only means a bad request. */
export function passes(check: () => boolean): boolean {
  try {
    return check();
  } catch (error) {
    if (error instanceof CorruptionError) return false;
    throw error;
  }
}

function numberIn(key: KeyText): number {
  return wordAt(key, key.length - 4);
}

function isBlob(key: KeyText, record: RecordText): boolean {
  const blob = findBlobRecord(idOfBlobKey(key), () => record);
  return (
    blob !== undefined &&
    isCount(blob.id) &&
    blob.chunkCount <= blob.chunkEnd &&
    blob.chunkEnd <= uploadedBlob.chunksMax &&
    blob.bytes <= blob.chunkCount * uploadedBlob.chunkBytesMax &&
    blob.removeAt < numberMax
  );
}

function isEntry(key: KeyText, record: RecordText): boolean {
  const { bytes, encoding } = decodeRecord(record).value;
  const hasSize = encoding === 'le64' ? bytes.length === 8 : bytes.length <= valueBytesMax;
  return hasSize && isKey(bytesOfText(key.slice(userDataPrefixBytes)));
}

function isStoredResult(key: KeyText, record: RecordText): boolean {
  const { response, database } = decodeResult(key, record);
  decodeResponse(response);
  return database < 2 ** 32;
}

function isSession(key: KeyText, record: RecordText): boolean {
  const { responses, ttlMs, lastUse } = decodeSession(record);
  for (const response of responses) decodeResponse(response);
  return isCount(idOfSessionKey(key)) && isCount(lastUse + ttlMs);
}

function isIndex(key: KeyText, record: RecordText): boolean {
  const index = decodeIndex(key, record);
  const { id, slot, next, pointers, state, failure } = index;
  const staysInSlot =
    next === '' || next.startsWith(userDataPrefix(slot)) || next.startsWith(pointers.start);
  if (validateIndex(index) !== undefined || id >= wordMax || !staysInSlot || !hasSafeNumbers(index))
    return false;
  if (failure === undefined) return state !== 'failed';
  return (
    state === 'failed' &&
    /^\P{Cc}{1,1000}$/u.test(failure.reason) &&
    // One unreadable entry, or two with the same value.
    failure.keys.length <= 2 &&
    // A versionstamped key may exceed the limit a little.
    failure.keys.every(
      (each) => each.length <= 2 * indexKeyBytesMax && validateKey(each) === undefined,
    )
  );
}

function isPointer(key: KeyText, record: RecordText): boolean {
  const parts = key.slice(pointerPrefixBytes);
  // The field values of a large entry only say which pointers to delete.
  if (parts.startsWith('\xff')) return true;
  return validateKey(bytesOfText(parts)) === undefined && isKey(bytesOfText(record));
}

/** A range that left its slot would delete another database's entries. */
function isTombstone(key: KeyText, record: RecordText): boolean {
  const { start, end, next, written } = decodeTombstone(key, record);
  const slot = slotAt(start, 1);
  const bounds = [end, ...(written === undefined ? [] : [written.start, written.end])];
  return (
    start <= next &&
    next < end &&
    bounds.every((each) => userDataPrefix(slot) <= each && each <= userDataPrefix(slotAfter(slot)))
  );
}
