/** A node's UNIMPLEMENTED has error details. A proxy's has none, and may follow a write that the proxy has passed on. */
import { encodeStatus } from '../../api/wire/index.ts';
import { grpcCodes, type ErrorCode } from '../../base/error-codes.ts';
import { describeUnknownMethod } from '../../base/pinned-messages.ts';
import type { CallFailure } from '../../net/index.ts';
import { WriteOutcome } from '../../protos/gen/kv.ts';

/** The clients of release 0.6.0 recognize `message` by its first words. */
export function unimplemented(message: string, code: ErrorCode): CallFailure {
  const outcome = WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
  const detail = { code, outcome, retryable: code === 'NO_LEADER' };
  const { details } = encodeStatus({ code: grpcCodes.UNIMPLEMENTED, message, detail });
  return { code: grpcCodes.UNIMPLEMENTED, message, details };
}

export function unknownMethod(path: string): CallFailure {
  return unimplemented(describeUnknownMethod(path), 'UPGRADE_REQUIRED');
}
