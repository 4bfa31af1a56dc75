/** A node on a simulated host: `startNode` with simulated ports and small limits, and the gRPC services that clients call. */
import { defaultAccess } from '../../../service/index.ts';
import type { AdminChange, NodeHealth, PlacementChange } from '../../../api/index.ts';
import type { NodeId, MonotonicMs } from '../../../base/brand.ts';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type { Random } from '../../../base/random.ts';
import { DataDirectory, defaultSettings, OpenResources, startNode } from '../../../node/index.ts';
import type {
  Admission,
  NodeObserver,
  NodeParts,
  NodeSettings,
  RaftTransport,
} from '../../../node/index.ts';
import type {
  CompactionConfig,
  CoreConfig,
  CoreStatus,
  LogSkipLimits,
  MembershipChange,
} from '../../../raft/index.ts';
import type { DialPeer, QueueService, Route } from '../../../rpc/index.ts';
import {
  BlobService,
  CatalogService,
  ChangesService,
  ImportRecordService,
  IndexService,
  KvService,
  PeerTransport,
  WatchService,
  encodeResponse,
  invoke,
  peerMethods,
  routesOf,
  ScheduleService,
} from '../../../rpc/index.ts';
import type { BackupLimits } from '../../../service/index.ts';
import type { ClientCommand, KvStateMachine, PeerStarts } from '../../../storage/index.ts';
import { SimEngine } from '../disk/sim-engine.ts';
import { chance, pick } from '../seeded-random.ts';
import type { BackupStore } from '../world/backup-store.ts';
import type { Findings } from '../world/findings.ts';
import { SlowReads, type SlowReadOptions } from '../disk/slow-reads.ts';
import type { Host } from '../world/host.ts';
import type { Network } from '../world/network.ts';
import type { Scheduler } from '../world/scheduler.ts';
import { grpcAddressOf, hostNumberOf, nodeDirectory } from './addresses.ts';
import { openClientPort, type ClientPort } from './client-port.ts';
import { delayApplies } from './delay-applies.ts';
import { observerFor } from './observer.ts';
import { peerPortOf } from './peer-port.ts';
import type { PeerPort } from './peer-port.ts';
import type { NodeProbe } from './probe.ts';
import { ReadPauser } from './read-pauser.ts';
import { maybeCorrupt, sizeOf } from './single-message.ts';
import { breakingAfter, simulatedCall, simulatedDial } from './streams.ts';

/** Small enough that some slowly read views are ended, and that the read caches fill up in some runs. */
const memoryLimits = { pinnedBytesMax: 4 * 1024, cacheBytesMax: 2 * 1024 };
/** Small enough that change readers fall behind the start of the change log. */
const changeLogLimits = { changeLogBytesMax: 64 * 1024, changeLogAgeMsMax: 60_000 };
/** Small enough that a deleted range is reclaimed in several steps. */
const reclaimKeysMax = 3;
const relayDrainMs = 50;

const noStats = {
  directoryBytes: async () => await Promise.resolve(0),
  memoryBytes: () => 0,
  cpuUs: () => 0,
};

export type NodeProcessOptions = {
  readonly readReportMs?: number | undefined;
  readonly core: CoreConfig;
  readonly compaction: CompactionConfig;
  readonly backup: BackupLimits;
  readonly segmentBytes: number;
  readonly engineLogBytesMax?: number;
  readonly bulkWriteBytes?: number | undefined;
  /** The run has the fault `log-rot`. */
  readonly hasLogRot?: boolean;
  /** The run has the fault `slow-apply`. */
  readonly hasSlowApply?: boolean;
  /** Limits at which a short run reaches S-17. `failureShare` of those transfers break, whatever the faults. */
  readonly logSkip?: LogSkipLimits & { readonly failureShare: number };
  readonly slowReads?: SlowReadOptions | undefined;
  readonly checkpointBytesMax: number;
  readonly checkpointIntervalMs: number;
  readonly stateMachine?: NonNullable<NodeSettings['limits']>['stateMachine'];
  /** Datagrams can be lost, duplicated and reordered one by one; streams use the production transport. */
  readonly raftTransport: 'datagrams' | 'streams';
  readonly replicaTimeoutMs?: number;
  /** Only in a run with groups. */
  readonly groups?: NonNullable<NodeSettings['limits']>['groups'];
  /** Turns `autoHeal` on. */
  readonly replaceDeadAfterMs?: number | undefined;
};

