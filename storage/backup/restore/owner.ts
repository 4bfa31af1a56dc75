/** Decides which group's backup has a database as it was at one moment (Z-11). */
import { defaultDatabaseName, isServed } from '../../index.ts';
import type { groupWire as wire, Ownership, KvStateMachine } from '../../index.ts';

/** What one group's restored state says about a database's name. */
export type Sighting = {
  readonly group: number;
  /** False if the group's backup ends before the moment, so that this is an earlier state. */
  readonly isCovered: boolean;
  readonly time: number;
  /** Of the directory. Undefined for a backup of one database, which has none. */
  readonly version: number | undefined;
  /** Undefined if no database has the name. */
  readonly location: Pick<wire.Residence, 'database' | 'group' | 'target'> | undefined;
  readonly held: Ownership;
};

export function numberOfDatabase({ catalog }: KvStateMachine, name: string): number | undefined {
  return name === defaultDatabaseName ? 0 : catalog.findByName(name)?.number;
}

/** Returns the index in the database's newest versionstamp; undefined unless this group owns it. */
export function stampedIndexOf(machine: KvStateMachine, name: string): number | undefined {
  const { directory, slots } = machine.catalog;
  const database = numberOfDatabase(machine, name);
  return database !== undefined && directory.serves(database)
    ? machine.lastApplied + slots.offsetOf(database)
    : undefined;
}

/** Returns true if the data began empty after a move by force, in any release. Only such data is in the spare slot. */
export function isStandIn({ catalog }: KvStateMachine, database: number): boolean {
  const { forcedEpoch, spareSlot } = catalog.directory.locationOf(database);
  return forcedEpoch > 0 && catalog.slots.of(database) === spareSlot;
}

export function withNewestDirectory<Seen extends Sighting>(all: readonly Seen[]): Seen | undefined {
  return all
    .filter(({ version }) => version !== undefined)
    .toSorted((a, b) => (b.version ?? 0) - (a.version ?? 0))[0];
}

/** `all` has at most one sighting for each group. Returns undefined if none is known to be complete and current. */
export function chooseOwner<Seen extends Sighting>(all: readonly Seen[]): Seen | undefined {
  const newest = withNewestDirectory(all);
  const { database, group, target } = newest?.location ?? {};
  const same = all.filter(
    ({ location }) => location !== undefined && location.database === database,
  );
  const isCurrent = (seen: Seen): boolean => {
    const { held, isCovered } = seen;
    if (seen.version === undefined && seen.time >= (newest?.time ?? 0)) return isCovered;
    if (!same.includes(seen)) return false;
    // The backup of a former owner may end before the database left.
    if (isServed(held)) return isCovered && (seen.group === group || seen.group === target);
    const peer = same.find((other) => other.group === held.peer);
    if (peer?.held.epoch !== held.epoch) return false;
    // A sealed copy is current until the target activates its own. After an abort, it never will.
    if (peer.held.state === 'arriving')
      return peer.isCovered && (held.state === 'sealed' || held.state === 'departed');
    return (
      isCovered &&
      held.state === 'sealed' &&
      (peer.held.state === 'stale' || peer.held.state === 'absent') &&
      peer.held.sealedIndex === 0
    );
  };
  // Log time never goes back in a move (Z-7).
  return all.filter(isCurrent).toSorted((a, b) => b.time - a.time)[0];
}
