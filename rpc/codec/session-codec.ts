/** The session messages. Checks that need the session's state are made by the state machine; see `toSessionError`. */
import * as kvWire from '../../protos/gen/kv.ts';
import type { ClientCommand, SessionRefusal } from '../../storage/index.ts';
import type { SessionRequest } from '../../api/model/index.ts';
import { countFields, decodeMessage, requireCount } from '../../api/wire/index.ts';
import type { MessageShape } from '../../api/wire/index.ts';
import {
  InvalidRequestError,
  SessionExpiredError,
  SessionMisuseError,
  SessionStaleError,
  sessionTtlMsMax,
  sessionTtlMsMin,
} from '../../api/index.ts';

const { CloseSessionRequest, CloseSessionResponse, OpenSessionRequest, OpenSessionResponse } =
  kvWire;

/** Mirrors protos/kv.proto; a test compares them. */
export const openSessionShape: MessageShape = { 1: 'long' };
export const closeSessionShape: MessageShape = { 1: 'long' };
export const sessionShape: MessageShape = { 1: 'long', 2: 'long', 3: 'long' };
/** Allows for fields that later versions may add. */
const fieldsMax = 64;

/** Throws `InvalidRequestError`. */
export function decodeOpenSession(bytes: Uint8Array, database: number): ClientCommand {
  const message = 'The request has too many fields.';
  countFields(bytes, { shape: openSessionShape, fieldsMax, message });
  const { ttlMs } = decodeMessage(bytes, (source) => OpenSessionRequest.decode(source));
  if (ttlMs < sessionTtlMsMin || ttlMs > sessionTtlMsMax) {
    throw new InvalidRequestError(
      `The ttl of a session must be ${sessionTtlMsMin} to ${sessionTtlMsMax} ms, not ${ttlMs}.`,
    );
  }
  return { kind: 'openSession', ttlMs, database };
}

/** Throws `InvalidRequestError`. */
export function decodeCloseSession(bytes: Uint8Array, database: number): ClientCommand {
  const message = 'The request has too many fields.';
  countFields(bytes, { shape: closeSessionShape, fieldsMax, message });
  const { session } = decodeMessage(bytes, (source) => CloseSessionRequest.decode(source));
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

export function encodeSessionOpened(session: number): Uint8Array {
  return OpenSessionResponse.encode({ session }).finish();
}

export function encodeSessionClosed(): Uint8Array {
  return CloseSessionResponse.encode({}).finish();
}

/** Converts the state machine's reason for rejecting a session write to the client's error. */
export function toSessionError(reason: SessionRefusal): Error {
  switch (reason) {
    case 'expired':
      return new SessionExpiredError();
    case 'stale':
      return new SessionStaleError();
    case 'reused':
      return new SessionMisuseError('another write of the session had this seq');
    case 'ahead':
      return new SessionMisuseError(
        'the seq is more than 64 above what the client has acknowledged',
      );
  }
}
