/**
 * Whether this group is still what the others take it for (Z-13, Z-14). Every call between groups, and its response,
 * says what its sender knows. The side that turns out to be out of date fences itself.
 */
import type { Term } from '../../../base/brand.ts';
import {
  groupRecordOf,
  isNewerGroup,
  provesStale,
  toStoredRecords,
  type groupWire as wire,
} from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';

/** A cluster whose groups were all restored has a public id of its own. */
export function publicIdOf(identity: wire.GroupIdentity | undefined): string | undefined {
  return identity?.publicId ?? identity?.rootId;
}

/** Returns the record that has replaced or removed the caller, if this node knows of one. */
export function findSuccessorOf(
  { directory, deps }: GroupContext,
  { caller, to, rootId, publicId }: wire.GroupRequest,
): wire.Group | undefined {
  const { identity, groups } = directory;
  // A restored group may be a test copy of production, so it must not tell a caller to stop.
  if (caller === undefined || identity?.rootId !== rootId || identity.isDetached) return undefined;
  // The same holds for a reconnected test copy, which the caller reaches at the address of a stopped group.
  if (to !== deps.clusterId && publicId !== publicIdOf(identity)) return undefined;
  const listed = groups.get(caller.number);
  if (listed === undefined || !isNewerGroup(listed, caller)) return undefined;
  return listed.isRemoved || listed.clusterId !== caller.clusterId ? listed : undefined;
}

/** Commits what this node has heard, so that the whole group stops, also after a restart. */
export async function yieldToSuccessor(context: GroupContext, term: Term): Promise<void> {
  const { successor, deps } = context;
  if (successor === undefined) return;
  if (successor.clusterId === deps.clusterId) {
    const records = toStoredRecords(new Map([groupRecordOf(successor)]));
    await context.change(term, { mirror: { records } });
  } else await context.change(term, { replaced: successor });
}

/** Fences the first group if another group knows of a change that it has lost. Does nothing on any other node than its leader. */
export async function checkWitness(
  context: GroupContext,
  witness: Partial<wire.Witness>,
): Promise<void> {
  const { term, directory } = context;
  if (term === undefined || context.awaitsEnlistment) return;
  // A new group has no identity either, and the first group calls it.
  if (directory.identity === undefined && (witness.group?.number ?? 0) === 0) return;
  if (!provesStale(directory, witness)) return;
  await context.change(term, { stale: { ...witness, first: { ...context.own, revision: 1 } } });
}
