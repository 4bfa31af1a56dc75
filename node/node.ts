/** `startNode`: the one place where the parts of a node are connected. */
import type { ClusterId, NodeId } from '../base/brand.ts';
import type { Clock } from '../base/clock.ts';
import { invariant } from '../base/invariant.ts';
import { Scheduler } from '../base/scheduler.ts';
import { locationOf, transferBeforeShutdown, RaftNode } from '../raft/index.ts';
import type { Envelope } from '../raft/index.ts';
import {
  auditJoin,
  AuditLog,
  ClusterAdmin,
  ReadReporter,
  readReportMs,
  readsOf,
  RecentEvents,
  ReplicaChurn,
  RequestGateway,
  Roster,
  ScanScheduler,
  type Groups,
} from '../service/index.ts';
import type { CompactionPort, ContinuousBackup, ScrubPort } from '../service/index.ts';
import type { NodeHealth, NodeStatus } from '../api/index.ts';
import type { LocalCluster, PeerIdentity } from '../rpc/index.ts';
import {
  connectDispatch,
  GrpcBootstrapPeers,
  Relay,
  RequestMeter,
  RoundTrips,
  withStreamTimeouts,
} from '../rpc/index.ts';
import { NodeStreams } from './streams.ts';
import type { Applied } from '../storage/index.ts';
import { entryChecksum, UsageMeter, WrongOwnerError } from '../storage/index.ts';
import { startDamageCare } from './damage-care.ts';
import { startDiskCare } from './disk-care.ts';
import { DiskUsage } from './disk-usage.ts';
import { enterCluster, membershipCodec } from './bootstrap.ts';
import { compactionConfigOf, keptWithinBudget } from './log-budget.ts';
import { Standing } from './heal/standing.ts';
import { startHealing } from './heal/wiring.ts';
import { startHealth } from './health/wiring.ts';
import { startLeaderJobs } from './leader-jobs.ts';
import type { LeaderJobs } from './leader-jobs.ts';
import { logClock, tokenTime } from './log-clock.ts';
import { LogRepair } from './log-repair.ts';
import { watchRoomForSnapshots } from './outdated-state.ts';
import { openPeerClients } from './peer-clients.ts';
import type { CoreParts, NodePorts, NodeSettings } from './ports.ts';
import { followRebuild } from './rebuild.ts';
import { startReplica, startSnapshotIntake, startSnapshotSharing } from './replica/wiring.ts';
import { statusOf } from './status.ts';
import { openNodeStores, openSpool } from './stores.ts';
import { coreConfigOf, recallPromise } from './timing.ts';
import { findVersionCeiling, startGroups } from './groups.ts';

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
  /** The reads that this node has served and not yet added to the cluster's total. */
  readonly unreportedReads: (database: number) => number;
  /** The requests that this node has refused for a limit on rate. */
  readonly refusedCount: (database: number) => number;
  readonly refusedDatabases: () => readonly number[];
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
  const { dataDir, clock, random, logger, stats, observer, opened } = ports;
  const onFatal = (error: unknown): void => {
    if (!dataDir.room.isAbandoned(error)) ports.onFatal(error);
  };
  const isReplica = settings.admission.kind === 'replica';
  const { callPeer } = ports.dialer;
  let cluster: LocalCluster | undefined;
  const logRepair = new LogRepair(settings, ports);
  const { electionTimeoutMs, heartbeatMs } = await enterCluster(
    settings,
    ports,
    () => cluster,
    logRepair.read,
  );
  logger.debug({ waitsFor: 'its log and state to be verified and loaded' }, 'opening the stores');
  const coreConfig = coreConfigOf({ electionTimeoutMs, heartbeatMs }, settings);
  const promisedMs = isReplica ? 0 : await recallPromise(coreConfig.electionTimeoutMs, ports);
  const { nodeId, clusterId, incarnation } = dataDir.identity;
  invariant(clusterId !== undefined, 'the data directory belongs to a cluster');
  const standing: Standing = await Standing.open(settings, ports, {
    membership: () => roster.latest,
    hello: async (address) => await hello(address),
  });
  const { room } = dataDir;
  const scheduler: Scheduler = new Scheduler({
    clock,
    onFatal,
    onStep: (task, allowed) => gateway.throttle.allow(task, allowed),
  });
  const isRebuilding = dataDir.damagedStates.length > 0;
  const awaitedBytes = (): number => stores.stateMachine.incoming.awaitedBytes;
  const spool = await openSpool(settings, ports, { clusterId, nodeId }, awaitedBytes);
  const stores = await openNodeStores(
    settings,
    { ...ports, onFatal },
    { clusterId, isRebuilding, logRepair },
  );
  const { log, stateMachine, needsSnapshot } = stores;
  const recoveredAt = clock.monotonic();
  const hasState = stateMachine.lastApplied > 0 && !needsSnapshot && !isRebuilding;
  opened.add(async () => await stateMachine.close());
  opened.add(async () => await log.close());
  const isOnDemand = isReplica || settings.isEmbedded === true || dataDir.isSalvaged;
  const usage = new UsageMeter(stateMachine, { clock, logger, scheduler, isOnDemand });
  opened.add(usage.stop);

  const roster = new Roster(nodeId, log.stored.memberships);
  if (ports.listen === undefined && roster.peers.size > 0) {
    const others = [...roster.peers.values()].join(', ');
    throw new WrongOwnerError(
      `${dataDir.directory} belongs to a node of a cluster with other members (${others}): start it with kvorum, and connect to it`,
    );
  }
  const churn = new ReplicaChurn(log.stored.memberships);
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
  const { transport, forwardClient, snapshotClient, addressOf, connectPeers } = openPeerClients(
    self,
    { ...ports, onFatal },
    { roster, dialPeer, onUnreachable: (peer): void => node.onUnreachable(peer) },
  );
  connectPeers();
  const roundTrips = new RoundTrips(self, locationOf(settings), { clock, addressOf, dialPeer });

  const diskUsage = new DiskUsage(dataDir, clock, stats);
  opened.add(() => diskUsage.close());
  const requests = new RequestMeter(clock);
  const status = (): NodeStatus =>
    statusOf(settings, ports, { ...core, recoveredAt, backup, diskUsage, health, groups });

  const isRemoved = (id: NodeId): boolean =>
    (id === nodeId && standing.isRemoved) ||
    (roster.isRemoved(id) && node.status().isMembershipCommitted);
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
      holdsWrites: (database): boolean => groups.holdsWrites(database),
      crowdsDisk: (database): boolean =>
        diskCare.isCrowded() && usage.largestOfSeveral() === database,
      state: readsOf(stateMachine, (view, user) => scanScheduler.wrap(view, user)),
      status,
      grpcAddressOf: (id) => roster.latest.members.get(id)?.grpcAddress,
      nameOf,
      isRemoved: () => isRemoved(nodeId),
      readObstacle: (): string | undefined => health.readObstacle,
    },
  );
  const streams: NodeStreams = new NodeStreams({
    clock,
    gateway,
    stateMachine,
    node: () => node,
    activeMs: stats.activeMs,
    isEmbedded: settings.isEmbedded,
    isSalvaged: dataDir.isSalvaged,
    connect: (leader, handlers) =>
      connectDispatch({ self, leader }, handlers, { clock, addressOf, dialPeer }),
    onDelivery: (delivery) => observer?.onDelivery(delivery, stateMachine.lastApplied),
    onFatal,
  });
  const calls = new GrpcBootstrapPeers(settings.name, { clock, membershipCodec, callPeer });
  const hello: NodeParts['hello'] = async (address) => await calls.hello(address);
  const node: RaftNode<Applied> = RaftNode.start<Applied>(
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
      keptIndex: () => keptWithinBudget(backup.keptIndex, { log, room }),
      isCatchingUp: (): boolean => replica?.lifecycle.hasCaughtUp === false,
      logger,
      onFatal,
      onApplied: (entries, applied) => {
        observer?.onApplied(entries, applied);
        gateway.onApplied(entries, applied);
        streams.onApplied();
        groups.onApplied();
        backup.update();
      },
      onSnapshotInstalled: ({ term }) => {
        observer?.onSnapshotInstalled(stateMachine.lastApplied);
        gateway.onSnapshotInstalled(term);
        groups.onApplied();
        streams.onApplied();
      },
      onEvent: (event) => {
        if (event.kind === 'membershipChanged') {
          roster.update(event.membership);
          churn.update(event);
          connectPeers();
        }
        if (event.kind === 'roleChanged') groups.context.onRoleChanged();
        jobs.onEvent(event);
        gateway.onEvent(event);
        events.onCoreEvent(event);
        streams.onEvent(event);
      },
    },
  );
  gateway.attach(node);
  observer?.onStarted(stores, node);
  const core: CoreParts = {
    self,
    node,
    stores,
    gateway,
    scheduler,
    roundTrips,
    audit,
    hello,
    membership: () => roster.latest,
    clusterVersion: () => stateMachine.clusterVersion,
    diskRoom: () => diskCare.status(),
  };

  // These parts are closed in reverse order.
  const jobs: LeaderJobs = startLeaderJobs(
    settings,
    { ...ports, onFatal },
    core,
    async () => await findVersionCeiling(settings, core, groups),
  );
  const { versions, locations, replicas, backup } = jobs;
  opened.add(async () => {
    await jobs.close();
    await node.stop();
  });
  const intake = startSnapshotIntake(ports, core);
  const replica = startReplica(settings, ports, { ...core, standing, intake });
  const sharing = startSnapshotSharing(ports, core);
  const { damagedStates, disk } = dataDir;
  opened.add(followRebuild(damagedStates, { node, disk, clock, logger, onFatal }, settings));
  const diskCare = startDiskCare(settings, ports, core, () => backup.kept?.isEmpty === false);
  const health = startHealth(settings, ports, {
    ...core,
    hasState,
    isRemoved: () => isRemoved(nodeId),
    snapshot: () => intake.progress,
    isolationReason: (): string => groups.context.isolationReason,
    onChange: (): void => {
      ports.onHealthChange?.();
      relay.reportHealth();
    },
  });
  const { scrub, readRecord, readLog } = startDamageCare(ports, core);
  if (settings.autoHeal === true && !isReplica && !dataDir.isSalvaged)
    watchRoomForSnapshots(ports, core);
  const groups: Groups = startGroups(settings, { ...ports, onFatal }, core, usage, () =>
    versions.wake(),
  );
  const relay: Relay = new Relay({
    clock,
    clusterId,
    routing: groups.routing,
    gateway,
    isReady: () => health.wasReady,
    dialPeer: withStreamTimeouts(ports.dialer.dialPeer, electionTimeoutMs, clock),
    onRefusal: (error) => requests.operations.unknown.reject(error),
  });
  opened.add(() => relay.close());
  jobs.startSweeps();
  const isSilent = settings.isEmbedded === true || dataDir.isSalvaged;
  const reportMs = isSilent ? 0 : (settings.limits?.readReportMs ?? readReportMs);
  const reporter = new ReadReporter(reportMs, { clock, gateway, onFatal });
  if (reportMs > 0) opened.add(async () => await reporter.stop());
  opened.add(() => streams.close());
  const healer = startHealing(settings, ports, { ...core, standing, streams });

  const admin = new ClusterAdmin(self, {
    ...core,
    clock,
    requiredVersion: () => versions.required,
    rebase: (index) => churn.rebase(index),
  });
  const receive = (envelopes: readonly Envelope[]): void => {
    if (standing.abstains) return;
    observer?.onReceived(envelopes);
    node.receive(envelopes);
  };
  cluster = {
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
    readRecord,
    readLog,
    serveGroupCall: groups.serve,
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
  return {
    ...core,
    clusterId,
    hasState,
    requests,
    usage,
    streams,
    admin,
    groups,
    relay,
    events,
    backup,
    compaction: diskCare.compaction,
    scrub,
    sweepDue: jobs.sweepDue,
    isSalvaged: dataDir.isSalvaged,
    unreportedReads: (database) => gateway.reads.unreported.get(database) ?? 0,
    refusedCount: (database) => gateway.refusedCount(database),
    refusedDatabases: () => gateway.refusedDatabases,
    refusesLargestDatabase: () => diskCare.isCrowded() && usage.largestOfSeveral() !== undefined,
    health: () => health.sample(),
    receive,
    status,
    callerClock: logClock(clock, stateMachine),
    tokenTime: () => tokenTime(clock.wall(), stateMachine.now, () => node.status()),
    close: async () => {
      health.stop();
      replica?.lifecycle.stop();
      if (reportMs > 0) await reporter.stop();
      // The next leader may be stopping too.
      await backup.flush();
      // Writes that are still in flight will be forwarded to the new leader.
      if (node.leaderTerm !== undefined) await forwardClient.connectAll();
      await transferBeforeShutdown(node, { clock, logger });
      await opened.close();
    },
  };
}
