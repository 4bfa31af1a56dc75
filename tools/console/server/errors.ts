/** Turns whatever a route throws into a status and an `ApiFailure`. */
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import { statusesOf } from '../../../base/error-codes.ts';
import { KvorumError, reasonOf } from '../../../base/errors.ts';
import { withoutHeaderHint } from '../../../base/pinned-messages.ts';
import type { ApiFailure, InputPlace } from './types.ts';
import { inConsoleWords } from './wording.ts';

/** The console itself rejects the request. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly status: ContentfulStatusCode;
  readonly code: string;
  readonly at: InputPlace | undefined;

  constructor(status: ContentfulStatusCode, code: string, message: string, at?: InputPlace) {
    super(message);
    this.status = status;
    this.code = code;
    this.at = at;
  }
}

export function invalidRequest(message: string, at?: InputPlace): ApiError {
  return new ApiError(400, 'INVALID_REQUEST', message, at);
}

/** For a route that `Capabilities` rules out. */
export function notApplicable(message: string): ApiError {
  return new ApiError(404, 'NOT_APPLICABLE', message);
}

type Failure = { readonly status: ContentfulStatusCode; readonly body: ApiFailure };

/** With `isWrite`, a failure that is not known to have changed nothing becomes `OUTCOME_UNKNOWN`. */
export function describeFailure(
  error: unknown,
  { isWrite }: { readonly isWrite: boolean },
): Failure {
  if (error instanceof ApiError) return failure(error.status, error.code, error.message, error.at);
  const isKnown = error instanceof KvorumError;
  const reason = isKnown
    ? inConsoleWords(error.message)
    : `the console has a bug, so please report this (${reasonOf(error)})`;
  if (isWrite && !(isKnown && error.outcome === 'not-applied')) {
    const message = `${reason}; the change may have been made, so look before you repeat it`;
    return failure(isKnown ? 504 : 500, 'OUTCOME_UNKNOWN', message);
  }
  if (!isKnown) return failure(500, 'INTERNAL', reason);
  // A read changes nothing, so its outcome is never unknown.
  if (!isWrite && error.code === 'OUTCOME_UNKNOWN') return failure(503, 'UNREACHABLE', reason);
  const status = statusesOf(error.code).console ?? (error.retryable ? 503 : 502);
  return failure(status, error.code, explain(error));
}

/** Replaces a node's hint about a request header, which the console's user cannot set. */
export function explain({ code, message }: KvorumError): string {
  if (code !== 'UNAUTHENTICATED') return inConsoleWords(message);
  return `${withoutHeaderHint(message)}; start the console again with --token-file`;
}

function failure(
  status: ContentfulStatusCode,
  code: string,
  message: string,
  at?: InputPlace,
): Failure {
  return { status, body: { error: { code, message, ...(at && { at }) } } };
}
