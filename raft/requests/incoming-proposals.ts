/** Proposals that wait for the next turn, which passes them to the core as one batch (K-8). */
import { asLogIndex } from '../../base/brand.ts';
import type { Term } from '../../base/brand.ts';
import type { RaftCore } from '../core/core.ts';
import type { NodeClock } from '../node-clock.ts';
import type { PendingProposals, Settle } from './pending-proposals.ts';

/** Further proposals are refused. */
const proposalsMax = 20_000;

type Proposal<Result> = {
  readonly command: Uint8Array;
  readonly settle: Settle<Result>;
  readonly kind: 'normal' | 'internal';
  /** If present, the command may be appended only in this term. */
  readonly term: Term | undefined;
};

export class IncomingProposals<Result> {
  readonly #pending: PendingProposals<Result>;
  #proposals: Proposal<Result>[] = [];
  #observers: (() => void)[] = [];
  #isHeld = false;

  /** Accepted proposals move to `pending`. */
  constructor(pending: PendingProposals<Result>) {
    this.#pending = pending;
  }

  get isWaiting(): boolean {
    return (this.#proposals.length > 0 && !this.#isHeld) || this.#observers.length > 0;
  }

  get commands(): readonly Uint8Array[] {
    return this.#proposals.map(({ command }) => command);
  }

  add(proposal: Proposal<Result>): void {
    if (this.#proposals.length >= proposalsMax) {
      proposal.settle({ kind: 'refused', reason: 'overloaded' });
    } else {
      this.#proposals.push(proposal);
    }
  }

  /** Calls `observer` once the core has accepted or refused all earlier proposals, or the node stops. */
  observe(observer: () => void): void {
    this.#observers.push(observer);
  }

  /** True if there are proposals, and no observer waits for them. */
  get mayHold(): boolean {
    return this.#proposals.length > 0 && this.#observers.length === 0;
  }

  /** Replaces `run`, and leaves the proposals to a turn that the caller schedules (K-11). */
  hold(): void {
    this.#isHeld = true;
  }

  /** Called once per turn. */
  run(core: Pick<RaftCore, 'propose' | 'term'>, now: NodeClock): void {
    this.#isHeld = false;
    this.#run(core, now);
    if (this.#observers.length > 0) this.#notifyObservers();
  }

  #run(core: Pick<RaftCore, 'propose' | 'term'>, now: NodeClock): void {
    if (this.#proposals.length === 0) return;
    const proposals = this.#proposals.filter(({ term, settle }) => {
      const inTerm = term === undefined || term === core.term;
      if (!inTerm) settle({ kind: 'refused', reason: 'notLeader' });
      return inTerm;
    });
    this.#proposals = [];
    if (proposals.length > 0) this.#propose(proposals, core, now);
  }

  abandon(): void {
    for (const { settle } of this.#proposals) settle({ kind: 'refused', reason: 'stopped' });
    this.#proposals = [];
    this.#notifyObservers();
  }

  #notifyObservers(): void {
    if (this.#observers.length === 0) return;
    const observers = this.#observers;
    this.#observers = [];
    for (const observer of observers) observer();
  }

  #propose(
    proposals: readonly Proposal<Result>[],
    core: Pick<RaftCore, 'propose' | 'term'>,
    now: NodeClock,
  ): void {
    const batch = proposals.map(({ kind, command }) => ({ kind, command }));
    const outcome = core.propose(batch, now.stamp(), now.monotonic());
    if (outcome.kind === 'accepted') {
      const { firstIndex, term } = outcome;
      proposals.forEach(({ settle }, position) => {
        this.#pending.add({ index: asLogIndex(firstIndex + position), term }, settle);
      });
    } else if (isLeadershipRefusal(outcome.reason) || proposals.length === 1) {
      for (const { settle } of proposals) settle({ kind: 'refused', reason: outcome.reason });
    } else {
      // Retry one by one, so that an oversized proposal or a nearly full backlog does not fail the others.
      for (const proposal of proposals) this.#propose([proposal], core, now);
    }
  }
}

function isLeadershipRefusal(reason: string): boolean {
  return reason === 'notLeader' || reason === 'transferring';
}
