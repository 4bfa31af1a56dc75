/**
 * The *floor* of a restored database: the stamp above which its versionstamps continue. A program may still hold a
 * versionstamp from the backup, or from a commit after the restored point. Without a floor, a group with lower stamps
 * could give that versionstamp to another commit, and a stale check would pass (Z-6, N-10).
 */
import type { Clock } from '../../../base/clock.ts';
import { jump, noJumps, oldVersions, readClock } from '../../index.ts';
import type { LoadSource } from './load-database.ts';
import type { RestoredState } from './replay.ts';

/** More entries than another log can have had after the restored point. */
const laterEntriesMax = 2 ** 32;

/** What a node of the running cluster reports. */
export type ClusterPosition = {
  readonly clusterId?: string | undefined;
  readonly commitIndex: number;
};

type Destination = {
  readonly cluster: ClusterPosition | undefined;
  /** The group that takes the load. */
  readonly group: string;
  readonly clock: Pick<Clock, 'wall'>;
};

/** Returns undefined if the copy stays in the log that it comes from. */
export function chooseFloor(
  state: RestoredState,
  database: number,
  into: Destination,
): number | undefined {
  if (staysInLog(state, database, into)) return undefined;
  return stampOf(state, database) + jumpedSince(state, into.clock) + laterEntriesMax;
}

/** Returns true if a load that began with `stored` may go on, although the state has advanced and now needs `floor`. */
export function isFloorValid(
  stored: number | undefined,
  { machine, database, floor }: LoadSource,
): boolean {
  if (stored === undefined) return floor === undefined;
  const stamp = machine.lastApplied + machine.catalog.slots.offsetOf(database);
  return stored >= (floor ?? Infinity) || stored >= stamp + laterEntriesMax / 2;
}

/** Returns the restored point as the database's clients know it, which differs from the group's log by an offset. */
export function versionstampOf(state: RestoredState, database: number): string {
  return stampOf(state, database).toString(16).padStart(16, '0') + state.versionstamp.slice(16);
}

function stampOf({ machine, versionstamp }: RestoredState, database: number): number {
  const { slots, directory } = machine.catalog;
  // Within a move, the group's log goes on without the database.
  if (!directory.serves(database)) return directory.ownershipOf(database).sealedIndex - 1;
  return Number.parseInt(versionstamp.slice(0, 16), 16) + slots.offsetOf(database);
}

function staysInLog(
  { machine, header }: RestoredState,
  database: number,
  { cluster, group }: Destination,
): boolean {
  const { slots, directory } = machine.catalog;
  return (
    group === 'g1' &&
    header.clusterId === cluster?.clusterId &&
    // A cluster that was put back from copies may not have reached the backup's index again.
    machine.lastApplied <= cluster.commitIndex &&
    slots.ownOffsetOf(database) === 0 &&
    (header.group?.number ?? directory.ownNumber) === 0
  );
}

/** Returns how far the source's elections until now can have moved its stamps. */
function jumpedSince({ machine, time }: RestoredState, clock: Destination['clock']): number {
  if (machine.clusterVersion < oldVersions.versionstampJumps) return 0;
  const { jumps = noJumps(machine.lastApplied, time), groupOffset } = machine.catalog.slots;
  const { steps } = jump(jumps, machine.lastApplied, readClock(clock, undefined));
  return (steps.at(-1)?.offset ?? groupOffset) - groupOffset;
}
