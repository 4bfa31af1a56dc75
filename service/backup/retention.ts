/** Decides which objects of a repository are no longer needed. */
import type { BackupPoint } from '../../api/model/index.ts';
import { holdsFull } from './progress.ts';
import type { ListObjects, StoredObject } from '../../storage/backup/continuous/index.ts';

/** Objects of a kind that are listed at a time. */
const batchMax = 1000;

type Retention = {
  readonly sinceMs: number;
  /** The newest full backup that the cluster knows to be its own. */
  readonly full: BackupPoint | undefined;
  readonly isDamaged: (full: StoredObject) => Promise<boolean>;
};

/**
 * Returns the next objects that no restore to `sinceMs` or later needs: those before the newest intact full backup
 * that is at least so old. Full backups come first, so that none is ever left without its log.
 */
export async function findExpired(
  list: ListObjects,
  { sinceMs, full, isDamaged }: Retention,
): Promise<readonly StoredObject[]> {
  const fulls = await list({ kind: 'full', from: 0, countMax: Infinity });
  if (full === undefined || !holdsFull(fulls, full)) return [];
  const old = fulls.filter(({ last }) => last.timeMs <= sinceMs && last.index <= full.index);
  let kept = old.pop();
  while (kept !== undefined && old.length > 0 && (await isDamaged(kept))) kept = old.pop();
  if (kept === undefined) return [];
  const base = kept.last.index;
  const older = fulls.filter(({ last }) => last.index < base);
  if (older.length > 0) return older.slice(0, batchMax);
  const segments = await list({ kind: 'log', from: 0, countMax: batchMax });
  const gaps = await list({ kind: 'gap', from: 0, countMax: batchMax });
  return [...segments, ...gaps].filter(({ last }) => last.index <= base);
}
