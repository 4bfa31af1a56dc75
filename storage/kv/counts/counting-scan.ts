/**
 * A count needs a record only to see whether it has expired or lies under a tombstone. The tombstones and the due keys
 * of the expiry index rule that out for most keys, whose records then stay unread.
 */
import type { KeyText } from '../model/keyspace.ts';
import { tombstoneAt } from '../ranges/tombstone.ts';
import type { RangeScan } from '../scan/range-scan.ts';
import { findExpired, type CountedView } from './dead-keys.ts';

/** Entries and KiB that a count reads before the expiry index, which may begin with many deletion markers. */
const workBeforeExpiries = 1000;

/** `open` gets a test that is true only for keys whose stored record is live. */
export function countingScan(
  view: CountedView,
  open: (isKnownLive: (key: KeyText) => boolean) => RangeScan,
): RangeScan {
  let expired: ReadonlySet<KeyText> | undefined = view.hasDeadlines ? undefined : new Set();
  let workLeft = view.hasDeadlines ? workBeforeExpiries : Infinity;
  const scan = open(
    (key) => expired?.has(key) === false && tombstoneAt(view.records.tombstones, key) === undefined,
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
