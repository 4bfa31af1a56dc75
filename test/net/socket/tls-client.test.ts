/** The client side of TLS, and its message for each kind of failed handshake. */
import { X509Certificate } from 'node:crypto';
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, type TLSSocket } from 'node:tls';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Connection } from '../../../net/grpc/client-connection.ts';
import { parseEndpoint } from '../../../net/socket/endpoint.ts';
import { ConnectError, HandshakeError } from '../../../net/socket/errors.ts';
import { explainHandshake, findCaProblem, type TlsTrust } from '../../../net/socket/tls-client.ts';
import { expired, identity } from '../../support/tls/identities.ts';
import { startServer } from '../http2/server-support.ts';
import { Collected, serveTcp } from '../http2/support.ts';

const toClose: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).toReversed()) await close();
});

const trust = { ca: identity.cert };

async function open(endpoint: string, tls?: TlsTrust): Promise<Connection> {
  const { signal } = new AbortController();
  const connection = await Connection.open(parseEndpoint(endpoint, tls), signal);
  toClose.push(() => connection.close());
  return connection;
}

/** Starts a server and returns its port. */
async function serve(tls?: typeof identity): Promise<number> {
  const { server } = await startServer({}, undefined, { address: '127.0.0.1:0', tls });
  toClose.push(async () => await server.stop(0));
  return server.port;
}

test.each(['localhost', '127.0.0.1'])(
  'a call to %s succeeds, including a long one',
  async (host) => {
    const connection = await open(`https://${host}:${await serve(identity)}`, trust);
    const message = Buffer.alloc(400_000, 'x');
    const call = new Collected();
    connection.call('/t/Echo', message, call);
    expect(await call.ended).toEqual({ kind: 'responded', code: 0, message: '' });
    expect(call.messages[0]?.equals(message)).toBe(true);
  },
);

test('the client sends SNI and ALPN, and no data before it has verified the certificate', async () => {
  const received: Buffer[] = [];
  const seen: TLSSocket[] = [];
  const server = createServer({ ...identity, ALPNProtocols: ['h2'] }, (socket) => {
    seen.push(socket);
    socket.on('error', () => undefined);
    socket.on('data', (bytes: Buffer) => received.push(bytes));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  toClose.push(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const refused = open(`https://localhost:${port}`);
  await expect(refused).rejects.toThrow(HandshakeError);
  const giveUp = new AbortController();
  const opening = Connection.open(parseEndpoint(`https://localhost:${port}`, trust), giveUp.signal);
  await expect.poll(() => received.length).toBe(1);
  giveUp.abort();
  await expect(opening).rejects.toThrow('did not respond in time');
  expect(String(received[0])).toMatch(/^PRI \* HTTP\/2\.0/);
  expect(seen.at(-1)).toMatchObject({ servername: 'localhost', alpnProtocol: 'h2' });
});

describe('a failed connection reports the cause and the fix:', () => {
  test('the certificate is not trusted', async () => {
    const endpoint = `https://localhost:${await serve(identity)}`;
    await expect(open(endpoint)).rejects.toThrow(
      `the certificate of ${endpoint} is not signed by a trusted CA: specify its CA (--tls-ca, or tls.ca)`,
    );
  });

  test('the certificate has other names', async () => {
    const endpoint = `https://other.test:${await serve(identity)}`;
    const lookup = vi.spyOn(dns, 'lookup').mockImplementation((...args: unknown[]) => {
      process.nextTick(args.at(-1) as () => void, null, [{ address: '127.0.0.1', family: 4 }]);
    });
    toClose.push(() => lookup.mockRestore());
    await expect(open(endpoint, trust)).rejects.toThrow(
      `the certificate of ${endpoint} is for other names (DNS:localhost, IP Address:127.0.0.1): use one of them, or another certificate`,
    );
  });

  test('the certificate has expired', async () => {
    const endpoint = `https://localhost:${await serve(expired)}`;
    await expect(open(endpoint, { ca: expired.cert })).rejects.toThrow(
      `the certificate of ${endpoint} is not valid now: renew it`,
    );
  });

  test('the port uses cleartext', async () => {
    const address = `127.0.0.1:${await serve()}`;
    const why = `https://${address} does not use TLS: use ${address}`;
    await expect(open(`https://${address}`, trust)).rejects.toThrow(why);
  });

  test('the port uses TLS', async () => {
    const address = `127.0.0.1:${await serve(identity)}`;
    const why = `${address} closes cleartext connections at once; if it uses TLS, use https://${address}`;
    const opening = open(address);
    await expect(opening).rejects.toThrow(why);
    await expect(opening).rejects.toMatchObject({ code: 'HANDSHAKE_FAILED', retryable: true });
  });

  test('the other side hangs up', async () => {
    const server = await serveTcp((socket) => socket.on('data', () => socket.end()));
    toClose.push(() => server.close());
    const opening = open(`https://127.0.0.1:${server.port}`, trust);
    await expect(opening).rejects.toThrow('closes TLS connections at once');
  });

  test('the port is closed, which is not a TLS error', async () => {
    const server = await serveTcp(() => undefined);
    server.close();
    const opening = open(`https://127.0.0.1:${server.port}`, trust);
    await expect(opening).rejects.toThrow(ConnectError);
    await expect(opening).rejects.not.toThrow(HandshakeError);
  });
});

test('an unknown error is reported verbatim', () => {
  const error = Object.assign(new Error('odd\n'), { code: 'ERR_SSL_ODD' });
  expect(explainHandshake('https://h:1', error)).toBe('TLS handshake with https://h:1 failed: odd');
  expect(explainHandshake('h:1', error)).toBeUndefined();
  // Neither address of a name accepted the connection.
  expect(explainHandshake('https://h:1', new AggregateError([], ''))).toBeUndefined();
});

test('a CA must be a certificate in PEM', () => {
  expect(findCaProblem(identity.cert)).toBeUndefined();
  expect(findCaProblem(String(identity.cert))).toBeUndefined();
  expect(findCaProblem(new X509Certificate(identity.cert).raw)).toBe('is not in PEM');
  for (const wrong of ['', 'x', identity.key]) {
    expect(findCaProblem(wrong)).toMatch(/^holds no certificate in PEM: /);
  }
});
