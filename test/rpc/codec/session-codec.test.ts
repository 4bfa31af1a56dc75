import { describe, expect, test } from 'vitest';
import * as wire from '../../../protos/gen/kv.ts';
import { InvalidRequestError } from '../../../api/errors.ts';
import { decodeSessionRequest, toSessionError } from '../../../rpc/codec/session-codec.ts';
import * as codec from '../../../rpc/codec/session-codec.ts';
import { fromBytes } from '../../support/rpc/over-bytes.ts';
import { kvMethods } from '../../../api/index.ts';
import { encodeResponse } from '../../../rpc/codec/messages.ts';

const decodeOpenSession = fromBytes(kvMethods.OpenSession, codec.decodeOpenSession);
const decodeCloseSession = fromBytes(kvMethods.CloseSession, codec.decodeCloseSession);

const openWith = (ttlMs: number): Uint8Array => wire.OpenSessionRequest.encode({ ttlMs }).finish();

describe('a request to open a session', () => {
  test.each([1000, 86_400_000])('may ask for %i ms', (ttlMs) => {
    expect(decodeOpenSession(openWith(ttlMs), 3)).toEqual({
      kind: 'openSession',
      ttlMs,
      database: 3,
    });
  });

  test.each([0, 999, 86_400_001, 2 ** 63])('may not ask for %i ms', (ttlMs) => {
    expect(() => decodeOpenSession(openWith(ttlMs), 3)).toThrow(InvalidRequestError);
  });

  test('is rejected if malformed', () => {
    expect(() => decodeOpenSession(Uint8Array.of(0xff), 3)).toThrow(InvalidRequestError);
    expect(() => decodeOpenSession(new Uint8Array(20_000).fill(8), 3)).toThrow(InvalidRequestError);
  });
});

test('a request to close a session names it', () => {
  const request = wire.CloseSessionRequest.encode({ session: 7 }).finish();
  expect(decodeCloseSession(request, 3)).toEqual({ kind: 'closeSession', session: 7, database: 3 });
  const tooLarge = wire.CloseSessionRequest.encode({ session: 2 ** 60 }).finish();
  expect(() => decodeCloseSession(tooLarge, 3)).toThrow('session exceeds');
});

describe('the session of a write', () => {
  test('has an id, a seq and an acknowledged seq', () => {
    const session = { id: 7, seq: 3, ackedUpTo: 2 };
    expect(decodeSessionRequest(session)).toEqual(session);
    expect(decodeSessionRequest({ id: 7, seq: 1 })).toEqual({ id: 7, seq: 1, ackedUpTo: 0 });
  });

  test.each([
    [{ id: 7 }, 'not above'],
    [{ id: 7, seq: 3, ackedUpTo: 3 }, '3 is not above 3'],
    [{ id: 7, seq: 2 ** 60 }, 'session.seq exceeds'],
    [{ id: 2 ** 60, seq: 1 }, 'session.id exceeds'],
  ])('cannot be %o', (session, message) => {
    expect(() => decodeSessionRequest(session)).toThrow(message);
  });
});

test('the generated decoder reads the responses', () => {
  expect(
    wire.OpenSessionResponse.decode(encodeResponse(kvMethods.OpenSession, { session: 2 ** 40 }))
      .session,
  ).toBe(2 ** 40);
  expect(encodeResponse(kvMethods.CloseSession, {})).toHaveLength(0);
});

test.each([
  ['expired', 'SESSION_EXPIRED', 'unknown'],
  ['stale', 'SESSION_STALE', 'unknown'],
  ['reused', 'SESSION_MISUSE', 'not-applied'],
  ['ahead', 'SESSION_MISUSE', 'not-applied'],
] as const)('the rejection reason %s becomes %s', (reason, code, outcome) => {
  expect(toSessionError(reason)).toMatchObject({ code, outcome, retryable: false });
});
