/**
 * Decides range checks on the leader, because apply cannot scan. No later stage may wait: the verdict would get old.
 *
 * A commit's ranges are scanned in a view, and tracked from then on. The commit is proposed with its verdict in a turn in
 * which no unapplied command may change a range. While one may, it waits for a *round*: until the log is applied up to its
 * present end. If one still may, the next round holds back the database's later commands, so that none is left.
 *
 * Failing the check instead would starve a transaction on a leaderboard, where any increment might enter the range. The price:
 * transactions that each list an index on whole values and increment an indexed entry commit one after another.
 */
import { limits } from '../../api/index.ts';
import type { DatabaseNumber } from '../../base/brand.ts';
import { KvorumError } from '../../base/errors.ts';
import { FairShare } from '../../base/fair-share.ts';
import type { Logger } from '../../base/logger.ts';
import type { RaftNode } from '../../raft/index.ts';
import { hasRangeChecks, isCountCheck } from '../../storage/index.ts';
import type { Applied, AtomicCommand, TrackedCheck } from '../../storage/index.ts';
import type { KvReads } from '../ports/gateway.ts';
import type { Next, Proposal, Stage } from './proposal.ts';
import { databaseOf } from './write-costs.ts';

export type RangeCheckerDeps = {
  readonly logger: Logger;
  readonly state: Pick<KvReads, 'appliedIndex' | 'view' | 'trackedRanges'>;
  readonly node: () => Pick<
    RaftNode<Applied>,
    'commandsAhead' | 'logEnd' | 'leadership' | 'isDiverged' | 'tryReadTicket' | 'requestRead'
  >;
};

/** A commit that awaits its verdict. */
type Commit = {
  readonly command: AtomicCommand;
  readonly proposal: Proposal;
  readonly rangeCount: number;
  /** By the position of the check. */
  readonly ranges: Map<number, TrackedCheck>;
  hasWaitedWholeRound: boolean;
};

type Round = {
  /** The index that ends it; infinite until that is known. */
  end: number;
  /** The oldest first. */
  readonly commits: Commit[];
  /** If the round holds back commands: their proposals, in order. The limits on writes in flight bound them. */
  readonly held: Proposal[] | undefined;
};

export class RangeChecker implements Stage {
  readonly #deps: RangeCheckerDeps;
  readonly #next: Next;
  readonly #commits = new Set<Commit>();
  readonly #rangeCounts = new FairShare(limits.undecidedRangesMax);
  /** By database. */
  readonly #rounds = new Map<number, Round>();

  constructor(deps: RangeCheckerDeps, next: Next) {
    this.#deps = deps;
    this.#next = next;
  }

  get isEmpty(): boolean {
    return this.#commits.size === 0 && this.#rounds.size === 0;
  }

  /** A database's commands keep their order, but may overtake a commit with range checks. */
  enter(proposal: Proposal): void {
    const { command } = proposal;
    if (command.kind === 'atomic' && hasRangeChecks(command)) return this.#begin(command, proposal);
    const held = this.#rounds.size === 0 ? undefined : this.#rounds.get(databaseOf(command))?.held;
    if (held === undefined) this.#next.enter(proposal);
    else held.push(proposal);
  }

