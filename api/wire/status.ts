/**
 * The only mapping between Kvorum's errors and gRPC. An error travels as a status code, a message, and a
 * google.rpc.Status with one ErrorDetail in the trailer `grpc-status-details-bin`.
 */
import { grpcCodes, statusesOf } from '../../base/error-codes.ts';
import { KvorumError, type WriteOutcome, factsOf, type ErrorFacts } from '../../base/errors.ts';
import { indexNamedBy } from '../../base/pinned-messages.ts';
import * as wire from '../../protos/gen/kv.ts';

const errorDetailType = 'type.googleapis.com/kvorum.kv.v1.ErrorDetail';

/** Returns false for a bug or a failure of this node, as opposed to an error meant for the client. */
export function isReportable(error: unknown): boolean {
  return error instanceof KvorumError && statusesOf(error.code).grpc !== undefined;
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
  readonly detail: wire.IErrorDetail;
};

/** A decoded `ErrorDetail`. */
export type FailureDetail = ErrorFacts & {
  readonly code: string;
  readonly outcome: WriteOutcome;
  readonly retryable: boolean;
  /** host:port of the leader's gRPC listener, if the node knew one. */
  readonly leader: string | undefined;
};

/**
 * Encodes an error for the client. An error without a gRPC status is a bug or a failure of this node, and the
 * client learns only that the outcome is unknown.
 */
export function encodeFailure(error: unknown, leader: string | undefined): GrpcFailure {
  return encodeStatus(describeFailure(error, leader));
}

export function encodeStatus({ code, message, detail }: PipelineFailure): GrpcFailure {
  const value = wire.ErrorDetail.encode(detail).finish();
  const details = wire.StatusDetails.encode({
    code,
    message,
    details: [{ typeUrl: errorDetailType, value }],
  }).finish();
  return { grpcCode: code, message, details };
}

/** Like `encodeFailure`, without encoding the detail. */
export function describeFailure(error: unknown, leader: string | undefined): PipelineFailure {
  const status = error instanceof KvorumError ? statusesOf(error.code).grpc : undefined;
  if (error instanceof KvorumError && status !== undefined) {
    const { code, outcome, retryable, message } = error;
    const detail = { code, outcome, retryable, leader, ...factsOf(error) };
    return makeFailure(grpcCodes[status], message, detail);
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
    for (const any of wire.StatusDetails.decode(trailer).details) {
      if (any.typeUrl !== errorDetailType) continue;
      return readDetail(wire.ErrorDetail.decode(any.value));
    }
  } catch {
    // Not a google.rpc.Status: another program sent the response.
  }
  return undefined;
}

/** Treats every outcome other than an explicit NOT_APPLIED as unknown. */
export function readDetail(detail: wire.IErrorDetail): FailureDetail {
  const notApplied = wire.WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
  return {
    code: detail.code ?? '',
    outcome: detail.outcome === notApplied ? 'not-applied' : 'unknown',
    retryable: detail.retryable ?? false,
    leader: detail.leader === '' ? undefined : detail.leader,
    ...factsOf(detail),
    ...(detail.node && { starting: { name: detail.node, waitsFor: detail.waitsFor ?? '' } }),
  };
}

function makeFailure(code: number, message: string, detail: FailureDetail): PipelineFailure {
  return {
    code,
    message,
    detail: {
      code: detail.code,
      outcome:
        detail.outcome === 'not-applied'
          ? wire.WriteOutcome.WRITE_OUTCOME_NOT_APPLIED
          : wire.WriteOutcome.WRITE_OUTCOME_UNKNOWN,
      retryable: detail.retryable,
      leader: detail.leader ?? '',
      index: detail.index ?? indexNamedBy(detail.code, message),
      reason: detail.reason,
      node: detail.starting?.name,
      waitsFor: detail.starting?.waitsFor,
    },
  };
}
