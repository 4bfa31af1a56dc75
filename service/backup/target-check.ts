/** Finds out whether the target still holds what the progress claims. Others may remove objects from it at any time. */
import type { BackupPoint } from '../../api/model/index.ts';
import type { BackupProgress } from '../../storage/index.ts';
import { beginning, restorableOf, withOpenGap } from './progress.ts';
import type { ListObjects } from '../../storage/backup/continuous/index.ts';

/** Segments that are listed at a time. */
const pageMax = 10_000;

export type CheckOptions = {
  readonly list: ListObjects;
  readonly segmentEntriesMax: number;
  /** Also follow the log from the newest full backup, which lists an object for each second of writes. */
  readonly checksLog: boolean;
};

/** What is left after a loss: the newest full backup, and the end of the unbroken log after it. */
export type Remains = {
  readonly full: BackupPoint | undefined;
  readonly end: BackupPoint;
  readonly hasGap: boolean;
};

/** Returns undefined if nothing is lost that a restore to the newest point needs. */
export async function findLoss(
  progress: BackupProgress,
  options: CheckOptions,
): Promise<Remains | undefined> {
  const { full: recorded } = progress;
  if (recorded === undefined) return undefined;
  const claimed = restorableOf(progress) ?? recorded;
  const full = await newestFull(options.list);
  if (full === undefined) return { full, end: beginning, hasGap: true };
  const hasFull = full.index >= recorded.index;
  if (hasFull && !options.checksLog) return undefined;
  const end = await followLog(full, claimed, options);
  const hasGap = end.index < claimed.index;
  if (hasFull && !hasGap) return undefined;
  // After a newer full backup, retention may have removed the log that was being listed.
  const latest = await newestFull(options.list);
  return (latest?.index ?? 0) > full.index ? undefined : { full, end, hasGap };
}

/** Either way a full backup is due. */
export function withLoss(progress: BackupProgress, { full, end, hasGap }: Remains): BackupProgress {
  const left = { ...progress, full, fullTakenAtMs: 0 };
  return hasGap ? withOpenGap(left, end) : left;
}

async function newestFull(list: ListObjects): Promise<BackupPoint | undefined> {
  const fulls = await list({ kind: 'full', from: 0, countMax: Infinity });
  return fulls.at(-1)?.last;
}

/** Returns how far segments lead from `start` without a hole. Looks no further once `goal` is reached. */
async function followLog(
  start: BackupPoint,
  goal: BackupPoint,
  { list, segmentEntriesMax }: CheckOptions,
): Promise<BackupPoint> {
  let end = start;
  // The segment with the next entry may begin before the full backup.
  let from = Math.max(0, start.index + 1 - segmentEntriesMax);
  while (end.index < goal.index) {
    const page = await list({ kind: 'log', from, countMax: pageMax });
    for (const { first, last } of page) {
      if (first > end.index + 1) return end;
      if (last.index > end.index) end = last;
    }
    if (page.length < pageMax) break;
    from = Math.max(from + 1, page.at(-1)?.first ?? 0);
  }
  return end;
}
