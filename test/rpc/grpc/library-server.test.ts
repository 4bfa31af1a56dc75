/** The grpc-js adapter and its limits. `server.realtime.test.ts` runs the real services on it. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { status } from '@grpc/grpc-js';
import { afterEach, describe, expect, test } from 'vitest';
import type { Clock } from '../../../base/clock.ts';
import { Connection } from '../../../net/grpc/client-connection.ts';
import { errorCode, frameType } from '../../../net/http2/frames.ts';
import type { ServerBounds } from '../../../net/socket/server-limits.ts';
import { LibraryServer } from '../../../rpc/grpc/library-server.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { identity } from '../../support/tls/identities.ts';
import {
  body,
  bounds,
  call,
  headers,
  hello,
  RawPeer,
  setting,
  testHandlers,
  uint32,
} from '../../net/http2/server-support.ts';
import { Collected, frame, grpcMessage } from '../../net/http2/support.ts';
import { framed, RawClient } from '../../support/rpc/raw-client.ts';

const open: LibraryServer[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map(async (server) => await server.stop(0)));
});

async function start(change: Partial<ServerBounds> = {}, clock: Clock = systemClock) {
  const { handlers, ...met } = testHandlers();
  const server = await LibraryServer.open(
    { address: '127.0.0.1:0', bounds: { ...bounds, ...change } },
    { handlers, clock, refusal: (message) => ({ code: status.RESOURCE_EXHAUSTED, message }) },
  );
  open.push(server);
  return { server, ...met };
}

test('with a certificate it speaks TLS', async () => {
  const { handlers } = testHandlers();
  const server = await LibraryServer.open(
    { address: '127.0.0.1:0', bounds, tls: identity },
    { handlers, clock: systemClock, refusal: (message) => ({ code: 8, message }) },
  );
  open.push(server);
  const target = { host: '127.0.0.1', port: server.port, tls: { ca: identity.cert } };
  const connection = await Connection.open(target, new AbortController().signal);
  const echoed = new Collected();
  connection.call('/t/Echo', Buffer.from('hello'), echoed);
  expect(await echoed.ended).toMatchObject({ kind: 'responded', code: 0 });
  expect(String(echoed.messages[0])).toBe('hello');
  connection.close();
});

test('a client that never finishes its handshake does not keep it from stopping', async () => {
  const { handlers } = testHandlers();
  const server = await LibraryServer.open(
    { address: '127.0.0.1:0', bounds: { ...bounds, arrivalMsMax: 3_600_000 }, tls: identity },
    { handlers, clock: systemClock, refusal: (message) => ({ code: 8, message }) },
  );
  const socket = connect({ host: '127.0.0.1', port: server.port });
  await once(socket, 'connect');
  const closed = once(socket, 'close');
  socket.resume();
  await server.stop(0);
  await closed;
  expect(server.connectionCount).toBe(0);
});

const nothing = { calls: 0, requestBytes: 0, responseBytes: 0 };
const hi = grpcMessage(Buffer.from('hi'));

describe('a request', () => {
  test.each([
    ['of one message', hi, status.OK, undefined],
    ['without a message', Buffer.alloc(0), status.UNIMPLEMENTED, /no%20message/],
    ['of two messages', Buffer.concat([hi, hi]), status.UNIMPLEMENTED, /two%20messages/],
    ['that is too long', framed(Buffer.alloc(500_001)), status.RESOURCE_EXHAUSTED, /500000%20are/],
  ] as const)('%s gets its status and leaks nothing', async (_name, bytes, code, message) => {
    const { server } = await start();
    using client = new RawClient(server.port);
    const response = await client.call('/t/Echo', bytes);
    expect(response.status).toBe(code);
    expect(response.message).toMatch(message ?? /^(?:OK)?$/);
    await expect.poll(() => server.load).toEqual(nothing);
  });

  test('that does not arrive in time is refused', async () => {
    const clock = new ManualClock();
    const { server } = await start({}, clock);
    using client = new RawClient(server.port);
    const stream = client.open('/t/Echo');
    stream.write(hi);
    const responded = once(stream, 'response');
    await expect.poll(() => server.load.calls).toBe(1);
    await clock.advance(9000);
    expect(server.load.calls).toBe(1);
    await clock.advance(2000);
    expect((await responded)[0]).toMatchObject({ 'grpc-status': '8' });
    await expect.poll(() => server.load).toEqual(nothing);
  });
});

test('a stream of messages is handled one at a time, with backpressure', async () => {
  const { server, slow, goOn } = await start();
  using client = new RawClient(server.port);
  const chat = client.open('/t/Chat');
  for (const text of ['a', 'bc']) {
    chat.write(grpcMessage(Buffer.from(text)));
    expect(await once(chat, 'data')).toEqual([grpcMessage(Buffer.from(text))]);
  }
  chat.end();
  const waiting = client.open('/t/Slow');
  waiting.end(Buffer.concat([hi, hi]));
  await expect.poll(() => slow.length).toBe(1);
  goOn();
  await expect.poll(() => slow.length).toBe(2);
  goOn();
  await expect.poll(() => slow.at(-1)).toBe('end');
  await expect.poll(() => server.load).toEqual(nothing);
});

test.each([
  ['cancels', false],
  ['closes', false],
  ['gives up', true],
  ['goes silent', true],
])('the call of a client that %s is lost: %s', async (event, isLost) => {
  const keepalive = { keepaliveIntervalMs: 100, keepaliveTimeoutMs: 100 };
  const { server, held } = await start(event === 'goes silent' ? keepalive : {});
  using peer = await RawPeer.open(server.port, Buffer.concat([hello, call(1, '/t/Hold')]));
  await expect.poll(() => held.length).toBe(1);
  const cancel = uint32(errorCode.cancel);
  if (event === 'cancels') peer.send(frame(frameType.rstStream, 0, 1, cancel));
  if (event === 'gives up')
    peer.send(frame(frameType.goAway, 0, 0, Buffer.concat([uint32(0), cancel])));
  if (event === 'closes' || event === 'gives up') peer[Symbol.dispose]();
  await expect.poll(() => held[0]?.isCancelled).toBe(true);
  expect(held[0]?.isLost).toBe(isLost);
  held[0]?.end();
});

test('a cancelled call notifies its handler once, and counts until the handler ends it', async () => {
  const { server, held } = await start();
  using client = new RawClient(server.port);
  const stream = client.open('/t/Hold');
  stream.end(hi);
  await expect.poll(() => held.length).toBe(1);
  let cancelled = 0;
  const [begun] = held;
  if (begun !== undefined) begun.onCancelled = () => (cancelled += 1);
  stream.close(errorCode.cancel);
  await expect.poll(() => cancelled).toBe(1);
  expect([begun?.isCancelled, server.load.calls]).toEqual([true, 1]);
  expect(begun?.tryRespond(Buffer.from('late'))).toBe(true);
  expect([cancelled, server.load]).toEqual([1, nothing]);
});

test('a failure may have any text', async () => {
  const { server, held } = await start();
  using client = new RawClient(server.port);
  const response = client.call('/t/Hold', hi);
  await expect.poll(() => held.length).toBe(1);
  held[0]?.fail({ code: 3, message: `half \uD800, 100 %\n${'x'.repeat(2000)}` });
  const { status: code, message } = await response;
  expect([code, message.startsWith('half%20%EF%BF%BD,%20100%20%25%0Axx')]).toEqual([3, true]);
});

describe('above the limit', () => {
  test('on calls, the next is refused', async () => {
    const { server, held } = await start({ callsMax: 1 });
    using client = new RawClient(server.port);
    const first = client.call('/t/Hold', hi);
    await expect.poll(() => held.length).toBe(1);
    expect((await client.call('/t/Echo', hi)).status).toBe(status.RESOURCE_EXHAUSTED);
    held[0]?.end();
    expect((await first).status).toBe(status.OK);
    await expect.poll(() => server.load).toEqual(nothing);
  });

  test.each([
    ['on request bytes', { requestBytesMax: 100 }],
    ['on response bytes', { responseBytesMax: 100, smallResponseBytesMax: 10 }],
  ])('%s, a call is refused', async (_name, change) => {
    const { server } = await start(change);
    using client = new RawClient(server.port);
    const long = framed(Buffer.alloc(101));
    expect((await client.call('/t/Echo', long)).status).toBe(status.RESOURCE_EXHAUSTED);
    expect((await client.call('/t/Echo', hi)).status).toBe(status.OK);
    await expect.poll(() => server.load).toEqual(nothing);
  });

  test('on connections, the next is closed', async () => {
    const { server } = await start({ connectionsMax: 1 });
    using first = await RawPeer.open(server.port, Buffer.concat([hello, call(1)]));
    await first.lastBlock(1);
    using second = await RawPeer.open(server.port);
    await second.closed();
    expect(first.isClosed).toBe(false);
  });

  test('on time, a client that does not read its response loses its connection', async () => {
    const clock = new ManualClock();
    const { server } = await start({}, clock);
    const noWindow = frame(frameType.settings, 0, 0, setting(4, 0));
    using peer = await RawPeer.open(server.port, Buffer.concat([hello, noWindow]));
    peer.send(headers(1), body(1, Buffer.alloc(5000)));
    await expect.poll(() => server.load.responseBytes).toBe(5000);
    await clock.advance(29_000);
    expect(server.load.responseBytes).toBe(5000);
    await clock.advance(3000);
    await peer.closed();
    await expect.poll(() => server.load).toEqual(nothing);
  });
});

test('stop waits for calls, and aborts them after the grace period', async () => {
  const clock = new ManualClock();
  const { server, held } = await start({}, clock);
  using peer = await RawPeer.open(server.port, Buffer.concat([hello, call(1, '/t/Hold')]));
  await expect.poll(() => held.length).toBe(1);
  const stopped = server.stop(5000);
  expect(await peer.goAwayCode()).toBe(errorCode.noError);
  await clock.advance(4999);
  expect(peer.isClosed).toBe(false);
  await clock.advance(1);
  await stopped;
  await peer.closed();
  await expect.poll(() => held[0]?.isCancelled).toBe(true);
  held[0]?.end();
  expect(server.load).toEqual(nothing);
});
