/** Decides which objects of a repository restore a point. Pure. */
import { findIntervals, planRestore } from '../intervals.ts';
import type { Interval, RestorePlan } from '../intervals.ts';
import { isContinuousFull, type RepositoryObject } from '../repository.ts';

/** A restore gives the state after the last commit at or before this point. */
export type Goal =
  | { readonly kind: 'end' }
  | { readonly kind: 'time'; readonly time: number }
  /** The two parts of a versionstamp: every entry up to `index`, and the first `order` commits of the next. */
  | {
      readonly kind: 'versionstamp';
      readonly index: number;
      readonly order: number;
      /** If present, `index` is a stamp of this database or of the group, and not a log index; see `findStamp`. */
      readonly stampOf?: { readonly database: string | undefined };
    };

/** `objects` are of one cluster. Backups of only `database` count too. The plan is undefined if `goal` is in no interval. */
export function planGoal(
  objects: readonly RepositoryObject[],
  goal: Goal,
  database?: string,
): { readonly plan: RestorePlan | undefined; readonly intervals: readonly Interval[] } {
  const intervals = findIntervals(objects, database);
  if (goal.kind !== 'versionstamp') return { plan: planRestore(intervals, goal), intervals };
  const index = goal.order === 0 ? goal.index : goal.index + 1;
  // A full backup cannot be taken back into its last entry.
  const earlier = objects.filter(({ kind, last }) => kind !== 'full' || last.index <= goal.index);
  const plan = planRestore(findIntervals(earlier, database), { kind: 'index', index });
  return { plan, intervals };
}

/** The minute between two watermarks, with time to store one. */
const unconfirmedMsMax = 75_000;

/**
 * Returns the end of a continuous backup, if `time` follows it so closely that the next watermark was not yet due. An
 * idle cluster that is lost leaves such an end. So does a backup that has just begun to lag.
 */
export function findRecentEnd(
  objects: readonly RepositoryObject[],
  time: number,
  database?: string,
): number | undefined {
  const intervals = findIntervals(objects, database);
  const end = intervals.at(-1)?.last;
  if (end === undefined || !objects.some(isContinuousFull)) return undefined;
  if (objects.some(({ kind, last }) => kind !== 'full' && last.index > end.index)) return undefined;
  const endTime = Math.max(...intervals.map(({ last }) => last.time));
  return endTime < time && time <= endTime + unconfirmedMsMax ? endTime : undefined;
}
