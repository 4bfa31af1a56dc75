/**
 * Operational errors of the request path. base/error-codes.ts describes each.
 *
 * An `outcome` is `not-applied` only when that is proven; otherwise it is `unknown`. Any other exception on the request
 * path is a bug: the caller gets an unknown outcome, and the node exits.
 */
import type { LogIndex } from '../base/brand.ts';
import { defineError, type WriteOutcome, withFacts } from '../base/errors.ts';

/** The request is malformed. */
export class InvalidRequestError extends defineError<'INVALID_REQUEST' | 'LIMIT_EXCEEDED'>(
  'InvalidRequestError',
  'INVALID_REQUEST',
) {
  /** Returns the same error, with the offending item named in its message. */
  at(place: string): InvalidRequestError {
    return new InvalidRequestError(`${this.message} (${place})`, { cause: this });
  }
}

/** The request is well-formed, but a key, value, count or total is too large. */
export class LimitExceededError extends InvalidRequestError {
  override readonly name = 'LimitExceededError';
  override readonly code = 'LIMIT_EXCEEDED';

  override at(place: string): LimitExceededError {
    return new LimitExceededError(`${this.message} (${place})`, { cause: this });
  }
}

export class MutationRejectedError extends defineError(
  'MutationRejectedError',
  'MUTATION_REJECTED',
) {}

export class UniqueViolationError extends defineError('UniqueViolationError', 'UNIQUE_VIOLATION') {}

export { IndexNotFoundError, IndexNotReadyError } from './model/index.ts';

export class IndexConflictError extends defineError('IndexConflictError', 'INDEX_CONFLICT') {}

/** No leader was reached, or confirmed its leadership, in time. Retry on any node. */
export class NoLeaderError extends defineError('NoLeaderError', 'NO_LEADER') {
  /** Why this node is not ready, if a missing leader does not explain it. */
  readonly obstacle: string | undefined;

  constructor(obstacle?: string) {
    super(obstacle ?? 'no leader could be reached in time');
    this.obstacle = obstacle;
  }
}

/** An embedded node has stopped on its own, for example after a disk failure. Reopening it may help. */
export class NodeEndedError extends defineError('NodeEndedError', 'NODE_ENDED') {
  override readonly outcome: WriteOutcome;

  constructor(message: string, outcome: WriteOutcome, options?: { readonly cause: unknown }) {
    super(message, options);
    this.outcome = outcome;
  }
}

/** This node's state is staler than the read allows, and it could not catch up in time. Retry on another node. */
export class TooStaleError extends defineError('TooStaleError', 'TOO_STALE') {
  /** `ageMs` is undefined if the node has no bound on its staleness. */
  static tooOld(ageMs: number | undefined, maxStalenessMs: number): TooStaleError {
    const age = ageMs === undefined ? 'of unknown age' : `${Math.ceil(ageMs)} ms old at most`;
    return new TooStaleError(
      `the state of this node is ${age}; ${maxStalenessMs} ms are allowed, and no leader responded in time`,
    );
  }

  static stateIsLost(): TooStaleError {
    return new TooStaleError(
      'this node has lost its state and is waiting for a snapshot from the leader; try another node',
    );
  }

  static notReached(): TooStaleError {
    return new TooStaleError(
      'this node has not reached the starting versionstamp of the changes, and no leader responded; try another node',
    );
  }

  static notApplied(appliedIndex: LogIndex, atLeast: LogIndex): TooStaleError {
    return new TooStaleError(
      `this node has applied index ${appliedIndex} and did not reach ${atLeast}, the index of the minimum versionstamp, in time`,
    );
  }
}

export class ViewNotFoundError extends defineError('ViewNotFoundError', 'VIEW_NOT_FOUND') {
  constructor() {
    super('this node does not keep that view: the view has ended, or is on another node');
  }
}

/** This node runs without a change log. Use another node, or enable the log. */
export class ChangesOffError extends defineError('ChangesOffError', 'CHANGES_OFF') {
  constructor() {
    super(
      'the change log is turned off on this node (--change-log-size, --change-log-age); try another node',
    );
  }
}

