/** Finds the log positions at which the model agrees with a read. */
import type { Found, Read } from '../workload/operation.ts';
import type { KvModel, Version } from './model/kv-model.ts';
import { printable } from './result-text.ts';

/** Returns the lowest position from `floor` on whose state matches `seen`. */
export function positionOf(
  model: KvModel,
  seen: readonly Found[],
  floor: number,
): number | undefined {
  // A versionstamp that no entry has gives NaN, with which the search would never end.
  if (Number.isNaN(floor)) return undefined;
  let position = floor;
  for (;;) {
    let next = position;
    for (const found of seen) {
      const { version, next: following } = model.at(found.key, next);
      if (!matches(found, version)) next = following;
      if (next > model.lastIndex) return undefined;
    }
    if (next === position) return position;
    position = next;
  }
}

function matches({ value, index, expiresAt }: Found, version: Version): boolean {
  if (version.value !== value) return false;
  if (value === undefined) return true;
  return (
    (version.loadedAt === undefined ? version.index : version.loadedAt + 1) === index &&
    (expiresAt === undefined || expiresAt === (version.expiresAt ?? null))
  );
}

/** Returns a read's entries, plus an absent one for each other key that a list covers. */
export function withAbsentKeys(
  model: KvModel,
  read: Read,
  entries: readonly Found[],
): readonly Found[] {
  if (read.kind === 'get') return entries;
  const { prefix, limit, reverse } = read;
  const last = limit > 0 && entries.length === limit ? entries.at(-1)?.key : undefined;
  const isCovered = (key: string): boolean =>
    key.startsWith(prefix) && (last === undefined || (reverse ? key >= last : key <= last));
  const listed = new Set(entries.map(({ key }) => key));
  const missing = model.keys.filter((key) => isCovered(key) && !listed.has(key));
  return [...entries, ...missing.map((key) => ({ key, value: undefined, index: undefined }))];
}

/** True if a list is in order, and every entry has its expiry if that was requested. */
export function isWellFormed(read: Read, entries: readonly Found[]): boolean {
  return entries.every(({ key, value, expiresAt }, at) => {
    if (read.withExpiry === true && value !== undefined && expiresAt === undefined) return false;
    const before = entries[at - 1]?.key;
    return (
      read.kind === 'get' || before === undefined || (read.reverse ? before > key : before < key)
    );
  });
}

export function describeFound(seen: readonly Found[]): string {
  return seen
    .map(({ key, value, index, expiresAt }) => {
      const expiry = typeof expiresAt === 'number' ? `(until ${expiresAt})` : '';
      return `${printable(`${key}=${value ?? 'absent'}`)}@${index ?? '-'}${expiry}`;
    })
    .join(' ');
}
