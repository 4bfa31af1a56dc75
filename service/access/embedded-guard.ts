/**
 * For a database inside its only client's process. A call without a token may do everything. A test may act as a user with
 * a token, whose claims count as on a server, but whose signature and audience are not checked.
 */
import { UnauthenticatedError } from '../../api/index.ts';
import type { CallGuard, Credentials, Grant } from '../ports/access.ts';
import { defaultAccess, openGuard } from './access.ts';
import { KeyPrefixes, type IndexLookup } from './key-prefixes.ts';
import { bearerOf, grpcRules } from './port-rules.ts';
import { parseClaims } from './token-claims.ts';

export function embeddedGuard(state: () => IndexLookup, now: () => number): CallGuard {
  const grants = new WeakMap<Credentials, Grant>();
  const grantOf = (authorization: string): Grant => {
    const claims = parseClaims(bearerOf(authorization) ?? '');
    const problem = 'problem' in claims ? claims.problem : claims.provider?.problem;
    if ('problem' in claims || problem !== undefined)
      throw new UnauthenticatedError(`the token is not valid: ${problem}`);
    const { subject, read, write, expiresMs } = claims;
    const prefixes = new KeyPrefixes({ database: 0, secret: '', subject, read, write }, state);
    const recheck = (): void => {
      if (now() >= expiresMs) throw new UnauthenticatedError(grpcRules.expired);
    };
    return { database: 0, isReadOnly: false, prefixes, expiresMs, user: prefixes.user, recheck };
  };
  const authorize = (credentials: Credentials): Grant => {
    if (credentials.authorization === undefined) return defaultAccess;
    const grant = grants.get(credentials) ?? grantOf(credentials.authorization);
    grants.set(credentials, grant);
    grant.recheck();
    return grant;
  };
  return { ...openGuard, authorize, admit: authorize };
}
