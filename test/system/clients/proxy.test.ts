/**
 * Runs real clients through a real nginx, with the configuration in docs/operations/proxy.md and with nginx's defaults.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import type { Kv, KvU64 } from '../../../client/index.ts';
import { serveTcp } from '../../net/http2/support.ts';
import type { Listening } from '../../net/http2/support.ts';
import { program, TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { DroppingProxy } from '../../support/net/dropping-proxy.ts';
import { freePorts } from '../../support/free-ports.ts';
import {
  certificateFile,
  clusterToken,
  slowElections,
  tlsFiles,
} from '../../support/cluster/kv-cluster.ts';
import { readNginxExample, startNginx } from '../../support/net/manual-nginx.ts';
import { clients } from './case.ts';
import type { Client } from './case.ts';
import { root } from './client-process.ts';
import { InteractiveClient } from './dialogue/interactive-client.ts';

const example = readNginxExample(root);
const access = { token: clusterToken, tls: { ca: readFileSync(certificateFile) } };

let blackHole: Listening;
let cluster: TestCluster;
let direct: Kv;
beforeAll(async () => {
  // The nodes advertise an address that never responds, so that no client can bypass nginx.
  blackHole = await serveTcp(() => undefined);
  const nodeOptions = [
    ...(slowElections.nodeOptions ?? []),
    '--advertise',
    `127.0.0.1:${blackHole.port}`,
  ];
  cluster = await TestCluster.start(3, { nodeOptions, token: clusterToken, tls: tlsFiles });
  const endpoints = cluster.nodes.map(({ endpoint }) => `https://${endpoint}`);
  direct = await waitFor(
    'the token to be known',
    async () => await openKv({ endpoints, ...access }),
  );
});
afterAll(async () => {
  direct.close();
  blackHole.close();
  await cluster.close();
});

const httpPorts = (): number[] => cluster.nodes.map(({ httpUrl }) => Number(new URL(httpUrl).port));

const firstNode = () => ({ host: '127.0.0.1', port: httpPorts()[0] ?? 0 });

async function start(config: string, ports: readonly number[] = httpPorts()) {
  const http = ports.map((port) => `127.0.0.1:${port}`);
  const grpc = cluster.nodes.map(({ endpoint }) => endpoint);
  return await startNginx(config, http, grpc);
}

function startClient(name: Client, path: string): InteractiveClient {
  return new InteractiveClient(name, { path, token: clusterToken, certificateFile });
}

async function count(key: string): Promise<bigint> {
  return (await direct.get<KvU64>([key])).value?.value ?? 0n;
}

/** A minimal configuration: nginx then uses HTTP/1.0 to the node and buffers responses. */
const defaults = `
  upstream nodes { server 10.0.0.1:4512; }
  server {
    listen 443 ssl http2;
    ssl_certificate /etc/nginx/kvorum/proxy-cert.pem;
    ssl_certificate_key /etc/nginx/kvorum/proxy-key.pem;
    location /kv/ { proxy_pass https://nodes/; }
  }`;

describe.each(clients)('%s', (name) => {
  test.each([
    ['the example', '/kv/', example],
    ['the example', '/kv', example],
    ['the defaults', '/kv/', defaults],
  ])('writes, reads and watches with %s at %s', async (label, path, config) => {
    await using nginx = await start(config);
    await using client = startClient(name, nginx.url + path);
    const key = `${name} ${label} ${path}`;
    // `@deno/kv` emits no first state while all watched keys are absent.
    const first = await client.send({ kind: 'set', key, value: 'off' });
    expect(await client.send({ kind: 'watch', key })).toEqual({ value: 'off', ...first });
    const written = await client.send({ kind: 'set', key, value: 'on' });
    expect(await client.send({ kind: 'get', key })).toEqual({ value: 'on', ...written });
    expect(await client.send({ kind: 'next' })).toEqual({ value: 'on', ...written });
  });
});

test('an idle watch outlives the read timeout', async () => {
  await using nginx = await start(`proxy_read_timeout 8s; ${example}`);
  await using client = startClient('deno', `${nginx.url}/kv/`);
  await direct.set(['idle'], 'until it expires', { expireIn: 12_000 });
  expect(await client.send({ kind: 'watch', key: 'idle' })).toMatchObject({
    value: 'until it expires',
  });
  expect(await client.send({ kind: 'next' })).toEqual({ value: null, versionstamp: null });
  // No watch request has finished, so the client has not reconnected.
  expect(nginx.statusesOf('/watch')).toEqual([]);
});

