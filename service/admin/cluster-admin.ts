/**
 * Membership changes and leadership transfers on the leader, requested by operators (`change`, `transfer`) and new
 * nodes (`join`). Resolves names to ids, identifies new nodes, and proposes one step at a time to the Raft core, which
 * validates it. Each call does only what is still missing, so retries are safe.
 *
 * The membership may change during any await, so each step names the membership that it is based on (M-7).
 */
import type { LogIndex, MonotonicMs, NodeId } from '../../base/brand.ts';
import { within } from '../../base/waits.ts';
import type { Membership } from '../../raft/index.ts';
import {
  DeadlineExceededError,
  MembershipBusyError,
  NotLeaderError,
  TransferFailedError,
} from '../../api/index.ts';
import type {
  AdminChange,
  ChangeRequest,
  ChangeResult,
  ClusterMembers,
  PlacementChange,
} from '../../api/index.ts';
import type { AdminPort } from '../ports/admin.ts';
import type { JoinRequest, JoinResult } from '../ports/peer.ts';
import { nameOf, resolveMember } from './member-names.ts';
import { describeMembers, describeMembership } from './member-status.ts';
import { changeFailure, transferFailure } from './membership-errors.ts';
import { awaitPlacementAllowed } from './placement-check.ts';
import { isSettled, obstacleOf } from './admin-node.ts';
import type { ClusterAdminDeps, ClusterAdminOptions, CoreStatus } from './admin-node.ts';
import { ChangePlanner } from './change-planner.ts';
import { JoinHandler } from './join-handler.ts';

export class ClusterAdmin implements AdminPort {
  readonly #options: ClusterAdminOptions;
  readonly #deps: ClusterAdminDeps;
  readonly #planner: ChangePlanner;
  readonly #joins: JoinHandler;

  constructor(options: ClusterAdminOptions, deps: ClusterAdminDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#planner = new ChangePlanner(options, deps);
    this.#joins = new JoinHandler(options, deps);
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
    if (change.kind === 'setPlacement' && !force) {
      const membership = (): Membership => this.#requireLeader().membership;
      await awaitPlacementAllowed(change, deadline, { clock: this.#deps.clock, membership });
    }
    const status = this.#requireSettled();
    const { membership } = status;
    const step = await this.#planner.plan(change, status);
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

  /** Throws as `LocalCluster.join` does. */
  async join(request: JoinRequest): Promise<JoinResult> {
    return await this.#joins.join(request);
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

  async #withDeadline<T extends object | string>(
    deadline: MonotonicMs,
    work: Promise<T>,
  ): Promise<T> {
    const { clock } = this.#deps;
    const outcome = await within(clock, Math.max(0, deadline - clock.monotonic()), work);
    if (outcome === undefined) throw new DeadlineExceededError('unknown');
    return outcome;
  }
}
