/**
 * The large values of the change log. A chunk has only their stubs. The engine keeps each value under an alias, which
 * shares the stored bytes with the user's key and is deleted with the chunk.
 */
import type { LogIndex } from '../../../base/brand.ts';
import type { Logger } from '../../../base/logger.ts';
import { fetchesAtOnceMax, lookUp, type Engine, type EngineWrite } from '../../engine/engine.ts';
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
  readonly stored: Engine;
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

export function aliasOf(index: LogIndex, stub: string): KeyText {
  return changeValueKey(index, ordinalOfStub(stub));
}

/** Adds the stored values of `aliases` to `fetched`. It leaves out failures, which `findLoggedValue` then reports. */
export async function fetchLoggedValues(
  { stored }: ValueSources,
  aliases: readonly KeyText[],
  fetched: Map<KeyText, string>,
): Promise<void> {
  for (let at = 0; at < aliases.length; at += fetchesAtOnceMax) {
    const fetches = aliases.slice(at, at + fetchesAtOnceMax).map(async (alias) => {
      const value = await lookUp(stored, alias);
      if (value !== undefined) fetched.set(alias, value);
    });
    await Promise.allSettled(fetches);
  }
}

/** Returns the record that the entry at `index` wrote, or undefined if it is lost. Throws like a read of `key`. */
export function findLoggedValue(
  { findRecent, stored, checked, logger }: ValueSources,
  { index, key, stub }: { readonly index: LogIndex; readonly key: KeyText; readonly stub: string },
  fetched?: ReadonlyMap<KeyText, string>,
): RecordText | undefined {
  const alias = aliasOf(index, stub);
  const recent = findRecent(alias);
  if (recent !== undefined) return recent;
  const envelope = stub.slice(0, envelopeLength);
  const kept = fetched?.get(alias) ?? stored.get(alias) ?? '';
  if (kept.startsWith(envelope) && areIntact([[key, kept]])) return kept.slice(envelopeLength);
  // A repair replaces the value only under its own key.
  const current = checked.get(key);
  if (current !== undefined && areIntact([[key, envelope + current]])) return current;
  logger.warn({ index }, 'a value of the change log is damaged');
  return undefined;
}
