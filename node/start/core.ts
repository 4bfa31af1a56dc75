/** The second phase of `startNode`: the clients of the peers, the gateway, the streams, and Raft, which feeds them. */
import type { NodeId } from '../../base/brand.ts';
import { Scheduler } from '../../base/scheduler.ts';
import { locationOf, RaftNode } from '../../raft/index.ts';
import { connectDispatch, RoundTrips, withStreamTimeouts } from '../../rpc/index.ts';
import type { PeerIdentity } from '../../rpc/index.ts';
import {
  AuditLog,
  readsOf,
  RecentEvents,
  ReplicaChurn,
  RequestGateway,
  ScanScheduler,
} from '../../service/index.ts';
import { entryChecksum, UsageMeter, type Applied } from '../../storage/index.ts';
import { DiskUsage } from '../disk/disk-usage.ts';
import { runsOf } from '../kinds.ts';
import { compactionConfigOf, keptWithinBudget } from '../disk/log-budget.ts';
import { openPeerClients, type PeerClients } from './peer-clients.ts';
import type { CoreParts, NodePorts, NodeSettings } from '../ports.ts';
import { holdUntilRise } from '../rise.ts';
import type { StoredParts } from './stores.ts';
import { NodeStreams } from '../streams.ts';
import type { LateParts } from './late.ts';

type RaftListeners = {
  readonly peers: PeerClients;
  readonly gateway: RequestGateway;
  readonly streams: NodeStreams;
  readonly events: RecentEvents;
  readonly churn: ReplicaChurn;
};

export type RunningCore = RaftListeners & {
  readonly core: CoreParts;
  readonly usage: UsageMeter;
  readonly diskUsage: DiskUsage;
  readonly isRemoved: (id: NodeId) => boolean;
};

export function startCore(
  settings: NodeSettings,
  ports: NodePorts,
  stored: StoredParts,
  late: LateParts,
): RunningCore {
  const { dataDir, clock, logger, stats, observer, opened, onFatal } = ports;
  const { clusterId, electionTimeoutMs, stores, roster, standing } = stored;
  const { stateMachine } = stores;
  const { nodeId, incarnation } = dataDir.identity;
  const isReplica = settings.admission.kind === 'replica';
  const serverKind = isReplica ? 'replica' : 'member';
  const runs = runsOf(settings.isEmbedded === true ? 'embedded' : serverKind, dataDir.isSalvaged);
  const scheduler = new Scheduler({
    clock,
    runs,
    onFatal,
    onStep: (task, allowed) => late.gateway.part.throttle.allow(task, allowed),
  });
  const isOnDemand = !runs('usage_rounds');
  const usage = new UsageMeter(stateMachine, { clock, logger, scheduler, isOnDemand });
  opened.add(usage.stop);

  const self: PeerIdentity = {
    nodeId,
    clusterId,
    incarnation,
    electionTimeoutMs,
    peerAddress: settings.peerAddress,
    startedAtMs: clock.wall(),
    ...(isReplica && { isReplica }),
  };
  const dialPeer = withStreamTimeouts(standing.dialPeer, electionTimeoutMs, clock);
  const peers = openPeerClients(self, ports, {
    roster,
    dialPeer,
    runs,
    onUnreachable: (peer) => late.node.part.onUnreachable(peer),
  });
  const { forwardClient, addressOf } = peers;
  peers.connectPeers();
  const roundTrips = new RoundTrips(self, locationOf(settings), { clock, addressOf, dialPeer });

  const diskUsage = new DiskUsage(dataDir, clock, stats);
  opened.add(() => diskUsage.close());

  const isRemoved = (id: NodeId): boolean =>
    (id === nodeId && standing.isRemoved) ||
    (roster.isRemoved(id) && late.node.part.status().isMembershipCommitted);
  const nameOf = (id: NodeId): string => roster.latest.members.get(id)?.name ?? id;
  const events = new RecentEvents({ clock, nameOf });
  const audit = new AuditLog({ logger, clock, events });
  const scanScheduler = new ScanScheduler(clock);
  const gateway = new RequestGateway(
    { nodeId, incarnation },
    {
      clock,
      logger,
      forward: async (leader, command, database) =>
        await forwardClient.send(leader, command, database),
      holdsWrites: (database) => late.groups.part.holdsWrites(database),
      crowdsDisk: (database) =>
        late.diskCare.part.isCrowded() && usage.largestOfSeveral() === database,
      state: readsOf(stateMachine, (view, user) => scanScheduler.wrap(view, user)),
      status: () => late.status.part(),
      grpcAddressOf: (id) => roster.latest.members.get(id)?.grpcAddress,
      nameOf,
      isRemoved: () => isRemoved(nodeId),
      readObstacle: () => late.health.part.readObstacle,
    },
  );
  late.gateway.set(gateway);
  const streams = new NodeStreams({
    clock,
    gateway,
    stateMachine,
    node: () => late.node.part,
    activeMs: stats.activeMs,
    isEmbedded: settings.isEmbedded,
    isSalvaged: dataDir.isSalvaged,
    connect: (leader, handlers) =>
      connectDispatch({ self, leader }, handlers, { clock, addressOf, dialPeer }),
    onDelivery: (delivery) => observer?.onDelivery(delivery, stateMachine.lastApplied),
    onFatal,
  });
  const churn = new ReplicaChurn(stores.log.stored.memberships);
  const listeners = { peers, gateway, streams, events, churn };
  const node = late.node.set(startRaft(settings, ports, { ...stored, ...listeners }, late));
  gateway.attach(node);
  observer?.onStarted(stores, node);
  const core: CoreParts = {
    self,
    node,
    heldNode: holdUntilRise(node, stateMachine),
    stores,
    gateway,
    scheduler,
    roundTrips,
    audit,
    runs,
    hello: stored.hello,
    membership: () => roster.latest,
    clusterVersion: () => stateMachine.clusterVersion,
    diskRoom: () => late.diskCare.part.status(),
  };
  return { ...listeners, core, usage, diskUsage, isRemoved };
}

