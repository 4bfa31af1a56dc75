/**
 * Checks a request's headers before its body is read: path, method, version, authorization, database, in that order.
 * The metadata exchange validates its body before its authorization, so its token is never rejected here.
 */
import {
  DatabaseNotFoundError,
  InvalidRequestError,
  UnauthenticatedError,
} from '../../api/index.ts';
import type { AccessControl, DatabaseChoice } from '../../service/index.ts';
import { textResponse } from '../http/http-port.ts';
import type { HttpAdmission, HttpHead, BufferedResponse } from '../http/http-port.ts';
import type { RequestMeter } from '../request-meter.ts';
import type { Callers } from './callers.ts';
import { toErrorResponse } from './failures.ts';
import {
  databaseNameOf,
  dataPath,
  eventualDataPath,
  hasIgnoredPath,
  isWebCall,
  plainPathOf,
} from './paths.ts';

/** The data path's endpoints, with the protocol version that introduced each. */
const firstVersions: ReadonlyMap<string, 2 | 3> = new Map(
  [dataPath, eventualDataPath].flatMap((path): [string, 2 | 3][] => [
    [`${path}/snapshot_read`, 2],
    [`${path}/atomic_write`, 2],
    [`${path}/watch`, 3],
  ]),
);

/** Must be cheap: it runs for every request, before any limit on their number applies. */
export function admitKvConnect(
  head: HttpHead,
  callers: Callers,
  requests?: RequestMeter,
): HttpAdmission {
  const known = callers.find(head);
  if (known !== undefined) return known.access.database;
  const { access } = callers;
  const rejection = rejectPath(head);
  if (rejection !== undefined) return rejection;
  try {
    if (firstVersions.has(head.path)) return admitData(head, callers);
    return access.authenticate(bearerToken(head))?.database ?? 'unauthenticated';
  } catch (error) {
    if (!firstVersions.has(head.path)) return 'unauthenticated';
    const failure = toErrorResponse(error)?.response;
    if (failure === undefined) throw error;
    requests?.operations.unknown.reject(error);
    return failure;
  }
}

function admitData(head: HttpHead, callers: Callers): number | 'unauthenticated' {
  const { access } = callers;
  requireVersion(head);
  const token = bearerToken(head);
  const opened = access.authenticate(token);
  if (opened !== undefined) {
    const id = databaseIdOf(head);
    const chosen = id === opened.databaseId ? opened : access.choose(token, { id });
    if (chosen === 'denied') throw deniedDatabase({ id });
    if (chosen !== undefined) callers.remember(head, { token, access: chosen });
    return (chosen ?? opened).database;
  }
  if (access.isRefusalFinal(token)) throw refusalOf(token, access);
  return 'unauthenticated';
}

/** Returns 404 or 405 for a request that is not KV Connect. */
export function rejectPath(head: HttpHead): BufferedResponse | undefined {
  if (firstVersions.has(head.path) || plainPathOf(head.path) === '/') {
    return head.method === 'POST' ? undefined : { status: 405, body: new Uint8Array() };
  }
  const isServed = isWebCall(head) || databaseNameOf(head) !== undefined || hasIgnoredPath(head);
  return isServed ? undefined : textResponse(404, 'Resource not found.');
}

/** Throws `InvalidRequestError`. */
export function requireVersion({ path, header }: HttpHead): void {
  const version = header('x-denokv-version');
  if (version !== '2' && version !== '3') {
    throw new InvalidRequestError('Expected protocol version 2.');
  }
  if (Number(version) < (firstVersions.get(path) ?? 2)) {
    throw new InvalidRequestError('Expected protocol version 3.');
  }
}

/** Throws `UnauthenticatedError`. */
export function bearerToken({ header }: Pick<HttpHead, 'header'>): string {
  const authorization = header('authorization');
  // Fast path for the spelling that all clients use.
  if (authorization?.startsWith('Bearer ') === true) return authorization.slice(7);
  const space = authorization?.indexOf(' ') ?? -1;
  if (authorization === undefined || space === -1) {
    throw new UnauthenticatedError('Malformed authorization header.');
  }
  if (authorization.slice(0, space).toLowerCase() !== 'bearer') throw invalidToken();
  return authorization.slice(space + 1);
}

export function databaseIdOf({ header }: HttpHead): string {
  return header('x-denokv-database-id')?.toLowerCase() ?? '';
}

/** The same whether or not the database exists. */
export function deniedDatabase(choice: DatabaseChoice): Error {
  if ('id' in choice) return new InvalidRequestError('Invalid database id.');
  return new DatabaseNotFoundError(
    `There is no database ${JSON.stringify(choice.name.slice(0, 128))} that this token can open.`,
  );
}

/** For a token that `authenticate` rejects. */
export function refusalOf(token: string, access: AccessControl): UnauthenticatedError {
  return access.hasExpired?.(token) === true
    ? new UnauthenticatedError('The access token has expired.')
    : invalidToken();
}

function invalidToken(): UnauthenticatedError {
  return new UnauthenticatedError('Invalid access token.');
}
