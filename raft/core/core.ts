/**
 * The Raft state machine of one node, like etcd's RawNode: messages, proposals, time and storage completions go in,
 * a `Ready` comes out. It does no I/O and reads no clock, and its randomness is injected (C-1), so equal calls give
 * equal output (C-2). This class routes each input to `Election` or to the current role. An invalid message from a
 * peer is dropped; a broken invariant throws.
 */
import { asMonotonicMs } from '../../base/brand.ts';
import type { LogIndex, MonotonicMs, NodeId, Term, WallMs } from '../../base/brand.ts';
import { assertNever, invariant } from '../../base/invariant.ts';
import { boot } from './boot.ts';
import type { BootState, CoreOptions } from './boot.ts';
import { Election } from './election/election.ts';
import type { LogReader } from './log-reader.ts';
import type { IndexedMembership } from './membership/membership.ts';
import type { MembershipRequest } from './membership/reconfiguration.ts';
import type { Envelope, SpoolNotice } from './message.ts';
import { ReadyBuilder } from './ready-builder.ts';
import type { ReadTicket, Ready } from './ready.ts';
import type { HashReport, Role } from '../../base/node-state.ts';
import { refusalOf } from './replication/proposals.ts';
import type { Proposal } from './replication/proposals.ts';
import { needsSnapshot, restore } from './replication/restore.ts';
import type { InstalledSnapshot } from './replication/restore.ts';
import type {
  ProposeMembershipResult,
  ProposeResult,
  RequestReadResult,
  SnapshotVerdict,
  TransferResult,
} from './results.ts';
import { applyBacklog, send } from './shared.ts';
import type { CoreDeps, Shared } from './shared.ts';
import { statusOf } from './status.ts';
import type { CoreStatus } from './status.ts';
import type { Entry, EntryId, HardState } from './types.ts';

/**
 * Bytes of applied entries kept in memory although no peer needs them. Small, so that they die in V8's young
 * generation: survivors of two scavenges are copied twice and stay until a full collection.
 */
const appliedCacheBytesMax = 128 * 1024;

/** No real cluster reaches a higher term, and accepting one could exhaust the safe integers. */
const termMax = 2 ** 48;

export class RaftCore {
  readonly #shared: Shared;
  readonly #storedLog: LogReader;
  readonly #election: Election;
  readonly #ready: ReadyBuilder;
  #lastInputAt: MonotonicMs;

  /** Throws `InvariantError` if the config or the stored state is inconsistent. */
  constructor(options: CoreOptions, stored: BootState, deps: CoreDeps, now: MonotonicMs) {
    this.#shared = boot(options, stored, deps);
    this.#storedLog = stored.log;
    this.#lastInputAt = now;
    this.#ready = new ReadyBuilder(this.#shared, now);
    this.#election = new Election(this.#shared, stored.promisedMs ?? 0, now);
  }

  get role(): Role {
    return this.#election.role.kind;
  }

  get term(): Term {
    return this.#shared.persistence.term;
  }

  get commitIndex(): LogIndex {
    return this.#shared.persistence.commitIndex;
  }

  get leader(): NodeId | undefined {
    return this.#election.leader;
  }

  get transferTarget(): NodeId | undefined {
    const { role } = this.#election;
    return role.kind === 'leader' ? role.transferTarget : undefined;
  }

  /** See `DiskSpeed`. */
  get syncMs(): number {
    return this.#shared.disk.syncs.median;
  }

  /** Voters whose low disk space makes this leader reject client writes; otherwise empty. */
  get fullDisks(): readonly NodeId[] {
    return this.role === 'leader' ? this.#shared.peerDisks.full : [];
  }

  /** This node's state diverged from the quorum's, so it neither leads nor serves reads (H-2). */
  get isDiverged(): boolean {
    return this.#shared.divergence.isDiverged;
  }

  /** The state machine is behind the start of the log and needs a snapshot (S-12). */
  get lacksState(): boolean {
    return this.#shared.apply.isBlocked;
  }

  /** False after a start, until this node leads or a leader has named the spools. */
  get knowsSpools(): boolean {
    return this.role === 'leader' || this.#shared.spools.areKnown;
  }

