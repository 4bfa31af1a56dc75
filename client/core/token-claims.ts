/** What a client reads from its own token. Nothing is verified here: only a node decides whether a token is valid. */
import { toObject } from '../../base/realms.ts';

type Claims = {
  readonly [Name in 'iss' | 'aud' | 'sub' | 'iat' | 'exp' | 'read' | 'write']?: unknown;
};

/** If a new token has less time left by the device's clock, that clock is probably wrong. */
const plausibleMsMin = 1000;

/** A stored token has no claims. */
function claimsOf(token = ''): Claims {
  const [, payload = ''] = token.split('.');
  try {
    return toObject(JSON.parse(atob(payload.replaceAll('-', '+').replaceAll('_', '/'))));
  } catch {
    return {};
  }
}

/**
 * Returns how long a token that arrives at `nowMs` will last, or infinity if that is unknown. `exp - iat` does not depend
 * on the device's clock, but is too long for a token that `mayBeOld`.
 */
export function lifetimeOf(token: string, nowMs: number, mayBeOld: boolean): number {
  const { iat, exp } = claimsOf(token);
  if (typeof exp !== 'number') return Infinity;
  const wholeMs = typeof iat === 'number' && iat < exp ? 1000 * (exp - iat) : Infinity;
  const leftMs = 1000 * exp - nowMs;
  const usesClock = (mayBeOld || wholeMs === Infinity) && leftMs >= plausibleMsMin;
  return usesClock ? Math.min(leftMs, wholeMs) : wholeMs;
}

export function subjectOf(token: string | undefined): string | undefined {
  const { sub } = claimsOf(token);
  return typeof sub === 'string' ? sub : undefined;
}

/** A node ignores the `iss` of a token with its own prefixes, so a backend may vary it. */
function issuerOf({ iss, read, write }: Claims): unknown {
  return (read ?? write) === undefined ? iss : undefined;
}

/** Two tokens that name nobody, such as stored tokens, count as a renewal. */
export function isOtherUser(one: string, other: string): boolean {
  return (subjectOf(one) ?? subjectOf(other)) !== undefined && !isSameUser(one, other);
}

/** Returns true if the two tokens are known to share their idempotency keys and the ids of their blobs. */
export function isSameUser(one: string | undefined, other: string | undefined): boolean {
  if (one === other) return true;
  const [first, second] = [claimsOf(one), claimsOf(other)];
  return (
    typeof first.sub === 'string' &&
    first.sub === second.sub &&
    issuerOf(first) === issuerOf(second) &&
    String(first.aud) === String(second.aud)
  );
}
