/** Decodes entries and commit results for the public API. The caller's value type `T` is not checked. */
import { formatVersionstamp, type Value } from '../../api/model/index.ts';
import type { KvU64 } from '../kv-u64.ts';
import { decodeStoredKey } from './keys.ts';
import type {
  KvCommitError,
  KvCommitResult,
  KvCounter,
  KvCounterValue,
  KvEntriesMaybe,
  KvEntry,
  KvEntryMaybe,
  KvKey,
  KvKeyEntry,
} from '../types.ts';
import { deserializeValue } from './values.ts';
import type { ValueCodec } from './values.ts';
import type { AtomicOutcome, ClientEntry } from '../core/codec/kv-codec.ts';

export function toEntry<T>(codec: ValueCodec, read: ClientEntry): KvEntry<T> {
  const { key, value, versionstamp } = read;
  const entry: KvEntry<T> = {
    key: decodeStoredKey(key),
    value: (value === undefined ? undefined : deserializeValue(codec, value)) as T,
    versionstamp: formatVersionstamp(versionstamp ?? noBytes),
  };
  return addRequested(entry, read);
}

/** An absent entry carries the key that the caller passed. */
export function toEntryMaybe<T>(
  codec: ValueCodec,
  entry: ClientEntry | undefined,
  key: KvKey,
): KvEntryMaybe<T> {
  return entry?.versionstamp === undefined
    ? { key, value: null, versionstamp: null }
    : toEntry<T>(codec, entry);
}

export function toEntriesMaybe<T extends readonly unknown[]>(
  codec: ValueCodec,
  entries: readonly (ClientEntry | undefined)[],
  keys: readonly KvKey[],
): KvEntriesMaybe<T> {
  return keys.map((key, position) =>
    toEntryMaybe(codec, entries[position], key),
  ) as KvEntriesMaybe<T>;
}

export function toKeyEntry(read: ClientEntry): KvKeyEntry {
  const { key, versionstamp } = read;
  const entry: KvKeyEntry = {
    key: decodeStoredKey(key),
    versionstamp: formatVersionstamp(versionstamp ?? noBytes),
  };
  return addRequested(entry, read);
}

/** A value that this runtime cannot read throws only when it is used, so that a list can go past it. */
export function toListed<Item>(entry: ClientEntry, toItem: (entry: ClientEntry) => Item): Item {
  try {
    return toItem(entry);
  } catch (error) {
    return Object.defineProperty(toItem({ ...entry, value: undefined }), 'value', {
      get: () => {
        throw error;
      },
    });
  }
}

/** A node that has applied nothing sends no versionstamp. */
export function toReadVersionstamp(bytes: Uint8Array | undefined): string {
  return formatVersionstamp(bytes?.length ? bytes : new Uint8Array(10));
}

function addRequested<T extends KvKeyEntry>(entry: T, { expireAtMs, primaryKey }: ClientEntry): T {
  if (expireAtMs !== undefined) entry.expireAt = expireAtMs;
  if (primaryKey) entry.primaryKey = decodeStoredKey(primaryKey);
  return entry;
}

export function toCommitResult(
  codec: ValueCodec,
  outcome: AtomicOutcome,
  returnValues: boolean,
): KvCommitResult | KvCommitError {
  if (outcome.kind === 'committed') {
    const versionstamp = formatVersionstamp(outcome.versionstamp);
    const counters = outcome.counters?.map(({ value, expireAtMs }) => ({
      value: deserializeValue(codec, value) as KvCounterValue,
      expireAt: expireAtMs || null,
    }));
    return {
      ok: true,
      versionstamp,
      ...(counters && { counters }),
      ...(outcome.duplicates && { duplicates: outcome.duplicates }),
      ...(returnValues && { values: toCombinedValues(codec, outcome.values ?? []) }),
    };
  }
  const { failedChecks, failedAcknowledgements = [], missingEntries = [] } = outcome;
  return Object.defineProperties(
    { ok: false },
    {
      failedChecks: { value: failedChecks },
      missingEntries: { value: missingEntries },
      outOfBounds: { value: outcome.outOfBounds ?? [] },
      isMessageOver: { value: failedAcknowledgements.length > 0 },
    },
  );
}

/** For a commit without conditions. */
export function committed(result: KvCommitResult | KvCommitError): KvCommitResult {
  if (!result.ok) throw new TypeError('Failed to set value');
  return result;
}

/** For a commit of one increment. */
export function toCounter<T extends KvCounterValue>({
  versionstamp,
  counters,
}: KvCommitResult): KvCounter<T> & { versionstamp: string } {
  return { versionstamp, ...(counters?.[0] as KvCounter<T>) };
}

/** Decodes the results of `sum`, `min` and `max`. */
function toCombinedValues(
  codec: ValueCodec,
  values: readonly (Value | undefined)[],
): readonly (KvU64 | number | bigint | undefined)[] {
  return values.map((value) =>
    value === undefined ? undefined : (deserializeValue(codec, value) as KvU64 | number | bigint),
  );
}

const noBytes = new Uint8Array(0);