/** What one process has done, for the statistics of a run. */
export type Tally = {
  readonly reads: NodeParts['requests']['reads'];
  pausedReads: number;
  /** Snapshots that a replica requested from it while it did not lead. */
  neighborSnapshots: number;
};

export type NodeProcessDeps = {
  readonly host: Host;
  /** The host whose name and addresses the node has; see `Cluster.replaceDisk`. */
  readonly namesake: Host;
  readonly network: Network;
  readonly backupStore: BackupStore;
  readonly random: Random;
  readonly logger: Logger;
  readonly probe: NodeProbe;
  readonly scheduler: Scheduler;
  readonly findings: Findings;
  readonly region: string | undefined;
  /** Returns the host number of a node. */
  readonly numberOf: (nodeId: NodeId) => number;
  /** Returns the started node on a host, if any. */
  readonly peer: (number: number) => NodeProcess | undefined;
  /** The open peer ports, by host number. */
  readonly ports: Map<number, PeerPort>;
  readonly admission: Admission;
  /** Called once the node's id is known. */
  readonly onIdentity: (nodeId: NodeId) => void;
  /** The highest cluster version that the node accepts now. */
  readonly maxClusterVersion: () => number;
  /** The address that the node advertises to peers. */
  readonly peerAddress: string;
  /** Called with the address of each peer whose handshake the node accepts. */
  readonly onAdmitted: (peerAddress: string) => void;
  readonly onRepair: NodeObserver['onRepair'];
  /** The node is a replica, and must be shut down. */
  readonly onReplicaEnded: () => void;
  readonly onFatal: (error: unknown) => void;
};

/** What the ports learn while the node starts and runs. */
type PeerSide = { starts: PeerStarts };

export class NodeProcess {
  readonly nodeId: NodeId;
  readonly incarnation: number;
  readonly service: KvService;
  readonly blobs: BlobService;
  readonly watches: WatchService;
  readonly changes: ChangesService;
  readonly queues: QueueService;
  readonly #routes: ReadonlyMap<string, Route>;
  readonly clientPort: ClientPort;
  readonly groups: NodeParts['groups'];
  readonly backup: NodeParts['backup'];
  readonly stateMachine: KvStateMachine;
  readonly readPauser: ReadPauser;
  readonly tally: Tally;
  /** Delivers Raft messages that were sent as datagrams. */
  readonly receive: NodeParts['receive'];
  /** The node accepts no new clients while it shuts down. */
  isClosing = false;
  readonly #parts: NodeParts;
  readonly #dataDir: DataDirectory;
  readonly #peerSide: PeerSide;
  readonly #clock: Clock;
  readonly #deps: NodeProcessDeps;

