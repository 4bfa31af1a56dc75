/** Turns an operator's request into the next membership change that it still needs. */
import type { NodeId } from '../../base/brand.ts';
import { ignoreFailure } from '../../base/errors.ts';
import { assertNever } from '../../base/invariant.ts';
import type { Membership, MembershipChange } from '../../raft/index.ts';
import {
  InvalidRequestError,
  LearnerBehindError,
  NodeUnreachableError,
  PeerProtocolError,
  PeerRefusedError,
  PeerUnreachableError,
} from '../../api/index.ts';
import type { AdminChange, PlacementChange } from '../../api/index.ts';
import { findVersionMismatch, type PeerInfo } from '../ports/peer.ts';
import { findConflict, findMember, isRemoved, nameOf, resolveMember } from './member-names.ts';
import { obstacleOf } from './admin-node.ts';
import type { ClusterAdminDeps, ClusterAdminOptions, CoreStatus } from './admin-node.ts';
import { addLearner, checkVoterLimit } from './new-member.ts';

/** The next step for a request, given the current membership. */
type Step =
  | {
      readonly kind: 'propose';
      readonly nodeId: NodeId;
      readonly change: MembershipChange;
      readonly replacesLive?: NodeId;
    }
  /** The change is already done, or will happen automatically. */
  | { readonly kind: 'none'; readonly nodeId: NodeId };

export class ChangePlanner {
  readonly #options: ClusterAdminOptions;
  readonly #deps: ClusterAdminDeps;

  constructor(options: ClusterAdminOptions, deps: ClusterAdminDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async plan(change: AdminChange | PlacementChange, status: CoreStatus): Promise<Step> {
    const { membership } = status;
    switch (change.kind) {
      case 'add':
        return await this.#planAdd(change, status);
      case 'replace':
        return await this.#planReplace(change, status);
      case 'remove':
      case 'demote': {
        const nodeId = resolveMember(membership, change.member);
        return { kind: 'propose', nodeId, change: { kind: change.kind, nodes: [nodeId] } };
      }
      case 'promote': {
        const nodeId = resolveMember(membership, change.member);
        if (membership.voters.includes(nodeId)) return { kind: 'none', nodeId };
        requireCaughtUp(status, nodeId);
        return { kind: 'propose', nodeId, change: { kind: 'promote', nodes: [nodeId] } };
      }
      case 'updateAddresses': {
        const { kind, member, peerAddress, grpcAddress } = change;
        const node = resolveMember(membership, member);
        return { kind: 'propose', nodeId: node, change: { kind, node, peerAddress, grpcAddress } };
      }
      case 'setPlacement':
        return { kind: 'propose', nodeId: this.#options.nodeId, change };
      default:
        return assertNever(change);
    }
  }

  async #planAdd(
    change: Extract<AdminChange, { readonly kind: 'add' }>,
    status: CoreStatus,
  ): Promise<Step> {
    const { membership } = status;
    const { peerAddress, staysLearner, replaces } = change;
    const known = findByAddress(membership, peerAddress);
    if (known !== undefined) {
      requireSameOptions(membership, known, change);
      const move = replaces === undefined && (await this.#findMove(known, peerAddress, membership));
      if (move) return move;
      // The leader never swaps out a live voter automatically, but here an operator requests it.
      const dead = replaces === undefined ? undefined : findMember(membership, replaces);
      const isDue =
        dead !== undefined &&
        membership.voters.includes(dead) &&
        membership.learners.includes(known) &&
        obstacleOf(status, known) === undefined;
      return isDue
        ? { kind: 'propose', nodeId: known, change: { kind: 'replace', dead, replacement: known } }
        : { kind: 'none', nodeId: known };
    }
    const info = await this.#identify(peerAddress, membership);
    const { nodeId, name, grpcAddress } = info;
    if (membership.members.has(nodeId)) {
      requireSameOptions(membership, nodeId, change);
      const move = { kind: 'updateAddresses', node: nodeId, peerAddress, grpcAddress } as const;
      return { kind: 'propose', nodeId, change: move };
    }
    if (
      replaces !== undefined &&
      !membership.voters.includes(resolveMember(membership, replaces))
    ) {
      throw new InvalidRequestError(`${replaces} is not a voter: remove it instead.`);
    }
    const overLimit = checkVoterLimit(membership, change);
    if (overLimit !== undefined) throw new InvalidRequestError(`${overLimit}.`);
    const joiner = { nodeId, name, peerAddress, grpcAddress, staysLearner, replaces };
    return {
      kind: 'propose',
      nodeId,
      change: addLearner(joiner, membership),
      ...(replaces !== undefined && { replacesLive: resolveMember(membership, replaces) }),
    };
  }

  async #planReplace(
    change: Extract<AdminChange, { readonly kind: 'replace' }>,
    status: CoreStatus,
  ): Promise<Step> {
    const { membership } = status;
    const { voters, members } = membership;
    const replacement =
      findMember(membership, change.replacement) ?? findByAddress(membership, change.replacement);
    if (replacement !== undefined && voters.includes(replacement)) {
      // Both halves are done: the replacement votes, and the dead node was removed.
      if (isRemoved(membership, change.dead)) return { kind: 'none', nodeId: replacement };
      const dead = resolveMember(membership, change.dead);
      if (dead === replacement) throw new InvalidRequestError('A node cannot replace itself.');
      return {
        kind: 'propose',
        nodeId: replacement,
        change: { kind: 'remove', nodes: [dead] },
      };
    }
    // A replacement at the dead node's address has removed it by joining, and is promoted automatically.
    const isPending = replacement !== undefined && members.get(replacement)?.staysLearner !== true;
    if (isPending && isRemoved(membership, change.dead))
      return { kind: 'none', nodeId: replacement };
    const dead = resolveMember(membership, change.dead);
    if (replacement === undefined) {
      if (!change.replacement.includes(':')) resolveMember(membership, change.replacement);
      const { dead: replaces, replacement: peerAddress } = change;
      const addition = { kind: 'add', peerAddress, staysLearner: false, replaces } as const;
      return await this.#planAdd(addition, status);
    }
    const isAssigned = members.get(replacement)?.replaces === dead;
    if (isAssigned && obstacleOf(status, replacement) !== undefined) {
      return { kind: 'none', nodeId: replacement };
    }
    requireCaughtUp(status, replacement);
    return {
      kind: 'propose',
      nodeId: replacement,
      change: { kind: 'replace', dead, replacement },
    };
  }

  /** Returns an address update if the member advertises a new gRPC address; nothing if it does not respond. */
  async #findMove(
    node: NodeId,
    peerAddress: string,
    { members }: Membership,
  ): Promise<Step | undefined> {
    const found = await this.#deps.hello(peerAddress).catch(ignoreFailure);
    if (found?.nodeId !== node || found.grpcAddress === members.get(node)?.grpcAddress)
      return undefined;
    const { grpcAddress } = found;
    return {
      kind: 'propose',
      nodeId: node,
      change: { kind: 'updateAddresses', node, peerAddress, grpcAddress },
    };
  }

