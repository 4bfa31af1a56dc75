/** Starts the rounds of live lists. Databases and users wait in a fair queue. */
import type { Clock } from '../../base/clock.ts';
import { FairQueue } from '../../base/fair-queue.ts';

/** Each running round holds a view and a page. */
const roundsMax = 8;

type Group = {
  readonly query: { readonly database: number };
  /** Must not change while the group waits. */
  readonly user: string | undefined;
  runRound(): Promise<void>;
};

export class ListRounds {
  readonly #clock: Clock;
  readonly #startsPerTurn: number;
  readonly #waiting = new FairQueue<Group>();
  #runningCount = 0;
  #isTurnDue = false;

  constructor(clock: Clock, startsPerTurn = roundsMax) {
    this.#clock = clock;
    this.#startsPerTurn = startsPerTurn;
  }

  /** Calls `runRound` once, in a later turn. */
  add(group: Group): void {
    this.#waiting.add(group.query.database, group, group.user);
    this.#startSoon();
  }

  delete(group: Group): void {
    this.#waiting.delete(group.query.database, group, group.user);
  }

  #startSoon(): void {
    if (this.#isTurnDue || this.#waiting.isEmpty || this.#runningCount === roundsMax) return;
    this.#isTurnDue = true;
    this.#clock.soon(() => {
      this.#waiting.run(Math.min(this.#startsPerTurn, roundsMax - this.#runningCount), this.#start);
      this.#isTurnDue = false;
      this.#startSoon();
    });
  }

  readonly #start = (group: Group): number => {
    this.#runningCount += 1;
    void group.runRound().finally(() => {
      this.#runningCount -= 1;
      this.#startSoon();
    });
    return 1;
  };
}
