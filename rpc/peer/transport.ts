/**
 * Sends Raft messages over two links per peer. On a single stream, a large append would delay the heartbeats behind it
 * and trigger an election. Incoming messages, responses included, arrive through the peer server.
 */
import type { NodeId } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import { assertNever } from '../../base/invariant.ts';
import type { Envelope, RaftMessage, Transport } from '../../raft/index.ts';
import { createHandshake } from './handshake.ts';
import type { PeerIdentity } from './handshake.ts';
import { peerMethods } from './channel.ts';
import type { DialPeer } from './channel.ts';
import { PeerLink } from './link.ts';
import type { Lane, QueueBounds } from './link.ts';
import { encodeExchangeHandshake } from './codec/raft-codec.ts';

/** The peer address (host:port) of every other member. */
export type PeerAddresses = ReadonlyMap<NodeId, string>;

export type PeerTransportOptions = PeerIdentity & {
  /** Queue limits per peer and lane. The defaults fit the core's replication window. */
  readonly bounds?: Readonly<Record<Lane, QueueBounds>>;
};

export type PeerTransportDeps = {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Reports that appends to `peer` may have been lost. */
  readonly onUnreachable: (peer: NodeId) => void;
  readonly dialPeer: DialPeer;
};

/** Twice the 2,048 messages and 16 MiB that the core keeps in flight to one peer. */
const defaultBounds: Readonly<Record<Lane, QueueBounds>> = {
  control: { messagesMax: 256, bytesMax: 256 * 64 },
  bulk: { messagesMax: 4096, bytesMax: 32 * 1024 * 1024 },
};

/** How long the links to a removed member stay open, so that it learns that its removal is committed (M-6). */
const removalGraceMs = 5000;

type PeerLocation = {
  /** From the membership; for a non-member, from its handshake. */
  readonly address: string;
  /** The address in a member's handshake, if it differs: the member may have moved. Dials alternate between the two. */
  announced: string | undefined;
  /** The address that the control lane dialed last. */
  tried: string;
};

type Peer = {
  readonly location: PeerLocation;
  readonly links: Readonly<Record<Lane, PeerLink>>;
  /** Set for a non-member; drops the peer when it fires. */
  expiry: Timer | undefined;
};

/** Limit on non-members that this node keeps links to. */
const nonMembersMax = 16;
/** How long the links to a non-member stay open after its last handshake or message. */
const nonMemberIdleMs = 60_000;

export class PeerTransport implements Transport {
  readonly #options: PeerTransportOptions;
  readonly #deps: PeerTransportDeps;
  readonly #peers = new Map<NodeId, Peer>();
  /** From their latest handshakes, oldest first. An address outlives idle links. */
  readonly #nonMemberAddresses = new Map<NodeId, string>();
  #isClosed = false;