/** The request needs a higher cluster version (N-6). Repeat it once the upgrade is finished. */
export class UpgradeRequiredError extends defineError('UpgradeRequiredError', 'UPGRADE_REQUIRED') {
  constructor(needed: number, current: number, subject = 'this write', group?: string) {
    super(
      `${subject} needs cluster version ${needed}, and ${group === undefined ? 'the cluster' : `group ${group}`} is at version ${current}; finish the upgrade: every member must be running the new release, without a lower --max-cluster-version`,
    );
  }

  static olderRelease(
    { name, version }: { readonly name: string; readonly version: number },
    group: string,
  ): UpgradeRequiredError {
    return Object.assign(new UpgradeRequiredError(version, 0), {
      message: `${name} needs release 0.${version}.0, and group ${group}, which owns the database, has a node of an older release; finish the upgrade of that group`,
    });
  }
}

export class BackupTargetError extends defineError('BackupTargetError', 'BACKUP_TARGET') {}

export class NotABlobError extends defineError('NotABlobError', 'NOT_A_BLOB') {}

export class BlobGoneError extends defineError('BlobGoneError', 'BLOB_GONE') {}

export class OverloadedError extends defineError('OverloadedError', 'OVERLOADED') {}

export class QuotaExceededError extends defineError('QuotaExceededError', 'QUOTA_EXCEEDED') {}

export class OutOfOrderError extends defineError('OutOfOrderError', 'OUT_OF_ORDER') {}

export class RateLimitedError extends defineError('RateLimitedError', 'RATE_LIMITED') {}

/** The message of the `OverloadedError` that replaces a dropped response. */
export const unreadResponsesMessage = 'too many responses on this node have not been read';

/** A write has been executed by then, so its error must not claim that nothing was applied. */
export function droppedResponseError(isWrite: boolean): Error {
  return new (isWrite ? OutcomeUnknownError : OverloadedError)(unreadResponsesMessage);
}

/**
 * Too many disks are nearly full to accept a write that stores data. Reads continue. Not retryable, because an operator
 * must free space first.
 */
export class DiskFullError extends defineError('DiskFullError', 'DISK_FULL') {
  /** `nodes` has at least one node name. */
  static of(nodes: readonly string[]): DiskFullError {
    const disks = nodes.length === 1 ? 'the disk of' : 'the disks of';
    const are = nodes.length === 1 ? 'is' : 'are';
    return new DiskFullError(
      `${disks} ${nodes.join(', ')} ${are} nearly full, so nothing was written: writes resume once you free some space there`,
    );
  }
}

export class AnswerTooLargeError extends defineError('AnswerTooLargeError', 'ANSWER_TOO_LARGE') {}

export class OutcomeUnknownError extends defineError('OutcomeUnknownError', 'OUTCOME_UNKNOWN') {}

/** The call's deadline passed. `outcome` says whether a write may still have been applied. */
export class DeadlineExceededError extends defineError(
  'DeadlineExceededError',
  'DEADLINE_EXCEEDED',
) {
  override readonly outcome: WriteOutcome;

  constructor(outcome: WriteOutcome, options?: { readonly cause: unknown }) {
    super('the deadline passed', options);
    this.outcome = outcome;
  }
}

/** The node is shutting down and accepts no new requests. Retry on another node. */
export class StoppingError extends defineError('StoppingError', 'STOPPING') {
  constructor(message = 'the node is stopping') {
    super(message);
  }

  /** The error of a node that was removed from the cluster (M-11). */
  static removed(): StoppingError {
    return new StoppingError('this node was removed from the cluster; use another one');
  }
}

/**
 * The write's session expired, was closed or evicted, or never existed. This attempt was not executed, but the outcome
 * of earlier attempts is unknown (X-3). Open a new session.
 */
export class SessionExpiredError extends defineError('SessionExpiredError', 'SESSION_EXPIRED') {
  constructor() {
    super('there is no such session; it may have expired');
  }
}

/** The write's stored result was discarded, or describes replaced data. The write may have been executed. */
export class SessionStaleError extends defineError('SessionStaleError', 'SESSION_STALE') {
  constructor(
    message = 'the client has already acknowledged this seq, so its result was discarded',
  ) {
    super(message);
  }
}

export class SessionMisuseError extends defineError('SessionMisuseError', 'SESSION_MISUSE') {}

