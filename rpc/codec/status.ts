/**
 * The only mapping between Kvorum's errors and gRPC. An error travels as a status code, a message, and a
 * google.rpc.Status with one ErrorDetail in the trailer `grpc-status-details-bin`.
 */
import { KvorumError, type WriteOutcome } from '../../base/errors.ts';
import { kvorum } from '../../protos/gen/kv.js';

const { ErrorDetail, StatusDetails } = kvorum.kv.v1;

const errorDetailType = 'type.googleapis.com/kvorum.kv.v1.ErrorDetail';

/** The gRPC status codes in use. */
export const grpcCodes = {
  OK: 0,
  CANCELLED: 1,
  UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  ALREADY_EXISTS: 6,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  ABORTED: 10,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  UNAUTHENTICATED: 16,
} as const;

/**
 * OUTCOME_UNKNOWN maps to UNKNOWN, which nothing retries automatically. Service meshes and clients retry UNAVAILABLE,
 * and ABORTED suggests that the write did not happen.
 */
const codeTable: Readonly<Record<string, number>> = {
  INVALID_REQUEST: grpcCodes.INVALID_ARGUMENT,
  LIMIT_EXCEEDED: grpcCodes.INVALID_ARGUMENT,
  MUTATION_REJECTED: grpcCodes.INVALID_ARGUMENT,
  NODE_ENDED: grpcCodes.FAILED_PRECONDITION,
  DIVERGED: grpcCodes.FAILED_PRECONDITION,
  CHANGES_OFF: grpcCodes.FAILED_PRECONDITION,
  UPGRADE_REQUIRED: grpcCodes.FAILED_PRECONDITION,
  BACKUP_TARGET: grpcCodes.FAILED_PRECONDITION,
  NOT_A_BLOB: grpcCodes.FAILED_PRECONDITION,
  BLOB_GONE: grpcCodes.ABORTED,
  SESSION_EXPIRED: grpcCodes.FAILED_PRECONDITION,
  SESSION_STALE: grpcCodes.FAILED_PRECONDITION,
  SESSION_MISUSE: grpcCodes.INVALID_ARGUMENT,
  NO_LEADER: grpcCodes.UNAVAILABLE,
  STOPPING: grpcCodes.UNAVAILABLE,
  VIEW_ENDED: grpcCodes.UNAVAILABLE,
  TOO_STALE: grpcCodes.UNAVAILABLE,
  OVERLOADED: grpcCodes.RESOURCE_EXHAUSTED,
  DISK_FULL: grpcCodes.RESOURCE_EXHAUSTED,
  ANSWER_TOO_LARGE: grpcCodes.RESOURCE_EXHAUSTED,
  SLOW_READER: grpcCodes.RESOURCE_EXHAUSTED,
  DEADLINE_EXCEEDED: grpcCodes.DEADLINE_EXCEEDED,
  OUTCOME_UNKNOWN: grpcCodes.UNKNOWN,
  NOT_LEADER: grpcCodes.FAILED_PRECONDITION,
  WRONG_CLUSTER: grpcCodes.FAILED_PRECONDITION,
  MEMBERSHIP_BUSY: grpcCodes.UNAVAILABLE,
  MEMBERSHIP_CHANGED: grpcCodes.ABORTED,
  WOULD_LOSE_QUORUM: grpcCodes.FAILED_PRECONDITION,
  MEMBER_NOT_FOUND: grpcCodes.NOT_FOUND,
  LEARNER_BEHIND: grpcCodes.FAILED_PRECONDITION,
  NODE_UNREACHABLE: grpcCodes.UNAVAILABLE,
  TRANSFER_FAILED: grpcCodes.ABORTED,
  UNAUTHENTICATED: grpcCodes.UNAUTHENTICATED,
  PERMISSION_DENIED: grpcCodes.PERMISSION_DENIED,
  DATABASE_NOT_FOUND: grpcCodes.NOT_FOUND,
  TOKEN_NOT_FOUND: grpcCodes.NOT_FOUND,
  ALREADY_EXISTS: grpcCodes.ALREADY_EXISTS,
  CATALOG_FULL: grpcCodes.RESOURCE_EXHAUSTED,
};

