/**
 * Runs `startNode` with real ports and opens the node's listeners; closes everything in reverse order.
 *
 * The data directory is locked first, so that two processes never share it. The node takes over the client ports
 * last, so that no client is served by a node that does not take part in its cluster yet.
 */
import { InvalidRequestError, PeerUnreachableError } from '../../api/index.ts';
import { KeptBackups, openFullBackup } from '../../storage/backup/index.ts';
import type { Clock } from '../../base/clock.ts';
import { activeMs } from '../../base/system.ts';
import type { Logger } from '../../base/logger.ts';
import { memorySizes } from '../../base/memory-budget.ts';
import type { Random } from '../../base/random.ts';
import { loadPrometheusFormat } from '../../node/metrics/index.ts';
import {
  DataDirectory,
  OpenResources,
  OverloadWatch,
  startNode,
  systemStats,
} from '../../node/index.ts';
import type { Admission } from '../../node/index.ts';
import type { NodeStatus } from '../../api/index.ts';
import {
  requireSameCluster,
  HttpServer,
  KvorumServer,
  admitKvConnect,
  prepareRequest,
  makeKvConnectHandler,
  networkDialer,
  PeerServer,
  withCors,
  withJsonApi,
  withMetrics,
} from '../../rpc/index.ts';
import type { HttpHead, HttpRoutes } from '../../rpc/index.ts';
import { isUnderRepair, NodeDisk, readFileTokens, UnrepairableError } from '../../storage/index.ts';
import type { Disk } from '../../storage/index.ts';
import { formatAddress } from '../input/address.ts';
import type { NodeConfig } from '../config/config.ts';
import { NodeRecovery } from '../recover/node-recovery.ts';
import { peerConnectionsWithin, readDescriptorLimit } from './descriptor-limit.ts';
import { findBootstrapBan, requireVolume, storeBootstrapMarker } from './bootstrap-marker.ts';
import { readMounts } from './mounts.ts';
import { findExpiries } from './certificates.ts';
import { listRateRefusals, nameOfDatabase, startMonitoring } from './monitoring.ts';
import type { MonitoringDeps } from './monitoring.ts';
import { startAccess } from './node-access.ts';
import type { NodeAccess } from './node-access.ts';
import { renewClientCertificate, startPeerSecurity } from './node-credentials.ts';
import type { RenewedCredentials } from './node-credentials.ts';
import { refuseSecondCluster, SecondClusterWatch } from './second-cluster.ts';
import { ConnectionWatch, makeGate } from './client-connections.ts';
import { findExpired, logWarnings } from './node-warnings.ts';
import type { UnusableCredentials } from '../config/credential-files.ts';
import type { ConnectionGate } from '../../net/index.ts';
import type { ClientThreads } from '../../rpc/index.ts';
import { startClientThreads } from './client-threads.ts';
import { readCpuTimes, ThreadWatch } from './thread-watch.ts';
import { readVersion } from '../version.ts';

/** Calls in flight may finish until this long after a shutdown began. The other half of its timeout is for the stores. */
const finishMsMax = 5000;
/** Calls get this long even after a slow leadership transfer. */
const finishMsMin = 2000;
/** Connections are closed a moment later, so that the error responses to unfinished calls can still be sent. */
const lastResponsesMs = 300;

export type ComposeDeps = {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Default: the real file system. */
  readonly disk?: Disk | undefined;
  /** Holds the settings and credentials of the backup store, and the user's state directory. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
  /** The node cannot continue; the process must exit with this error. */
  readonly onFatal: (error: unknown) => void;
  /** See `NodePorts`. */
  readonly repairs?: { count: number };
  readonly onRenewed?: (renewed: RenewedCredentials) => void;
  readonly onReplicaEnded?: (reason: string) => void;
  /** Frees the addresses of the client ports; see `StartingPorts`. */
  readonly releasePorts?: () => Promise<void>;
  /** Aborted if the process is asked to stop during start-up. */
  readonly signal: AbortSignal;
};

