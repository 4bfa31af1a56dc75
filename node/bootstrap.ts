/** The first phase of a start: opens the peer service, then bootstraps or joins a cluster if the data directory has none. */
import { decodeMembership, encodeMembership } from '../raft/index.ts';
import {
  createJoinCall,
  bootstrapCluster,
  requireNoExistingCluster,
  GrpcBootstrapPeers,
  joinCluster,
  PeerService,
  randomClusterId,
} from '../rpc/index.ts';
import type { ClusterDecision, LocalCluster } from '../rpc/index.ts';
import {
  latestClusterVersion,
  readBootstrapRecord,
  readPeerStarts,
  storeBootstrapRecord,
  storePeerStarts,
} from '../storage/index.ts';
import type { NodePorts, NodeSettings } from './ports.ts';

export const membershipCodec = { encode: encodeMembership, decode: decodeMembership };

/**
 * Resolves when the data directory durably belongs to a cluster; rejects with `BootstrapError` if it cannot. The peer service
 * refuses streams while `cluster` returns undefined.
 */
export async function enterCluster(
  settings: NodeSettings,
  ports: NodePorts,
  cluster: () => LocalCluster | undefined,
): Promise<void> {
  const { name, peerAddress, grpcAddress, electionTimeoutMs, admission } = settings;
  const { dataDir, clock, random, logger, listen, signal = new AbortController().signal } = ports;
  if (dataDir.isSeeded && dataDir.identity.clusterId === undefined) {
    // Before the peer port opens, or a bootstrap node could take this one for empty.
    await dataDir.found(randomClusterId(random), { name, peerAddress, grpcAddress });
    logger.info({}, 'founded a cluster on the seeded state; start the other nodes with --join');
  }
  const { nodeId, clusterId } = dataDir.identity;
  let adopted: ClusterDecision | undefined;
  let service: PeerService | undefined;
  if (listen !== undefined) {
    service = await openPeerService(settings, ports, {
      cluster,
      adopt: async (decision) => {
        await dataDir.adopt(decision);
        adopted = decision;
      },
    });
    await listen(service);
  }
  if (clusterId !== undefined) return;

  const calls = { clock, membershipCodec, callPeer: ports.dialer.callPeer };
  if (admission.kind === 'join') {
    const { members, staysLearner, replaces } = admission;
    const self = { name, nodeId, peerAddress, grpcAddress, electionTimeoutMs };
    const request = { ...self, staysLearner, replaces, maxClusterVersion: latestClusterVersion };
    const joined = await joinCluster(
      { self: request, members, signal },
      { clock, logger, requestJoin: createJoinCall(calls) },
    );
    await dataDir.enter(joined.clusterId);
    return;
  }
  const initialCluster = new Map(
    [...admission.initialCluster].map(([member, address]) => [member, { peerAddress: address }]),
  );
  if (service !== undefined && initialCluster.size === 1) {
    await requireNoExistingCluster(() => service.callerClusterId, { clock, signal });
  }
  const decided = await readBootstrapRecord(dataDir.directory, dataDir);
  const decision = await bootstrapCluster(
    { self: { name, nodeId, grpcAddress }, initialCluster, decided, signal },
    {
      clock,
      random,
      logger,
      peers: new GrpcBootstrapPeers(name, calls),
      decide: async (made) => await storeBootstrapRecord(dataDir.directory, made, dataDir),
      adopted: () => adopted,
    },
  );
  await dataDir.adopt(decision);
}

async function openPeerService(
  settings: NodeSettings,
  { dataDir, clock, logger, observer, onFatal }: NodePorts,
  hooks: Pick<ConstructorParameters<typeof PeerService>[1], 'cluster' | 'adopt'>,
): Promise<PeerService> {
  const { name, grpcAddress, electionTimeoutMs } = settings;
  const starts = await readPeerStarts(dataDir.directory, dataDir);
  observer?.onPeerStarts(starts);
  return new PeerService(
    {
      nodeId: dataDir.identity.nodeId,
      name,
      grpcAddress,
      electionTimeoutMs,
      get maxClusterVersion() {
        return settings.maxClusterVersion;
      },
    },
    {
      ...hooks,
      clock,
      logger,
      membershipCodec,
      clusterId: () => dataDir.identity.clusterId,
      starts,
      storeStarts: async (seen) => {
        await storePeerStarts(dataDir.directory, seen, dataDir).catch((error: unknown) => {
          onFatal(error);
          throw error;
        });
        observer?.onPeerStarts(seen);
      },
    },
  );
}
