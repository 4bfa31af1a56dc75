/** One owner reaches each limit of a port, and another is still served. */
import { connect, type ClientHttp2Session } from 'node:http2';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ConnectionGate, GrpcServer, OwnerQuotas, type ServerBounds } from '../../../net/index.ts';
import { LibraryServer } from '../../../rpc/grpc/library-server.ts';
import { http1, nothing, RawClient, startPort } from '../../rpc/http/support.ts';
import { TurningClock } from '../../support/manual-clock.ts';
import { framed } from '../../support/rpc/raw-client.ts';
import { bounds, testHandlers } from '../http2/server-support.ts';

/** The token is a database's number, and perhaps a user. */
function partyOf(token = '') {
  const [database, user] = token.split(' ');
  return { database: Number(database), user };
}

/** Resolves with the status message, which is empty on success. The token is the owner. */
async function call(session: ClientHttp2Session, owner: number | string, path: string, bytes = 0) {
  const stream = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
    authorization: `${owner}`,
  });
  stream.on('error', () => undefined).resume();
  stream.end(framed(new Uint8Array(bytes)));
  return await new Promise<string>((resolve) => {
    const onHead = (head: Record<string, unknown>): void => {
      const message = head['grpc-message'];
      if (head['grpc-status'] === '0') resolve('');
      else if (typeof message === 'string') resolve(decodeURIComponent(message));
    };
    stream.on('response', onHead).on('trailers', onHead);
  });
}

describe.each([
  ['own', GrpcServer],
  ['library', LibraryServer],
])('the %s gRPC server', (_, Server) => {
  async function start(change: Partial<ServerBounds>) {
    const { handlers, held } = testHandlers();
    const clock = new TurningClock();
    const server = await Server.open(
      { address: '127.0.0.1:0', bounds: { ...bounds, ...change } },
      {
        handlers,
        clock,
        gate: new ConnectionGate(1000, clock),
        refusal: (message, isShare) => ({ code: 8, message: `${message}, share: ${isShare}` }),
        auth: {
          unauthenticated: { bounds, load: { ...nothing } },
          isAuthenticated: () => true,
          ownerOf: ({ authorization }) => partyOf(authorization),
        },
      },
    );
    const sessions: ClientHttp2Session[] = [];
    onTestFinished(async () => {
      for (const session of sessions) session.destroy();
      const stopped = server.stop(0);
      await clock.advance(1);
      await stopped;
    });
    const open = () => {
      const session = connect(`http://127.0.0.1:${server.port}`).on('error', () => undefined);
      sessions.push(session);
      return session;
    };
    return { server, held, open };
  }

  test('shares calls', async () => {
    const { held, open } = await start({ callsMax: 8 });
    const session = open();
    for (let count = 0; count < 8; count += 1) void call(session, 1, '/t/Hold');
    await expect.poll(() => held.length).toBe(8);
    expect(await call(session, 1, '/t/Echo')).toMatch(/too many calls.*share: true/);
    expect(await call(session, 2, '/t/Echo')).toBe('');
  });

  test.each([
    ['calls', { callsMax: 25 }],
    ['requests', { requestBytesMax: 25_500 }],
    ['connections', { connectionsMax: 32 }],
  ])('one user leaves %s for another user and the backend', async (what, change) => {
    const { held, open } = await start(change);
    for (let count = 0; count < 16; count += 1) void call(open(), '1 ada', '/t/Hold', 1000);
    await expect.poll(() => held.length).toBe(16);
    expect(await call(open(), '1 ada', '/t/Echo', 1000)).toContain(`too many ${what}`);
    for (const other of ['1 bob', '1']) expect(await call(open(), other, '/t/Echo', 1000)).toBe('');
  });

  test('shares the bytes of requests', async () => {
    const { held, open } = await start({ requestBytesMax: 10_000 });
    const session = open();
    void call(session, 1, '/t/Hold', 9990);
    await expect.poll(() => held.length).toBe(1);
    expect(await call(session, 1, '/t/Echo', 1500)).toMatch(/too many requests.*share: true/);
    expect(await call(session, 2, '/t/Echo', 1500)).toBe('');
  });

  test('shares the bytes of responses', async () => {
    const { held, open } = await start({ responseBytesMax: 10_000 });
    const session = open();
    for (const owner of [1, 2]) void call(session, owner, '/t/Hold');
    await expect.poll(() => held.length).toBe(2);
    const write = (at: number, bytes: number) =>
      held[at]?.tryWrite(new Uint8Array(bytes), () => undefined);
    expect([write(0, 10_000), write(0, 2000), write(1, 2000)]).toEqual([true, false, true]);
  });

  test('shares connections, and frees the share of one that closes', async () => {
    const { server, open } = await start({ connectionsMax: 10 });
    const sessions = Array.from({ length: 8 }, open);
    for (const session of sessions) expect(await call(session, 1, '/t/Echo')).toBe('');
    const further = open();
    expect(await call(further, 1, '/t/Echo')).toMatch(/too many connections.*share: true/);
    expect(await call(open(), 2, '/t/Echo')).toBe('');
    for (const session of sessions) session.destroy();
    await expect.poll(() => server.connectionCount).toBe(2);
    await expect.poll(async () => await call(further, 1, '/t/Echo')).toBe('');
  });
});

