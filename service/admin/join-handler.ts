/** Admits the nodes that ask to join, as learners. A repeated request gets the same response. */
import type { NodeId } from '../../base/brand.ts';
import { KvorumError } from '../../base/errors.ts';
import type { Membership } from '../../raft/index.ts';
import type { JoinResult, JoinRequest } from '../../api/index.ts';
import { PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import { describeNonMember, findConflict, findMember, isRemoved } from './member-names.ts';
import { changeFailure } from './membership-errors.ts';
import { isSettled } from './admin-node.ts';
import type { ClusterAdminDeps, ClusterAdminOptions, CoreStatus } from './admin-node.ts';
import { addLearner, checkVoterLimit, findIncompatibility } from './new-member.ts';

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
    const incompatibility = findIncompatibility(request, this.#options, this.#deps);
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