  /** Identifies the node at `peerAddress`. Throws unless it can join, or is a member that has moved there. */
  async #identify(peerAddress: string, membership: Membership): Promise<PeerInfo> {
    const info = await this.#hello(peerAddress);
    const { nodeId, name, grpcAddress, clusterId } = info;
    const others = new Map([...membership.members].filter(([id]) => id !== nodeId));
    if (clusterId === this.#options.clusterId && !membership.members.has(nodeId)) {
      throw new InvalidRequestError(
        `${name} was removed from this cluster, and a removed node cannot rejoin under its old id: ` +
          'empty its data directory and start it with --join.',
      );
    }
    if (clusterId !== undefined && clusterId !== this.#options.clusterId) {
      throw new InvalidRequestError(`${name} belongs to the cluster ${clusterId} already.`);
    }
    const mismatch = findVersionMismatch(info.maxClusterVersion, this.#deps.requiredVersion());
    if (mismatch !== undefined) throw new InvalidRequestError(`${name}: ${mismatch}.`);
    const conflict = findConflict({ members: others }, { name, peerAddress, grpcAddress });
    if (conflict !== undefined) throw new InvalidRequestError(`${conflict}.`);
    return info;
  }

  async #hello(peerAddress: string): Promise<PeerInfo> {
    try {
      return await this.#deps.hello(peerAddress);
    } catch (error) {
      if (error instanceof PeerUnreachableError) {
        throw new NodeUnreachableError(
          `no node responds at the peer address ${peerAddress}; start it there with --join`,
          { cause: error },
        );
      }
      if (error instanceof PeerProtocolError || error instanceof PeerRefusedError) {
        const message = `${peerAddress} is not the peer port of a node: ${error.message}.`;
        throw new InvalidRequestError(message, { cause: error });
      }
      throw error;
    }
  }
}

function findByAddress({ members }: Membership, peerAddress: string): NodeId | undefined {
  return [...members].find(([, member]) => member.peerAddress === peerAddress)?.[0];
}

/** Throws unless the existing member matches the requested `staysLearner` and `replaces`. */
function requireSameOptions(
  membership: Membership,
  id: NodeId,
  options: { readonly staysLearner: boolean; readonly replaces: string | undefined },
): void {
  const name = nameOf(membership, id);
  const member = membership.members.get(id);
  const dead =
    options.replaces === undefined ? undefined : findMember(membership, options.replaces);
  if (dead !== undefined && member?.replaces !== dead) {
    throw new InvalidRequestError(
      `${name} is already a member; run kvorum cluster replace ${nameOf(membership, dead)} ${name}.`,
    );
  }
  if (options.staysLearner && member?.staysLearner !== true) {
    throw new InvalidRequestError(`${name} is already a member, and not a permanent learner.`);
  }
  if (!options.staysLearner && member?.staysLearner === true) {
    throw new InvalidRequestError(
      `${name} is already a member, as a permanent learner; run kvorum cluster promote ${name}.`,
    );
  }
}

function requireCaughtUp(status: CoreStatus, learner: NodeId): void {
  const obstacle = obstacleOf(status, learner);
  if (obstacle === undefined) return;
  throw new LearnerBehindError(`${nameOf(status.membership, learner)} ${obstacle}`);
}
