/** Only the cluster's own response settles an outcome, whatever a proxy responds. The web client, on a simulated `fetch`. */
import { expect, test } from 'vitest';
import { versionstampAt } from '../../../api/model/index.ts';
import { encodeStatus } from '../../../api/wire/status.ts';
import { CoreClient } from '../../../client/core/client.ts';
import { resumableStream } from '../../../client/core/streams/resumable-stream.ts';
import { Calls } from '../../../client/internal/calls.ts';
import { Kv } from '../../../client/kv.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import { fetchChannel } from '../../../client/web/fetch-channel.ts';
import { frameOf } from '../../../client/core/web-frames.ts';
import { keyedSender } from '../../../client/web/keyed-sender.ts';
import { AtomicRequest, AtomicResponse, WriteOutcome } from '../../../protos/gen/kv.ts';
import { MultiplexRequest } from '../../../protos/gen/web.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { caught, times } from './fake-store.ts';

/** Unlike a `Response`, this needs no real time. */
function respond(messages, trailers = 'grpc-status: 0') {
  const end = frameOf(Buffer.from(trailers)).fill(0x80, 0, 1);
  const chunks = [Buffer.concat([...messages.map(frameOf), end])];
  const body = { getReader: () => ({ read: () => Promise.resolve({ value: chunks.pop() }) }) };
  return { status: 200, body, headers: new Map([['content-type', 'application/grpc-web']]) };
}

const page = (status) => ({ status, headers: new Map() });
const bare = (code) => respond([], `grpc-status: ${code}`);

function refuse(code) {
  const detail = { code, outcome: WriteOutcome.WRITE_OUTCOME_NOT_APPLIED };
  const details = Buffer.from(encodeStatus({ code: 9, message: code, detail }).details);
  return respond([], `grpc-status: 9\ngrpc-status-details-bin: ${details.toString('base64')}`);
}

/** `proxy.handle` gets a function that passes the request to the node. `applied` has the first byte of each written value. */
function setUp() {
  const clock = new ManualClock();
  const [applied, deadlines, results] = [[], [], new Map()];
  const apply = (bytes) => {
    const { idempotencyKey, idempotencyDeadlineMs, mutations } = AtomicRequest.decode(bytes);
    const key = String(idempotencyKey);
    deadlines.push(idempotencyDeadlineMs);
    if (!results.has(key)) applied.push(...mutations.map(({ value }) => value.data[0]));
    if ((results.get(key) ?? mutations.length) !== mutations.length)
      return refuse('IDEMPOTENCY_KEY_REUSED');
    results.set(key, mutations.length);
    return respond([
      AtomicResponse.encode({ committed: { versionstamp: versionstampAt(7) } }).finish(),
    ]);
  };
  const proxy = { handle: (pass) => pass() };
  const fetch = (url, { body }) => {
    const isShared = url.endsWith('Multiplex');
    const bytes = body.subarray(5);
    const pass = () =>
      isShared
        ? MultiplexRequest.decode(bytes).calls.map(({ request }) => apply(request))
        : apply(bytes);
    return Promise.resolve(proxy.handle(pass, { isShared, size: bytes.length }));
  };
  const channel = fetchChannel('http://proxy', [], false, clock, { fetch });
  const options = { endpoints: ['http://proxy'], timeoutMs: 1000 };
  const client = new CoreClient(options, { clock, openChannel: () => channel });
  const kv = new Kv(new Calls(options, { ...nativeRuntime, client, clock, sender: keyedSender }));
  const put = (number, size = 1) =>
    caught(kv.atomic().set(['k'], new Uint8Array(size).fill(number)).commit());
  const settle = async (call) => (await Promise.all([call, clock.advance(2000)]))[0];
  /** The write 1 has an unknown outcome. Returns the function that passes it on. */
  const delayOne = async () => {
    let late;
    proxy.handle = (pass) => ((late = pass), page(504));
    expect(await settle(put(1))).toMatchObject({ name: 'OutcomeUnknownError' });
    return late;
  };
  return { clock, channel, client, kv, proxy, applied, deadlines, put, settle, delayOne };
}

const madeUp = [
  ...[200, 302, 400, 401, 403, 404, 405, 413, 415, 429, 431, 503].map((status) => [
    `HTTP ${status}`,
    () => page(status),
  ]),
  ...[0, 3, 5, 7, 12, 16].map((code) => [`gRPC ${code}`, () => bare(code)]),
];
const refusals = ['QUOTA_EXCEEDED', 'PERMISSION_DENIED', 'UNAUTHENTICATED'];

