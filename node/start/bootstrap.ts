/** The first phase of a start: opens the peer service, then bootstraps or joins a cluster if the data directory has none. */
import type { JoinedCluster, JoinRequest } from '../../service/index.ts';
import { decodeMembership, encodeMembership, locationOf } from '../../raft/index.ts';
import {
  createJoinCall,
  bootstrapCluster,
  requireNoExistingCluster,
  GrpcBootstrapPeers,
  joinCluster,
  PeerService,
  randomClusterId,
} from '../../rpc/index.ts';
import type { ClusterDecision, LocalCluster } from '../../rpc/index.ts';
import { BootstrapError, PeerRefusedError } from '../../api/index.ts';
import { findOldRelease, latestClusterVersion } from '../../api/model/index.ts';
import {
  listSetAside,
  readBootstrapRecord,
  readPeerStarts,
  storeBootstrapRecord,
  storePeerStarts,
} from '../../storage/index.ts';
import { configuredPeers } from '../heal/ask-leader.ts';
import { joinRunningCluster } from '../heal/rejoin.ts';
import type { Admission, NodePorts, NodeSettings } from '../ports.ts';
import type { Timing } from './timing.ts';

export const membershipCodec = { encode: encodeMembership, decode: decodeMembership };

/**
 * Resolves when the data directory durably belongs to a cluster; rejects with `BootstrapError` if it cannot. The peer service
 * refuses streams while `cluster` returns undefined. The result is the timing to run with: a replica adopts the cluster's.
 */
export async function enterCluster(
  settings: NodeSettings,
  ports: NodePorts,
  cluster: () => LocalCluster | undefined,
  readDamagedLog: LocalCluster['readLog'],
): Promise<Timing> {
  const { name, peerAddress, grpcAddress, admission, bootstrapBan } = settings;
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
      readDamagedLog,
      adopt: async (decision) => {
        if (bootstrapBan !== undefined) throw new PeerRefusedError(describeBan(name, bootstrapBan));
        await dataDir.adopt(decision);
        adopted = decision;
      },
    });
    await listen(service);
  }
  if (clusterId !== undefined) return settings;

  const heals = settings.autoHeal && admission.kind !== 'replica';
  const found = { caller: () => service?.callerAddress, isAdopted: () => adopted !== undefined };
  if (heals && (await rejoin(settings, { ...ports, signal }, found))) return settings;
  if (admission.kind !== 'bootstrap') {
    const joined = await join(admission, settings, { ...ports, signal });
    await dataDir.enter(joined.clusterId);
    if (admission.kind === 'join') return settings;
    const { electionTimeoutMs } = joined;
    const heartbeatMs = Math.min(settings.heartbeatMs, electionTimeoutMs / 10);
    return { electionTimeoutMs, heartbeatMs };
  }
  const calls = { clock, membershipCodec, callPeer: ports.dialer.callPeer };
  const initialCluster = new Map(
    [...admission.initialCluster].map(([member, address]) => [member, { peerAddress: address }]),
  );
  // A healing node has waited for callers already, but it cannot rejoin through a read replica.
  const mustCheck = !heals || service?.callerClusterId !== undefined;
  if (mustCheck && service !== undefined && initialCluster.size === 1) {
    await requireNoExistingCluster(() => service.callerClusterId, { clock, signal });
  }
  const decided = await readBootstrapRecord(dataDir.directory, dataDir);
  if (decided === undefined && bootstrapBan !== undefined)
    throw new BootstrapError(describeBan(name, bootstrapBan));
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
  return settings;
}

function describeBan(name: string, remedy: string): string {
  return (
    `the data directory of ${name} is empty, and the node may not bootstrap a second cluster. If its volume is ` +
    'missing, stop the node and mount the volume. If the data is lost, join the other members, or restore a backup. ' +
    `To begin a new, empty cluster, ${remedy}`
  );
}

