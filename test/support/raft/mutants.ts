/**
 * Mutants of the core, each breaking one rule. A mutant replaces a text that occurs exactly once in one source file,
 * and the mutated copy runs like the real core. The random walk must catch `walkMutants`; `scriptMutants` need a
 * precise order of events, so a script must catch them.
 */
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RaftCore } from '../../../raft/core/core.ts';

export type Mutant = {
  /** The rule that is broken, and how. */
  readonly rule: string;
  /** Relative to raft/core. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
};

/** The walk must fail with `caughtBy` within seeds 1 to `seedsMax`. */
export type WalkMutant = Mutant & {
  readonly seedsMax: number;
  readonly caughtBy: RegExp;
  readonly hasReadLeases?: true;
};

/** `script` must fail or change its transcript. */
export type ScriptMutant = Mutant & { readonly script: string };

export const walkMutants: readonly WalkMutant[] = [
  {
    rule: 'P-1: a vote is sent before it is durable',
    file: 'election/election.ts',
    find: `outbox.sendWhenDurable(persistence.barrier(), {`,
    replace: `outbox.sendWhenDurable(undefined, {`,
    seedsMax: 100,
    caughtBy: /I-11/,
  },
  {
    rule: 'P-2: a vote request is sent before term, vote and log are durable',
    file: 'election/candidate.ts',
    find: `outbox.sendWhenDurable(this.#selfVoteSeq, {`,
    replace: `outbox.sendWhenDurable(undefined, {`,
    seedsMax: 100,
    caughtBy: /I-11/,
  },
  {
    rule: 'P-3: an acknowledgement is sent before the entry is durable',
    file: 'follower.ts',
    find: `persistence.barrierOf(this.#matchIndex)`,
    replace: `undefined`,
    seedsMax: 100,
    caughtBy: /I-11/,
  },
  {
    rule: 'P-3: a repeated append is acknowledged while the first write is under way',
    file: 'persistence.ts',
    find: `const seq = Math.max(this.log.seqOf(index) ?? 0, this.#voteSeq);`,
    replace: `const seq = this.#voteSeq;`,
    seedsMax: 100,
    caughtBy: /I-11/,
  },
  {
    rule: 'P-5: the leader counts its own copy before it is durable',
    file: 'leader.ts',
    find: `? log.durableIndex : this.#peers`,
    replace: `? log.last.index : this.#peers`,
    seedsMax: 100,
    caughtBy: /I-6/,
  },
  {
    rule: 'L-2.4: an append truncates although nothing conflicts',
    file: 'follower.ts',
    find: `if (newFrom === undefined && !log.holds(entry)) {`,
    replace: `if (newFrom === undefined && (!log.holds(entry) || entry.index > commitIndex)) {`,
    seedsMax: 200,
    caughtBy: /I-11|I-6/,
  },
  {
    rule: 'E-6: logs are compared by length only',
    file: 'election/vote.ts',
    find: `if (candidate.term !== own.term) return candidate.term > own.term;`,
    replace: ``,
    seedsMax: 400,
    caughtBy: /I-4/,
  },
  {
    rule: 'E-7: a second vote is given in a term',
    file: 'election/vote.ts',
    find: `const isFree = voter.votedFor === undefined || voter.votedFor === request.candidate;`,
    replace: `const isFree = true;`,
    seedsMax: 400,
    caughtBy: /E-7/,
  },
  {
    rule: 'E-10: a promise does not keep a node from voting',
    file: 'election/election.ts',
    find: `isPromised: this.#role.kind === 'leader' || now < this.#promiseUntil,`,
    replace: `isPromised: this.#role.kind === 'leader',`,
    seedsMax: 100,
    caughtBy: /I-17/,
  },
  {
    rule: 'E-11: the promise is checked only when the term is higher',
    file: 'election/vote.ts',
    find: `return mayVote && isFree && isUpToDate(request.last, voter.last);`,
    replace: `return isFree && isUpToDate(request.last, voter.last);`,
    seedsMax: 400,
    caughtBy: /I-17/,
  },
  {
    rule: 'E-12: a restarted node votes at once',
    file: 'election/election.ts',
    find: `this.#promiseUntil = isAlone ? now : now + Math.max(config.electionTimeoutMs, promisedMs);`,
    replace: `this.#promiseUntil = now;`,
    seedsMax: 100,
    caughtBy: /I-17/,
  },
  {
    rule: 'I-12: the lease outlasts the promises',
    file: 'reads/lease.ts',
    find: `now < quorumSentAt + leaseMs;`,
    replace: `now < quorumSentAt + 1.5 * leaseMs;`,
    seedsMax: 400,
    caughtBy: /I-1[234]/,
  },
  {
    rule: 'Q-1: a leader serves reads before its first commit',
    file: 'reads/leader-reads.ts',
    find: `if (commitIndex < this.#deps.startIndex || !this.isLeaseValid(now)) return undefined;`,
    replace: `if (!this.isLeaseValid(now)) return undefined;`,
    seedsMax: 400,
    caughtBy: /I-14/,
  },
  {
    rule: 'R-4: a full window is never revived',
    file: 'replication/progress.ts',
    find: `else if (this.#matchIndex < lastIndex) this.#isNudgeDue = true;`,
    replace: ``,
    seedsMax: 40,
    caughtBy: /not within/,
  },
  {
    rule: 'staleness: an echo counts although the leader held no lease',
    file: 'follower.ts',
    find: `message.leaseHeld && message.echo !== undefined`,
    replace: `message.echo !== undefined`,
    seedsMax: 400,
    caughtBy: /staleness bound/,
  },
  {
    rule: 'staleness: an echo is dated by the latest response instead of its own',
    file: 'reads/freshness.ts',
    find: `const freshAsOf = this.#sentAt.get(stamp);`,
    replace: `const freshAsOf = [...this.#sentAt.values()].at(-1);`,
    seedsMax: 400,
    caughtBy: /staleness bound/,
  },
  {
    rule: 'staleness: the echo carries the clamped commit index',
    file: 'leader.ts',
    find: `{ stamp, commitIndex },`,
    replace: `{ stamp, commitIndex: asLogIndex(Math.min(commitIndex, progress.matchIndex)) },`,
    seedsMax: 400,
    caughtBy: /staleness bound/,
  },
  {
    rule: 'staleness: unapplied entries count',
    file: 'reads/freshness.ts',
    find: `if (point === undefined || point.index > this.#lastApplied) return undefined;`,
    replace: `if (point === undefined) return undefined;`,
    seedsMax: 400,
    caughtBy: /staleness bound/,
  },
  {
    rule: 'T-5: the age ignores clock drift',
    file: 'reads/freshness.ts',
    find: ` / (1 - this.#clockDriftMax)`,
    replace: ``,
    seedsMax: 400,
    caughtBy: /staleness bound/,
  },
];

export const scriptMutants: readonly ScriptMutant[] = [
  {
    rule: 'K-12: uncommitted entries count as a backlog',
    file: 'shared.ts',
    find: `apply.backlog(persistence.log, persistence.commitIndex)`,
    replace: `apply.backlog(persistence.log, persistence.log.last.index)`,
    script: 'slow-apply-and-a-long-uncommitted-tail',
  },
  {
    rule: 'K-12: a holder keeps its lease however much it has left to apply',
    file: 'reads/holder.ts',
    find: `applyBacklog(this.#shared) > backlogMax`,
    replace: `false`,
    script: 'read-lease-of-a-holder-that-applies-late',
  },
  {
    rule: 'L-3: a late write marks a newer entry as durable',
    file: 'log.ts',
    find: `for (const write of this.#writes) write.lastIndex = Math.min(write.lastIndex, lastIndex);`,
    replace: ``,
    script: 'late-write-after-truncation',
  },
  {
    rule: 'K-1: an entry of an earlier term is committed by counting',
    file: 'replication/commit.ts',
    find: `return options.termAt(index) === options.term ? index : undefined;`,
    replace: `return index;`,
    script: 'only-own-term-commits',
  },
  {
    rule: 'P-11: a follower does not clamp the commit index of an append',
    file: 'follower.ts',
    find: `asLogIndex(Math.min(message.commitIndex, matchIndex))`,
    replace: `message.commitIndex`,
    script: 'append-commit-is-clamped',
  },
  {
    rule: 'P-11: a heartbeat carries an unclamped commit index',
    file: 'leader.ts',
    find: `asLogIndex(Math.min(commitIndex, progress.matchIndex))`,
    replace: `commitIndex`,
    script: 'heartbeat-commit-is-clamped',
  },
  {
    rule: 'P-2: a response to another campaign counts',
    file: 'election/candidate.ts',
    find: `response.nonce === this.nonce && `,
    replace: ``,
    script: 'votes-of-another-attempt',
  },
  {
    rule: 'L-1: an entry with a wrong checksum is accepted',
    file: 'follower.ts',
    find: `newFrom !== undefined && deps.checksum(entry) !== entry.crc`,
    replace: `newFrom === -1`,
    script: 'invalid-messages',
  },
  {
    rule: 'L-4: the hint is not lowered to the term of the leader',
    file: 'log.ts',
    find: `while (index > from.floor && term > from.term) {`,
    replace: `while (index < 0) {`,
    script: 'conflict-hints',
  },
  {
    rule: 'E-3: the term of a pre-vote rejection is ignored',
    file: 'election/election.ts',
    find: `if (!message.granted && term > this.term) {`,
    replace: `if (term < 0) {`,
    script: 'prevote-term-spread',
  },
  {
    rule: 'E-1: a pre-candidate does not yield to a rival that began later',
    file: 'election/candidate.ts',
    find: `this.#votes.get(rival) === true`,
    replace: `false`,
    script: 'prevote-waits-for-a-far-voter',
  },
  {
    rule: 'E-13: a leader without a quorum stays',
    file: 'election/election.ts',
    find: `if (this.#role.hasLostQuorum(now))`,
    replace: `if (now < 0)`,
    script: 'bridge-between-leader-and-majority',
  },
  {
    rule: 'E-14: a message of an earlier term gets no response',
    file: 'election/election.ts',
    find: `send(this.#shared, from, { kind: 'heartbeatResponse', round: 0, stamp: 0, appliedIndex });`,
    replace: ``,
    script: 'stuck-in-a-later-term',
  },
  {
    rule: 'T-4: the lease survives a suspected pause',
    file: 'reads/leader-reads.ts',
    find: `this.#firstTrustedRound = this.#deps.rounds.current + 1;`,
    replace: ``,
    script: 'lease-after-a-suspected-pause',
  },
  {
    rule: 'T-6: a paused node campaigns at once',
    file: 'core.ts',
    find: `gapMs > this.#shared.config.pauseSuspectMs`,
    replace: `gapMs === Infinity`,
    script: 'stalled-loop-does-not-depose',
  },
  {
    rule: 'T-6: a slow leader takes its own delay for the silence of its followers',
    file: 'leader.ts',
    find: `this.#excuseLateTick(now);`,
    replace: ``,
    script: 'slow-leader-keeps-leading',
  },
  {
    rule: 'lease: it is measured from the response',
    file: 'reads/rounds.ts',
    find: `this.#quorumSentAt = this.#sentAt[round % rememberedMax];`,
    replace: `this.#quorumSentAt = this.#sentAt[this.#current % rememberedMax];`,
    script: 'lease-counts-from-sending',
  },
  {
    rule: 'Q-3: a read is confirmed by a round that began before it',
    file: 'leader.ts',
    find: `    this.#openRound(now);
    this.reads.add(reader);`,
    replace: `    this.#now = now;
    this.reads.add(reader);`,
    script: 'late-responses-confirm-nothing',
  },
  {
    rule: 'Q-5: pending reads do not fail when the leader steps down',
    file: 'reads/leader-reads.ts',
    find: `for (const reader of this.#queue.takeAll()) this.respond(reader, undefined);`,
    replace: ``,
    script: 'minority-cannot-confirm',
  },
  {
    rule: 'Q-6: a ticket of an earlier term is valid',
    file: 'core.ts',
    find: `ticket.term === this.term && `,
    replace: ``,
    script: 'lease-lost-and-regained',
  },
  {
    rule: 'Q-4: the response to an expired read confirms it',
    file: 'follower.ts',
    find: `if (!this.#reads.take(requestId)) return;`,
    replace: `this.#reads.take(requestId);`,
    script: 'read-response-of-an-earlier-attempt',
  },
  {
    rule: 'staleness: a leader claims the lease before its first commit',
    file: 'leader.ts',
    find: `leaseHeld: this.reads.leaseTicket(this.#now) !== undefined,`,
    replace: `leaseHeld: this.reads.isLeaseValid(this.#now),`,
    script: 'age-before-the-first-commit',
  },
  {
    rule: 'staleness: stamps repeat after a restart',
    file: 'shared.ts',
    find: `let latest = Math.floor(random.next() * 2 ** 40);`,
    replace: `let latest = Math.floor(random.next() * 0);`,
    script: 'age-across-a-restart',
  },
  {
    rule: 'staleness: a duplicate echo counts as of its arrival',
    file: 'reads/freshness.ts',
    find: `this.#sentAt.get(stamp);`,
    replace: `this.#sentAt.get(stamp) ?? [...this.#sentAt.values()].at(-1);`,
    script: 'age-of-a-followers-state',
  },
  {
    rule: 'T-4: staleness measurements survive a suspected pause',
    file: 'core.ts',
    find: `this.#shared.freshness.forget();`,
    replace: ``,
    script: 'age-after-a-suspected-pause',
  },
  {
    rule: 'H-2: a diverged node campaigns',
    file: 'election/election.ts',
    find: `apply.isBlocked || divergence.isDiverged) return false;`,
    replace: `apply.isBlocked) return false;`,
    script: 'diverged-state-is-fenced',
  },
  {
    rule: 'H-2: a diverged node serves reads',
    file: 'core.ts',
    find: `if (this.isDiverged) return { kind: 'noLeader' };`,
    replace: ``,
    script: 'diverged-state-is-fenced',
  },
  {
    rule: 'H-2: a diverged leader stays',
    file: 'election/election.ts',
    find: `if (this.#role.kind !== 'leader' || !this.#shared.divergence.isDiverged) return;`,
    replace: `if (this.#role.kind !== 'leader' || this.term > 0) return;`,
    script: 'diverged-leader-steps-down',
  },
  {
    rule: 'H-2: the hash of the leader counts as that of the quorum',
    file: 'health/divergence.ts',
    find: `if (tallyVotes(sets, votes) === 'won') return candidate;`,
    replace: `if (tallyVotes(sets, votes) !== 'lost') return candidate;`,
    script: 'disputed-state',
  },
  {
    rule: 'H-3: what only one node has reported counts as compared',
    file: 'health/divergence.ts',
    find: `if (quorumHash === undefined) return false;`,
    replace: `if (quorumHash === undefined && point.hashes.size > 1) return false;`,
    script: 'uncompared-state',
  },
  {
    rule: 'W-13: an unreachable voter counts as having free space',
    file: 'health/peer-disks.ts',
    find: `!this.isLow(voter) && (voter === nodeId || isReachable(voter));`,
    replace: `!this.isLow(voter);`,
    script: 'disks-that-are-nearly-full',
  },
  {
    rule: 'W-13: a leader that is low on space stays',
    file: 'transfer-coordinator.ts',
    find: `if (this.state.target !== undefined || !peerDisks.isTransferDue(now)) return;`,
    replace: `if (now > 0) return;`,
    script: 'disks-that-are-nearly-full',
  },
  {
    rule: 'W-13: a leader that is low on space transfers although no quorum has space',
    file: 'health/peer-disks.ts',
    find: `if (disk.isLow && isQuorumLeft)`,
    replace: `if (disk.isLow)`,
    script: 'disks-and-no-successor',
  },
  {
    rule: 'W-13: leadership goes to a voter that is low on space',
    file: 'transfer-coordinator.ts',
    find: `const withSpace = voters.filter((voter) => !peerDisks.isLow(voter));`,
    replace: `const withSpace = voters;`,
    script: 'disks-and-no-successor',
  },
  {
    rule: 'N-2: a leader with a skewed clock stays',
    file: 'transfer-coordinator.ts',
    find: `if (this.state.target !== undefined || !peerClocks.isTransferDue(now)) return;`,
    replace: `if (now > 0) return;`,
    script: 'clock-of-the-leader-jumps',
  },
  {
    rule: 'N-2: a leader with a skewed clock retries the transfer without backoff',
    file: 'transfer-coordinator.ts',
    find: `if (this.begin(undefined, now).kind === 'begun') peerClocks.onTransferAttempt(now);`,
    replace: `this.begin(undefined, now);`,
    script: 'clock-skew-and-failed-transfer',
  },
  {
    rule: 'N-2: leadership goes to a node with a skewed clock',
    file: 'transfer-coordinator.ts',
    find: `if (peerClocks.isSkewed(chosen)) return`,
    replace: `if (now < 0) return`,
    script: 'clock-of-the-leader-jumps',
  },
  {
    rule: 'N-2: a node with a skewed clock campaigns as early as the others',
    file: 'election/election.ts',
    find: `|| this.#shared.clock.isHeldBack(now)) {`,
    replace: `) {`,
    script: 'clock-of-the-leader-jumps',
  },
  {
    rule: 'N-2: a node with a skewed clock never campaigns',
    file: 'health/clock-skew.ts',
    find: `return this.#status.kind === 'off' && now - this.#measuredAt < delayMs;`,
    replace: `return this.#status.kind === 'off' && now < Infinity + delayMs;`,
    script: 'clock-is-off-and-the-log-is-complete',
  },
  {
    rule: 'N-2: one of two clocks is assumed to be correct',
    file: 'health/peer-clocks.ts',
    find: `const low = sorted[Math.floor((sorted.length - 1) / 2)];`,
    replace: `const low = sorted[Math.floor(sorted.length / 2)];`,
    script: 'clocks-of-two-voters',
  },
  {
    rule: 'N-2: a late response is used to measure skew',
    file: 'health/peer-clocks.ts',
    find: `if (now - sentAt > roundTripMsMax) return;`,
    replace: ``,
    script: 'clock-and-a-pause',
  },
  {
    rule: 'N-2, T-4: a round from before a suspected pause is used to measure skew',
    file: 'leader.ts',
    find: `round < this.reads.firstTrustedRound ? undefined : this.#rounds.sentAt(round);`,
    replace: `this.#rounds.sentAt(round);`,
    script: 'clock-and-a-suspended-leader',
  },
  {
    rule: 'lost peer: the loss of acknowledged entries is not detected',
    file: 'replication/progress.ts',
    find: `return this.#state !== 'lost' && lastIndex < this.#matchIndex`,
    replace: `return lastIndex < 0`,
    script: 'peer-lost-acknowledged-entries',
  },
  {
    rule: 'lost peer: it still counts toward a commit',
    file: 'replication/peers.ts',
    find: `progress === undefined || progress.state === 'lost'`,
    replace: `progress === undefined`,
    script: 'peer-lost-acknowledged-entries',
  },
  {
    rule: 'lost peer: a late rejection counts as a loss',
    file: 'replication/progress.ts',
    find: `round > this.#matchedInRound`,
    replace: `round >= 0`,
    script: 'late-rejection-is-no-loss',
  },
];

export type CoreClass = typeof RaftCore;

const root = join(import.meta.dirname, '../../..');

/** Loads a mutated copy of the core from a new folder under `parent`. */
export async function loadMutant(mutant: Mutant, parent: string): Promise<CoreClass> {
  const folder = mkdtempSync(join(parent, 'core-'));
  for (const part of ['base', 'raft/core']) {
    cpSync(join(root, part), join(folder, part), { recursive: true });
  }
  const path = join(folder, 'raft/core', mutant.file);
  writeFileSync(path, mutate(mutant, readFileSync(path, 'utf8')));
  const loaded = (await import(join(folder, 'raft/core/core.ts'))) as { RaftCore: CoreClass };
  return loaded.RaftCore;
}

/** Returns the mutated text. Throws unless `find` occurs exactly once. */
export function mutate({ rule, file, find, replace }: Mutant, text: string): string {
  const parts = text.split(find);
  if (parts.length !== 2) throw new Error(`${rule}: ${parts.length - 1} matches in ${file}`);
  return parts.join(replace);
}
