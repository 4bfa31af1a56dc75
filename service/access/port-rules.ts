/** How the two client ports differ in reading a token, and in refusing it. Errors never contain a token. */
import {
  DatabaseNotFoundError,
  InvalidRequestError,
  limits,
  PermissionDeniedError,
  UnauthenticatedError,
} from '../../api/index.ts';
import type { RequiredAccess } from '../ports/access.ts';

export type PortRules = {
  /** How long one read barrier waits for a leader. */
  readonly holdMs: number;
  readonly tokenOf: (authorization: string) => string | undefined;
  readonly invalid: string;
  readonly expired: string;
};

export const grpcRules: PortRules = {
  holdMs: limits.electionHoldMs,
  tokenOf: bearerOf,
  invalid: 'the token is not valid: it is wrong, has expired, or was revoked',
  expired: 'the token has expired',
};

export const httpRules: PortRules = {
  holdMs: 5000,
  tokenOf: (authorization) =>
    /^bearer /i.test(authorization) ? authorization.slice(7) : undefined,
  invalid: 'Invalid access token.',
  expired: 'The access token has expired.',
};

export function rulesOf(need: RequiredAccess): PortRules {
  return need === 'http' || need === 'httpById' ? httpRules : grpcRules;
}

/** Returns the token of "Bearer TOKEN", or undefined for any other value. */
export function bearerOf(authorization: string): string | undefined {
  // A signed token is long, and a pattern scans it far more slowly than `includes`.
  const [scheme] = /^bearer +/i.exec(authorization) ?? [authorization];
  const token = authorization.slice(scheme.length);
  return token === '' || token.includes(' ') ? undefined : token;
}

/** For the HTTP port. Throws `UnauthenticatedError`. */
export function requireBearer(authorization = ''): string {
  const token = httpRules.tokenOf(authorization);
  if (token !== undefined) return token;
  throw new UnauthenticatedError(
    authorization.includes(' ') ? httpRules.invalid : 'Malformed authorization header.',
  );
}

/** The same whether or not the database exists. */
export function deniedDatabase(need: RequiredAccess, name: string): Error {
  if (need === 'httpById') return new InvalidRequestError('Invalid database id.');
  if (need !== 'http')
    return new PermissionDeniedError('the token does not grant access to the requested database');
  return new DatabaseNotFoundError(
    `There is no database ${JSON.stringify(name.slice(0, 128))} that this token can open.`,
  );
}
