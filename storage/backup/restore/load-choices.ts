/** Decides what a restore of one database loads, and whether an interrupted load continues. Nothing here calls the cluster. */
import type { Quota } from '../../../api/model/index.ts';
import type { Clock } from '../../../base/clock.ts';
import { defaultDatabaseName, hasAllResults } from '../../index.ts';
import { BackupError } from '../errors.ts';
import { chooseFloor, isFloorValid, type ClusterPosition } from './floor.ts';
import type { LoadMark, LoadSource } from './load-database.ts';
import type { RestoredState } from './replay.ts';

/** Where the cluster wants the data (Z-19). */
type Plan = { readonly group: string };

/** What an interrupted command has recorded of its load. */
export type BegunLoad = LoadMark & {
  readonly name: string;
  readonly group: string;
  readonly floor: number | undefined;
};

export function findDatabase({ machine, header }: RestoredState, name: string): number {
  const held =
    header.database === undefined
      ? [{ name: defaultDatabaseName, number: 0 }, ...machine.catalog.databasesAfter('', Infinity)]
      : [header.database];
  const found = held.find((database) => database.name === name);
  if (found !== undefined) return found.number;
  const names = held.map((database) => database.name);
  throw new BackupError(
    'NOT_FOUND',
    `at that point the backup has no database "${name}", only ${names.slice(0, 20).join(', ')}${names.length > 20 ? ', …' : ''}`,
  );
}

export function chooseSource(
  state: RestoredState,
  database: number,
  into: {
    readonly plan: Plan;
    readonly cluster: ClusterPosition | undefined;
    readonly clock: Pick<Clock, 'wall'>;
  },
): LoadSource {
  const { machine, header } = state;
  const { plan, cluster, clock } = into;
  return {
    machine,
    database,
    floor: chooseFloor(state, database, { cluster, clock, group: plan.group }),
    withResults: hasAllResults(machine, header.database !== undefined),
  };
}

/** A continued load keeps the floor of `begun`. The load itself compares the data that it has sent. */
export function canContinue(
  begun: BegunLoad,
  source: LoadSource,
  { name, group }: Pick<BegunLoad, 'name' | 'group'>,
): boolean {
  return begun.name === name && begun.group === group && isFloorValid(begun.floor, source);
}

export function hasLimit(quota: Quota): boolean {
  return Object.values(quota).some((limit) => limit > 0);
}

/**
 * Decides whether to set the backup's quota. A database that is replaced while it is served keeps a quota of its own,
 * like its tokens. `served.quota` is undefined if the database's group does not respond.
 */
export function chooseQuota(
  saved: Quota,
  served: { readonly quota: Quota | undefined } | undefined,
): 'set' | 'leave' | 'unknown' {
  if (!hasLimit(saved)) return 'leave';
  if (served === undefined) return 'set';
  if (served.quota === undefined) return 'unknown';
  return hasLimit(served.quota) ? 'leave' : 'set';
}
