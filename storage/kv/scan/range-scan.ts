/** The types that scans and the list cache share, and the ways to read a scan. */
import type { RecordText } from '../model/record.ts';
import type { KeyText } from '../model/keyspace.ts';

/**
 * A scanned entry, with its encoded key as latin1 text. Strings are much cheaper than Buffers, and lists return
 * thousands.
 */
export type ListedEntry = {
  readonly key: string;
  readonly record: RecordText;
  /** Of an entry that was read through an index. */
  readonly primaryKey?: string;
  /** With `headsOnly`: how much of the record is missing. */
  readonly cutBytes?: number;
  /** With `countOnly`: the number of entries that this entry stands for, if the scan has skipped any. */
  readonly weight?: number;
};

export function countOfListed(entries: readonly ListedEntry[]): number {
  return entries.reduce((sum, { weight = 1 }) => sum + weight, 0);
}

export type ScanLimit = { readonly countMax: number; readonly bytesMax: number };

/** Iterates a range in order. Calls must not overlap. */
export interface RangeScan {
  /**
   * Returns the next entries, up to `countMax` or until their size reaches `bytesMax`. The result is empty only at the
   * end of the range. Yields to the event loop periodically. During a long search it may call `requeue`, which lets
   * waiting scans go first.
   */
  next(limit: ScanLimit, requeue?: () => Promise<void>): Promise<readonly ListedEntry[]>;
  /** Safe to call twice. */
  close(): Promise<void>;
}

/** Reads one page, and closes the scan. */
export async function firstPageOf(
  scan: RangeScan,
  limit: ScanLimit,
): Promise<readonly ListedEntry[]> {
  try {
    return await scan.next(limit);
  } finally {
    await scan.close();
  }
}

/** Yields no empty page. Closes the scan when the loop ends, in whatever way. */
export async function* pagesOf(
  scan: RangeScan,
  limit: ScanLimit,
): AsyncGenerator<readonly ListedEntry[]> {
  try {
    for (let page = await scan.next(limit); page.length > 0; page = await scan.next(limit))
      yield page;
  } finally {
    await scan.close();
  }
}

/** The storage keys [start, end) of one database. */
export type Span = { readonly start: KeyText; readonly end: KeyText };

/** Returns the keys that start with `prefix`. */
export function spanOfPrefix(prefix: KeyText): Span {
  const stem = prefix.replace(/\u00FF+$/, '');
  const next = String.fromCharCode(stem.charCodeAt(stem.length - 1) + 1);
  return { start: prefix, end: stem.slice(0, -1) + next };
}

/** Returns `scan` without the keys that `isSkipped`. */
export function skipping(scan: RangeScan, isSkipped: (key: KeyText) => boolean): RangeScan {
  return {
    close: async () => await scan.close(),
    async next(limit) {
      for (;;) {
        const entries = await scan.next(limit);
        const kept = entries.filter(({ key }) => !isSkipped(key));
        if (kept.length > 0 || entries.length === 0) return kept;
      }
    },
  };
}
