/** Which gRPC ports may serve a URL, against a real node whose HTTP port is not the one before its gRPC port. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { findRoute } from '../../../client/transport/url-route.ts';
import { openUrl } from '../../../client/open-kv.ts';
import { SingleNode } from '../../cmd/single-node.ts';
import { serveHttp2 } from '../../net/http2/support.ts';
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
  single = await SingleNode.start(ports);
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

async function serveMetadata(status: number, metadata: object): Promise<string> {
  const server = await serveHttp2((stream) => {
    stream.respond({ ':status': status });
    stream.resume().end(JSON.stringify(metadata));
  });
  onTestFinished(() => server.close());
  return `http://${host}:${server.port}`;
}

test.each([
  [401, {}, { kind: 'other' }],
  [200, { clusterVersion: 5 }, { code: 'UPGRADE_REQUIRED' }],
  [200, { clusterVersion: 1 }, { kind: 'silent' }],
  [200, { clusterVersion: 6 }, { kind: 'route' }],
  [200, { clusterVersion: 1, latestClusterVersion: 7 }, { kind: 'route' }],
])('the status %i with %j gives %j', async (status, versions, found) => {
  const kvorum = { clusterId: 'a'.repeat(32), ...versions };
  const url = await serveMetadata(status, { kvorum, endpoints: [{ url: '/v2' }] });
  const routing = route(url, { named: [], timeoutMs: 300 });
  expect(await routing.catch((error: unknown) => error)).toMatchObject(found);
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
