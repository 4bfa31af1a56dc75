/** What all routes share: input, failures, streams and the clients of a database. */
import { once } from 'node:events';
import * as fc from 'fast-check';
import * as v from 'valibot';
import { Hono } from 'hono';
import { expect, test } from 'vitest';
import { KvorumCallError } from '../../../../client/core/index.ts';
import { connectToCluster } from '../../../../tools/console/server/backend.ts';
import { describeFailure } from '../../../../tools/console/server/errors.ts';
import { streamEvents, streamsPerSessionMax } from '../../../../tools/console/server/events.ts';
import type { ServerEvent } from '../../../../tools/console/server/events.ts';
import {
  integerParameter,
  readBody,
  readQuery,
  validate,
} from '../../../../tools/console/server/input.ts';
import { Sessions } from '../../../../tools/console/server/session/sessions.ts';
import { encodeKey, validateIssuer } from '../../../../api/model/index.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { eventsOf, openMemoryBackend } from './test-console.ts';

function callError(code: string, outcome: 'unknown' | 'not-applied', message = 'why') {
  const retryable = code === 'NO_LEADER';
  return new KvorumCallError(message, { code, outcome, retryable, grpcCode: 0, endpoint: '' });
}

function newApp() {
  return new Hono().onError((error, c) => {
    const { body, status } = describeFailure(error, { isWrite: false });
    return c.json(body, status);
  });
}

const input = newApp()
  .post('/', async (c) =>
    c.json(await readBody(c, v.object({ name: v.string() }), { bytesMax: 64 })),
  )
  .get('/', (c) => c.json(readQuery(c, v.object({ limit: integerParameter(1, 100) }))));

async function post(body: string | Uint8Array | ReadableStream) {
  const response = await input.request('/', { method: 'POST', body, duplex: 'half' });
  return `${response.status} ${await response.text()}`;
}

test.each([
  ['{"name":"Ada"}', '200 {"name":"Ada"}'],
  ['{}', 'name: is missing'],
  ['{"name":12345}', 'name: must be text"'],
  ['null', 'the body: is not valid'],
  ['{"name":secret}', 'the body is not JSON in UTF-8"'],
  [Buffer.from('{"name":"\xff"}', 'latin1'), 'the body is not JSON in UTF-8'],
])('the body %s gives %s', async (body, expected) => {
  expect(await post(body)).toContain(expected);
});

test.each([
  [1.5, 'the size limit must be a whole number'],
  [1e30, 'the size limit is too large'],
  [-1, 'the size limit must be at least 0'],
  [null, 'the size limit must be a number'],
])('the number %s is refused in the words of the form', (bytes, message) => {
  const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
  const schema = v.object({ quota: v.object({ bytes: count }) });
  expect(() => validate(schema, { quota: { bytes } }, 'the body')).toThrow(message);
});

const messageOf = (error: unknown) => describeFailure(error, { isWrite: true }).body.error.message;

test("a node's refusal names a field of the form, and a bug is called a bug", () => {
  const read = [encodeKey(['$nickname'])];
  const refusal = validateIssuer({ name: 'a', audiences: ['b'], keysUrl: '', read, write: [] });
  expect(messageOf(callError('INVALID_REQUEST', 'not-applied', refusal))).toMatch(
    /the claim, name it in “Trusted claims”\.$/,
  );
  expect(messageOf(new RangeError('Invalid time value'))).toMatch(/^the console has a bug/);
});

test('any body is accepted or refused, and none fails the console', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.json(), fc.uint8Array()), async (body) => {
      expect(await post(body)).toMatch(/^(?:200|400|413) /);
    }),
    { seed: 1 },
  );
});

test('a body without an end is cut off at its limit', async () => {
  const endless = new ReadableStream({ pull: (stream) => stream.enqueue(new Uint8Array(16)) });
  expect(await post(endless)).toMatch(/^413 .*more than 64 bytes/);
});

test.each(['0', '101', '1.5', '1e1', '', ' 1'])('the whole number %j is refused', async (limit) => {
  const response = await input.request(`/?limit=${encodeURIComponent(limit)}`);
  expect(await response.text()).toContain('limit: must be a whole number from 1 to 100');
});

