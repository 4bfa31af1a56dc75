/** Decides, from a repository's listing alone, which backups of which groups a restore reads. */
import type { GroupLabel } from '../format/group-header.ts';
import { latestTimeOf } from '../histories.ts';
import type { Interval, RestorePlan } from '../intervals.ts';
import type { RepositoryObject } from '../repository.ts';
import type { Goal } from './plan.ts';

/** A jump, or a load with an offset, puts versionstamps at least this far ahead of the log. */
const offsetMin = 2 ** 31;

/** A group has a folder for each cluster id that it has had. */
export type Folder = Omit<GroupLabel, 'rootId'> & {
  readonly clusterId: string;
  readonly objects: readonly RepositoryObject[];
  readonly intervals: readonly Interval[];
};

/** From a full backup up to the next. `segments` are those of the whole interval. */
export type Span = RestorePlan & { readonly end: Interval['last'] };

export function covers({ intervals }: Folder, goal: Goal): boolean {
  return intervals.some(
    ({ first, last }) =>
      goal.kind !== 'time' || (first.time <= goal.time && goal.time <= last.time),
  );
}

/** Prefers the folder that covers the moment, then the chosen one, the running one, and the newest. */
export function oneForEachGroup(
  folders: readonly Folder[],
  { goal, cluster }: { readonly goal: Goal; readonly cluster?: string | undefined },
  runningIds: readonly string[],
): readonly Folder[] {
  const rank = (folder: Folder): number =>
    4 * Number(covers(folder, goal)) +
    2 * Number(cluster !== undefined && folder.clusterId.startsWith(cluster.toLowerCase())) +
    Number(runningIds.includes(folder.clusterId));
  const ascending = folders
    .filter(({ intervals }) =>
      intervals.some(({ first }) => goal.kind !== 'time' || first.time <= goal.time),
    )
    .toSorted((a, b) => rank(a) - rank(b) || latestTimeOf(a.objects) - latestTimeOf(b.objects));
  return [...new Map(ascending.map((folder) => [folder.number, folder])).values()];
}

export function isBeyondLog(
  { index }: { readonly index: number },
  { intervals }: Pick<Folder, 'intervals'>,
): boolean {
  return index > (intervals.at(-1)?.last.index ?? Infinity) + offsetMin;
}

/** Newest first. */
export function findSpans(folders: readonly Pick<Folder, 'intervals'>[]): readonly Span[] {
  return folders
    .flatMap(({ intervals }) => intervals)
    .flatMap(({ fulls: all, segments, last }) => {
      // A saved backup may be encrypted to another key than the log.
      const fulls = all.filter(({ isContinuous }, at) => isContinuous || at === 0);
      return fulls.map((full, at) => ({ full, segments, end: fulls[at + 1]?.last ?? last }));
    })
    .toSorted((a, b) => b.end.time - a.end.time);
}
