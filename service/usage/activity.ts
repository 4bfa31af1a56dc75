/** The work that each database has lately asked of this node, to tell a flood from its quiet neighbors. */
import type { Clock } from '../../base/clock.ts';

/** Work counts for one to two periods. */
const periodMs = 1000;
/**
 * A database becomes heavy at this much work, if that is this many times another's. So equal ones do not slow each
 * other. It stays heavy while it does more than the other, or slowing it would end the slowing.
 */
const heavyWorkMin = 12_000;
const heavyRatio = 3;
/** A heavy database rests for this many times the excess of a slow commit or scan, up to a limit. */
const restPerExcess = 3;
const restMsMax = 100;
/** A database is compared with at most this many of each period. */
const comparedMax = 64;

export function restMsOf(excessMs: number): number {
  return Math.min(restPerExcess * excessMs, restMsMax);
}

export class Activity {
  readonly #clock: Clock;
  #current = new Map<number, number>();
  #previous = new Map<number, number>();
  /** Those that were heavy when last asked. */
  readonly #heavy = new Set<number>();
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
    const work = this.#workOf(database);
    const wasHeavy = this.#heavy.has(database);
    if (!wasHeavy && work < heavyWorkMin) return false;
    const light = wasHeavy ? work : work / heavyRatio;
    const isHeavy = this.#hasBelow(this.#previous, light) || this.#hasBelow(this.#current, light);
    if (isHeavy) this.#heavy.add(database);
    else this.#heavy.delete(database);
    return isHeavy;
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
    this.#previous =
      now < this.#periodEndsAt + periodMs ? this.#current : new Map<number, number>();
    this.#current = new Map();
    this.#periodEndsAt = now + periodMs;
    for (const database of this.#heavy) {
      if (this.#previous.size <= 1 || !this.#previous.has(database)) this.#heavy.delete(database);
    }
  }
}