/** Returns false for a bug or a failure of this node, as opposed to an error meant for the client. */
export function isReportable(error: unknown): boolean {
  return error instanceof KvorumError && error.code in codeTable;
}

export type GrpcFailure = {
  readonly grpcCode: number;
  readonly message: string;
  /** The value of the trailer. */
  readonly details: Uint8Array;
};

/** The failure of one pipelined request. */
export type PipelineFailure = {
  readonly code: number;
  readonly message: string;
  readonly detail: kvorum.kv.v1.IErrorDetail;
};

/** A decoded `ErrorDetail`. */
export type FailureDetail = {
  readonly code: string;
  readonly outcome: WriteOutcome;
  readonly retryable: boolean;
  /** host:port of the leader's gRPC listener, if the node knew one. */
  readonly leader: string | undefined;
};

/**
 * Encodes an error for the client. An error that is not in `codeTable` is a bug or a failure of this node, and the
 * client learns only that the outcome is unknown.
 */
export function encodeFailure(error: unknown, leader: string | undefined): GrpcFailure {
  const { code, message, detail } = describeFailure(error, leader);
  const value = ErrorDetail.encode(detail).finish();
  const details = StatusDetails.encode({
    code,
    message,
    details: [{ typeUrl: errorDetailType, value }],
  }).finish();
  return { grpcCode: code, message, details };
}

/** Like `encodeFailure`, without encoding the detail. */
export function describeFailure(error: unknown, leader: string | undefined): PipelineFailure {
  const grpcCode = error instanceof KvorumError ? codeTable[error.code] : undefined;
  if (error instanceof KvorumError && grpcCode !== undefined) {
    return makeFailure(grpcCode, error.message, { ...pickDetail(error), leader });
  }
  if (error instanceof KvorumError && error.code === 'CORRUPTION') {
    // Retryable, since another node can serve the call. The error's own message would reveal file paths.
    const detail = { code: error.code, outcome: 'unknown', retryable: true, leader } as const;
    return makeFailure(grpcCodes.INTERNAL, "this node's data is corrupt", detail);
  }
  return makeFailure(grpcCodes.INTERNAL, 'internal error', {
    code: 'INTERNAL',
    outcome: 'unknown',
    retryable: false,
    leader,
  });
}

/** Returns undefined if the trailer is not Kvorum's. Never throws. */
export function decodeFailureDetail(trailer: Uint8Array): FailureDetail | undefined {
  try {
    for (const any of StatusDetails.decode(trailer).details) {
      if (any.typeUrl !== errorDetailType || !any.value) continue;
      return readDetail(ErrorDetail.decode(any.value));
    }
  } catch {
    // Not a google.rpc.Status: another program sent the response.
  }
  return undefined;
}

/** Treats every outcome other than an explicit NOT_APPLIED as unknown. */
export function readDetail(detail: kvorum.kv.v1.IErrorDetail): FailureDetail {
  const notApplied = kvorum.kv.v1.WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
  return {
    code: detail.code ?? '',
    outcome: detail.outcome === notApplied ? 'not-applied' : 'unknown',
    retryable: detail.retryable ?? false,
    leader: detail.leader === '' ? undefined : (detail.leader ?? undefined),
  };
}

function pickDetail({ code, outcome, retryable }: KvorumError): Omit<FailureDetail, 'leader'> {
  return { code, outcome, retryable };
}

function makeFailure(code: number, message: string, detail: FailureDetail): PipelineFailure {
  return {
    code,
    message,
    detail: {
      code: detail.code,
      outcome:
        detail.outcome === 'not-applied'
          ? kvorum.kv.v1.WriteOutcome.WRITE_OUTCOME_NOT_APPLIED
          : kvorum.kv.v1.WriteOutcome.WRITE_OUTCOME_UNKNOWN,
      retryable: detail.retryable,
      leader: detail.leader ?? '',
    },
  };
}
