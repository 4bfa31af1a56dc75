/** The first phase of `startNode`: enters the cluster, and opens the log and the state machine. */
import type { ClusterId } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import { memorySizes } from '../../base/memory-budget.ts';
import type { CoreConfig, Membership } from '../../raft/index.ts';
import { GrpcBootstrapPeers, type LocalCluster } from '../../rpc/index.ts';
import { Roster } from '../../service/index.ts';
import {
  logDirectory,
  openStores,
  SpoolFiles,
  stateDirectory,
  stateMachineDefaults,
  WrongOwnerError,
} from '../../storage/index.ts';
import type { OpenStores } from '../../storage/index.ts';
import { enterCluster, membershipCodec } from './bootstrap.ts';
import { Standing } from '../heal/standing.ts';
import { LogRepair } from '../repair/log-repair.ts';
import type { NodePorts, NodeSettings } from '../ports.ts';
import { Late } from './late.ts';
import { coreConfigOf, recallPromise } from './timing.ts';

export type StoredParts = {
  readonly clusterId: ClusterId;
  readonly electionTimeoutMs: number;
  readonly coreConfig: CoreConfig;
  readonly promisedMs: number;
  readonly hello: GrpcBootstrapPeers['hello'];
  readonly standing: Standing;
  readonly spool: SpoolFiles;
  readonly stores: OpenStores;
  readonly roster: Roster;
  readonly recoveredAt: number;
  readonly hasState: boolean;
};

/** The peer service serves the cluster's calls once `cluster` returns it. */
export async function openStoredParts(
  settings: NodeSettings,
  ports: NodePorts,
  cluster: () => LocalCluster | undefined,
): Promise<StoredParts> {
  const { dataDir, dialer, clock, logger, opened } = ports;
  const { directory, disk, room } = dataDir;
  const logRepair = new LogRepair(settings, ports);
  const timing = await enterCluster(settings, ports, cluster, logRepair.read);
  logger.debug({ waitsFor: 'its log and state to be verified and loaded' }, 'opening the stores');
  const { electionTimeoutMs, heartbeatMs } = timing;
  const coreConfig = coreConfigOf({ electionTimeoutMs, heartbeatMs }, settings, room.budget);
  const isReplica = settings.admission.kind === 'replica';
  const promisedMs = isReplica ? 0 : await recallPromise(coreConfig.electionTimeoutMs, ports);
  const { nodeId, clusterId } = dataDir.identity;
  invariant(clusterId !== undefined, 'the data directory belongs to a cluster');
  const { callPeer } = dialer;
  const calls = new GrpcBootstrapPeers(settings.name, { clock, membershipCodec, callPeer });
  const hello: StoredParts['hello'] = async (address) => await calls.hello(address);
  const late = { roster: new Late<Roster>(), stores: new Late<OpenStores>() };
  const membership = (): Membership => late.roster.part.latest;
  const standing = await Standing.open(settings, ports, { membership, hello });

  const isRebuilding = dataDir.damagedStates.length > 0;
  const spool = await SpoolFiles.open(
    {
      directory: `${stateDirectory(directory)}/spool`,
      owner: { clusterId, nodeId },
      fileBytes: settings.limits?.wal?.segmentBytes,
    },
    { disk, room, awaitedBytes: () => late.stores.part.stateMachine.incoming.awaitedBytes },
  );
  const stores = await openNodeStores(settings, unlessAbandoned(ports), {
    clusterId,
    isRebuilding,
    logRepair,
  });
  const { log, stateMachine, needsSnapshot } = late.stores.set(stores);
  opened.add(async () => await stateMachine.close());
  opened.add(async () => await log.close());
  const roster = late.roster.set(new Roster(nodeId, log.stored.memberships));
  if (ports.listen === undefined && roster.peers.size > 0) {
    const others = [...roster.peers.values()].join(', ');
    throw new WrongOwnerError(
      `${directory} belongs to a node of a cluster with other members (${others}): start it with kvorum, and connect to it`,
    );
  }
  return {
    clusterId,
    electionTimeoutMs,
    coreConfig,
    promisedMs,
    hello,
    standing,
    spool,
    stores,
    roster,
    recoveredAt: clock.monotonic(),
    hasState: stateMachine.lastApplied > 0 && !needsSnapshot && !isRebuilding,
  };
}

/** A stopping node fails the writes that wait for disk space. The returned ports take that for no fatal error. */
export function unlessAbandoned(ports: NodePorts): NodePorts {
  const onFatal = (error: unknown): void => {
    if (!ports.dataDir.room.isAbandoned(error)) ports.onFatal(error);
  };
  return { ...ports, onFatal };
}

/** The sizes fit the volume and the memory. */
async function openNodeStores(
  settings: NodeSettings,
  { dataDir, clock, random, logger, onFatal }: NodePorts,
  {
    clusterId,
    isRebuilding,
    logRepair,
  }: {
    readonly clusterId: ClusterId;
    readonly isRebuilding: boolean;
    readonly logRepair: LogRepair;
  },
): Promise<OpenStores> {
  const { limits } = settings;
  const memory = memorySizes(settings.memoryBudgetBytes);
  const { room } = dataDir;
  const { nodeId, incarnation } = dataDir.identity;
  return await openStores(
    {
      logDirectory: logDirectory(dataDir.directory),
      clusterId,
      nodeId,
      incarnation,
      replaysLog: isRebuilding,
      stateMachine: {
        ...stateMachineDefaults,
        checkpointBytesMax: Math.min(room.budget.checkpointBytes, memory.checkpointBytes),
        cacheBytesMax: memory.cacheBytes,
        pinnedBytesMax: memory.pinnedBytes,
        waitingBytesMax: memory.waitingBytes,
        changeLogBytesMax: Math.min(
          settings.changeLogBytesMax,
          settings.isChangeLogSizeFixed ? Infinity : room.budget.historyBytes,
        ),
        changeLogAgeMsMax: settings.changeLogAgeMsMax,
        scalesFiles: settings.followsData,
        toleratesDamage: dataDir.isSalvaged,
        ...limits?.stateMachine,
      },
      segmentBytes: room.budget.fileBytes,
      scalesSegments: settings.followsData,
      ...limits?.wal,
    },
    {
      directory: dataDir.generations,
      disk: dataDir.disk,
      repairLog: async (damage, checkpoint) => await logRepair.run(damage, clusterId, checkpoint),
      onSkip: (key) => dataDir.losses?.add([key, key]),
      room,
      clock,
      random,
      logger,
      onFatal,
    },
  );
}
