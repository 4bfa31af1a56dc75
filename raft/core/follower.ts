/**
 * The follower role. It acknowledges all appends of a turn in one message, withheld until they are durable (P-3).
 *
 * With a full backlog it acknowledges only what apply has taken. The leader's window then stops the appends, so a slow
 * follower's log stays short, and no entry is sent twice (K-12).
 */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex, MonotonicMs, NodeId } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import { decodeMembership, MembershipDecodeError } from './membership/membership.ts';
import type { IndexedMembership } from './membership/membership.ts';
import type { MessageOf } from './message.ts';
import { ReadLeaseHolder } from './reads/holder.ts';
import { ForwardedReads, readTimeoutsMax } from './reads/reads.ts';
import type { RequestReadResult } from './results.ts';
import { applyBacklog, send } from './shared.ts';
import type { Shared } from './shared.ts';
import type { Entry } from './types.ts';

type Append = MessageOf<'append'>;

export class Follower {
  readonly kind = 'follower';
  readonly holder: ReadLeaseHolder;
  readonly #shared: Shared;
  readonly #reads: ForwardedReads;
  /** The leader of this term, once known. */
  readonly leader: NodeId | undefined;
  /** The highest round seen in this term (see `Rounds`). */
  #round = 0;
  /** The index up to which the unacknowledged appends prove that our log matches the leader's. */
  #matchIndex: LogIndex | undefined;
  /** Where those appends begin. A lower acknowledgement would have a probing leader send earlier entries again. */
  #unacknowledgedAfter = 0;
  /** How long a forwarded read may take. It follows the leader's response time, from one election timeout up. */
  #readWaitMs: number;

  constructor(shared: Shared, leader: NodeId | undefined) {
    this.#shared = shared;
    this.leader = leader;
    this.#readWaitMs = shared.config.electionTimeoutMs;
    this.holder = new ReadLeaseHolder(shared);
    this.#reads = new ForwardedReads(shared.config.pendingReadsMax);
  }

