/**
 * The node's role and every transition between roles: terms, the election timer, voting and stepping down.
 *
 *            election timeout         pre-vote won             election won
 *   follower ----------------> preCandidate ------> candidate --------------> leader
 *      ^                            |                   |                       |
 *      +----------------------------+-------------------+-----------------------+
 *        a current leader, a higher term, a lost vote, or (leader) a lost quorum
 *
 * A leader whose leadership transfer times out becomes a candidate again.
 *
 * Vote promise (leader stickiness): a node that hears from a leader grants no vote for one election timeout (E-10).
 * The leader lease rests on it. PreVote, the promise and CheckQuorum are always on; each alone allows a livelock.
 */
import { asTerm } from '../../../base/brand.ts';
import type { MonotonicMs, NodeId, Term } from '../../../base/brand.ts';
import { Follower } from '../follower.ts';
import { Leader } from '../leader.ts';
import { isSoleVoter } from '../membership/membership.ts';
import type { Envelope, MessageOf } from '../message.ts';
import { mayHaveHolders } from '../reads/read-lease.ts';
import { send } from '../shared.ts';
import type { Shared } from '../shared.ts';
import { Candidate } from './candidate.ts';
import { ElectionTimer } from './election-timer.ts';
import { grantsPreVote, grantsVote, outranks } from './vote.ts';
import type { Voter } from './vote.ts';

/** Each transition creates a new object, so votes and reads cannot outlive their role. */
export type RoleState = Follower | Candidate | Leader;

export class Election {
  readonly #shared: Shared;
  #role: RoleState;
  /** Until then the node neither votes nor campaigns (E-10, E-12). */
  #promiseUntil: number;
  readonly #timer: ElectionTimer;
  #campaignedAt = 0;

  /** Starts with a promise, because a restart forgets any earlier one (E-12). */
  constructor(shared: Shared, promisedMs: number, now: MonotonicMs) {
    this.#timer = new ElectionTimer(shared, now);
    this.#shared = shared;
    this.#role = new Follower(shared, undefined);
    const { nodeId, config, memberships, persistence } = shared;
    const isAlone =
      memberships.isSoleCommittedVoter(nodeId, persistence.commitIndex) &&
      !mayHaveHolders(memberships.latest.membership, nodeId);
    this.#promiseUntil = isAlone ? now : now + Math.max(config.electionTimeoutMs, promisedMs);
    if (!isAlone) this.#timer.restart(now);
  }

  get role(): RoleState {
    return this.#role;
  }

  get term(): Term {
    return this.#shared.persistence.term;
  }

