/** Which gRPC ports may serve a URL, against a real node whose HTTP port is not the one before its gRPC port. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { findRoute } from '../../../client/transport/url-route.ts';
import { openUrl } from '../../../client/open-kv.ts';
import { parseEndpoint } from '../../../net/socket/endpoint.ts';
import { SingleNode } from '../../cmd/single-node.ts';
import { respond, serveHttp2 } from '../../net/http2/support.ts';
import { freePorts } from '../../support/free-ports.ts';
import { DroppingProxy } from '../../support/net/dropping-proxy.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';

const host = '127.0.0.1';
let single: SingleNode;
/** Nothing listens on the port before the gRPC port. The port after the HTTP port is free too. */
let before: number, http: number;

beforeAll(async () => {
  const [first = 0, grpc = 0, third = 0] = await freePorts(4);
  [before, http] = [first, third];
  const ports = { http: { host, port: http }, grpc: { host, port: grpc } };
  single = await SingleNode.start({ ...ports, maxClusterVersion: 1 });
});
afterAll(async () => await single[Symbol.asyncDispose]());

async function route(url: string, options = {}) {
  return await findRoute({ urls: [new URL(url)], timeoutMs: 10_000, ...options }, systemClock);
}

test('a node on the next port stands in only for the default URL', async () => {
  const url = `http://${host}:${before}`;
  expect(single.config.grpc.port).toBe(before + 1);
  expect(await route(url, { timeoutMs: 0 })).toMatchObject({ kind: 'silent' });
  expect(await route(url, { named: [single.endpoint], timeoutMs: 0 })).toMatchObject({
    kind: 'silent',
  });
  expect(await route(url, { isDefault: true })).toMatchObject({ endpoints: [single.endpoint] });
});

test('a named node stands in for a member that is down and has the same HTTP port', async () => {
  const named = [`127.0.0.2:${http + 1}`, single.endpoint];
  expect(await route(`http://127.0.0.2:${http}`, { named })).toMatchObject({
    endpoints: named.toReversed(),
  });
});

test.each([
  ['another server', 'no', 'other'],
  ['a node of version 0.1.0', 'ok\n', 'route'],
])('401 from %s', async (_, livez, kind) => {
  const server = await serveHttp2(
    (stream, _server, headers) => {
      stream.respond({ ':status': headers[':path'] === '/livez' ? 200 : 401 });
      stream.resume().end(livez);
    },
    {},
    before,
  );
  onTestFinished(() => server.close());
  expect(await route(`http://${host}:${before}`)).toMatchObject({ kind });
});

test('the path of a silent default URL never falls back to the default database', async () => {
  const url = `http://${host}:${before}/shop`;
  await using link = await DroppingProxy.open(single.config.grpc);
  for (const endpoint of [single.endpoint, `${host}:${link.port}`]) {
    const env = (name: string) => ({ KVORUM_ENDPOINT: endpoint, DENO_KV_DEFAULT_PATH: url })[name];
    await expect(openUrl(url, { token: undefined, env })).rejects.toMatchObject({
      code: 'DATABASE_NOT_FOUND',
    });
  }
});

test('below cluster version 2, a named node that cannot identify itself is a fallback', async () => {
  const old = await serveHttp2((stream) => respond(stream, [], { 'grpc-status': '12' }));
  onTestFinished(() => old.close());
  const endpoint = `${host}:${old.port}`;
  const found = await route(`http://${host}:${http}`, { named: [endpoint, single.endpoint] });
  if (found.kind !== 'route') throw new Error(found.reason);
  expect(found.endpoints).toEqual([single.endpoint, endpoint]);
  const { signal } = new AbortController();
  (await found.pin.open(endpoint, parseEndpoint(endpoint), signal)).close();
});
