/** Describes a membership change or leadership transfer for confirmation prompts and `--dry-run`. */
import { countOf } from '../../base/format.ts';
import { silentMsMax } from '../../api/index.ts';
import type { AdminChange, ClusterMembers, MemberStatus } from '../../api/index.ts';
import { exitCodes } from '../exit-codes.ts';
import { CommandError } from '../common/errors.ts';

/** Throws `CommandError` if the change names an unknown member or is clearly invalid. The leader checks the rest. */
export function previewChange(change: AdminChange, view: ClusterMembers): string {
  switch (change.kind) {
    case 'add': {
      const { peerAddress, staysLearner, replaces } = change;
      const purpose = staysLearner
        ? 'as a permanent learner'
        : replaces === undefined
          ? 'as a learner, to be promoted once it catches up'
          : `to replace ${describe(requireMember(view, replaces))}`;
      return `add the node at ${peerAddress} ${purpose}; ${describeQuorumAfter(view, {
        added: staysLearner || replaces !== undefined ? 0 : 1,
      })}`;
    }
    case 'remove': {
      const member = requireMember(view, change.member);
      return `permanently remove ${describe(member)}; ${describeQuorumAfter(view, { leaving: member })}`;
    }
    case 'promote': {
      const member = requireMember(view, change.member);
      if (member.isReplica === true) throw invalid('A replica cannot be promoted.');
      return `promote ${describe(member)}; ${describeQuorumAfter(view, { added: 1 - votes(member) })}`;
    }
    case 'demote': {
      const member = requireMember(view, change.member);
      return `demote ${describe(member)}; ${describeQuorumAfter(view, { leaving: member })}`;
    }
    case 'replace': {
      const { dead, replacement } = change;
      const successor = find(view, replacement);
      if (successor === undefined && !replacement.includes(':')) requireMember(view, replacement);
      if (successor?.voter === true && isRemoved(view, dead)) {
        return `do nothing: ${dead} was already removed, and ${successor.name} is a voter`;
      }
      if (successor !== undefined && successor.staysLearner !== true && isRemoved(view, dead)) {
        return `wait until ${successor.name} is a voter; ${dead} was already removed`;
      }
      const leaving = requireMember(view, dead);
      if (leaving === successor) throw invalid('A node cannot replace itself.');
      const name = successor === undefined ? `the node at ${replacement}` : describe(successor);
      if (successor?.voter === true) {
        const count = describeQuorumAfter(view, { leaving });
        return `permanently remove ${describe(leaving)} (${successor.name} is already a voter); ${count}`;
      }
      return `permanently remove ${describe(leaving)} and replace it with ${name}`;
    }
    case 'updateAddresses': {
      const { member, peerAddress, grpcAddress } = change;
      return `update the addresses of ${describe(requireMember(view, member))} to ${peerAddress} and ${grpcAddress}`;
    }
  }
}

/** Throws `CommandError` if the target is not a voter. */
export function previewTransfer(target: string | undefined, view: ClusterMembers): string {
  const { leaderId, members } = view;
  const from = members.find(({ id }) => id === leaderId)?.name ?? leaderId;
  if (target === undefined) return `transfer leadership from ${from} to the most up-to-date voter`;
  const member = requireMember(view, target);
  const { id, name, voter } = member;
  if (id === leaderId) return `do nothing: ${name} is already the leader`;
  if (!voter) throw invalid('Only a voter can lead.');
  const warning = isSilent(member, view)
    ? `; but the leader cannot reach ${name}, and will reject the transfer`
    : '';
  return `transfer leadership from ${from} to ${name}${warning}`;
}

function find(
  { members }: Pick<ClusterMembers, 'members'>,
  nameOrId: string,
): MemberStatus | undefined {
  return (
    members.find(({ name }) => name === nameOrId) ??
    members.find(({ id, peerAddress }) => id === nameOrId || peerAddress === nameOrId)
  );
}

/** True if the name or id belongs to a removed member and to no current one. */
function isRemoved(view: ClusterMembers, nameOrId: string): boolean {
  if (find(view, nameOrId) !== undefined) return false;
  return view.removed.some(({ id, name }) => id === nameOrId || name === nameOrId);
}

export function requireMember(
  view: Pick<ClusterMembers, 'members'>,
  nameOrId: string,
): MemberStatus {
  const member = find(view, nameOrId);
  if (member !== undefined) return member;
  const names = view.members.map(({ name }) => name).toSorted();
  throw new CommandError(`"${nameOrId}" is not a member; the members are ${names.join(', ')}`, {
    exitCode: exitCodes.notFound,
    code: 'MEMBER_NOT_FOUND',
  });
}

/** Builds the error that the leader would return. */
function invalid(message: string): CommandError {
  return new CommandError(message, { exitCode: exitCodes.usage, code: 'INVALID_REQUEST' });
}

function describe({ name, id, voter, isReplica }: MemberStatus): string {
  return `${voter ? 'voter' : isReplica === true ? 'replica' : 'learner'} ${name} (${id})`;
}

function votes({ voter }: MemberStatus): number {
  return voter ? 1 : 0;
}

function isSilent(
  { id, silentMs = Infinity }: MemberStatus,
  { leaderId }: ClusterMembers,
): boolean {
  return id !== leaderId && silentMs > silentMsMax;
}

function describeQuorumAfter(
  view: ClusterMembers,
  { added = 0, leaving }: { readonly added?: number; readonly leaving?: MemberStatus },
): string {
  const staying = view.members.filter((member) => member.voter && member !== leaving);
  const voters = staying.length + added;
  if (voters === 0) throw invalid('The last voter cannot be removed or demoted.');
  const tolerated = Math.max(0, Math.ceil(voters / 2) - 1);
  const count = `the cluster will have ${countOf(voters, 'voter')} and tolerate ${countOf(tolerated, 'failure')}`;
  const silent = staying.filter((member) => isSilent(member, view)).map(({ name }) => name);
  if (silent.length === 0) return count;
  // The leader rejects a change that would leave no reachable quorum (M-8).
  const refusal = silent.length > tolerated ? ', and will reject the change without --force' : '';
  return `${count}; but the leader cannot reach ${silent.join(', ')}${refusal}`;
}
