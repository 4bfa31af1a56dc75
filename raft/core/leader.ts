/**
 * The leader of one term: appends entries, replicates them, sends heartbeats and advances the commit index.
 *
 * `buildMessages` runs once per turn, so each peer gets one append for all of the turn's entries. An append may be
 * sent before the leader's own write is durable; its own copy counts only afterwards (P-5). A leader never truncates
 * its log (I-2).
 */
import { asLogIndex, asMonotonicMs } from '../../base/brand.ts';
import type { LogIndex, MonotonicMs, NodeId, WallMs } from '../../base/brand.ts';
import { DiskSpeeds } from './health/disk-speeds.ts';
import { encodeMembership } from './membership/membership.ts';
import { Reconfiguration } from './membership/reconfiguration.ts';
import type { MembershipChanged, MembershipRequest } from './membership/reconfiguration.ts';
import type { Envelope, MessageOf, SpoolNotice } from './message.ts';
import { ReadLeaseGrantor } from './reads/grantor.ts';
import { LeaderReads } from './reads/leader-reads.ts';
import type { Reader } from './reads/reads.ts';
import { Rounds } from './reads/rounds.ts';
import { nextProbeIndex, sendAppends } from './replication/appends.ts';
import { CommitTimes } from './replication/commit-times.ts';
import { committedIndex } from './replication/commit.ts';
import { Pacing } from './replication/pacing.ts';
import { Peers } from './replication/peers.ts';
import type { LogPosition, Progress } from './replication/progress.ts';
import type { Proposal } from './replication/proposals.ts';
import type { RequestReadResult } from './results.ts';
import { send } from './shared.ts';
import type { Shared } from './shared.ts';
import { TransferCoordinator } from './transfer-coordinator.ts';
import type { TransferBegun } from './transfer.ts';
import type { Entry, Membership } from './types.ts';

/** The most election timeouts that a new leader waits for its first quorum. */
const firstTimeoutsMax = 8;

export class Leader {
  readonly kind = 'leader';
  readonly reads: LeaderReads;
  readonly grantor: ReadLeaseGrantor;
  readonly reconfiguration: Reconfiguration;
  readonly speeds: DiskSpeeds;
  readonly commitTimes = new CommitTimes();
  readonly #shared: Shared;
  /** Index of the term's empty first entry, whose commit also commits all earlier terms (E-18). */
  readonly #startIndex: LogIndex;
  readonly #peers: Peers;
  readonly #rounds: Rounds;
  readonly #pacing: Pacing;
  readonly #transfer: TransferCoordinator;
  /** The time of the election or of the latest membership change. */
  #quorumSince: MonotonicMs;
  /** When CheckQuorum fails, unless a quorum acknowledges another round. */
  #quorumDeadline: number;
  /** The latest tick, or the start of the wait for a quorum if that is later. */
  #waitedUntil: MonotonicMs;
  #resumedAt = -Infinity;
  /** The election timeout in the message that is being handled. */
  #senderTimeoutMs: number | undefined;
  #nextHeartbeatAt: MonotonicMs;
  #isHeartbeatDue = false;
  /** The time of the latest input. */
  #now: MonotonicMs;

