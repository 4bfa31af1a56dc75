/** Gathers a node's status from its parts. */
import type { NodeStatus } from '../api/index.ts';
import { locationOf } from '../raft/index.ts';
import { describeMembers, describeMembership } from '../service/index.ts';
import type { ContinuousBackup } from '../service/index.ts';
import type { DiskUsage } from './disk-usage.ts';
import type { HealthMonitor } from './health/monitor.ts';
import type { CoreParts, NodePorts, NodeSettings } from './ports.ts';

type Sources = CoreParts & {
  readonly recoveredAt: number;
  readonly backup: ContinuousBackup;
  readonly diskUsage: DiskUsage;
  readonly health: HealthMonitor;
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
  const { status: backupStatus } = backup;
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
    ...(core.holdsReadLease && { holdsReadLease: true }),
    ...(backupStatus && { backup: backupStatus }),
  };
}
