/** Wraps a scan so that each batch it returns is also offered to the list cache. */
import { userDataPrefixBytes } from '../model/keyspace.ts';
import type { ListedEntry, RangeScan, Span } from '../scan/range-scan.ts';

/** `entries` are the view's complete contents of `span`, ascending. */
export type CacheWriter = (span: Span, entries: readonly ListedEntry[]) => void;

/** Offers stop after this many entries: a longer scan is a bulk copy and is unlikely to repeat. */
const offeredMax = 1000;

/** `scan` must cover `range`, which lies in one database. */
export function cachingScan(
  scan: RangeScan,
  range: Span & { readonly reverse: boolean },
  offer: CacheWriter,
): RangeScan {
  const prefix = range.start.slice(0, userDataPrefixBytes);
  let { start, end } = range;
  let offeredCount = 0;
  return {
    next: async (limit) => {
      const entries = await scan.next(limit);
      if (offeredCount >= offeredMax || start >= end) return entries;
      offeredCount += entries.length;
      const last = entries.at(-1)?.key;
      if (range.reverse) {
        const from = last === undefined ? start : prefix + last;
        offer({ start: from, end }, entries.toReversed());
        end = from;
      } else {
        const to = last === undefined ? end : `${prefix}${last}\0`;
        offer({ start, end: to }, entries);
        start = to;
      }
      return entries;
    },
    close: async () => {
      await scan.close();
    },
  };
}
