/**
 * Both directions of Admin.Status and Admin.Members. A field that is not named here passes through unchanged. Decoders
 * throw on malformed input.
 */
import { asLogIndex, asTerm, isClusterId, isCount, isNodeId } from '../base/brand.ts';
import type { LogIndex, NodeId } from '../base/brand.ts';
import { nameOf } from '../base/enum.ts';
import { noBytes } from '../protos/codec.ts';
import * as wire from '../protos/gen/admin.ts';
import type { MessageReader } from '../protos/message-reader.ts';
import { diskStates, impairments, unreadyCauses } from './health.ts';
import type { BackupPoint } from './model/index.ts';
import type * as api from './status.ts';

const roles = {
  follower: wire.Role.ROLE_FOLLOWER,
  preCandidate: wire.Role.ROLE_PRE_CANDIDATE,
  candidate: wire.Role.ROLE_CANDIDATE,
  leader: wire.Role.ROLE_LEADER,
};

const standings = {
  voter: wire.Standing.STANDING_VOTER,
  learner: wire.Standing.STANDING_LEARNER,
  incoming: wire.Standing.STANDING_INCOMING,
  outgoing: wire.Standing.STANDING_OUTGOING,
};

export function encodeStatusRequest({ details }: { readonly details?: boolean } = {}): Uint8Array {
  return wire.StatusRequest.encode(details === true ? { details } : {}).finish();
}

export function encodeStatus(status: api.NodeStatus): Uint8Array {
  const { membership, diskRoom, backup, details, health } = status;
  return wire.StatusResponse.encode({
    ...status,
    clusterId: status.clusterId ?? '',
    leaderId: status.leaderId ?? '',
    role: roles[status.role],
    members: status.members.map(encodeMember),
    wallClock: encodeClock(status.clock),
    membership: membership && encodeMembership(membership),
    backlogs: status.backlogs?.map((backlog) => ({
      ...backlog,
      amount: Math.ceil(backlog.amount),
      percent: Math.floor(100 * backlog.ratio),
    })),
    backup: backup && encodeBackup(backup),
    details: details && encodeDetails(details),
    health: health && encodeHealth(health),
    diskRoom: diskRoom?.freeBytes === undefined ? undefined : { ...diskRoom, low: diskRoom.isLow },
  }).finish();
}

export function decodeStatusResponse(bytes: Uint8Array): api.NodeStatus {
  const { wallClock, membership, logBaseIndex, targetReach, ...status } =
    wire.StatusResponse.decode(bytes);
  const { warnings, backlogs, backup, details, health, diskRoom, directory, ...same } = status;
  const role = nameOf(roles, status.role);
  if (role === undefined) throw new Error(`the status has the unknown role ${status.role}`);
  requireExact([wallClock, backup, details, health, diskRoom, status.divergence]);
  return {
    ...withoutDefaults(same, [
      'clusterVersion',
      'maxClusterVersion',
      'region',
      'zone',
      'holdsReadLease',
      'electionTimeoutMs',
      'expectsPeers',
      'group',
    ]),
    clusterId: isClusterId(status.clusterId) ? status.clusterId : undefined,
    nodeId: decodeNodeId(status.nodeId),
    role,
    term: asTerm(requireCount(status.term)),
    leaderId: status.leaderId === '' ? undefined : decodeNodeId(status.leaderId),
    commitIndex: decodeIndex(status.commitIndex),
    appliedIndex: decodeIndex(status.appliedIndex),
    lastIndex: decodeIndex(status.lastIndex),
    members: status.members.map(decodeMember),
    divergence: decodeDivergence(status.divergence ?? wire.Divergence.decode(noBytes)),
    clock: decodeClock(wallClock),
    ...(membership && { membership: decodeMembership(membership) }),
    ...(directory && { directory }),
    ...(warnings.length > 0 && { warnings }),
    ...(backlogs.length > 0 && {
      backlogs: backlogs.map(({ percent, ...backlog }) => ({ ...backlog, ratio: percent / 100 })),
    }),
    ...(backup && { backup: decodeBackup(backup) }),
    ...(targetReach && { targetReach }),
    ...(details && { details: decodeDetails(details) }),
    ...(health && { health: decodeHealth(health) }),
    ...(diskRoom && { diskRoom: { freeBytes: diskRoom.freeBytes, isLow: diskRoom.low } }),
    ...(logBaseIndex !== undefined && { logBaseIndex: decodeIndex(logBaseIndex) }),
  };
}

export function encodeMembersResponse(cluster: api.ClusterMembers): Uint8Array {
  return wire.MembersResponse.encode({
    ...cluster,
    membership: encodeMembership(cluster.membership),
    members: cluster.members.map(encodeMember),
  }).finish();
}

