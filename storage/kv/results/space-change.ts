/** Rewrites stored results for another space, as a move and a load do. Other keys and records pass unchanged. */
import type { Writes } from '../effects.ts';
import { idempotencyPrefix, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { decodeResponse } from '../model/session-record.ts';
import { decodeResult, encodeResult, isCommittedBefore, resultsPrefix } from './result-record.ts';

export type SpaceChange = {
  readonly to: number;
  /** That of the old space. The results carry the doubt from here on. */
  readonly doubtfulBefore?: number;
};

export function keyInSpace(key: KeyText, space: number): KeyText {
  if (!key.startsWith(idempotencyPrefix)) return key;
  const prefix = resultsPrefix(space);
  return prefix + key.slice(prefix.length);
}

export function resultInSpace(key: KeyText, record: RecordText, change: SpaceChange): RecordText {
  const { to, doubtfulBefore = 0 } = change;
  const stored = decodeResult(key, record);
  const isDoubtful =
    stored.isDoubtful ||
    (doubtfulBefore > 0 &&
      isCommittedBefore(decodeResponse(stored.response).result, doubtfulBefore));
  return encodeResult(resultsPrefix(to), { ...stored, isDoubtful });
}

export function recordsInSpace(records: Writes, change: SpaceChange): Writes {
  return new Map(
    Array.from(records, ([key, record]) =>
      key.startsWith(idempotencyPrefix)
        ? [keyInSpace(key, change.to), record && resultInSpace(key, record, change)]
        : [key, record],
    ),
  );
}
