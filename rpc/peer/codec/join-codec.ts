/** Codec of the Join call, by which a new node becomes a member, and of the Replica call. */
import { asLogIndex, isClusterId, isNodeId } from '../../../base/brand.ts';
import { isRegionName } from '../../../base/region.ts';
import * as wire from '../../../protos/gen/raft.ts';
import type { Location, Membership } from '../../../raft/index.ts';
import { peerProtocol } from '../handshake.ts';
import { PeerProtocolError, PeerRefusedError } from '../../../api/index.ts';
import { findOldRelease } from '../../../api/model/index.ts';
import { addressPattern } from '../../../service/index.ts';
import type {
  JoinRequest,
  JoinResult,
  ReplicaReport,
  ReplicaStanding,
} from '../../../service/index.ts';
import { decodeCopy, fromU64, toU64 } from './raft-codec.ts';

const nameBytesMax = 128;

export function encodeJoinRequest({ replaces = '', ...request }: JoinRequest): Uint8Array {
  return wire.JoinRequest.encode({ protocol: peerProtocol, ...request, replaces }).finish();
}

/** Throws `PeerProtocolError` for malformed input, `PeerRefusedError` for another protocol version or too old a release. */
export function decodeJoinRequest(bytes: Uint8Array): JoinRequest {
  const { protocol, autoHeal, isUnasked, replica, ...request } = decodeCopy(
    wire.JoinRequest,
    bytes,
  );
  if (protocol !== peerProtocol) {
    throw new PeerRefusedError(`this node speaks protocol ${peerProtocol}, the caller ${protocol}`);
  }
  const tooOld = findOldRelease('the joining node', request.maxClusterVersion);
  if (tooOld !== undefined) throw new PeerRefusedError(tooOld);
  const { name, nodeId, peerAddress, grpcAddress, replaces } = request;
  if (name === '' || name.length > nameBytesMax) {
    throw new PeerProtocolError('the node name is missing or too long');
  }
  if (!isNodeId(nodeId)) throw new PeerProtocolError('invalid node id');
  for (const address of [peerAddress, grpcAddress]) {
    if (!addressPattern.test(address)) throw new PeerProtocolError('invalid address');
  }
  return {
    ...request,
    nodeId,
    replaces: replaces || undefined,
    ...(autoHeal && { autoHeal: true }),
    ...(isUnasked && { isUnasked: true }),
    ...(replica && { replica: locationFromWire(replica) }),
  };
}

function locationFromWire({ region, zone }: wire.ReplicaLocation): Location {
  if ([region, zone].some((name) => name && !isRegionName(name))) {
    throw new PeerProtocolError('invalid region or zone');
  }
  return { ...(region && { region }), ...(zone && { zone }) };
}

export function encodeJoinResponse(
  result: JoinResult,
  encodeMembership: (membership: Membership) => Uint8Array,
): Uint8Array {
  if (result.kind === 'redirect') {
    return wire.JoinResponse.encode({ leader: result.leader }).finish();
  }
  const { clusterId, membership, electionTimeoutMs } = result;
  const joined = {
    clusterId,
    membership: encodeMembership(membership.membership),
    membershipIndex: toU64(membership.index),
    electionTimeoutMs,
  };
  return wire.JoinResponse.encode({ joined }).finish();
}

/** Throws `PeerProtocolError`, or what `decodeMembership` throws. */
export function decodeJoinResponse(
  bytes: Uint8Array,
  decodeMembership: (bytes: Uint8Array) => Membership,
): JoinResult {
  const { joined, leader } = decodeCopy(wire.JoinResponse, bytes);
  if (!joined) {
    if (typeof leader !== 'string' || !addressPattern.test(leader)) {
      throw new PeerProtocolError(
        'the Join response has neither a membership nor a valid leader address',
      );
    }
    return { kind: 'redirect', leader };
  }
  const { clusterId, electionTimeoutMs } = joined;
  if (!isClusterId(clusterId)) {
    throw new PeerProtocolError('invalid cluster id');
  }
  const membership = decodeMembership(joined.membership);
  const index = asLogIndex(fromU64(joined.membershipIndex));
  return { kind: 'joined', clusterId, membership: { index, membership }, electionTimeoutMs };
}

export function encodeReplicaReport(report: ReplicaReport): Uint8Array {
  return wire.ReplicaRequest.encode(report).finish();
}

/** Throws `PeerProtocolError`. */
export function decodeReplicaReport(bytes: Uint8Array): ReplicaReport {
  const { clusterId, nodeId, isLeaving, name, peerAddress } = decodeCopy(
    wire.ReplicaRequest,
    bytes,
  );
  if (!isClusterId(clusterId)) throw new PeerProtocolError('invalid cluster id');
  if (!isNodeId(nodeId)) throw new PeerProtocolError('invalid node id');
  return { clusterId, nodeId, isLeaving, ...(name !== '' && { name, peerAddress }) };
}

export function encodeReplicaStanding(standing: ReplicaStanding): Uint8Array {
  return wire.ReplicaResponse.encode(
    standing.kind === 'redirect'
      ? { leader: standing.leader }
      : {
          isMember: standing.kind !== 'removed' && standing.kind !== 'replaced',
          ...(standing.kind === 'replaced' && { isReplaced: true }),
          ...(standing.kind === 'rolledBack' && { isRolledBack: true }),
        },
  ).finish();
}

/** Throws `PeerProtocolError`. */
export function decodeReplicaStanding(bytes: Uint8Array): ReplicaStanding {
  const { isMember, isRolledBack, isReplaced, leader } = decodeCopy(wire.ReplicaResponse, bytes);
  if (isRolledBack) return { kind: 'rolledBack' };
  if (isReplaced) return { kind: 'replaced' };
  // It is in a oneof, so false is present on the wire too.
  if (typeof isMember === 'boolean') return { kind: isMember ? 'member' : 'removed' };
  if (typeof leader !== 'string' || !addressPattern.test(leader)) {
    throw new PeerProtocolError('the Replica response has no outcome');
  }
  return { kind: 'redirect', leader };
}
