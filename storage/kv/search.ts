/** Searching and paging in memory. */
import { partitionIndex } from '../../base/partition-index.ts';

/** Binary search for the first item that matches, given that all later ones do. Returns the length if none does. */
export function partitionPoint<Item>(
  items: readonly Item[],
  matches: (item: Item) => boolean,
): number {
  return partitionIndex(items.length, (at) => {
    const item = items[at];
    return item !== undefined && matches(item);
  });
}

type PageOptions<Item> = {
  /** Exclusive. */
  readonly after: string;
  /** At least 1. */
  readonly countMax: number;
  /** Unique among the items. */
  readonly keyOf: (item: Item) => string;
  readonly filter?: (item: Item) => boolean;
};

/** Returns up to `countMax` items after `after` in key order, from one pass over unsorted `items`. */
export function pageAfter<Item>(
  items: Iterable<Item>,
  { after, countMax, keyOf, filter }: PageOptions<Item>,
): readonly Item[] {
  let found: Item[] = [];
  // An upper bound on the keys of the page.
  let last: string | undefined;
  const keepFirst = (): void => {
    found = found.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)).slice(0, countMax);
    const end = found[countMax - 1];
    last = end === undefined ? undefined : keyOf(end);
  };
  for (const item of items) {
    const key = keyOf(item);
    if (key <= after || (last !== undefined && key > last)) continue;
    if (filter?.(item) === false) continue;
    found.push(item);
    if (found.length >= 2 * countMax) keepFirst();
  }
  keepFirst();
  return found;
}
