/** Decodes response entries for the public API. The caller's value type `T` is not checked. */
import type { ClientEntry } from '../core/index.ts';
import { formatVersionstamp, type Value } from '../../storage/kv/model/index.ts';
import type { KvU64 } from '../kv-u64.ts';
import { decodeStoredKey } from './keys.ts';
import type { KvEntriesMaybe, KvEntry, KvEntryMaybe, KvKey, KvKeyEntry } from '../types.ts';
import { deserializeValue } from './values.ts';

export function toEntry<T>({ key, value, versionstamp, expireAtMs }: ClientEntry): KvEntry<T> {
  const entry: KvEntry<T> = {
    key: decodeStoredKey(key),
    value: (value === undefined ? undefined : deserializeValue(value)) as T,
    versionstamp: formatVersionstamp(versionstamp ?? noBytes),
  };
  if (expireAtMs !== undefined) entry.expireAt = expireAtMs;
  return entry;
}

/** An absent entry carries the key that the caller passed. */
export function toEntryMaybe<T>(entry: ClientEntry | undefined, key: KvKey): KvEntryMaybe<T> {
  return entry?.versionstamp === undefined
    ? { key, value: null, versionstamp: null }
    : toEntry<T>(entry);
}

export function toEntriesMaybe<T extends readonly unknown[]>(
  entries: readonly ClientEntry[],
  keys: readonly KvKey[],
): KvEntriesMaybe<T> {
  return keys.map((key, position) => toEntryMaybe(entries[position], key)) as KvEntriesMaybe<T>;
}

export function toKeyEntry({ key, versionstamp, expireAtMs }: ClientEntry): KvKeyEntry {
  const entry: KvKeyEntry = {
    key: decodeStoredKey(key),
    versionstamp: formatVersionstamp(versionstamp ?? noBytes),
  };
  if (expireAtMs !== undefined) entry.expireAt = expireAtMs;
  return entry;
}

/** Decodes the results of `sum`, `min` and `max`. */
export function toCombinedValues(
  values: readonly (Value | undefined)[],
): readonly (KvU64 | number | bigint | undefined)[] {
  return values.map((value) =>
    value === undefined ? undefined : (deserializeValue(value) as KvU64 | number | bigint),
  );
}

const noBytes = new Uint8Array(0);
