/** Stops a group that has learned that it is out of date (Z-13, Z-14). A reconnection, a restore or a recovery ends that. */
import type * as wire from '../../../protos/gen/groups.ts';
import type { Effects } from '../effects.ts';
import type { Directory, DirectoryReads } from '../directory/directory.ts';
import { generationOf, hasWritten, isNewerGroup } from '../directory/history.ts';
import { ended } from './move-steps.ts';

/** Returns true if another group knows of a change that this first group has lost. */
export function provesStale(
  { isAuthority, identity, groups }: DirectoryReads,
  { group, version = 0 }: Partial<wire.Witness>,
): boolean {
  const isSuccessor = generationOf(group) > generationOf(groups.get(group?.number ?? 0));
  // A stale group still lists a successor, or nobody might tell the group that it replaces.
  if (identity?.fence === 'stale') return isSuccessor;
  return isAuthority && (isSuccessor || !hasWritten(identity, version));
}

export function fenceStale(witness: wire.Witness, directory: Directory): Effects {
  if (!provesStale(directory, witness)) return ended('done');
  const { group, first, rootId } = witness;
  const identity = directory.identity ?? { rootId };
  // The reconnection needs the witness's address.
  const listed = [first, group].flatMap((each) =>
    each !== undefined && isNewerGroup(each, directory.groups.get(each.number))
      ? [...directory.putGroup(each)]
      : [],
  );
  const fenced = directory.putIdentity({ ...identity, fence: 'stale', wasDetached: true });
  return ended('done', new Map([...listed, ...fenced]));
}

export function fenceReplaced(successor: wire.Group, directory: Directory): Effects {
  const own = directory.groups.get(directory.ownNumber);
  if (own === undefined || isNewerGroup(own, successor)) return ended('done');
  return ended(
    'done',
    directory.putIdentity({ ...directory.identity, fence: 'replaced', wasDetached: true }),
  );
}
