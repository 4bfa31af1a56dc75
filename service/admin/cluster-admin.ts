/**
 * Membership changes and leadership transfers on the leader, requested by operators (`change`, `transfer`) and new
 * nodes (`join`). Resolves names to ids, identifies new nodes, and proposes one step at a time to the Raft core, which
 * validates it. Each call does only what is still missing, so retries are safe.
 *
 * The membership may change during any await, so each step names the membership that it is based on (M-7).
 */
import type { ClusterId, LogIndex, MonotonicMs, NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import { assertNever } from '../../base/invariant.ts';
import { votersMax } from '../../raft/index.ts';
import type { Member, Membership, MembershipChange, RaftNode } from '../../raft/index.ts';
import type {
  AdminChange,
  AdminPort,
  ChangeResult,
  ChangeRequest,
  ClusterMembers,
  PeerInfo,
  PlacementChange,
  JoinResult,
  JoinRequest,
} from '../../api/index.ts';
import {
  DeadlineExceededError,
  InvalidRequestError,
  LearnerBehindError,
  MembershipBusyError,
  NodeUnreachableError,
  NotLeaderError,
  TransferFailedError,
  PeerProtocolError,
  PeerRefusedError,
  PeerUnreachableError,
  findVersionMismatch,
} from '../../api/index.ts';
import {
  describeNonMember,
  findConflict,
  findMember,
  isRemoved,
  nameOf,
  resolveMember,
} from './member-names.ts';
import { describeMembers, describeMembership } from './member-status.ts';
import { changeFailure, transferFailure } from './membership-errors.ts';
import { awaitPlacementAllowed } from './placement-check.ts';

export type AdminNode = Pick<
  RaftNode<unknown>,
  'changeMembership' | 'transferLeadership' | 'status'
>;

export type ClusterAdminOptions = {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  readonly electionTimeoutMs: number;
};

export type ClusterAdminDeps = {
  readonly node: AdminNode;
  readonly clock: Clock;
  /** Identifies the node at a peer address. Throws as `BootstrapPeers.hello` does. */
  readonly hello: (address: string) => Promise<PeerInfo>;
  /** The cluster version that a new member must support. */
  readonly requiredVersion: () => number;
  /** The version in this node's applied state. */
  readonly clusterVersion: () => number;
  /** See `ReplicaChurn.rebase`. */
  readonly rebase?: (basedOn: LogIndex) => LogIndex;
};

type CoreStatus = ReturnType<AdminNode['status']>;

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

export class ClusterAdmin implements AdminPort {
  readonly #options: ClusterAdminOptions;
  readonly #deps: ClusterAdminDeps;

  constructor(options: ClusterAdminOptions, deps: ClusterAdminDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  members(): ClusterMembers {
    const { clusterId, nodeId } = this.#options;
    const status = this.#requireLeader();
    return {
      clusterId,
      leaderId: nodeId,
      term: status.term,
      lastIndex: status.lastIndex,
      membership: describeMembership(status),
      members: describeMembers(status, nodeId),
      removed: [...(status.membership.removed ?? [])].map(([id, name]) => ({ id, name })),
    };
  }

  async change(
    { change, basedOn, force }: ChangeRequest<AdminChange | PlacementChange>,
    { deadline }: { readonly deadline: MonotonicMs },
  ): Promise<ChangeResult> {
    if (change.kind === 'setPlacement') {
      const { clock, clusterVersion } = this.#deps;
      const membership = (): Membership => this.#requireLeader().membership;
      await awaitPlacementAllowed(
        change,
        { force, deadline },
        { clock, clusterVersion, membership },
      );
    }
    const status = this.#requireSettled();
    const { membership } = status;
    const step = await this.#plan(change, status);
    const { nodeId } = step;
    if (step.kind === 'none') return this.#result(status.membershipIndex, nodeId);
    const isPinned = basedOn !== 0;
    const request = {
      basedOn: isPinned ? (this.#deps.rebase?.(basedOn) ?? basedOn) : status.membershipIndex,
      change: step.change,
      force,
      ...(step.replacesLive !== undefined && { replacesLive: step.replacesLive }),
    };
    const outcome = await this.#withDeadline(deadline, this.#deps.node.changeMembership(request));
    if (outcome.kind === 'committed') return this.#result(outcome.index, nodeId);
    throw changeFailure(outcome, { membership, isPinned });
  }

  async transfer(
    target: string | undefined,
    { deadline }: { readonly deadline: MonotonicMs },
  ): Promise<NodeId> {
    const { membership } = this.#requireLeader();
    const wanted = target === undefined ? undefined : resolveMember(membership, target);
    // Makes a retry succeed.
    if (wanted === this.#options.nodeId) return wanted;
    const outcome = await this.#withDeadline(deadline, this.#deps.node.transferLeadership(wanted));
    if (outcome.kind !== 'transferred') throw transferFailure(outcome);
    const { leader } = outcome;
    if (wanted === undefined || leader === wanted) return leader;
    throw new TransferFailedError(
      `${nameOf(membership, leader)} became the leader instead`,
      'not-applied',
    );
  }

  /** Handles a new node's join request. Throws as `LocalCluster.join` does. */
  async join(request: JoinRequest): Promise<JoinResult> {
    const { node } = this.#deps;
    const status = node.status();
    const { membership, membershipIndex } = status;
    if (status.role !== 'leader') return redirect(status);
    const incompatibility = this.#findIncompatibility(request);
    if (incompatibility !== undefined) throw new PeerRefusedError(incompatibility);
    if (membership.members.has(request.nodeId)) {
      requireNeverParticipated(status, request.nodeId);
      return this.#joined(status);
    }
    if (!isSettled(status)) throw new PeerUnreachableError('a membership change is in progress');
    const conflict = findConflict(membership, request);
    if (conflict !== undefined) throw new PeerRefusedError(conflict);
    requireReplaceable(membership, request.replaces);
    const overLimit = checkVoterLimit(membership, request);
    if (overLimit !== undefined) throw new PeerRefusedError(overLimit);
    if (request.replaces !== undefined) await this.#requireDead(request.replaces, status);
    const change = addLearner(request, membership);
    const outcome = await node.changeMembership({ basedOn: membershipIndex, change });
    if (outcome.kind === 'committed') return this.#joined(node.status(), request.nodeId);
    const failure = changeFailure(outcome, { membership, isPinned: false });
    const isPermanent = failure.code === 'INVALID_REQUEST' || failure.code === 'WOULD_LOSE_QUORUM';
    if (isPermanent) throw new PeerRefusedError(failure.message, { cause: failure });
    throw new PeerUnreachableError(failure.message, { cause: failure });
  }

  /**
   * Throws if the voter that a joining node would replace is alive. Probes it directly, because a new leader has heard
   * from no peer yet, and a voter that has just died still looks recent. The core checks again before the swap.
   */
  async #requireDead(replaces: string, { membership, peers }: CoreStatus): Promise<void> {
    const id = findMember(membership, replaces);
    const member = id === undefined ? undefined : membership.members.get(id);
    if (id === undefined || member === undefined || !membership.voters.includes(id)) return;
    const { name, peerAddress } = member;
    const responder =
      id === this.#options.nodeId
        ? { nodeId: id }
        : await this.#deps.hello(peerAddress).catch((error: unknown) => {
            if (!(error instanceof KvorumError)) throw error;
          });
    if (responder?.nodeId === id) {
      throw new PeerRefusedError(
        `the node would replace ${name} (--replace), which is alive. Stop ${name} first; or start this node with ` +
          `--learner instead, and run kvorum cluster replace ${name} with its name`,
      );
    }
    const silentMs = peers.find(({ peer }) => peer === id)?.silentMs ?? Infinity;
    if (silentMs <= this.#options.electionTimeoutMs) {
      throw new PeerUnreachableError(
        `${name}, which the node would replace, is still in contact with the leader`,
      );
    }
  }

  /**
   * Returns only a committed membership: an uncommitted one may be truncated, which would leave the new node believing
   * in a cluster that it never joined.
   */
  #joined(status: CoreStatus, joiner?: NodeId): JoinResult {
    const { membership, membershipIndex, isMembershipCommitted } = status;
    if (!isMembershipCommitted) {
      throw new PeerUnreachableError('a membership change is in progress');
    }
    if (joiner !== undefined && !membership.members.has(joiner)) {
      throw new PeerRefusedError('the node was removed again');
    }
    const { clusterId, electionTimeoutMs } = this.#options;
    return {
      kind: 'joined',
      clusterId,
      membership: { index: membershipIndex, membership },
      electionTimeoutMs,
    };
  }

  async #plan(change: AdminChange | PlacementChange, status: CoreStatus): Promise<Step> {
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
    const found = await this.#deps.hello(peerAddress).catch((error: unknown) => {
      if (!(error instanceof KvorumError)) throw error;
    });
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
    const incompatibility = this.#findIncompatibility(info);
    if (incompatibility !== undefined)
      throw new InvalidRequestError(`${name}: ${incompatibility}.`);
    const conflict = findConflict({ members: others }, { name, peerAddress, grpcAddress });
    if (conflict !== undefined) throw new InvalidRequestError(`${conflict}.`);
    return info;
  }

  /** Returns the setting of a node that would make the members reject its every handshake, if there is one. */
  #findIncompatibility(
    node: Pick<PeerInfo, 'electionTimeoutMs' | 'maxClusterVersion'>,
  ): string | undefined {
    const mismatch = findVersionMismatch(node.maxClusterVersion, this.#deps.requiredVersion());
    if (mismatch !== undefined) return mismatch;
    const { electionTimeoutMs } = this.#options;
    // An older version reports 0 and checks the timeout itself.
    if ([0, electionTimeoutMs].includes(node.electionTimeoutMs)) return undefined;
    return (
      `the cluster's election timeout is ${electionTimeoutMs} ms, but the node's is ` +
      `${node.electionTimeoutMs} ms; start the node with the cluster's value (--election-timeout)`
    );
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

  #result(membershipIndex: LogIndex, nodeId: NodeId): ChangeResult {
    const status = this.#deps.node.status();
    const { learners, members } = status.membership;
    const isWaiting = learners.includes(nodeId) && members.get(nodeId)?.staysLearner !== true;
    return {
      membershipIndex,
      nodeId,
      waitsFor: isWaiting ? (obstacleOf(status, nodeId) ?? 'is about to vote') : undefined,
    };
  }

  #requireLeader(): CoreStatus {
    const status = this.#deps.node.status();
    if (status.role === 'leader') return status;
    throw new NotLeaderError(
      status.leader === undefined
        ? 'no leader is known; start or repair nodes until a quorum is reachable'
        : 'this node is not the leader',
    );
  }

  /** Throws while a change is uncommitted: the core would refuse another (M-7), and it must not be reported as done. */
  #requireSettled(): CoreStatus {
    const status = this.#requireLeader();
    if (isSettled(status)) return status;
    throw new MembershipBusyError('another membership change is in progress');
  }

  async #withDeadline<T>(deadline: MonotonicMs, outcome: Promise<T>): Promise<T> {
    const { clock } = this.#deps;
    return await new Promise<T>((resolve, reject) => {
      const timer = clock.after(Math.max(0, deadline - clock.monotonic()), () => {
        reject(new DeadlineExceededError('unknown'));
      });
      outcome.then(resolve, reject).finally(() => {
        timer.cancel();
      });
    });
  }
}

