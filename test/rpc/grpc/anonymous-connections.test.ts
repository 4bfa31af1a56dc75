/** The limits on unauthenticated connections to the client ports, with real servers and a fake clock. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import * as wire from '../../../protos/gen/reflection.ts';
import { defaultDatabaseId } from '../../../api/model/index.ts';
import { CatalogAccess } from '../../../service/access/access.ts';
import { anonymousBounds } from '../../../net/socket/anonymous-limits.ts';
import { admitKvConnect, makeDroppedBodyHandler } from '../../../rpc/kvconnect/admission.ts';
import { ConnectionGate } from '../../../net/socket/connection-gate.ts';
import { encodeAtomicRequest } from '../../../client/core/codec/kv-codec.ts';
import { HttpServer } from '../../../rpc/http/server.ts';
import { KvorumServer } from '../../../rpc/grpc/server.ts';
import { makeKvConnectHandler } from '../../../rpc/kvconnect/handler.ts';
import { CATALOG_CLUSTER, CatalogFixture } from '../../support/rpc/catalog-fixture.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { identity } from '../../support/tls/identities.ts';
import { FakeGateway, keyOf } from './fake-gateway.ts';
import { http1, RawClient as TcpClient } from '../http/support.ts';
import { framed, RawClient, readResponse } from '../../support/rpc/raw-client.ts';
import { prepareRequest } from '../../../rpc/index.ts';
import { makeKey, signClaims } from '../../support/signing.ts';
import { noServices, setOf as connectSetOf } from '../kvconnect/connect-client.ts';
import { encodeWrite } from '../kvconnect/datapath-reference.ts';
import { healthy } from '../../support/sample-health.ts';

const { drainAfterMs, closeAfterMs, callsMax, requestBytesMax } = anonymousBounds;
const status = { ok: 0, resourceExhausted: 8, unauthenticated: 16 };
const atomic = '/kvorum.kv.v1.KV/Atomic';
const health = '/grpc.health.v1.Health';
const empty = framed(new Uint8Array());
const bearer = (token: string) => ({ authorization: `Bearer ${token}` });

const signingKey = makeKey('key');

/** Over `smallHeadBytesMax`, like a token with an RSA signature. */
function tokenOf(sub: string, exp = 4e9) {
  return signClaims(signingKey.privateKey, {
    aud: 'default',
    sub,
    exp,
    write: [[]],
    note: 'x'.repeat(400),
  });
}

function setOf(length: number) {
  const value = { encoding: 'bytes', bytes: Buffer.alloc(length) } as const;
  return framed(
    encodeAtomicRequest({ checks: [], mutations: [{ kind: 'set', key: keyOf('k'), value }] }),
  );
}

function onBug(error: unknown) {
  throw error;
}

/** A promise that the test settles. */
function latch() {
  const opener = new EventTarget();
  return { opened: once(opener, 'open'), open: () => opener.dispatchEvent(new Event('open')) };
}

let stop = async () => {};
afterEach(async () => await stop());

/** Both client ports of a follower whose cluster has the admin token `root`. */
async function start(
  options: { grpcServer?: 'own' | 'library'; connectionsMax?: number; tls?: typeof identity } = {},
) {
  const { grpcServer = 'own', connectionsMax = 1000, tls } = options;
  const clock = new ManualClock();
  const gateway = new FakeGateway();
  const fixture = new CatalogFixture();
  fixture.createToken(1, 'root', 'admin');
  fixture.clusterVersion = 4;
  fixture.addSigningKey(0, signingKey.stored);
  const access = new CatalogAccess({
    gateway,
    clock,
    clusterId: CATALOG_CLUSTER,
    catalog: () => fixture.catalog,
    hasState: true,
    ageMs: () => 1,
    hasLease: () => false,
  });
  const gate = new ConnectionGate(connectionsMax, clock);
  const address = '127.0.0.1:0';
  const server = await KvorumServer.open(
    { address, tls, drainMs: 0, grpcServer, gate },
    { gateway, guard: access, clock, onBug },
  );
  const watches = { watch: () => expect.unreachable() };
  const http = await HttpServer.open(
    { address, tls },
    {
      gate,
      prepare: (head) => prepareRequest(head, access),
      admit: (head) => admitKvConnect(head, access),
      handler: makeKvConnectHandler({ gateway, clock, access, watches, services: noServices }),
      onBodyDropped: makeDroppedBodyHandler(access),
      health: () => healthy,
      onDraining: () => undefined,
      onBug,
      clock,
    },
  );
  stop = async () => {
    const stopped = Promise.all([server.stop(), http.stop(0)]);
    const ticking = setInterval(() => void clock.advance(100), 1);
    await stopped;
    clearInterval(ticking);
  };
  /** The token reaches this node with the next read barrier. */
  const createElsewhere = (token: string) => {
    gateway.onBarrier = async () => {
      await Promise.resolve();
      fixture.createToken(token.length, token, 'full');
    };
  };
  return { access, clock, gateway, server, http, createElsewhere };
}