export class IdempotencyKeyReusedError extends defineError(
  'IdempotencyKeyReusedError',
  'IDEMPOTENCY_KEY_REUSED',
) {
  constructor() {
    super('the idempotency key was used for a different request; use a new key for each write');
  }
}

/** This node's state has diverged, so it serves nothing until it is rebuilt (H-2). Use another node. */
export class DivergedError extends defineError('DivergedError', 'DIVERGED') {
  constructor() {
    super('the state of this node has diverged from the cluster; try another node');
  }
}

/** The client stalled on a stream, or a list took too long overall. Resume from the last cursor. */
export class SlowReaderError extends defineError('SlowReaderError', 'SLOW_READER') {
  static tookTooLong(lastedMs: number): SlowReaderError {
    return new SlowReaderError(
      `the client did not finish reading the response within ${lastedMs} ms`,
    );
  }
}

export class NotLeaderError extends defineError('NotLeaderError', 'NOT_LEADER') {}

/** Another change is in progress, or the leader has committed no entry of its term (M-2, M-7). Retry later. */
export class MembershipBusyError extends defineError('MembershipBusyError', 'MEMBERSHIP_BUSY') {}

/** The request is based on an outdated membership (M-7). Review the current one first. */
export class MembershipChangedError extends defineError(
  'MembershipChangedError',
  'MEMBERSHIP_CHANGED',
) {}

/** Too few voters of the new membership are reachable (M-8). Start them first, or force the change. */
export class WouldLoseQuorumError extends defineError(
  'WouldLoseQuorumError',
  'WOULD_LOSE_QUORUM',
) {}

export class MemberNotFoundError extends defineError('MemberNotFoundError', 'MEMBER_NOT_FOUND') {}

export class LearnerBehindError extends defineError('LearnerBehindError', 'LEARNER_BEHIND') {}

export class NodeUnreachableError extends defineError('NodeUnreachableError', 'NODE_UNREACHABLE') {}

/**
 * The target did not take over, or is not eligible. Check which node leads, then retry. The outcome is unknown once
 * TimeoutNow was sent, because it may still arrive (Q-8).
 */
export class TransferFailedError extends defineError('TransferFailedError', 'TRANSFER_FAILED') {
  override readonly outcome: WriteOutcome;

  constructor(message: string, outcome: WriteOutcome) {
    super(message);
    this.outcome = outcome;
  }
}

export class UnauthenticatedError extends defineError('UnauthenticatedError', 'UNAUTHENTICATED') {}

export class PermissionDeniedError extends defineError(
  'PermissionDeniedError',
  'PERMISSION_DENIED',
) {}

export class DatabaseNotFoundError extends defineError(
  'DatabaseNotFoundError',
  'DATABASE_NOT_FOUND',
) {}

/** The call names another cluster, so a proxy has misrouted it. Try another endpoint. */
export class WrongClusterError extends defineError('WrongClusterError', 'WRONG_CLUSTER') {
  constructor(clusterId: string) {
    super(`the call is meant for another cluster, and reached a node of cluster ${clusterId}`);
  }
}

export class TokenNotFoundError extends defineError('TokenNotFoundError', 'TOKEN_NOT_FOUND') {}

export class AlreadyExistsError extends defineError('AlreadyExistsError', 'ALREADY_EXISTS') {}

export class CatalogFullError extends defineError('CatalogFullError', 'CATALOG_FULL') {}

/** This group does not own the database now (Z-1). */
export class DatabaseMovingError extends defineError('DatabaseMovingError', 'DATABASE_MOVING') {
  constructor(message = 'the database is moving to another group; try again') {
    super(message);
  }
}

export class GroupUnavailableError extends defineError(
  'GroupUnavailableError',
  'GROUP_UNAVAILABLE',
) {
  /** `message` says what is done, and what is left to do (Z-12). */
  static partlyDone(message: string): Error {
    return withFacts(new GroupUnavailableError(message), { reason: 'PARTLY_DONE' });
  }
}

export class GroupNotFoundError extends defineError('GroupNotFoundError', 'GROUP_NOT_FOUND') {}

export class GroupConflictError extends defineError('GroupConflictError', 'GROUP_CONFLICT') {}