test.each([
  [callError('DEADLINE_EXCEEDED', 'unknown'), true, 504, 'OUTCOME_UNKNOWN'],
  [callError('GRPC', 'unknown'), true, 504, 'OUTCOME_UNKNOWN'],
  [new TypeError('a bug after the commit'), true, 500, 'OUTCOME_UNKNOWN'],
  [callError('NO_LEADER', 'not-applied'), true, 503, 'NO_LEADER'],
  [callError('DEADLINE_EXCEEDED', 'unknown'), false, 504, 'DEADLINE_EXCEEDED'],
  [callError('OUTCOME_UNKNOWN', 'unknown'), false, 503, 'UNREACHABLE'],
  [callError('UNAUTHENTICATED', 'not-applied'), false, 403, 'UNAUTHENTICATED'],
  [new TypeError('a bug'), false, 500, 'INTERNAL'],
])('failure %# (%s; a write: %s) is reported as %i %s', (error, isWrite, status, code) => {
  expect(describeFailure(error, { isWrite })).toMatchObject({ status, body: { error: { code } } });
});

function openStreams(produce: (signal: AbortSignal) => AsyncIterable<ServerEvent>) {
  const clock = new ManualClock();
  const session = new Sessions(clock).open();
  const app = newApp().get('/', (c) => {
    c.set('session', session);
    return streamEvents(c, clock, produce);
  });
  return { clock, session, app };
}

async function* oneEvent(signal: AbortSignal) {
  yield { event: 'text', data: 'a\n\nevent: forged' };
  if (!signal.aborted) await once(signal, 'abort');
}

test('a stream carries any text, and ends with its session', async () => {
  const { app, session, clock } = openStreams(oneEvent);
  const events = eventsOf(await app.request('/'));
  expect((await events.next()).value).toEqual({ event: 'text', data: 'a\n\nevent: forged' });
  session.end();
  expect((await events.next()).done).toBe(true);
  await clock.run();
  expect(session.streamCount).toBe(0);
});

test('streams are limited, and one that the browser leaves makes room', async () => {
  const { app, clock } = openStreams(oneEvent);
  await app.request('/', { method: 'HEAD' });
  const responses = [];
  for (let count = 0; count <= streamsPerSessionMax; count++)
    responses.push(await app.request('/'));
  expect(responses.slice(-2).map(({ status }) => status)).toEqual([200, 429]);
  await responses[0]?.body?.cancel();
  await clock.run();
  expect((await app.request('/')).status).toBe(200);
});

test('a stream that is not read stops asking for events', async () => {
  let produced = 0;
  const { app, clock } = openStreams(async function* () {
    for (;;) yield await Promise.resolve({ event: 'count', data: ++produced });
  });
  const response = await app.request('/');
  await clock.run();
  expect(produced).toBeLessThan(5);
  await response.body?.cancel();
});

test('a stream that fails says why in its last event', async () => {
  const { app } = openStreams(async function* () {
    yield await Promise.reject<ServerEvent>(callError('NO_LEADER', 'not-applied'));
  });
  const events = [];
  for await (const event of eventsOf(await app.request('/'))) events.push(event);
  expect(events).toEqual([
    { event: 'failure', data: { error: { code: 'NO_LEADER', message: 'why' } } },
  ]);
});

test('the clients of a database are reused, up to a limit, and its name must fit a header', () => {
  const backend = connectToCluster({ endpoints: ['127.0.0.1:1'], timeoutMs: 1 }, new ManualClock());
  const [used, idle] = [backend.database('used'), backend.database('idle')];
  for (let count = 0; count < 40; count++) {
    backend.database(`other-${count}`);
    expect(backend.database('used')).toBe(used);
  }
  expect(backend.database('idle')).not.toBe(idle);
  expect(() => backend.database('a\r\nb: c')).toThrow('a database name has');
  backend.close();
});

test('an embedded database serves entries and queues, and no other database', async () => {
  const backend = await openMemoryBackend();
  const { kv, queues } = backend.database(undefined);
  const message = { payload: Uint8Array.of(0xff, 15, 0x30), topic: 'mail', delayMs: 0 };
  await queues.send({ ...message, deduplicationKey: new Uint8Array() });
  expect(await queues.peek('mail', 10)).toHaveLength(1);
  expect(await kv.get([encodeKey(['absent'])])).toHaveLength(1);
  expect(() => backend.database('shop')).toThrow('only the default database');
});