function kvConnectHeaders(token: string) {
  return {
    ...bearer(token),
    'x-denokv-version': '3',
    'x-denokv-database-id': defaultDatabaseId(CATALOG_CLUSTER, createHash),
  };
}

function headerLines(token: string) {
  return Object.entries(kvConnectHeaders(token))
    .map(([name, value]) => `${name}: ${value}\r\n`)
    .join('');
}

describe.each(['own', 'library'] as const)('the %s gRPC server', (grpcServer) => {
  test('closes a connection that only watches health, and keeps one that brought a token', async () => {
    const { clock, server } = await start({ grpcServer });
    using anonymous = new RawClient(server.port);
    using known = new RawClient(server.port);
    await once(anonymous.open(`${health}/Watch`).end(empty), 'data');
    expect((await known.call(atomic, setOf(1), bearer('root'))).status).toBe(status.ok);
    await clock.advance(closeAfterMs + 1000);
    await waitFor('the close', () => anonymous.session.destroyed);
    expect((await known.call(`${health}/Check`, empty)).status).toBe(status.ok);
  });

  test('limits the calls of a connection without a token', async () => {
    const { server } = await start({ grpcServer });
    using client = new RawClient(server.port);
    let refused = 0;
    for (let n = 0; n < 100; n += 1) client.open(atomic).on('response', () => (refused += 1));
    await waitFor('the refusals', () => refused >= 100 - callsMax);
    expect(refused).toBe(100 - callsMax);
  });

  test('refuses a large write as unauthenticated, without a token or with a wrong one', async () => {
    const { server } = await start({ grpcServer });
    for (const headers of [{}, bearer('wrong')]) {
      using client = new RawClient(server.port);
      expect((await client.call(atomic, setOf(60_000), headers)).status).toBe(
        status.unauthenticated,
      );
    }
  });

  test('serves the large first writes of new users, among expired ones on the same connection', async () => {
    const { server, clock } = await start({ grpcServer });
    // So many requests take several turns of the read scheduler.
    const turning = setInterval(() => void clock.run(), 1);
    onTestFinished(() => clearInterval(turning));
    using proxy = new RawClient(server.port);
    const write = (name: string) => proxy.call(atomic, setOf(60_000), bearer(tokenOf(name)));
    const first = write('first');
    const expired = Array.from({ length: 50 }, () =>
      proxy.call(atomic, setOf(1), bearer(tokenOf('gone', 1))),
    );
    const later = Array.from({ length: 30 }, (_, n) => write(`user-${n}`));
    for (const call of [first, ...later]) expect((await call).status).toBe(status.ok);
    // The library's server refuses further calls as overloaded.
    for (const call of expired.slice(0, callsMax))
      expect((await call).status).toBe(status.unauthenticated);
  });

  test('holds nothing for calls that are cancelled while their tokens are verified', async () => {
    const { server } = await start({ grpcServer });
    using client = new RawClient(server.port);
    await client.call(atomic, setOf(1), bearer('root'));
    const headers = Array.from({ length: 20 }, (_, n) => bearer(tokenOf(`user-${n}`)));
    for (const each of headers) client.open(atomic, each).close(8);
    for (const each of headers)
      expect((await client.call(atomic, setOf(1), each)).status).toBe(status.ok);
    await waitFor('nothing to be held', () => server.load.calls === 0 && server.load.bytes === 0);
  });

  test('serves a token that this node applies only after the call has come', async () => {
    const { server, createElsewhere } = await start({ grpcServer });
    createElsewhere('fresh');
    using client = new RawClient(server.port);
    expect((await client.call(atomic, setOf(1), bearer('fresh'))).status).toBe(status.ok);
    expect((await client.call(atomic, setOf(60_000), bearer('fresh'))).status).toBe(status.ok);
  });
});