function startRaft(
  settings: NodeSettings,
  { dataDir, clock, random, logger, observer, onFatal }: NodePorts,
  parts: StoredParts & RaftListeners,
  late: LateParts,
): RaftNode<Applied> {
  const { coreConfig, promisedMs, spool, roster, gateway, streams, events, churn } = parts;
  const { transport, snapshotClient, connectPeers } = parts.peers;
  const { log, stateMachine } = parts.stores;
  const { nodeId, incarnation } = dataDir.identity;
  const { room } = dataDir;
  return RaftNode.start<Applied>(
    {
      nodeId,
      incarnation,
      config: coreConfig,
      promisedMs,
      compaction: compactionConfigOf(settings, room),
      logSkip: settings.limits?.logSkip,
    },
    {
      log: observer?.wrapLog(log) ?? log,
      stateMachine,
      transport,
      snapshots: snapshotClient,
      spool,
      clock,
      random,
      checksum: entryChecksum,
      keptIndex: () => keptWithinBudget(late.leaderJobs.part.backup.keptIndex, { log, room }),
      isCatchingUp: () => late.replica.part?.lifecycle.hasCaughtUp === false,
      logger,
      onFatal,
      onApplied: (entries, applied) => {
        observer?.onApplied(entries, applied);
        gateway.onApplied(entries, applied);
        streams.onApplied();
        late.groups.part.onApplied();
        late.leaderJobs.part.backup.update();
      },
      onSnapshotInstalled: ({ term }) => {
        observer?.onSnapshotInstalled(stateMachine.lastApplied);
        gateway.onSnapshotInstalled(term);
        late.groups.part.onApplied();
        streams.onApplied();
        late.leaderJobs.part.backup.prepareSetting();
      },
      onEvent: (event) => {
        if (event.kind === 'membershipChanged') {
          roster.update(event.membership);
          churn.update(event);
          connectPeers();
        }
        if (event.kind === 'roleChanged') late.groups.part.context.onRoleChanged();
        late.leaderJobs.part.onEvent(event);
        gateway.onEvent(event);
        events.onCoreEvent(event);
        streams.onEvent(event);
      },
    },
  );
}