  /** Handles an append from the current leader (L-2). */
  onAppend(message: Append): void {
    const added = findNewEntries(this.#shared, message);
    if (added === undefined) return;
    this.#round = Math.max(this.#round, message.round);
    const { persistence } = this.#shared;
    const { prev, entries } = message;
    // Committed entries always match the leader's, so a `prev` below the commit index is not compared (L-2.2).
    if (prev.index >= persistence.commitIndex && !persistence.log.holds(prev)) {
      this.#reject(message);
      return;
    }
    this.#append(added);
    const matchIndex = asLogIndex(prev.index + entries.length);
    persistence.advanceCommit(asLogIndex(Math.min(message.commitIndex, matchIndex)));
    if (this.#matchIndex === undefined) this.#unacknowledgedAfter = prev.index;
    this.#matchIndex = asLogIndex(Math.max(this.#matchIndex ?? 0, matchIndex));
  }

  /** Appends committed entries that follow or overlap the committed part of the log (S-31). */
  appendCommitted(committed: readonly Entry[]): void {
    const { log, commitIndex: index } = this.#shared.persistence;
    const term = log.termAt(index);
    invariant(term !== undefined, 'the log reaches back to the commit index');
    const entries = committed.filter((entry) => entry.index > index);
    const commitIndex = entries.at(-1)?.index ?? index;
    this.onAppend({ kind: 'append', prev: { index, term }, entries, commitIndex, round: 0 });
  }

  onHeartbeat(message: MessageOf<'heartbeat'>, now: MonotonicMs): void {
    this.#round = Math.max(this.#round, message.round);
    const { persistence } = this.#shared;
    // The leader clamps this to our match index (P-11), so a value beyond our log is ignored.
    if (message.commitIndex <= persistence.log.last.index) {
      persistence.advanceCommit(message.commitIndex);
    }
    const { divergence, freshness, clock, nextId } = this.#shared;
    if (message.diverged !== undefined) divergence.onNotice(message.diverged);
    this.#shared.spools.notices = message.spools;
    this.#shared.spools.areKnown = true;
    const stateHash = divergence.report;
    if (message.clockSkewMs === undefined) clock.onUnknown();
    else clock.onMeasured(message.clockSkewMs, now);
    if (message.leaseHeld && message.echo !== undefined) freshness.onEcho(message.echo);
    if (this.leader === undefined) return;
    if (this.#shared.apply.isBlocked) send(this.#shared, this.leader, { kind: 'snapshotRequest' });
    const stamp = nextId();
    freshness.onResponse(stamp, now);
    const wall = clock.wallAt(now);
    send(this.#shared, this.leader, {
      kind: 'heartbeatResponse',
      round: this.#round,
      stamp,
      appliedIndex: this.#shared.apply.lastApplied,
      stateHash,
      wall,
      isDiskLow: this.#shared.disk.isLow || undefined,
      disk: this.#shared.disk.speed,
      wantsReadLease: this.holder.onHeartbeat(message, stamp, now) || undefined,
      spool: this.#shared.deps.spoolReport?.(),
    });
  }

  /** A snapshot replaced the log, which now durably matches the leader's up to `index`. */
  onSnapshotInstalled(index: LogIndex): void {
    this.#matchIndex = index;
  }

  /** Asks the leader for a read index, unless a read lease shows that the whole log is committed. */
  requestRead(now: MonotonicMs): RequestReadResult {
    const ticket = this.holder.ticket(now);
    // Waiting for an uncommitted entry would take at least as long as asking.
    if (ticket !== undefined && ticket.readIndex <= this.#shared.persistence.commitIndex) {
      return { kind: 'ticket', ticket };
    }
    if (this.leader === undefined) return { kind: 'noLeader' };
    if (this.#reads.isFull) return { kind: 'overloaded' };
    const readId = this.#shared.nextId();
    this.#reads.add(readId, now);
    send(this.#shared, this.leader, { kind: 'readIndexRequest', requestId: readId });
    return { kind: 'pending', readId };
  }

  onReadIndexResponse(
    { requestId, index }: MessageOf<'readIndexResponse'>,
    now: MonotonicMs,
  ): void {
    const { oldestSentAt = now } = this.#reads;
    if (!this.#reads.take(requestId)) return;
    this.#setReadWait(2 * (now - oldestSentAt));
    const { reads, persistence } = this.#shared;
    const ticket =
      index === undefined
        ? undefined
        : ({ kind: 'readIndex', term: persistence.term, readIndex: index } as const);
    reads.push({ readId: requestId, ticket });
  }

  /** When the read lease ends, or the oldest forwarded read times out: even a live leader may have lost it. */
  get nextDeadline(): number {
    const timeoutAt = (this.#reads.oldestSentAt ?? Infinity) + this.#readWaitMs;
    return Math.min(timeoutAt, this.holder.nextDeadline);
  }

  /** Fails reads to which the leader has not responded in time. */
  onTick(now: MonotonicMs): void {
    this.holder.onTick(now);
    const overdue = this.#reads.takeOlderThan(now - this.#readWaitMs);
    for (const readId of overdue) this.#shared.reads.push({ readId, ticket: undefined });
    if (overdue.length > 0) this.#setReadWait(2 * this.#readWaitMs);
  }

  /** Fails the forwarded reads. */
  leave(): void {
    for (const readId of this.#reads.takeAll()) {
      this.#shared.reads.push({ readId, ticket: undefined });
    }
  }

  /** The acknowledgement waits until a leader is known. */
  get hasOutgoing(): boolean {
    return this.#acknowledgeable !== undefined && this.leader !== undefined;
  }

  buildMessages(): void {
    const matchIndex = this.#acknowledgeable;
    if (matchIndex === undefined || this.#matchIndex === undefined) return;
    if (this.leader === undefined) return;
    const { nodeId, outbox, persistence } = this.#shared;
    outbox.sendWhenDurable(persistence.barrierOf(this.#matchIndex), {
      from: nodeId,
      to: this.leader,
      term: persistence.term,
      message: { kind: 'appendAccepted', matchIndex, round: this.#round },
      timeoutMs: this.#shared.config.electionTimeoutMs,
    });
    this.#unacknowledgedAfter = matchIndex;
    if (matchIndex === this.#matchIndex) this.#matchIndex = undefined;
  }

  /** Only committed entries make a backlog, so the backlog shrinks without any further commit. */
  get #acknowledgeable(): LogIndex | undefined {
    const matchIndex = this.#matchIndex;
    if (matchIndex === undefined || applyBacklog(this.#shared) < 1) return matchIndex;
    const { handedOut } = this.#shared.apply;
    if (handedOut >= matchIndex) return matchIndex;
    return handedOut > this.#unacknowledgedAfter ? handedOut : undefined;
  }

  #setReadWait(ms: number): void {
    const { electionTimeoutMs } = this.#shared.config;
    const msMax = readTimeoutsMax * electionTimeoutMs;
    this.#readWaitMs = Math.min(Math.max(Math.ceil(ms), electionTimeoutMs), msMax);
  }

  /** Truncates any conflicting suffix, then appends (L-2.4). */
  #append({ entries, memberships }: NewEntries): void {
    const { persistence, memberships: history, events } = this.#shared;
    const { log } = persistence;
    const from = entries[0]?.index;
    if (from === undefined) return;
    if (from <= log.last.index) {
      log.truncate(from);
      events.push({ kind: 'logTruncated', from });
      if (history.truncate(from)) events.push({ kind: 'membershipChanged', ...history.latest });
    }
    log.append(entries);
    for (const next of memberships) {
      history.append(next);
      events.push({ kind: 'membershipChanged', ...next });
    }
  }

  /** A rejection claims nothing durable, so it is sent at once. */
  #reject({ prev }: Append): void {
    if (this.leader === undefined) return;
    const { persistence } = this.#shared;
    const { log } = persistence;
    send(this.#shared, this.leader, {
      kind: 'appendRejected',
      rejectedIndex: prev.index,
      hint: log.conflictHint(prev, persistence.commitIndex),
      lastIndex: log.last.index,
      round: this.#round,
      spool: this.#shared.deps.spoolReport?.(),
    });
  }
}

/** An append's entries from the first that our log lacks, and the memberships among them. */
type NewEntries = {
  readonly entries: readonly Entry[];
  readonly memberships: readonly IndexedMembership[];
};

/**
 * Returns undefined if the append is malformed, contradicts a committed entry, or has a new entry with a bad checksum
 * (L-1). The caller then drops it.
 */
function findNewEntries(shared: Shared, { prev, entries }: Append): NewEntries | undefined {
  const { persistence, deps } = shared;
  const { log, commitIndex, term } = persistence;
  let last = prev;
  let newFrom: number | undefined;
  for (const [position, entry] of entries.entries()) {
    if (entry.index !== last.index + 1 || entry.term < last.term) return undefined;
    last = entry;
    // Compacted entries were committed, so they match the leader's (L-2.2).
    if (entry.index <= log.base.index) continue;
    if (newFrom === undefined && !log.holds(entry)) {
      if (entry.index <= commitIndex) {
        if (deps.checksum(entry) === entry.crc) reportContradiction(shared, entry);
        return undefined;
      }
      newFrom = position;
    }
    if (newFrom !== undefined && deps.checksum(entry) !== entry.crc) return undefined;
  }
  if (last.term > term) return undefined;
  const added = newFrom === undefined ? [] : entries.slice(newFrom);
  const memberships = decodeMemberships(added);
  return memberships === undefined ? undefined : { entries: added, memberships };
}

/** Committed entries never change, so one of the two logs is corrupt and this node must stop (L-2.5). */
function reportContradiction({ persistence, events }: Shared, { index, term }: Entry): void {
  const ownTerm = persistence.log.termAt(index);
  if (ownTerm === undefined) return;
  events.push({
    kind: 'contradicted',
    committed: { index, term: ownTerm },
    sent: { index, term },
  });
}

function decodeMemberships(entries: readonly Entry[]): readonly IndexedMembership[] | undefined {
  try {
    return entries
      .filter(({ kind }) => kind === 'config')
      .map(({ index, command }) => ({ index, membership: decodeMembership(command) }));
  } catch (error) {
    if (error instanceof MembershipDecodeError) return undefined;
    throw error;
  }
}
