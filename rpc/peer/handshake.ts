/**
 * The first message on every peer stream, which identifies sender, recipient and cluster. A stream carries nothing else
 * until its handshake is accepted. This keeps out nodes of other clusters, removed nodes, and nodes that run on a
 * restored copy of an old disk (M-11).
 */
import type { ClusterId, NodeId } from '../../base/brand.ts';
import { isClusterId, isCount, isNodeId } from '../../base/brand.ts';
import type { ErrorReason } from '../../base/errors.ts';
import type * as raftWire from '../../protos/gen/raft.ts';
import { findOldRelease, latestClusterVersion } from '../../api/model/index.ts';
import type { PeerStart, PeerStarts } from '../../storage/index.ts';
import { PeerProtocolError } from '../../api/index.ts';
import { addressPattern, findVersionMismatch } from '../../service/index.ts';

/** Version of the peer protocol. A node supports exactly one. */
export const peerProtocol = 1;

export type Handshake = Omit<raftWire.Handshake, 'isReplica'> & {
  readonly clusterId: ClusterId;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly isReplica?: true;
};

/** This node's part of a handshake. */
export type PeerIdentity = Omit<Handshake, 'protocol' | 'from' | 'to' | 'maxClusterVersion'> & {
  readonly nodeId: NodeId;
};

export function createHandshake({ nodeId, ...self }: PeerIdentity, to: NodeId): Handshake {
  return {
    protocol: peerProtocol,
    ...self,
    from: nodeId,
    to,
    maxClusterVersion: latestClusterVersion,
  };
}

/** The local state against which a handshake is checked. */
export type HandshakeContext = {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  readonly clusterVersion: () => number;
  /** True for a former member, whose id is never reused (M-11). */
  readonly isRemoved: (id: NodeId) => boolean;
};

export type Rejection = { readonly reason: ErrorReason; readonly message: string };

/** Number of nodes whose latest start is remembered; far more than a cluster ever has. */
const startsMax = 1000;

/** Checks handshakes and tracks each peer's latest start. The owner must store changes before it accepts the stream. */
export class HandshakeChecker {
  readonly #starts: Map<NodeId, PeerStart>;
  #isDirty = false;

  /** `starts` is the state stored by the previous run. */
  constructor(starts: PeerStarts) {
    this.#starts = new Map(starts);
  }

  /** Returns all starts if any changed since the last call. */
  takeChangedStarts(): PeerStarts | undefined {
    if (!this.#isDirty) return undefined;
    this.#isDirty = false;
    return new Map(this.#starts);
  }

  /** Returns why the handshake is rejected, with the values of both sides, or undefined if it is accepted. */
  findRejection(handshake: Handshake, context: HandshakeContext): Rejection | undefined {
    if (handshake.protocol !== peerProtocol) {
      return incompatible(
        `this node speaks protocol ${peerProtocol}, the caller ${handshake.protocol}`,
      );
    }
    if (handshake.clusterId !== context.clusterId) {
      return incompatible(
        `this node belongs to cluster ${context.clusterId}, the caller to ${handshake.clusterId}`,
      );
    }
    if (handshake.to !== context.nodeId) {
      // A host name may still resolve to an address that has changed hands.
      const message = `this node is ${context.nodeId}, the caller wants ${handshake.to}`;
      return { reason: 'MISDIRECTED', message };
    }
    if (handshake.from === context.nodeId) {
      return incompatible(
        `the caller says that it is ${context.nodeId}, which is this node; one data directory is a copy of the other`,
      );
    }
    // Unknown nodes are accepted: entries that have not arrived here yet may have added them.
    if (context.isRemoved(handshake.from)) {
      const message = `the caller ${handshake.from} was removed from cluster ${context.clusterId}; it can rejoin only with an empty data directory`;
      return { reason: 'REMOVED', message };
    }
    // This node's own version does not show that a peer is too old: a new node begins below the oldest.
    const mismatch =
      findOldRelease(`the node at ${handshake.peerAddress}`, handshake.maxClusterVersion) ??
      findVersionMismatch(handshake.maxClusterVersion, context.clusterVersion());
    if (mismatch !== undefined) return incompatible(mismatch);
    // A replica starts only once, and remembering each would push the voters out.
    return handshake.isReplica === true ? undefined : this.#checkIncarnation(handshake);
  }

  /**
   * Detects a restored data directory, which has lost votes and entries that other nodes rely on. Its incarnation keeps
   * counting up, so it eventually repeats the one recorded here with another start time; the node is then rejected
   * permanently. A lower incarnation rejects only this stream, because the connection may predate the node's restart.
   */
  #checkIncarnation({ from, incarnation, startedAtMs }: Handshake): Rejection | undefined {
    const seen = this.#starts.get(from) ?? { incarnation, startedAtMs, isRolledBack: false };
    const isRepeated = incarnation === seen.incarnation && startedAtMs !== seen.startedAtMs;
    const isRolledBack = seen.isRolledBack || isRepeated;
    if (isRolledBack || incarnation < seen.incarnation) {
      this.#remember(from, { ...seen, isRolledBack });
      const message =
        `this node has seen start ${seen.incarnation} of ${from}, but the caller reports start ${incarnation}; its ` +
        'disk was set back to an older copy, so it must be removed and added as a new member';
      return { reason: 'ROLLED_BACK', message };
    }
    this.#remember(from, { incarnation, startedAtMs, isRolledBack });
    return undefined;
  }

  #remember(node: NodeId, start: PeerStart): void {
    const before = this.#starts.get(node);
    this.#isDirty ||=
      before?.incarnation !== start.incarnation || before.isRolledBack !== start.isRolledBack;
    this.#starts.delete(node);
    this.#starts.set(node, start);
    const [oldest] = this.#starts.keys();
    if (oldest !== undefined && this.#starts.size > startsMax) this.#starts.delete(oldest);
  }
}

/** Throws `PeerProtocolError` unless every field is well formed. */
export function handshakeFromWire({ isReplica, ...wire }: raftWire.Handshake): Handshake {
  const { clusterId, from, to, incarnation, startedAtMs, peerAddress } = wire;
  if (!isClusterId(clusterId)) {
    throw new PeerProtocolError('the handshake carries no valid cluster id');
  }
  if (!isNodeId(from) || !isNodeId(to)) {
    throw new PeerProtocolError('the handshake carries no valid node id');
  }
  if (!isCount(incarnation)) {
    throw new PeerProtocolError('the incarnation in the handshake is not a safe integer');
  }
  if (!isCount(startedAtMs)) {
    throw new PeerProtocolError('the start time in the handshake is not a safe integer');
  }
  if (!addressPattern.test(peerAddress)) {
    throw new PeerProtocolError('the handshake carries no valid address');
  }
  return { ...wire, clusterId, from, to, ...(isReplica && { isReplica }) };
}

function incompatible(message: string): Rejection {
  return { reason: 'INCOMPATIBLE', message };
}

/** Returns true if the rejection says that the caller's data directory is no longer that of a member. */
export function disownsCaller({ reason }: Rejection): boolean {
  return reason === 'REMOVED' || reason === 'ROLLED_BACK';
}
