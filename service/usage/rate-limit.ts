/**
 * A token bucket for each database that has a limit. It holds a second's tokens. A request passes while there is one,
 * whatever it costs, and later requests wait until the debt is paid.
 */
import { RateLimitedError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';

/** One huge list must not lock its database out for hours. */
const debtSecondsMax = 60;
/** Above this many buckets, a new one first removes those of databases that no longer have a limit. */
const bucketsMin = 1024;

type Bucket = { tokens: number; filledAt: number; refusedCount: number };

export class RateLimit {
  readonly #clock: Clock;
  readonly #unit: string;
  readonly #perSecondOf: (database: number) => number;
  readonly #buckets = new Map<number, Bucket>();
  #pruneAtSize = bucketsMin;

  /** `unit` completes "its limit of 100 ...". `perSecondOf` returns 0 for no limit. */
  constructor(clock: Clock, unit: string, perSecondOf: (database: number) => number) {
    this.#clock = clock;
    this.#unit = unit;
    this.#perSecondOf = perSecondOf;
  }

  /** Returns the milliseconds until there is a token, if others first take `ahead`. */
  delayMs(database: number, ahead = 0): number {
    const perSecond = this.#perSecondOf(database);
    if (perSecond === 0) return 0;
    const tokens = this.#fill(database, perSecond).tokens - ahead;
    return tokens >= 1 ? 0 : Math.ceil((1000 * (1 - tokens)) / perSecond);
  }

  take(database: number, cost: number): void {
    const perSecond = this.#perSecondOf(database);
    if (perSecond > 0) this.#fill(database, perSecond).tokens -= cost;
  }

  isLimited(database: number): boolean {
    return this.#perSecondOf(database) > 0;
  }

  /** Counts a refusal, and returns its error. */
  refuse(database: number): RateLimitedError {
    const bucket = this.#buckets.get(database);
    if (bucket !== undefined) bucket.refusedCount += 1;
    return new RateLimitedError(
      `the database is over its limit of ${this.#perSecondOf(database)} ${this.#unit}; slow down, or raise the limit`,
    );
  }

  refusedCount(database: number): number {
    return this.#buckets.get(database)?.refusedCount ?? 0;
  }

  #fill(database: number, perSecond: number): Bucket {
    const now = this.#clock.monotonic();
    const bucket = this.#buckets.get(database) ?? this.#add(database, perSecond, now);
    const before = Math.max(bucket.tokens, -debtSecondsMax * perSecond);
    bucket.tokens = Math.min(perSecond, before + ((now - bucket.filledAt) * perSecond) / 1000);
    bucket.filledAt = now;
    return bucket;
  }

  #add(database: number, tokens: number, filledAt: number): Bucket {
    if (this.#buckets.size >= this.#pruneAtSize) {
      for (const other of this.#buckets.keys()) {
        if (!this.isLimited(other)) this.#buckets.delete(other);
      }
      this.#pruneAtSize = Math.max(bucketsMin, 2 * this.#buckets.size);
    }
    const bucket = { tokens, filledAt, refusedCount: 0 };
    this.#buckets.set(database, bucket);
    return bucket;
  }
}