test.each([
  ['calls', { callsMax: 8 }],
  ['the bytes of requests', { requestBytesMax: 40 }],
])('the HTTP port shares %s, between its versions too', async (_, small) => {
  const { server, port, held } = await startPort({
    bounds: small,
    admit: ({ header }) => partyOf(header('authorization')),
  });
  const session = connect(`http://127.0.0.1:${port}`).on('error', () => undefined);
  onTestFinished(async () => {
    session.destroy();
    await server.stop(0);
  });
  for (let count = 0; count < 8; count += 1) {
    const stream = session.request({ ':method': 'POST', ':path': '/hold', authorization: '1' });
    stream.on('error', () => undefined).end('hello');
  }
  await expect.poll(() => held.length).toBe(8);
  const statusOf = async (owner: number) => {
    const request = http1('POST', '/echo', 'hello', `Authorization: ${owner}\r\n`);
    using client = await RawClient.open(port, request);
    await client.find(/\r\n/);
    return client.text.split(' ')[1];
  };
  expect([await statusOf(1), await statusOf(2)]).toEqual(['503', '200']);
});

test("a user's unread responses count for the database, also after idle users were dropped", () => {
  const pool = { bounds: { ...bounds, responseBytesMax: 1000 }, load: { ...nothing } };
  const quotas = new OwnerQuotas(pool, undefined);
  const of = (token: string) => quotas.of(partyOf(token));
  const idle = of('1 idle');
  Object.assign(of('1 ada').load, { calls: 1, responseBytes: 640 });
  for (let user = 0; user < 2000; user += 1) of(`1 ${user}`);
  expect(of('1 idle')).not.toBe(idle);
  const left = ['1 ada', '1 bob', '1'].map(
    (token) => of(token).bounds.responseBytesMax - of(token).load.responseBytes,
  );
  expect([left, pool.load.responseBytes]).toEqual([[0, 128, 360], 640]);
});

test('idle quotas are dropped, and busy ones are kept', () => {
  const quotas = new OwnerQuotas({ bounds, load: { ...nothing } }, undefined);
  const [idle, busy] = [quotas.of({ database: 0 }), quotas.of({ database: 1 })];
  busy.load.calls += 1;
  for (let owner = 2; owner < 2000; owner += 1) quotas.of({ database: owner });
  expect([quotas.of({ database: 0 }) === idle, quotas.of({ database: 1 }) === busy]).toEqual([
    false,
    true,
  ]);
});
