/** The session messages. Checks that need the session's state are made by the state machine; see `toSessionError`. */
import type * as kvWire from '../../protos/gen/kv.ts';
import type { DataCommand } from '../../service/index.ts';
import type { AtomicCommand, SessionRefusal } from '../../storage/index.ts';
import type { SessionRequest } from '../../api/model/index.ts';
import { requireCount, requireValid, requireWithin } from '../../api/wire/index.ts';
import {
  idempotencyKeyBytesMax,
  InvalidRequestError,
  predecessorsMax,
  SessionExpiredError,
  SessionMisuseError,
  SessionStaleError,
  sessionTtlMsMax,
  sessionTtlMsMin,
} from '../../api/index.ts';
import { requireAtMost } from './enqueue-codec.ts';

/** Throws `InvalidRequestError`. */
export function decodeOpenSession(
  { ttlMs }: kvWire.OpenSessionRequest,
  database: number,
): DataCommand {
  if (ttlMs < sessionTtlMsMin || ttlMs > sessionTtlMsMax) {
    throw new InvalidRequestError(
      `The ttl of a session must be ${sessionTtlMsMin} to ${sessionTtlMsMax} ms, not ${ttlMs}.`,
    );
  }
  return { kind: 'openSession', ttlMs, database };
}

/** Throws `InvalidRequestError`. */
export function decodeCloseSession(
  { session }: kvWire.CloseSessionRequest,
  database: number,
): DataCommand {
  return { kind: 'closeSession', session: requireCount('session', session), database };
}

/** Throws `InvalidRequestError`. */
export function decodeSessionRequest(wire: kvWire.ISessionRequest): SessionRequest {
  const id = requireCount('session.id', wire.id);
  const seq = requireCount('session.seq', wire.seq);
  const ackedUpTo = requireCount('session.acked_up_to', wire.ackedUpTo);
  if (seq <= ackedUpTo) {
    throw new InvalidRequestError(
      `The session.seq must be above session.acked_up_to, but ${seq} is not above ${ackedUpTo}.`,
    );
  }
  return { id, seq, ackedUpTo };
}

/** Throws `InvalidRequestError`. */
export function decodeIdempotency(request: kvWire.AtomicRequest): AtomicCommand['idempotency'] {
  const { idempotencyKey: key, idempotencyDeadlineMs, session } = request;
  if (key.length === 0) return undefined;
  requireValid(!session, 'Give either a session or an idempotency key, not both.');
  requireWithin(
    key.length <= idempotencyKeyBytesMax,
    () => `The idempotency key has ${key.length} bytes; ${idempotencyKeyBytesMax} are allowed.`,
  );
  return { key, deadlineMs: requireCount('idempotency_deadline_ms', idempotencyDeadlineMs) };
}

/** Returns the predecessors, which are the last of the checks. Throws `InvalidRequestError`. */
export function decodePredecessors({
  checks,
  session,
  idempotencyKey,
}: kvWire.AtomicRequest): AtomicCommand['after'] {
  const first = checks.findIndex(({ after }) => after !== undefined);
  if (first === -1) return undefined;
  requireValid(
    session !== undefined || idempotencyKey.length > 0,
    'A commit with a predecessor needs a session or an idempotency key.',
  );
  requireAtMost(checks.length - first, predecessorsMax, 'predecessors');
  return checks.slice(first).map(({ after, key, versionstamp, range, count, untouchedSince }) => {
    const otherBytes = key.length + versionstamp.length + untouchedSince.length;
    if (after === undefined || otherBytes > 0 || (range ?? count))
      throw new InvalidRequestError(
        'Predecessors come after the other checks, and have no other field.',
      );
    const { length } = after.idempotencyKey;
    requireValid(
      length === 0 ? after.seq > 0 : length <= idempotencyKeyBytesMax && after.seq === 0,
      `A predecessor has either a session and a seq, or an idempotency key of at most ${idempotencyKeyBytesMax} bytes.`,
    );
    if (length > 0) return { idempotencyKey: after.idempotencyKey };
    return {
      session: requireCount('after.session', after.session),
      seq: requireCount('after.seq', after.seq),
    };
  });
}

/** Converts the state machine's reason for rejecting a session write to the client's error. */
export function toSessionError(reason: SessionRefusal): Error {
  switch (reason) {
    case 'expired':
      return new SessionExpiredError();
    case 'stale':
      return new SessionStaleError();
    case 'replaced':
      return new SessionStaleError(
        "this request was committed before the database's data was replaced, so its effect may be gone; read the data, and send a new request if the effect is missing",
      );
    case 'reused':
      return new SessionMisuseError('another write of the session had this seq');
    case 'ahead':
      return new SessionMisuseError(
        'the seq is more than 64 above what the client has acknowledged',
      );
  }
}
