/**
 * Stored results in a load, from cluster version 5. They travel in space 0, after a record with an empty key, which
 * says that the copy gets all results of its data.
 */
import { joinWrites, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { metaIdempotencyKey, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { ListedEntry } from '../scan/range-scan.ts';
import { asRefusal, decodeResult, encodeResult, resultsPrefix } from '../results/result-record.ts';
import { countResults } from '../results/shares.ts';
import { keyInSpace, resultInSpace } from '../results/space-change.ts';
import { keptMsMax } from '../session/idempotency.ts';
import type { SnapshotRecord } from '../snapshot/snapshot-format.ts';
import { isValidRecord } from '../validation/record-checks.ts';
import { oldVersions } from '../model/old-versions.ts';

const prefix = resultsPrefix(0);
export const completeResults: SnapshotRecord = [prefix, ''];

/** As in api/limits.ts. */
const keyBytesMax = 256;
/** With a whole page before it, a larger record might not fit in a step. */
const recordBytesMax = 512 * 1024;

/** Returns false for a backup that may have left the results out, as those of one database did up to release 0.4.0. */
export function hasAllResults(
  machine: { readonly clusterVersion: number; findStored(key: KeyText): RecordText | undefined },
  isOfOneDatabase: boolean,
): boolean {
  return (
    !isOfOneDatabase ||
    machine.clusterVersion >= oldVersions.resultSpaces ||
    machine.findStored(metaIdempotencyKey) !== undefined
  );
}

/** Of a huge result, only the digest is sent, and a repeat is refused. */
export function toLoadedResult(stored: ListedEntry, doubtfulBefore: number): SnapshotRecord {
  const key = keyInSpace(stored.key, 0);
  const record = resultInSpace(stored.key, stored.record, { to: 0, doubtfulBefore });
  if (record.length <= recordBytesMax) return [key, record];
  return [key, encodeResult(key, asRefusal(decodeResult(key, record)))];
}

export function isValidResult(key: KeyText, record: RecordText): boolean {
  if (key === prefix) return record === '';
  return (
    key.startsWith(prefix) &&
    key.length <= prefix.length + keyBytesMax &&
    isValidRecord(key, record)
  );
}

export function loadResults(
  records: readonly SnapshotRecord[],
  { database, now }: { readonly database: number; readonly now: number },
  { catalog, expiries, findUncached }: Executor,
): Writes {
  const { space } = catalog.slots.results.of(database);
  const results = new Map<KeyText, RecordText>();
  for (const [given, record] of records) {
    if (given === prefix) continue;
    const [key, stored] = [keyInSpace(given, space), decodeResult(given, record)];
    // The source's clock may have been far ahead.
    const expiresAt = Math.min(stored.expiresAt, now + keptMsMax);
    results.set(key, encodeResult(key, { ...stored, expiresAt }));
  }
  const timers = [...results].flatMap(([key, record]) => [...expiries.adopt(key, record)]);
  const writes = new Map([...results, ...timers, ...countResults(results, findUncached)]);
  if (!records.some(([key]) => key === prefix)) return writes;
  return joinWrites(writes, catalog.changeResultSpace(database, { isComplete: true }));
}
