/**
 * A load in another group than the first (Z-19). The database is staged only in that group's catalog:
 *
 *     the group   begin --> records --> publish: the load is complete, and the group owns the database
 *     g1          listLoaded: the directory has the database
 *     the group   mirror: the database is live
 */
import type * as wire from '../../../protos/gen/groups.ts';
import { effectsOf } from '../catalog/catalog-effects.ts';
import type { StagedDatabase } from '../catalog/catalog-record.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { joinWrites, noWrites, type Effects, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { heldFromCreation, neverHeld } from '../directory/ownership.ts';
import { oldVersions } from '../model/old-versions.ts';

/** No group has this number. So a group that is set back to before the load does not serve an empty database. */
const noHome = 0xff_ff_ff_ff;

/** Above the epoch of a missing location, so the group does not surrender a database that it mirrors before the location. */
const acquired = { epoch: 1, ownedEpoch: 1 };

export function isComplete({ number }: StagedDatabase, { directory }: Catalog): boolean {
  return directory.ownerships.has(number);
}

/** The first group lists its own load in the same entry. */
export function publishLoad(
  database: StagedDatabase,
  at: ApplyPosition,
  { catalog, version }: Executor,
): Effects {
  const { directory } = catalog;
  const { id, number } = database;
  const own = (): Writes => directory.putOwnership(number, { ...heldFromCreation, ...acquired });
  if (!directory.isAuthority)
    return effectsOf('done', id, joinWrites(catalog.countStep(database, at), own()));
  const published = catalog.publish(database);
  const isShared = directory.groups.size > 1 && version.current >= oldVersions.placedLoads;
  if (!isShared || !catalog.isLive(number)) return published;
  return { ...published, unreported: joinWrites(own(), locate(catalog, number, { group: 0 })) };
}

function locate({ directory }: Catalog, database: number, place: Partial<wire.Residence>): Writes {
  const first = { revision: 1, home: noHome, ...acquired };
  return directory.putResidence({ ...directory.locationOf(database), ...first, ...place });
}

export function listLoaded(
  { database, id, name, group, region }: wire.LoadedDatabase,
  at: ApplyPosition,
  { catalog, find, version }: Executor,
): Effects {
  const { directory } = catalog;
  if (!directory.isAuthority || directory.groups.get(group)?.isRemoved !== false)
    return effectsOf('notFound', id);
  const stored = { clusterVersion: version.current, find };
  const listed = catalog.list({ number: database, id, name }, at, stored);
  if (listed.writes.size === 0) return listed;
  const located = locate(catalog, database, { group, region });
  return { result: listed.result, writes: joinWrites(listed.writes, located) };
}

export function dropLoad(
  { id, nextStep }: wire.DropLoad,
  at: ApplyPosition,
  { catalog, find, version }: Executor,
): Effects {
  const load = catalog.findStaged(id)?.load;
  if (load === undefined || load.nextStep !== (nextStep ?? load.nextStep))
    return effectsOf('notFound', id);
  const stored = { clusterVersion: version.current, find };
  return catalog.execute({ kind: 'dropDatabase', id }, at, stored);
}

/** A group that was set back into a load has only a part of the database that the directory lists. */
export function discardPartialLoads(
  staged: readonly StagedDatabase[],
  { catalog, version }: Executor,
): Writes {
  const { directory } = catalog;
  if (version.current < oldVersions.placedLoads) return noWrites;
  return new Map(
    staged
      .filter((each) => catalog.isLive(each.number) && !isComplete(each, catalog))
      .flatMap(({ number }) =>
        Array.from(directory.putOwnership(number, { ...neverHeld, state: 'stale' })),
      ),
  );
}
