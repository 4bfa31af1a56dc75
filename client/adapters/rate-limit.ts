/** `kvorum/rate-limit`: limits that any number of servers share, alone or through express-rate-limit. */
import { RecentCache } from '../../base/recent-cache.ts';
import { checkKnownOptions } from './known-options.ts';
import { Storage } from './storage.ts';
import { Limit, type RateLimiterOptions, type RateLimitStoreOptions } from './windows/limit.ts';
import { sliding } from './windows/sliding.ts';
import type { Usage } from './windows/window.ts';

export type { RateLimiterOptions, RateLimitStoreOptions };

/** A limiter's decision about one request. */
export type RateLimitResult = {
  /** Whether the request may pass. */
  allowed: boolean;
  /** The number of requests that a window allows. */
  limit: number;
  /** How many more requests would be allowed now. */
  remaining: number;
  /** In milliseconds. If refused: until a request may pass. If allowed: until the whole limit is available again. */
  resetIn: number;
};

const defaultPrefix = ['rate-limit'];

/**
 * Limits the requests of each identifier, such as a user or an address. Limiters with the same database, prefix,
 * algorithm, limit and window share their counts.
 */
export class RateLimiter {
  readonly #limit: Limit;

  /** Creates a limiter. Throws `TypeError` for an invalid or unknown option. */
  constructor(options: RateLimiterOptions) {
    this.#limit = new Limit(new Storage(options, defaultPrefix), options);
    checkKnownOptions(options, ['limit', 'windowMs', 'algorithm']);
  }

  /** Counts a request of `id`, and decides whether it may pass. Rejects if the database fails. */
  async limit(id: string | number): Promise<RateLimitResult> {
    if (arguments.length > 1)
      throw new TypeError('limit takes only an identifier, and counts one request');
    const usage = await this.#limit.window.take(await this.#limit.subjectOf(id));
    return this.#resultOf(usage, usage.used <= this.#limit.limit);
  }

  /** Reports whether a request would pass, without counting one. */
  async peek(id: string | number): Promise<RateLimitResult> {
    const usage = await this.#limit.window.peek(await this.#limit.subjectOf(id));
    return this.#resultOf(usage, usage.used < this.#limit.limit);
  }

  /** Forgets the requests of `id`. */
  async reset(id: string | number): Promise<void> {
    await this.#limit.window.reset(await this.#limit.subjectOf(id));
  }

  /** Forgets the requests of every identifier of this limit, in one commit. */
  async resetAll(): Promise<void> {
    await this.#limit.clear();
  }

  #resultOf({ used, resetIn }: Usage, allowed: boolean): RateLimitResult {
    const { limit } = this.#limit;
    return { allowed, limit, remaining: Math.max(0, limit - used), resetIn };
  }
}

/** The options of express-rate-limit that the store uses. */
type MiddlewareOptions = {
  /** The length of the window in milliseconds. */
  readonly windowMs: number | string;
  /** The number of requests that a window allows. Only a fixed window accepts a function. */
  readonly limit?: unknown;
  /** Whether the middleware takes back the count of a failed request. */
  readonly skipFailedRequests?: boolean;
  /** Whether the middleware takes back the count of a successful request. */
  readonly skipSuccessfulRequests?: boolean;
};
/** The count of one key. */
type Hits = {
  /** The number of requests in the window. */
  totalHits: number;
  /** When the limit resets, by this process's clock. */
  resetTime: Date;
};
type Refusals = { readonly key: string; readonly bytes: number; count: number; until: number };

const refusalsBytesMax = 8 * 2 ** 20;
const refusalsEntryBytes = 128;

/** A store of express-rate-limit, which supplies the limit and the window. Create one for each middleware. */
export class RateLimitStore {
  /** Shows the middleware that other processes share the counts. */
  readonly localKeys = false;
  /** The middleware compares the prefixes of its stores to detect a request that is counted twice. */
  prefix = '';
  readonly #options: RateLimitStoreOptions;
  readonly #storage: Storage;
  /** The middleware only logs an error of `init`, so each call throws it again. */
  #failure: unknown = new TypeError('pass this store to rateLimit({ store }) before you use it');
  #initialized: Limit | undefined;
  /**
   * A sliding window does not count a refused request, but the middleware may decrement for it until its `resetTime`.
   * That must not take back an allowed request.
   */
  #refusals: RecentCache<Refusals> | undefined;

