/**
 * Converts a failed gRPC call to a `KvorumCallError`, using the node's error details if there are any. Without them,
 * the outcome is "not-applied" only if the request was never sent or gRPC rejected it before any handler ran.
 */
import type { CallEnd } from '../../base/call-end.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { decodeFailureDetail } from '../../api/wire/status.ts';
import { KvorumCallError } from './errors.ts';

/** Codes that gRPC returns before a handler runs. Not RESOURCE_EXHAUSTED: a proxy may return that after forwarding. */
const preHandlerCodes: ReadonlySet<number> = new Set([
  grpcCodes.INVALID_ARGUMENT,
  grpcCodes.UNIMPLEMENTED,
]);

/** What a proxy returns while it reaches no node. Any other HTTP status means that the server is not a node. */
const transientStatuses: ReadonlySet<number> = new Set([429, 502, 503, 504]);

/** Returns true if the response was plain HTTP: from a node's HTTP port, or from another web server. */
export function isNonGrpcServer({ httpStatus }: Pick<KvorumCallError, 'httpStatus'>): boolean {
  return httpStatus !== undefined && !transientStatuses.has(httpStatus);
}

export function statusError(
  end: Extract<CallEnd, { kind: 'responded' }>,
  endpoint: string,
): KvorumCallError {
  const { code: grpcCode, message, details } = end;
  return new KvorumCallError(message, {
    code: grpcCode === grpcCodes.DEADLINE_EXCEEDED ? 'DEADLINE_EXCEEDED' : 'GRPC',
    retryable: grpcCode === grpcCodes.UNAVAILABLE,
    outcome: preHandlerCodes.has(grpcCode) ? 'not-applied' : 'unknown',
    grpcCode,
    endpoint,
    ...(details && decodeFailureDetail(details)),
  });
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
