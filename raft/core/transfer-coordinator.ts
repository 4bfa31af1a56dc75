/**
 * Leadership transfer for one term (thesis 3.10): picks the target, and sends it TimeoutNow once it has the whole
 * log. Also starts a transfer unasked when this leader's wall clock is skewed (N-2), its disk is nearly full (W-13) or
 * slow, its apply is far behind (K-13), or another region is preferred.
 */
import type { MonotonicMs, NodeId } from '../../base/brand.ts';
import type { DiskSpeeds } from './health/disk-speeds.ts';
import type { Reconfiguration } from './membership/reconfiguration.ts';
import type { ReadLeaseGrantor } from './reads/grantor.ts';
import type { CommitTimes } from './replication/commit-times.ts';
import type { Peers } from './replication/peers.ts';
import { send } from './shared.ts';
import type { Shared } from './shared.ts';
import { Transfer } from './transfer.ts';
import type { TransferBegun } from './transfer.ts';

/** A node applies late if a committed entry has waited for this many election timeouts. A checkpoint takes less. */
const lateApplyTimeouts = 6;

type LeaderView = {
  readonly commitTimes: Pick<CommitTimes, 'lagMs'>;
  readonly reconfiguration: Pick<Reconfiguration, 'isUnderWay'>;
  readonly grantor: Pick<ReadLeaseGrantor, 'hasHolders'>;
  readonly speeds: DiskSpeeds;
};

export class TransferCoordinator {
  readonly state = new Transfer();
  readonly #shared: Shared;
  readonly #peers: Peers;
  readonly #leader: LeaderView;

  constructor(shared: Shared, peers: Peers, leader: LeaderView) {
    this.#shared = shared;
    this.#peers = peers;
    this.#leader = leader;
  }

