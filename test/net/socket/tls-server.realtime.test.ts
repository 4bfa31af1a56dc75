/** The gRPC server with TLS: which handshakes it accepts, and clients that never finish one. */
import { once } from 'node:events';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { afterEach, describe, expect, test } from 'vitest';
import { Connection } from '../../../net/grpc/client-connection.ts';
import type { ServerBounds } from '../../../net/socket/server-limits.ts';
import { createTlsServer, Handshakes } from '../../../net/socket/tls-server.ts';
import { expired, identity } from '../../support/tls/identities.ts';
import { startServer, type TestServer } from '../http2/server-support.ts';
import { Collected } from '../http2/support.ts';

const toClose: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).toReversed()) await close();
});

async function start(change?: Partial<ServerBounds>): Promise<TestServer> {
  const fixture = await startServer(change, undefined, { tls: identity });
  toClose.push(async () => await fixture.server.stop(0));
  return fixture;
}

/** What a client needs in order to connect. */
type Target = { readonly server: { readonly port: number } };

/** Performs a handshake with `options`; rejects if it fails. */
async function handshake({ server }: Target, options: ConnectionOptions = {}): Promise<TLSSocket> {
  const { port } = server;
  const socket = connectTls({ port, host: '127.0.0.1', ca: identity.cert, ...options });
  toClose.push(() => void socket.destroy());
  await once(socket, 'secureConnect');
  socket.on('error', () => undefined);
  return socket;
}

/** Connects and sends `bytes`; also returns a promise for the close. */
async function stall(
  { server }: Target,
  bytes = Buffer.alloc(0),
): Promise<{ readonly closed: Promise<void> }> {
  const socket = connect({ port: server.port, host: '127.0.0.1' });
  socket.on('error', () => undefined);
  toClose.push(() => void socket.destroy());
  const closed = new Promise<void>((resolve) => {
    socket.once('close', () => resolve());
  });
  await once(socket, 'connect');
  socket.write(bytes);
  socket.resume();
  return { closed };
}

/** Returns whether a new client's call succeeds. */
async function isServing({ server }: TestServer): Promise<boolean> {
  const target = { host: '127.0.0.1', port: server.port, tls: { ca: identity.cert } };
  const connection = await Connection.open(target, new AbortController().signal);
  toClose.push(() => connection.close());
  const call = new Collected();
  connection.call('/t/Echo', Buffer.from('hello'), call);
  const end = await call.ended;
  return end.kind === 'responded' && end.code === 0 && String(call.messages[0]) === 'hello';
}

