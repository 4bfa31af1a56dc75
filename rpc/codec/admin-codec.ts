/** Decodes and validates Admin requests, and encodes the responses. Decoders throw `InvalidRequestError`. */
import { asLogIndex, isCount } from '../../base/brand.ts';
import type { LogIndex, NodeId } from '../../base/brand.ts';
import * as wire from '../../protos/gen/admin.ts';
import type { Role as NodeRole } from '../../raft/index.ts';
import type {
  AdminChange,
  BackupStatus,
  ChangeResult,
  ChangeRequest,
  ClusterMembers,
  MembershipStatus,
  MemberStatus,
  NodeDetails,
  NodeHealth,
  NodeStatus,
  MemberRole,
  Placement,
  PlacementChange,
  RequestTotals,
} from '../../api/index.ts';
import { decodeMessage, requireValid } from '../../api/wire/index.ts';
import {
  InvalidRequestError,
  LimitExceededError,
  adminRequestBytesMax,
  memberNameCharactersMax,
  addressPattern,
  parseRegionName,
  regionNameRule,
  regionsMax,
} from '../../api/index.ts';

type WireChange = wire.IChangeMembershipRequest;

const wireRoles = {
  follower: wire.Role.ROLE_FOLLOWER,
  preCandidate: wire.Role.ROLE_PRE_CANDIDATE,
  candidate: wire.Role.ROLE_CANDIDATE,
  leader: wire.Role.ROLE_LEADER,
} as const satisfies Record<NodeRole, number>;

const wireStandings = {
  voter: wire.Standing.STANDING_VOTER,
  learner: wire.Standing.STANDING_LEARNER,
  incoming: wire.Standing.STANDING_INCOMING,
  outgoing: wire.Standing.STANDING_OUTGOING,
} as const satisfies Record<MemberRole, number>;

const portMax = 65_535;

export function encodeStatus(status: NodeStatus): Uint8Array {
  const { role, clusterId, leaderId, members, membership, divergence, clock, ...others } = status;
  const { diskRoom, backup, details, health, warnings = [], backlogs = [], ...same } = others;
  return wire.StatusResponse.encode({
    ...same,
    clusterId: clusterId ?? '',
    leaderId: leaderId ?? '',
    role: wireRoles[role],
    warnings: [...warnings],
    backlogs: backlogs.map(({ task, amount, ratio, behindMs }) => ({
      task,
      amount: Math.ceil(amount),
      percent: Math.floor(100 * ratio),
      behindMs: Math.floor(behindMs),
    })),
    members: members.map(encodeMember),
    divergence: encodeDivergence(divergence),
    ...(clock.kind !== 'unknown' && { wallClock: encodeClock(clock) }),
    ...(diskRoom?.freeBytes !== undefined && {
      diskRoom: { freeBytes: diskRoom.freeBytes, low: diskRoom.isLow },
    }),
    ...(membership !== undefined && { membership: encodeMembership(membership) }),
    ...(backup !== undefined && { backup: encodeBackup(backup) }),
    ...(details !== undefined && { details: encodeDetails(details) }),
    ...(health !== undefined && { health: encodeHealth(health) }),
  }).finish();
}

function encodeHealth(health: NodeHealth): wire.INodeHealth {
  const { unready, servesEventual, isLive, lagMs, disk, quorum } = health;
  return {
    ...(unready && { unreadyCause: unready.cause, unreadyReason: unready.reason }),
    servesEventual,
    live: isLive,
    ...(lagMs !== undefined && { lagMs }),
    diskState: disk.state,
    diskSyncUs: Math.round(disk.syncMs * 1000),
    diskStalledMs: disk.stalledMs,
    diskSyncAgeMs: disk.syncAgeMs,
    ...(quorum && { quorum: { ...quorum, impaired: [...quorum.impaired] } }),
  };
}

