/** The preload leaves a URL to Deno only after a response has shown another server. */
import { connect } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { openUrl } from '../../../client/open-kv.ts';
import { SingleNode } from '../../cmd/single-node.ts';
import { serveHttp2, serveTcp } from '../../net/http2/support.ts';
import { freePorts } from '../../support/free-ports.ts';
import { DroppingProxy } from '../../support/net/dropping-proxy.ts';

const host = '127.0.0.1';
let single: SingleNode;
beforeAll(async () => {
  single = await SingleNode.start();
});
afterAll(async () => await single[Symbol.asyncDispose]());

/** `fetch` is asked after each round of attempts that got no response. */
function onFetch(respond: () => Promise<Response>): void {
  const spy = vi.spyOn(globalThis, 'fetch').mockImplementation(respond);
  onTestFinished(() => spy.mockRestore());
}

async function open(port: number, endpoint?: string, given?: object) {
  const url = `http://${host}:${port}`;
  const env = (name: string) => ({ KVORUM_ENDPOINT: endpoint, DENO_KV_DEFAULT_PATH: url })[name];
  return await openUrl(url, { token: undefined, env, timeoutMs: 100, given });
}

test.each([
  ['its URL', false],
  ['KVORUM_ENDPOINT', true],
])('waits while the port refuses, until the node responds at %s', async (_, isNamed) => {
  const [http = 0, grpc = 0] = await freePorts(2);
  const { config } = single;
  onFetch(async () => {
    const links = [DroppingProxy.open(config.grpc, { port: grpc })];
    if (!isNamed) links.push(DroppingProxy.open(config.http, { port: http }));
    for (const link of await Promise.all(links)) onTestFinished(() => link[Symbol.asyncDispose]());
    throw new TypeError('fetch failed');
  });
  using kv = await open(http, isNamed ? `${host}:${grpc}` : undefined);
  expect(kv).toBeDefined();
});

test('waits while the node is silent', async () => {
  let isSilent = true;
  const server = await serveTcp((socket) => {
    if (!isSilent)
      socket.pipe(connect(single.config.http).on('error', () => undefined)).pipe(socket);
  });
  onTestFinished(() => server.close());
  onFetch(() => {
    isSilent = false;
    return Promise.reject(new TypeError('fetch failed'));
  });
  // As the default URL, this one would be replaced by KVORUM_ENDPOINT at once.
  const variables = { KVORUM_ENDPOINT: single.endpoint };
  const env = (name: string) => Reflect.get(variables, name) as string | undefined;
  using kv = await openUrl(`http://${host}:${server.port}`, {
    token: undefined,
    env,
    timeoutMs: 100,
  });
  expect(kv).toBeDefined();
});

test.each([429, 500, 503, 522])('the status %i shows no other server', async (first) => {
  const statuses = [first, 404];
  const server = await serveHttp2((stream) => {
    stream.resume().respond({ ':status': statuses.shift() ?? 404 }, { endStream: true });
  });
  onTestFinished(() => server.close());
  onFetch(() => Promise.resolve(new Response('', { status: first })));
  const [, refusing] = await freePorts(2);
  expect(await open(server.port, `${host}:${refusing}`)).toBeUndefined();
  expect(statuses).toEqual([]);
});

test('another server that responds only through a proxy is left to Deno', async () => {
  const [port = 0] = await freePorts(2);
  onFetch(() => Promise.resolve(new Response('invalid token', { status: 401 })));
  expect(await open(port)).toBeUndefined();
});

test('a program that gives a time limit gets an error', async () => {
  const [port = 0] = await freePorts(2);
  onFetch(() => Promise.reject(new TypeError('fetch failed')));
  await expect(open(port, undefined, { timeoutMs: 100 })).rejects.toMatchObject({
    code: 'UNREACHABLE',
  });
});