  get leader(): NodeId | undefined {
    if (this.#role.kind === 'leader') return this.#shared.nodeId;
    return this.#role.kind === 'follower' ? this.#role.leader : undefined;
  }

  /** When the election timer fires. Meaningless on a leader. */
  get deadline(): number {
    return this.#timer.deadline;
  }

  tick(now: MonotonicMs): void {
    if (this.#role.kind === 'leader') {
      // Tick before CheckQuorum: a sole voter is its own quorum, however long it was paused.
      this.#role.onTick(now);
      if (this.#role.hasLostQuorum(now))
        this.follow(undefined, 'lost contact with the quorum', now);
      this.stepDownIfRemoved(now);
      this.#campaignIfTransferFailed(now);
      return;
    }
    if (this.#role.kind === 'follower') this.#role.onTick(now);
    if (now >= this.#timer.deadline) this.#onElectionTimeout(now);
  }

  /** A node must not mistake its own pause for the silence of others (T-6). */
  onPause(now: MonotonicMs): void {
    if (this.#role.kind === 'leader') this.#role.onPause(now);
    else this.#timer.onPause(now);
  }

  onPreVote(
    { from, term }: Envelope,
    { last, nonce }: MessageOf<'preVote'>,
    now: MonotonicMs,
  ): void {
    const voter = this.#asVoter(now);
    const granted = grantsPreVote(voter, { term, last });
    const { nodeId, outbox, config, deps } = this.#shared;
    // This node may be the only one that can win, so it campaigns soon; with jitter, as others got the same request.
    if (this.#role.kind === 'follower' && outranks(voter, { term, last })) {
      this.#timer.fireBy(now + config.heartbeatMs * deps.random.next());
    }
    outbox.send({
      from: nodeId,
      to: from,
      term: granted ? term : this.term,
      message: { kind: 'preVoteResponse', granted, nonce },
    });
    if (granted && this.#role.kind === 'preCandidate' && this.#role.yieldsTo(from)) {
      this.follow(undefined, 'yielding to another pre-candidate', now);
    }
  }

  onPreVoteResponse(
    { from, term }: Envelope,
    message: MessageOf<'preVoteResponse'>,
    now: MonotonicMs,
  ): void {
    if (message.granted) this.#timer.onPreVoteGranted(message.nonce);
    if (this.#role.kind !== 'preCandidate') return;
    if (!message.granted && term > this.term) {
      this.enterTerm(term, 'a peer has a higher term', now);
      return;
    }
    if (message.granted && term !== this.term + 1) return;
    this.#role.onVote(from, message);
    this.#countVotes(this.#role, now);
  }

  onRequestVote(
    { from, term }: Envelope,
    { last, transfer, nonce }: MessageOf<'requestVote'>,
    now: MonotonicMs,
  ): void {
    // During a promise the node does not even adopt the term, unless the leader requested this election (E-10).
    if (term > this.term && (transfer || !this.#asVoter(now).isPromised)) {
      this.enterTerm(term, 'a candidate has a higher term', now);
      this.#timer.onOtherCandidate(now);
    }
    const { nodeId, persistence, outbox } = this.#shared;
    const granted =
      term === this.term && grantsVote(this.#asVoter(now), { candidate: from, last, transfer });
    if (granted) {
      persistence.vote(from);
      this.#timer.restart(now);
    }
    outbox.sendWhenDurable(persistence.barrier(), {
      from: nodeId,
      to: from,
      term: this.term,
      message: { kind: 'voteResponse', granted, nonce, spools: this.#shared.spools.notices },
    });
  }

  onVoteResponse(from: NodeId, message: MessageOf<'voteResponse'>, now: MonotonicMs): void {
    if (this.#role.kind !== 'candidate') return;
    this.#shared.spools.notices ??= message.spools;
    this.#role.onVote(from, message);
    this.#countVotes(this.#role, now);
  }

  /**
   * Campaigns at once, skipping PreVote and the promise (thesis 3.10). A delayed TimeoutNow is harmless, because its
   * sender revoked its lease for the whole term.
   */
  onTimeoutNow({ last }: MessageOf<'timeoutNow'>, now: MonotonicMs): void {
    if (this.#role.kind === 'leader' || this.#role.kind === 'candidate') return;
    if (!this.#mayCampaign || !this.#shared.persistence.log.holds(last)) return;
    this.#campaign(now, { isTransfer: true });
  }

  /** Follows `from` as leader of `term` and renews the promise. Returns undefined if `from` cannot be that leader. */
  acceptLeader(
    { from, term, timeoutMs }: Pick<Envelope, 'from' | 'term' | 'timeoutMs'>,
    now: MonotonicMs,
  ): Follower | undefined {
    if (term < this.term) {
      // Our term deposes the sender; the election that follows frees a node stuck in a higher term (E-14).
      const appliedIndex = this.#shared.apply.lastApplied;
      send(this.#shared, from, { kind: 'heartbeatResponse', round: 0, stamp: 0, appliedIndex });
      return undefined;
    }
    if (term > this.term) this.enterTerm(term, 'a leader has a higher term', now);
    if (this.#role.kind === 'leader') return undefined;
    if (this.#role.kind !== 'follower' || this.#role.leader === undefined) {
      this.follow(from, 'found the leader of this term', now);
    }
    if (this.#role.kind !== 'follower' || this.#role.leader !== from) return undefined;
    const { electionTimeoutMs } = this.#shared.config;
    this.#promiseUntil = Math.max(this.#promiseUntil, now + electionTimeoutMs);
    this.#timer.onLeader(timeoutMs ?? this.#shared.lastLeader.timeoutMs);
    this.#timer.restart(now);
    return this.#role;
  }

  onDurable(seq: number, now: MonotonicMs): void {
    if (this.#role.kind === 'leader') {
      this.#role.onDurable(now);
      this.stepDownIfRemoved(now);
    } else if (this.#role.kind === 'candidate') {
      this.#role.onDurable(seq);
      this.#countVotes(this.#role, now);
    }
  }

  /** Heartbeats alone must not keep a leader with a stalled disk in place, if others would do better. */
  onStorageStall(now: MonotonicMs): void {
    if (this.#role.kind === 'preCandidate') this.follow(undefined, 'the disk is stalled', now);
    if (this.#role.kind !== 'leader' || !this.#role.delaysQuorum(now)) return;
    this.#abdicate(this.#role, 'the disk is stalled', now);
  }

  /** A leader that a committed membership excludes broadcasts that commit, then steps down (M-6). */
  stepDownIfRemoved(now: MonotonicMs): void {
    if (this.#role.kind !== 'leader' || !this.#role.isRemoved) return;
    this.#role.announceCommit();
    this.#abdicate(this.#role, 'no longer a voter', now);
  }

  /** A leader whose state diverged from the quorum's steps down (H-2). */
  stepDownIfDiverged(now: MonotonicMs): void {
    if (this.#role.kind !== 'leader' || !this.#shared.divergence.isDiverged) return;
    this.#abdicate(this.#role, 'state diverged from the quorum', now);
  }

  /** Becomes a follower in a higher term, with no known leader. */
  enterTerm(term: Term, reason: string, now: MonotonicMs): void {
    this.#leaveRole();
    this.#shared.persistence.enterTerm(term, undefined);
    this.#timer.onNewTerm();
    this.#shared.outbox.dropWithheld();
    this.#becomeFollower(undefined, reason, now);
  }

  /** Becomes a follower in the current term. */
  follow(leader: NodeId | undefined, reason: string, now: MonotonicMs): void {
    this.#leaveRole();
    this.#becomeFollower(leader, reason, now);
  }

  #onElectionTimeout(now: MonotonicMs): void {
    const { nodeId, memberships } = this.#shared;
    if (this.#role.kind === 'preCandidate') this.#timer.onPreVoteTimeout(this.#role.nonce);
    this.#timer.restart(now);
    if (!this.#mayCampaign || now < this.#promiseUntil || this.#shared.clock.isHeldBack(now)) {
      // The node cannot campaign, but it stops reporting the silent node as leader.
      if (this.leader !== undefined) this.follow(undefined, 'election timeout', now);
      return;
    }
    // A sole voter has no leader to disrupt, so it skips PreVote (E-17).
    if (isSoleVoter(memberships.latest.membership, nodeId)) {
      this.#campaign(now);
      return;
    }
    this.#leaveRole();
    const preCandidate = new Candidate('preCandidate', this.#shared);
    this.#setRole(preCandidate, 'election timeout');
    this.#countVotes(preCandidate, now);
  }

  /** A candidate must be a voter (E-15) with a working disk (E-16) and a usable state machine (S-12, H-2). */
  get #mayCampaign(): boolean {
    const { nodeId, memberships, persistence, apply, divergence } = this.#shared;
    if (this.#isStalled || apply.isBlocked || divergence.isDiverged) return false;
    return memberships.mayCampaign(nodeId, persistence.commitIndex);
  }

  /**
   * A failed transfer leaves the term without a lease, so the leader campaigns for a new term. It may set the
   * transfer flag, because the promises that the flag overrides were made to this node, and its read leases have ended:
   * none was renewed since the transfer began, which is longer ago than they last.
   */
  #campaignIfTransferFailed(now: MonotonicMs): void {
    if (this.#role.kind !== 'leader' || !this.#role.hasTransferFailed || !this.#mayCampaign) return;
    this.#campaign(now, { isTransfer: true });
  }

  #countVotes(candidate: Candidate, now: MonotonicMs): void {
    switch (candidate.tally()) {
      case 'pending':
        return;
      case 'lost':
        this.follow(undefined, 'lost the vote', now);
        return;
      case 'won':
        if (candidate.kind === 'preCandidate') this.#campaign(now);
        else this.#becomeLeader(now);
    }
  }

  #campaign(now: MonotonicMs, options = { isTransfer: false }): void {
    const { nodeId, persistence, outbox } = this.#shared;
    this.#leaveRole();
    persistence.enterTerm(asTerm(persistence.term + 1), nodeId);
    this.#timer.onNewTerm();
    this.#campaignedAt = now;
    outbox.dropWithheld();
    this.#timer.restart(now);
    const reason = options.isTransfer ? 'leadership transfer' : 'won the pre-vote';
    this.#setRole(new Candidate('candidate', this.#shared, options), reason);
  }

  #becomeLeader(now: MonotonicMs): void {
    this.#leaveRole();
    this.#timer.onLeader(this.#shared.config.electionTimeoutMs);
    this.#setRole(new Leader(this.#shared, now - this.#campaignedAt, now), 'won the election');
  }

  /** Sends TimeoutNow to the best successor and steps down without waiting for it. */
  #abdicate(leader: Leader, reason: string, now: MonotonicMs): void {
    leader.transferNow(now);
    this.follow(undefined, reason, now);
  }

  #becomeFollower(leader: NodeId | undefined, reason: string, now: MonotonicMs): void {
    // Only a leader has no running election timer.
    if (this.#role.kind === 'leader') this.#timer.restart(now);
    if (leader !== undefined) {
      // The new leader tracks these itself.
      this.#shared.lostPeers.clear();
      this.#shared.peerClocks.onOtherLeader();
    }
    this.#setRole(new Follower(this.#shared, leader), reason);
  }

  #leaveRole(): void {
    if (isSteady(this.#role)) this.#role.leave();
    if (this.#role.kind !== 'leader') return;
    // The leader counted itself in the quorum behind its read leases, which outlive its role (G-3).
    this.#promiseUntil = Math.max(this.#promiseUntil, this.#role.grantor.lastExpiry);
  }

  #setRole(role: RoleState, reason: string): void {
    const leaderBefore = this.leader;
    const roleBefore = this.#role.kind;
    this.#role = role;
    const { events } = this.#shared;
    const { term, leader } = this;
    if (roleBefore !== role.kind) {
      events.push({ kind: 'roleChanged', role: role.kind, term, leader, reason });
    }
    if (leaderBefore !== leader) events.push({ kind: 'leaderChanged', term, leader });
  }

  /** A leader counts as promised: it rejects every vote request until it steps down (E-2). */
  #asVoter(now: MonotonicMs): Voter {
    const { persistence } = this.#shared;
    return {
      term: persistence.term,
      votedFor: persistence.votedFor,
      last: persistence.log.last,
      isPromised: this.#role.kind === 'leader' || now < this.#promiseUntil,
    };
  }

  get #isStalled(): boolean {
    return this.#shared.disk.stalledMs >= this.#shared.config.stallStepDownMs;
  }
}

/** True for the roles that batch messages per turn and hold pending reads. */
export function isSteady(role: RoleState): role is Follower | Leader {
  return role.kind === 'follower' || role.kind === 'leader';
}
