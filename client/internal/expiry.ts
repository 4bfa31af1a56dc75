/** Validates the expiry given to `setExpiry`. */
import { isA } from '../../base/realms.ts';
import type { Expiry } from '../../api/model/index.ts';
import { badArgument } from './keys.ts';

/** March 1973. A smaller time is almost surely in seconds, and would delete the entry at once. */
const expireAtMsMin = 1e11;
/** The largest `Date`. */
const expiryMsMax = 8.64e15;

/** Returns undefined for never. Throws `TypeError`: a forgotten or misspelled expiry must not clear the stored one. */
export function planExpiry(
  expiry: { readonly expireIn?: unknown; readonly expireAt?: unknown } | null | undefined,
): Expiry | undefined {
  if (expiry === null) return undefined;
  const { expireIn, expireAt } = expiry ?? {};
  if ((expireIn === undefined) === (expireAt === undefined)) {
    throw new TypeError('an expiry must be { expireIn }, { expireAt }, or null for never');
  }
  if (expireIn !== undefined) return { kind: 'in', ms: checkMs('expireIn', expireIn) };
  if (isA(expireAt, 'Date')) {
    // On the wire, 0 means never.
    return { kind: 'at', ms: checkMs('expireAt', Math.max(1, expireAt.getTime())) };
  }
  const ms = checkMs('expireAt', expireAt);
  if (ms < expireAtMsMin) {
    throw badArgument('expireAt counts milliseconds since 1970, not seconds', ms);
  }
  return { kind: 'at', ms };
}

export function checkCount(name: string, count: unknown): asserts count is number {
  if (typeof count !== 'number' || !Number.isInteger(count) || count < 0) {
    throw badArgument(`${name} must be a non-negative integer`, count);
  }
}

function checkMs(name: string, ms: unknown): number {
  checkCount(name, ms);
  if (ms > expiryMsMax) throw new TypeError(`${name} is too large: ${ms}`);
  return ms;
}
