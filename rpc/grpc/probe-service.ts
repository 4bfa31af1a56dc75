/** `KV.Probe`: what a client needs in order to choose the node for its reads. */
import { regionOf } from '../../base/region.ts';
import { ProbeRequest, ProbeResponse } from '../../protos/gen/kv.ts';
import type { CallAccess, Gateway } from '../../service/index.ts';
import { decodeMessage } from '../../api/wire/index.ts';

const uint32Max = 2 ** 32 - 1;

/** Throws `InvalidRequestError`. */
export function respondToProbe(
  request: Uint8Array,
  gateway: Gateway,
  { isReadOnly }: CallAccess,
): Uint8Array {
  const known = decodeMessage(request, (bytes) => ProbeRequest.decode(bytes));
  const { nodeId, leaderId, role, members, membership, holdsReadLease = false } = gateway.status();
  const membershipIndex = membership?.index ?? 0;
  const listed = known.membershipIndex === membershipIndex ? [] : members;
  return ProbeResponse.encode({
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
  }).finish();
}

function wholeMs(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : Math.min(Math.ceil(ms), uint32Max);
}
