/** What the algorithms of a rate limit share. They use only the cluster's clock, so servers' clocks need not agree. */
import { invariant } from '../../../base/invariant.ts';
import type { AtomicOperation } from '../../atomic-operation.ts';
import type { Kv } from '../../kv.ts';
import type { KvCallOptions, KvCounter, KvKey } from '../../types.ts';
import type { LimitMemory } from './memory.ts';

/** One identifier under one limit. Its entries are at or under `key`. */
export type Subject = {
  readonly kv: Kv;
  readonly key: KvKey;
  readonly limit: number;
  readonly windowMs: number;
  readonly call: KvCallOptions;
  readonly memory: LimitMemory;
};

export type BoundedChange = Readonly<{ key: KvKey; delta: bigint; min: bigint; max?: bigint }>;

export type Usage = { readonly used: number; readonly resetIn: number };

export type Window = {
  /** `used` includes this request, so the request is refused if `used` exceeds the limit. */
  take(subject: Subject): Promise<Usage>;
  peek(subject: Subject): Promise<Usage>;
  /** Takes back the latest counted request, if there is one. */
  refund(subject: Subject): Promise<void>;
  reset(subject: Subject): Promise<unknown>;
};

export const unused: Usage = { used: 0, resetIn: 0 };

/** Commits `operation`, and returns its counters and the cluster's time, which the deadline of a new counter reveals. */
export async function commitWithTime(
  { kv, key, call, memory }: Subject,
  operation: AtomicOperation = kv.atomic(),
): Promise<{ now: number; counters: readonly KvCounter[] }> {
  const clock = [...key, 'clock'];
  const onTime = memory.beginReading(kv);
  const result = await operation.increment(clock, 0, { expireIn: 1 }).delete(clock).commit(call);
  invariant(result.ok && result.counters !== undefined, 'an increment returns its counter');
  const now = Number(result.counters.at(-1)?.expireAt) - 1;
  onTime(now);
  return { now, counters: result.counters };
}

/**
 * Commits `operation` and adds `delta` to a counter, if the sum is within bounds. Returns the sum, or undefined if nothing
 * was written. Unlike a check of the versionstamp, this does not fail because another caller came first.
 */
export async function commitWithin(
  { kv, call }: Subject,
  { key, delta, min, max }: BoundedChange,
  operation: AtomicOperation = kv.atomic(),
): Promise<bigint | undefined> {
  const result = await operation.increment(key, delta, { min, max }).commit(call);
  if (!result.ok) return undefined;
  const sum = result.counters?.at(-1)?.value;
  invariant(typeof sum === 'bigint', 'an increment returns its counter');
  return sum;
}
