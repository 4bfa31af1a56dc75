/** Decodes and validates Admin requests, and encodes the responses. Decoders throw `InvalidRequestError`. */
import { asLogIndex, isCount } from '../../base/brand.ts';
import type { LogIndex, NodeId } from '../../base/brand.ts';
import * as wire from '../../protos/gen/admin.ts';
import {
  adminRequestBytesMax,
  InvalidRequestError,
  LimitExceededError,
  memberNameCharactersMax,
} from '../../api/index.ts';
import type { AdminChange, ChangeRequest, ChangeResult, PlacementChange } from '../../api/index.ts';
import { parseRegionName, regionNameRule, regionsMax, type Placement } from '../../base/region.ts';
import { decodeMessage, requireValid } from '../../api/wire/index.ts';
import { addressPattern } from '../../service/index.ts';

type WireChange = wire.IChangeMembershipRequest;

const portMax = 65_535;

export function decodeMembersRequest(bytes: Uint8Array): void {
  decodeAdminMessage(bytes, (source) => wire.MembersRequest.decode(source));
}

export function decodeChangeRequest(bytes: Uint8Array): ChangeRequest {
  const request = decodeAdminMessage(bytes, (source) =>
    wire.ChangeMembershipRequest.decode(source),
  );
  const { basedOn, force } = request;
  requireValid(isCount(basedOn), `based_on is out of range: ${basedOn}.`);
  return { change: decodeChange(request), basedOn: asLogIndex(basedOn), force };
}

export function encodeChangeResponse({ waitsFor, ...same }: ChangeResult): Uint8Array {
  return wire.ChangeMembershipResponse.encode({ ...same, waitsFor: waitsFor ?? '' }).finish();
}

/** Returns the target's name or id, if one is given. */
export function decodeTransferRequest(bytes: Uint8Array): string | undefined {
  const { target } = decodeAdminMessage(bytes, (source) =>
    wire.TransferLeadershipRequest.decode(source),
  );
  return optionalName(target);
}

export function encodeTransferResponse(leaderId: NodeId): Uint8Array {
  return wire.TransferLeadershipResponse.encode({ leaderId }).finish();
}

export function decodePlacementRequest(bytes: Uint8Array): ChangeRequest<PlacementChange> {
  const { leaderRegions, readLeaseRegions, basedOn, force } = decodeAdminMessage(bytes, (source) =>
    wire.SetPlacementRequest.decode(source),
  );
  requireValid(isCount(basedOn), `based_on is out of range: ${basedOn}.`);
  const change: PlacementChange = {
    kind: 'setPlacement',
    ...(leaderRegions && { leaderRegions: requireRegions(leaderRegions.names ?? []) }),
    ...(readLeaseRegions && { readLeaseRegions: requireRegions(readLeaseRegions.names ?? []) }),
  };
  return { change, basedOn: asLogIndex(basedOn), force };
}

export function encodePlacementResponse(
  membershipIndex: LogIndex,
  placement: Placement | undefined,
): Uint8Array {
  return wire.SetPlacementResponse.encode({
    membershipIndex,
    placement,
  }).finish();
}

function requireRegions(texts: readonly string[]): readonly string[] {
  if (texts.length > regionsMax) {
    throw new LimitExceededError(`A list has ${texts.length} regions; ${regionsMax} are allowed.`);
  }
  return texts.map((text) => {
    const name = parseRegionName(text);
    requireValid(
      name !== undefined,
      `A region must be ${regionNameRule}: ${JSON.stringify(text.slice(0, 100))}.`,
    );
    return name;
  });
}

function decodeChange(request: WireChange): AdminChange {
  const { add, remove, promote, demote, replace, updateAddresses } = request;
  if (add) {
    return {
      kind: 'add',
      peerAddress: requireAddress(add.peerAddress),
      staysLearner: add.staysLearner ?? false,
      replaces: optionalName(add.replaces),
    };
  }
  if (typeof remove === 'string') return { kind: 'remove', member: requireName(remove) };
  if (typeof promote === 'string') return { kind: 'promote', member: requireName(promote) };
  if (typeof demote === 'string') return { kind: 'demote', member: requireName(demote) };
  if (replace) {
    const { dead, replacement } = replace;
    const isAddress = replacement?.includes(':') ?? false;
    return {
      kind: 'replace',
      dead: requireName(dead),
      replacement: isAddress ? requireAddress(replacement) : requireName(replacement),
    };
  }
  if (updateAddresses) {
    const { member, peerAddress, grpcAddress } = updateAddresses;
    return {
      kind: 'updateAddresses',
      member: requireName(member),
      peerAddress: requireAddress(peerAddress),
      grpcAddress: requireAddress(grpcAddress),
    };
  }
  throw new InvalidRequestError('The request names no change.');
}

function optionalName(text: string | undefined): string | undefined {
  return text === '' || text === undefined ? undefined : requireName(text);
}

function requireName(text: string | undefined): string {
  requireValid(text !== '' && text !== undefined, 'The name of a member is missing.');
  if (text.length > memberNameCharactersMax) {
    throw new LimitExceededError(
      `The name of a member has ${text.length} characters; ${memberNameCharactersMax} are allowed.`,
    );
  }
  return text;
}

function requireAddress(text: string | undefined): string {
  const address = text ?? '';
  const port = Number(address.slice(address.lastIndexOf(':') + 1));
  requireValid(
    addressPattern.test(address) && port >= 1 && port <= portMax,
    `An address is not host:port: "${address.slice(0, 300)}".`,
  );
  return address;
}

/** Admin requests are short, so a size limit replaces `countFields`. */
export function decodeAdminMessage<Message>(
  bytes: Uint8Array,
  decode: (bytes: Uint8Array) => Message,
): Message {
  if (bytes.length > adminRequestBytesMax) {
    throw new LimitExceededError(
      `The request has ${bytes.length} bytes; ${adminRequestBytesMax} are allowed.`,
    );
  }
  return decodeMessage(bytes, decode);
}