  /** Resolves when the node takes part in its cluster. Rejects if it cannot start from what is on the disk. */
  static async start(options: NodeProcessOptions, deps: NodeProcessDeps): Promise<NodeProcess> {
    const { host, random, logger, admission, onFatal } = deps;
    const { clock, disk } = host;
    const shared = { clock, random, logger, opened: new OpenResources() };
    const slowReads = options.slowReads && new SlowReads(options.slowReads, deps);
    const dataDir = await DataDirectory.load(
      { directory: nodeDirectory, name: deps.namesake.name },
      {
        openEngine: async (directory) =>
          await SimEngine.open(
            { directory, isBarrierOn: true, logBytesMax: options.engineLogBytesMax, slowReads },
            disk,
          ),
        isSalvaged: false,
      },
      { ...shared, disk },
    );
    deps.onIdentity(dataDir.identity.nodeId);
    const isOnlyInitialMember =
      admission.kind === 'bootstrap' && admission.initialCluster.size === 1;
    if (isOnlyInitialMember && !dataDir.isSeeded && dataDir.identity.clusterId === undefined) {
      // It has no peer to ask. `cmd/serve/second-cluster.ts` handles this case, and is not simulated.
      throw new Error('the node has lost its disk, and would bootstrap a second cluster');
    }
    const dialPeer = simulatedDial(deps, (to, method, side) => deps.ports.get(to)?.(method, side));
    const onSnapshotRequest = (): void => {
      const self = deps.peer(host.number);
      if (self && self.leadership().role !== 'leader') self.tally.neighborSnapshots += 1;
    };
    const peerSide: PeerSide = { starts: new Map() };
    const parts = await startNode(settingsOf(options, deps), {
      ...shared,
      dataDir,
      stats: noStats,
      dialer: {
        dialPeer: withFailingSkips(dialPeer, options, deps),
        callPeer: simulatedCall(dialPeer, deps),
      },
      listen: (service) =>
        void deps.ports.set(host.number, peerPortOf(service, { ...deps, onSnapshotRequest })),
      openTransport: (...args) =>
        observed(
          options.raftTransport === 'datagrams'
            ? datagramTransport(deps)
            : new PeerTransport(...args),
          deps,
        ),
      openBackupRepository: async (place) =>
        await Promise.resolve(deps.backupStore.open(host, place)),
      openKeptBackups: (own) =>
        deps.backupStore.openKept(host, own, () => dataDir.generations.engine),
      observer: {
        ...observerFor(host, deps.probe),
        onRepair: deps.onRepair,
        onPeerStarts: (starts) => void (peerSide.starts = starts),
      },
      onReplicaEnded: deps.onReplicaEnded,
      onFatal,
    });
    slowReads?.watch(parts.stores.stateMachine);
    if (options.hasSlowApply === true) delayApplies(parts.stores.stateMachine, host);
    // As `cmd/serve` does with its client ports. Otherwise a relayed call could reach the closed state.
    if (options.groups) shared.opened.add(async () => await parts.relay.drain(relayDrainMs));
    return new NodeProcess(parts, { dataDir, peerSide }, deps);
  }

