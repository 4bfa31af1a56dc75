import { grpcCodes } from '../../base/error-codes.ts';
import { KvorumError, type WriteOutcome, factsOf, type ErrorFacts } from '../../base/errors.ts';
import { indexNamedBy } from '../../base/pinned-messages.ts';
import { matchCopies } from '../../base/realms.ts';

/**
 * A call failed, and the client has stopped retrying. Repeat a write only if `outcome` is "not-applied"; `retryable`
 * says whether that may succeed. docs/reference/errors.md lists each `code`: `UNREACHABLE` means that no endpoint could
 * be reached in time, and `GRPC` that the error came from the transport or a proxy.
 */
export class KvorumCallError extends KvorumError {
  static {
    matchCopies(this, 'KvorumCallError');
  }

  /** The name of the error's class. */
  override readonly name = 'KvorumCallError';
  /** A stable name for the cause, such as `NO_LEADER`. Test this instead of the message. */
  override readonly code: string;
  /** True if the same call may succeed later. */
  override readonly retryable: boolean;
  /** Whether a write may have been applied. */
  override readonly outcome: WriteOutcome;
  /** The gRPC status code. */
  readonly grpcCode: number;
  /** The last endpoint tried; empty if there was none. */
  readonly endpoint: string;
  /** The leader's host:port, if the node knew it. */
  readonly leader: string | undefined;
  /** The HTTP status, if a web server or proxy responded instead of a gRPC server. */
  readonly httpStatus: number | undefined;
  /** With `UNIQUE_VIOLATION`, `INDEX_CONFLICT` or `INDEX_NOT_READY`: the name of the index. */
  override readonly index: string | undefined;

  /** With `TRANSACTION_CONFLICT`: what the last attempt had read and another commit changed, as keys and selectors. */
  declare readonly conflicts?: readonly Partial<
    Record<'key' | 'prefix' | 'start' | 'end', readonly unknown[]>
  >[];

  /** @internal */
  constructor(
    message: string,
    fields: ErrorFacts & {
      readonly code: string;
      readonly retryable: boolean;
      readonly outcome: WriteOutcome;
      readonly grpcCode: number;
      readonly endpoint: string;
      readonly leader?: string | undefined;
      readonly httpStatus?: number | undefined;
      readonly cause?: unknown;
    },
  ) {
    super(message, { cause: fields.cause });
    this.code = fields.code;
    this.retryable = fields.retryable;
    this.outcome = fields.outcome;
    this.grpcCode = fields.grpcCode;
    this.endpoint = fields.endpoint;
    this.leader = fields.leader;
    this.httpStatus = fields.httpStatus;
    Object.assign(this, factsOf(fields));
    this.index = fields.index ?? indexNamedBy(fields.code, message);
  }

  /** Returns a copy with another outcome, for a caller that knows about the other attempts. */
  withOutcome(outcome: WriteOutcome): KvorumCallError {
    return new KvorumCallError(this.message, Object.assign({}, this, { outcome, cause: this }));
  }
}

/** Returns true if the cluster gave no final response, so the error says nothing about the data. */
export function isUnavailable(error: unknown): boolean {
  if (!(error instanceof KvorumCallError)) return false;
  return error.retryable || error.code === 'DEADLINE_EXCEEDED';
}

/** Returns true if a node has refused the call for its load, or for a limit on rate. */
export function isThrottled({ code, outcome, endpoint }: KvorumCallError): boolean {
  return (
    (code === 'RATE_LIMITED' || code === 'OVERLOADED') &&
    outcome === 'not-applied' &&
    endpoint !== ''
  );
}

/** The failures that the client finds by itself: the gRPC status, and whether a retry may succeed. */
const localFailures = {
  UNREACHABLE: [grpcCodes.UNAVAILABLE, true],
  OVERLOADED: [grpcCodes.RESOURCE_EXHAUSTED, true],
  TOO_LARGE: [grpcCodes.RESOURCE_EXHAUSTED, false],
  LIMIT_EXCEEDED: [grpcCodes.INVALID_ARGUMENT, false],
  TRANSACTION_CONFLICT: [grpcCodes.ABORTED, true],
  CHECK_FAILED: [grpcCodes.FAILED_PRECONDITION, false],
  DEADLINE_EXCEEDED: [grpcCodes.DEADLINE_EXCEEDED, false],
  UPGRADE_REQUIRED: [grpcCodes.FAILED_PRECONDITION, false],
  UNAUTHENTICATED: [grpcCodes.UNAUTHENTICATED, false],
  PERMISSION_DENIED: [grpcCodes.PERMISSION_DENIED, false],
  TOKEN_UNAVAILABLE: [grpcCodes.UNAVAILABLE, true],
  DATABASE_NOT_FOUND: [grpcCodes.NOT_FOUND, false],
} as const;

/** Returns the error of a call that is known to have changed nothing. */
export function notApplied(
  code: keyof typeof localFailures,
  message: string,
  endpoint = '',
  cause?: unknown,
): KvorumCallError {
  const [grpcCode, retryable] = localFailures[code];
  const outcome = 'not-applied';
  return new KvorumCallError(message, { code, retryable, outcome, grpcCode, endpoint, cause });
}
