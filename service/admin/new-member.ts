/** What an operator's `add` and a node's own join request have in common. */
import type { NodeId } from '../../base/brand.ts';
import { votersMax } from '../../raft/index.ts';
import type { Member, Membership, MembershipChange } from '../../raft/index.ts';
import type { JoinRequest } from '../ports/peer.ts';
import { findMember, isRival } from './member-names.ts';

/** Returns a rejection reason if the voter limit would keep the new node a learner forever. */
export function checkVoterLimit(
  { voters, members }: Membership,
  options: { readonly staysLearner: boolean; readonly replaces: string | undefined },
): string | undefined {
  if (options.staysLearner || options.replaces !== undefined) return undefined;
  const willVote = [...members].filter(
    ([id, { staysLearner, replaces }]) =>
      voters.includes(id) ||
      (staysLearner === undefined && (replaces === undefined || !voters.includes(replaces))),
  );
  if (willVote.length < votersMax) return undefined;
  return (
    `${willVote.length} members vote or will vote, and there can be at most ${votersMax} voters: remove one first ` +
    '(kvorum cluster remove), let the node replace one, or let it stay a learner'
  );
}

/** Builds the change that adds a learner. Ignores `replaces` if that member is no longer a voter. */
export function addLearner(
  joiner: Omit<JoinRequest, 'electionTimeoutMs' | 'maxClusterVersion'>,
  membership: Membership,
): MembershipChange {
  const { nodeId, name, peerAddress, grpcAddress, staysLearner } = joiner;
  const dead = joiner.replaces === undefined ? undefined : findMember(membership, joiner.replaces);
  const isVoter = dead !== undefined && membership.voters.includes(dead);
  const member: Member = {
    name,
    peerAddress,
    grpcAddress,
    ...(staysLearner && { staysLearner }),
    ...(isVoter && { replaces: dead }),
    ...(joiner.replica && { ...joiner.replica, staysLearner: true, isReplica: true }),
  };
  return { kind: 'addLearners', learners: new Map([[nodeId, member]]) };
}

/**
 * Returns the member that must go before the node can join: with `auto-heal` the one with its name and peer address,
 * otherwise the one that it is to replace, if they share a name or an address.
 */
export function findPredecessor(membership: Membership, joiner: JoinRequest): NodeId | undefined {
  const { name, peerAddress, replaces, autoHeal, replica } = joiner;
  if (replica !== undefined) return undefined;
  const named = replaces === undefined ? undefined : findMember(membership, replaces);
  const members = [...membership.members].filter(([, { isReplica }]) => isReplica !== true);
  const isOwn = (member: Member): boolean =>
    autoHeal === true && member.name === name && member.peerAddress === peerAddress;
  return members.find(
    ([id, member]) => isOwn(member) || (id === named && isRival(member, joiner)),
  )?.[0];
}

/** The node gets the role that `old` has now, which its own settings may no longer tell. */
export function succeed(
  { nodeId: node, name, peerAddress, grpcAddress }: JoinRequest,
  old: NodeId,
  { members }: Membership,
): MembershipChange {
  return {
    kind: 'succeed',
    old,
    node,
    member: { ...members.get(old), name, peerAddress, grpcAddress },
  };
}
