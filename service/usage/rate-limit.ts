/**
 * A token bucket for each database that has a limit. It holds a second's tokens. A request passes while there is one,
 * whatever it costs, and later requests wait until the debt is paid.
 *
 * Users take only from the upper half of the bucket, so the backend always finds tokens. What a user takes beyond that is
 * the user's own debt (user-debts.ts), which is paid from the same half.
 */
import type { Party } from '../../base/fair-share.ts';
import type { DatabaseNumber } from '../../base/brand.ts';
import { RateLimitedError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { KvReads } from '../ports/gateway.ts';
import { debtSecondsMax, UserDebts } from './user-debts.ts';

const backendSeconds = 0.5;
/** The part of the rate that pays users' debts, however busy the backend is. */
const usersPartMin = 0.25;
/** A payment visits every debtor, so it is made at most this often. */
const paymentGapMs = 20;
/** The most that one request takes of `Bucket.credit`. */
const creditSecondsMax = 0.1;
/** When a stream asks again at the latest, since the limit and the debtors change. */
const recheckMs = 1000;
/** Above this many buckets, a new one first removes those of databases that no longer have a limit. */
const bucketsMin = 1024;

type Bucket = {
  tokens: number;
  filledAt: number;
  readonly debts: UserDebts;
  paidAt: number;
  /** A second bucket, for requests that make new debtors. It holds a crowd of users to the rate. */
  credit: number;
};

export class RateLimit {
  readonly #clock: Clock;
  readonly #unit: string;
  readonly #perSecondOf: (database: DatabaseNumber) => number;
  readonly #buckets = new Map<number, Bucket>();
  /** The refusals of those among them that have had any. */
  readonly #refused = new Map<number, number>();
  #pruneAtSize = bucketsMin;

  /** `unit` completes "its limit of 100 ...". `perSecondOf` returns 0 for no limit. */
  constructor(clock: Clock, unit: string, perSecondOf: (database: DatabaseNumber) => number) {
    this.#clock = clock;
    this.#unit = unit;
    this.#perSecondOf = perSecondOf;
  }

  /** Returns the milliseconds until there is a token, if others first take `ahead`. */
  delayMs({ database, user }: Party, ahead = 0): number {
    const perSecond = this.#perSecondOf(database);
    if (perSecond === 0) return 0;
    const { tokens, debts, credit } = this.#fill(database, perSecond);
    if (user === undefined) return msUntilToken(tokens - ahead, perSecond);
    return Math.max(
      debts.delayMs(user, ahead, perSecond),
      debts.has(user) ? 0 : msUntilToken(credit, perSecond),
      debts.fullness(perSecond) < 1 ? 0 : recheckMs,
    );
  }

  /** Streams yield to requests: they wake a little later, and stop at half of the bound on debts. */
  streamDelayMs(database: DatabaseNumber, user: string): number {
    const perSecond = this.#perSecondOf(database);
    if (perSecond === 0) return 0;
    const { debts } = this.#fill(database, perSecond);
    const delayMs = debts.fullness(perSecond) < 0.5 ? debts.delayMs(user, 0, perSecond) : recheckMs;
    return delayMs === 0 ? 0 : Math.min(delayMs + 2 * paymentGapMs, recheckMs);
  }

  /** `isRequest` is false for the further cost of a request or a stream. */
  take({ database, user }: Party, cost: number, isRequest = true): void {
    const perSecond = this.#perSecondOf(database);
    if (perSecond === 0) return;
    const bucket = this.#fill(database, perSecond);
    if (user === undefined) {
      bucket.tokens -= cost;
      return;
    }
    const { debts } = bucket;
    const spare = debts.size > 0 ? 0 : Math.max(0, bucket.tokens - backendSeconds * perSecond);
    bucket.tokens -= Math.min(cost, spare);
    if (cost <= spare) return;
    if (isRequest && !debts.has(user))
      bucket.credit -= Math.min(cost - spare, Math.max(1, creditSecondsMax * perSecond));
    debts.add(user, cost - spare, perSecond);
  }

  isLimited(database: DatabaseNumber): boolean {
    return this.#perSecondOf(database) > 0;
  }

  /** Counts a refusal, and returns its error. */
  refuse({ database, user }: Party): RateLimitedError {
    if (this.#buckets.has(database)) this.#refused.set(database, this.refusedCount(database) + 1);
    const who =
      user === undefined
        ? 'the database is over its'
        : "this user is over a fair share of the database's";
    return new RateLimitedError(
      `${who} limit of ${this.#perSecondOf(database)} ${this.#unit}; slow down, or raise the limit`,
    );
  }

  refusedCount(database: DatabaseNumber): number {
    return this.#refused.get(database) ?? 0;
  }

  get refusedDatabases(): Iterable<number> {
    return this.#refused.keys();
  }

  #fill(database: DatabaseNumber, perSecond: number): Bucket {
    const now = this.#clock.monotonic();
    const bucket = this.#buckets.get(database) ?? this.#add(database, perSecond, now);
    const earned = ((now - bucket.filledAt) * perSecond) / 1000;
    let tokens = Math.max(bucket.tokens, -debtSecondsMax * perSecond) + earned;
    if (bucket.debts.size === 0) bucket.paidAt = now;
    else if (now - bucket.paidAt >= paymentGapMs) {
      const least = (usersPartMin * (now - bucket.paidAt) * perSecond) / 1000;
      tokens -= bucket.debts.pay(Math.max(least, tokens - backendSeconds * perSecond), perSecond);
      bucket.paidAt = now;
    }
    bucket.tokens = Math.min(perSecond, tokens);
    bucket.credit = Math.min(perSecond, bucket.credit + earned);
    bucket.filledAt = now;
    return bucket;
  }

  #add(database: DatabaseNumber, tokens: number, filledAt: number): Bucket {
    if (this.#buckets.size >= this.#pruneAtSize) {
      for (const other of this.#buckets.keys()) {
        if (this.isLimited(other)) continue;
        this.#buckets.delete(other);
        this.#refused.delete(other);
      }
      this.#pruneAtSize = Math.max(bucketsMin, 2 * this.#buckets.size);
    }
    const bucket = {
      tokens,
      filledAt,
      debts: new UserDebts(),
      paidAt: filledAt,
      credit: tokens,
    };
    this.#buckets.set(database, bucket);
    return bucket;
  }
}

/** The same rate for every database. A dropped one has none, so that its bucket is removed. */
export function fixedRate(
  clock: Clock,
  state: Pick<KvReads, 'isLive'>,
  perSecond: number,
): RateLimit {
  return new RateLimit(clock, 'per second', (database) => (state.isLive(database) ? perSecond : 0));
}

function msUntilToken(tokens: number, perSecond: number): number {
  return tokens >= 1 ? 0 : Math.ceil((1000 * (1 - tokens)) / perSecond);
}
