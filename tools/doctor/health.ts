/** What a view says about each member, and about the cluster as a whole. */
import type { BackupStatus, MemberStatus, NodeWarning } from '../../api/index.ts';
import { olderUpgradeAdvice, oldestClusterVersion } from '../../api/model/index.ts';
import { formatSeconds } from '../../base/format.ts';
import { isVoter } from './cluster-view.ts';
import type { ClusterView, MemberView } from './cluster-view.ts';

/** A disk stands out if its syncs take this long, and this many times as long as the fastest voter's. */
const outlier = { msMin: 20, factor: 10 };

/** Returns the STATE column of `kvorum status` for a member that responded. */
export function stateOf(member: MemberView, view: ClusterView): string {
  const { standing, status } = member;
  if (hasDiverged(member, view)) return 'diverged';
  if (status?.health?.disk.state === 'stalled') return 'disk stalled';
  if (status?.clock.kind === 'off') return `clock off by ${formatSeconds(status.clock.skewMs)}`;
  if (status?.diskRoom?.isLow === true) return 'disk nearly full';
  if (standing === undefined) return 'not a member';
  if (standing === 'incoming' || standing === 'outgoing') return standing;
  const seen = view.leader?.members.find(({ id }) => id === status?.nodeId);
  const fault = member.impairment ?? status?.health?.unready?.cause;
  if (fault !== undefined) return fault;
  if (seen?.learner?.obstacle !== undefined) return 'catching up';
  return hasSlowDisk(member, view) ? 'disk slow' : 'ok';
}

/** True if its syncs are slow in themselves, or beside those of a voter. */
export function hasSlowDisk({ status }: MemberView, { members }: ClusterView): boolean {
  if (status?.health === undefined) return false;
  const { state, syncMs } = status.health.disk;
  // A node that has measured nothing yet reports 0.
  const times = members.filter(isVoter).map((each) => each.status?.health?.disk.syncMs || Infinity);
  return state === 'slow' || syncMs > Math.max(outlier.msMin, outlier.factor * Math.min(...times));
}

/** True if the member itself or the leader reports it as diverged. */
export function hasDiverged({ status }: MemberView, { leader }: ClusterView): boolean {
  if (status === undefined) return false;
  const isNamed = leader?.divergence.diverged.includes(status.nodeId) === true;
  return status.divergence.fence !== undefined || isNamed;
}

/** True if there is a leader, but it cannot commit. */
export function isBlocked({ leader }: ClusterView): boolean {
  const cause = leader?.health?.unready?.cause;
  return cause === 'no quorum' || cause === 'disk stalled';
}

export function describeHealth(view: ClusterView): string {
  if (view.leader === undefined || isBlocked(view)) return 'unavailable';
  // Replicas come and go.
  const counted = view.members.filter(({ isReplica, status }) => !isReplica || status);
  const isHealthy = counted.every(
    (member) =>
      member.status !== undefined &&
      member.impairment === undefined &&
      (member.status.health?.unready === undefined || isJoining(member)) &&
      member.status.clock.kind !== 'off' &&
      member.status.clock.kind !== 'disputed' &&
      member.status.diskRoom?.isLow !== true &&
      !hasDiverged(member, view),
  );
  return isHealthy ? 'healthy' : 'degraded';
}

/** A new learner or replica is unready without any fault. */
function isJoining({ standing, status }: MemberView): boolean {
  const { lagMs, disk } = status?.health ?? {};
  return standing === 'learner' && lagMs === undefined && disk?.state !== 'stalled';
}

/** Returns how many committed entries a follower lacks; undefined for the leader, or if unknown. */
export function lagOf(member: MemberView, { leader }: ClusterView): number | undefined {
  if (leader === undefined || member.status?.nodeId === leader.nodeId) return undefined;
  const seen = leader.members.find(({ id }) => id === member.status?.nodeId);
  const matchIndex = seen && knownMatchIndex(seen);
  if (matchIndex === undefined) return undefined;
  // A member without entries starts from a snapshot. Indexes jump at a restore, so those before it count nothing.
  return Math.max(0, leader.commitIndex - (matchIndex || (leader.logBaseIndex ?? 0)));
}

/** A voter's match index of 0 means unknown: a new leader has not probed its log yet. */
export function knownMatchIndex({ matchIndex, voter }: MemberStatus): number | undefined {
  return voter && matchIndex === 0 ? undefined : matchIndex;
}

/** Describes membership changes and leadership transfers in progress. The JSON output has these texts too. */
export function describePendingChanges({ leader }: ClusterView): readonly string[] {
  const { membership } = leader ?? {};
  if (leader === undefined || membership === undefined) return [];
  const { isCommitted, isJoint, transferTarget } = membership;
  const target = leader.members.find(({ id }) => id === transferTarget);
  return [
    ...(isJoint ? ['voters are changing'] : isCommitted ? [] : ['members are changing']),
    ...(target === undefined ? [] : [`handing leadership to ${target.name}`]),
  ];
}

/** Without a leader, the node that has applied the most knows best. */
export function backupOf({ leader, members }: ClusterView): BackupStatus | undefined {
  const statuses = members.flatMap(({ status }) => status ?? []);
  const backup = (leader ?? statuses.toSorted((a, b) => b.appliedIndex - a.appliedIndex)[0])
    ?.backup;
  // An earlier leader may be finishing its full backup.
  const running = backup?.running ?? statuses.find((each) => each.backup?.running)?.backup?.running;
  return backup && running ? { ...backup, running } : backup;
}

export function warningsOf({
  members,
}: ClusterView): readonly (NodeWarning & { readonly node: string })[] {
  return members.flatMap(({ name: node, status }) =>
    (status?.warnings ?? []).map(({ code, message }) => ({ node, code, message })),
  );
}

/** Names the members that a node of this release refuses as peers. A rolling upgrade to this release would cut them off. */
export function describeOldMembers({ members }: ClusterView): string | undefined {
  const old = members.flatMap(({ name, status }) =>
    status && (status.maxClusterVersion ?? 0) < oldestClusterVersion
      ? `${name} (${status.version})`
      : [],
  );
  if (old.length === 0) return undefined;
  return `these nodes do not support cluster version ${oldestClusterVersion}, which this release needs: ${old.join(', ')}`;
}

/** Names the members, or the group, that hold the cluster version below what the others support. */
export function describeUpgrade(view: ClusterView): readonly string[] {
  const { leader, members } = view;
  const old = describeOldMembers(view);
  if (old !== undefined) return [`${old}. ${olderUpgradeAdvice}`];
  if (leader === undefined) return [];
  const current = leader.clusterVersion ?? 1;
  const behind = members.filter(({ status }) => (status?.maxClusterVersion ?? 1) <= current);
  const { group = 'g1' } = leader;
  if (behind.length === 0 && group !== 'g1') {
    return [
      `the cluster version of ${group} stays at ${current} until ${group} is connected to g1, and all nodes of g1 support a newer one`,
    ];
  }
  if (behind.length === 0 || behind.length === members.length) return [];
  const names = behind.map(({ name }) => name).join(', ');
  return [
    `the cluster version stays at ${current} until these nodes support a newer one: ${names}`,
  ];
}
