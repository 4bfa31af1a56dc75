/** Admits the nodes that ask to join, as learners. A repeated request gets the same response. */
import type { NodeId } from '../../base/brand.ts';
import type { Membership, MembershipChange } from '../../raft/index.ts';
import { findVersionMismatch, type JoinRequest, type JoinResult } from '../ports/peer.ts';
import { PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import { describeNonMember, findConflict, findMember, isRemoved } from './member-names.ts';
import { changeFailure } from './membership-errors.ts';
import { isSettled, unlessFailed } from './admin-node.ts';
import type { ClusterAdminDeps, ClusterAdminOptions, CoreStatus } from './admin-node.ts';
import { findHealingObstacle } from './healing.ts';
import { addLearner, checkVoterLimit, findPredecessor, succeed } from './new-member.ts';

export class JoinHandler {
  readonly #options: ClusterAdminOptions;
  readonly #deps: ClusterAdminDeps;

  constructor(options: ClusterAdminOptions, deps: ClusterAdminDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Throws as `LocalCluster.join` does. */
  async join(request: JoinRequest): Promise<JoinResult> {
    const { node } = this.#deps;
    const status = node.status();
    const { membership, membershipIndex } = status;
    if (status.role !== 'leader') return redirect(status);
    const mismatch = findVersionMismatch(request.maxClusterVersion, this.#deps.requiredVersion());
    if (mismatch !== undefined) throw new PeerRefusedError(mismatch);
    if (membership.members.has(request.nodeId)) {
      requireNeverParticipated(status, request);
      return this.#joined(status);
    }
    if (!isSettled(status)) throw new PeerUnreachableError('a membership change is in progress');
    const old = findPredecessor(membership, request);
    const change =
      old === undefined
        ? await this.#planAddition(request, status)
        : await this.#planSuccession(request, old, status);
    const outcome = await node.changeMembership({ basedOn: membershipIndex, change });
    if (outcome.kind === 'committed') {
      // Not with the response, which the next change may delay until a retry.
      if (old !== undefined) {
        const fields = { name: request.name, nodeId: request.nodeId, oldNodeId: old };
        const actor = { kind: 'peer', address: request.peerAddress } as const;
        this.#deps.audit?.record(
          { action: 'member.replace', actor, arguments: fields },
          { outcome: 'done' },
        );
      }
      return this.#joined(node.status(), request.nodeId);
    }
    const failure = changeFailure(outcome, { membership, isPinned: false });
    const isPermanent =
      failure.code === 'INVALID_REQUEST' ||
      (failure.code === 'WOULD_LOSE_QUORUM' && old === undefined);
    if (isPermanent) throw new PeerRefusedError(failure.message, { cause: failure });
    throw new PeerUnreachableError(failure.message, { cause: failure });
  }

  async #planAddition(request: JoinRequest, status: CoreStatus): Promise<MembershipChange> {
    const { membership } = status;
    const conflict = findConflict(membership, request);
    if (conflict !== undefined) throw new PeerRefusedError(conflict);
    if (request.isUnasked === true && isRemoved(membership, request.name)) {
      throw new PeerRefusedError(
        `${request.name} was removed; to add it again, start it with an empty data directory and --join`,
      );
    }
    requireReplaceable(membership, request.replaces);
    const overLimit = checkVoterLimit(membership, request);
    if (overLimit !== undefined) throw new PeerRefusedError(overLimit);
    const dead =
      request.replaces === undefined ? undefined : findMember(membership, request.replaces);
    if (dead !== undefined && membership.voters.includes(dead))
      await this.#requireDead(dead, status);
    return addLearner(request, membership);
  }

  /** The old member goes at once, to free its name and addresses. It is dead, so no quorum gets harder to reach (M-13). */
  async #planSuccession(
    request: JoinRequest,
    old: NodeId,
    status: CoreStatus,
  ): Promise<MembershipChange> {
    const { membership } = status;
    const { hello, node } = this.#deps;
    const members = new Map([...membership.members].filter(([id]) => id !== old));
    const conflict = findConflict({ members }, request);
    if (conflict !== undefined) throw new PeerRefusedError(conflict);
    await this.#requireDead(old, status);
    // Otherwise the old member may only be restarting, and the request be a late one, or that of a misconfigured node.
    if ((await unlessFailed(hello(request.peerAddress)))?.nodeId !== request.nodeId) {
      throw new PeerUnreachableError(
        `the leader does not reach the node at ${request.peerAddress}`,
      );
    }
    const obstacle = findHealingObstacle(node.status(), old, this.#options.electionTimeoutMs);
    if (obstacle !== undefined) throw new PeerUnreachableError(obstacle);
    return succeed(request, old, membership);
  }

  /**
   * Throws if the member that a joining node would replace is alive. Probes it directly, because a new leader has heard
   * from no peer yet, and a voter that has just died still looks recent. The core checks again before the swap.
   */
  async #requireDead(id: NodeId, { membership, peers }: CoreStatus): Promise<void> {
    const member = membership.members.get(id);
    if (member === undefined) return;
    const { name, peerAddress } = member;
    const responder =
      id === this.#options.nodeId
        ? { nodeId: id }
        : await unlessFailed(this.#deps.hello(peerAddress));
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
function requireNeverParticipated(
  { membership, peers }: CoreStatus,
  { nodeId: joiner, autoHeal }: JoinRequest,
): void {
  const { voters, votersOld = [] } = membership;
  const hasResponded = peers.some(
    ({ peer, silentMs }) => peer === joiner && silentMs !== undefined,
  );
  if (!hasResponded && !voters.includes(joiner) && !votersOld.includes(joiner)) return;
  // With auto-heal, an initial member also asks while it waits for the bootstrap node's decision.
  throw new (autoHeal === true ? PeerUnreachableError : PeerRefusedError)(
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
