/** Converts between errors and the failures of calls. Neither names a leader, which would be that of another group. */
import { DatabaseMovingError, NoLeaderError, OutcomeUnknownError } from '../../api/index.ts';
import { decodeFailureDetail, encodeFailure } from '../../api/wire/index.ts';
import { errorCodes } from '../../base/error-codes.ts';
import { defineError, type KvorumError, factsOf } from '../../base/errors.ts';
import type { CallFailure } from '../../net/index.ts';
import { isRequestCode } from '../../service/index.ts';

/** By code. */
const errorClasses = new Map<string, new (message: string) => KvorumError>(
  Object.keys(errorCodes)
    .filter(isRequestCode)
    .map((code) => [code, defineError('RelayedError', code)]),
);

export function failureOf(error: unknown): CallFailure {
  const { grpcCode, message, details } = encodeFailure(error, undefined);
  return { code: grpcCode, message, details };
}

export function codeOfFailure({ details }: Pick<CallFailure, 'details'>): string | undefined {
  return details && decodeFailureDetail(details)?.code;
}

/** The result is always meant for a client: another node's bug or damage must not end this one. */
export function errorOf({ message, details }: Omit<CallFailure, 'code'>): KvorumError {
  const detail = details && decodeFailureDetail(details);
  const RelayedError = detail && errorClasses.get(detail.code);
  if (detail === undefined || RelayedError === undefined)
    return new OutcomeUnknownError(`the node that serves the database failed: ${message}`);
  if (detail.code === 'DATABASE_MOVING') return new DatabaseMovingError(message);
  return detail.code === 'NO_LEADER'
    ? Object.assign(new NoLeaderError(message), factsOf(detail))
    : Object.assign(new RelayedError(message), { outcome: detail.outcome }, factsOf(detail));
}