describe('our own gRPC server, before authentication,', () => {
  test('does not buffer a large request, and lets a client with a new token retry it', async () => {
    const { server, gateway, createElsewhere } = await start();
    using client = new RawClient(server.port);
    createElsewhere('fresh');
    const first = await client.call(atomic, setOf(requestBytesMax), bearer('fresh'));
    expect(first).toMatchObject({
      status: status.resourceExhausted,
      detail: { retryable: true, outcome: 'not-applied' },
    });
    expect(gateway.writes).toEqual([]);
    expect((await client.call(atomic, setOf(requestBytesMax), bearer('fresh'))).status).toBe(
      status.ok,
    );
  });

  test('lifts the bounds of a call whose token becomes valid while it arrives', async () => {
    const { server, createElsewhere } = await start();
    using client = new RawClient(server.port);
    const stream = client.open(atomic, bearer('fresh'));
    const request = setOf(60_000);
    stream.write(request.subarray(0, 100));
    createElsewhere('fresh');
    await client.call(atomic, setOf(1), bearer('fresh'));
    expect((await readResponse(stream.end(request.subarray(100)))).status).toBe(status.ok);
    await waitFor('nothing to be held', () => server.load.calls === 0 && server.load.bytes === 0);
  });

  test('sends the leader one request at a time, however many wrong tokens arrive', async () => {
    const { server, gateway } = await start();
    const leader = latch();
    gateway.onBarrier = async () => {
      await leader.opened;
    };
    const clients = Array.from({ length: 20 }, () => new RawClient(server.port));
    const calls = clients.map(
      async (client, n) => await client.call(atomic, setOf(1), bearer(`wrong-${n}`)),
    );
    await Promise.all(clients.map(async (client) => await client.call(`${health}/Check`, empty)));
    leader.open();
    for (const call of calls) expect((await call).status).toBe(status.unauthenticated);
    expect(gateway.barriers).toBeLessThanOrEqual(3);
    for (const client of clients) client.session.destroy();
  });

  test('sends GOAWAY well before it closes', async () => {
    const { clock, server } = await start();
    using client = new RawClient(server.port);
    await client.call(`${health}/Check`, empty);
    const goAway = once(client.session, 'goaway');
    await clock.advance(drainAfterMs + 1000);
    expect((await goAway)[0]).toBe(0);
  });

  test('closes a connection that keeps large header blocks open', async () => {
    const { server, clock } = await start();
    using client = new RawClient(server.port);
    let code;
    client.session.once('goaway', (given) => (code = given));
    for (let n = 0; n < 7; n += 1) client.open(atomic, bearer(String(n).repeat(8000)));
    // The server reads this much in several turns.
    await expect.poll(() => clock.run().then(() => code)).toBe(11);
  });

  test('closes a connection that requests much and keeps its window closed', async () => {
    const { server } = await start();
    const session = connectHttp2(`http://127.0.0.1:${server.port}`, {
      settings: { initialWindowSize: 0 },
    });
    session.on('error', () => undefined);
    const path = '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo';
    const stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
    });
    const question = framed(
      wire.Question.encode({ fileContainingSymbol: 'kvorum.kv.v1.KV' }).finish(),
    );
    stream
      .on('error', () => undefined)
      .write(Buffer.concat(Array.from({ length: 50 }, () => question)));
    expect((await once(session, 'goaway'))[0]).toBe(11);
    session.destroy();
  });
});

const metadata = (token: string) =>
  http1('POST', '/', '{"supportedVersions":[3]}', headerLines(token));