  /** Creates a store to pass to `rateLimit` as `store`. */
  constructor(options: RateLimitStoreOptions) {
    this.#storage = new Storage(options, defaultPrefix);
    if ('limit' in options || 'windowMs' in options)
      throw new TypeError('pass limit and windowMs to rateLimit(), not to its store');
    checkKnownOptions(options, ['algorithm']);
    this.#options = { ...options };
  }

  /** The middleware calls this with its limit and window. */
  init(options: MiddlewareOptions): void {
    try {
      const isConstant = options.limit !== undefined && typeof options.limit !== 'function';
      if (!isConstant && this.#options.algorithm === 'sliding') {
        throw new TypeError(
          'a sliding window needs a number as limit; create one middleware for each limit',
        );
      }
      // The middleware also accepts a fraction, or the text of an environment variable.
      const limit = isConstant ? Math.floor(Number(options.limit)) : Infinity;
      const windowMs = Number(options.windowMs);
      this.#initialized = new Limit(this.#storage, { ...this.#options, limit, windowMs });
    } catch (error) {
      this.#failure = error;
      throw error;
    }
    this.prefix = JSON.stringify([...this.#storage.prefix.map(String), this.#limit.name]);
    const decrements = options.skipFailedRequests || options.skipSuccessfulRequests;
    if (decrements) this.#limit.memory.countsRefusals = true;
    if (decrements && this.#limit.window === sliding)
      this.#refusals = new RecentCache(refusalsBytesMax);
  }

  /** Counts a request of `key`. */
  async increment(key: string): Promise<Hits> {
    const hits = hitsOf(await this.#limit.window.take(await this.#limit.subjectOf(key)));
    if (hits.totalHits > this.#limit.limit) this.#noteRefusal(key, hits.resetTime.getTime());
    return hits;
  }

  /** Takes back one request of `key`. */
  async decrement(key: string): Promise<void> {
    const refusals = this.#refusalsOf(key);
    if (refusals && refusals.count > 0) refusals.count -= 1;
    else await this.#limit.window.refund(await this.#limit.subjectOf(key));
  }

  /** Returns the count of `key`, or undefined if it has no requests in the window. */
  async get(key: string): Promise<Hits | undefined> {
    const usage = await this.#limit.window.peek(await this.#limit.subjectOf(key));
    return usage.resetIn === 0 ? undefined : hitsOf(usage);
  }

  /** Forgets the requests of `key`. */
  async resetKey(key: string): Promise<void> {
    await this.#limit.window.reset(await this.#limit.subjectOf(key));
    const refusals = this.#refusalsOf(key);
    if (refusals) refusals.count = 0;
  }

  /** Forgets the requests of every key of this limit. */
  async resetAll(): Promise<void> {
    await this.#limit.clear();
    this.#refusals &&= new RecentCache(refusalsBytesMax);
  }

  get #limit(): Limit {
    if (this.#initialized === undefined) throw this.#failure;
    return this.#initialized;
  }

  #refusalsOf(key: string): Refusals | undefined {
    const refusals = this.#refusals?.get(key);
    return refusals && Date.now() <= refusals.until ? refusals : undefined;
  }

  #noteRefusal(key: string, until: number): void {
    const refusals = this.#refusalsOf(key);
    if (refusals) {
      refusals.count += 1;
      refusals.until = Math.max(refusals.until, until);
    } else {
      const bytes = refusalsEntryBytes + 2 * JSON.stringify(key).length;
      this.#refusals?.add({ key, bytes, count: 1, until });
    }
  }
}

/** The middleware compares `resetTime` with this server's clock. */
function hitsOf({ used, resetIn }: Usage): Hits {
  return { totalHits: used, resetTime: new Date(Date.now() + resetIn) };
}
