/**
 * The stored result of an idempotency key: an expiring record, whose bytes end in a session's response with the seq 0.
 *
 *     "i" space (4 bytes) key  ->  [database "," caller ["?"] " "] response
 *
 * The part in brackets needs cluster version 5. Without that part, the database is the space.
 */
import { createHash } from 'node:crypto';
import type { DatabaseNumber } from '../../../base/brand.ts';
import { conflictOf, type AtomicResult } from '../../../api/model/index.ts';
import { CorruptionError } from '../../errors.ts';
import {
  bytesOfText,
  idempotencyPrefix,
  textOfBytes,
  textOfWord,
  wordAt,
  type KeyText,
} from '../model/keyspace.ts';
import { decodeRecord, encodeRecord, recordVersionstamp } from '../model/record.ts';
import type { RecordText } from '../model/record.ts';
import { decodeResponse, encodeResponse, type ResponseText } from '../model/session-record.ts';

export type StoredResult = {
  /** The number that the request named, which its digest covers. */
  readonly database: DatabaseNumber;
  /** Whose share the result takes; see `callerOf`. Empty for a result from before cluster version 5. */
  readonly caller: string;
  /** The data may lack the request's effect, so a repeat is refused. */
  readonly isDoubtful: boolean;
  readonly response: ResponseText;
  /** With the deadline, it names the record in the expiry index. */
  readonly versionstamp: string;
  readonly expiresAt: number;
};

export const backendCaller = '*';

/** Returns a name of fixed length for a user (U-4), or else for the backend. */
export function callerOf(user: string | undefined): string {
  if (user === undefined) return backendCaller;
  return createHash('sha256').update(user).digest('base64url').slice(0, 12);
}

export function isCaller(text: string): boolean {
  return text === backendCaller || /^[\w-]{12}$/.test(text);
}

export function resultsPrefix(space: number): KeyText {
  return idempotencyPrefix + textOfWord(space);
}

export function spaceOfResult(key: KeyText): number {
  return wordAt(key, idempotencyPrefix.length);
}

export function encodeResult(key: KeyText, stored: StoredResult): RecordText {
  const { database, caller, isDoubtful, response, versionstamp, expiresAt } = stored;
  const isPlain = database === spaceOfResult(key) && caller === '' && !isDoubtful;
  const head = isPlain ? '' : `${database},${caller}${isDoubtful ? '?' : ''} `;
  const bytes = bytesOfText(head + response);
  return encodeRecord({ bytes, encoding: 'bytes' }, versionstamp, expiresAt);
}

/** Throws `CorruptionError` if the record is malformed. Does not validate the response; `decodeResponse` does. */
export function decodeResult(key: KeyText, record: RecordText): StoredResult {
  const { value, expiresAt } = decodeRecord(record);
  const text = textOfBytes(value.bytes);
  const [head = '', database, caller = '', doubt] = /^(\d{1,10}),([^? ]*)(\?)? /.exec(text) ?? [];
  if (expiresAt === undefined || (caller !== '' && !isCaller(caller)))
    throw new CorruptionError('the stored result of an idempotency key is malformed');
  return {
    database: database === undefined ? spaceOfResult(key) : Number(database),
    caller,
    isDoubtful: doubt !== undefined,
    response: text.slice(head.length),
    versionstamp: recordVersionstamp(record),
    expiresAt,
  };
}

/** Keeps only what is needed to refuse a repeat. */
export function asRefusal(stored: StoredResult): StoredResult {
  const { digest } = decodeResponse(stored.response);
  const response = encodeResponse(0, { digest, result: conflictOf({ failedChecks: [0] }) });
  return { ...stored, response, isDoubtful: true };
}

/** Compares the index in the result's versionstamp. */
export function isCommittedBefore(result: AtomicResult, index: number): boolean {
  return result.kind === 'committed' && Buffer.from(result.versionstamp).readBigUInt64BE() < index;
}
