/** Finds the stored records that a count must leave out, because their entries have expired or lie under a tombstone. */
import { decodeExpiryKey, expiryKey } from '../expiry/expiry-key.ts';
import { isLive, type ScannedSpan, type ViewRecords } from '../indexes/index-reads.ts';
import type { StoredIndex } from '../indexes/index-record.ts';
import { decodeParts, partsKey, pointerKey, pointerKeysOf, targetOf } from '../indexes/pointers.ts';
import { expiryPrefix, type KeyText } from '../model/keyspace.ts';
import { hasLargeValue } from '../model/record.ts';
import { contains, intersection } from '../ranges/tombstone.ts';
import type { ListedEntry, RangeScan, ScanLimit, Span } from '../scan/range-scan.ts';

export type CountedView = {
  readonly records: ViewRecords;
  readonly findHead: ViewRecords['find'];
  readonly hasDeadlines: boolean;
  /** Scans stored records, and may leave out their values. */
  readonly scanKeys: (span: Span) => RangeScan;
};

/** Limit on the keys that are due, and on the records under tombstones. Beyond the limit, a count checks every entry. */
const suspectsLimit = { countMax: 4096, bytesMax: 256 * 1024 };

/** Returns the keys of all expired records, or undefined if there are too many. */
export async function findExpired(view: CountedView): Promise<ReadonlySet<KeyText> | undefined> {
  if (!view.hasDeadlines) return new Set();
  const expiresAt = Math.floor(view.records.now) + 1;
  const end = expiryKey({ expiresAt, versionstamp: '', dataKey: '' });
  const due = await readAll(view.scanKeys({ start: expiryPrefix, end }), suspectsLimit);
  return due && new Set(due.map(({ key }) => decodeExpiryKey(key).dataKey));
}

/** Returns the dead entries of the range, or in an index their pointers. Returns undefined if there may be too many. */
export async function findDeadKeys(
  view: CountedView,
  { index, scanned }: ScannedSpan,
): Promise<ReadonlySet<KeyText> | undefined> {
  const { records } = view;
  const suspects = await findSuspects(view, index?.entries ?? scanned);
  if (suspects === undefined) return undefined;
  const dead = new Set<KeyText>();
  for (const key of suspects) {
    const record = await view.findHead(key);
    if (record === undefined || isLive(records, key, record)) continue;
    if (index === undefined) {
      dead.add(key);
      continue;
    }
    for (const candidate of await findPointerKeys(view, index, { key, record })) {
      const pointer = contains(scanned, candidate) ? await records.find(candidate) : undefined;
      // Another entry may have taken a unique value (Y-5).
      if (pointer !== undefined && targetOf(index, pointer) === key) dead.add(candidate);
    }
    if (dead.size > suspectsLimit.countMax) return undefined;
  }
  return dead;
}

/** Reads no large value. */
async function findPointerKeys(
  { records }: CountedView,
  index: StoredIndex,
  { key, record: head }: ListedEntry,
): Promise<readonly KeyText[]> {
  if (hasLargeValue(head)) {
    const parts = decodeParts(await records.find(partsKey(index, key)));
    return parts.map((part) => pointerKey(index, key, part));
  }
  const keys = pointerKeysOf(index, key, (await records.find(key)) ?? head);
  return typeof keys === 'string' ? [] : keys;
}

async function findSuspects(view: CountedView, entries: Span): Promise<KeyText[] | undefined> {
  const suspects: KeyText[] = [];
  const left = { ...suspectsLimit };
  for (const { next, end } of view.records.tombstones) {
    const span = intersection({ start: next, end }, entries);
    const stored = span === undefined ? [] : await readAll(view.scanKeys(span), left);
    if (stored === undefined) return undefined;
    for (const { key, record } of stored) {
      suspects.push(key);
      left.countMax -= 1;
      left.bytesMax -= key.length + record.length;
    }
  }
  const expired = await findExpired(view);
  return expired && suspects.concat([...expired].filter((key) => contains(entries, key)));
}

/** Closes the scan. Returns undefined if its records exceed the limit. */
async function readAll(
  scan: RangeScan,
  limit: ScanLimit,
): Promise<readonly ListedEntry[] | undefined> {
  try {
    const all = await scan.next(limit);
    return (await scan.next({ countMax: 1, bytesMax: 1 })).length === 0 ? all : undefined;
  } finally {
    await scan.close();
  }
}
