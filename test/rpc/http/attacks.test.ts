/**
 * Resource-exhaustion attempts on the HTTP port. The server rejects, disconnects or bounds each client, releases its
 * quota, and keeps serving others over both HTTP versions.
 */
import { afterEach, describe, expect, test } from 'vitest';
import type { HttpAdmission, HttpHead } from '../../../rpc/http/http-port.ts';
import { errorCode, frameType } from '../../../net/http2/frames.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { hello, RawPeer, plainBlock, setting, uint32 } from '../../net/http2/server-support.ts';
import { frame } from '../../net/http2/support.ts';
import { http1, nothing, RawClient, startPort, type Port, type StartOptions } from './support.ts';

const open: Port[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map(async ({ server }) => await server.stop(0)));
});

async function start(options?: StartOptions): Promise<Port> {
  const port = await startPort(options);
  open.push(port);
  return port;
}

/** Checks that another client of each version is served. */
async function othersAreServed(port: Port): Promise<void> {
  using old = await RawClient.open(port.port, http1('POST', '/echo', 'hello'));
  await old.find(/\r\n\r\nhello$/);
  using peer = await RawPeer.open(port.port, hello);
  peer.send(headers(1, '/echo', {}), frame(frameType.data, 1, 1, Buffer.from('hello')));
  await peer.find(({ type, streamId, flags }) => type === 0 && streamId === 1 && flags === 1);
  expect(peer.data(1).toString()).toBe('hello');
}

function headers(
  streamId: number,
  path: string,
  change: Readonly<Record<string, string | undefined>>,
  flags = 4,
): Buffer {
  return frame(frameType.headers, flags, streamId, plainBlock(path, change));
}

const body = 'x'.repeat(1000);
const small = { messageBytesMax: 1000, discardedBytesMax: 10_000 };

/** Requests that stop partway. */
const unfinished = [
  'GET /echo HTTP/1.1\r\nHost: a\r\n',
  'POST /echo HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nabc',
  'POST /echo HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n9\r\nabc',
  `${http1('GET', '/livez')}GET /echo HTT`,
];