  constructor(options: PeerTransportOptions, deps: PeerTransportDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Connects to `peers` in the background, and drops all other nodes after a grace period. */
  setPeers(peers: PeerAddresses): void {
    if (this.#isClosed) return;
    for (const [id, peer] of this.#peers) {
      if (peers.has(id)) continue;
      peer.expiry ??= this.#dropLater(id, removalGraceMs);
    }
    for (const [id, address] of peers) {
      this.#nonMemberAddresses.delete(id);
      const known = this.#peers.get(id);
      known?.expiry?.cancel();
      if (known !== undefined) known.expiry = undefined;
      if (known?.location.address === address) continue;
      this.#drop(id);
      this.#add(id, address, undefined);
    }
  }

  /**
   * Records the address from a node's handshake, so that this node can respond. An unknown node may be the leader,
   * added by entries that have not arrived yet. A member that has moved may be needed for the quorum that commits its
   * new address.
   */
  recordHandshake(id: NodeId, address: string): void {
    const known = this.#peers.get(id);
    if (this.#isClosed) return;
    if (known !== undefined && known.expiry === undefined) {
      known.location.announced = address === known.location.address ? undefined : address;
      // It may have restarted, and cannot serve until it hears from the leader.
      for (const link of Object.values(known.links)) link.retryNow();
      return;
    }
    const addresses = this.#nonMemberAddresses;
    addresses.delete(id);
    addresses.set(id, address);
    for (const old of [...addresses.keys()].slice(0, -nonMembersMax)) addresses.delete(old);
    known?.expiry?.cancel();
    const expiry = this.#dropLater(id, nonMemberIdleMs);
    if (known?.location.address === address) {
      known.expiry = expiry;
      return;
    }
    this.#drop(id);
    const nonMembers = [...this.#peers].filter(([, peer]) => peer.expiry !== undefined);
    const [oldest] = nonMembers;
    if (oldest !== undefined && nonMembers.length >= nonMembersMax) this.#drop(oldest[0]);
    this.#add(id, address, expiry);
  }

  /**
   * Keeps the links to a non-member open while it sends messages. It may be the leader, and the snapshot that carries
   * its membership may take arbitrarily long.
   */
  recordActivity(id: NodeId): void {
    const known = this.#peers.get(id);
    // A node that is elected during the snapshot has long been silent, and repeats no handshake.
    const address = known === undefined ? this.#nonMemberAddresses.get(id) : undefined;
    if (address !== undefined) this.recordHandshake(id, address);
    if (known?.expiry === undefined) return;
    known.expiry.cancel();
    known.expiry = this.#dropLater(id, nonMemberIdleMs);
  }

  /** Returns the connected address of `id`, or else the one to try first. Undefined if `id` is not a peer. */
  addressOf(id: NodeId): string | undefined {
    const peer = this.#peers.get(id);
    return peer?.links.control.kind === 'open' ? peer.location.tried : peer?.location.address;
  }

  #dropLater(id: NodeId, delayMs: number): Timer {
    return this.#deps.clock.after(delayMs, () => {
      this.#drop(id);
    });
  }

  #add(id: NodeId, address: string, expiry: Timer | undefined): void {
    const location: PeerLocation = { address, announced: undefined, tried: address };
    this.#peers.set(id, { location, links: this.#link(id, location), expiry });
  }

  #link(peer: NodeId, location: PeerLocation): Readonly<Record<Lane, PeerLink>> {
    const { bounds, ...self } = this.#options;
    const { clock, random, logger, onUnreachable, dialPeer: dial } = this.#deps;
    const handshake = encodeExchangeHandshake(createHandshake(self, peer));
    const link = (lane: Lane): PeerLink => {
      let attempts = 0;
      return new PeerLink(
        { peer, lane, handshake, bounds: (bounds ?? defaultBounds)[lane] },
        {
          dial: (handlers) => {
            attempts += 1;
            const announced = attempts % 2 === 0 ? location.announced : undefined;
            const target = announced ?? location.address;
            if (lane === 'control') location.tried = target;
            return dial(target, peerMethods.exchange, clock)(handlers);
          },
          clock,
          random,
          logger: logger.child({ peer, address: location.address, lane }),
          onLost: () => onUnreachable(peer),
        },
      );
    };
    const links = { control: link('control'), bulk: link('bulk') };
    links.control.start();
    links.bulk.start();
    return links;
  }

  #drop(id: NodeId): void {
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    this.#peers.delete(id);
    peer.expiry?.cancel();
    peer.links.control.close();
    peer.links.bulk.close();
  }

  /** Batches the messages of one call per link. Drops those to nodes that are not peers. */
  send(envelopes: readonly Envelope[]): void {
    const used = new Set<PeerLink>();
    for (const envelope of envelopes) {
      const link = this.#peers.get(envelope.to)?.links[laneOf(envelope.message)];
      if (link === undefined) continue;
      link.enqueue(envelope);
      used.add(link);
    }
    for (const link of used) link.flush();
  }

  /** True while the bulk link to `peer` is open. */
  isConnected(peer: NodeId): boolean {
    return this.#peers.get(peer)?.links.bulk.kind === 'open';
  }

  /** Drops all connections and queued messages. Idempotent. */
  close(): void {
    this.#isClosed = true;
    for (const id of this.#peers.keys()) this.#drop(id);
  }
}

function laneOf(message: RaftMessage): Lane {
  switch (message.kind) {
    case 'append':
    case 'appendAccepted':
    case 'appendRejected':
    case 'spool':
      return 'bulk';
    case 'preVote':
    case 'preVoteResponse':
    case 'requestVote':
    case 'voteResponse':
    case 'heartbeat':
    case 'heartbeatResponse':
    case 'timeoutNow':
    case 'snapshotRequest':
    case 'readIndexRequest':
    case 'readIndexResponse':
      return 'control';
    default:
      return assertNever(message);
  }
}