function encodeDetails(details: NodeDetails): wire.IDetails {
  const { wallTimeMs, totals, certificates, events, backupSavedAtMs = 0 } = details;
  return {
    wallTimeMs,
    ...(totals && { reads: encodeTotals(totals.reads), writes: encodeTotals(totals.writes) }),
    certificates: [...certificates],
    events: [...events],
    backupSavedAtMs,
  };
}

function encodeTotals(totals: RequestTotals): wire.IRequestTotals {
  const { requests, errors, latencySumMs, latencyBuckets } = totals;
  return {
    requests,
    errors,
    latencySumUs: Math.round(latencySumMs * 1000),
    latencyBuckets: latencyBuckets.map(({ upToMs, count }) => ({
      upToUs: Math.round(upToMs * 1000),
      count,
    })),
  };
}

function encodeBackup(backup: BackupStatus): wire.IContinuousBackup {
  const { isEncrypted, restorable, lastFull, problem, gaps, ...same } = backup;
  return {
    ...same,
    encrypted: isEncrypted,
    recipients: [...(backup.recipients ?? [])],
    restorable,
    lastFull,
    problem: problem?.message ?? '',
    problemSinceMs: problem?.sinceMs ?? 0,
    gaps: gaps.map(({ after, until }) => ({ after, until })),
  };
}

function encodeDivergence({
  fence,
  diverged,
  ...counts
}: NodeStatus['divergence']): wire.IDivergence {
  return { ...counts, diverged: [...diverged], ...(fence !== undefined && { fence }) };
}

function encodeClock(
  clock: Exclude<NodeStatus['clock'], { readonly kind: 'unknown' }>,
): wire.IWallClock {
  if (clock.kind === 'disputed') return { disputedSpreadMs: clock.spreadMs };
  return { skewMs: clock.skewMs, off: clock.kind === 'off' };
}

export function decodeMembersRequest(bytes: Uint8Array): void {
  decodeAdminMessage(bytes, (source) => wire.MembersRequest.decode(source));
}

export function encodeMembersResponse(result: ClusterMembers): Uint8Array {
  const { members, membership, removed, ...same } = result;
  return wire.MembersResponse.encode({
    ...same,
    membership: encodeMembership(membership),
    members: members.map(encodeMember),
    removed: [...removed],
  }).finish();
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
    ...(placement && { placement: encodePlacement(placement) }),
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

function encodeMembership(membership: MembershipStatus): wire.IMembershipStatus {
  const { index, isCommitted, isJoint, transferTarget, placement } = membership;
  return {
    index,
    committed: isCommitted,
    joint: isJoint,
    transferTargetId: transferTarget ?? '',
    ...(placement && { placement: encodePlacement(placement) }),
  };
}

function encodePlacement(placement: Placement): wire.IPlacement {
  const { leaderRegions, readLeaseRegions } = placement;
  return { leaderRegions: [...leaderRegions], readLeaseRegions: [...readLeaseRegions] };
}

function encodeMember(member: MemberStatus): wire.IMember {
  const { id, name, peerAddress, grpcAddress, voter, matchIndex, silentMs, standing } = member;
  const { learner, staysLearner, replaces, isReceivingSnapshot } = member;
  const { region, zone, isReplica, holdsReadLease, roundTripMs } = member;
  return {
    id,
    name,
    peerAddress,
    grpcAddress,
    voter,
    ...(matchIndex !== undefined && { matchIndex }),
    ...(silentMs !== undefined && { silentMs }),
    ...(standing !== undefined && { standing: wireStandings[standing] }),
    ...(learner !== undefined && { learner: { ...learner, obstacle: learner.obstacle ?? '' } }),
    ...(staysLearner !== undefined && { staysLearner }),
    ...(replaces !== undefined && { replaces }),
    ...(isReceivingSnapshot !== undefined && { receivingSnapshot: isReceivingSnapshot }),
    ...(region !== undefined && { region }),
    ...(zone !== undefined && { zone }),
    ...(isReplica !== undefined && { replica: isReplica }),
    ...(holdsReadLease !== undefined && { holdsReadLease }),
    ...(roundTripMs !== undefined && { roundTripUs: Math.round(roundTripMs * 1000) }),
  };
}
