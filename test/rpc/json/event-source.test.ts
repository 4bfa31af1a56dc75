import { expect, test } from 'vitest';
import type { HttpHead } from '../../../rpc/http/http-port.ts';
import { positionOf, refuse } from '../../../rpc/json/event-source.ts';
import { Failure } from '../../../rpc/json/failure.ts';

function headOf(fields: Record<string, string>): HttpHead {
  const all: Record<string, string> = { accept: 'text/event-stream', ...fields };
  return { method: 'GET', path: '/v2/json/changes', header: (name) => all[name], identity: all };
}

function respond(failure: Failure, fields: Record<string, string> = {}) {
  const { status, body } = refuse(headOf(fields), failure);
  const text = Buffer.from(body).toString();
  const data: unknown = JSON.parse(/^event: failure\ndata: (.*)$/m.exec(text)?.[1] ?? 'null');
  return { status, data, id: /^id: (.*)$/m.exec(text)?.[1] };
}

test.each([
  [400, 'INVALID_REQUEST'],
  [401, 'UNAUTHENTICATED'],
  [403, 'PERMISSION_DENIED'],
  [404, 'DATABASE_NOT_FOUND'],
  [410, 'RESYNC'],
])('an EventSource gets %i as an event once, and then as a status', (status, code) => {
  const failure = new Failure(status, code, 'why');
  for (const position of ['', '00000000000000070000']) {
    const { id = '', ...first } = respond(failure, { 'last-event-id': position });
    expect(first).toMatchObject({ status: 200, data: { error: { code, retryable: false } } });
    expect(positionOf(headOf({ 'last-event-id': id }))).toBe(position);
    expect(respond(failure, { 'last-event-id': id }).status).toBe(status);
  }
  expect(respond(failure, { authorization: 'Bearer a' }).status).toBe(status);
  expect(respond(failure, { accept: '*/*' }).status).toBe(status);
});

test.each([
  new Failure(503, 'NO_LEADER', 'why'),
  new Failure(503, 'DEADLINE_EXCEEDED', 'why', { retryable: false }),
  new Failure(429, 'RATE_LIMITED', 'why', { retryable: true }),
])('an EventSource keeps its position and reconnects after $code', (failure) => {
  const data = { error: { code: failure.code, retryable: true } };
  expect(respond(failure)).toMatchObject({ status: 200, data, id: undefined });
});