describe('an HTTP/1.1 client that', () => {
  test('does not finish its request gets 408 after 10 s and is closed', async () => {
    const clock = new ManualClock();
    const port = await start({ clock });
    const clients = await Promise.all(
      unfinished.map(async (bytes) => await RawClient.open(port.port, bytes)),
    );
    await othersAreServed(port);
    await clock.advance(9000);
    expect(clients.map(({ isClosed }) => isClosed)).toEqual(unfinished.map(() => false));
    await clock.advance(2000);
    for (const client of clients) {
      await client.closed();
      expect(client.text).toMatch(
        /HTTP\/1.1 408 Request Timeout\r\n[^]*\r\nConnection: close\r\n\r\n$/,
      );
      client.socket.destroy();
    }
    await othersAreServed(port);
    await expect.poll(() => port.server.load).toEqual(nothing);
  });

  test.each([
    ['has too long a head', http1('GET', '/echo', '', `x: ${'y'.repeat(20_000)}\r\n`), 431],
    ['has too many headers in all', http1('GET', '/echo', '', 'abc: de\r\n'.repeat(5000)), 431],
    ['has no host', 'GET /echo HTTP/1.1\r\n\r\n', 400],
    ['sends malformed input', 'Malformed\r\n\r\n', 400],
    ['has two lengths', http1('POST', '/echo', 'abc', 'Content-Length: 4\r\n'), 400],
    ['has a length and chunks', http1('POST', '/echo', 'a', 'Transfer-Encoding: chunked\r\n'), 400],
    ['has an invalid length', http1('POST', '/echo', '', 'Content-Length: -1\r\n'), 400],
    [
      'has a malformed chunk',
      http1('POST', '/echo', '', `Transfer-Encoding: chunked\r\n`).concat('x\r\n'),
      400,
    ],
    ['is TLS', '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03', 400],
  ])('%s is refused', async (_name, bytes, status) => {
    const port = await start();
    using client = await RawClient.open(port.port, bytes);
    await client.find(new RegExp(`^HTTP/1.1 ${status} `));
    await othersAreServed(port);
    await client.closed();
    await expect.poll(() => port.server.load).toEqual(nothing);
  });

  test('sends malformed input behind a pending request is dropped without a misleading 400', async () => {
    const port = await start();
    for (const malformed of [
      'Malformed\r\n\r\n',
      http1('GET', '/echo', '', `x: ${body.repeat(20)}\r\n`),
    ]) {
      using client = await RawClient.open(port.port, http1('GET', '/hold') + malformed);
      await client.closed();
      expect(client.text).toBe('');
    }
    await othersAreServed(port);
    expect(port.held.map(({ request }) => request.signal.aborted)).toEqual([true, true]);
    for (const { respond } of port.held) respond({ status: 200, body: Buffer.alloc(0) });
    await expect.poll(() => port.server.load).toEqual(nothing);
  });

  test('sends malformed input after its response gets 400', async () => {
    const port = await start();
    using client = await RawClient.open(port.port, http1('GET', '/livez'));
    await client.find(/ok\n$/);
    client.send('Malformed\r\n\r\n');
    await client.closed();
    expect(client.text).toMatch(
      /ok\nHTTP\/1.1 400 Bad Request\r\n[^]*\r\nConnection: close\r\n\r\n$/,
    );
  });

  test('sends too long a body gets 413 and may continue', async () => {
    const port = await start({ bounds: small });
    using client = await RawClient.open(port.port, http1('POST', '/echo', 'x'.repeat(5000)));
    await client.find(/^HTTP\/1.1 413 Payload Too Large[\s\S]*\r\n\r\n$/);
    client.send(http1('POST', '/echo', body));
    await client.find(/x{1000}$/);
    expect(port.requests).toHaveLength(1);
    await expect.poll(() => port.server.load).toEqual(nothing);
  });

  test('sends too long a chunked body gets 413', async () => {
    const port = await start({ bounds: small });
    const chunk = `200\r\n${'y'.repeat(512)}\r\n`;
    using client = await RawClient.open(
      port.port,
      http1('POST', '/echo', '', 'Transfer-Encoding: chunked\r\n'),
    );
    client.send(chunk);
    await expect.poll(() => port.server.load.requestBytes).toBe(512);
    client.send(chunk);
    await client.find(/^HTTP\/1.1 413 /);
    client.send(`${chunk}0\r\n\r\n${http1('GET', '/livez')}`);
    await client.find(/ok\n$/);
    expect(port.requests).toEqual([]);
  });

  test('expects 100 Continue for too long a body gets 413', async () => {
    const port = await start({ bounds: small });
    const expects = 'Expect: 100-continue\r\n';
    using client = await RawClient.open(
      port.port,
      http1('POST', '/echo', '', `${expects}Content-Length: 5000\r\n`),
    );
    await client.closed();
    expect(client.text).toMatch(/^HTTP\/1.1 413 [\s\S]*Connection: close/);
    using modest = await RawClient.open(
      port.port,
      http1('POST', '/echo', '', `${expects}Content-Length: 3\r\n`),
    );
    await modest.find(/^HTTP\/1.1 100 Continue\r\n\r\n$/);
    modest.send('abc');
    await modest.find(/200 OK[\s\S]*abc$/);
  });

  test('keeps sending after a rejection is closed', async () => {
    const port = await start({ bounds: small });
    using client = await RawClient.open(
      port.port,
      http1('POST', '/echo', '', `Content-Length: 100000\r\n`),
    );
    await client.find(/413/);
    client.send('x'.repeat(50_000));
    await client.closed();
    await othersAreServed(port);
    expect(port.requests.map(({ method }) => method)).toEqual(['POST', 'POST']);
  });

  test('sends CONNECT gets 405 and is closed', async () => {
    const port = await start();
    using client = await RawClient.open(port.port, 'CONNECT a:1 HTTP/1.1\r\nHost: a\r\n\r\n');
    await client.closed();
    expect(client.text).toMatch(/^HTTP\/1.1 405 [^]*Connection: close\r\n\r\n$/);
    await othersAreServed(port);
  });

  test('pipelines too many requests is dropped', async () => {
    const port = await start();
    using client = await RawClient.open(port.port, http1('GET', '/hold').repeat(16));
    await expect.poll(() => port.held.length).toBe(16);
    await othersAreServed(port);
    client.send(http1('GET', '/hold'));
    await client.closed();
    for (const { request, respond } of port.held) {
      expect(request.signal.aborted).toBe(true);
      respond({ status: 200, body: Buffer.alloc(0) });
    }
    await expect.poll(() => port.server.load).toEqual(nothing);
  });
});

