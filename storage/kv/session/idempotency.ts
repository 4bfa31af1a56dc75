/**
 * Idempotency keys, which execute a request at most once without a session.
 * The sweep of expired keys removes their records (results/result-record.ts), and nothing is kept in memory. Changing a
 * duration changes the log format (N-6).
 */
import { formatVersionstamp, versionstampAt, type AtomicResult } from '../../../api/model/index.ts';
import type { CatalogReads } from '../catalog/catalog.ts';
import { noWrites, type Effects, type FindRecord } from '../effects.ts';
import type { Expiries } from '../expiry/expiries.ts';
import type { AtomicCommand, CommandResult, Idempotency } from '../model/command.ts';
import { textOfBytes, type KeyText } from '../model/keyspace.ts';
import {
  decodeResult,
  encodeResult,
  isCommittedBefore,
  resultsPrefix,
} from '../results/result-record.ts';
import { countResults } from '../results/shares.ts';
import type { ResultSpace } from '../catalog/result-spaces.ts';
import { digestRequest, isSame } from './request-digest.ts';
import { decodeResponse, encodeResponse } from '../model/session-record.ts';
import type { ApplyPosition } from './sessions.ts';

type State = {
  readonly find: FindRecord;
  readonly catalog: Pick<CatalogReads, 'slots'>;
  readonly expiries: Expiries;
  readonly hasFullQuotas: boolean;
  readonly hasResultSpaces: boolean;
};

/** For a key without a deadline, and the furthest deadline. */
export const keptMsMax = 86_400_000;
/** So a prompt `outOfWindow` proves that no copy of the request was executed just before its deadline. */
const keptMsMin = 60_000;

const replaced = { kind: 'sessionRefused', reason: 'replaced' } as const;

export function idempotencyKey(space: number, key: Uint8Array): KeyText {
  return resultsPrefix(space) + textOfBytes(key);
}

/** Returns what a request gets if its key is in use. */
export function findFirstResult(
  command: AtomicCommand,
  key: Uint8Array,
  { space, doubtfulBefore, earlier, replacedAt }: ResultSpace,
  find: FindRecord,
): CommandResult | undefined {
  const findIn = (where: number, trustedFrom: number): CommandResult | undefined => {
    const dataKey = idempotencyKey(where, key);
    const record = find(dataKey);
    if (record === undefined) return undefined;
    const { database, response, isDoubtful } = decodeResult(dataKey, record);
    const { digest, result } = decodeResponse(response);
    if (!isSame(digest, digestRequest({ ...command, database }))) return { kind: 'keyReused' };
    return isDoubtful || isCommittedBefore(result, trustedFrom) ? replaced : result;
  };
  return (
    findIn(space, doubtfulBefore) ??
    (earlier.some((each) => findIn(each, replacedAt) === replaced) ? replaced : undefined)
  );
}

/** Calls `run` unless the request is a repeat or is refused. Neither changes anything. */
export function executeIdempotent(
  command: AtomicCommand & { readonly idempotency: Idempotency },
  { index, now }: ApplyPosition,
  { find, catalog, expiries, hasFullQuotas, hasResultSpaces }: State,
  run: () => Effects & { readonly result: AtomicResult },
): Effects {
  const { key, deadlineMs, caller = '' } = command.idempotency;
  const { database } = command;
  const results = catalog.slots.results.of(database);
  const stored = findFirstResult(command, key, results, find);
  if (stored !== undefined) return { result: stored, writes: noWrites };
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
  const dataKey = idempotencyKey(results.space, key);
  const record = encodeResult(dataKey, {
    database,
    caller: hasResultSpaces ? caller : '',
    isDoubtful: false,
    response: encodeResponse(0, { digest: digestRequest(command), result }),
    versionstamp,
    expiresAt,
  });
  const added = new Map([[dataKey, record]]);
  const all = new Map([
    ...writes,
    ...expiries.trackIdempotency({ dataKey, expiresAt, versionstamp }),
    ...added,
    ...countResults(added, find),
  ]);
  return { result, writes: all, deletedRanges };
}
