/** Walks through the source and the database together, in key order (F-3). */
import { inlineChunkKeys } from '../../../api/model/index.ts';
import { compareBytes } from '../../../base/byte-arrays.ts';
import { isBlobPart } from '../blobs.ts';
import { invalidSource } from '../errors.ts';
import { describe, isUnder, type Entry, type Item, type Pages } from '../item.ts';
import { replacesChunks } from './blob-copy.ts';

/**
 * Yields the source's items, and gives each entry the database's entry of that key as `target`. Calls `onExtra` with the
 * entries that only the database has, once the source has been read past them. The old chunks of a blob are not among
 * those entries, because the commit of the new header deletes them.
 */
export async function* pair(
  source: Pages,
  target: Pages<Entry>,
  onExtra: (entries: readonly Entry[]) => Promise<void>,
): Pages {
  const targetPages = target[Symbol.asyncIterator]();
  let targets: readonly Entry[] = [];
  let at = 0;
  let extra: Entry[] = [];
  /** The keys of the blobs whose old chunks may still come. Each is under the one before. */
  let blobs: readonly Uint8Array[] = [];
  const isExtra = ({ key }: Entry): boolean =>
    !isBlobPart(key) ||
    !blobs.flatMap(inlineChunkKeys).some((chunk) => compareBytes(chunk, key) === 0);
  /** Returns false at the end of the database. */
  const load = async (): Promise<boolean> => {
    if (extra.length > 0) await onExtra(extra);
    const next = await targetPages.next();
    [targets, at, extra] = [next.done === true ? [] : next.value, 0, []];
    return next.done !== true;
  };
  let hasMore = true;
  let previous: Entry | undefined;
  try {
    for await (const page of source) {
      const paired: Item[] = [];
      for (const item of page) {
        if (item.kind === 'message') {
          paired.push(item);
          continue;
        }
        if (previous && compareBytes(previous.key, item.key) >= 0) throw outOfOrder(previous, item);
        previous = item;
        let match: Entry | undefined;
        while (match === undefined && hasMore) {
          const entry = targets[at];
          if (entry === undefined) {
            hasMore = await load();
            continue;
          }
          const order = compareBytes(entry.key, item.key);
          if (order > 0) break;
          at += 1;
          if (order === 0) match = entry;
          else if (isExtra(entry)) extra.push(entry);
        }
        paired.push(Object.assign(item, { target: match }));
        if (replacesChunks(item))
          blobs = [...blobs.filter((key) => isUnder(key, item.key)), item.key];
      }
      yield paired;
    }
    while (hasMore) {
      extra = extra.concat(targets.slice(at).filter(isExtra));
      hasMore = await load();
    }
  } finally {
    await targetPages.return?.();
  }
}

function outOfOrder(first: Entry, second: Entry): Error {
  return invalidSource(`${describe(second)} comes after ${describe(first)}, which is out of order`);
}
