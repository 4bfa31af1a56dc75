/** Below cluster version 5, a batch may have each key only once, and no expiry. The last release that needs this is 0.4.0. */
import type { Mutation } from '../../api/model/index.ts';
import { fingerprintOf } from '../../base/byte-arrays.ts';

/** Returns how many of the first mutations make a batch that such a cluster accepts. */
export function countPlain(mutations: readonly Mutation[]): number {
  const keys = new Set<number>();
  const end = mutations.findIndex(
    (mutation, at) => expires(mutation) || keys.add(fingerprintOf(mutation.key)).size === at,
  );
  return end === -1 ? mutations.length : Math.max(1, end);
}

/** For a batch that was refused with `code`. */
export function lacksRepeatedKeys(code: string, batch: readonly Mutation[]): boolean {
  return ['INVALID_REQUEST', 'UPGRADE_REQUIRED'].includes(code) && countPlain(batch) < batch.length;
}

export function expires(mutation: Mutation): boolean {
  return mutation.kind === 'set' && mutation.expiry !== undefined;
}