describe('a handshake', () => {
  test.each(['TLSv1.2', 'TLSv1.3'] as const)('with %s agrees on HTTP/2', async (version) => {
    const only = { minVersion: version, maxVersion: version, ALPNProtocols: ['http/1.1', 'h2'] };
    const socket = await handshake(await start(), only);
    expect([socket.getProtocol(), socket.alpnProtocol]).toEqual([version, 'h2']);
  });

  test.each([
    ['offers only HTTP/1.1', { ALPNProtocols: ['http/1.1'] }, /no application protocol/],
    [
      'speaks TLS 1.1',
      { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' },
      /protocol version/,
    ],
    [
      'wants a cipher that HTTP/2 prohibits',
      { maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES128-SHA' },
      /handshake failure/,
    ],
  ] as const)('of a client that %s is refused', async (_, options, reason) => {
    const fixture = await start();
    await expect(handshake(fixture, { ...options })).rejects.toThrow(reason);
    expect(await isServing(fixture)).toBe(true);
  });

  test('presents a renewed certificate to new clients', async () => {
    const fixture = await start();
    const before = await handshake(fixture);
    fixture.server.renewTls(expired);
    const after = await handshake(fixture, { rejectUnauthorized: false });
    const [old, renewed] = [before, after].map((socket) => socket.getPeerCertificate().valid_to);
    expect(renewed).toMatch(/ 2021 /);
    expect(old).not.toBe(renewed);
    expect(before.destroyed).toBe(false);
  });

  test('cannot be renegotiated', async () => {
    const socket = await handshake(await start(), { maxVersion: 'TLSv1.2', ALPNProtocols: ['h2'] });
    const failure = await new Promise<Error | null>((resolve) => {
      socket.renegotiate({}, resolve);
      socket.once('error', resolve);
    });
    expect(String(failure)).toMatch(/no renegotiation/);
  });
});

test('a client that is silent after the handshake is evicted, if eviction is enabled', async () => {
  const fixture = await start({ connectionsMax: 2, evictsWhenFull: true });
  const idle = await handshake(fixture);
  const closed = once(idle.resume(), 'close');
  await handshake(fixture);
  expect(await isServing(fixture)).toBe(true);
  await closed;
});

describe('a client that never finishes its handshake', () => {
  test('is evicted and locks no other client out', async () => {
    const fixture = await start({ connectionsMax: 3 });
    expect(await isServing(fixture)).toBe(true);
    const silent = await Promise.all(Array.from({ length: 20 }, async () => await stall(fixture)));
    expect(await isServing(fixture)).toBe(true);
    expect(await isServing(fixture)).toBe(true);
    // No connection is left to evict.
    await Promise.all(silent.map(async ({ closed }) => await closed));
    await expect(isServing(fixture)).rejects.toThrow('closes TLS connections at once');
    expect(fixture.server.connectionCount).toBe(3);
  });

  test.each([
    ['silent', Buffer.alloc(0)],
    ['in the middle of its ClientHello', Buffer.from('16030100c8010000c40303', 'hex')],
  ])('is dropped after a while: %s', async (_, bytes) => {
    const fixture = await start({ arrivalMsMax: 200 });
    const { closed } = await stall(fixture, bytes);
    await closed;
    expect(await isServing(fixture)).toBe(true);
  });

  test('does not delay shutdown', async () => {
    const fixture = await start();
    const sockets = await Promise.all(Array.from({ length: 5 }, async () => await stall(fixture)));
    await fixture.server.stop(60_000);
    await Promise.all(sockets.map(async ({ closed }) => await closed));
    expect(fixture.server.port).toBe(0);
  });
});

test.each([
  ['HTTP/2 in clear text', Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')],
  ['HTTP/1.1', Buffer.from('GET / HTTP/1.1\r\n\r\n')],
  ['zeros', Buffer.alloc(100_000)],
  ['a record of no known kind', Buffer.from('ff0303ffff00', 'hex')],
  ['a malformed ClientHello', Buffer.from(`1603010020${'aa'.repeat(32)}`, 'hex')],
])('garbage instead of a ClientHello ends the connection, and no other: %s', async (_, bytes) => {
  const fixture = await start();
  const sockets = await Promise.all(
    Array.from({ length: 50 }, async () => await stall(fixture, bytes)),
  );
  await Promise.all(sockets.map(async ({ closed }) => await closed));
  expect(await isServing(fixture)).toBe(true);
});

test('a handshake counts until it is done, or has failed', async () => {
  const handshakes = new Handshakes();
  const done: Socket[] = [];
  const options = { protocols: ['h2'], handshakeMsMax: 10_000 };
  const server = createTlsServer(identity, options, (socket) => {
    socket.on('error', () => undefined);
    handshakes.finish(socket);
    done.push(socket);
  });
  server.on('connection', (socket) => handshakes.begin(socket));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  toClose.push(() => {
    handshakes.destroy();
    for (const socket of done) socket.destroy();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  const fixture = { server: { port } };
  await stall(fixture);
  await expect.poll(() => handshakes.size).toBe(1);
  await handshake(fixture);
  const { closed } = await stall(fixture, Buffer.alloc(9));
  await closed;
  await expect.poll(() => [handshakes.size, done.length]).toEqual([1, 1]);
  expect([handshakes.dropOldest(), handshakes.dropOldest(), handshakes.size]).toEqual([
    true,
    false,
    0,
  ]);
});
