/** What a group must do next about a database. It follows from replicated state alone, so any leader can go on (Z-5). */
import {
  acquiredIn,
  isServed,
  ownedEpochOf,
  takesDatabases,
  type DirectoryReads,
} from '../../../storage/index.ts';

/**
 *     send       begin an attempt, or resume one that has lost its sender before the seal
 *     resolve    end an attempt that cannot go on
 *     settle     report the end of an attempt to the first group
 *     release    give up the copy that it has kept, once the owner has no use for it
 *     contest    tell the first group that it acquired the database after the group that the directory names
 *     missing    nothing: it should own the database and does not, so an operator must decide
 *
 * The others are the steps of the same names.
 */
export type NextStep =
  | 'send'
  | 'resolve'
  | 'settle'
  | 'release'
  | 'discard'
  | 'clear'
  | 'claim'
  | 'surrender'
  | 'contest'
  | 'missing';

export function findNextStep(
  directory: DirectoryReads,
  database: number,
  isLive: boolean,
): NextStep | undefined {
  const held = directory.ownershipOf(database);
  const location = directory.locationOf(database);
  const { group, epoch, target, forcedEpoch } = location;
  const { state } = held;
  const { ownNumber } = directory;
  if (state === 'stale') return 'clear';
  if (!isLive) return directory.isFrozen(database) ? 'discard' : undefined;
  const isTarget = target === ownNumber && epoch === held.epoch;
  // Only an operator's decision or a restore leaves it a database that belongs elsewhere (Z-16).
  if (group !== ownNumber && !isTarget && isServed(held))
    return acquiredIn(held) > ownedEpochOf(location) ? 'contest' : 'surrender';
  // Its copy of the directory is behind.
  if (epoch < held.epoch) return undefined;
  if (group !== ownNumber) {
    if (state === 'departed') return 'release';
    if (state === 'absent' || isTarget) return undefined;
    return state === 'arriving' ? 'discard' : 'surrender';
  }
  const lacksCopy = location.needsCopy === true && state === 'absent';
  if (forcedEpoch === epoch && epoch > held.epoch && !lacksCopy)
    return state === 'arriving' ? 'discard' : 'claim';
  if (target === undefined || epoch > held.epoch) {
    if (state === 'leaving') return 'resolve';
    if (!isServed(held)) return 'missing';
    return target === undefined ? undefined : 'send';
  }
  if (state === 'sealed' && directory.groups.get(target)?.isRemoved === true) return 'missing';
  if (state === 'leaving' && !location.isCancelled && takesDatabases(directory, target))
    return 'send';
  return state === 'owned' || state === 'departed' ? 'settle' : 'resolve';
}
