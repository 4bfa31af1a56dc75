/** A client that was given one address goes on when that node fails. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openKv, type Kv } from '../../../../client/index.ts';
import { respond, serveHttp2 } from '../../../net/http2/support.ts';
import { kvMethods } from '../../../../api/methods.ts';
import { TestCluster, type TestNode } from '../../../support/cluster/cluster-process.ts';
import {
  clusterToken as token,
  startKvCluster,
  tlsFiles,
} from '../../../support/cluster/kv-cluster.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { DroppingProxy } from '../../../support/net/dropping-proxy.ts';
import { denoPath, root } from '../client-process.ts';

const host = '127.0.0.1';
const timeoutMs = 60_000;
const blob = new Uint8Array(200_000).fill(7);

async function open(...args: Parameters<typeof openKv>): Promise<Kv> {
  const kv = await openKv(...args);
  onTestFinished(async () => await kv[Symbol.asyncDispose]());
  return kv;
}

/** Returns a URL of the node that has no gRPC listener on its next port. */
async function mappedUrlOf({ httpUrl }: TestNode): Promise<string> {
  const [port = 0] = await freePorts(2);
  const proxy = await DroppingProxy.open({ host, port: Number(new URL(httpUrl).port) }, { port });
  onTestFinished(async () => await proxy[Symbol.asyncDispose]());
  return `http://${host}:${port}`;
}

/** Starts a watch, a feed and a consumer. Returns a check that they and every kind of call still work. */
async function startUsing(kv: Kv, name: string): Promise<() => Promise<void>> {
  const key = [name, 'key'];
  const states = kv.watch([key]).getReader();
  const feed = kv.changes({ prefix: [name] });
  const messages: unknown[] = [];
  void kv.listenQueue((message) => void messages.push(message), { topic: name, leaseMs: 1000 });
  await Promise.all([states.read(), feed.next(), kv.enqueue('before', { topic: name })]);
  await expect.poll(() => messages).toContain('before');
  return async () => {
    await kv.set(key, 'after');
    expect((await kv.get(key)).value).toBe('after');
    expect((await kv.get(key, { consistency: 'eventual' })).value).toBe('after');
    expect((await states.read()).value?.[0]?.value).toBe('after');
    for await (const event of feed) if (event.kind === 'commit') break;
    await kv.setBlob([name, 'blob'], new Blob([blob]).stream());
    expect((await kv.getBlob([name, 'blob'])).value?.length).toBe(blob.length);
    await kv.enqueue('after', { topic: name });
    await expect.poll(() => messages, { timeout: timeoutMs }).toContain('after');
  };
}

test.each([
  ['leader', 'SIGKILL'],
  ['leader', 'SIGSTOP'],
  ['follower', 'SIGKILL'],
  ['follower', 'SIGSTOP'],
] as const)('calls, streams and consumers go on after the %s gets %s', async (role, signal) => {
  await using cluster = await startKvCluster();
  const node = await (role === 'leader' ? cluster.waitForLeader() : cluster.waitForFollower());
  const targets = [node.endpoint, node.httpUrl, await mappedUrlOf(node)];
  const openAll = async (options = {}) =>
    await Promise.all(targets.map((target) => open(target, { token, timeoutMs, ...options })));
  const busy = await openAll();
  const checks = await Promise.all(busy.map((kv, at) => startUsing(kv, `busy${at}`)));
  const justOpened = await openAll({ token: () => token });
  node.process.signal(signal);
  const lateChecks = justOpened.map(async (kv, at) => await (await startUsing(kv, `late${at}`))());
  await Promise.all([...checks.map((check) => check()), ...lateChecks]);

  const others = cluster.nodes.map(({ endpoint }) => endpoint).join(',');
  const env = { DENO_KV_DEFAULT_PATH: node.httpUrl, DENO_KV_ACCESS_TOKEN: token };
  const late = await open({ env: { ...env, KVORUM_ENDPOINT: others }, timeoutMs });
  expect((await late.get(['busy0', 'key'])).value).toBe('after');
  await Promise.all([...busy, ...justOpened, late].map((kv) => kv[Symbol.asyncDispose]()));
});