/** A node that takes part in its cluster and serves clients. */
export type RunningNode = {
  readonly status: () => NodeStatus;
  readonly isLive: () => boolean;
  /** Fails the calls in flight and rejects new ones at once, because the state is damaged. `close` must follow. */
  readonly stopServing: () => void;
  /** Transfers leadership, drains the clients, stops Raft and makes everything durable, in this order. */
  readonly close: () => Promise<void>;
};

/** Resolves when clients can connect. If the node cannot start, closes everything and rejects. */
export async function openNode(config: NodeConfig, deps: ComposeDeps): Promise<RunningNode> {
  const opened = new OpenResources();
  try {
    return await compose(config, deps, opened);
  } catch (error) {
    await opened.close();
    throw error;
  }
}

async function compose(
  config: NodeConfig,
  deps: ComposeDeps,
  opened: OpenResources,
): Promise<RunningNode> {
  const { clock, random, logger, onFatal } = deps;
  const { memoryBudgetBytes } = config;
  const startedAt = clock.monotonic();
  const mounts = readMounts();
  requireVolume(config, mounts);
  const dataDir = await DataDirectory.open(
    {
      directory: config.dataDirectory,
      name: config.name,
      countsCrashes: true,
      descriptorLimit: readDescriptorLimit(),
      memoryBudgetBytes,
      signal: deps.signal,
    },
    { disk: deps.disk ?? new NodeDisk(), clock, random, logger, opened },
  );
  if (dataDir.losses?.lacksAdminToken === true && config.adminTokenFile === undefined) {
    throw new UnrepairableError(
      'the salvage is ready, but the records of tokens may be lost, and without an admin token the node would accept ' +
        'any client. Start the node again with --admin-token-file, and export with that token.',
    );
  }

  // At the first scrape, this would stall a node that may lead.
  if (config.metricsTokenFile !== undefined) loadPrometheusFormat();
  const wasMember = dataDir.identity.clusterId !== undefined || dataDir.isSeeded;
  let credentials = config;
  let certificates = findExpiries(config);
  const onRenewed = (renewed: RenewedCredentials): void => {
    credentials = { ...credentials, ...renewed };
    certificates = findExpiries(credentials);
    deps.onRenewed?.(renewed);
  };
  opened.add(logWarnings(() => findExpired(certificates, clock.wall()), deps));
  const unusable: UnusableCredentials = new Set();
  const security = startPeerSecurity(config, { clock, logger, opened, unusable, onRenewed });
  const dialer = networkDialer(security, { clock, logger });
  const trustsCallers = !config.peerAcceptsClearText;
  const recovery = await NodeRecovery.open({ ...deps, dataDir, trustsCallers, dialer, opened });
  const admission = admissionOf(config);
  const markerDeps = { disk: dataDir.plainDisk, logger, mounts, environment: deps.environment };
  const bootstrapBan = wasMember ? undefined : await findBootstrapBan(config, markerDeps);
  /** Undefined until clients can connect. */
  let listening: KvorumServer | undefined;
  let tokenFiles: NodeAccess['tokenFiles'] = refuseUntilStarted;
  const storedTokens = await readFileTokens({
    directory: dataDir.directory,
    disk: dataDir.plainDisk,
  });
  const parts = await startNode(
    {
      ...config,
      version: readVersion(),
      peerAddress: formatAddress(config.advertised.peer),
      grpcAddress: formatAddress(config.advertised.grpc),
      admission,
      bootstrapBan,
      // A salvaged state that has lost its records of groups would pass for a new group.
      ...(dataDir.isSalvaged && { joinsAsGroup: undefined }),
    },
    {
      ...deps,
      dataDir,
      opened,
      stats: systemStats,
      dialer,
      listen: async (service) => {
        const connectionsMax = peerConnectionsWithin(readDescriptorLimit());
        const options = { address: formatAddress(config.peer), security, connectionsMax };
        const peerServer = await PeerServer.open(options, {
          service,
          recovery: recovery.handlers,
          tokenFiles: () => tokenFiles(),
          clock,
          logger,
        });
        opened.add(() => peerServer.close());
        await refuseSecondCluster(dataDir);
      },
      openBackupRepository: async (place) => {
        const { openBackupRepository } = await import('../../storage/backup/continuous/index.ts');
        return await openBackupRepository(place, deps.environment ?? {});
      },
      openKeptBackups: (own) => new KeptBackups(own),
      onHealthChange: () => listening?.reportHealth(),
      onOtherCluster: (handshake) => {
        if (!recovery.onCall(handshake)) secondCluster.onCall(handshake);
      },
    },
  );
  const { clusterId, node, gateway, streams, hello } = parts;
  const { nodeId } = dataDir.identity;
  const secondCluster: SecondClusterWatch = new SecondClusterWatch({
    dataDirectory: dataDir,
    clock,
    membership: () => node.status().membership,
    hello,
    onFatal,
  });
  if (admission.kind === 'join' && wasMember && !recovery.isRecovered) {
    const { membership } = node.status();
    await requireSameCluster(
      { clusterId, members: admission.members, membership, nodeId },
      { hello },
    );
    logger.info({ clusterId }, 'this node is already a member; ignoring the join option');
  }
  await storeBootstrapMarker(config, markerDeps);
  const gate = makeGate(clock, logger);
  const threads = startClientThreads(config, { ...deps, gate, opened, requests: parts.requests });
  const connections = new ConnectionWatch(threads?.gate ?? gate, clock);
  const watches = [secondCluster, recovery, connections];
  const nodeAccess = startAccess(config, {
    ...deps,
    parts,
    opened,
    unusable,
    watches,
    dataDir,
    dialer,
    storedTokens,
  });
  tokenFiles = nodeAccess.tokenFiles;
  recovery.start(parts, nodeAccess.catalog);
  await deps.releasePorts?.();
  let finishAt = 0;
  listening = await openClientPorts(config, {
    ...deps,
    ...nodeAccess,
    parts,
    opened,
    gate,
    threads,
    connections,
    unusable,
    onRenewed,
    certificates: () => certificates,
    finishAt: () => finishAt,
  });
  const startMs = Math.round(clock.monotonic() - startedAt);
  logger.info({ name: config.name, nodeId, clusterId, startMs }, 'node started');
  return {
    status: parts.status,
    isLive: () => parts.health().isLive,
    stopServing: () => {
      gateway.stopForDamage();
      streams.stop();
    },
    close: async () => {
      finishAt = clock.monotonic() + finishMsMax;
      await parts.close();
    },
  };
}

