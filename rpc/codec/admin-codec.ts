/** Validates the Admin requests about members. Throws `InvalidRequestError`. */
import { asLogIndex, isCount } from '../../base/brand.ts';
import type * as wire from '../../protos/gen/admin.ts';
import {
  InvalidRequestError,
  LimitExceededError,
  memberNameCharactersMax,
} from '../../api/index.ts';
import type { AdminChange, ChangeRequest, PlacementChange } from '../../api/index.ts';
import { parseRegionName, regionNameRule, regionsMax } from '../../base/region.ts';
import { requireValid } from '../../api/wire/index.ts';
import { addressPattern } from '../../service/index.ts';

const portMax = 65_535;

export function decodeChangeRequest(request: wire.ChangeMembershipRequest): ChangeRequest {
  const { basedOn, force } = request;
  requireValid(isCount(basedOn), `based_on is out of range: ${basedOn}.`);
  return { change: decodeChange(request), basedOn: asLogIndex(basedOn), force };
}

export function decodePlacementRequest(
  request: wire.SetPlacementRequest,
): ChangeRequest<PlacementChange> {
  const { leaderRegions, readLeaseRegions, basedOn, force } = request;
  requireValid(isCount(basedOn), `based_on is out of range: ${basedOn}.`);
  const change: PlacementChange = {
    kind: 'setPlacement',
    ...(leaderRegions && { leaderRegions: requireRegions(leaderRegions.names) }),
    ...(readLeaseRegions && { readLeaseRegions: requireRegions(readLeaseRegions.names) }),
  };
  return { change, basedOn: asLogIndex(basedOn), force };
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

function decodeChange(request: wire.ChangeMembershipRequest): AdminChange {
  const { add, remove, promote, demote, replace, updateAddresses } = request;
  if (add) {
    return {
      kind: 'add',
      peerAddress: requireAddress(add.peerAddress),
      staysLearner: add.staysLearner,
      replaces: optionalName(add.replaces),
    };
  }
  if (typeof remove === 'string') return { kind: 'remove', member: requireName(remove) };
  if (typeof promote === 'string') return { kind: 'promote', member: requireName(promote) };
  if (typeof demote === 'string') return { kind: 'demote', member: requireName(demote) };
  if (replace) {
    const { dead, replacement } = replace;
    const isAddress = replacement.includes(':');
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

export function optionalName(text: string): string | undefined {
  return text === '' ? undefined : requireName(text);
}

function requireName(text: string): string {
  requireValid(text !== '', 'The name of a member is missing.');
  if (text.length > memberNameCharactersMax) {
    throw new LimitExceededError(
      `The name of a member has ${text.length} characters; ${memberNameCharactersMax} are allowed.`,
    );
  }
  return text;
}

function requireAddress(address: string): string {
  const port = Number(address.slice(address.lastIndexOf(':') + 1));
  requireValid(
    addressPattern.test(address) && port >= 1 && port <= portMax,
    `An address is not host:port: "${address.slice(0, 300)}".`,
  );
  return address;
}
