/** Encodes Admin membership requests and decodes their responses. Decoders throw on malformed input. */
import { asLogIndex } from '../../../base/brand.ts';
import type { NodeId } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/admin.ts';
import type {
  AdminChange,
  ChangeResult,
  ChangeRequest,
  CompactionStatus,
  PlacementRequest,
  PlacementResult,
  ScrubStatus,
} from '../../../api/index.ts';
import { decodeNodeId, requireCount } from '../../../api/index.ts';

export function encodeMembersRequest(): Uint8Array {
  return wire.MembersRequest.encode({}).finish();
}

export function encodeChangeRequest({ change, basedOn, force }: ChangeRequest): Uint8Array {
  return wire.ChangeMembershipRequest.encode({ basedOn, force, ...toWire(change) }).finish();
}

export function decodeChangeResponse(bytes: Uint8Array): ChangeResult {
  const response = wire.ChangeMembershipResponse.decode(bytes);
  return {
    membershipIndex: asLogIndex(requireCount(response.membershipIndex)),
    nodeId: decodeNodeId(response.nodeId),
    waitsFor: response.waitsFor === '' ? undefined : response.waitsFor,
  };
}

export function encodePlacementRequest(request: PlacementRequest): Uint8Array {
  const { leaderRegions, readLeaseRegions, basedOn = 0, force = false } = request;
  return wire.SetPlacementRequest.encode({
    ...(leaderRegions && { leaderRegions: { names: [...leaderRegions] } }),
    ...(readLeaseRegions && { readLeaseRegions: { names: [...readLeaseRegions] } }),
    basedOn,
    force,
  }).finish();
}

export function decodePlacementResponse(bytes: Uint8Array): PlacementResult {
  const { membershipIndex, placement } = wire.SetPlacementResponse.decode(bytes);
  return {
    membershipIndex: asLogIndex(requireCount(membershipIndex)),
    placement: placement ?? { leaderRegions: [], readLeaseRegions: [] },
  };
}

export function encodeCompactRequest(start: boolean): Uint8Array {
  return wire.CompactRequest.encode({ start }).finish();
}

export function decodeCompactResponse(bytes: Uint8Array): CompactionStatus {
  const { running, beforeBytes, afterBytes, lacksSpace } = wire.CompactResponse.decode(bytes);
  return {
    isRunning: running,
    beforeBytes,
    afterBytes,
    lacksSpace,
  };
}

export function encodeScrubRequest(start: boolean): Uint8Array {
  return wire.ScrubRequest.encode({ start }).finish();
}

export function decodeScrubResponse(bytes: Uint8Array): ScrubStatus {
  const { running, completedAtMs, checkedBytes, damagedCount, repairedCount, lostKeys } =
    wire.ScrubResponse.decode(bytes);
  return { isRunning: running, completedAtMs, checkedBytes, damagedCount, repairedCount, lostKeys };
}

export function encodeTransferRequest(target: string | undefined): Uint8Array {
  return wire.TransferLeadershipRequest.encode({ target: target ?? '' }).finish();
}

export function decodeTransferResponse(bytes: Uint8Array): NodeId {
  return decodeNodeId(wire.TransferLeadershipResponse.decode(bytes).leaderId);
}

function toWire(change: AdminChange): wire.IChangeMembershipRequest {
  switch (change.kind) {
    case 'add': {
      const { peerAddress, staysLearner, replaces } = change;
      return { add: { peerAddress, staysLearner, replaces: replaces ?? '' } };
    }
    case 'remove':
      return { remove: change.member };
    case 'promote':
      return { promote: change.member };
    case 'demote':
      return { demote: change.member };
    case 'replace':
      return { replace: { dead: change.dead, replacement: change.replacement } };
    case 'updateAddresses': {
      const { member, peerAddress, grpcAddress } = change;
      return { updateAddresses: { member, peerAddress, grpcAddress } };
    }
  }
}