describe("Deno's sum", () => {
  test.each([
    ['the node dies', example, [409], 1n],
    ['the node hangs', `proxy_read_timeout 3s; ${example}`, [409], 1n],
    ['the node dies, without error_page', example.replace(/error_page .*/, ''), [502, 200], 2n],
  ])('whose response is lost because %s', async (key, config, statuses, applied) => {
    await using link = await DroppingProxy.open(firstNode());
    await using nginx = await start(config, [link.port]);
    await using client = startClient('deno', `${nginx.url}/kv/`);
    await client.send({ kind: 'get', key });
    link.dropResponses();
    const reply = client.send({ kind: 'sum', key });
    await waitFor('the sum to be applied', async () => (await count(key)) > 0n || undefined);
    if (key.includes('dies')) link.closeConnections();
    const { error = 'no error' } = await reply;
    expect(error).toContain(applied === 1n ? 'outcome of this write is unknown' : 'no error');
    expect(await count(key)).toBe(applied);
    await expect.poll(() => nginx.statusesOf('/atomic_write')).toEqual(statuses);
  });

  test('that reaches no node is retried and applied once', async () => {
    const link = await DroppingProxy.open(firstNode());
    const { port } = link;
    await using nginx = await start(example, [port]);
    await using client = startClient('deno', `${nginx.url}/kv/`);
    await client.send({ kind: 'get', key: 'waits' });
    await link[Symbol.asyncDispose]();
    // By now nginx has seen its idle connection close.
    await waitFor('a request to fail', async () => {
      await using other = startClient('deno', `${nginx.url}/kv/`);
      return await other.send({ kind: 'get', key: 'waits' }).catch(() => true);
    });
    const reply = client.send({ kind: 'sum', key: 'waits' });
    await waitFor('a 503', () => nginx.statusesOf('/atomic_write').includes(503) || undefined);
    await using _ = await DroppingProxy.open(firstNode(), { port });
    expect(await reply).not.toHaveProperty('error');
    expect(await count('waits')).toBe(1n);
  });
});

const call = async (proxy: { url: string }, path: string, init: RequestInit) =>
  await fetch(`${proxy.url.replace('https', 'http')}/kv/v2/json/${path}`, init);

describe('the JSON API', () => {
  /** Without TLS on the listener, which `fetch` would not trust. */
  const plain = example.replace('443 ssl http2', '443');
  const put = { method: 'PUT', body: '1', headers: { authorization: `Bearer ${clusterToken}` } };

  test('gets each key as it was sent, also when the first node is down', async () => {
    await using nginx = await start(plain, [...(await freePorts(1)), firstNode().port]);
    for (const name of ['../bob', 'a//b', '#7', '100%', 'a?b', '../../../../atomic_write']) {
      const { status } = await call(nginx, `keys/files/ada/${encodeURIComponent(name)}`, put);
      const { value } = await direct.get(['files', 'ada', name]);
      expect([name, status, value]).toEqual([name, 200, 1]);
    }
  });

  test('is served at once after every node has failed, as in a quick rolling restart', async () => {
    const ports = await freePorts(3);
    await using nginx = await start(plain, ports);
    const get = { headers: put.headers };
    expect((await call(nginx, 'keys/back', get)).status).toBe(502);
    await using _ = await DroppingProxy.open(firstNode(), { port: ports[0] });
    await direct.set(['back'], 1);
    expect((await call(nginx, 'keys/back', get)).status).toBe(200);
  });

  test('does not get a PUT twice, and a page is told to reconnect', async () => {
    let requests = 0;
    const dying = await serveTcp((socket) => {
      socket.once('data', () => {
        requests += 1;
        socket.destroy();
      });
    });
    onTestFinished(() => dying.close());
    await using nginx = await start(plain.replaceAll('https:', 'http:'), [dying.port, dying.port]);
    const lost = await call(nginx, 'keys/once', put);
    const unknown = { error: { outcome: 'unknown' } };
    expect([lost.status, await lost.json(), requests]).toMatchObject([504, unknown, 1]);
    const accept = 'text/event-stream';
    const events = await call(nginx, 'watch/a.html', { headers: { accept } });
    expect([events.status, events.headers.get('content-type')]).toEqual([200, accept]);
    expect(await events.text()).toMatch(/\nevent: failure\ndata: .*"retryable":true}}\n\n$/);
  });
});

describe('over gRPC', () => {
  test("openKv writes megabytes, and has more watches than nginx's default allows streams", async () => {
    await using nginx = await start(example.replace(/http2_max_concurrent_streams.*/, ''));
    await using kv = await openKv({ endpoints: [nginx.url], ...access, timeoutMs: 30_000 });
    const watches = Array.from({ length: 140 }, () => kv.watch([['many']]).getReader());
    const values = async () =>
      await Promise.all(watches.map(async (watch) => (await watch.read()).value?.[0]?.value));
    expect(await values()).toEqual(watches.map(() => null));
    for (let at = 0; at < 40; at++) await kv.set(['large', at], new Uint8Array(60_000));
    expect(await kv.count({ prefix: ['large'] })).toBe(40);
    await kv.set(['many'], 'on');
    expect(await values()).toEqual(watches.map(() => 'on'));
    // The client would mask a stream that nginx closes for its size, by retrying on a new one.
    expect(nginx.errorLog).not.toContain('too large');
  });

  test('the CLI reaches the leader', async () => {
    await using nginx = await start(example);
    const args = [
      'members',
      '--endpoint',
      nginx.url,
      '--tls-ca',
      certificateFile,
      '--timeout',
      '30s',
    ];
    const { stdout } = await promisify(execFile)(process.execPath, [program, ...args], { env: {} });
    expect(stdout).toMatch(/^n\d .* leader /m);
  });

  test('an unmodified Deno program writes with the preload', async () => {
    await using nginx = await start(example);
    const target = {
      path: `${nginx.url}/kv/`,
      grpc: nginx.url,
      token: clusterToken,
      certificateFile,
    };
    await using client = new InteractiveClient('deno', { ...target, preload: true });
    expect(await client.send({ kind: 'sum', key: 'preloaded' })).not.toHaveProperty('error');
    expect(await count('preloaded')).toBe(1n);
    expect(nginx.statusesOf('/atomic_write')).toEqual([]);
  });
});