  /** The members' spools, for which the log must keep entries (S-3). */
  get spools(): readonly SpoolNotice[] {
    const { role } = this.#election;
    return (role.kind === 'leader' ? role.spools : this.#shared.spools.notices) ?? [];
  }

  /** The leader says that entries reach this node's spool too slowly (S-32). */
  get isSpoolBehind(): boolean {
    const own = this.spools.find(({ peer }) => peer === this.#shared.nodeId);
    return this.leader !== undefined && own?.isBehind === true;
  }

  /** Handles a peer's message, which may be delayed, duplicated or invalid. */
  step(envelope: Envelope, now: MonotonicMs): void {
    this.#noteInput(now);
    const { from, to, term, message } = envelope;
    if (to !== this.#shared.nodeId || from === to || term > termMax) return;
    const election = this.#election;
    switch (message.kind) {
      case 'preVote':
        election.onPreVote(envelope, message, now);
        return;
      case 'preVoteResponse':
        election.onPreVoteResponse(envelope, message, now);
        return;
      case 'requestVote':
        election.onRequestVote(envelope, message, now);
        return;
      case 'append':
        election.acceptLeader(envelope, now)?.onAppend(message);
        return;
      case 'heartbeat':
        election.acceptLeader(envelope, now)?.onHeartbeat(message, now);
        return;
      case 'voteResponse':
      case 'appendAccepted':
      case 'appendRejected':
      case 'heartbeatResponse':
      case 'snapshotRequest':
      case 'readIndexRequest':
      case 'readIndexResponse':
        if (term > this.term) election.enterTerm(term, 'a peer has a higher term', now);
        if (term === this.term) this.#stepRole(envelope, now);
        election.stepDownIfRemoved(now);
        election.stepDownIfDiverged(now);
        return;
      case 'timeoutNow':
        if (term === this.term) election.onTimeoutNow(message, now);
        return;
      case 'spool':
        // The driver stores these entries.
        return;
      default:
        assertNever(message);
    }
  }

  /** Fires the timers that are due. Needed at `nextDeadline()`, harmless at any other time. */
  tick(now: MonotonicMs): void {
    this.#noteInput(now);
    this.#ready.tick(now);
    this.#election.tick(now);
  }

  nextDeadline(): MonotonicMs {
    const { role } = this.#election;
    const commitWriteAt = this.#ready.nextDeadline;
    if (role.kind === 'leader') return asMonotonicMs(Math.min(role.nextDeadline, commitWriteAt));
    // A node that slept until its election deadline could not distinguish a silent leader from its own pause (T-6).
    const wakeAt = this.#lastInputAt + this.#shared.config.pauseSuspectMs / 2;
    const readsAt = role.kind === 'follower' ? role.nextDeadline : Infinity;
    return asMonotonicMs(Math.min(this.#election.deadline, wakeAt, commitWriteAt, readsAt));
  }

  hasReady(): boolean {
    return this.#ready.has(this.#election.role);
  }

  /** Returns all pending work, once. The core never mutates the result (C-3). */
  takeReady(): Ready {
    return this.#ready.take(this.#election.role, this.#lastInputAt);
  }

  status(now: MonotonicMs): CoreStatus {
    return statusOf(this.#shared, this.#election.role, now);
  }

  /** Appends commands if this node is the leader. The caller must not mutate their bytes afterwards. */
  propose(proposals: readonly Proposal[], stampedAt: WallMs, now: MonotonicMs): ProposeResult {
    this.#noteInput(now);
    const { role } = this.#election;
    if (role.kind !== 'leader') {
      const { leader } = this;
      return { kind: 'refused', reason: 'notLeader', ...(leader === undefined ? {} : { leader }) };
    }
    if (role.transferTarget !== undefined) return { kind: 'refused', reason: 'transferring' };
    if (role.isLeaving) return { kind: 'refused', reason: 'transferring' };
    const reason = refusalOf(proposals, this.#shared);
    if (reason !== undefined) return { kind: 'refused', reason };
    const firstIndex = role.append(proposals, stampedAt, now);
    return { kind: 'accepted', firstIndex, term: this.term };
  }

  proposeMembership(
    request: MembershipRequest,
    stampedAt: WallMs,
    now: MonotonicMs,
  ): ProposeMembershipResult {
    this.#noteInput(now);
    const { role } = this.#election;
    if (role.kind !== 'leader') return { kind: 'refused', reason: 'notLeader' };
    return role.changeMembership(request, stampedAt, now);
  }

  /** Starts a leadership transfer to `target`, by default the most up-to-date voter. */
  transferLeadership(target: NodeId | undefined, now: MonotonicMs): TransferResult {
    this.#noteInput(now);
    const { role } = this.#election;
    if (role.kind !== 'leader') return { kind: 'refused', reason: 'notLeader' };
    return role.transferTo(target, now);
  }

  /** Requests a ticket for a linearizable read: from the lease, or else through ReadIndex. */
  requestRead(now: MonotonicMs): RequestReadResult {
    this.#noteInput(now);
    if (this.isDiverged) return { kind: 'noLeader' };
    const { role } = this.#election;
    if (role.kind === 'leader' || role.kind === 'follower') return role.requestRead(now);
    return { kind: 'noLeader' };
  }

  /** Returns a ticket if this node holds the lease now. Has no side effects. */
  leaseTicket(now: MonotonicMs): ReadTicket | undefined {
    const { role } = this.#election;
    return role.kind === 'leader' ? role.reads.leaseTicket(now) : undefined;
  }

  /** Returns a ticket for the end of the log if this node can serve under a read lease now. Has no side effects. */
  holderTicket(now: MonotonicMs): ReadTicket | undefined {
    const { role } = this.#election;
    return role.kind === 'follower' ? role.holder.ticket(now) : undefined;
  }

  entriesInMemory(after: LogIndex, upTo: LogIndex): readonly Entry[] | undefined {
    return this.#shared.persistence.log.inMemory(after, upTo);
  }

  /** Gives up any read lease with the next heartbeat response, and asks for none again. */
  releaseReadLease(): void {
    this.#shared.shutdown.hasBegun = true;
  }

  /** The leader may be counting a read lease for this node. */
  mayDelayCommits(now: MonotonicMs): boolean {
    const { role } = this.#election;
    return role.kind === 'follower' && role.holder.mayDelayCommits(now);
  }

  /** The final check of a lease read (Q-6, G-8). The caller samples `now` after it has read the value. */
  leaseHolds(ticket: ReadTicket, now: MonotonicMs): boolean {
    if (ticket.kind === 'readIndex') return true;
    const { role } = this.#election;
    if (ticket.kind === 'readLease') {
      return role.kind === 'follower' && role.holder.holds(ticket.leaseId, now);
    }
    return role.kind === 'leader' && ticket.term === this.term && role.reads.isLeaseValid(now);
  }

  /**
   * Returns a staleness bound in ms, if one is known: the applied state has every write acknowledged longer ago than
   * that. The caller samples `now` after it has read the state.
   */
  ageMs(now: MonotonicMs): number | undefined {
    if (this.isDiverged) return undefined;
    const ticket = this.leaseTicket(now);
    if (ticket !== undefined && ticket.readIndex <= this.#shared.apply.lastApplied) return 0;
    return this.#shared.freshness.ageMs(now);
  }

  /** Records the wall clock. The driver calls this first in every turn (N-2). */
  onWallClock(wall: WallMs, now: MonotonicMs): void {
    this.#shared.clock.onWallClock(wall, now);
  }

  /** The monotonic clock may have stopped: voids any lease until a new round renews it (T-4). */
  suspectPause(now: MonotonicMs): void {
    this.#noteInput(now);
    this.#shared.freshness.forget();
    const { role } = this.#election;
    if (role.kind === 'leader') role.voidLease(now);
    if (role.kind === 'follower') role.holder.drop();
  }

  /** Records whether this node's free disk space is below the reserve. */
  onDiskSpace(isLow: boolean): void {
    this.#shared.disk.isLow = isLow;
  }

  /** Write `seq` and all earlier writes are durable (P-4). */
  onDurable(seq: number, now: MonotonicMs): void {
    this.#noteInput(now);
    this.#shared.disk.stalledMs = 0;
    this.#shared.persistence.onDurable(seq);
    this.#shared.outbox.onDurable(seq);
    this.#election.onDurable(seq, now);
    // A follower that is behind reads its backlog from disk again (K-12). A leader counts the entries in memory (K-5).
    if (this.role !== 'leader' && (this.lacksState || applyBacklog(this.#shared) >= 1)) {
      const { persistence, config } = this.#shared;
      persistence.log.evict({ upTo: this.commitIndex, bytesMax: config.windowBytesMax });
    }
  }

  /** A write, to the log or another file, has been in progress for `ageMs`. */
  onStorageStall(ageMs: number, now: MonotonicMs): void {
    this.#noteInput(now);
    this.#shared.disk.stalledMs = ageMs;
    if (ageMs >= this.#shared.config.stallStepDownMs) this.#election.onStorageStall(now);
  }

  /** A synced write has completed, so the disk is not stalled. */
  onStorageProgress(tookMs = 0): void {
    this.#shared.disk.stalledMs = 0;
    this.#shared.disk.syncs.add(tookMs);
  }

  onApplied(index: LogIndex, now: MonotonicMs): void {
    this.#noteInput(now);
    const { apply, persistence, config, freshness } = this.#shared;
    apply.onApplied(index);
    freshness.onApplied(index);
    persistence.log.evict({ upTo: index, bytesMax: config.windowBytesMax });
    const { role } = this.#election;
    const upTo = role.kind === 'leader' ? role.matchedByAll(index) : index;
    persistence.log.evict({ upTo, bytesMax: appliedCacheBytesMax });
  }

  /** Records this node's state hash at a multiple of `hashInterval` (H-2). */
  onStateHash(report: HashReport, now: MonotonicMs): void {
    this.#noteInput(now);
    const { nodeId, divergence, memberships } = this.#shared;
    if (this.role === 'leader') divergence.onReport(nodeId, report, memberships.latest.membership);
    else divergence.onOwnHash(report);
    this.#election.stepDownIfDiverged(now);
  }

  /** The transport lost its stream to `peer`, and with it any messages in flight. */
  onUnreachable(peer: NodeId, now: MonotonicMs): void {
    this.#noteInput(now);
    const { role } = this.#election;
    if (role.kind === 'leader') role.onUnreachable(peer);
  }

  /** Returns the membership in force at `index`, for a snapshot or compaction at that index (M-10). */
  membershipAt(index: LogIndex): IndexedMembership {
    return this.#shared.memberships.inForceAt(index);
  }

  /** The stored log now starts after `index`. */
  onCompacted(index: LogIndex): void {
    this.#shared.memberships.compact(index);
  }

  /** A snapshot requested in `Ready.snapshots` brought `peer` to `index`, or failed (undefined). */
  onSnapshotSent(
    peer: NodeId,
    index: LogIndex | undefined,
    now: MonotonicMs,
    hasAdvanced = false,
  ): void {
    this.#noteInput(now);
    const { role } = this.#election;
    if (role.kind === 'leader') role.onSnapshotSent(peer, index, hasAdvanced);
  }

  /** Handles a leader's snapshot offer, which counts as leader contact. */
  onSnapshotOffer(
    offer: { readonly from: NodeId; readonly term: Term; readonly last: EntryId },
    now: MonotonicMs,
  ): SnapshotVerdict {
    this.#noteInput(now);
    const { from, term, last } = offer;
    const isInvalid = from === this.#shared.nodeId || term > termMax || last.term > term;
    if (isInvalid || this.#election.acceptLeader(offer, now) === undefined) return 'stale';
    return this.needsSnapshot(last) ? 'wanted' : 'held';
  }

  /** May advance the commit index instead; see `needsSnapshot` in restore.ts. */
  needsSnapshot(last: EntryId): boolean {
    return needsSnapshot(this.#shared, last);
  }

  /** True if the log holds `last`, so that the snapshot replaces only the state machine (S-8, S-12). */
  keepsLog(last: EntryId): boolean {
    return this.#shared.persistence.log.holds(last);
  }

  /** Returns the hard state for a log that restarts after `last`. Term and vote are preserved. */
  hardStateAfter(last: EntryId): HardState {
    return { ...this.#shared.persistence.hardState, commitIndex: last.index };
  }

  /** The driver installed a snapshot. It must have made every `Ready` durable first, and taken none since. */
  onSnapshotInstalled(snapshot: InstalledSnapshot, now: MonotonicMs): void {
    this.#noteInput(now);
    invariant(this.role !== 'leader', 'a leader has every committed entry');
    restore(this.#shared, snapshot, this.#storedLog);
    if (snapshot.isLogKept) return;
    const election = this.#election;
    // A running campaign claimed the log that was just replaced.
    if (this.role !== 'follower') election.follow(undefined, 'a snapshot was installed', now);
    if (election.role.kind === 'follower') election.role.onSnapshotInstalled(snapshot.last.index);
    this.#shared.events.push({ kind: 'membershipChanged', ...snapshot.membership });
  }

  /**
   * Appends entries that were committed in `term` or earlier. Returns false unless this node is a follower in that term
   * or a later one: the leader of an earlier term may lack the entries (S-31).
   */
  appendCommitted(entries: readonly Entry[], term: Term): boolean {
    const { role } = this.#election;
    if (role.kind !== 'follower' || term > this.term) return false;
    role.appendCommitted(entries);
    return true;
  }

  /** Detects a process pause from the gap between inputs (T-6). */
  #noteInput(now: MonotonicMs): void {
    const gapMs = now - this.#lastInputAt;
    if (gapMs > 0) this.#lastInputAt = now;
    if (gapMs > this.#shared.config.pauseSuspectMs) this.#election.onPause(now);
  }

  /** Passes a message of the current term to the role that it is meant for; other roles drop it. */
  #stepRole(envelope: Envelope, now: MonotonicMs): void {
    const { from, message } = envelope;
    const { role } = this.#election;
    if (role.kind === 'leader') {
      role.step(envelope, now);
    } else if (message.kind === 'voteResponse') {
      this.#election.onVoteResponse(from, message, now);
    } else if (message.kind === 'readIndexRequest') {
      const { requestId } = message;
      send(this.#shared, from, { kind: 'readIndexResponse', requestId, index: undefined });
    } else if (message.kind === 'readIndexResponse') {
      if (role.kind === 'follower' && role.leader === from) role.onReadIndexResponse(message, now);
    }
  }
}
