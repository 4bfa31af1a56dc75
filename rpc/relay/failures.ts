/** Converts between errors and the failures of calls. Neither names a leader, which would be that of another group. */
import { DatabaseMovingError, NoLeaderError, OutcomeUnknownError } from '../../api/index.ts';
import { decodeFailureDetail, encodeFailure, type FailureDetail } from '../../api/wire/index.ts';
import { statusesOf } from '../../base/error-codes.ts';
import { KvorumError, type WriteOutcome } from '../../base/errors.ts';
import type { CallFailure } from '../../net/index.ts';

class RelayedError extends KvorumError {
  override readonly name = 'RelayedError';
  readonly code: string;
  readonly retryable: boolean;
  readonly outcome: WriteOutcome;

  constructor(message: string, detail: FailureDetail) {
    super(message);
    this.code = detail.code;
    this.retryable = detail.retryable;
    this.outcome = detail.outcome;
  }
}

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
  if (detail === undefined || statusesOf(detail.code).grpc === undefined)
    return new OutcomeUnknownError(`the node that serves the database failed: ${message}`);
  if (detail.code === 'DATABASE_MOVING') return new DatabaseMovingError(message);
  return detail.code === 'NO_LEADER'
    ? new NoLeaderError(message)
    : new RelayedError(message, detail);
}