function isSettled({ membership, isMembershipCommitted }: CoreStatus): boolean {
  return isMembershipCommitted && membership.votersOld === undefined;
}

function redirect({ leader, membership }: CoreStatus): JoinResult {
  const address = leader === undefined ? undefined : membership.members.get(leader)?.peerAddress;
  if (address === undefined) throw new PeerUnreachableError('no leader is known');
  return { kind: 'redirect', leader: address };
}

/**
 * Throws if a node that claims to be new has already participated. Its disk was then rolled back to before it joined,
 * and it has lost votes or entries that others rely on. A node that crashed right after it was added passes.
 */
function requireNeverParticipated({ membership, peers }: CoreStatus, joiner: NodeId): void {
  const { voters, votersOld = [] } = membership;
  const hasResponded = peers.some(
    ({ peer, silentMs }) => peer === joiner && silentMs !== undefined,
  );
  if (!hasResponded && !voters.includes(joiner) && !votersOld.includes(joiner)) return;
  throw new PeerRefusedError(
    'the node has already participated as a member, but its data directory was rolled back to before it joined. ' +
      `Remove the member (kvorum cluster remove ${joiner}), empty the directory, and join again`,
  );
}

/**
 * Throws if `replaces` never named a member, because a plain addition would enlarge the cluster unintentionally. A
 * member that was already demoted or removed passes.
 */
