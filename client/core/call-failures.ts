/**
 * Converts a failed gRPC call to a `KvorumCallError`, using the node's error details if there are any. Without them,
 * the outcome is "not-applied" only if the request was never sent, or the node says that it lacks the method. A status alone
 * proves nothing: nginx responds with 404 or 405 after a node has timed out, if its `error_page` is missing or static.
 */
import type { CallEnd } from '../../base/call-end.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { saysUnknownMethod } from '../../base/pinned-messages.ts';
import { decodeFailureDetail } from '../../api/wire/status.ts';
import { KvorumCallError } from './errors.ts';

/** With these HTTP statuses and gRPC codes, a proxy usually refuses a request without passing it on. */
const refusalStatuses: readonly number[] = [400, 401, 403, 404, 405, 413, 415, 431];
const refusalCodes: readonly number[] = [
  grpcCodes.INVALID_ARGUMENT,
  grpcCodes.NOT_FOUND,
  grpcCodes.PERMISSION_DENIED,
  grpcCodes.UNIMPLEMENTED,
  grpcCodes.UNAUTHENTICATED,
];

const bareCodes: Readonly<Record<number, string>> = {
  [grpcCodes.DEADLINE_EXCEEDED]: 'DEADLINE_EXCEEDED',
  [grpcCodes.UNAUTHENTICATED]: 'UNAUTHENTICATED',
};

/** What a proxy returns while it reaches no node. Any other HTTP status means that the server is not a node. */
const transientStatuses: ReadonlySet<number> = new Set([429, 502, 503, 504]);

/** Returns true if the response was plain HTTP: from a node's HTTP port, or from another web server. */
export function isNonGrpcServer({ httpStatus }: Pick<KvorumCallError, 'httpStatus'>): boolean {
  return httpStatus !== undefined && !transientStatuses.has(httpStatus);
}

/** Returns true for a refusal without a node's error details. Retrying it rarely helps, and its outcome is unknown. */
export function isBareRefusal(error: unknown): error is KvorumCallError {
  if (!(error instanceof KvorumCallError) || error.outcome !== 'unknown') return false;
  const { code, grpcCode, httpStatus = 0 } = error;
  const isBare = code === 'GRPC' || code === 'UNAUTHENTICATED';
  return isBare && (refusalStatuses.includes(httpStatus) || refusalCodes.includes(grpcCode));
}

/** For a response to a gRPC-Web call that is plain HTTP. With `hasOthers`, a refusal is retried at another URL. */
export function httpError(
  httpStatus: number,
  endpoint: string,
  hasOthers: boolean,
): KvorumCallError {
  if (httpStatus === 401) {
    const message = 'Invalid access token.';
    return statusError({ kind: 'responded', code: grpcCodes.UNAUTHENTICATED, message }, endpoint);
  }
  const why = httpStatus === 431 ? 'as the token is too long' : 'not as a Kvorum database';
  return new KvorumCallError(`${endpoint} responded with HTTP status ${httpStatus}, ${why}`, {
    code: 'GRPC',
    retryable: hasOthers || !refusalStatuses.includes(httpStatus),
    outcome: 'unknown',
    grpcCode: grpcCodes.UNAVAILABLE,
    endpoint,
    httpStatus,
  });
}

export function statusError(
  end: Extract<CallEnd, { kind: 'responded' }>,
  endpoint: string,
): KvorumCallError {
  const { code: grpcCode, message, details } = end;
  const lacksMethod = grpcCode === grpcCodes.UNIMPLEMENTED && saysUnknownMethod(message);
  const advice = lacksMethod ? `; if ${endpoint} runs an older release, finish the upgrade` : '';
  return new KvorumCallError(message + advice, {
    code: lacksMethod ? 'UPGRADE_REQUIRED' : (bareCodes[grpcCode] ?? 'GRPC'),
    // A proxy has no route while it reloads its configuration.
    retryable: grpcCode === grpcCodes.UNAVAILABLE || grpcCode === grpcCodes.NOT_FOUND,
    outcome: lacksMethod ? 'not-applied' : 'unknown',
    grpcCode,
    endpoint,
    ...(details && decodeFailureDetail(details)),
  });
}

/** Returns true if a node, and not a proxy, has refused a method that the node lacks. */
export function isUnknownMethod(error: unknown): error is KvorumCallError {
  if (!(error instanceof KvorumCallError)) return false;
  return error.grpcCode === grpcCodes.UNIMPLEMENTED && error.outcome === 'not-applied';
}

export function toCallError(end: CallEnd, endpoint: string): KvorumCallError {
  if (end.kind === 'responded') return statusError(end, endpoint);
  const { message } = end;
  const httpStatus = end.kind === 'unknown' ? end.httpStatus : undefined;
  return new KvorumCallError(message, {
    code: 'GRPC',
    retryable: !isNonGrpcServer({ httpStatus }),
    outcome: end.kind === 'unsent' ? 'not-applied' : 'unknown',
    grpcCode: grpcCodes.UNAVAILABLE,
    endpoint,
    httpStatus,
  });
}

/** For the status OK without a message, which would decode as an absent key, an empty list or a success. */
export function emptyResponseError(endpoint: string): KvorumCallError {
  return toCallError(
    { kind: 'unknown', reason: 'malformed', message: `${endpoint} sent no response` },
    endpoint,
  );
}

export function deadlineError(endpoint: string, wasSent: boolean, hint = ''): KvorumCallError {
  return new KvorumCallError(`no response before the deadline${hint}`, {
    code: 'DEADLINE_EXCEEDED',
    retryable: false,
    outcome: wasSent ? 'unknown' : 'not-applied',
    grpcCode: grpcCodes.DEADLINE_EXCEEDED,
    endpoint,
  });
}

export function cancelledError(endpoint: string, wasSent: boolean): KvorumCallError {
  return new KvorumCallError('the caller cancelled the call', {
    code: 'GRPC',
    retryable: false,
    outcome: wasSent ? 'unknown' : 'not-applied',
    grpcCode: grpcCodes.CANCELLED,
    endpoint,
  });
}

/** A proxy or a web firewall may refuse a batch for its size or for one call's contents, and admit the other calls. */
export function isRefusedForBody(error: unknown): error is KvorumCallError {
  return error instanceof KvorumCallError && [400, 403, 413].includes(error.httpStatus ?? 0);
}
