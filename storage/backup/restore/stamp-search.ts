/** Finds the log entry that has a versionstamp, by what a restored state remembers of its offsets (N-10, Z-6). */
import type { KvStateMachine } from '../../index.ts';
import { numberOfDatabase } from './owner.ts';
import type { Goal } from './plan.ts';

/**
 * Returns the log index that has `stamp`, in the database or else in the group. It is beyond the applied index if the
 * offsets stay as they are. Undefined if the stamp was jumped over or is forgotten, and if another group has the database.
 */
export function findStamp(
  machine: KvStateMachine,
  stamp: number,
  name: string | undefined,
): number | undefined {
  const { slots } = machine.catalog;
  const found = holdersOf(machine, name).flatMap((database) => {
    const index = slots.indexAt(database, stamp);
    const since = database === undefined ? 0 : slots.replacedAt(database);
    const isKnown = index >= Math.max(since, slots.knownFrom(database));
    return isKnown && slots.stampAt(database, index) === stamp ? [index] : [];
  });
  return found.length === 0 ? undefined : Math.min(...found);
}

/** Returns true if no earlier versionstamp of the database, from another log, can pass for a point of this log. */
export function hasOneLog({ catalog: { slots } }: KvStateMachine, database: number): boolean {
  const since = slots.replacedAt(database);
  return since === 0 || slots.stampAt(database, since) === slots.stampAt(undefined, since);
}

/** Returns whose versionstamp it may be. Undefined stands for the group, whose stamps the backup commands print. */
function holdersOf(
  machine: KvStateMachine,
  name: string | undefined,
): readonly (number | undefined)[] {
  const { directory } = machine.catalog;
  const isOnlyGroup = directory.groups.size <= 1;
  if (name === undefined) return isOnlyGroup ? [undefined, findOnlyOffset(machine)] : [undefined];
  const database = numberOfDatabase(machine, name);
  if (database === undefined || !directory.serves(database)) return [];
  const isDistinct = machine.catalog.slots.groupOffset > 0 || hasOneLog(machine, database);
  return isOnlyGroup && isDistinct ? [database, undefined] : [database];
}

/** Returns a database with an offset of its own. If there are two such offsets, a stamp may name two entries. */
function findOnlyOffset({ catalog }: KvStateMachine): number | undefined {
  const { slots } = catalog;
  const all = [0, ...catalog.databasesAfter('', Infinity).map(({ number }) => number)];
  const ahead = all.filter((database) => slots.ownOffsetOf(database) > 0);
  return new Set(ahead.map((each) => slots.ownOffsetOf(each))).size === 1 ? ahead[0] : undefined;
}

/** Returns why a state that was not chosen among all groups may not be the database as it was at `goal`. */
export function findDoubt(
  machine: KvStateMachine,
  name: string,
  goal: Goal,
): 'another owner' | 'another point' | undefined {
  const database = numberOfDatabase(machine, name);
  if (database === undefined) return undefined;
  if (!machine.catalog.directory.serves(database)) return 'another owner';
  const isAtGoal =
    goal.kind !== 'versionstamp' ||
    hasOneLog(machine, database) ||
    findStamp(machine, goal.index, name) === machine.lastApplied;
  return isAtGoal ? undefined : 'another point';
}
