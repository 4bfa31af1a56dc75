/** Converts the Raft core's view of the members to status responses. */
import type { NodeId } from '../../base/brand.ts';
import type { Membership, RaftNode } from '../../raft/index.ts';
import type { MembershipStatus, MemberStatus, MemberRole } from '../../api/index.ts';

type CoreStatus = ReturnType<RaftNode<unknown>['status']>;

/** Returns all members, sorted by id, as the node `self` sees them. */
export function describeMembers(
  core: CoreStatus,
  self: NodeId,
  roundTripOf?: (peer: NodeId) => number | undefined,
): readonly MemberStatus[] {
  const { membership, peers, role, durableIndex } = core;
  return [...membership.members].map(([id, member]) => {
    const peer = peers.find((candidate) => candidate.peer === id);
    const isLeader = id === self && role === 'leader';
    const { name, peerAddress, grpcAddress, staysLearner, replaces } = member;
    const { region, zone, isReplica } = member;
    const roundTripMs = roundTripOf?.(id);
    return {
      id,
      name,
      peerAddress,
      grpcAddress,
      voter: membership.voters.includes(id),
      matchIndex: isLeader ? durableIndex : peer?.matchIndex,
      silentMs: isLeader ? 0 : peer?.silentMs,
      standing: roleOf(membership, id),
      ...(peer?.learner !== undefined && { learner: peer.learner }),
      ...(staysLearner === true && { staysLearner }),
      ...(replaces !== undefined && { replaces }),
      ...(peer?.state === 'snapshot' && { isReceivingSnapshot: true }),
      ...(peer?.isOutrun === true && { outrun: true }),
      ...(region !== undefined && { region }),
      ...(zone !== undefined && { zone }),
      ...(isReplica === true && { isReplica }),
      ...(peer?.holdsReadLease === true && { holdsReadLease: true }),
      ...(roundTripMs !== undefined && { roundTripMs }),
    };
  });
}

export function describeMembership(core: CoreStatus): MembershipStatus {
  const { membership, membershipIndex, isMembershipCommitted, transferTarget } = core;
  return {
    index: membershipIndex,
    isCommitted: isMembershipCommitted,
    isJoint: membership.votersOld !== undefined,
    transferTarget,
    ...(membership.placement && { placement: membership.placement }),
  };
}

function roleOf({ voters, votersOld = voters }: Membership, id: NodeId): MemberRole {
  if (voters.includes(id)) return votersOld.includes(id) ? 'voter' : 'incoming';
  return votersOld.includes(id) ? 'outgoing' : 'learner';
}
