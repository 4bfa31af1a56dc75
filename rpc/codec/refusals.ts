/** The errors of writes that apply has refused. */
import {
  IndexConflictError,
  IndexNotReadyError,
  MutationRejectedError,
  OutOfOrderError,
  OverloadedError,
  QuotaExceededError,
  UniqueViolationError,
} from '../../api/index.ts';
import type { Refusal } from '../../api/model/index.ts';

const errors = {
  UNIQUE_VIOLATION: UniqueViolationError,
  INDEX_NOT_READY: IndexNotReadyError,
  INDEX_CONFLICT: IndexConflictError,
  OVERLOADED: OverloadedError,
  QUOTA_EXCEEDED: QuotaExceededError,
  OUT_OF_ORDER: OutOfOrderError,
};

export function toRefusalError({ code, message }: Refusal): Error {
  return code === undefined ? new MutationRejectedError(message) : new errors[code](message);
}