describe('an HTTP/2 client that', () => {
  test.each([
    ['curl/8.0', '408'],
    ['Deno/2.9.6', '503'],
  ])('is %s and stops in its body gets %s after 10 s', async (agent, status) => {
    const clock = new ManualClock();
    const port = await start({ clock });
    using peer = await RawPeer.open(port.port, hello);
    peer.send(
      headers(1, '/echo', { 'user-agent': agent }),
      frame(frameType.data, 0, 1, Buffer.from('abc')),
    );
    await peer.settled();
    await clock.advance(9000);
    expect(port.server.load.requestBytes).toBe(3);
    await clock.advance(2000);
    expect(await peer.trailers(1)).toMatchObject({ ':status': status });
    expect(await peer.resetCode(1)).toBe(errorCode.noError);
    await expect.poll(() => port.server.load).toEqual(nothing);
  });

  test.each([
    ['announces too long a body', headers(1, '/echo', { 'content-length': '11001' }), '413'],
    [
      'sends too long a body',
      Buffer.concat([headers(1, '/echo', {}), frame(0, 1, 1, Buffer.alloc(1001))]),
      '413',
    ],
    ['has too long a head', headers(1, '/echo', { x: 'y'.repeat(16_200) }), '431'],
    [
      'sends CONNECT',
      headers(1, '/echo', { ':method': 'CONNECT', ':path': undefined, ':scheme': undefined }),
      '405',
    ],
  ])('%s has only that stream rejected', async (_name, bytes, status) => {
    const port = await start({ bounds: small });
    using peer = await RawPeer.open(port.port, hello);
    peer.send(bytes);
    expect(await peer.trailers(1)).toEqual({ ':status': status });
    peer.send(headers(3, '/echo', {}), frame(frameType.data, 1, 3, Buffer.from(body)));
    await peer.find(({ type, streamId, flags }) => type === 0 && streamId === 3 && flags === 1);
    expect(peer.data(3).toString()).toBe(body);
    await othersAreServed(port);
    await expect.poll(() => port.server.load).toEqual(nothing);
  });

  test('sends garbage after its preface gets GOAWAY and is dropped', async () => {
    const port = await start();
    using peer = await RawPeer.open(port.port, Buffer.concat([hello, Buffer.alloc(50_000, 0xff)]));
    expect(await peer.goAwayCode()).toBe(errorCode.frameSize);
    await othersAreServed(port);
    await peer.closed();
  });

  test('sends a wrong preface gets GOAWAY and is dropped', async () => {
    const port = await start();
    using peer = await RawPeer.open(port.port, Buffer.from('PRI * HTTP/3.0\r\n\r\nSM\r\n\r\n'));
    expect(await peer.goAwayCode()).toBe(errorCode.protocolError);
    await othersAreServed(port);
  });
});

describe('all clients together', () => {
  test('stay within the quota of request bytes', async () => {
    const port = await start({ bounds: { requestBytesMax: 10_000 } });
    const most = http1('POST', '/echo', '', 'Content-Length: 9000\r\n') + 'x'.repeat(8000);
    using first = await RawClient.open(port.port, most);
    await expect.poll(() => port.server.load.requestBytes).toBe(8000);
    using second = await RawClient.open(port.port, most);
    await second.find(/^HTTP\/1.1 503 /);
    using peer = await RawPeer.open(port.port, hello);
    peer.send(headers(1, '/echo', {}), frame(0, 1, 1, Buffer.alloc(8000)));
    expect(await peer.trailers(1)).toEqual({ ':status': '503' });
    await othersAreServed(port);
    first.send('x'.repeat(1000));
    await first.find(/x{9000}$/);
    second.socket.destroy();
    await expect.poll(() => port.server.load).toEqual(nothing);
  });

  test('stay within the quota of exchanges', async () => {
    const port = await start({ bounds: { callsMax: 2 } });
    using client = await RawClient.open(port.port, http1('GET', '/hold'));
    using peer = await RawPeer.open(port.port, hello);
    peer.send(headers(1, '/hold', {}, 5));
    await expect.poll(() => port.held.length).toBe(2);
    peer.send(headers(3, '/hold', {}, 5));
    expect(await peer.trailers(3)).toEqual({ ':status': '503' });
    using second = await RawClient.open(port.port, http1('GET', '/hold'));
    await second.find(/^HTTP\/1.1 503 /);
    port.held[0]?.respond({ status: 200, body: Buffer.from('done') });
    await client.find(/done$/);
    await expect.poll(() => port.server.load.calls).toBe(1);
    await othersAreServed(port);
    port.held[1]?.respond({ status: 200, body: Buffer.alloc(0) });
  });

  test('may hold many idle connections, for a limited time', async () => {
    const clock = new ManualClock();
    const port = await start({ clock, bounds: { connectionsMax: 200 } });
    const idle = await Promise.all(
      Array.from({ length: 190 }, async () => await RawClient.open(port.port)),
    );
    await expect.poll(() => port.server.connectionCount).toBe(190);
    await othersAreServed(port);
    await clock.advance(11_000);
    await Promise.all(idle.map(async (client) => await client.closed()));
    await expect.poll(() => port.server.connectionCount).toBe(0);
  });
});