  private constructor(
    parts: NodeParts,
    {
      dataDir,
      peerSide,
    }: {
      readonly dataDir: DataDirectory;
      readonly peerSide: PeerSide;
    },
    deps: NodeProcessDeps,
  ) {
    const { clusterId, gateway, streams, requests } = parts;
    const { host, random, scheduler, findings } = deps;
    const { clock } = host;
    this.nodeId = dataDir.identity.nodeId;
    this.incarnation = dataDir.identity.incarnation;
    this.stateMachine = parts.stores.stateMachine;
    let port: ClientPort | undefined;
    // Most runs never need it.
    this.clientPort = (...call) => (port ??= openClientPort(parts, deps))(...call);
    this.groups = parts.groups;
    this.backup = parts.backup;
    this.receive = parts.receive;
    this.#parts = parts;
    this.#dataDir = dataDir;
    this.#peerSide = peerSide;
    this.#clock = clock;
    this.#deps = deps;
    const catalog = (): KvStateMachine['catalog'] => this.stateMachine.catalog;
    const { reads } = requests;
    this.tally = { reads, pausedReads: 0, neighborSnapshots: 0 };
    this.readPauser = new ReadPauser(gateway.state, {
      host,
      scheduler,
      findings,
      // The lease of a sole voter never ends.
      leasedCount: () =>
        reads.readLease +
        reads.readLeaseWaited +
        (this.status().membership.voters.length > 1 ? reads.lease : 0),
      onPaused: () => void (this.tally.pausedReads += 1),
    });
    const counted = { gateway, clock, requests };
    this.service = new KvService(counted);
    this.blobs = new BlobService({ gateway, clock });
    this.watches = new WatchService({ watch: streams.watches, gateway, clock });
    this.changes = new ChangesService({ changes: streams.changes, gateway, clock });
    this.queues = streams.queues;
    const { signingKeys, issuers } = new CatalogService({
      gateway,
      clock,
      random,
      clusterId,
      catalog,
      groups: parts.groups.catalog,
      secretHex: (byteCount) => '00'.repeat(byteCount),
    });
    this.#routes = routesOf([
      this.service,
      this.blobs,
      this.queues,
      new ScheduleService({ gateway, clock, queues: this.queues }),
      new IndexService({ gateway, clock, queues: this.queues }),
      new ImportRecordService({ gateway, clock, queues: this.queues }),
      new CatalogService({ gateway, clock, random, clusterId, catalog }),
      signingKeys,
      issuers,
    ]);
  }

  /** Serves a unary call, without authorizing it. */
  async serve(
    path: string,
    request: Uint8Array,
    deadline: MonotonicMs,
    database = 0,
  ): Promise<Uint8Array> {
    const route = this.#routes.get(path);
    if (route?.streams !== 'none') throw new Error(`the simulator does not serve ${path}`);
    const access = { ...defaultAccess, database };
    return encodeResponse(route, await invoke(route, request, deadline, access));
  }

  /** Proposes a command as a front end does. */
  async write(command: ClientCommand, deadline: MonotonicMs, user?: string): Promise<void> {
    await this.#parts.gateway.write(command, { deadline, user });
  }

  /** Damages one record that has a checksum, and starts a scrub. Returns false if there is none. */
  rotRecord(random: Random): boolean {
    const { engine } = this.#dataDir.generations;
    if (this.isClosing || this.stateMachine.format !== 'checked' || !(engine instanceof SimEngine))
      return false;
    this.#deps.host.enter(0, () => this.#parts.scrub.request());
    return engine.rot(random.next(), random.next());
  }

  /** As the node last measured it. */
  get isDiskLow(): boolean {
    return this.#parts.status().diskRoom?.isLow === true;
  }

  /** The peers' incarnations, as stored on this node's disk. */
  get storedStarts(): PeerStarts {
    return this.#peerSide.starts;
  }

  /** Requests accepted and not yet completed (I-22). */
  get openCount(): number {
    return this.#parts.gateway.writesInFlight + this.#parts.node.pendingCount;
  }

  get throttle(): NodeParts['gateway']['throttle'] {
    return this.#parts.gateway.throttle;
  }

  leadership(): ReturnType<NodeParts['node']['leadership']> {
    return this.#parts.node.leadership();
  }

  status(): CoreStatus {
    return this.#parts.node.status();
  }

  health(): NodeHealth {
    return this.#parts.health();
  }

  /** The first index of the log. A follower that lacks earlier entries needs a snapshot. */
  get firstIndex(): number {
    return this.#parts.stores.log.firstIndex;
  }

  transferLeadership(): void {
    void this.#parts.node.transferLeadership();
  }

  /** Proposes a change to Raft, without the checks of the admin service. Resolves when the outcome is known. */
  async changeMembership(change: MembershipChange): Promise<void> {
    await this.#parts.heldNode.changeMembership({
      basedOn: this.#parts.node.status().membershipIndex,
      change,
    });
  }

  /** Requests a change through the admin service, as an operator does. */
  async changeCluster(change: AdminChange | PlacementChange, timeoutMs: number): Promise<void> {
    // A region may have no member yet.
    const force = change.kind === 'setPlacement';
    const deadline = asMonotonicMs(this.#clock.monotonic() + timeoutMs);
    await this.#parts.admin.change({ change, basedOn: asLogIndex(0), force }, { deadline });
  }

  /** Shuts down gracefully. */
  async close(): Promise<void> {
    this.isClosing = true;
    await this.#parts.close();
  }
}

