/**
 * The large values of the change log. A chunk has only their stubs. The engine keeps each value under an alias, which
 * shares the stored bytes with the user's key and is deleted with the chunk.
 */
import type { LogIndex } from '../../../base/brand.ts';
import type { Logger } from '../../../base/logger.ts';
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import { ordinalOfStub, type LargeRecord } from '../memtable/large-record.ts';
import { changeValueKey, isUserDataKey, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { areIntact, envelopeLength } from '../record-checksum.ts';

/** Those of one log entry, and the disk space that they take. */
export type LoggedValues = {
  readonly index: number;
  readonly count: number;
  readonly bytes: number;
};

export type ValueSources = {
  /** Looks an alias up in the memtables. */
  readonly findRecent: (alias: KeyText) => RecordText | undefined;
  /** Its records include their envelopes. */
  readonly stored: Pick<Engine, 'get'>;
  /** Verifies what it reads, and starts the repair of a damaged record. */
  readonly checked: Pick<Engine, 'get'>;
  readonly logger: Logger;
};

/** The envelope, the alias and the records of the value log. */
const overheadBytes = 128;

/** Gives each of an entry's large user values its alias. */
export function logValues(
  index: LogIndex,
  large: readonly LargeRecord[],
): LoggedValues | undefined {
  let count = 0;
  let bytes = 0;
  for (const record of large) {
    if (!isUserDataKey(record.key)) continue;
    record.alias = changeValueKey(index, count);
    count += 1;
    bytes += record.key.length + record.head.length + record.tail.length + overheadBytes;
  }
  return count === 0 ? undefined : { index, count, bytes };
}

export function deleteValues({ index, count }: LoggedValues): readonly EngineWrite[] {
  return Array.from({ length: count }, (_, at) => ({
    kind: 'delete',
    key: changeValueKey(index, at),
  }));
}

export function sumOf(field: 'count' | 'bytes', values: readonly LoggedValues[] = []): number {
  return values.reduce((sum, each) => sum + each[field], 0);
}

/** Returns the record that the entry at `index` wrote, or undefined if it is lost. Throws like a read of `key`. */
export function findLoggedValue(
  { findRecent, stored, checked, logger }: ValueSources,
  index: LogIndex,
  key: KeyText,
  stub: string,
): RecordText | undefined {
  const alias = changeValueKey(index, ordinalOfStub(stub));
  const recent = findRecent(alias);
  if (recent !== undefined) return recent;
  const envelope = stub.slice(0, envelopeLength);
  const kept = stored.get(alias) ?? '';
  if (kept.startsWith(envelope) && areIntact([[key, kept]])) return kept.slice(envelopeLength);
  // A repair replaces the value only under its own key.
  const current = checked.get(key);
  if (current !== undefined && areIntact([[key, envelope + current]])) return current;
  logger.warn({ index }, 'a value of the change log is damaged');
  return undefined;
}
