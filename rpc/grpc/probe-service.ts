/** `KV.Probe`: what a client needs in order to choose the node for its reads. */
import { regionOf } from '../../base/region.ts';
import type { IProbeResponse, ProbeRequest } from '../../protos/gen/kv.ts';
import { stampedIndexOf, type Grant, type Gateway } from '../../service/index.ts';

const uint32Max = 2 ** 32 - 1;

export function probe(
  gateway: Gateway,
  known: ProbeRequest,
  _deadline: unknown,
  { database, isReadOnly }: Grant,
): IProbeResponse {
  const { nodeId, leaderId, role, members, membership, holdsReadLease = false } = gateway.status();
  const membershipIndex = membership?.index ?? 0;
  const listed = known.membershipIndex === membershipIndex ? [] : members;
  // A client compares the index with its versionstamps, so only the owner may report one (Z-6).
  const isOwner = gateway.state.serves(database);
  return {
    nodeId,
    region: regionOf(members.find(({ id }) => id === nodeId)),
    isServing: isOwner && !gateway.isDiverged && !gateway.lacksState,
    isLeader: role === 'leader',
    holdsReadLease,
    appliedIndex: isOwner ? stampedIndexOf(gateway.state, database) : 0,
    stalenessMs: isOwner ? wholeMs(gateway.ageMs()) : undefined,
    leaderRoundTripMs: wholeMs(members.find(({ id }) => id === leaderId)?.roundTripMs),
    isReadOnly,
    group: gateway.state.directory.ownNumber,
    ownerAddresses: isOwner ? [] : ownerAddressesOf(gateway, database),
    membershipIndex,
    members: listed.map((member) => ({
      address: member.grpcAddress,
      region: regionOf(member),
      isReplica: member.isReplica === true,
    })),
  };
}

/** A detached group names nobody: its directory may describe the cluster that it was restored from. */
function ownerAddressesOf({ state: { directory } }: Gateway, database: number): string[] {
  const { group } = directory.locationOf(database);
  const owner = directory.groups.get(group);
  if (group === directory.ownNumber || owner?.isRemoved !== false || directory.isIsolated)
    return [];
  return owner.members.map(({ grpcAddress }) => grpcAddress);
}

function wholeMs(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : Math.min(Math.ceil(ms), uint32Max);
}
