/** One port for both HTTP versions: serving, limits, probes and shutdown. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect as connectHttp2, type ClientHttp2Session } from 'node:http2';
import { connect as connectTcp } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import type { Timer } from '../../../base/clock.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import type { HttpAdmission, HttpHead } from '../../../rpc/http/http-port.ts';
import { errorCode, frameType } from '../../../net/http2/frames.ts';
import { hello, RawPeer, plainBlock } from '../../net/http2/server-support.ts';
import { frame } from '../../net/http2/support.ts';
import {
  http1,
  nothing,
  RawClient,
  StreamedBody,
  startPort,
  type Port,
  type StartOptions,
} from './support.ts';

const open: Port[] = [];
const sessions: ClientHttp2Session[] = [];
afterEach(async () => {
  for (const session of sessions.splice(0)) session.destroy();
  await Promise.all(open.splice(0).map(async ({ server }) => await server.stop(0)));
});

async function start(options?: StartOptions): Promise<Port> {
  const port = await startPort(options);
  open.push(port);
  return port;
}

function connect({ port }: Port): ClientHttp2Session {
  const session = connectHttp2(`http://127.0.0.1:${port}`);
  session.on('error', () => undefined);
  sessions.push(session);
  return session;
}

/** Runs one HTTP/2 request and returns its status and body. */
function sendRequest(
  session: ClientHttp2Session,
  path: string,
  body = '',
  method = 'POST',
): Promise<{ readonly status: number; readonly text: string; readonly code: number }> {
  return new Promise((resolve) => {
    const endStream = body === '';
    const stream = session.request({ ':method': method, ':path': path }, { endStream });
    let status = 0;
    let text = '';
    stream.on('response', (headers) => (status = headers[':status'] ?? 0));
    stream.on('data', (bytes: Buffer) => (text += bytes.toString('latin1')));
    stream.on('error', () => undefined);
    stream.on('close', () => resolve({ status, text, code: stream.rstCode }));
    if (!endStream) stream.end(body);
  });
}

const url = ({ port }: Port, path: string): string => `http://127.0.0.1:${port}${path}`;

test('one port serves both versions alternately and leaks nothing', async () => {
  const port = await start();
  const session = connect(port);
  for (const word of ['one', 'two', 'three']) {
    expect((await sendRequest(session, '/echo', word)).text).toBe(word);
    const response = await fetch(url(port, '/echo'), { method: 'POST', body: word });
    expect(await response.text()).toBe(word);
  }
  expect(port.requests.map(({ method, path }) => `${method} ${path}`)).toEqual(
    Array.from({ length: 6 }, () => 'POST /echo'),
  );
  await expect.poll(() => port.server.load).toEqual(nothing);
});

test('an HTTP/1.1 connection serves any number of requests, some of them pipelined', async () => {
  const port = await start();
  using client = await RawClient.open(port.port);
  for (let sent = 10; sent <= 50; sent += 10) {
    client.send(http1('POST', '/echo', 'hello').repeat(10));
    await expect.poll(() => client.text.split('\r\n\r\nhello').length - 1).toBe(sent);
  }
  expect(client.isClosed).toBe(false);
});

test('connections of all kinds count against one bound', async () => {
  const port = await start({ bounds: { connectionsMax: 2 } });
  using first = await RawClient.open(port.port, http1('GET', '/x'));
  await first.find(/404/);
  const session = connect(port);
  expect(await sendRequest(session, '/echo', 'a')).toMatchObject({ text: 'a' });
  using further = await RawClient.open(port.port);
  await further.closed();
  expect([first.isClosed, session.closed]).toEqual([false, false]);
  first.socket.destroy();
  await expect.poll(() => port.server.connectionCount).toBe(1);
  using again = await RawClient.open(port.port, http1('GET', '/x'));
  await again.find(/404/);
});

const admit = ({ path }: HttpHead): HttpAdmission =>
  path === '/echo' ? 'authenticated' : 'unauthenticated';

