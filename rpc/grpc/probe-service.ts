/** `KV.Probe`: what a client needs in order to choose the node for its reads. */
import { regionOf } from '../../base/region.ts';
import type { IProbeResponse, ProbeRequest } from '../../protos/gen/kv.ts';
import type { CallAccess, Gateway } from '../../service/index.ts';

const uint32Max = 2 ** 32 - 1;

export function probe(
  gateway: Gateway,
  known: ProbeRequest,
  _deadline: unknown,
  { isReadOnly }: CallAccess,
): IProbeResponse {
  const { nodeId, leaderId, role, members, membership, holdsReadLease = false } = gateway.status();
  const membershipIndex = membership?.index ?? 0;
  const listed = known.membershipIndex === membershipIndex ? [] : members;
  return {
    nodeId,
    region: regionOf(members.find(({ id }) => id === nodeId)),
    isServing: !gateway.isFenced && !gateway.lacksState,
    isLeader: role === 'leader',
    holdsReadLease,
    appliedIndex: gateway.state.appliedIndex,
    stalenessMs: wholeMs(gateway.ageMs()),
    leaderRoundTripMs: wholeMs(members.find(({ id }) => id === leaderId)?.roundTripMs),
    isReadOnly,
    membershipIndex,
    members: listed.map((member) => ({
      address: member.grpcAddress,
      region: regionOf(member),
      isReplica: member.isReplica === true,
    })),
  };
}

function wholeMs(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : Math.min(Math.ceil(ms), uint32Max);
}
