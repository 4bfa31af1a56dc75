/** Encodes and decodes Admin.Status. Decoders throw on malformed input. */
import { asLogIndex, asTerm, isClusterId, isCount, isNodeId } from '../base/brand.ts';
import type { NodeId } from '../base/brand.ts';
import * as wire from '../protos/gen/admin.ts';
import type { BackupPoint } from './model/index.ts';
import { diskStates, impairments, unreadyCauses } from './health.ts';
import type { NodeHealth } from './health.ts';
import type { BackupStatus } from './continuous-backup.ts';
import type { NodeDetails, RequestTotals } from './node-details.ts';
import type { Placement } from '../base/region.ts';
import type {
  ClusterMembers,
  MembershipStatus,
  MemberStatus,
  NodeStatus,
  MemberRole,
} from './status.ts';

const { Role, StatusRequest, StatusResponse } = wire;

const roles: Readonly<Record<number, NodeStatus['role']>> = {
  [Role.ROLE_FOLLOWER]: 'follower',
  [Role.ROLE_PRE_CANDIDATE]: 'preCandidate',
  [Role.ROLE_CANDIDATE]: 'candidate',
  [Role.ROLE_LEADER]: 'leader',
};

const standings: Readonly<Record<number, MemberRole>> = {
  [wire.Standing.STANDING_VOTER]: 'voter',
  [wire.Standing.STANDING_LEARNER]: 'learner',
  [wire.Standing.STANDING_INCOMING]: 'incoming',
  [wire.Standing.STANDING_OUTGOING]: 'outgoing',
};

export function encodeStatusRequest({ details }: { readonly details?: boolean } = {}): Uint8Array {
  return StatusRequest.encode(details === true ? { details } : {}).finish();
}

export function decodeStatusResponse(bytes: Uint8Array): NodeStatus {
  const response = StatusResponse.decode(bytes);
  const { clusterId, leaderId, fsyncP99Us, diskBytes, memoryBytes, uptimeMs, cpuUs } = response;
  const { name, version, leaseHeld, membership, logBaseIndex, diskRoom } = response;
  const { clusterVersion, maxClusterVersion } = response;
  const { region, zone, holdsReadLease, electionTimeoutMs } = response;
  const role = roles[response.role];
  if (role === undefined) throw new Error(`the status has the unknown role ${response.role}`);
  return {
    clusterId: isClusterId(clusterId) ? clusterId : undefined,
    nodeId: decodeNodeId(response.nodeId),
    name,
    version,
    role,
    term: asTerm(requireCount(response.term)),
    leaderId: leaderId === '' ? undefined : decodeNodeId(leaderId),
    commitIndex: asLogIndex(requireCount(response.commitIndex)),
    appliedIndex: asLogIndex(requireCount(response.appliedIndex)),
    lastIndex: asLogIndex(requireCount(response.lastIndex)),
    members: response.members.map(decodeMember),
    fsyncP99Us,
    diskBytes,
    memoryBytes,
    uptimeMs,
    cpuUs,
    leaseHeld,
    divergence: decodeDivergence(response.divergence ?? {}),
    clock: response.wallClock ? decodeClock(response.wallClock) : { kind: 'unknown' },
    ...(membership && { membership: decodeMembership(membership) }),
    ...(response.warnings.length > 0 && {
      warnings: response.warnings.map(({ code, message }) => ({
        code: code ?? '',
        message: message ?? '',
      })),
    }),
    ...(response.backlogs.length > 0 && {
      backlogs: response.backlogs.map(({ task, amount, percent, behindMs }) => ({
        task: task ?? '',
        amount: amount ?? 0,
        ratio: (percent ?? 0) / 100,
        behindMs: behindMs ?? 0,
      })),
    }),
    ...(response.backup && { backup: decodeBackup(response.backup) }),
    ...(response.details && { details: decodeDetails(response.details) }),
    ...(response.health && { health: decodeHealth(response.health) }),
    ...(diskRoom && {
      diskRoom: { freeBytes: requireCount(diskRoom.freeBytes ?? 0), isLow: diskRoom.low ?? false },
    }),
    ...(clusterVersion > 0 && { clusterVersion, maxClusterVersion }),
    ...(region !== '' && { region }),
    ...(zone !== '' && { zone }),
    ...(holdsReadLease && { holdsReadLease }),
    ...(electionTimeoutMs > 0 && { electionTimeoutMs }),
    ...(response.logBaseIndex !== undefined && {
      logBaseIndex: asLogIndex(requireCount(logBaseIndex ?? 0)),
    }),
  };
}