function requireReplaceable(membership: Membership, replaces: string | undefined): void {
  if (replaces === undefined || isRemoved(membership, replaces)) return;
  if (findMember(membership, replaces) !== undefined) return;
  throw new PeerRefusedError(
    `the node to replace (--replace) is unknown: ${describeNonMember(membership, replaces)}`,
  );
}

/** Returns a rejection reason if the voter limit would keep the new node a learner forever. */
function checkVoterLimit(
  { voters, members }: Membership,
  options: { readonly staysLearner: boolean; readonly replaces: string | undefined },
): string | undefined {
  if (options.staysLearner || options.replaces !== undefined) return undefined;
  const willVote = [...members].filter(
    ([id, { staysLearner, replaces }]) =>
      voters.includes(id) ||
      (staysLearner === undefined && (replaces === undefined || !voters.includes(replaces))),
  );
  if (willVote.length < votersMax) return undefined;
  return (
    `${willVote.length} members vote or will vote, and there can be at most ${votersMax} voters: remove one first ` +
    '(kvorum cluster remove), let the node replace one, or let it stay a learner'
  );
}

function findByAddress({ members }: Membership, peerAddress: string): NodeId | undefined {
  return [...members].find(([, member]) => member.peerAddress === peerAddress)?.[0];
}

/** Builds the change that adds a learner. Ignores `replaces` if that member is no longer a voter. */
function addLearner(
  joiner: Omit<JoinRequest, 'electionTimeoutMs' | 'maxClusterVersion'>,
  membership: Membership,
): MembershipChange {
  const { nodeId, name, peerAddress, grpcAddress, staysLearner } = joiner;
  const dead = joiner.replaces === undefined ? undefined : findMember(membership, joiner.replaces);
  const isVoter = dead !== undefined && membership.voters.includes(dead);
  const member: Member = {
    name,
    peerAddress,
    grpcAddress,
    ...(staysLearner && { staysLearner }),
    ...(isVoter && { replaces: dead }),
    ...(joiner.replica && { ...joiner.replica, staysLearner: true, isReplica: true }),
  };
  return { kind: 'addLearners', learners: new Map([[nodeId, member]]) };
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

/** Returns what blocks the learner's promotion. */
function obstacleOf({ peers }: CoreStatus, learner: NodeId): string | undefined {
  return peers.find(({ peer }) => peer === learner)?.learner?.obstacle;
}
