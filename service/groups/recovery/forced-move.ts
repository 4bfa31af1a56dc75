/** Which group may take a database by force (Z-16). */
import { GroupConflictError, NoLeaderError } from '../../../api/index.ts';
import { formatTime } from '../../../base/format.ts';
import type { groupWire as wire } from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import type { GroupLinks } from '../links.ts';
import type { Survey } from '../balancing/projection.ts';
import { byNewestCopy, findOwnerless, surveyMsMax } from '../balancing/survey.ts';

type ForcedMove = {
  readonly location: wire.Residence;
  readonly group: wire.Group;
  readonly takesCopy: boolean;
};

/** Resolves when no group owns the database, and the given group may take it. `taken`: the group has done so. */
export async function prepareForcedMove(
  context: GroupContext,
  links: GroupLinks,
  survey: Survey,
  { location, group, takesCopy }: ForcedMove,
): Promise<'taken' | 'copy' | 'noCopy'> {
  const { database, target, epoch, forcedEpoch } = location;
  const ask = async (number: number, request: wire.IGroupRequest): Promise<wire.GroupResponse> =>
    await links.call(number, request, context.deadlineIn(surveyMsMax));
  const hasOwner = !findOwnerless(survey).includes(database);
  const isThere = hasOwner && location.group === group.number && target === undefined;
  if (isThere && (forcedEpoch > 0 || takesCopy)) return 'taken';
  if (hasOwner && !takesCopy)
    throw new GroupConflictError(
      'only a database that no group owns can be moved by force; if its group is lost for good, remove that by force first',
    );
  if (survey.groups.some(({ number }) => number === target))
    throw new GroupConflictError(
      'the target of its last move may own it; wait until that move has ended',
    );
  const inspected = await Promise.all(
    survey.groups.map(async ({ number, name }) => ({
      name,
      ...(await ask(number, { inspect: database })).inspection,
    })),
  );
  const copies = inspected
    .filter(({ hasCopy, isOwner }) => hasCopy === true || isOwner === true)
    .toSorted(byNewestCopy);
  const [newest] = copies;
  if (takesCopy && !copies.some(({ name, hasCopy }) => name === group.name && hasCopy === true))
    throw new GroupConflictError(
      `group ${group.name} keeps no copy of the database; see "kvorum group list"`,
    );
  if (!takesCopy && newest !== undefined && newest.name !== group.name) {
    const time = newest.sealedMs ? `, from ${formatTime(newest.sealedMs)}` : '';
    throw new GroupConflictError(
      `group ${newest.name} has a complete copy${time}, and no other is newer; move the database there by force`,
    );
  }
  if (!hasOwner) return newest === undefined ? 'noCopy' : 'copy';
  const { outcome } = await ask(location.group, {
    step: { database, epoch, surrender: group.number },
  });
  if (outcome !== 'done') throw new NoLeaderError('the database changed groups at the same time');
  return 'copy';
}
