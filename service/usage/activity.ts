/** The work that each database has lately asked of this node, to tell a flood from its quiet neighbors. */
import type { Clock } from '../../base/clock.ts';

/** Work counts for one to two periods. */
const periodMs = 1000;
/** A database is heavy if it does this many times the work of another. So equal ones never slow each other. */
const heavyRatio = 4;
/** A database is compared with at most this many of each period. */
const comparedMax = 64;

export class Activity {
  readonly #clock: Clock;
  #current = new Map<number, number>();
  #previous = new Map<number, number>();
  #periodEndsAt = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The unit of `work` is the read of one entry. */
  add(database: number, work: number): void {
    this.#advance();
    this.#current.set(database, (this.#current.get(database) ?? 0) + work);
  }

  /** True if the database should make way for one that has lately done far less. */
  isHeavy(database: number): boolean {
    if (this.#current.size <= 1 && this.#previous.size <= 1) return false;
    this.#advance();
    const lightMax = this.#workOf(database) / heavyRatio;
    return this.#hasBelow(this.#previous, lightMax) || this.#hasBelow(this.#current, lightMax);
  }

  #hasBelow(period: ReadonlyMap<number, number>, work: number): boolean {
    let compared = 0;
    for (const database of period.keys()) {
      if (this.#workOf(database) < work) return true;
      if (++compared === comparedMax) break;
    }
    return false;
  }

  #workOf(database: number): number {
    return (this.#current.get(database) ?? 0) + (this.#previous.get(database) ?? 0);
  }

  #advance(): void {
    const now = this.#clock.monotonic();
    if (now < this.#periodEndsAt) return;
    this.#previous = now < this.#periodEndsAt + periodMs ? this.#current : new Map();
    this.#current = new Map();
    this.#periodEndsAt = now + periodMs;
  }
}
