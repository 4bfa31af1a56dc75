/**
 * A count needs a record only to see whether it has expired or lies under a tombstone. The tombstones and the due keys
 * of the expiry index rule that out for most keys, whose records then stay unread.
 */
import type { WallMs } from '../../../base/brand.ts';
import { decodeExpiryKey, expiryKey } from '../expiry/expiry-key.ts';
import { expiryPrefix, type KeyText } from '../model/keyspace.ts';
import { tombstoneAt, type Tombstones } from '../ranges/tombstone.ts';
import type { RangeScan, Span } from './range-scan.ts';

type CountedView = {
  readonly now: WallMs;
  readonly tombstones: Tombstones;
  readonly hasDeadlines: boolean;
  readonly scanStored: (span: Span) => RangeScan;
};

/** Entries and KiB that a count reads before the expiry index, which may begin with many deletion markers. */
const workBeforeExpiries = 1000;
/** If more keys are due, a count reads the head of every record. */
const dueLimit = { countMax: 4096, bytesMax: 256 * 1024 };

/** `open` gets a test that is true only for keys whose stored record is live. */
export function countingScan(
  view: CountedView,
  open: (isKnownLive: (key: KeyText) => boolean) => RangeScan,
): RangeScan {
  let expired: ReadonlySet<KeyText> | undefined = view.hasDeadlines ? undefined : new Set();
  let workLeft = view.hasDeadlines ? workBeforeExpiries : Infinity;
  const scan = open(
    (key) => expired?.has(key) === false && tombstoneAt(view.tombstones, key) === undefined,
  );
  return {
    next: async (limit, requeue) => {
      if (workLeft <= 0) {
        workLeft = Infinity;
        expired = await findExpired(view);
      }
      const entries = await scan.next(limit, requeue);
      for (const { record } of entries) workLeft -= 1 + (record.length >> 10);
      return entries;
    },
    close: async () => await scan.close(),
  };
}

/** Returns the keys of all expired records, or undefined if there are too many. */
async function findExpired({
  now,
  scanStored,
}: CountedView): Promise<ReadonlySet<KeyText> | undefined> {
  const end = expiryKey({ expiresAt: Math.floor(now) + 1, versionstamp: '', dataKey: '' });
  const scan = scanStored({ start: expiryPrefix, end });
  try {
    const due = await scan.next(dueLimit);
    if ((await scan.next({ countMax: 1, bytesMax: 1 })).length > 0) return undefined;
    return new Set(due.map(({ key }) => decodeExpiryKey(key).dataKey));
  } finally {
    await scan.close();
  }
}