  begin(target: NodeId | undefined, now: MonotonicMs): TransferBegun {
    const { nodeId, memberships, peerClocks } = this.#shared;
    if (target === nodeId) return { kind: 'refused', reason: 'isLeader' };
    if (this.#leader.reconfiguration.isUnderWay) return { kind: 'refused', reason: 'configBusy' };
    if (target !== undefined && !memberships.latest.membership.voters.includes(target)) {
      return { kind: 'refused', reason: 'notAVoter' };
    }
    const chosen =
      target ?? this.state.target ?? this.#findPreferred(now) ?? this.#findSuccessor(now);
    if (chosen === undefined || !this.#peers.isInContact(chosen, now)) {
      return { kind: 'refused', reason: 'unreachable' };
    }
    if (peerClocks.isSkewed(chosen)) return { kind: 'refused', reason: 'clockOff' };
    this.state.begin(chosen, now + this.#attemptMs(chosen));
    this.sendIfCaughtUp();
    return { kind: 'begun', target: chosen };
  }

  /**
   * Sends TimeoutNow to the best successor without waiting for it to catch up (M-6, Q-10). With read leases in force it
   * sends none, and an ordinary election follows (G-3).
   */
  sendNow(now: MonotonicMs): void {
    this.state.revokeLease();
    if (this.#leader.grantor.hasHolders) return;
    const successor = this.#findSuccessor(now);
    if (successor !== undefined) this.#sendTimeoutNow(successor);
  }

  /** TimeoutNow also waits until every read lease has ended (G-3). */
  sendIfCaughtUp(): void {
    if (this.#leader.grantor.hasHolders) return;
    const { last } = this.#shared.persistence.log;
    const target = this.state.takeReadyTarget((peer) => this.#peers.matchOf(peer) === last.index);
    if (target !== undefined) this.#sendTimeoutNow(target);
  }

  /** Waiting for a dead holder uses up nearly all the time of an attempt, so it starts again. */
  onReadLeaseEnded(now: MonotonicMs): void {
    const { target } = this.state;
    if (target !== undefined) this.state.postpone(now + this.#attemptMs(target));
    this.sendIfCaughtUp();
  }

  expire(now: MonotonicMs): void {
    const target = this.state.expire(now);
    if (target === undefined) return;
    const { events, persistence } = this.#shared;
    events.push({ kind: 'transferAborted', term: persistence.term, target });
  }

  /** Compares the wall clocks. A skewed leader keeps serving while it tries to transfer leadership. */
  checkClocks(now: MonotonicMs): void {
    const { peerClocks, memberships } = this.#shared;
    peerClocks.evaluate(memberships.latest.membership, now);
    if (this.state.target !== undefined || !peerClocks.isTransferDue(now)) return;
    if (this.begin(undefined, now).kind === 'begun') peerClocks.onTransferAttempt(now);
  }

  /** Likewise for disk space. Peers count as reachable for one election timeout after `quorumSince`. */
  checkDisks(quorumSince: MonotonicMs, now: MonotonicMs): void {
    const { peerDisks, memberships, config } = this.#shared;
    const isEarly = now - quorumSince <= config.electionTimeoutMs;
    const isReachable = (peer: NodeId): boolean => isEarly || this.#peers.isInContact(peer, now);
    peerDisks.evaluate(memberships.latest.membership, isReachable, now);
    if (this.state.target !== undefined || !peerDisks.isTransferDue(now)) return;
    if (this.begin(undefined, now).kind === 'begun') peerDisks.onTransferAttempt(now);
  }

  /** Likewise for a disk that is much slower than those of a quorum. */
  checkSpeed(now: MonotonicMs): void {
    const { nodeId, slowLeaderBackoff, disk, events } = this.#shared;
    if (this.state.target !== undefined || !this.#leader.speeds.isSlow(nodeId)) return;
    if (!slowLeaderBackoff.isDue(now)) return;
    const target = this.#findPreferred(now) ?? this.#findSuccessor(now);
    if (target === undefined || !this.#isHealthy(target, now)) return;
    if (this.begin(target, now).kind !== 'begun') return;
    slowLeaderBackoff.onAttempt(now);
    events.push({ kind: 'transferFromSlowDisk', target, syncMs: disk.syncs.median });
  }

  /** Likewise if this leader applies late and another voter does not, because every client waits for the leader (K-13). */
  checkApply(now: MonotonicMs): void {
    const { nodeId, memberships, slowLeaderBackoff, events } = this.#shared;
    const lagTimeouts = this.#applyLagTimeouts(nodeId, now);
    if (this.state.target !== undefined || lagTimeouts <= lateApplyTimeouts) return;
    if (!slowLeaderBackoff.isDue(now)) return;
    const prompt = memberships.latest.membership.voters.filter(
      (voter) => this.#isHealthy(voter, now) && this.#applyLagTimeouts(voter, now) <= 1,
    );
    const target = this.#peers.findMostUpToDate(prompt, now);
    if (target === undefined || this.begin(target, now).kind !== 'begun') return;
    slowLeaderBackoff.onAttempt(now);
    events.push({ kind: 'transferFromLateApply', target });
  }

  /** Likewise for a preferred region; see `PreferredLeader`. */
  checkRegion(now: MonotonicMs): void {
    const { preferredLeader, memberships, persistence, events } = this.#shared;
    const { membership } = memberships.latest;
    if (!preferredLeader.follow(membership)) return;
    const isHealthy = (voter: NodeId): boolean => this.#isHealthy(voter, now);
    preferredLeader.evaluate({ membership, commitIndex: persistence.commitIndex, isHealthy }, now);
    if (this.state.target !== undefined) return;
    const target = this.#peers.findMostUpToDate(preferredLeader.findDue(now), now);
    if (target === undefined || this.begin(target, now).kind !== 'begun') return;
    preferredLeader.onTransferAttempt(now);
    events.push({ kind: 'transferToPreferred', target });
  }

  /** The target needs two syncs to catch up, and two to campaign. */
  #attemptMs(target: NodeId): number {
    const { syncMs = 0 } = this.#leader.speeds.of(target) ?? {};
    return this.#shared.config.electionTimeoutMs + 4 * syncMs;
  }

  /** Returns for how many election timeouts the voter's next entry has been committed, in this term. */
  #applyLagTimeouts(voter: NodeId, now: MonotonicMs): number {
    const { nodeId, apply, config } = this.#shared;
    const applied = voter === nodeId ? apply.lastApplied : this.#peers.get(voter)?.appliedIndex;
    if (applied === undefined) return 0;
    return this.#leader.commitTimes.lagMs(applied, now) / config.electionTimeoutMs;
  }

  #isHealthy(voter: NodeId, now: MonotonicMs): boolean {
    const { divergence, peerClocks, peerDisks } = this.#shared;
    return (
      this.#peers.get(voter)?.state === 'replicate' &&
      this.#peers.isInContact(voter, now) &&
      !peerClocks.isSkewed(voter) &&
      !peerDisks.isLow(voter) &&
      !this.#leader.speeds.seemsSlow(voter) &&
      divergence.noticeFor(voter) === undefined
    );
  }

  #findPreferred(now: MonotonicMs): NodeId | undefined {
    const { preferredLeader, memberships } = this.#shared;
    const { voters } = memberships.latest.membership;
    // The successors are those of the last heartbeat.
    const current = preferredLeader.successors.filter(
      (id) => voters.includes(id) && this.#isHealthy(id, now),
    );
    return this.#peers.findMostUpToDate(current, now);
  }

  /** Returns the most up-to-date voter that is neither skewed (N-2) nor diverged (H-2), preferably a fast one with space. */
  #findSuccessor(now: MonotonicMs): NodeId | undefined {
    const { divergence, memberships, peerClocks, peerDisks } = this.#shared;
    const voters = memberships.latest.membership.voters.filter(
      (voter) => !peerClocks.isSkewed(voter) && divergence.noticeFor(voter) === undefined,
    );
    const withSpace = voters.filter((voter) => !peerDisks.isLow(voter));
    const fast = withSpace.filter(
      (voter) =>
        this.#applyLagTimeouts(voter, now) <= lateApplyTimeouts &&
        !this.#leader.speeds.seemsSlow(voter),
    );
    return (
      this.#peers.findMostUpToDate(fast, now) ??
      this.#peers.findMostUpToDate(withSpace, now) ??
      this.#peers.findMostUpToDate(voters, now)
    );
  }

  /** The caller must have revoked the lease. */
  #sendTimeoutNow(successor: NodeId): void {
    const index = this.#peers.matchOf(successor);
    const term = this.#shared.persistence.log.termAt(index);
    if (term !== undefined) {
      send(this.#shared, successor, { kind: 'timeoutNow', last: { index, term } });
    }
  }
}
