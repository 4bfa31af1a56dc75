/** Reads from one group's restored state what the choice of an owner needs (Z-11). */
import { neverHeld } from '../../index.ts';
import { numberOfDatabase, type Sighting } from './owner.ts';
import type { RestoredState } from './replay.ts';

export function sight(
  { machine, header, time }: RestoredState,
  name: string,
  backup: Pick<Sighting, 'group' | 'isCovered'>,
): Sighting & { readonly ownerName: string } {
  const { directory } = machine.catalog;
  const database = numberOfDatabase(machine, name);
  const location = database === undefined ? undefined : directory.locationOf(database);
  return {
    ...backup,
    time: header.database === undefined ? time : Math.max(time, header.savedAt),
    version: header.database === undefined ? directory.version : undefined,
    location,
    held: database === undefined ? neverHeld : directory.ownershipOf(database),
    ownerName: directory.groups.get(location?.group ?? 0)?.name ?? 'g1',
  };
}
