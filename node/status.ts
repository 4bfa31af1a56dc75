/** Gathers a node's status from its parts. */
import type { NodeStatus } from '../api/index.ts';
import { locationOf } from '../raft/index.ts';
import { compareGroups, describeMembers, describeMembership } from '../service/index.ts';
import type { ContinuousBackup, Groups } from '../service/index.ts';
import type { DiskUsage } from './disk/disk-usage.ts';
import type { HealthMonitor } from './health/monitor.ts';
import type { CoreParts, NodePorts, NodeSettings } from './ports.ts';

type Sources = CoreParts & {
  readonly recoveredAt: number;
  readonly backup: ContinuousBackup;
  readonly diskUsage: DiskUsage;
  readonly health: HealthMonitor;
  readonly groups: Groups;
};

export function statusOf(
  settings: NodeSettings,
  { clock, stats }: NodePorts,
  sources: Sources,
): NodeStatus {
  const { node, recoveredAt, backup, roundTrips, diskUsage, diskRoom, scheduler, health } = sources;
  const { clusterId, nodeId, electionTimeoutMs, isReplica = false } = sources.self;
  const { log, stateMachine } = sources.stores;
  const core = node.status();
  const { status: backupStatus, targetReach } = backup;
  return {
    clusterId,
    nodeId,
    name: settings.name,
    version: settings.version,
    role: core.role,
    term: core.term,
    leaderId: core.leader,
    commitIndex: core.commitIndex,
    appliedIndex: core.lastApplied,
    lastIndex: core.lastIndex,
    members: describeMembers(core, nodeId, (peer) => roundTrips.of(peer)),
    membership: describeMembership(core),
    logBaseIndex: log.base.index,
    fsyncP99Us: log.fsyncP99Us,
    diskBytes: diskUsage.bytes,
    memoryBytes: stats.memoryBytes(),
    uptimeMs: clock.monotonic() - recoveredAt,
    cpuUs: stats.cpuUs(),
    leaseHeld: core.leaseHeld,
    divergence: core.divergence,
    clock: core.clock,
    diskRoom: diskRoom(),
    backlogs: scheduler.backlogs,
    health: health.sample(core),
    clusterVersion: stateMachine.clusterVersion,
    maxClusterVersion: settings.maxClusterVersion,
    electionTimeoutMs: isReplica ? core.leaderTimeoutMs : electionTimeoutMs,
    ...locationOf(settings),
    ...(expectsPeers(settings) && { expectsPeers: true }),
    ...(core.holdsReadLease && { holdsReadLease: true }),
    ...(backupStatus && { backup: backupStatus }),
    ...(targetReach && { targetReach }),
    ...describeDirectory(sources.groups),
  };
}

/** The membership cannot tell, because a recovery starts a new one. The survivor keeps its settings. */
function expectsPeers({ admission, peerAddress }: NodeSettings): boolean {
  return admission.kind === 'bootstrap'
    ? admission.initialCluster.size > 1
    : admission.members.some((address) => address !== peerAddress);
}

function describeDirectory({ context }: Groups): Pick<NodeStatus, 'group' | 'directory'> {
  if (context.directory.identity === undefined && !context.awaitsEnlistment) return {};
  const { own, isolation, isIsolated, awaitsEnlistment, directory } = context;
  // The groups that a restored one lists may belong to the original.
  const others = isIsolated ? [] : context.groups.filter(({ number }) => number !== own.number);
  const isAlone =
    others.length === 0 && !awaitsEnlistment && !(isIsolated && directory.groups.size > 1);
  // A lone group stays visible while the doctor has a database to report.
  if (isAlone && areAllInPlace(context)) return {};
  const stateOf = ({ isRemoved, isDraining, isJoining }: typeof own): string => {
    if (isRemoved) return 'removed';
    if (isolation !== undefined) return isolation;
    if (isDraining) return 'draining';
    return isJoining || awaitsEnlistment ? 'joining' : 'active';
  };
  const groups = [own, ...others].toSorted(compareGroups).map((group) => ({
    name: group.name,
    state: stateOf(group),
    clusterId: group.clusterId,
    nodes: group.members,
  }));
  return { group: own.name, directory: { version: directory.version, groups } };
}

function areAllInPlace({ directory, own, locations, unsettled }: Groups['context']): boolean {
  const isServed = (database: number): boolean =>
    locations.find(database) === undefined || directory.serves(database);
  return (
    [0, ...unsettled].every((database) => isServed(database)) &&
    locations.residents.every(
      ({ group, region }) =>
        group === own.number &&
        own.members.every((member) => region === '' || member.region === region),
    )
  );
}
