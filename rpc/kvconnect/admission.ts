/**
 * Checks a request's headers before its body is read: path, method, version, authorization, database, in that order.
 * The metadata exchange validates its body before its authorization, so its token is never rejected here.
 */
import { InvalidRequestError } from '../../api/index.ts';
import { encodeFailure } from '../../api/wire/index.ts';
import type { AccessControl, Credentials } from '../../service/index.ts';
import { textResponse } from '../http/http-port.ts';
import type { HttpAdmission, HttpHandler, HttpHead, BufferedResponse } from '../http/http-port.ts';
import { failureResponse } from '../http/web-call.ts';
import type { RequestMeter } from '../request-meter.ts';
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
  access: AccessControl,
  requests?: RequestMeter,
): HttpAdmission {
  const rejection = rejectPath(head);
  if (rejection !== undefined) return rejection;
  try {
    const grant = firstVersions.has(head.path)
      ? access.admit(dataCredentialsOf(head), 'httpById')
      : undefined;
    return grant ?? admissionOf(access, credentialsOf(head));
  } catch (error) {
    const failure = toErrorResponse(error)?.response;
    if (failure === undefined) throw error;
    requests?.operations.unknown.reject(error);
    return failure;
  }
}

/**
 * Responds to a request whose body was dropped because its token was not known: 401 if the token is wrong, else 503.
 * Clients repeat a 503 forever, so it must not be sent for a wrong token.
 */
export function makeDroppedBodyHandler(access: AccessControl): HttpHandler {
  return async (request) => {
    try {
      await access.authorize(credentialsOf(request), 'http');
      return textResponse(
        503,
        'This node had not applied the token yet. Nothing was written. Try again.',
      );
    } catch (error) {
      const failure = toErrorResponse(error);
      if (failure === undefined) throw error;
      if (!isWebCall(request)) return failure.response;
      // To a gRPC-Web client, a plain 401 may come from a proxy that has passed the write on.
      const { grpcCode, message, details } = encodeFailure(error, undefined);
      return failureResponse({ code: grpcCode, message, details });
    }
  };
}

export function admissionOf(access: AccessControl, credentials: Credentials): HttpAdmission {
  const rights = access.authenticate(credentials);
  return rights ? { database: rights.database, user: rights.prefixes?.user } : 'unauthenticated';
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
function requireVersion({ path, header }: HttpHead): void {
  const version = header('x-denokv-version');
  if (version !== '2' && version !== '3') {
    throw new InvalidRequestError('Expected protocol version 2.');
  }
  if (Number(version) < (firstVersions.get(path) ?? 2)) {
    throw new InvalidRequestError('Expected protocol version 3.');
  }
}

export function credentialsOf({ header, identity }: HttpHead, database?: string): Credentials {
  return { authorization: header('authorization'), database, identity };
}

/** For the data path. Throws `InvalidRequestError` for a wrong version. */
export function dataCredentialsOf(head: HttpHead): Credentials {
  requireVersion(head);
  return credentialsOf(head, head.header('x-denokv-database-id') ?? '');
}
