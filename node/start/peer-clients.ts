/** The part of `startNode` that sends Raft messages, forwarded writes and snapshots to the other members. */
import type { NodeId } from '../../base/brand.ts';
import { ForwardClient, PeerTransport, SnapshotClient } from '../../rpc/index.ts';
import type { DialPeer, PeerIdentity } from '../../rpc/index.ts';
import type { Roster } from '../../service/index.ts';
import { isUnderRepair } from '../../storage/index.ts';
import { membershipCodec } from './bootstrap.ts';
import type { Runs } from '../kinds.ts';
import type { NodePorts } from '../ports.ts';

export type PeerClients = {
  readonly transport: ReturnType<NonNullable<NodePorts['openTransport']>>;
  readonly forwardClient: ForwardClient;
  readonly snapshotClient: Pick<SnapshotClient, 'send'>;
  readonly addressOf: (peer: NodeId) => string | undefined;
  /** Call whenever the roster has changed. */
  readonly connectPeers: () => void;
};

type Deps = {
  readonly roster: Roster;
  readonly dialPeer: DialPeer;
  readonly runs: Runs;
  readonly onUnreachable: (peer: NodeId) => void;
};

const noSnapshots: PeerClients['snapshotClient'] = {
  send: () => Promise.resolve({ kind: 'failed', reason: 'this node is being salvaged' }),
};

export function openPeerClients(
  peerIdentity: PeerIdentity,
  ports: NodePorts,
  { roster, dialPeer, runs, onUnreachable }: Deps,
): PeerClients {
  const { clock, random, logger, opened, onFatal } = ports;
  const {
    openTransport = (...args: ConstructorParameters<typeof PeerTransport>) =>
      new PeerTransport(...args),
  } = ports;
  const transport = openTransport(peerIdentity, { clock, random, logger, dialPeer, onUnreachable });
  opened.add(() => transport.close());
  const addressOf = (peer: NodeId): string | undefined => transport.addressOf(peer);
  const forwardClient = new ForwardClient(peerIdentity, { clock, logger, addressOf, dialPeer });
  opened.add(() => forwardClient.close());
  const snapshotClient = new SnapshotClient(peerIdentity, {
    clock,
    membershipCodec,
    addressOf,
    dialPeer,
    onDamage: (error) => {
      if (!isUnderRepair(error)) onFatal(error);
    },
  });
  const connectPeers = (): void => {
    transport.setPeers(roster.peers);
    forwardClient.setPeers(roster.peers);
  };
  return {
    transport,
    forwardClient,
    snapshotClient: runs('copies_for_peers') ? snapshotClient : noSnapshots,
    addressOf,
    connectPeers,
  };
}
