/** When a group deletes its copy of a database that has left it (Z-11, Z-16). */
import { acquiredIn, type groupWire as wire, type Ownership } from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import type { GroupLinks } from '../links.ts';

const inspectMsMax = 5000;
/** An epoch is a time in ms, except that an old record may have an epoch that was counted from 0. */
const countedEpochMax = 2 ** 32;

/** A database that is coming back needs the place. */
export function staysAside({ directory, deps }: GroupContext, database: number): boolean {
  const { asideMs } = directory.ownershipOf(database);
  const isComingBack = directory.locationOf(database).target === directory.ownNumber;
  return asideMs > 0 && deps.clock.wall() < asideMs + deps.limits.asideMs && !isComingBack;
}

/** Returns the time after which the copy lacks writes. A lost group surrenders only when it returns, which is much later. */
export function servedUntilMs({ directory, deps }: GroupContext, database: number): number {
  const held = directory.ownershipOf(database);
  if (held.asideMs !== held.sealedMs) return held.sealedMs;
  const { forcedEpoch, ownedEpoch = 0 } = directory.locationOf(database);
  const takenMs = [forcedEpoch, ownedEpoch].filter(
    (epoch) => epoch > Math.max(acquiredIn(held), countedEpochMax),
  );
  return Math.min(deps.machine.usage.committedMsOf(database) ?? held.sealedMs, ...takenMs);
}

/** Returns the step that the copy is due for, if any. */
export async function decideOnCopy(
  context: GroupContext,
  links: GroupLinks,
  { database, group, target, forcedEpoch }: wire.Residence,
  held: Ownership,
): Promise<wire.IMoveStep | undefined> {
  const { clock, limits, machine } = context.deps;
  const maySetAside = held.asideMs === 0;
  if (maySetAside && forcedEpoch > acquiredIn(held)) return { setAside: true };
  if (target !== context.directory.ownNumber && clock.wall() < held.sealedMs + limits.keptMs)
    return undefined;
  const { inspection } = await links.call(
    group,
    { inspect: database },
    context.deadlineIn(inspectMsMax),
  );
  // The directory may have given the copy back to this group meanwhile.
  if (inspection?.isOwner !== true || context.directory.locationOf(database).group !== group)
    return undefined;
  // The owner was put back to a time before it got this copy's data.
  if (maySetAside && (inspection.ownedEpoch ?? Infinity) <= acquiredIn(held))
    return { setAside: true };
  // A group with a copy is not removed, so its last commits reach its own backup too.
  const { slots } = machine.catalog;
  const hasShipped = context.hasBackedUp(
    Math.max(slots.indexAt(database, held.sealedIndex), slots.knownFrom(database)),
  );
  return machine.backup === undefined || (hasShipped && inspection.isBackedUp)
    ? { discard: true }
    : undefined;
}