function refuseUntilStarted(): never {
  throw new PeerUnreachableError('this node has not started yet');
}

/** Opens the gRPC and the HTTP port. Returns the gRPC server. */
async function openClientPorts(
  config: NodeConfig,
  deps: MonitoringDeps &
    NodeAccess & {
      readonly gate: ConnectionGate;
      readonly threads: ClientThreads | undefined;
      readonly finishAt: () => number;
    },
): Promise<KvorumServer> {
  const { parts, access, catalog, warnings, audit, gate, threads, onBodyDropped, clock, opened } =
    deps;
  const { clusterId, gateway, requests, streams, admin, relay } = parts;
  const { watches, lists, changes, queues } = streams;
  const load = new OverloadWatch({
    clock,
    node: parts.node,
    machine: parts.stores.stateMachine,
    activeMs,
  });
  opened.add(load.stop);
  const thread = new ThreadWatch(config.clientThreads, { clock, activeMs, readCpuTimes });
  opened.add(thread.stop);
  const onBug = (error: unknown): void => {
    if (!isUnderRepair(error)) deps.onFatal(error);
  };
  const metrics = startMonitoring(config, deps);
  const bounds = { requestBytesMax: memorySizes(config.memoryBudgetBytes).requestBytes };
  const server = await KvorumServer.open(
    {
      address: formatAddress(config.grpc),
      httpPort: config.http.port,
      tls: config.tls,
      drainMs: finishMsMin,
      grpcServer: config.grpcServer,
      openServer: threads?.openGrpc,
      bounds,
      gate,
    },
    {
      gateway,
      requests,
      watch: watches,
      lists,
      changes,
      queues,
      guard: access,
      relay,
      openBackup: (database) => {
        if (parts.isSalvaged)
          throw new InvalidRequestError(
            'a backup of a salvaged node could be incomplete; use kvorum export, which names what is lost',
          );
        if (parts.groups.context.awaitsEnlistment)
          throw new InvalidRequestError('this group has not joined its cluster yet');
        return openFullBackup(parts.stores.stateMachine, { clusterId, clock, database });
      },
      warnings,
      measurements: () => ({ totals: requests.totals(), certificates: deps.certificates() }),
      history: (head) => ({
        wallTimeMs: Math.floor(clock.wall()),
        events: parts.events.list({ isAdmin: access.mayAdminister(head) }),
        backupSavedAtMs: parts.audit.backupSavedAtMs,
        runtimeVersion: process.versions.node,
        overload: access.mayAdminister(head) ? load.overload : undefined,
        fullThread: access.mayAdminister(head) ? thread.full : undefined,
        rateRefusals: access.mayAdminister(head) ? listRateRefusals(parts) : [],
      }),
      audit,
      admin,
      continuousBackup: parts.backup,
      keptBackups: parts.backup.kept,
      compaction: parts.compaction,
      scrub: parts.scrub,
      nameOfDatabase: (database) => nameOfDatabase(parts, database),
      catalog,
      groups: parts.groups.catalog,
      clock,
      callerClock: parts.callerClock,
      health: parts.health,
      onBug,
    },
  );
  let httpServer: Pick<HttpServer, 'stop' | 'renewTls'> | undefined;
  opened.add(async () => {
    const finishMs = Math.max(deps.finishAt() - clock.monotonic(), finishMsMin);
    const drainMs = finishMs + lastResponsesMs;
    // Fail the remaining calls with a response instead of just closing their connections: Deno would retry a write that
    // may be committed, and a watch of `@deno/kv` would crash its process.
    const finishTimer = clock.after(finishMs, () => {
      gateway.stop();
      relay.close();
    });
    await Promise.all([server.stop(drainMs), httpServer?.stop(drainMs), relay.drain(drainMs)]);
    finishTimer.cancel();
  });
  const kvConnect: HttpRoutes = {
    admit: (head) => admitKvConnect(head, access, requests),
    handler: makeKvConnectHandler({
      gateway,
      clock: parts.callerClock,
      access,
      relay,
      requests,
      watches,
      services: server.services,
    }),
  };
  const routes = withJsonApi(
    { ...kvConnect, onBodyDropped },
    { clock, access, requests, services: server.services },
  );
  const { corsOrigins } = config;
  const http = { address: formatAddress(config.http), tls: config.tls, bounds };
  const httpDeps = {
    gate,
    prepare: (head: HttpHead) => prepareRequest(head, access),
    ...withMetrics(routes, metrics),
    health: parts.health,
    onDraining: () => watches.stop(),
    onBug,
    clock,
  };
  httpServer = await (threads?.openHttp(
    { ...http, corsOrigins },
    { ...httpDeps, access, services: server.services },
  ) ?? HttpServer.open(http, { ...httpDeps, ...withCors(httpDeps, corsOrigins) }));
  renewClientCertificate(config, [server, httpServer], deps);
  // Added last, so closed first: streams never end by themselves, and their clients then move to another node.
  opened.add(() => streams.stop());
  return server;
}

export function admissionOf({ join, initialCluster }: NodeConfig): Admission {
  if (join === undefined) {
    const members = [...initialCluster].map(([name, at]) => [name, formatAddress(at)] as const);
    return { kind: 'bootstrap', initialCluster: new Map(members) };
  }
  const { learner, replaces } = join;
  const members = join.members.map(formatAddress);
  if (join.isReplica === true) return { kind: 'replica', members };
  return { kind: 'join', members, staysLearner: learner, replaces };
}
