/**
 * Gives priority to a transaction that keeps losing (A-15). Its commit waits for priority, and keeps it if the commit then
 * conflicts. Until the transaction's next commit is proposed, the leader holds back *rivals*: commits with checks that may
 * change what the transaction checks. The checks still decide, so priority may be lost or cut short at any time.
 *
 * A commit asks for priority, not a separate call: that commit already finds the leader, and its result proves that the rivals'
 * earlier commits are applied. Holding back plain writes would let a client that dies with priority delay every writer of the key.
 */
import { limits } from '../../api/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import { invariant } from '../../base/invariant.ts';
import type { Contender } from '../../storage/index.ts';
import type { KvReads } from '../ports/gateway.ts';
import type { IntakeOutcome, Next, Proposal, Stage } from './proposal.ts';

/** Limit on the work of finding one commit's blocker. Beyond it, the commit does not wait. */
const workMax = 65_536;

type Commit = {
  readonly proposal: Proposal;
  readonly database: number;
  readonly user: string | undefined;
  readonly contender: Contender;
  /** When its transaction began. */
  readonly since: number;
  /** Present while it has priority, or waits for it. */
  claim: Claim | undefined;
  /** Ends its wait, and later its priority. */
  timer: Timer | undefined;
};

type Claim = {
  readonly name: string;
  readonly keepMs: number;
  /** The commits that it has held back. The limits on writes in flight bound them. */
  readonly blocked: Commit[];
};

type Deps = { readonly clock: Clock; readonly state: Pick<KvReads, 'trackedRanges'> };

export class TransactionPriorities implements Stage {
  readonly #deps: Deps;
  readonly #next: Next;
  /** The commits with a claim, by database and by the claim's name. No map is empty. */
  readonly #claimants = new Map<number, Map<string, Commit>>();
  /** The limits on writes in flight bound them. */
  readonly #waiting = new Set<Commit>();
  readonly #shares = new FairShare(limits.turnsMax);

  constructor(deps: Deps, next: Next) {
    this.#deps = deps;
    this.#next = next;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  enter(proposal: Proposal): void {
    const { command, user, rivalry } = proposal;
    if (rivalry === undefined || command.kind !== 'atomic') return this.#next.enter(proposal);
    const { waitMs, priority } = rivalry;
    const { database } = command;
    const { keepMs = 0, ageMs = 0, unprotected = [] } = priority ?? {};
    if (keepMs === 0 && !this.#claimants.has(database)) return this.#next.enter(proposal);
    const name = `${priority?.id} ${user}`;
    const earlier = priority && this.#claimants.get(database)?.get(name);
    if (earlier !== undefined && !this.#waiting.has(earlier)) {
      // With `keepMs`, this is a resent request.
      if (keepMs === 0) proposal.onOrdered = () => this.#endClaim(earlier);
      return this.#next.enter(proposal);
    }
    const { clock, state } = this.#deps;
    const commit: Commit = {
      proposal,
      database,
      user,
      contender: state.trackedRanges().contenderOf(command, unprotected),
      since: clock.monotonic() - ageMs,
      claim: undefined,
      timer: clock.after(Math.min(waitMs, limits.turnMsMax), () => this.#giveUp(commit)),
    };
    if (keepMs > 0 && earlier === undefined && this.#shares.hasRoom(database, 1, user)) {
      commit.claim = { name, keepMs: Math.min(keepMs, limits.turnMsMax), blocked: [] };
      this.#shares.add(database, 1, user);
      const claimants = this.#claimants.get(database) ?? new Map<string, Commit>();
      this.#claimants.set(database, claimants.set(name, commit));
    }
    this.#waiting.add(commit);
    this.#advance(commit);
  }

  /** Ends all priorities, and proposes the waiting commits. */
  flush(): void {
    const claimants = [...this.#claimants.values()].flatMap((each) => Array.from(each.values()));
    for (const claimant of claimants) this.#removeClaim(claimant);
    for (const commit of this.#waiting) this.#release(commit);
  }

  #advance(commit: Commit): void {
    if (!this.#waiting.has(commit)) return;
    const blocker = this.#findBlocker(commit);
    if (blocker === undefined) return this.#release(commit);
    invariant(blocker.claim !== undefined, 'a commit waits for a claim that has ended');
    blocker.claim.blocked.push(commit);
  }

  /** A commit waits for commits that have priority, and for older commits that wait for priority. So the waits form no cycle. */
  #findBlocker(commit: Commit): Commit | undefined {
    const { contender, claim, user, since } = commit;
    let work = 0;
    for (const other of this.#claimants.get(commit.database)?.values() ?? []) {
      if (other === commit || (this.#waiting.has(other) && other.since >= since)) continue;
      // A user cannot hold up the backend.
      if (other.user !== undefined && user === undefined) continue;
      work += contender.workAgainst(other.contender) + other.contender.workAgainst(contender);
      if (work > workMax) return undefined;
      if (contender.disturbs(other.contender)) return other;
      // The commit that uses priority never waits, so it must not disturb a later claim.
      if (claim !== undefined && other.contender.disturbs(contender)) return other;
    }
    return undefined;
  }

  #release(commit: Commit): void {
    const { proposal, claim } = commit;
    commit.timer?.cancel();
    if (!this.#waiting.delete(commit)) return;
    if (claim !== undefined) {
      const { settle } = proposal;
      proposal.hasPriority = true;
      proposal.settle = (outcome) => {
        settle(outcome);
        if (!hasFailedChecks(outcome)) this.#endClaim(commit);
        else if (commit.claim !== undefined)
          commit.timer = this.#deps.clock.after(claim.keepMs, () => this.#endClaim(commit));
      };
    }
    this.#next.enter(proposal);
  }

  #giveUp(commit: Commit): void {
    this.#endClaim(commit);
    this.#release(commit);
  }

  #endClaim(commit: Commit): void {
    const blocked = this.#removeClaim(commit).toSorted((a, b) => a.since - b.since);
    for (const each of blocked) this.#advance(each);
  }

  /** Returns the commits that the claim has held back. */
  #removeClaim(commit: Commit): readonly Commit[] {
    const { database, user, claim } = commit;
    if (claim === undefined) return [];
    commit.claim = undefined;
    commit.timer?.cancel();
    this.#shares.add(database, -1, user);
    const claimants = this.#claimants.get(database);
    claimants?.delete(claim.name);
    if (claimants?.size === 0) this.#claimants.delete(database);
    return claim.blocked;
  }
}

function hasFailedChecks(outcome: IntakeOutcome): boolean {
  const result = outcome.kind === 'committed' ? outcome.result.result : undefined;
  return result?.kind === 'conflict' && result.failedChecks.length > 0;
}