export function decodeMembersResponse(bytes: Uint8Array | MessageReader): api.ClusterMembers {
  const { clusterId, ...cluster } = wire.MembersResponse.decode(bytes);
  if (!isClusterId(clusterId)) throw new Error(`not a cluster id: ${clusterId}`);
  return {
    clusterId,
    ...cluster,
    leaderId: decodeNodeId(cluster.leaderId),
    term: asTerm(requireCount(cluster.term)),
    lastIndex: decodeIndex(cluster.lastIndex),
    membership: decodeMembership(cluster.membership ?? wire.MembershipStatus.decode(noBytes)),
    members: cluster.members.map(decodeMember),
    removed: cluster.removed.map((member) => ({ ...member, id: decodeNodeId(member.id) })),
  };
}

function encodeMember({
  standing,
  learner,
  roundTripMs,
  ...member
}: api.MemberStatus): wire.IMember {
  return {
    ...member,
    standing: standing && standings[standing],
    learner: learner && { ...learner, obstacle: learner.obstacle ?? '' },
    receivingSnapshot: member.isReceivingSnapshot,
    replica: member.isReplica,
    roundTripUs: roundTripMs === undefined ? undefined : microseconds(roundTripMs),
  };
}

/** Omits a `standing` that this version does not know. */
function decodeMember(member: wire.Member): api.MemberStatus {
  const { standing, learner, replaces, receivingSnapshot, replica, roundTripUs, ...same } = member;
  const role = nameOf(standings, standing);
  requireExact([learner, roundTripUs]);
  return {
    ...withoutDefaults(same, ['staysLearner', 'outrun', 'region', 'zone', 'holdsReadLease']),
    id: decodeNodeId(member.id),
    matchIndex: member.matchIndex === undefined ? undefined : decodeIndex(member.matchIndex),
    ...(role && { standing: role }),
    ...(learner && { learner: { ...learner, obstacle: learner.obstacle || undefined } }),
    ...(replaces && { replaces: decodeNodeId(replaces) }),
    ...(receivingSnapshot && { isReceivingSnapshot: true }),
    ...(replica && { isReplica: true }),
    ...(roundTripUs !== undefined && { roundTripMs: roundTripUs / 1000 }),
  };
}

function encodeMembership(membership: api.MembershipStatus): wire.IMembershipStatus {
  const { isCommitted, isJoint, transferTarget = '', ...same } = membership;
  return { ...same, committed: isCommitted, joint: isJoint, transferTargetId: transferTarget };
}

function decodeMembership(membership: wire.MembershipStatus): api.MembershipStatus {
  const { committed, joint, transferTargetId, placement, ...same } = membership;
  return {
    ...same,
    index: decodeIndex(membership.index),
    isCommitted: committed,
    isJoint: joint,
    transferTarget: transferTargetId ? decodeNodeId(transferTargetId) : undefined,
    ...(placement && { placement }),
  };
}

function encodeHealth({ unready, isLive, disk, ...same }: api.NodeHealth): wire.INodeHealth {
  return {
    ...same,
    unreadyCause: unready?.cause,
    unreadyReason: unready?.reason,
    live: isLive,
    diskState: disk.state,
    diskSyncUs: microseconds(disk.syncMs),
    diskStalledMs: disk.stalledMs,
    diskSyncAgeMs: disk.syncAgeMs,
  };
}

/** A cause or an impairment that only a later version knows still counts against the node. */
function decodeHealth({ unreadyCause, unreadyReason, ...health }: wire.NodeHealth): api.NodeHealth {
  const { live, diskState, diskSyncUs, diskStalledMs, diskSyncAgeMs, quorum, ...same } = health;
  const cause = unreadyCauses.find((known) => known === unreadyCause) ?? 'catching up';
  return {
    unready: unreadyCause ? { cause, reason: unreadyReason } : undefined,
    ...same,
    isLive: live,
    disk: {
      state: diskStates.find((known) => known === diskState) ?? 'ok',
      syncMs: diskSyncUs / 1000,
      stalledMs: diskStalledMs,
      syncAgeMs: diskSyncAgeMs,
    },
    quorum: quorum && {
      ...quorum,
      impaired: quorum.impaired.map(({ id, impairment }) => ({
        id: decodeNodeId(id),
        impairment: impairments.find((known) => known === impairment) ?? 'catching up',
      })),
    },
  };
}