test('members are reached over TLS, with the CA of the client', async () => {
  await using cluster = await TestCluster.start(3, { token, tls: tlsFiles });
  const node = await cluster.waitForLeader();
  const tls = { ca: readFileSync(tlsFiles.certificate) };
  const target = node.endpoint.replace(/^(?:https:\/\/)?/, 'https://');
  await using kv = await vi.waitFor(() => openKv(target, { token, tls, timeoutMs }), timeoutMs);
  const check = await startUsing(kv, 'tls');
  await node.kill();
  await expect(check()).resolves.toBeUndefined();
});

test("a member's address that now belongs to another cluster gets no token", async () => {
  await using cluster = await startKvCluster({ count: 2 });
  const [given, member] = [cluster.node('n1'), cluster.node('n2')];
  await using kv = await openKv(given.endpoint, { token });
  void kv.listenQueue(() => undefined);
  await Promise.all([given.kill(), member.kill()]);
  const requests: unknown[] = [];
  const identity = kvMethods.Identify.response.encode({ clusterId: 'b'.repeat(32) }).finish();
  const foreign = await serveHttp2(
    (stream, _, headers) => {
      requests.push([headers[':path'], headers.authorization]);
      respond(stream, [identity]);
    },
    {},
    Number(member.endpoint.split(':').at(-1)),
  );
  onTestFinished(() => foreign.close());
  await expect(kv.set(['key'], 1, { timeoutMs: 3000 })).rejects.toThrow(given.endpoint);
  await expect.poll(() => requests.length).toBeGreaterThan(4);
  expect(requests).toEqual(requests.map(() => [kvMethods.Identify.path, undefined]));
});

test("nodes that do not have the URL's database do not stand in for it", async () => {
  await using cluster = await startKvCluster({ count: 1 });
  const [port] = await freePorts(2);
  const env = {
    DENO_KV_DEFAULT_PATH: `http://${host}:${port}/prefix`,
    DENO_KV_ACCESS_TOKEN: token,
    KVORUM_ENDPOINT: cluster.node('n1').endpoint,
  };
  await expect(openKv({ env, timeoutMs: 3000 })).rejects.toMatchObject({ code: 'UNREACHABLE' });
});

test.each([
  [
    'writes',
    'for (;;) { await kv.set([1], 1); console.log("served"); await new Promise((done) => setTimeout(done, 50)); }',
  ],
  ['only consumes', 'await kv.listenQueue(() => console.log("served"));'],
])('a preloaded program that %s says once per outage that it waits', async (_, source) => {
  await using cluster = await startKvCluster({ count: 1 });
  const node = cluster.node('n1');
  const preload = ['--preload', join(root, 'dist/client/preload.js'), '--node-modules-dir=manual'];
  const child = spawn(denoPath, ['run', '-A', '--unstable-kv', ...preload, '--no-lock', '-'], {
    cwd: root,
    env: { DENO_KV_DEFAULT_PATH: node.httpUrl, DENO_KV_ACCESS_TOKEN: token },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const printed = { out: '', err: '' };
  child.stdout.on('data', (text) => (printed.out += text));
  child.stderr.on('data', (text) => (printed.err += text));
  child.stdin.end(`const kv = await Deno.openKv(); ${source}`);
  await using kv = await openKv(node.endpoint, { token, timeoutMs });
  const awaitService = async (): Promise<void> => {
    printed.out = '';
    await kv.enqueue(1);
    await expect.poll(() => printed.out).toMatch(/^(?:served\n)+$/);
  };
  const warnings = () => printed.err.split('\n').slice(0, -1);
  for (const count of [1, 2]) {
    await awaitService();
    await node.kill();
    await expect.poll(warnings).toHaveLength(count);
    node.start();
  }
  await awaitService();
  const warning = `kvorum: waiting for the cluster at ${node.httpUrl}: no connection to `;
  expect(warnings()).toEqual([1, 2].map(() => expect.stringContaining(warning)));
});
