/** The steps by which the progress of continuous backup changes, as pure functions. */
import type { BackupStatus } from '../../api/index.ts';
import { asLogIndex } from '../../base/brand.ts';
import type { BackupPoint } from '../../api/model/index.ts';
import type { BackupProgress, BackupState } from '../../storage/index.ts';
import type { StoredObject } from '../../storage/backup/continuous/index.ts';
import { stampOfPoint, type CatalogReads } from '../../storage/index.ts';

/** Older gaps are recorded only in the target. */
const gapsMax = 16;

export const beginning: BackupPoint = { index: asLogIndex(0), timeMs: 0 };

/** Returns the progress that this cluster has made, which is none after a recovery. */
export function progressOf({ progress }: BackupState, clusterId: string): BackupProgress {
  return progress?.clusterId === clusterId ? progress : noProgress(clusterId);
}

export function noProgress(clusterId: string): BackupProgress {
  return {
    clusterId,
    shipped: undefined,
    segmentStart: 0,
    full: undefined,
    fullTakenAtMs: 0,
    gaps: [],
    hasUnstoredGap: false,
    problem: undefined,
    running: undefined,
  };
}

export function describeBackup(
  state: BackupState,
  clusterId: string,
  catalog: CatalogReads,
): BackupStatus {
  const stamped = (point: BackupPoint): BackupPoint => ({
    ...point,
    ...stampOfPoint(catalog, point.index),
  });
  const { target, everyMs, keepMs, recipients } = state.setting;
  const progress = progressOf(state, clusterId);
  const { full, gaps, problem, history } = progress;
  const restorable = restorableOf(progress);
  return {
    target,
    everyMs,
    keepMs,
    isEncrypted: recipients.length > 0,
    recipients,
    restorable: restorable && stamped(restorable),
    lastFull: full && stamped(full),
    problem,
    gaps: gaps.map(({ after, until }) => ({
      after: stamped(after),
      until: until && stamped(until),
    })),
    ...(history !== undefined && { history }),
  };
}

/** The newest point that the target can restore. */
export function restorableOf({ shipped, full, gaps }: BackupProgress): BackupPoint | undefined {
  const logEnd = shipped ?? gaps.at(-1)?.after ?? beginning;
  return logEnd.index > (full?.index ?? 0) ? logEnd : full;
}

/** The target restores nothing after `end`, and its log cannot be continued. */
export function withOpenGap(progress: BackupProgress, end: BackupPoint): BackupProgress {
  // A full backup may be ahead of the log. The entries in between will never be shipped either.
  const logEnd = progress.shipped ?? progress.gaps.find(({ until }) => !until)?.after ?? end;
  const after = logEnd.index < end.index ? logEnd : end;
  const closed = progress.gaps.filter(({ until }) => until !== undefined);
  const gaps = [...closed, { after, until: undefined }].slice(-gapsMax);
  return { ...progress, shipped: undefined, gaps };
}

/** The full backup at `full` starts a new unbroken log. */
export function withClosedGap(progress: BackupProgress, full: BackupPoint): BackupProgress {
  const last = progress.gaps.at(-1);
  if (last === undefined || last.until !== undefined) return progress;
  const gaps = [...progress.gaps.slice(0, -1), { after: last.after, until: full }];
  return { ...progress, gaps, hasUnstoredGap: true };
}

/**
 * Corrects a new leader's progress by what the target holds: its full backups, and its segments from `segmentStart` on.
 * It holds more if the old leader could not record its last segments, and less if it was emptied or is not shared.
 */
export function reconcile(
  progress: BackupProgress,
  stored: { readonly fulls: readonly StoredObject[]; readonly segments: readonly StoredObject[] },
): BackupProgress {
  let { shipped, segmentStart } = progress;
  if (shipped === undefined) return progress;
  const recorded = shipped.index;
  const newest = stored.fulls.at(-1)?.last;
  const newestIndex = newest?.index ?? 0;
  let isStored = newestIndex >= recorded;
  for (const { first, last } of stored.segments) {
    if (first > shipped.index + 1 || last.index < shipped.index) continue;
    isStored ||= first <= recorded;
    shipped = last;
    segmentStart = first;
  }
  if (isStored && newestIndex >= (progress.full?.index ?? 0)) {
    const full = holdsFull(stored.fulls, progress.full) ? progress.full : newest;
    return { ...progress, shipped, segmentStart, full };
  }
  return withOpenGap({ ...progress, shipped, full: newest }, newest ?? beginning);
}

export function holdsFull(fulls: readonly StoredObject[], full: BackupPoint | undefined): boolean {
  return fulls.some(({ last }) => last.index === full?.index && last.timeMs === full.timeMs);
}
