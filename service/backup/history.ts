/**
 * Decides whether the target holds this cluster's past. A cluster that is put back from copies of its directories keeps
 * its id, and uses indexes and terms again for other entries. Only names are compared, since a node cannot decrypt.
 */
import type { Term } from '../../base/brand.ts';
import type { LogStore } from '../../raft/index.ts';
import type { BackupPoint } from '../../api/model/index.ts';
import type { BackupProgress, KvStateMachine } from '../../storage/index.ts';
import { holdsFull } from './progress.ts';
import { entryAt } from './read-segment.ts';
import type { ListObjects, StoredObject } from '../../storage/backup/continuous/index.ts';

/** Segments that are listed at a time. */
const pageMax = 10_000;

export type TargetEnd = {
  readonly fulls: readonly StoredObject[];
  /** The first page of segments from the recorded progress on. */
  readonly segments: readonly StoredObject[];
  /** The last entry in any segment from there on. */
  readonly logEnd: BackupPoint | undefined;
};

export type OwnLog = {
  readonly log: Pick<LogStore, 'firstIndex' | 'lastIndex' | 'termAt' | 'entries'>;
  readonly stateMachine: Pick<KvStateMachine, 'lastApplied'>;
};

export async function readTargetEnd(
  progress: BackupProgress,
  list: ListObjects,
  segmentEntriesMax: number,
): Promise<TargetEnd> {
  const fulls = await list({ kind: 'full', from: 0, countMax: Infinity });
  const isKnown = progress.shipped !== undefined && holdsFull(fulls, progress.full);
  const nearFull = Math.max(0, (fulls.at(-1)?.first ?? 0) - segmentEntriesMax);
  const listFrom = async (from: number): ReturnType<ListObjects> =>
    await list({ kind: 'log', from, countMax: pageMax });
  const segments = progress.shipped === undefined ? [] : await listFrom(progress.segmentStart);
  let logEnd: BackupPoint | undefined;
  for (let page = isKnown ? segments : await listFrom(nearFull); ;) {
    for (const { last } of page) if (last.index > (logEnd?.index ?? 0)) logEnd = last;
    if (page.length < pageMax) return { fulls, segments, logEnd };
    page = await listFrom((page.at(-1)?.first ?? 0) + 1);
  }
}

/**
 * Returns true if the target has an entry that this cluster did not commit. `unshippedTerm` is the leader's term, as
 * long as it has stored nothing. That tells histories apart even while log time stalls after a clock was ahead.
 */
export function hasDiverged(
  { fulls, logEnd }: TargetEnd,
  { log, stateMachine }: OwnLog,
  unshippedTerm: Term | undefined,
): boolean {
  const isForeign = (point: BackupPoint | undefined, isState: boolean): boolean => {
    if (point === undefined) return false;
    if (point.index > stateMachine.lastApplied) return true;
    const entry = entryAt(log, point.index);
    if (entry === undefined) return unshippedTerm !== undefined && point.index > log.lastIndex;
    if (entry.term === unshippedTerm) return true;
    // A state has the latest time of all its entries.
    return isState ? entry.stampedAt > point.timeMs : entry.stampedAt !== point.timeMs;
  };
  return isForeign(logEnd, false) || isForeign(fulls.at(-1)?.last, true);
}