describe('a client that does not read', () => {
  const chunk = Buffer.alloc(60_000, 'p');

  test('a stream over HTTP/1.1 is dropped after 30 s, and holds one chunk until then', async () => {
    const clock = new ManualClock();
    const port = await start({ clock });
    using client = await RawClient.open(port.port, http1('POST', '/stream'));
    client.socket.pause();
    await expect.poll(() => port.streams.length).toBe(1);
    const [chunks] = port.streams;
    for (let at = 0; at < 1000; at++) chunks?.send(chunk);
    await settles(() => chunks?.taken);
    expect(chunks?.taken).toBeLessThan(200);
    expect(port.server.load.responseBytes).toBe(60_000);
    await othersAreServed(port);
    await clock.advance(31_000);
    await expect.poll(() => chunks?.isFinished).toBe(true);
    await expect.poll(() => port.server.load).toEqual(nothing);
    client.socket.resume();
    await client.closed();
  });

  test('a stream over HTTP/2 is reset after 30 s, and holds one chunk until then', async () => {
    const clock = new ManualClock();
    const port = await start({ clock });
    using peer = await RawPeer.open(port.port, hello);
    peer.send(headers(1, '/stream', {}, 5));
    await expect.poll(() => port.streams.length).toBe(1);
    const [chunks] = port.streams;
    for (let at = 0; at < 10; at++) chunks?.send(chunk);
    await peer.settled();
    expect(chunks?.taken).toBe(2);
    expect(port.server.load.responseBytes).toBe(60_000);
    await othersAreServed(port);
    await clock.advance(31_000);
    expect(await peer.resetCode(1)).toBe(errorCode.internalError);
    expect(chunks?.isFinished).toBe(true);
    await expect.poll(() => port.server.load).toEqual(nothing);
    // The connection stays open.
    peer.send(
      frame(frameType.windowUpdate, 0, 0, uint32(1_000_000)),
      headers(3, '/large/5', {}, 5),
    );
    await peer.find(({ type, streamId, flags }) => type === 0 && streamId === 3 && flags === 1);
  });

  test('complete responses is dropped after 30 s, and cannot exceed the response quota', async () => {
    const clock = new ManualClock();
    const port = await start({ clock, bounds: { responseBytesMax: 10_000_000 } });
    using client = await RawClient.open(port.port, http1('GET', '/large/9000000'));
    client.socket.pause();
    using peer = await RawPeer.open(port.port, hello);
    peer.send(frame(frameType.settings, 0, 0, setting(4, 0)));
    await expect.poll(() => port.server.load.responseBytes).toBe(9_000_000);
    peer.send(headers(1, '/large/900000', {}, 5), headers(3, '/large/900000', {}, 5));
    await peer.find(({ type, streamId }) => type === 1 && streamId === 3);
    expect(port.server.load.responseBytes).toBe(9_900_000);
    peer.send(frame(frameType.windowUpdate, 0, 3, uint32(100)));
    await peer.find(({ type, streamId, flags }) => type === 0 && streamId === 3 && flags === 1);
    expect(peer.data(3).toString()).toBe(
      'Too many responses on this node have not been read: this user or this database is at its share.',
    );
    await othersAreServed(port);
    await clock.advance(32_000);
    expect(await peer.resetCode(1)).toBe(errorCode.internalError);
    await expect.poll(() => port.server.load).toEqual(nothing);
  });
});

/** Waits until `value` is stable across event-loop turns. */
async function settles(value: () => unknown): Promise<void> {
  for (let same = 0, last = value(); same < 20;) {
    await new Promise((resolve) => setImmediate(resolve));
    const now = value();
    same = now === last ? same + 1 : 0;
    last = now;
  }
}

