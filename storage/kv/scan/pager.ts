/** Reads records of several kinds in pages. Each page may come from another view. */
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { firstPageOf, spanOfPrefix, type ScanLimit } from './range-scan.ts';
import type { ReadView } from '../read/reader.ts';

export type RecordPage = {
  readonly records: Map<KeyText, RecordText>;
  /** The last key that was passed; empty at the end. */
  readonly last: KeyText;
};

export type PageRequest = ScanLimit & {
  readonly after: KeyText;
  /** Inclusive. Absent or empty: to the end. */
  readonly upTo?: KeyText;
  readonly headsOnly?: boolean;
};

/** Returns the next records under `prefixes`, which are in key order. */
export async function readPage(
  view: Pick<ReadView, 'scanStored'>,
  prefixes: readonly KeyText[],
  request: PageRequest,
): Promise<RecordPage> {
  const { after, upTo = '', headsOnly } = request;
  let { countMax, bytesMax } = request;
  const records = new Map<KeyText, RecordText>();
  for (const prefix of prefixes) {
    const span = spanOfPrefix(prefix);
    const start = after < span.start ? span.start : `${after}\0`;
    const end = upTo === '' || upTo >= span.end ? span.end : `${upTo}\0`;
    if (start >= end) continue;
    const scan = view.scanStored({ start, end, headsOnly });
    // A scan returns less than its limits only at the end of its range.
    for (const { key, record } of await firstPageOf(scan, { countMax, bytesMax })) {
      records.set(key, record);
      countMax -= 1;
      bytesMax -= key.length + record.length;
      if (countMax <= 0 || bytesMax <= 0) return { records, last: key };
    }
  }
  return { records, last: '' };
}
