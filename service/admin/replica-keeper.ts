/**
 * The leader's care of read replicas (M-12): it admits them, and removes those that leave, die or are displaced. Replicas
 * that are due at the same time go in one change.
 */
import type { ClusterId, NodeId, Term } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import type { JoinRequest, PeerInfo, ReplicaReport, ReplicaStanding } from '../ports/peer.ts';
import type { CoreStatus, Member, RaftNode } from '../../raft/index.ts';
import { unlessFailed } from './admin-node.ts';
import type { AuditLog } from './audit-log.ts';
import { canCommitWithout } from './healing.ts';
import { isRival, nameOf } from './member-names.ts';

const checkMs = 500;

type Reason = 'left' | 'silent' | 'displaced';

export type ReplicaKeeperOptions = {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  readonly electionTimeoutMs: number;
  /** A replica that is silent for this long is removed. */
  readonly replicaTimeoutMs: number;
};

export type ReplicaKeeperDeps = {
  readonly node: () => Pick<RaftNode<unknown>, 'status' | 'changeMembership' | 'requestRead'>;
  readonly hello: (address: string) => Promise<Pick<PeerInfo, 'nodeId'>>;
  readonly clock: Clock;
  readonly audit: Pick<AuditLog, 'record'>;
  readonly onFatal: (error: unknown) => void;
};

