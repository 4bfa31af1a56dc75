/** A database of which no group has a copy stays unavailable until a replacement gives it data (Z-20). */
import * as wire from '../../../protos/gen/groups.ts';
import type { CatalogReads } from '../catalog/catalog.ts';
import { isServed } from '../directory/ownership.ts';

/** A group claims a database by itself only in the forced epoch, so the epoch after that makes a group of any release wait. */
export function forcedEpochs(forcedEpoch: number, waits: boolean): Partial<wire.Residence> {
  const epoch = forcedEpoch + Number(waits);
  return { forcedEpoch, epoch, ownedEpoch: epoch };
}

/** For the location of a database without an owner. */
export function awaitsRestore({ forcedEpoch, epoch, target }: wire.Residence): boolean {
  return forcedEpoch > 0 && epoch === forcedEpoch + 1 && target === undefined;
}

export function isAtRest(catalog: CatalogReads, database: number): boolean {
  return catalog.isLive(database) && catalog.directory.ownershipOf(database).state === 'owned';
}

/** Returns the claim that the swap needs, if the database waits for the swap in this group. */
export function claimBeforeSwap(
  { database, copy, kept }: wire.SwapData,
  catalog: CatalogReads,
): wire.MoveStep | undefined {
  const { directory } = catalog;
  const location = directory.locationOf(database);
  const isDue =
    location.group === directory.ownNumber &&
    awaitsRestore(location) &&
    !isServed(directory.ownershipOf(database)) &&
    [copy, kept].every((each) => isAtRest(catalog, each));
  const claim = { database, epoch: location.epoch, claim: true };
  return isDue ? wire.MoveStep.decode(wire.MoveStep.encode(claim).finish()) : undefined;
}