describe('the HTTP port', () => {
  test('does not count a slow verification against the client', async () => {
    const { access, clock, http } = await start();
    const verified = latch();
    const prepare = vi.spyOn(access, 'prepare').mockReturnValueOnce(verified.opened);
    using client = await TcpClient.open(http.port, metadata(tokenOf('ada')));
    await waitFor('the request', () => prepare.mock.calls.length === 1);
    await clock.advance(drainAfterMs + 2000);
    verified.open();
    await client.find(/\r\n\r\n/);
    expect(client.text).toMatch(/^HTTP\/1.1 200/);
  });

  test('serves the large first writes of new users in order, among expired ones', async () => {
    const { http } = await start();
    const path = '/v2/atomic_write';
    const body = encodeWrite({ mutations: [connectSetOf(keyOf('k'), Buffer.alloc(60_000))] });
    const expected = [200, 401, 200, 200, 401, 200];
    const newTokens = () =>
      expected.map((code, n) => tokenOf(`user-${n}`, code === 200 ? undefined : 1));
    using client = await TcpClient.open(http.port);
    const requests = newTokens().map((token, n) =>
      http1(
        'POST',
        path,
        expected[n] === 401 ? '' : Buffer.from(body).toString('latin1'),
        headerLines(token),
      ),
    );
    client.socket.write(requests.join(''), 'latin1');
    await expect
      .poll(() => client.text.match(/(?<=HTTP\/1.1 )\d+/g)?.map(Number))
      .toEqual(expected);

    using proxy = new RawClient(http.port);
    const responses = newTokens().map(async (token) => {
      const stream = proxy.open(path, {
        ...kvConnectHeaders(token),
        'content-type': 'application/x-protobuf',
      });
      return (await once(stream.end(body), 'response'))[0] as unknown;
    });
    expect(await Promise.all(responses)).toMatchObject(
      expected.map((code) => ({ ':status': code })),
    );
  });

  test('asks a health checker to reconnect, and keeps an idle client that brought a token', async () => {
    const { clock, http } = await start();
    using known = await TcpClient.open(http.port, metadata('root'));
    using checker = await TcpClient.open(http.port);
    await known.find(/^HTTP\/1.1 200/);
    for (let second = 0; !/connection: close/i.test(checker.text); second += 1) {
      expect(second * 1000).toBeLessThan(closeAfterMs);
      await clock.advance(1000);
      checker.text = '';
      checker.send(http1('GET', '/readyz'));
      await checker.find(/^HTTP\/1.1 200.*ok\n$/s);
    }
    await checker.closed();
    await clock.advance(60_000);
    known.send(http1('GET', '/livez'));
    await known.find(/ok\n$/);
  });

  test('closes an idle connection that brought no token', async () => {
    const { clock, http } = await start();
    using idle = await TcpClient.open(http.port, http1('GET', '/livez'));
    await idle.find(/ok\n$/);
    await clock.advance(drainAfterMs + 1000);
    await idle.closed();
    // A request that races with the close would get this.
    expect(idle.text).toContain('HTTP/1.1 408');
  });

  test('keeps a connection whose request waited for a new token', async () => {
    const { clock, gateway, http, createElsewhere } = await start();
    createElsewhere('fresh');
    const commit = latch();
    const { onWrite } = gateway;
    gateway.onWrite = async (command) => {
      await commit.opened;
      return await onWrite(command);
    };
    using client = await TcpClient.open(
      http.port,
      http1('POST', '/v2/atomic_write', '', headerLines('fresh')),
    );
    await waitFor('the write', () => gateway.writes.length === 1);
    await clock.advance(2 * closeAfterMs);
    commit.open();
    await client.find(/\r\n\r\n/);
    expect(client.text).toMatch(/^HTTP\/1.1 200/);
  });

  test.each([
    ['wrong', 401],
    ['fresh', 503],
  ])('drops a large body with a %s token, and responds with %i', async (token, code) => {
    const { http, gateway, createElsewhere } = await start();
    const body = 'x'.repeat(100_000);
    using first = await TcpClient.open(http.port);
    const session = connectHttp2(`http://127.0.0.1:${http.port}`);
    createElsewhere('fresh');
    first.send(http1('POST', '/v2/atomic_write', body, headerLines(token)));
    await first.find(new RegExp(`^HTTP/1.1 ${code}`));
    createElsewhere('fresher');
    const headers = {
      ':method': 'POST',
      ':path': '/v2/atomic_write',
      ...kvConnectHeaders(`${token}er`),
    };
    expect(await once(session.request(headers).end(body), 'response')).toContainEqual(
      expect.objectContaining({ ':status': code }),
    );
    expect(gateway.writes).toEqual([]);
    session.destroy();
  });

  test('refuses a large gRPC-Web call with a wrong token in gRPC-Web, unlike a proxy', async () => {
    const { http } = await start();
    using client = await TcpClient.open(http.port);
    const path = '/v2/kvorum.kv.v1.KV/AtomicOnce';
    client.send(http1('POST', path, 'x'.repeat(100_000), headerLines('wrong')));
    await client.find(/grpc-status-details-bin/);
    expect(client.text).toContain('grpc-status: 16');
  });

  test('limits the requests and bytes of one HTTP/2 connection', async () => {
    const { http } = await start();
    const session = connectHttp2(`http://127.0.0.1:${http.port}`);
    for (let n = 0; n < 100; n += 1) {
      session
        .request({ ':method': 'POST', ':path': '/' })
        .on('error', () => undefined)
        .write(Buffer.alloc(2000));
    }
    await waitFor('the requests', () => http.unauthenticatedLoad.requestBytes > 0);
    await once(session.request({ ':path': '/livez' }), 'response');
    expect(http.unauthenticatedLoad.calls).toBe(callsMax);
    expect(http.unauthenticatedLoad.requestBytes).toBeLessThanOrEqual(requestBytesMax);
    session.destroy();
    await waitFor(
      'nothing to be held',
      () => http.unauthenticatedLoad.calls === 0 && http.unauthenticatedLoad.requestBytes === 0,
    );
  });
});

