/**
 * Idempotency keys, which execute a request at most once without a session.
 *
 *     "i" database (4 bytes) key  ->  an expiring record, whose bytes are a session's response with the seq 0
 *
 * The database is its number and not its slot, so a repeat is also recognized after a replacement. The sweep of expired
 * keys removes the records, and nothing is kept in memory. Changing a duration changes the log format (N-6).
 */
import { formatVersionstamp, versionstampAt, type AtomicResult } from '../../../api/model/index.ts';
import { noWrites, type Effects, type FindRecord } from '../effects.ts';
import type { Expiries } from '../expiry/expiries.ts';
import type { AtomicCommand, Idempotency } from '../model/command.ts';
import { bytesOfText, idempotencyPrefix, textOfBytes, textOfWord } from '../model/keyspace.ts';
import { decodeRecord, encodeRecord, type RecordText } from '../model/record.ts';
import { digestRequest, isSame } from './request-digest.ts';
import { decodeResponse, encodeResponse, type StoredResponse } from './session-record.ts';
import type { ApplyPosition } from './sessions.ts';

type State = {
  readonly find: FindRecord;
  readonly expiries: Expiries;
  readonly hasFullQuotas: boolean;
};

/** For a key without a deadline, and the furthest deadline. */
const keptMsMax = 86_400_000;
/** So a prompt `outOfWindow` proves that no copy of the request was executed just before its deadline. */
const keptMsMin = 60_000;

export function idempotencyKey(database: number, key: Uint8Array): string {
  return idempotencyPrefix + textOfWord(database) + textOfBytes(key);
}

function responseOf(record: RecordText): StoredResponse {
  return decodeResponse(textOfBytes(decodeRecord(record).value.bytes));
}

export function isResultOf(command: AtomicCommand, record: RecordText): boolean {
  return isSame(responseOf(record).digest, digestRequest(command));
}

/** Calls `run` unless the request is a repeat or is refused. Neither changes anything. */
export function executeIdempotent(
  command: AtomicCommand & { readonly idempotency: Idempotency },
  { index, now }: ApplyPosition,
  { find, expiries, hasFullQuotas }: State,
  run: () => Effects & { readonly result: AtomicResult },
): Effects {
  const { key, deadlineMs } = command.idempotency;
  const dataKey = idempotencyKey(command.database, key);
  const digest = digestRequest(command);
  const stored = find(dataKey);
  if (stored !== undefined) {
    const first = responseOf(stored);
    return {
      result: isSame(first.digest, digest) ? first.result : { kind: 'keyReused' },
      writes: noWrites,
    };
  }
  const leftMs = deadlineMs === 0 ? keptMsMax : deadlineMs - now;
  if (leftMs <= 0 || leftMs > keptMsMax) {
    return { result: { kind: 'outOfWindow', nowMs: now }, writes: noWrites };
  }

  const { result, writes, deletedRanges } = run();
  // The client sends the same request again, which must then be executed.
  const code = result.kind === 'rejected' ? result.code : undefined;
  if (code === 'OVERLOADED' || (code === 'QUOTA_EXCEEDED' && hasFullQuotas))
    return { result, writes: noWrites };
  const expiresAt = now + Math.max(leftMs, keptMsMin);
  const versionstamp = formatVersionstamp(versionstampAt(index));
  const bytes = bytesOfText(encodeResponse(0, { digest, result }));
  const all = new Map([
    ...writes,
    ...expiries.trackIdempotency({ dataKey, expiresAt, versionstamp }),
  ]);
  all.set(dataKey, encodeRecord({ bytes, encoding: 'bytes' }, versionstamp, expiresAt));
  return { result, writes: all, deletedRanges };
}
