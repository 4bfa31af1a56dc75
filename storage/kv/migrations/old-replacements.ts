/** Before cluster version 5, a replacement left the results of the old data in place. This finds such results. */
import { firstSlotOf } from '../catalog/slots.ts';
import type { DatabaseNumber } from '../../../base/brand.ts';
import type { CatalogReads } from '../catalog/catalog.ts';
import { acquiredIn } from '../directory/ownership.ts';
import { plainSpace, type ResultSpace, type SpaceChanges } from '../catalog/result-spaces.ts';
import { oldVersions } from '../model/old-versions.ts';

type Reads = Pick<CatalogReads, 'slots' | 'directory'>;

/** Returns the index in the versionstamp of the database's last replacement; 0 if a move has hidden that index. */
function knownReplacementOf({ slots, directory }: Reads, database: DatabaseNumber): number {
  const since = slots.replacedAt(database);
  const hasArrived = acquiredIn(directory.ownershipOf(database)) > 0;
  return since > 0 && (!hasArrived || slots.isSwapped(database))
    ? since + slots.offsetOf(database)
    : 0;
}

/** Returns the database's space as cluster version 5 has it, or would have it after a rise. */
export function resultSpaceOf(
  catalog: Reads,
  database: DatabaseNumber,
  version: number,
): ResultSpace {
  const { slots } = catalog;
  if (version >= oldVersions.resultSpaces) return slots.results.of(database);
  // A database in another slot was replaced at some time, at the latest just before its arrival.
  const replacedAt =
    slots.of(database) === firstSlotOf(database)
      ? knownReplacementOf(catalog, database)
      : slots.replacedAt(database) + slots.offsetOf(database);
  return { ...plainSpace(database), replacedAt, doubtfulBefore: replacedAt };
}

/** Returns the records to store at the rise from `version`. */
export function spacesAtRise(catalog: Reads, version: number): SpaceChanges {
  return new Map(
    catalog.slots.assigned
      .filter((database) => catalog.directory.ownershipOf(database).state !== 'arriving')
      .map((database) => [database, resultSpaceOf(catalog, database, version)] as const)
      .filter(([, { replacedAt }]) => replacedAt > 0),
  );
}