function settingsOf(options: NodeProcessOptions, deps: NodeProcessDeps): NodeSettings {
  const { core, compaction, segmentBytes, checkpointBytesMax, checkpointIntervalMs } = options;
  const stateMachine = {
    ...memoryLimits,
    checkpointBytesMax,
    checkpointIntervalMs,
    reclaimKeysMax,
    ...options.stateMachine,
  };
  return {
    ...defaultSettings,
    name: deps.namesake.name,
    version: 'simulated',
    peerAddress: deps.peerAddress,
    grpcAddress: grpcAddressOf(deps.namesake.number),
    region: deps.region,
    admission: deps.admission,
    autoHeal: options.replaceDeadAfterMs !== undefined,
    replaceDeadAfterMs: options.replaceDeadAfterMs ?? defaultSettings.replaceDeadAfterMs,
    ...(options.replicaTimeoutMs !== undefined && { replicaTimeoutMs: options.replicaTimeoutMs }),
    electionTimeoutMs: core.electionTimeoutMs,
    heartbeatMs: core.heartbeatMs,
    clockSkewMsMax: core.clockSkewMsMax,
    compactAfterEntries: compaction.compactAfterEntries,
    ...changeLogLimits,
    get maxClusterVersion() {
      return deps.maxClusterVersion();
    },
    limits: {
      readReportMs: options.readReportMs,
      core,
      compaction,
      logSkip: options.logSkip,
      stateMachine,
      backup: options.backup,
      ...(options.groups && { groups: options.groups }),
      wal: { segmentBytes, bulkWriteBytes: options.bulkWriteBytes },
    },
  };
}

/** Breaks transfers that the peer can do without, since files may fail on a link where the log gets through (S-17). */
function withFailingSkips(
  dialPeer: DialPeer,
  { logSkip }: NodeProcessOptions,
  { host, network, random, numberOf, peer }: NodeProcessDeps,
): DialPeer {
  return (address, method, clock) => {
    const dial = dialPeer(address, method, clock);
    if (logSkip === undefined || method !== peerMethods.snapshot) return dial;
    const to = network.resolve(hostNumberOf(address));
    const progress = peer(host.number)
      ?.status()
      .peers.find((it) => numberOf(it.peer) === to);
    if (progress?.isSkippingLog !== true || !chance(random, logSkip.failureShare)) return dial;
    // After the offer, the first chunk, or the end of a small snapshot, which the peer then installs all the same.
    return breakingAfter(pick(random, [2, 3, 4]), dial);
  };
}

/** Sends each Raft message by itself, so that the network can drop, duplicate and reorder it. */
function datagramTransport({ host, network, numberOf, peer }: NodeProcessDeps): RaftTransport {
  let addresses: ReadonlyMap<NodeId, string> = new Map();
  return {
    send: (envelopes) => {
      for (const envelope of envelopes) {
        const to = numberOf(envelope.to);
        const deliver = (): void => peer(to)?.receive([maybeCorrupt(envelope, network)]);
        network.send(host.number, to, deliver, sizeOf(envelope));
      }
    },
    setPeers: (peers) => void (addresses = peers),
    addressOf: (id) => addresses.get(id),
    recordHandshake: () => undefined,
    recordActivity: () => undefined,
    close: () => undefined,
  };
}

/** Reports the messages that `transport` sends and the peers that the node admits. */
function observed(transport: RaftTransport, deps: NodeProcessDeps): RaftTransport {
  return {
    send: (envelopes) => {
      for (const envelope of envelopes) deps.probe.onSent(deps.host, envelope);
      transport.send(envelopes);
    },
    setPeers: (peers) => transport.setPeers(peers),
    addressOf: (id) => transport.addressOf(id),
    recordHandshake: (id, address) => {
      deps.onAdmitted(address);
      transport.recordHandshake(id, address);
    },
    recordActivity: (id) => transport.recordActivity(id),
    close: () => transport.close(),
  };
}