test.each([...madeUp, ...refusals.map((code) => [code, () => refuse(code)])])(
  'a barrier that gets %s has not passed',
  async (_, response) => {
    const { proxy, applied, put, settle, delayOne } = setUp();
    const late = await delayOne();
    proxy.handle = response;
    expect(await settle(put(2))).toMatchObject({ outcome: 'not-applied' });
    proxy.handle = (pass) => pass();
    expect(await settle(put(3))).toMatchObject({ ok: true });
    late();
    expect(applied).toEqual([3]);
  },
);

test.each(refusals)('a call that waits for a barrier learns of %s, for an hour', async (code) => {
  const { clock, proxy, put, settle, delayOne } = setUp();
  await delayOne();
  proxy.handle = (pass, { size }) => (size < 100 ? refuse(code) : pass());
  expect(await settle(put(2, 100))).toMatchObject({ code, outcome: 'not-applied' });
  await clock.advance(3_600_000);
  expect(await settle(put(3, 100))).toMatchObject({ ok: true });
});

test("a call that waits for a barrier learns of a proxy's lasting refusal, for an hour", async () => {
  const { clock, proxy, put, settle, delayOne } = setUp();
  await delayOne();
  proxy.handle = (pass, { size }) => (size < 100 ? page(403) : pass());
  for (let count = 0; count < 3; count++) await settle(put(2, 100));
  expect(await settle(put(2, 100))).toMatchObject({ httpStatus: 403, outcome: 'not-applied' });
  await clock.advance(3_600_000);
  expect(await settle(put(3, 100))).toMatchObject({ ok: true });
});

test('a barrier outlives a write that had a long timeout', async () => {
  const { clock, kv, proxy, deadlines, put, settle } = setUp();
  let late;
  proxy.handle = (pass) => ((late = pass), new Promise(() => undefined));
  const abort = new AbortController();
  const options = { timeoutMs: 600_000, signal: abort.signal };
  const older = caught(kv.set(['k'], new Uint8Array([1]), options));
  await clock.advance(100);
  abort.abort();
  expect(await settle(older)).toMatchObject({ name: 'OutcomeUnknownError' });
  proxy.handle = (pass) => pass();
  expect(await settle(put(2))).toMatchObject({ ok: true });
  late();
  const [ofBarrier, , ofOlder] = deadlines;
  expect(ofBarrier).toBeGreaterThanOrEqual(ofOlder);
});

test.each(madeUp)(
  'a write that was passed on and gets %s has an unknown outcome',
  async (_, response) => {
    const { proxy, applied, put, settle } = setUp();
    await settle(put(0));
    proxy.handle = (pass) => (pass(), response());
    expect(await settle(put(1))).toMatchObject({ name: 'OutcomeUnknownError' });
    expect(applied).toEqual([0, 1]);
  },
);

test('a write that a proxy finds too large is not applied, by the word of the cluster', async () => {
  const { proxy, applied, put, settle } = setUp();
  const refused = [];
  proxy.handle = (pass, { size }) => (size < 1000 ? pass() : (refused.push(pass), page(413)));
  expect(await settle(put(1, 1000))).toMatchObject({ httpStatus: 413, outcome: 'not-applied' });
  for (const pass of refused) pass();
  expect([refused.length, applied]).toEqual([2, []]);
});

test('the commits of a shared request that was passed on and gets 404 are applied once', async () => {
  const { proxy, applied, put, settle } = setUp();
  proxy.handle = (pass, { isShared }) => (isShared ? (pass(), page(404)) : pass());
  for (const first of [0, 3]) {
    const results = await settle(Promise.all(times(3, (at) => put(first + at))));
    expect(results).toMatchObject(times(3, () => ({ ok: true })));
  }
  expect(applied).toEqual([0, 1, 2, 3, 4, 5]);
});

test('the status OK without a message is no empty list', async () => {
  const { client, proxy, settle } = setUp();
  proxy.handle = () => bare(0);
  const range = { start: Uint8Array.of(0), end: Uint8Array.of(1) };
  expect(await settle(caught(client.list(range).next()))).toMatchObject({ code: 'GRPC' });
});

test.each([401, 403, 404])(
  'HTTP %i ends a stream only before its first message',
  async (status) => {
    const { clock, channel, proxy, settle } = setUp();
    const responses = [
      page(status),
      respond([Uint8Array.of(1)]),
      page(status),
      respond([Uint8Array.of(2)]),
    ];
    proxy.handle = () => responses.shift();
    const open = () =>
      resumableStream(
        {
          path: '/p',
          request: () => new Uint8Array(),
          read: ([first]) => first,
          timeoutMs: 10_000,
        },
        { clock, endpoints: { count: 1, current: () => channel, moveOn: () => undefined } },
      );
    expect(await settle(caught(open().next()))).toMatchObject({ name: 'KvorumCallError' });
    const stream = open();
    const values = [await settle(stream.next()), await settle(caught(stream.next()))];
    expect(values).toMatchObject([{ value: 1 }, { value: 2 }]);
  },
);