const wrongToken = { status: 401, contentType: 'text/plain', body: Buffer.from('wrong') };

/** Admits by the authorization header: none is authenticated, "new" is unauthenticated, others are rejected. */
function admit({ header }: HttpHead): HttpAdmission {
  const authorization = header('authorization');
  if (authorization === undefined) return 'authenticated';
  return authorization === 'new' ? 'unauthenticated' : wrongToken;
}

describe('clients without a token', () => {
  test.each(['bad', 'new'])(
    '(%s) that start many requests use no quota of other clients',
    async (token) => {
      const port = await start({ admit, bounds: { callsMax: 32, requestBytesMax: 64 * 1024 } });
      const { server } = port;
      using peer = await RawPeer.open(port.port, hello);
      const of = { authorization: token, 'content-length': '16000' };
      for (let id = 1; id < 200; id += 2) {
        peer.send(headers(id, '/echo', of), frame(frameType.data, 0, id, Buffer.alloc(5000)));
      }
      await peer.settled();
      const clients = await Promise.all(
        Array.from({ length: 8 }, async () => {
          const head = http1(
            'POST',
            '/echo',
            '',
            `Authorization: ${token}\r\nContent-Length: 16000\r\n`,
          );
          return await RawClient.open(port.port, head + body);
        }),
      );
      await othersAreServed(port);
      // Two, a sixteenth of the quota, wait; the rest are rejected at once.
      const rejections = peer.frames.filter(({ type }) => type === frameType.headers);
      expect(rejections).toHaveLength(98);
      expect(server.load).toEqual(nothing);
      expect(server.unauthenticatedLoad.calls).toBeLessThanOrEqual(2 + clients.length);
      expect(server.unauthenticatedLoad.requestBytes).toBeLessThanOrEqual(4096);
      for (const client of clients) client.socket.destroy();
      peer.socket.destroy();
      await expect.poll(() => server.unauthenticatedLoad).toEqual(nothing);
      expect(port.requests.map(({ path }) => path)).toEqual(['/echo', '/echo']);
    },
  );

  test('get the reason over both versions, after their bodies are discarded', async () => {
    const port = await start({ admit, bounds: small });
    using old = await RawClient.open(
      port.port,
      http1('POST', '/echo', body, 'Authorization: bad\r\n') + http1('POST', '/echo', 'hello'),
    );
    await old.find(/401 Unauthorized[\s\S]*\r\n\r\nwrongHTTP\/1.1 200 OK[\s\S]*hello$/);
    using peer = await RawPeer.open(port.port, hello);
    peer.send(headers(1, '/echo', { authorization: 'bad' }));
    peer.send(frame(frameType.data, 0, 1, Buffer.alloc(5000)));
    await peer.settled();
    expect(peer.frames.filter(({ type }) => type === frameType.headers)).toEqual([]);
    peer.send(frame(frameType.data, 1, 1, Buffer.from('end')));
    await peer.find(({ type, streamId, flags }) => type === 0 && streamId === 1 && flags === 1);
    expect(peer.data(1).toString()).toBe('wrong');
    expect(port.requests).toHaveLength(1);
  });

  test('get no 100 Continue', async () => {
    const port = await start({ admit });
    const waits = 'Authorization: bad\r\nExpect: 100-continue\r\nContent-Length: 5\r\n';
    using client = await RawClient.open(port.port, http1('POST', '/echo', '', waits));
    await client.find(/wrong$/);
    expect(client.text).toMatch(/^HTTP\/1.1 401 /);
  });

  test('that are admitted as unauthenticated are served, with short bodies', async () => {
    const port = await start({ admit });
    const isNew = 'Authorization: new\r\n';
    using client = await RawClient.open(port.port, http1('POST', '/echo', 'hello', isNew));
    await client.find(/200 OK[\s\S]*hello$/);
    using greedy = await RawClient.open(
      port.port,
      http1('POST', '/echo', 'x'.repeat(16_385), isNew),
    );
    // The token may be valid in a moment, so the status must be retryable.
    await greedy.find(/503 /);
    using peer = await RawPeer.open(port.port, hello);
    peer.send(
      headers(1, '/echo', { authorization: 'new' }),
      ...[1, 2].map((part) => frame(frameType.data, part - 1, 1, Buffer.alloc(10_000))),
    );
    expect(await peer.trailers(1)).toEqual({ ':status': '503' });
    await expect.poll(() => port.server.unauthenticatedLoad).toEqual(nothing);
  });
});
