/**
 * Lets a commit that has overtaken its predecessors wait for them at the leader. Behind a balancer, a client's commits
 * take different paths. Apply would refuse most of them, and each refusal costs the rest of its line a round trip.
 *
 * Apply still decides, so a wait may end at any time.
 */
import type { Predecessor } from '../../api/model/index.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Next, Proposal, Stage } from './proposal.ts';

/** Short, because a predecessor that a node has refused never arrives. */
const waitMs = 200;
/** At least this many names are remembered, and at most twice as many. A forgotten predecessor costs one wait. */
const namesMax = 16_384;

type Early = {
  readonly name: string | undefined;
  readonly proposal: Proposal;
  readonly missing: Set<string>;
  readonly timer: Timer;
};

export class EarlyCommits implements Stage {
  readonly #clock: Clock;
  readonly #next: Next;
  #names = new Set<string>();
  #olderNames = new Set<string>();
  /** By the name of each missing predecessor. The limits on writes in flight bound them. */
  readonly #waiting = new Map<string, Set<Early>>();

  constructor(clock: Clock, next: Next) {
    this.#clock = clock;
    this.#next = next;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  enter(proposal: Proposal): void {
    if (proposal.command.kind !== 'atomic') return this.#next.enter(proposal);
    const { session, idempotency, after } = proposal.command;
    const name = session
      ? nameOf({ session: session.id, seq: session.seq })
      : idempotency && nameOf({ idempotencyKey: idempotency.key });
    const missing = after
      ?.map(nameOf)
      .filter((each) => !this.#names.has(each) && !this.#olderNames.has(each));
    if (missing === undefined || missing.length === 0) {
      this.#next.enter(proposal);
      this.#remember(name);
      if (this.#waiting.size > 0) this.#release(this.#takeSuccessors(name));
      return;
    }
    const timer = this.#clock.after(waitMs, () => this.#release([early]));
    const early: Early = { name, proposal, missing: new Set(missing), timer };
    for (const each of missing)
      this.#waiting.set(each, (this.#waiting.get(each) ?? new Set<Early>()).add(early));
  }

  flush(): void {
    for (const commits of this.#waiting.values())
      for (const early of commits) this.#release([early]);
  }

  /** Not recursive, because a line may be long. */
  #release(ready: Early[]): void {
    for (const early of ready) {
      early.timer.cancel();
      for (const name of early.missing) this.#stopWaiting(early, name);
      this.#next.enter(early.proposal);
      this.#remember(early.name);
      ready.push(...this.#takeSuccessors(early.name));
    }
  }

  #remember(name: string | undefined): void {
    if (name !== undefined && this.#names.add(name).size >= namesMax)
      [this.#olderNames, this.#names] = [this.#names, new Set()];
  }

  /** Returns the commits that waited only for this commit. */
  #takeSuccessors(name: string | undefined): Early[] {
    if (name === undefined) return [];
    const successors = [...(this.#waiting.get(name) ?? [])];
    for (const early of successors) this.#stopWaiting(early, name);
    return successors.filter(({ missing }) => missing.size === 0);
  }

  #stopWaiting(early: Early, name: string): void {
    const commits = this.#waiting.get(name);
    early.missing.delete(name);
    commits?.delete(early);
    if (commits?.size === 0) this.#waiting.delete(name);
  }
}

function nameOf(name: Predecessor): string {
  return name.idempotencyKey === undefined
    ? `${name.session} ${name.seq}`
    : hexOf(name.idempotencyKey);
}