test('a new connection evicts the oldest unauthenticated one', async () => {
  const port = await start({ admit, bounds: { connectionsMax: 4 } });
  using known = await RawClient.open(port.port, http1('POST', '/echo', 'hello'));
  await known.find(/hello$/);
  using silent = await RawClient.open(port.port);
  await expect.poll(() => port.server.connectionCount).toBe(2);
  using unauthenticated = await RawClient.open(port.port, http1('GET', '/x'));
  await unauthenticated.find(/404/);
  using peer = await RawPeer.open(port.port);
  await peer.settled();
  expect(port.server.connectionCount).toBe(4);
  const session = connect(port);
  expect(await sendRequest(session, '/echo', 'a')).toMatchObject({ text: 'a' });
  await silent.closed();
  expect([known, unauthenticated, peer].map(({ isClosed }) => isClosed)).toEqual([
    false,
    false,
    false,
  ]);
  const second = connect(port);
  expect(await sendRequest(second, '/echo', 'a')).toMatchObject({ text: 'a' });
  await unauthenticated.closed();
  const third = connect(port);
  expect(await sendRequest(third, '/echo', 'a')).toMatchObject({ text: 'a' });
  await peer.closed();
  using further = await RawClient.open(port.port);
  await further.closed();
  expect([known.isClosed, session.closed, second.closed, third.closed]).toEqual(
    Array.from({ length: 4 }, () => false),
  );
  expect(port.server.connectionCount).toBe(4);
});

describe('a connection that sends', () => {
  test.each(['', 'P', 'PR'])('"%s" and no more is closed after 10 s', async (start_) => {
    const clock = new ManualClock();
    const port = await start({ clock });
    using silent = await RawClient.open(port.port, start_);
    await expect.poll(() => port.server.connectionCount).toBe(1);
    await clock.advance(9000);
    expect(silent.isClosed).toBe(false);
    await clock.advance(2000);
    await silent.closed();
  });
});

test('opening fails if the address is in use', async () => {
  const port = await start();
  await expect(startPort({ address: `127.0.0.1:${port.port}` })).rejects.toThrow('EADDRINUSE');
});

test('opening fails with an invalid certificate', async () => {
  const tls = { cert: Buffer.from('x'), key: Buffer.from('y') };
  await expect(startPort({ tls })).rejects.toThrow('PEM');
});

describe('probes', () => {
  test('report liveness and readiness', async () => {
    const port = await start();
    const session = connect(port);
    expect(await sendRequest(session, '/livez', '', 'GET')).toMatchObject({
      status: 200,
      text: 'ok\n',
    });
    expect(await sendRequest(session, '/readyz', '', 'GET')).toMatchObject({
      status: 200,
      text: 'ok\n',
    });
    port.reason = 'there is no leader';
    expect(await sendRequest(session, '/livez', '', 'GET')).toMatchObject({ status: 200 });
    const response = await fetch(url(port, '/readyz'));
    expect([response.status, await response.text()]).toEqual([503, 'there is no leader\n']);
    expect(port.requests).toEqual([]);
  });

  test('leave other methods to the handler', async () => {
    const port = await start();
    expect((await fetch(url(port, '/readyz'), { method: 'POST' })).status).toBe(404);
  });
});

test('a handler that throws is reported, and its client gets 500', async () => {
  const port = await start();
  expect(await sendRequest(connect(port), '/throw')).toMatchObject({ status: 500 });
  expect((await fetch(url(port, '/throw'))).status).toBe(500);
  expect(port.bugs).toHaveLength(2);
});