/** A cause or an impairment that only a later version knows still counts against the node. */
function decodeHealth(health: wire.INodeHealth): NodeHealth {
  const { unreadyCause, unreadyReason, quorum } = health;
  const cause = unreadyCauses.find((known) => known === unreadyCause) ?? 'catching up';
  const impaired = (quorum?.impaired ?? []).map(({ id, impairment }) => ({
    id: decodeNodeId(id ?? ''),
    impairment: impairments.find((known) => known === impairment) ?? 'catching up',
  }));
  return {
    unready: unreadyCause ? { cause, reason: unreadyReason ?? '' } : undefined,
    servesEventual: health.servesEventual ?? false,
    isLive: health.live ?? false,
    lagMs: health.lagMs !== undefined ? requireCount(health.lagMs ?? 0) : undefined,
    disk: {
      state: diskStates.find((known) => known === health.diskState) ?? 'ok',
      syncMs: requireCount(health.diskSyncUs ?? 0) / 1000,
      stalledMs: requireCount(health.diskStalledMs ?? 0),
      syncAgeMs: requireCount(health.diskSyncAgeMs ?? 0),
    },
    quorum: quorum ? { impaired, toleratedFailures: quorum.toleratedFailures ?? 0 } : undefined,
  };
}

function decodeDetails(details: wire.IDetails): NodeDetails {
  const { wallTimeMs, reads, writes, certificates, events, backupSavedAtMs } = details;
  return {
    wallTimeMs: requireCount(wallTimeMs ?? 0),
    totals:
      reads && writes ? { reads: decodeTotals(reads), writes: decodeTotals(writes) } : undefined,
    certificates: (certificates ?? []).map(({ setting, expiresAtMs }) => ({
      setting: setting ?? '',
      expiresAtMs: requireCount(expiresAtMs ?? 0),
    })),
    events: (events ?? []).map(({ timeMs, kind, message, actor }) => ({
      timeMs: requireCount(timeMs ?? 0),
      kind: kind ?? '',
      message: message ?? '',
      ...(actor && { actor }),
    })),
    backupSavedAtMs: requireCount(backupSavedAtMs ?? 0) || undefined,
  };
}

function decodeTotals(totals: wire.IRequestTotals): RequestTotals {
  return {
    requests: requireCount(totals.requests ?? 0),
    errors: requireCount(totals.errors ?? 0),
    latencySumMs: (totals.latencySumUs ?? 0) / 1000,
    latencyBuckets: (totals.latencyBuckets ?? []).map(({ upToUs, count }) => ({
      upToMs: (upToUs ?? 0) / 1000,
      count: requireCount(count ?? 0),
    })),
  };
}

function decodeBackup(backup: wire.IContinuousBackup): BackupStatus {
  const { restorable, lastFull, problem, problemSinceMs, gaps } = backup;
  const history = requireCount(backup.history ?? 0);
  return {
    target: backup.target ?? '',
    everyMs: requireCount(backup.everyMs ?? 0),
    keepMs: requireCount(backup.keepMs ?? 0),
    isEncrypted: backup.encrypted ?? false,
    recipients: backup.recipients ?? [],
    restorable: restorable ? decodePoint(restorable) : undefined,
    lastFull: lastFull ? decodePoint(lastFull) : undefined,
    problem: problem ? { message: problem, sinceMs: requireCount(problemSinceMs ?? 0) } : undefined,
    gaps: (gaps ?? []).map(({ after, until }) => ({
      after: decodePoint(after ?? {}),
      until: until ? decodePoint(until) : undefined,
    })),
    ...(history > 0 && { history }),
  };
}

function decodePoint({ index, timeMs }: wire.IRestorePoint): BackupPoint {
  return { index: asLogIndex(requireCount(index ?? 0)), timeMs: requireCount(timeMs ?? 0) };
}

/** Fields that an older node omits default to "nothing found". */
function decodeDivergence(found: wire.IDivergence): NodeStatus['divergence'] {
  const { fence, comparedIndex, uncomparedCount, diverged } = found;
  return {
    fence: fence
      ? {
          index: asLogIndex(requireCount(fence.index ?? 0)),
          hash: fence.hash ?? '',
          quorumHash: fence.quorumHash ?? '',
        }
      : undefined,
    comparedIndex: asLogIndex(requireCount(comparedIndex ?? 0)),
    uncomparedCount: requireCount(uncomparedCount ?? 0),
    diverged: (diverged ?? []).map(decodeNodeId),
  };
}

function decodeClock(found: wire.IWallClock): NodeStatus['clock'] {
  if (found.disputedSpreadMs !== undefined) {
    return { kind: 'disputed', spreadMs: requireCount(found.disputedSpreadMs ?? 0) };
  }
  const skewMs = found.skewMs ?? 0;
  requireCount(Math.abs(skewMs));
  return { kind: found.off === true ? 'off' : 'right', skewMs };
}