  onApplied(): void {
    if (this.#rounds.size === 0) return;
    for (const [database, round] of this.#rounds)
      if (round.end <= this.#deps.state.appliedIndex) this.#endRound(database, round);
  }

  /** Leaves nothing waiting: proposes the held commands, and refuses the undecided commits, which are then sent again. */
  flush(): void {
    const held = [...this.#rounds.values()].flatMap((round) => round.held ?? []);
    this.#rounds.clear();
    for (const proposal of held) this.enter(proposal);
    for (const commit of this.#commits) this.#refuse(commit, 'notLeader');
  }

  #begin(command: AtomicCommand, proposal: Proposal): void {
    const { user, settle } = proposal;
    let rangeCount = 0;
    for (const { range } of command.checks) {
      if (range === undefined) continue;
      rangeCount += 1;
      if (isCountCheck(range))
        rangeCount += Math.floor(range.count / limits.countedEntriesPerRange);
    }
    if (!this.#rangeCounts.hasRoom(command.database, rangeCount, user)) {
      settle({ kind: 'refused', reason: 'overloaded' });
      return;
    }
    const commit: Commit = {
      command,
      proposal,
      rangeCount,
      ranges: new Map(),
      hasWaitedWholeRound: false,
    };
    this.#rangeCounts.add(command.database, rangeCount, user);
    this.#commits.add(commit);
    if (this.#mayDecide(commit)) void this.#resolve(commit);
  }

  /** Rejects only for a bug. */
  async #resolve(commit: Commit): Promise<void> {
    const node = this.#deps.node();
    // The client may have listed a later state than this node has applied, which would look like a conflict.
    const ticket =
      node.tryReadTicket() ?? (await new Promise((resolve) => node.requestRead(resolve)));
    if (ticket === undefined) this.#refuse(commit, 'notLeader');
    if (!this.#mayDecide(commit)) return;
    try {
      await this.#scan(commit);
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      this.#deps.logger.warn({ err: error }, 'could not scan a checked range');
      this.#refuse(commit, 'overloaded');
    }
    if (this.#tryDecide(commit)) return;
    const { database } = commit.command;
    const round = this.#rounds.get(database);
    if (round === undefined) void this.#beginRound(database, [commit]);
    else round.commits.push(commit);
  }

  async #scan(commit: Commit): Promise<void> {
    const { state } = this.#deps;
    const { command, ranges } = commit;
    for (const [position, { range }] of command.checks.entries())
      if (range !== undefined) ranges.set(position, state.trackedRanges().add(command, range));
    const view = state.view(commit.proposal.user);
    try {
      for (const range of ranges.values()) if (this.#commits.has(commit)) await range.scan(view);
    } finally {
      view.close();
    }
  }

  /** Returns false if the commit must wait. */
  #tryDecide(commit: Commit): boolean {
    if (!this.#mayDecide(commit)) return true;
    const ranges = [...commit.ranges.values()];
    const hasFailed = ranges.some(({ passesUntil }) => passesUntil === 0);
    if (!hasFailed && this.#mayBeChanged(commit.command.database, ranges)) {
      // A commit that has got priority holds back its rivals, so it does not wait: its next attempt will pass.
      if (commit.proposal.hasPriority !== true) return false;
      this.#decide(commit, () => 0);
      return true;
    }
    this.#decide(commit, (position) => commit.ranges.get(position)?.passesUntil ?? 0);
    return true;
  }

  #mayBeChanged(database: DatabaseNumber, ranges: readonly TrackedCheck[]): boolean {
    if (this.#rounds.get(database)?.held !== undefined) return true;
    const ahead = this.#deps.node().commandsAhead();
    return (
      ahead === undefined || this.#deps.state.trackedRanges().mayChange(ahead, database, ranges)
    );
  }

  /** A failed verdict is proposed too, because only apply knows whether the commit is a repeat. */
  #decide(commit: Commit, verdictAt: (position: number) => number): void {
    const { command, proposal } = commit;
    const checks = command.checks.map((check, position) =>
      check.range === undefined
        ? check
        : { ...check, range: { ...check.range, passesUntil: verdictAt(position) } },
    );
    this.#release(commit);
    this.#next.enter({ ...proposal, command: { ...command, checks }, bytes: undefined });
  }

  async #beginRound(database: DatabaseNumber, commits: Commit[]): Promise<void> {
    const holds = commits.some(({ hasWaitedWholeRound }) => hasWaitedWholeRound);
    const round: Round = { end: Infinity, commits, held: holds ? [] : undefined };
    for (const commit of commits) commit.hasWaitedWholeRound = true;
    this.#rounds.set(database, round);
    const logEnd = await this.#deps.node().logEnd();
    round.end = logEnd?.index ?? 0;
    this.onApplied();
  }

  #endRound(database: DatabaseNumber, { commits, held }: Round): void {
    this.#rounds.delete(database);
    const waiting: Commit[] = [];
    for (const commit of commits) {
      if (this.#tryDecide(commit)) continue;
      // No round holds back the command that may change the range, such as a step of a move. A conflict bounds the wait.
      if (held !== undefined && commit === commits[0]) this.#decide(commit, () => 0);
      else waiting.push(commit);
    }
    for (const proposal of held ?? []) this.enter(proposal);
    if (waiting.length > 0) void this.#beginRound(database, waiting);
  }

  /** Refuses the commit if this node may no longer decide it. */
  #mayDecide(commit: Commit): boolean {
    const node = this.#deps.node();
    const { role, term } = node.leadership();
    if (role !== 'leader' || term !== commit.proposal.term || node.isDiverged)
      this.#refuse(commit, 'notLeader');
    return this.#commits.has(commit);
  }

  #refuse(commit: Commit, reason: 'notLeader' | 'overloaded'): void {
    if (!this.#commits.has(commit)) return;
    this.#release(commit);
    commit.proposal.settle({ kind: 'refused', reason });
  }

  #release(commit: Commit): void {
    this.#commits.delete(commit);
    this.#rangeCounts.add(commit.command.database, -commit.rangeCount, commit.proposal.user);
    for (const range of commit.ranges.values()) this.#deps.state.trackedRanges().remove(range);
  }
}