/** Returns false if the node is to take part in a bootstrap. */
async function rejoin(
  settings: NodeSettings,
  ports: NodePorts & { readonly signal: AbortSignal },
  found: Pick<Parameters<typeof joinRunningCluster>[1], 'caller' | 'isAdopted'>,
): Promise<boolean> {
  const { name, admission, bootstrapBan } = settings;
  const { dataDir, clock, logger, dialer, signal } = ports;
  if ((await readBootstrapRecord(dataDir.directory, dataDir)) !== undefined) return false;
  const wasMember = (await listSetAside(dataDir.directory, dataDir.disk)).length > 0;
  const isInitial = admission.kind === 'bootstrap' && !wasMember;
  const mayBootstrap = isInitial && bootstrapBan === undefined;
  if (isInitial && bootstrapBan !== undefined)
    logger.warn({ reason: describeBan(name, bootstrapBan) }, 'the data directory is empty');
  const isUnasked = admission.kind === 'bootstrap' || wasMember;
  const healing = { autoHeal: true, ...(isUnasked && { isUnasked }) } as const;
  const role = admission.kind === 'join' ? admission : { staysLearner: false, replaces: undefined };
  const peers = new GrpcBootstrapPeers(name, { clock, membershipCodec, callPeer: dialer.callPeer });
  const joined = await joinRunningCluster(
    { configured: configuredPeers(settings), mayBootstrap, isUnasked, signal },
    {
      ...found,
      disk: dataDir.plainDisk,
      clock,
      logger,
      hello: async (address) => await peers.hello(address),
      join: async (members, turn) =>
        await join(
          { ...role, kind: 'join', members },
          settings,
          { ...ports, signal: turn },
          healing,
        ),
    },
  );
  if (joined !== undefined) await dataDir.enter(joined.clusterId);
  return dataDir.identity.clusterId !== undefined;
}

async function join(
  admission: Exclude<Admission, { readonly kind: 'bootstrap' }>,
  settings: NodeSettings,
  { dataDir, clock, logger, dialer, signal }: NodePorts & { readonly signal: AbortSignal },
  healing: Pick<JoinRequest, 'autoHeal' | 'isUnasked'> = {},
): Promise<JoinedCluster> {
  const { name, peerAddress, grpcAddress, electionTimeoutMs } = settings;
  const { nodeId } = dataDir.identity;
  const calls = { clock, membershipCodec, callPeer: dialer.callPeer };
  const role =
    admission.kind === 'join'
      ? { staysLearner: admission.staysLearner, replaces: admission.replaces, electionTimeoutMs }
      : {
          staysLearner: true,
          replaces: undefined,
          electionTimeoutMs: 0,
          replica: locationOf(settings),
        };
  const maxClusterVersion = latestClusterVersion;
  const self: JoinRequest = { name, nodeId, peerAddress, grpcAddress, maxClusterVersion, ...role };
  const peers = new GrpcBootstrapPeers(name, calls);
  const call = createJoinCall(calls);
  const requestJoin: typeof call = async (address, request) => {
    // An old leader would add a member that refuses its handshakes.
    const member = await peers.hello(address);
    const tooOld = findOldRelease(`the member ${member.name}`, member.maxClusterVersion);
    if (tooOld !== undefined) throw new PeerRefusedError(tooOld);
    return await call(address, { ...request, ...healing });
  };
  const { members } = admission;
  return await joinCluster({ self, members, signal }, { clock, logger, requestJoin });
}

async function openPeerService(
  settings: NodeSettings,
  { dataDir, clock, logger, observer, onFatal }: NodePorts,
  hooks: Pick<ConstructorParameters<typeof PeerService>[1], 'cluster' | 'adopt' | 'readDamagedLog'>,
): Promise<PeerService> {
  const { name, grpcAddress } = settings;
  const starts = await readPeerStarts(dataDir.directory, dataDir);
  observer?.onPeerStarts(starts);
  return new PeerService(
    {
      nodeId: dataDir.identity.nodeId,
      name,
      grpcAddress,
      get electionTimeoutMs() {
        return hooks.cluster()?.electionTimeoutMs ?? settings.electionTimeoutMs;
      },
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
