/** What `db move --force` would lose. */
import type { GroupsOverview } from '../../api/index.ts';
import { CommandError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';

type ForcedMove = {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly takeCopy: boolean;
  readonly empty?: boolean;
};

/** Throws if the cluster would refuse the choice of the copy. */
export function previewForcedMove(
  overview: GroupsOverview,
  { name, from, to, takeCopy, empty = false }: ForcedMove,
): string {
  const copies = overview.copies.filter(({ database }) => database === name);
  const taken = takeCopy ? copies.find(({ group }) => group === to) : copies[0];
  const hasOwner = !overview.ownerless.includes(name);
  if (hasOwner && (!takeCopy || from === to))
    return `leave ${name} in ${from}, which still owns it`;
  if (taken === undefined) {
    if (takeCopy) throw conflict(`group ${to} keeps no copy of ${name}; see kvorum group list`);
    if (!empty)
      return `give ${name} to ${to}, where it stays unavailable until it is restored: no group reports a copy. With --empty, it starts empty`;
    return `give ${name} to ${to}, where it starts empty, without its indexes, schedules and quota: no group reports a copy`;
  }
  const time = new Date(taken.servedUntilMs).toISOString();
  if (taken.group !== to)
    throw conflict(
      `group ${taken.group} has the newest copy, from ${time}; move ${name} there by force`,
    );
  const others = [...(hasOwner ? [from] : []), ...copies.map(({ group }) => group)].filter(
    (group) => group !== to,
  );
  const aside = others.length === 0 ? '' : `; the data in ${others.join(', ')} is set aside`;
  return `give ${name} to ${to} with the copy that ${to} served until ${time}, which lacks all later writes${aside}`;
}

function conflict(message: string): CommandError {
  return new CommandError(message, { exitCode: exitCodes.otherError, code: 'GROUP_CONFLICT' });
}
