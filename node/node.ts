/** `startNode`: the one place where the parts of a node are connected. Its phases are in start/. */
import type { ClusterId } from '../base/brand.ts';
import type { Clock } from '../base/clock.ts';
import { transferBeforeShutdown, type Envelope } from '../raft/index.ts';
import { auditJoin, ClusterAdmin } from '../service/index.ts';
import type { Groups, RecentEvents } from '../service/index.ts';
import type { CompactionPort, ContinuousBackup, ScrubPort } from '../service/index.ts';
import type { NodeHealth, NodeStatus } from '../api/index.ts';
import { RequestMeter, type LocalCluster, type Relay } from '../rpc/index.ts';
import type { UsageMeter } from '../storage/index.ts';
import { admitGroupCalls } from './groups.ts';
import type { LeaderJobs } from './leader-jobs.ts';
import { logClock, tokenTime } from './log-clock.ts';
import type { CoreParts, NodePorts, NodeSettings } from './ports.ts';
import { startCore, type RunningCore } from './start/core.ts';
import { startJobs, type RunningJobs } from './start/jobs.ts';
import { LateParts } from './start/late.ts';
import { statusOf } from './status.ts';
import { openStoredParts, unlessAbandoned, type StoredParts } from './start/stores.ts';
import type { NodeStreams } from './streams.ts';

/** What front ends need of a running node. */
export type NodeParts = CoreParts & {
  readonly clusterId: ClusterId;
  /** The node started with applied state, so it can authorize requests before it hears from a leader. */
  readonly hasState: boolean;
  /** Front ends count their requests into it. */
  readonly requests: RequestMeter;
  readonly usage: UsageMeter;
  readonly streams: NodeStreams;
  readonly admin: ClusterAdmin;
  readonly groups: Groups;
  readonly relay: Relay;
  readonly events: RecentEvents;
  readonly backup: ContinuousBackup;
  readonly compaction: CompactionPort;
  readonly scrub: ScrubPort;
  readonly sweepDue: LeaderJobs['sweepDue'];
  /** True while the rest of the disk is kept for the other databases. */
  readonly refusesLargestDatabase: () => boolean;
  readonly isSalvaged: boolean;
  readonly health: () => NodeHealth;
  /** Delivers Raft messages that arrived by a transport other than the peer service. */
  readonly receive: (envelopes: readonly Envelope[]) => void;
  readonly status: () => NodeStatus;
  /** The clock for responses to clients; see `logClock`. */
  readonly callerClock: Clock;
  readonly tokenTime: () => number;
  /** Transfers leadership if this node leads, then closes everything in `opened`. */
  readonly close: () => Promise<void>;
};

/** Resolves when the node takes part in its cluster. If it rejects, the caller must close `ports.opened`. */
export async function startNode(settings: NodeSettings, ports: NodePorts): Promise<NodeParts> {
  const { dataDir, clock, logger, observer, opened } = ports;
  let cluster: LocalCluster | undefined;
  const stored = await openStoredParts(settings, ports, () => cluster);
  // Nothing below may wait: Raft's first turn calls the jobs.
  const late = new LateParts();
  const running = startCore(settings, unlessAbandoned(ports), stored, late);
  const requests = new RequestMeter(clock);
  const jobs = startJobs(settings, ports, { ...stored, ...running, requests }, late);

  const { core, usage, diskUsage, streams, churn } = running;
  const { node } = core;
  const { stateMachine } = stored.stores;
  const { diskCare, health, groups } = jobs;
  const { versions, backup, sweepDue } = jobs.leaderJobs;
  const sources = { ...core, recoveredAt: stored.recoveredAt, backup, diskUsage, health, groups };
  const status = late.status.set(() => statusOf(settings, ports, sources));
  const admin = new ClusterAdmin(core.self, {
    ...core,
    node: core.heldNode,
    clock,
    requiredVersion: () => versions.required,
    rebase: (index) => churn.rebase(index),
  });
  const receive = (envelopes: readonly Envelope[]): void => {
    if (stored.standing.abstains) return;
    observer?.onReceived(envelopes);
    node.receive(envelopes);
  };
  cluster = localClusterOf(ports, { ...stored, ...running, ...jobs }, { admin, receive });
  return {
    ...core,
    clusterId: stored.clusterId,
    hasState: stored.hasState,
    requests,
    usage,
    streams,
    admin,
    groups,
    relay: jobs.relay,
    events: running.events,
    backup,
    compaction: diskCare.compaction,
    scrub: jobs.damageCare.scrub,
    sweepDue,
    isSalvaged: dataDir.isSalvaged,
    refusesLargestDatabase: () => diskCare.isCrowded() && usage.largestOfSeveral() !== undefined,
    health: () => health.sample(),
    receive,
    status,
    callerClock: logClock(clock, stateMachine),
    tokenTime: () => tokenTime(clock.wall(), stateMachine.now, () => node.status()),
    close: async () => {
      health.stop();
      jobs.replica?.lifecycle.stop();
      if (jobs.reporter !== undefined) await jobs.reporter.stop();
      // The next leader may be stopping too.
      await backup.flush();
      // Writes that are still in flight will be forwarded to the new leader.
      if (node.leaderTerm !== undefined) await running.peers.forwardClient.connectAll();
      await transferBeforeShutdown(node, { clock, logger });
      await opened.close();
    },
  };
}

/** What the peer service does with the calls of the other nodes. */
function localClusterOf(
  ports: NodePorts,
  parts: StoredParts & RunningCore & RunningJobs,
  { admin, receive }: Pick<NodeParts, 'admin' | 'receive'>,
): LocalCluster {
  const { clusterId, electionTimeoutMs, standing, isRemoved, streams } = parts;
  const { intake, replica, sharing, damageCare, groups, relay, healer } = parts;
  const { node, gateway, audit } = parts.core;
  const { versions, locations, replicas } = parts.leaderJobs;
  const { transport } = parts.peers;
  return {
    clusterId,
    electionTimeoutMs,
    clusterVersion: () => versions.required,
    isRemoved,
    onOtherCluster: (handshake) => ports.onOtherCluster?.(handshake),
    onHandshake: (from, rejection) => standing.onHandshake(from, rejection),
    hasVote: () => standing.hasVote,
    onContact: (id, address) => {
      transport.recordHandshake(id, address);
      healer?.onAnnounced(id, address);
    },
    onLocation: (id, announced) => locations.onAnnounced(id, announced),
    watchWrite: (write) => node.watchWrite(write),
    offerSnapshot: replica?.offerSnapshot ?? (async (offer) => await intake.offerSnapshot(offer)),
    shareSnapshot: (...request) => sharing.share(...request),
    readRecord: damageCare.readRecord,
    readLog: damageCare.readLog,
    serveGroupCall: admitGroupCalls(groups, parts.core),
    acceptRelay: (sink) => relay.accept(sink),
    reportReplica: async (report) => await replicas.report(report),
    join: async (request) => {
      const joining = replicas.prepareJoin(request).then(async () => await admin.join(request));
      return await auditJoin(audit, request, joining);
    },
    receive: (from, envelopes) => {
      transport.recordActivity(from);
      receive(envelopes);
      return undefined;
    },
    propose: async (...forwarded) => await gateway.proposeForwarded(...forwarded),
    logEnd: async () => await gateway.logEnd(),
    openDispatch: (handlers) => streams.dispatcher.open(handlers),
  };
}
