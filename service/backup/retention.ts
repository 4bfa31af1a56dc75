/** Decides which objects of a repository are no longer needed. */
import type { ListObjects, StoredObject } from './repository.ts';

/** Objects of a kind that are listed at a time. */
const batchMax = 1000;

/**
 * Returns the next objects that no restore to `sinceMs` or later needs: those before the newest full backup that is
 * at least so old. Full backups come first, so that none is ever left without its log.
 */
export async function findExpired(
  list: ListObjects,
  sinceMs: number,
): Promise<readonly StoredObject[]> {
  const fulls = await list({ kind: 'full', from: 0, countMax: Infinity });
  const base = fulls.findLast(({ last }) => last.timeMs <= sinceMs)?.last.index;
  if (base === undefined) return [];
  const older = fulls.filter(({ last }) => last.index < base);
  if (older.length > 0) return older.slice(0, batchMax);
  const segments = await list({ kind: 'log', from: 0, countMax: batchMax });
  const gaps = await list({ kind: 'gap', from: 0, countMax: batchMax });
  return [...segments, ...gaps].filter(({ last }) => last.index <= base);
}