/** Omits a `standing` that this version does not know. */
function decodeMember(wireMember: wire.IMember): MemberStatus {
  const { id, name, peerAddress, grpcAddress, voter, learner, replaces } = wireMember;
  const hasMatchIndex = wireMember.matchIndex !== undefined;
  const standing = standings[wireMember.standing ?? 0];
  return {
    id: decodeNodeId(id ?? ''),
    name: name ?? '',
    peerAddress: peerAddress ?? '',
    grpcAddress: grpcAddress ?? '',
    voter: voter ?? false,
    matchIndex: hasMatchIndex ? asLogIndex(requireCount(wireMember.matchIndex ?? 0)) : undefined,
    silentMs: wireMember.silentMs ?? undefined,
    ...(standing !== undefined && { standing }),
    ...(learner && {
      learner: {
        lagEntries: requireCount(learner.lagEntries ?? 0),
        unappliedEntries: requireCount(learner.unappliedEntries ?? 0),
        obstacle: learner.obstacle || undefined,
      },
    }),
    ...(wireMember.staysLearner === true && { staysLearner: true }),
    ...(replaces && { replaces: decodeNodeId(replaces) }),
    ...(wireMember.receivingSnapshot === true && { isReceivingSnapshot: true }),
    ...decodeRegionFields(wireMember),
  };
}

function decodeRegionFields(member: wire.IMember): Partial<MemberStatus> {
  const { region, zone, replica, holdsReadLease, roundTripUs } = member;
  return {
    ...(region && { region }),
    ...(zone && { zone }),
    ...(replica === true && { isReplica: true }),
    ...(holdsReadLease === true && { holdsReadLease }),
    ...(member.roundTripUs !== undefined && {
      roundTripMs: requireCount(roundTripUs ?? 0) / 1000,
    }),
  };
}

function decodePlacement(placement: wire.IPlacement): Placement {
  const { leaderRegions, readLeaseRegions } = placement;
  return { leaderRegions: leaderRegions ?? [], readLeaseRegions: readLeaseRegions ?? [] };
}

function decodeMembership(status: wire.IMembershipStatus): MembershipStatus {
  const { index, committed, joint, transferTargetId, placement } = status;
  return {
    index: asLogIndex(requireCount(index ?? 0)),
    isCommitted: committed ?? false,
    isJoint: joint ?? false,
    transferTarget: transferTargetId ? decodeNodeId(transferTargetId) : undefined,
    ...(placement && { placement: decodePlacement(placement) }),
  };
}

export function decodeNodeId(id: string): NodeId {
  if (!isNodeId(id)) throw new Error(`the status has a malformed node id: ${id}`);
  return id;
}

export function requireCount(count: number): number {
  if (!isCount(count)) throw new Error(`the status has a number out of range: ${count}`);
  return count;
}

const wireRoles = {
  follower: wire.Role.ROLE_FOLLOWER,
  preCandidate: wire.Role.ROLE_PRE_CANDIDATE,
  candidate: wire.Role.ROLE_CANDIDATE,
  leader: wire.Role.ROLE_LEADER,
} as const satisfies Record<NodeStatus['role'], number>;

const wireStandings = {
  voter: wire.Standing.STANDING_VOTER,
  learner: wire.Standing.STANDING_LEARNER,
  incoming: wire.Standing.STANDING_INCOMING,
  outgoing: wire.Standing.STANDING_OUTGOING,
} as const satisfies Record<MemberRole, number>;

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

export function encodeMembersResponse(result: ClusterMembers): Uint8Array {
  const { members, membership, removed, ...same } = result;
  return wire.MembersResponse.encode({
    ...same,
    membership: encodeMembership(membership),
    members: members.map(encodeMember),
    removed: [...removed],
  }).finish();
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

export function decodeMembersResponse(bytes: Uint8Array): ClusterMembers {
  const response = wire.MembersResponse.decode(bytes);
  const { clusterId } = response;
  if (!isClusterId(clusterId)) throw new Error(`not a cluster id: ${clusterId}`);
  return {
    clusterId: clusterId,
    leaderId: decodeNodeId(response.leaderId),
    term: asTerm(requireCount(response.term)),
    lastIndex: asLogIndex(requireCount(response.lastIndex)),
    membership: decodeMembership(response.membership ?? {}),
    members: response.members.map(decodeMember),
    removed: response.removed.map(({ id, name }) => ({
      id: decodeNodeId(id ?? ''),
      name: name ?? '',
    })),
  };
}