  /** The first acknowledgements may take as long as the votes did: `campaignMs`. */
  constructor(shared: Shared, campaignMs: number, now: MonotonicMs) {
    const { nodeId, config, persistence } = shared;
    const { log } = persistence;
    const startIndex = asLogIndex(log.last.index + 1);
    const peers = new Peers(nodeId, config);
    const rounds = new Rounds(nodeId);
    this.#shared = shared;
    this.#startIndex = startIndex;
    this.#peers = peers;
    this.#rounds = rounds;
    this.#quorumSince = now;
    this.#waitedUntil = now;
    this.#quorumDeadline =
      now +
      Math.max(
        config.electionTimeoutMs,
        Math.min(2 * campaignMs, firstTimeoutsMax * config.electionTimeoutMs),
      );
    this.speeds = new DiskSpeeds(shared, peers);
    this.#now = now;
    this.#nextHeartbeatAt = now;
    this.#pacing = new Pacing(config, now);
    this.reconfiguration = new Reconfiguration({ shared, startIndex, peers });
    this.#transfer = new TransferCoordinator(shared, peers, this);
    const transfer = this.#transfer.state;
    this.reads = new LeaderReads(shared, { startIndex, rounds, peers, transfer });
    this.grantor = new ReadLeaseGrantor(shared, {
      rounds,
      peers,
      reads: this.reads,
      transfer,
      speeds: this.speeds,
    });
    shared.peerClocks.forget();
    shared.peerDisks.forget();
    shared.preferredLeader.onElected(this.#membership);
    this.#syncPeers();
    for (const peer of shared.lostPeers) peers.get(peer)?.onLost();
    const command = shared.deps.termPayload?.() ?? new Uint8Array(0);
    this.#appendEntries([{ kind: 'leaderStart', command }], log.lastStamp);
    this.onTick(now);
  }

  get nextDeadline(): number {
    const sendAt = Math.min(this.#nextHeartbeatAt, this.#pacing.nextDeadline);
    return Math.min(sendAt, this.#transfer.state.deadline, this.grantor.nextDeadline);
  }

  get progress(): ReadonlyMap<NodeId, Progress> {
    return this.#peers.all;
  }

  /** Undefined if there is none. The previous leader's notice stands until its peer responds, or the log has passed it. */
  get spools(): readonly SpoolNotice[] | undefined {
    const { persistence, spools } = this.#shared;
    let notices: SpoolNotice[] | undefined;
    for (const [peer, { spool, lastContact }] of this.#peers.all) {
      const notice =
        lastContact === undefined
          ? spools.notices?.find((it) => it.peer === peer && it.index >= persistence.log.base.index)
          : spool.noticeFor(peer, persistence.log.base.index);
      if (notice !== undefined) (notices ??= []).push(notice);
    }
    return notices;
  }

  get transferTarget(): NodeId | undefined {
    return this.#transfer.state.target;
  }

  get isLeaseRevoked(): boolean {
    return this.#transfer.state.isLeaseRevoked;
  }

  get hasTransferFailed(): boolean {
    return this.isLeaseRevoked && this.transferTarget === undefined;
  }

  /**
   * The latest membership is final and excludes this node as a voter. It then rejects proposals: its successor would
   * commit them, and a removed node would never learn the outcome.
   */
  get isLeaving(): boolean {
    const { voters, votersOld } = this.#membership;
    return votersOld === undefined && !voters.includes(this.#shared.nodeId);
  }

  /** As `isLeaving`, and that membership is committed (M-6). */
  get isRemoved(): boolean {
    return this.isLeaving && !this.reconfiguration.isUnderWay;
  }

  /** CheckQuorum: true if no quorum has acknowledged a round for an election timeout (E-13). */
  hasLostQuorum(now: MonotonicMs): boolean {
    const sentAt = this.#rounds.quorumSentAt ?? -Infinity;
    return now > Math.max(this.#quorumDeadline, sentAt + this.#shared.config.electionTimeoutMs);
  }

  /** True if the write in progress takes far longer than those of a quorum of the others. */
  delaysQuorum(now: MonotonicMs): boolean {
    const { config, disk } = this.#shared;
    // After a pause, the completion may be waiting in the event loop.
    if (now - this.#resumedAt < config.heartbeatMs) return false;
    return this.speeds.areOthersFaster(disk.stalledMs, now);
  }

  onPause(now: MonotonicMs): void {
    const { config, disk } = this.#shared;
    if (disk.stalledMs < config.stallStepDownMs) this.#resumedAt = now;
  }

  /** Returns the lowest match index, at most `index`. Ignores peers that are already served from disk. */
  matchedByAll(index: LogIndex): LogIndex {
    const { windowStart } = this.#shared.persistence.log;
    let matched = index;
    for (const { matchIndex } of this.#peers.all.values()) {
      if (matchIndex < matched && matchIndex + 1 >= windowStart) matched = matchIndex;
    }
    return matched;
  }

  /** Appends commands that have passed the limits, and returns the index of the first. */
  append(proposals: readonly Proposal[], stampedAt: WallMs, now: MonotonicMs): LogIndex {
    this.#now = now;
    const firstIndex = asLogIndex(this.#shared.persistence.log.last.index + 1);
    this.#appendEntries(proposals, stampedAt);
    this.#pacing.onAppend(now);
    return firstIndex;
  }

  changeMembership(
    request: MembershipRequest,
    stampedAt: WallMs,
    now: MonotonicMs,
  ): MembershipChanged {
    this.#now = now;
    if (this.transferTarget !== undefined) return { kind: 'refused', reason: 'transferring' };
    const verdict = this.reconfiguration.evaluate(request, now);
    if (verdict.kind !== 'append') return verdict;
    return { kind: 'appended', index: this.#appendMembership(verdict.membership, stampedAt) };
  }

  transferTo(target: NodeId | undefined, now: MonotonicMs): TransferBegun {
    this.#now = now;
    const begun = this.#transfer.begin(target, now);
    if (begun.kind === 'begun') this.#hastenRevocations();
    return begun;
  }

  transferNow(now: MonotonicMs): void {
    this.#now = now;
    this.#transfer.sendNow(now);
  }

  requestRead(now: MonotonicMs): RequestReadResult {
    const ticket = this.reads.leaseTicket(now);
    if (ticket !== undefined) return { kind: 'ticket', ticket };
    if (this.reads.isFull) return { kind: 'overloaded' };
    const readId = this.#shared.nextId();
    this.#queueRead({ kind: 'local', readId }, now);
    return { kind: 'pending', readId };
  }

  /** Discards all that was timed by a clock that may have stopped, and opens a new round (T-4). */
  voidLease(now: MonotonicMs): void {
    this.reads.voidLease();
    this.#rounds.close();
    this.#shared.peerClocks.forget();
    this.#openRound(now);
  }

  /** Handles a message of this term. */
  step({ from, message, timeoutMs }: Envelope, now: MonotonicMs): void {
    this.#senderTimeoutMs = timeoutMs;
    if (message.kind === 'appendAccepted') this.#onAppendAccepted(from, message, now);
    else if (message.kind === 'heartbeatResponse') this.#onHeartbeatResponse(from, message, now);
    else if (message.kind === 'appendRejected') this.#onAppendRejected(from, message, now);
    else if (message.kind === 'readIndexRequest') this.#onReadIndex(from, message.requestId, now);
    else if (message.kind === 'snapshotRequest') this.#onSnapshotRequest(from);
  }

  onTick(now: MonotonicMs): void {
    this.#now = now;
    this.#excuseLateTick(now);
    this.#pacing.onTick(now);
    if (this.grantor.expire(now)) this.#onReadLeaseEnded();
    this.#transfer.expire(now);
    if (now < this.#nextHeartbeatAt) return;
    this.#nextHeartbeatAt = asMonotonicMs(now + this.#shared.config.heartbeatMs);
    this.#openRound(now);
    this.commitTimes.record(this.#shared.persistence.commitIndex, now);
    this.speeds.evaluate(now);
    this.grantor.onHeartbeat(now);
    this.#leaveJoint();
    this.#promoteLearner();
    this.#transfer.checkClocks(now);
    this.#transfer.checkDisks(this.#quorumSince, now);
    this.#transfer.checkSpeed(now);
    this.#transfer.checkApply(now);
    this.#transfer.checkRegion(now);
  }

  onDurable(now: MonotonicMs): void {
    this.#now = now;
    this.#advanceCommit();
  }

  /** `index` is undefined if the snapshot did not arrive. */
  onSnapshotSent(peer: NodeId, index: LogIndex | undefined, hasAdvanced: boolean): void {
    const progress = this.#peers.get(peer);
    if (index === undefined) progress?.onSnapshotFailed(hasAdvanced);
    else progress?.onSnapshotInstalled(index);
    if (index !== undefined)
      progress?.spool.onSnapshotInstalled(
        index,
        this.#shared.persistence.log.base.index,
        this.#rounds.current,
      );
  }

  onUnreachable(peer: NodeId): void {
    this.#peers.get(peer)?.onUnreachable();
  }

  /** Sends the commit index to every peer that lacks it, before stepping down. */
  announceCommit(): void {
    this.#pacing.forceCommitNotice();
    this.buildMessages();
  }

  leave(): void {
    this.#shared.snapshots.length = 0;
    this.reads.failAll();
  }

  get hasOutgoing(): boolean {
    if (this.#isHeartbeatDue) return true;
    const { all } = this.#peers;
    if (all.size === 0) return false;
    const log = this.#logPosition();
    for (const progress of all.values()) {
      if (progress.due(log) !== undefined) return true;
    }
    return false;
  }

  buildMessages(): void {
    const position = this.#logPosition();
    if (this.#isHeartbeatDue) this.#shared.spools.notices = this.spools;
    for (const [peer, progress] of this.#peers.all) {
      if (this.#isHeartbeatDue) this.#sendHeartbeat(peer, progress);
      sendAppends(this.#shared, { peer, progress, position, round: this.#rounds.current });
    }
    if (this.#isHeartbeatDue) this.#rounds.close();
    this.#isHeartbeatDue = false;
    this.#pacing.onSent(position.maySpareWait, this.#now);
    this.#peers.forgetDeparted();
  }

  get #membership(): Membership {
    return this.#shared.memberships.latest.membership;
  }

  #onAppendAccepted(from: NodeId, message: MessageOf<'appendAccepted'>, now: MonotonicMs): void {
    const progress = this.#recordContact(from, message.round, now);
    const { log, commitIndex } = this.#shared.persistence;
    if (progress === undefined || message.matchIndex > log.last.index) return;
    const maySkip = progress.maySkipLog;
    const hasAdvanced = progress.onAccepted(message.matchIndex, this.#rounds.current);
    this.reconfiguration.onContact(from, undefined, now);
    // The slower follower acknowledges what is committed already.
    if (hasAdvanced && message.matchIndex > commitIndex) this.#advanceCommit();
    // A peer whose log connects to ours no longer needs the snapshot.
    if (
      progress.state === 'snapshot' &&
      !progress.isSkippingLog &&
      progress.matchIndex >= log.base.index
    ) {
      progress.probeFrom(asLogIndex(progress.matchIndex + 1));
    }
    if (progress.matchIndex + 1 >= log.windowStart) progress.onCaughtUp();
    else if (maySkip && this.#shared.deps.prefersSnapshot?.(progress.matchIndex) === true) {
      progress.skipLog();
      this.#shared.snapshots.push(from);
    }
    this.#transfer.sendIfCaughtUp();
  }

  #onAppendRejected(from: NodeId, message: MessageOf<'appendRejected'>, now: MonotonicMs): void {
    if (this.#detectLoss(from, message)) return;
    const progress = this.#recordContact(from, message.round, now);
    progress?.onSpoolReport(message.spool, message.round, this.#shared.persistence.log.last.index);
    if (progress === undefined || !progress.isRejectionCurrent(message.rejectedIndex)) return;
    progress.probeFrom(nextProbeIndex(this.#shared.persistence.log, message, progress.matchIndex));
  }

  #onHeartbeatResponse(
    from: NodeId,
    message: MessageOf<'heartbeatResponse'>,
    now: MonotonicMs,
  ): void {
    const { round, stamp, wall, stateHash } = message;
    const progress = this.#recordContact(from, round, now);
    if (progress === undefined) return;
    const { persistence, peerClocks, peerDisks, divergence } = this.#shared;
    if (stamp > 0) progress.stamp = stamp;
    progress.appliedIndex = message.appliedIndex;
    progress.onHeartbeatResponse(persistence.log.last.index);
    progress.onSpoolReport(message.spool, round, persistence.log.last.index);
    progress.spool.send(this.#shared, from, now);
    this.reconfiguration.onContact(from, message.appliedIndex, now);
    const sentAt = round < this.reads.firstTrustedRound ? undefined : this.#rounds.sentAt(round);
    if (wall !== undefined && sentAt !== undefined) {
      peerClocks.onResponse(from, { wall, sentAt }, now);
    }
    this.speeds.onResponse(from, { speed: message.disk, sentAt }, now);
    peerDisks.onResponse(from, message.isDiskLow === true);
    this.#shared.preferredLeader.onResponse(from, message.appliedIndex);
    if (stateHash !== undefined) divergence.onReport(from, stateHash, this.#membership);
    if (this.grantor.onResponse(from, message, now)) this.#onReadLeaseEnded();
  }

  /** Resumes whatever waited for a holder. */
  #onReadLeaseEnded(): void {
    this.#advanceCommit();
    this.#leaveJoint();
    this.#transfer.onReadLeaseEnded(this.#now);
  }

  /** Heartbeats carry the revocations of read leases, so the next one is sent now. */
  #hastenRevocations(): void {
    if (this.grantor.hasHolders) this.#openRound(this.#now);
  }

  #onReadIndex(peer: NodeId, requestId: number, now: MonotonicMs): void {
    const reader = { kind: 'peer', peer, requestId } as const;
    const ticket = this.reads.leaseTicket(now);
    if (ticket !== undefined || this.reads.isFull) this.reads.respond(reader, ticket?.readIndex);
    else this.#queueRead(reader, now);
  }

  /** The peer lost its state machine but kept its log (S-12). */
  #onSnapshotRequest(peer: NodeId): void {
    const progress = this.#peers.get(peer);
    if (progress === undefined || progress.state === 'snapshot' || progress.state === 'lost')
      return;
    progress.awaitSnapshot();
    this.#shared.snapshots.push(peer);
  }

  /** Returns undefined for an unknown or lost peer, whose responses are dropped. */
  #recordContact(from: NodeId, round: number, now: MonotonicMs): Progress | undefined {
    this.#now = now;
    const progress = this.#peers.get(from);
    if (progress === undefined || progress.state === 'lost') return undefined;
    progress.lastContact = now;
    const { quorumRound } = this.#rounds;
    this.#rounds.onEcho(from, round, this.#membership, this.#senderTimeoutMs);
    if (this.#rounds.quorumRound > quorumRound) this.#awaitQuorum();
    this.reads.confirm();
    return progress;
  }

  /**
   * True if `peer` lost entries that it acknowledged. It may also have forgotten votes, so it is not silently caught
   * up: it counts toward no quorum until an operator replaces it.
   */
  #detectLoss(peer: NodeId, { lastIndex, round }: MessageOf<'appendRejected'>): boolean {
    const progress = this.#peers.get(peer);
    if (progress === undefined || round > this.#rounds.current) return false;
    if (!progress.provesLoss(lastIndex, round)) return false;
    progress.onLost();
    this.#shared.lostPeers.add(peer);
    const { matchIndex } = progress;
    this.#shared.events.push({ kind: 'peerLostState', peer, matchIndex, lastIndex });
    return true;
  }

  #awaitQuorum(): void {
    this.#quorumDeadline = this.#now + this.#shared.config.electionTimeoutMs;
    this.#waitedUntil = this.#now;
  }

  /**
   * Followers cannot acknowledge heartbeats that a slow leader has not sent. A late tick still counts as a fifth of an
   * election timeout, so a starved leader that is cut off steps down (T-6).
   */
  #excuseLateTick(now: MonotonicMs): void {
    const gapMs = now - this.#waitedUntil;
    this.#quorumDeadline += Math.max(0, gapMs - this.#shared.config.electionTimeoutMs / 5);
    this.#waitedUntil = now;
  }

  #queueRead(reader: Reader, now: MonotonicMs): void {
    this.#openRound(now);
    this.reads.add(reader);
  }

  /** Schedules a heartbeat to every peer for this turn, in a round that no message has carried yet. */
  #openRound(now: MonotonicMs): void {
    this.#now = now;
    this.#rounds.open(now, this.#membership);
    this.#isHeartbeatDue = true;
    this.reads.confirm();
  }

  #sendHeartbeat(peer: NodeId, progress: Progress): void {
    const { persistence, divergence, peerClocks } = this.#shared;
    const { commitIndex } = persistence;
    const { stamp } = progress;
    send(this.#shared, peer, {
      kind: 'heartbeat',
      commitIndex: asLogIndex(Math.min(commitIndex, progress.matchIndex)),
      round: this.#rounds.current,
      // A ticket, not just a valid lease: before the term's first commit, our commit index may lag.
      leaseHeld: this.reads.leaseTicket(this.#now) !== undefined,
      echo: stamp === undefined ? undefined : { stamp, commitIndex },
      diverged: divergence.noticeFor(peer),
      clockSkewMs: peerClocks.skewOf(peer),
      readLease: this.grantor.orderFor(peer, this.#now),
      spools: this.#shared.spools.notices,
    });
  }

  #logPosition(): LogPosition {
    const { log, commitIndex } = this.#shared.persistence;
    const { isCommitNoticeDue } = this.#pacing;
    // A transfer target needs the whole log, and a new quorum may need a follower that the last commit did not.
    const maySpareWait =
      this.#pacing.maySpareWait &&
      this.transferTarget === undefined &&
      !this.reconfiguration.isUnderWay;
    return { lastIndex: log.last.index, commitIndex, isCommitNoticeDue, maySpareWait };
  }

  #appendEntries(proposals: readonly Pick<Entry, 'kind' | 'command'>[], stampedAt: WallMs): void {
    const { persistence, deps, peerClocks } = this.#shared;
    const { log, term } = persistence;
    const plausible = peerClocks.capStamp(stampedAt, this.#now);
    const stamp = plausible > log.lastStamp ? plausible : log.lastStamp;
    let { index } = log.last;
    const entries = proposals.map(({ kind, command }): Entry => {
      index = asLogIndex(index + 1);
      const fields = { index, term, kind, stampedAt: stamp, command };
      return { index, term, kind, stampedAt: stamp, command, crc: deps.checksum(fields) };
    });
    log.append(entries);
  }

  #advanceCommit(): void {
    const { nodeId, persistence, memberships } = this.#shared;
    const { log } = persistence;
    const quorumIndex = committedIndex({
      sets: this.#membership,
      matchOf: (voter) => (voter === nodeId ? log.durableIndex : this.#peers.matchOf(voter)),
      termAt: (at) => log.termAt(at),
      term: persistence.term,
    });
    if (quorumIndex === undefined) return;
    const index = this.grantor.limitCommit(quorumIndex);
    const before = persistence.commitIndex;
    if (!persistence.advanceCommit(index)) return;
    this.#pacing.onCommit(log.last.index, this.#now);
    for (const progress of this.#peers.all.values()) progress.onCommitted(index);
    this.grantor.onCommitted(index);
    if (before < this.#startIndex) this.reads.onFirstCommit();
    const membershipIndex = memberships.latest.index;
    if (before < membershipIndex && membershipIndex <= index) this.#syncPeers();
    this.#leaveJoint();
  }

  /** The membership takes effect on append (M-1). */
  #appendMembership(membership: Membership, stampedAt: WallMs): LogIndex {
    const { memberships, persistence, events } = this.#shared;
    this.#appendEntries([{ kind: 'config', command: encodeMembership(membership) }], stampedAt);
    const { index } = persistence.log.last;
    memberships.append({ index, membership });
    events.push({ kind: 'membershipChanged', index, membership });
    this.#quorumSince = this.#now;
    this.#awaitQuorum();
    this.#rounds.recompute(membership);
    this.#syncPeers();
    this.#hastenRevocations();
    // The new quorum may be smaller (K-3).
    this.#advanceCommit();
    return index;
  }

  /** Level-triggered on every commit and heartbeat, so any leader finishes a change that another began (M-4). */
  #leaveJoint(): void {
    // The read leases rest on the promises of the old voters, which count for as long as it is joint (G-3).
    if (this.grantor.hasHolders) return;
    const exit = this.reconfiguration.findExit();
    if (exit !== undefined) this.#appendMembership(exit, this.#shared.persistence.log.lastStamp);
  }

  #promoteLearner(): void {
    if (this.transferTarget !== undefined) return;
    const next = this.reconfiguration.findPromotion(this.#now);
    if (next !== undefined) this.#appendMembership(next, this.#shared.persistence.log.lastStamp);
  }

  /** Starts replicating to new members, and stops for those whose removal is committed. */
  #syncPeers(): void {
    const { memberships, persistence, divergence, peerDisks } = this.#shared;
    const { commitIndex, log } = persistence;
    const nextIndex = asLogIndex(log.last.index + 1);
    const recipients = memberships.recipients(commitIndex);
    this.#peers.follow(recipients, { nextIndex, commitIndex });
    divergence.keepOnly(recipients);
    peerDisks.keepOnly(recipients);
    this.reconfiguration.syncLearners(this.#now);
  }
}