describe('a stopping server', () => {
  test('lets open requests finish, drains clients of both versions, and closes', async () => {
    const port = await start();
    const session = connect(port);
    const goneAway = new Promise((resolve) => session.once('goaway', resolve));
    const over2 = sendRequest(session, '/hold', 'a');
    using client = await RawClient.open(port.port, http1('POST', '/hold', 'b'));
    await expect.poll(() => port.held.length).toBe(2);
    const stopped = port.server.stop(60_000);
    await goneAway;
    for (const { request, respond } of port.held) {
      expect(request.signal.aborted).toBe(false);
      respond({ status: 200, body: request.body });
    }
    expect(await over2).toMatchObject({ status: 200, text: 'a' });
    await client.closed();
    expect(client.text).toMatch(/^HTTP\/1.1 200 [\s\S]*Connection: close[\s\S]*\r\n\r\nb$/);
    await stopped;
    await expect.poll(() => port.server.connectionCount).toBe(0);
    expect(port.server.load).toEqual(nothing);
  });

  test('lets streamed responses end normally', async () => {
    const port = await start();
    const over2 = sendRequest(connect(port), '/stream');
    using client = await RawClient.open(port.port, http1('POST', '/stream'));
    await expect.poll(() => port.streams.length).toBe(2);
    for (const chunks of port.streams) chunks.send('chunk');
    await client.find(/\r\nchunk\r\n/);
    const stopped = port.server.stop(2000);
    expect(await over2).toEqual({ status: 200, text: 'chunk', code: errorCode.noError });
    await client.find(/\r\n5\r\nchunk\r\n0\r\n\r\n$/);
    client.socket.destroy();
    await stopped;
  });

  test('fails /readyz on the remaining connections', async () => {
    let isDraining = false;
    const port = await start({ onDraining: () => (isDraining = true) });
    using holds = await RawClient.open(port.port, http1('GET', '/hold'));
    using client = await RawClient.open(port.port, http1('GET', '/livez'));
    await client.find(/ok\n/);
    await expect.poll(() => port.held.length).toBe(1);
    const stopped = port.server.stop(60_000);
    await expect.poll(() => isDraining).toBe(true);
    client.send(http1('GET', '/readyz'));
    await client.closed();
    expect(client.text).toMatch(
      /503 Service Unavailable[\s\S]*Connection: close[\s\S]*about to stop/,
    );
    holds.socket.destroy();
    await stopped;
  });

  test('closes the listener before it drains clients, since they reconnect at once', async () => {
    const listening: boolean[] = [];
    const port = await start({ onDraining: () => listening.push(port.server.port !== 0) });
    await port.server.stop(60_000);
    expect(listening).toEqual([false]);
  });

  test('serves and drains connections that were just accepted', async () => {
    let isDraining = false;
    const port = await start({ onDraining: () => (isDraining = true) });
    using old = await RawClient.open(port.port);
    using peer = await RawPeer.open(port.port, Buffer.of());
    await expect.poll(() => port.server.connectionCount).toBe(2);
    const stopped = port.server.stop(60_000);
    await expect.poll(() => isDraining).toBe(true);
    peer.send(hello, frame(frameType.headers, 5, 1, plainBlock('/echo')));
    const first = await peer.find(({ type }) => type === frameType.goAway);
    expect(first.payload.readUInt32BE(0)).toBe(2 ** 31 - 1);
    const ping = await peer.find(({ type, flags }) => type === frameType.ping && flags === 0);
    peer.send(frame(frameType.ping, 1, 0, ping.payload));
    await peer.find(({ type, streamId }) => type === frameType.headers && streamId === 1);
    await peer.closed();
    old.send(http1('POST', '/echo', 'hello'));
    await old.closed();
    expect(old.text).toMatch(/200 OK[\s\S]*Connection: close[\s\S]*hello$/);
    await stopped;
  });

  test('serves connections that are still in the listen backlog', async () => {
    const port = await start();
    const socket = connectTcp({ port: port.port, host: '127.0.0.1' });
    let text = '';
    socket.setEncoding('latin1').on('data', (more: string) => {
      text += more;
    });
    const closed = new Promise<string>((resolve) => {
      socket.once('error', (error) => resolve(error.message));
      socket.once('close', () => resolve(text));
    });
    socket.write(http1('POST', '/echo', 'hello'));
    // By then the kernel has completed the TCP handshake, within the connect call.
    await new Promise<void>((resolve) => process.nextTick(resolve));
    const stopped = port.server.stop(2000);
    expect(await closed).toMatch(/200 OK[^]*Connection: close[^]*hello$/);
    await stopped;
  });

  test('aborts open exchanges after the grace period, and only then signals their handlers', async () => {
    const clock = new ManualClock();
    const port = await start({ clock });
    const over2 = sendRequest(connect(port), '/hold');
    using client = await RawClient.open(port.port, http1('POST', '/hold'));
    using idle = await RawClient.open(port.port, http1('GET', '/livez'));
    await idle.find(/ok\n/);
    await expect.poll(() => port.held.length).toBe(2);
    const signals = port.held.map(({ request }) => request.signal);
    const stopped = port.server.stop(2000);
    await clock.advance(1500);
    expect(signals.map(({ aborted }) => aborted)).toEqual([false, false]);
    expect(idle.isClosed).toBe(false);
    await clock.advance(1000);
    await stopped;
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
    await Promise.all([over2, client.closed(), idle.closed()]);
    for (const { respond } of port.held) respond({ status: 200, body: Buffer.from('late') });
    await expect.poll(() => port.server.load).toEqual(nothing);
  });

  test('does not handle a request that crosses the end of the grace period, and fetch gets 503', async () => {
    const graceMs = 2000;
    let crossing: Promise<Response> | undefined = undefined;
    const post = async (path: string): Promise<Response> =>
      await fetch(`http://127.0.0.1:${port.port}${path}`, { method: 'POST', body: 'hello' });
    // The grace period ends at the moment when fetch sends, so that fetch cannot see the shutdown first.
    const sending = 'undici:client:sendHeaders';
    class CrossingClock extends ManualClock {
      override after(delayMs: number, callback: () => void): Timer {
        if (delayMs !== graceMs) return super.after(delayMs, callback);
        const onSend = (): void => {
          unsubscribe(sending, onSend);
          callback();
        };
        return super.after(delayMs, () => {
          subscribe(sending, onSend);
          crossing = post('/hold');
        });
      }
    }
    const clock = new CrossingClock();
    const port = await start({ clock });
    expect(await (await post('/echo')).text()).toBe('hello');
    const stopped = port.server.stop(graceMs);
    await clock.advance(graceMs);
    await expect(crossing).resolves.toMatchObject({ status: 503 });
    await stopped;
    expect(port.held).toEqual([]);
  });

  test('starts no request on a connection whose first bytes arrive after the grace period', async () => {
    const clock = new ManualClock();
    const port = await start({ clock });
    using old = await RawClient.open(port.port);
    using peer = await RawPeer.open(port.port, Buffer.of());
    await expect.poll(() => port.server.connectionCount).toBe(2);
    const stopped = port.server.stop(2000);
    await clock.advance(2000);
    old.send(http1('POST', '/echo', 'hello'));
    peer.send(hello, frame(frameType.headers, 5, 1, plainBlock('/hold')));
    await old.closed();
    expect(old.text).toMatch(/^HTTP\/1.1 503 /);
    await peer.closed();
    await clock.advance(250);
    await stopped;
    expect(port.held).toEqual([]);
  });

  test('waits longer for an open exchange than for an idle connection', async () => {
    const clock = new ManualClock();
    const port = await start({ clock });
    using client = await RawClient.open(port.port, http1('POST', '/hold'));
    using idle = await RawClient.open(port.port, http1('GET', '/livez'));
    await idle.find(/ok\n/);
    await expect.poll(() => port.held.length).toBe(1);
    const stopped = port.server.stop(60_000);
    await expect.poll(() => port.server.port).toBe(0);
    await clock.advance(3000);
    port.held[0]?.respond({ status: 200, body: Buffer.from('late') });
    await client.closed();
    expect(client.text).toMatch(/200 OK[^]*late$/);
    await expect.poll(() => port.server.load).toEqual(nothing);
    await clock.advance(350);
    await Promise.all([idle.closed(), stopped]);
    expect(idle.text).toContain(' 503 ');
  });

  test('keeps a drained HTTP/2 connection until the client has read to its end', async () => {
    const clock = new ManualClock();
    const port = await start({ clock });
    const socket = connectTcp({ port: port.port, host: '127.0.0.1', allowHalfOpen: true });
    socket.write(Buffer.concat([hello, frame(frameType.goAway, 0, 0, Buffer.alloc(8))]));
    await once(socket.resume(), 'end');
    const stopped = port.server.stop(60_000);
    await expect.poll(() => port.server.port).toBe(0);
    await clock.advance(4000);
    expect(port.server.connectionCount).toBe(1);
    socket.end();
    await stopped;
  });

  test('waits only briefly for a client that stays after the grace period', async () => {
    const clock = new ManualClock();
    const port = await start({ clock });
    const socket = connectTcp({ port: port.port, host: '127.0.0.1', allowHalfOpen: true });
    socket.write(http1('GET', '/livez'));
    await once(socket, 'data');
    const stopped = port.server.stop(2000);
    await Promise.all([once(socket, 'end'), clock.advance(2000)]);
    expect(port.server.connectionCount).toBe(1);
    await clock.advance(250);
    await stopped;
    socket.destroy();
  });
});

