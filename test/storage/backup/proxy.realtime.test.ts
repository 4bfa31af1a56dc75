/** A store and an identity provider behind a forward proxy. Every server is on loopback. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { EnvironmentAgent } from '../../../net/proxy/index.ts';
import { fetchKeySet } from '../../../rpc/index.ts';
import { openStore } from '../../../storage/backup/stores/location.ts';
import { program } from '../../support/cluster/cluster-process.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { identity } from '../../support/tls/identities.ts';
import { bytesOf, streamOf } from './samples.ts';

type Scheme = 'http' | 'https';

const ca = join(import.meta.dirname, '../../support/tls/localhost-cert.pem');
const variables = {
  AWS_ACCESS_KEY_ID: 'test',
  AWS_SECRET_ACCESS_KEY: 'test',
  AWS_REGION: 'us-east-1',
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_MAX_ATTEMPTS: '1',
  AWS_CA_BUNDLE: ca,
};
const login = 'ada:p%40ss%2F%C3%BC';
/** Large enough for the client's other way of sending. */
const content = Buffer.alloc(3 * 1024 * 1024, 'x');

async function listen(scheme: Scheme, listener: http.RequestListener) {
  const server =
    scheme === 'http' ? http.createServer(listener) : https.createServer(identity, listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return { server, port, url: `${scheme}://127.0.0.1:${port}` };
}

/** Keeps one object. */
async function startStore(scheme: Scheme) {
  let stored = Buffer.of();
  return await listen(scheme, (request, response) => {
    void buffer(request).then((body) => {
      if (request.method === 'PUT') stored = body;
      return response.end(request.method === 'GET' ? stored : undefined);
    });
  });
}

/** Wants the `login`, and passes everything to `port`, whichever host is asked for. */
async function startProxy(scheme: Scheme, port: number) {
  const seen: string[] = [];
  const admits = ({ method, url, headers }: http.IncomingMessage): boolean => {
    seen.push(`${method} ${url}`);
    return (
      headers['proxy-authorization'] === `Basic ${Buffer.from('ada:p@ss/ü').toString('base64')}`
    );
  };
  const { server, url } = await listen(scheme, (request, response) => {
    if (!admits(request)) return void response.writeHead(407).end('<html>Sign in');
    const { method, headers } = request;
    const how = { host: '127.0.0.1', port, method, headers, agent: false };
    request.pipe(http.request(how, (reply) => reply.pipe(response)));
  });
  server.on('connect', (request: http.IncomingMessage, socket: Socket) => {
    if (!admits(request)) return void socket.end('HTTP/1.1 407 Who\r\n\r\n');
    const onward = connect(port, '127.0.0.1');
    for (const end of [socket, onward]) {
      end.on('error', () => undefined);
      onTestFinished(() => void end.destroy());
    }
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.pipe(onward).pipe(socket);
  });
  return { seen, url, withLogin: url.replace('//', `//${login}@`) };
}

async function copy(endpoint: string, more: Record<string, string>): Promise<boolean> {
  const store = await openStore('s3://bucket', {
    ...variables,
    AWS_ENDPOINT_URL: endpoint,
    ...more,
  });
  try {
    await store.put('x', streamOf(content));
    return content.equals(await bytesOf(store.get('x')));
  } finally {
    store.close();
  }
}

test.each([
  ['https', 'HTTPS_PROXY', 'http'],
  ['https', 'https_proxy', 'https'],
  ['http', 'HTTP_PROXY', 'http'],
  ['http', 'http_proxy', 'https'],
] as const)('an %s store is reached through %s, an %s proxy', async (scheme, name, proxyScheme) => {
  const store = await startStore(scheme);
  const proxy = await startProxy(proxyScheme, store.port);
  expect(await copy(store.url, { [name]: proxy.withLogin, no_proxy: '127.0.0.0/8' })).toBe(true);
  expect(proxy.seen).toEqual([]);
  expect(await copy(store.url, { [name]: proxy.withLogin })).toBe(true);
  expect(proxy.seen[0]).toBe(
    scheme === 'https'
      ? `CONNECT 127.0.0.1:${store.port}`
      : `PUT ${store.url}/bucket/x?x-id=PutObject`,
  );
  await expect(copy(store.url, { [name]: proxy.url })).rejects.toThrow(/proxy.*407.*password/);
});

test("a proxy's 404 is not taken for a missing object, and a tunnel is reused", async () => {
  const store = await startStore('https');
  const proxy = await startProxy('http', store.port);
  await copy(store.url, { HTTPS_PROXY: proxy.withLogin });
  expect(proxy.seen).toHaveLength(1);
  const { server, url } = await listen('http', () => undefined);
  server.on('connect', (_, socket: Socket) => socket.end('HTTP/1.1 404 No\r\n\r\n'));
  await expect(copy(store.url, { HTTPS_PROXY: url })).rejects.toThrow(/refused a tunnel.*404/);
});

test('a refused tunnel is closed, even if the proxy keeps it open', async () => {
  const { server, url } = await listen('http', () => undefined);
  const refused = copy('https://127.0.0.1:1', { HTTPS_PROXY: url }).catch(String);
  const [, socket] = await once(server, 'connect');
  socket.resume().write('HTTP/1.1 403 No\r\n\r\n');
  await once(socket, 'end');
  socket.destroy();
  expect(await refused).toContain('status 403');
});

test("an invalid variable does not fail the other scheme's requests", async () => {
  expect(await copy((await startStore('https')).url, { HTTP_PROXY: 'socks5://127.0.0.1' })).toBe(
    true,
  );
});

test('AWS_CA_BUNDLE applies to a large upload without a proxy', async () => {
  expect(await copy((await startStore('https')).url, {})).toBe(true);
});

test("the store's certificate is verified inside a tunnel", async () => {
  const store = await startStore('https');
  const { withLogin: HTTPS_PROXY } = await startProxy('http', store.port);
  await expect(copy(store.url, { HTTPS_PROXY, AWS_CA_BUNDLE: '' })).rejects.toThrow('certificate');
  await expect(copy(`https://127.0.0.2:${store.port}`, { HTTPS_PROXY })).rejects.toThrow(
    'altnames',
  );
});

test.each(['http', 'https'])(
  'an error names the %s proxy, without its password',
  async (scheme) => {
    const { server, port } = await listen('http', () => undefined);
    await once(server.close(), 'close');
    const [name, endpoint] = [`${scheme.toUpperCase()}_PROXY`, `${scheme}://127.0.0.1:${port}`];
    const through = scheme === 'https' ? `through the proxy 127.0.0.1:${port} of ${name}: ` : '';
    await expect(copy(endpoint, { [name]: `ada:secret@127.0.0.1:${port}` })).rejects.toThrow(
      `cannot write s3://bucket/x: ${through}connect ECONNREFUSED 127.0.0.1:${port}`,
    );
    for (const wrong of [
      'socks5://ada:secret@127.0.0.1',
      'http://127.0.0.1:1/secret@127.0.0.1',
      'http://ada:100%@127.0.0.1:1',
      'http://',
    ])
      await expect(copy(endpoint, { [name]: wrong })).rejects.toThrow(`x: ${name} must be http://`);
  },
);

test.each([
  ['*', 'a.example', true],
  ['other, EXAMPLE', 'a.example', true],
  ['.a.example', 'b.a.example', true],
  ['*.a.example other', 'b.a.example', true],
  ['a.example', 'ba.example', false],
  [',', 'a.example', false],
  ['a.example:443', 'a.example', true],
  ['.a.example:443', 'b.a.example', true],
  ['a.example:80', 'a.example', false],
  ['10.0.0.1', '10.0.0.1', true],
  ['0.0.1', '10.0.0.1', false],
  ['10.0.0.0/8', '10.1.2.3', true],
  ['10.0.0.0/16,10.0.0.0/99,::/0', '10.1.2.3', false],
  ['[fd00:0::1]:443', 'fd00::1', true],
  ['10.9.9.9/8', '10.0.0.0', true],
  ['192.168.0.0/23', '192.168.1.255', true],
  ['192.168.0.0/23', '192.168.2.0', false],
  ['0.0.0.0/0', '255.0.0.1', true],
  ['fd00::1', 'fd00::1', true],
])('NO_PROXY=%s covers %s: %s', async (NO_PROXY, host, isCovered) => {
  const { http: agent } = new EnvironmentAgent({ HTTP_PROXY: 'proxy.example', NO_PROXY }, {});
  // The request opens no connection. A request for a proxy has the whole URL as its path.
  agent.createConnection = () => new PassThrough();
  const request = http.request({ host, port: 443, agent });
  await once(request.destroy(), 'error');
  expect(request.path === '/').toBe(isCovered);
});

test("the credentials of a machine's role are not fetched through the proxy", async () => {
  const asked: string[] = [];
  const metadata = await listen('http', ({ url = '' }, response) => {
    asked.push(url);
    const keys = {
      AccessKeyId: 'a',
      SecretAccessKey: 'b',
      Token: 'c',
      Expiration: '2100-01-01T00:00:00Z',
    };
    response.end(url.endsWith('/role') ? JSON.stringify(keys) : 'role');
  });
  const store = await startStore('http');
  const proxy = await startProxy('http', store.port);
  const env = {
    AWS_EC2_METADATA_SERVICE_ENDPOINT: metadata.url,
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_ENDPOINT_URL: store.url,
    AWS_REGION: 'us-east-1',
    HTTP_PROXY: proxy.withLogin,
    NODE_USE_ENV_PROXY: '1',
  };
  const args = [program, 'backup', 'verify', 's3://bucket/empty.kvbackup'];
  await expect(promisify(execFile)(process.execPath, args, { env })).rejects.toThrow(
    'empty.kvbackup',
  );
  expect(asked).toContain('/latest/meta-data/iam/security-credentials/role');
  expect(new Set(proxy.seen.map((line) => line.split('/bucket')[0]))).toEqual(
    new Set([`GET ${store.url}`]),
  );
});

test('a key set goes through the proxy only with TLS', async () => {
  const [secure, plain] = [await startStore('https'), await startStore('http')];
  const proxy = await startProxy('http', secure.port);
  const environment = { HTTP_PROXY: proxy.withLogin, HTTPS_PROXY: proxy.withLogin };
  await expect(fetchKeySet(plain.url, new ManualClock(), environment)).rejects.toThrow('empty');
  await expect(fetchKeySet(secure.url, new ManualClock(), environment)).rejects.toThrow(
    'certificate',
  );
  expect(proxy.seen).toEqual([`CONNECT 127.0.0.1:${secure.port}`]);
});
