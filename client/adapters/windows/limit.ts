/** A validated limit: its algorithm, and where the entries of each identifier are. */
import { badArgument } from '../../internal/keys.ts';
import type { Storage, StorageOptions } from '../storage.ts';
import { fixed } from './fixed.ts';
import { LimitMemory } from './memory.ts';
import { sliding } from './sliding.ts';
import type { Subject, Window } from './window.ts';

/** The options of `RateLimitStore`. The default `prefix` is `['rate-limit']`. */
export type RateLimitStoreOptions = StorageOptions & {
  /** `fixed`, the default, counts from an identifier's first request. `sliding` holds the limit in every span of time. */
  readonly algorithm?: 'fixed' | 'sliding' | undefined;
};

/** The options of `RateLimiter`. The default `prefix` is `['rate-limit']`. */
export type RateLimiterOptions = RateLimitStoreOptions & {
  /** The number of requests that one identifier may make in a window. */
  readonly limit: number;
  /** The length of the window in milliseconds. */
  readonly windowMs: number;
};

const windows = { fixed, sliding };
/** A longer identifier is stored as its hash. */
const idLengthMax = 128;
/** About 300 years. */
const windowMsMax = 1e13;

export class Limit {
  readonly window: Window;
  readonly limit: number;
  readonly memory: LimitMemory = new LimitMemory();
  /** The key part after the prefix. Limits that differ do not share counts, even under one prefix. */
  readonly name: string;
  readonly #storage: Storage;
  readonly #windowMs: number;

  constructor(storage: Storage, options: RateLimiterOptions) {
    const { algorithm = 'fixed', limit, windowMs } = options;
    if (!Object.hasOwn(windows, algorithm))
      throw badArgument("algorithm must be 'fixed' or 'sliding'", algorithm);
    if (limit !== Infinity && !(Number.isInteger(limit) && limit >= 0))
      throw badArgument('limit must be a non-negative integer', limit);
    if (typeof windowMs !== 'number' || !(windowMs > 0 && windowMs <= windowMsMax))
      throw badArgument(`windowMs must be a positive number of at most ${windowMsMax}`, windowMs);
    this.window = windows[algorithm];
    this.limit = Math.min(limit, Number.MAX_SAFE_INTEGER);
    this.name = `${algorithm} ${limit}/${windowMs}`;
    this.#storage = storage;
    this.#windowMs = Math.ceil(windowMs);
  }

  async subjectOf(id: string | number): Promise<Subject> {
    const key = [...this.#storage.prefix, this.name, await partOf(id)];
    const { kv, call } = await this.#storage.begin();
    return { kv, key, limit: this.limit, windowMs: this.#windowMs, call, memory: this.memory };
  }

  async clear(): Promise<void> {
    const prefix = [...this.#storage.prefix, this.name];
    const { kv, call } = await this.#storage.begin();
    await kv.deleteRange({ prefix }, call);
  }
}

async function partOf(id: string | number): Promise<string | Uint8Array> {
  if (typeof id !== 'string' && !Number.isFinite(id))
    throw badArgument('the identifier of a rate limit must be a string or a number', id);
  const text = String(id);
  // UTF-8 cannot hold a lone surrogate, but JSON can.
  if (text.length <= idLengthMax && !/\p{Surrogate}/u.test(text)) return text;
  const bytes = new TextEncoder().encode(JSON.stringify(text));
  return new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
}