/** Connects a client of each version, each with a held request. */
async function startHeld(clock: ManualClock) {
  const port = await start({ clock });
  const session = connect(port);
  let hasGoAway = false;
  session.once('goaway', () => (hasGoAway = true));
  const over2 = sendRequest(session, '/hold', 'a');
  const client = await RawClient.open(port.port, http1('POST', '/hold', 'b'));
  await expect.poll(() => port.held.length).toBe(2);
  return { port, session, over2, client, hasGoAway: () => hasGoAway };
}

describe('a node that is not ready for 3 s', () => {
  test('drains clients of both versions after their responses, and keeps accepting', async () => {
    const clock = new ManualClock();
    const { port, session, over2, client, hasGoAway } = await startHeld(clock);
    port.reason = 'this node knows no leader';
    await clock.advance(3000);
    expect([hasGoAway(), session.closed]).toEqual([false, false]);
    await clock.advance(2000);
    await expect.poll(hasGoAway).toBe(true);
    for (const { request, respond } of port.held) respond({ status: 200, body: request.body });
    expect(await over2).toMatchObject({ status: 200, text: 'a' });
    await client.closed();
    expect(client.text).toMatch(/200 OK[\s\S]*Connection: close[\s\S]*\r\n\r\nb$/);
    await expect.poll(() => session.closed).toBe(true);
    await expect.poll(() => port.server.connectionCount).toBe(0);
    const second = connect(port);
    expect(await sendRequest(second, '/echo', 'c')).toMatchObject({ status: 200, text: 'c' });
    // The new connection is served, and later drained too.
    await clock.advance(4000);
    await expect.poll(() => second.closed).toBe(true);
  });

  test('ends the long-lived streams of a connection that gets GOAWAY, and no others', async () => {
    const clock = new ManualClock();
    const { port, session, over2, client } = await startHeld(clock);
    const endless = sendRequest(session, '/stream?endless', '');
    const finite = sendRequest(session, '/stream', '');
    await expect.poll(() => port.streams.length).toBe(2);
    using over1 = await RawClient.open(port.port, http1('POST', '/stream?endless'));
    await over1.find(/200 OK/);
    port.reason = 'this node knows no leader';
    await clock.advance(5000);
    expect(await endless).toMatchObject({ status: 200 });
    expect(port.streams.map(({ isFinished }) => isFinished)).toEqual([true, false, false]);

    // This stream begins after the GOAWAY.
    const late = new StreamedBody();
    const { request, respond } = port.held.find((each) => String(each.request.body) === 'a');
    late.send('first');
    respond({ status: 200, body: late.body(request.signal), onDraining: () => late.end() });
    expect(await over2).toMatchObject({ status: 200, text: 'first' });
    port.streams[1].end();
    await finite;
    await expect.poll(() => port.server.connectionCount).toBe(2);
    for (const held of port.held) held.respond({ status: 200, body: held.request.body });
    await client.closed();
  });

  test('keeps the streams of a client that sends GOAWAY itself', async () => {
    const port = await start();
    const session = connect(port);
    const endless = sendRequest(session, '/stream?endless', '');
    await expect.poll(() => port.streams.length).toBe(1);
    session.close();
    await once(session, 'goaway');
    port.streams[0].send('later');
    port.streams[0].end();
    expect(await endless).toMatchObject({ text: 'later' });
  });

  test('and is ready again keeps its clients from then on', async () => {
    const clock = new ManualClock();
    const port = await start({ clock });
    port.reason = 'this node knows no leader';
    await clock.advance(5000);
    port.reason = undefined;
    await clock.advance(1000);
    const session = connect(port);
    using client = await RawClient.open(port.port, http1('POST', '/echo', 'hello'));
    await client.find(/hello$/);
    expect(await sendRequest(session, '/echo', 'c')).toMatchObject({ text: 'c' });
    await clock.advance(8000);
    expect(await sendRequest(session, '/echo', 'd')).toMatchObject({ text: 'd' });
    expect([session.closed, client.text.includes('close')]).toEqual([false, false]);
  });

  test('minus a moment keeps its clients, so an election drains no connection', async () => {
    const clock = new ManualClock();
    const { port, session, over2, hasGoAway, client } = await startHeld(clock);
    for (let elections = 0; elections < 4; elections += 1) {
      port.reason = 'this node knows no leader';
      await clock.advance(2000);
      port.reason = undefined;
      await clock.advance(1000);
    }
    for (const { request, respond } of port.held) respond({ status: 200, body: request.body });
    await over2;
    await client.find(/b$/);
    expect(await sendRequest(session, '/echo', 'd')).toMatchObject({ text: 'd' });
    expect([hasGoAway(), session.closed, client.text.includes('close')]).toEqual([
      false,
      false,
      false,
    ]);
    client.socket.destroy();
  });
});

test('the handler sees a client’s cancellation at once', async () => {
  const port = await start();
  using peer = await RawPeer.open(port.port, hello);
  peer.send(frame(frameType.headers, 5, 1, plainBlock('/stream')));
  using client = await RawClient.open(port.port, http1('POST', '/stream'));
  await expect.poll(() => port.streams.length).toBe(2);
  peer.send(frame(frameType.rstStream, 0, 1, Buffer.of(0, 0, 0, errorCode.cancel)));
  client.socket.destroy();
  await expect.poll(() => port.streams.map(({ isFinished }) => isFinished)).toEqual([true, true]);
  await expect.poll(() => port.server.load).toEqual(nothing);
  await peer.settled();
});
