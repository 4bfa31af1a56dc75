/** The browser runs this too. */
import { pageRows } from './types.ts';

/** Keeps the first rows in the direction of reading: a page, and one more to show that another page follows. */
export function keepBest<Row extends { readonly order: string }>(
  rows: readonly Row[],
  isReverse: boolean,
): Row[] {
  // A row is met twice if it moves within an index. The later version counts.
  const byKey = new Map(rows.map((row) => [row.order.split('.')[1], row]));
  return [...byKey.values()]
    .toSorted((one, other) => (one.order < other.order === isReverse ? 1 : -1))
    .slice(0, pageRows + 1);
}
