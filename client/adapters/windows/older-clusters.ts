/**
 * Keeps a counter in a range below cluster version 5, where `increment` has no bounds. The last release that needs this is
 * 0.4.0. An adapter may get a client of any release, so it cannot ask the client's `OlderNodes`.
 */
import { saysBigintOverflow } from '../../../base/pinned-messages.ts';
import { isError, toObject } from '../../../base/realms.ts';
import type { AtomicOperation } from '../../atomic-operation.ts';
import { sendsBounds } from '../../internal/markers.ts';
import type { Kv } from '../../kv.ts';
import type { KvCallOptions, KvCommitError, KvCommitResult, KvKey } from '../../types.ts';

export type BoundedChange = Readonly<{ key: KvKey; delta: bigint; min: bigint; max?: bigint }>;

const counterMax = 2n ** 127n - 1n;
/** After a refusal, this many commits do not try bounds, which saves each a round trip. */
const skipsMax = 1000;
const skipsLeft = new WeakMap<Kv, number>();

/** Returns undefined if the client or the cluster does not support bounds yet. */
export async function withBounds<T>(kv: Kv, commit: () => Promise<T>): Promise<T | undefined> {
  if (Reflect.get(kv, sendsBounds) !== true) return undefined;
  const skips = skipsLeft.get(kv) ?? 0;
  if (skips > 0) {
    skipsLeft.set(kv, skips - 1);
    return undefined;
  }
  try {
    return await commit();
  } catch (error) {
    const { code }: { code?: unknown } = toObject(error);
    if (code !== 'UPGRADE_REQUIRED') throw error;
    skipsLeft.set(kv, skipsMax);
    return undefined;
  }
}

/** An overflow fails the commit. So this shifts `max` to the top of the range, then `min` to the bottom, then shifts back. */
export async function commitByOverflow(
  operation: AtomicOperation,
  { key, delta, min, max = counterMax }: BoundedChange,
  call: KvCallOptions,
): Promise<KvCommitResult | KvCommitError> {
  try {
    return await operation
      .increment(key, delta + counterMax - max)
      .increment(key, max - min - 2n * counterMax)
      .increment(key, min + counterMax)
      .commit(call);
  } catch (error) {
    if (isError(error) && saysBigintOverflow(error.message)) return { ok: false };
    throw error;
  }
}