test.each(['own', 'library'] as const)(
  'a stalled TLS handshake times out (%s)',
  async (grpcServer) => {
    const { clock, server, http } = await start({ grpcServer, tls: identity });
    const sockets = [server.port, http.port].map((port) =>
      connect(port, '127.0.0.1')
        .on('error', () => undefined)
        .resume(),
    );
    for (const socket of sockets) socket.write(Buffer.of(0x16, 3, 1, 0x10, 0));
    await waitFor('both to be accepted', () => http.connectionCount === 1);
    await clock.advance(closeAfterMs + 1000);
    await waitFor(
      'the close',
      () => (sockets.every(({ closed }) => closed) ? true : undefined),
      5000,
    );
    expect(sockets.map(({ bytesRead }) => bytesRead)).toEqual([0, 0]);
  },
);

test.each([undefined, identity])(
  'at the limit, idle connections are evicted on either port (%#)',
  async (tls) => {
    const { server, http } = await start({ connectionsMax: 5, ...(tls && { tls }) });
    const scheme = tls === undefined ? 'http' : 'https';
    const sessions: ReturnType<typeof connectHttp2>[] = [];
    const authenticate = async () => {
      const session = connectHttp2(`${scheme}://127.0.0.1:${http.port}`, { ca: identity.cert }).on(
        'error',
        () => undefined,
      );
      sessions.push(session);
      const stream = session.request({ ':method': 'POST', ':path': '/', ...bearer('root') });
      stream.on('error', () => undefined).end('{"supportedVersions":[3]}');
      return await new Promise((resolve) => {
        stream.on('response', (head) => resolve(head[':status']));
      });
    };
    await authenticate();
    const idle = await Promise.all(
      Array.from({ length: 10 }, async () => await TcpClient.open(server.port)),
    );
    await waitFor('six to be closed', () => idle.filter(({ isClosed }) => isClosed).length === 6);
    for (let count = 0; count < 3; count += 1) expect(await authenticate()).toBe(200);
    // The last fifth is for other databases.
    expect(await authenticate()).toBe(503);
    await waitFor('all to be closed', () => idle.every(({ isClosed }) => isClosed));
    expect(sessions.slice(0, 4).filter(({ destroyed }) => destroyed)).toEqual([]);
    for (const session of sessions) session.destroy();
    for (const { socket } of idle) socket.destroy();
  },
);