function encodeDetails({ totals, backupSavedAtMs = 0, ...same }: api.NodeDetails): wire.IDetails {
  return {
    ...same,
    ...(totals && { reads: encodeTotals(totals.reads), writes: encodeTotals(totals.writes) }),
    backupSavedAtMs,
  };
}

function decodeDetails({ reads, writes, ...details }: wire.Details): api.NodeDetails {
  return {
    ...withoutDefaults(details, ['runtimeVersion']),
    totals: reads && writes && { reads: decodeTotals(reads), writes: decodeTotals(writes) },
    events: details.events.map((event) => withoutDefaults(event, ['actor', 'audit'])),
    backupSavedAtMs: details.backupSavedAtMs || undefined,
  };
}

function encodeTotals(totals: api.RequestTotals): wire.IRequestTotals {
  const { latencySumMs, latencyBuckets: buckets, ...same } = totals;
  const latencyBuckets = buckets.map(({ upToMs, count }) => ({
    upToUs: microseconds(upToMs),
    count,
  }));
  return { ...same, latencySumUs: microseconds(latencySumMs), latencyBuckets };
}

function decodeTotals(totals: wire.RequestTotals): api.RequestTotals {
  const { latencySumUs, latencyBuckets: buckets, ...same } = totals;
  const latencyBuckets = buckets.map(({ upToUs, count }) => ({ upToMs: upToUs / 1000, count }));
  return { ...same, latencySumMs: latencySumUs / 1000, latencyBuckets };
}

function encodeBackup({ isEncrypted, problem, ...same }: api.BackupStatus): wire.IContinuousBackup {
  const { message = '', sinceMs = 0 } = problem ?? {};
  return { ...same, encrypted: isEncrypted, problem: message, problemSinceMs: sinceMs };
}

function decodeBackup(backup: wire.ContinuousBackup): api.BackupStatus {
  const { encrypted, restorable, lastFull, problem, problemSinceMs, gaps, ...same } = backup;
  return {
    ...withoutDefaults(same, ['history']),
    isEncrypted: encrypted,
    restorable: restorable && decodePoint(restorable),
    lastFull: lastFull && decodePoint(lastFull),
    problem: problem ? { message: problem, sinceMs: problemSinceMs } : undefined,
    gaps: gaps.map(({ after, until }) => ({
      after: decodePoint(after ?? wire.RestorePoint.decode(noBytes)),
      until: until && decodePoint(until),
    })),
  };
}

function decodePoint(point: wire.RestorePoint): BackupPoint {
  return { ...point, index: decodeIndex(point.index) };
}

function encodeClock(clock: api.NodeStatus['clock']): wire.IWallClock | undefined {
  if (clock.kind === 'unknown') return undefined;
  if (clock.kind === 'disputed') return { disputedSpreadMs: clock.spreadMs };
  return { skewMs: clock.skewMs, off: clock.kind === 'off' };
}

function decodeClock(clock: wire.WallClock | undefined): api.NodeStatus['clock'] {
  if (clock === undefined) return { kind: 'unknown' };
  const { disputedSpreadMs, off, skewMs } = clock;
  if (disputedSpreadMs !== undefined) return { kind: 'disputed', spreadMs: disputedSpreadMs };
  return { kind: off ? 'off' : 'right', skewMs };
}

function decodeDivergence({ fence, ...found }: wire.Divergence): api.NodeStatus['divergence'] {
  return {
    fence: fence && { ...fence, index: decodeIndex(fence.index) },
    ...found,
    comparedIndex: decodeIndex(found.comparedIndex),
    diverged: found.diverged.map(decodeNodeId),
  };
}

/** Leaves out those of `keys` whose value is 0, false or empty. */
function withoutDefaults<Message extends object, Key extends keyof Message>(
  message: Message,
  keys: readonly Key[],
): Omit<Message, Key> & Partial<Message> {
  const copy = { ...message };
  for (const key of keys) if (!message[key]) Reflect.deleteProperty(copy, key);
  return copy;
}

function microseconds(ms: number): number {
  return Math.round(ms * 1000);
}

function decodeIndex(index: number): LogIndex {
  return asLogIndex(requireCount(index));
}

/** Throws if decoding may have rounded a number anywhere in `value`. */
function requireExact(value: unknown): void {
  if (typeof value === 'number') requireCount(Math.abs(value));
  else if (typeof value === 'object' && value !== null)
    for (const part of Object.values(value)) requireExact(part);
}

export function decodeNodeId(id: string): NodeId {
  if (!isNodeId(id)) throw new Error(`the status has a malformed node id: ${id}`);
  return id;
}

export function requireCount(count: number): number {
  if (!isCount(count)) throw new Error(`the status has a number out of range: ${count}`);
  return count;
}