export class ReplicaKeeper {
  readonly #options: ReplicaKeeperOptions;
  readonly #deps: ReplicaKeeperDeps;
  /** Consecutive checks that found a replica silent. Unlike time, they do not pass while this node is paused. */
  #silentChecks = new Map<NodeId, number>();
  #checkedTerm: Term | undefined;
  readonly #due = new Map<NodeId, Reason>();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(options: ReplicaKeeperOptions, deps: ReplicaKeeperDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Call when the role or the membership changes. Checks then continue while this node leads and there are replicas. */
  wake(): void {
    if (!this.#isStopped) this.#timer ??= this.#deps.clock.after(checkMs, () => this.#check());
  }

  /** Idempotent. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /**
   * Call before any node is added. Removes the dead replicas that have its name or one of its addresses. Throws as
   * `LocalCluster.join` does.
   */
  async prepareJoin(request: JoinRequest): Promise<void> {
    const status = this.#deps.node().status();
    if (status.role !== 'leader') return;
    const rivals = replicasOf(status).filter(
      ([id, member]) => id !== request.nodeId && isRival(member, request),
    );
    let isDisplacing = false;
    for (const [id, { name, peerAddress }] of rivals) {
      const found = await unlessFailed(this.#deps.hello(peerAddress));
      // The join then fails with the conflict.
      if (found?.nodeId === id) continue;
      if (found === undefined && !this.#isSilent(id, status)) {
        throw new PeerUnreachableError(`${name}, whose place the node wants, is still in contact`);
      }
      this.#due.set(id, 'displaced');
      isDisplacing = true;
    }
    if (isDisplacing && !(await this.#removeDue())) {
      throw new PeerUnreachableError('a membership change is in progress');
    }
  }

  /** Handles the Replica call, which other members make too. Throws as `LocalCluster.join` does. */
  async report(report: ReplicaReport): Promise<ReplicaStanding> {
    const { clusterId, nodeId, isLeaving } = report;
    const node = this.#deps.node();
    if (clusterId !== this.#options.clusterId) {
      throw new PeerRefusedError(`this node belongs to cluster ${this.#options.clusterId}`);
    }
    const status = node.status();
    const { role, leader, membership } = status;
    if (role !== 'leader') {
      const address = leader && membership.members.get(leader)?.peerAddress;
      if (address === undefined) throw new PeerUnreachableError('no leader is known');
      return { kind: 'redirect', leader: address };
    }
    // A voter that has stopped for damage sets its files aside on any response (M-13).
    const hasStopped = membership.voters.includes(nodeId) && this.#isSilent(nodeId, status);
    if (hasStopped && !canCommitWithout(status, nodeId, this.#options.electionTimeoutMs))
      throw new PeerUnreachableError('too few of the other voters can commit');
    if (isLeaving && membership.members.get(nodeId)?.isReplica === true) {
      this.#due.set(nodeId, 'left');
      await this.#removeDue();
    }
    if (node.status().peers.some(({ peer, state }) => peer === nodeId && state === 'lost'))
      return { kind: 'rolledBack' };
    if (node.status().membership.members.has(nodeId)) return { kind: 'member' };
    // A deposed leader may not know of the replica yet.
    const ticket = await new Promise((resolve) => node.requestRead(resolve));
    const current = node.status();
    if (ticket === undefined || !current.isMembershipCommitted) {
      throw new PeerUnreachableError('the membership is changing');
    }
    if (current.membership.members.has(nodeId)) return { kind: 'member' };
    return { kind: this.#hasSilentSuccessor(report, current) ? 'replaced' : 'removed' };
  }

  /** Throws if the caller must ask again. */
  #hasSilentSuccessor({ name, peerAddress }: ReplicaReport, status: CoreStatus): boolean {
    const [id] =
      [...status.membership.members].find(
        ([, member]) =>
          member.name === name && member.peerAddress === peerAddress && member.isReplica !== true,
      ) ?? [];
    if (id === undefined) return false;
    if (id === this.#options.nodeId || !this.#isSilent(id, status))
      throw new PeerUnreachableError(`${name}, whose place the node wants, is still in contact`);
    if (!canCommitWithout(status, id, this.#options.electionTimeoutMs))
      throw new PeerUnreachableError('too few of the other voters can commit');
    return true;
  }

  #check(): void {
    this.#timer = undefined;
    const status = this.#deps.node().status();
    const replicas = status.role === 'leader' ? replicasOf(status).map(([id]) => id) : [];
    // A new leader restarts the count, because it does not know when the last one heard from a replica.
    const before = status.term === this.#checkedTerm ? this.#silentChecks : undefined;
    const silent = replicas.filter((id) => this.#isSilent(id, status));
    this.#checkedTerm = status.term;
    this.#silentChecks = new Map(silent.map((id) => [id, (before?.get(id) ?? 0) + 1]));
    for (const [id, reason] of this.#due) {
      if (reason === 'silent' || !replicas.includes(id)) this.#due.delete(id);
    }
    const { replicaTimeoutMs } = this.#options;
    for (const [id, count] of this.#silentChecks) {
      if (count * checkMs > replicaTimeoutMs) this.#due.set(id, 'silent');
    }
    if (replicas.length === 0) return;
    this.#removeDue().catch(this.#deps.onFatal);
    this.wake();
  }

  /** Returns false if the change is not committed; the next check then tries again. */
  async #removeDue(): Promise<boolean> {
    const node = this.#deps.node();
    const { membership, membershipIndex, isMembershipCommitted } = node.status();
    const due = [...this.#due].filter(([id]) => membership.members.has(id));
    if (!isMembershipCommitted) return false;
    if (due.length === 0) return true;
    const change = { kind: 'remove', nodes: due.map(([id]) => id) } as const;
    const outcome = await node.changeMembership({ basedOn: membershipIndex, change });
    if (outcome.kind !== 'committed') return false;
    for (const [nodeId, reason] of due) {
      const fields = { nodeId, name: nameOf(membership, nodeId), reason };
      this.#due.delete(nodeId);
      this.#deps.audit.record(
        { action: 'replica.remove', actor: { kind: 'node' }, arguments: fields },
        { outcome: 'done' },
      );
    }
    return true;
  }

  #isSilent(id: NodeId, { peers }: CoreStatus): boolean {
    const silentMs = peers.find(({ peer }) => peer === id)?.silentMs ?? Infinity;
    return silentMs > this.#options.electionTimeoutMs;
  }
}

function replicasOf({ membership }: CoreStatus): readonly (readonly [NodeId, Member])[] {
  return [...membership.members].filter(([, { isReplica }]) => isReplica);
}
