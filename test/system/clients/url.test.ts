/** Opens databases by URL: named in the path, and through an nginx that passes each request to the next node. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import type { KvU64 } from '../../../client/index.ts';
import { openUrl } from '../../../client/open-kv.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken, slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { freePorts } from '../../support/free-ports.ts';
import { DroppingProxy } from '../../support/net/dropping-proxy.ts';
import { Nginx } from '../../support/net/nginx.ts';
import { denoPath, root } from './client-process.ts';
import { InteractiveClient } from './dialogue/interactive-client.ts';
import { runKvorum } from '../../support/cluster/command.ts';

const run = promisify(execFile);
let cluster: TestCluster;
let links: DroppingProxy[];
let nginx: Nginx;
/** The URLs of a node, of the proxy, and of a server that is not Kvorum. */
let direct: string, proxied: string, foreign: string;
let admin: string;

beforeAll(async () => {
  cluster = await startKvCluster({ ...slowElections, count: 2 });
  direct = cluster.node('n1').httpUrl;
  const kvorum = async (...args: string[]) =>
    await runKvorum([...args, '--endpoint', cluster.node('n1').endpoint]);
  await Promise.all(['shop', 'v2'].map(async (name) => await kvorum('db', 'create', name)));
  admin = (await kvorum('token', 'create', '--admin')).stdout.trim();
  const ports = cluster.nodes.map(({ httpUrl }) => Number(new URL(httpUrl).port));
  // Clients try the port after a URL's, so every second port stays unused.
  const [port, , ...mapped] = await freePorts(6);
  links = await Promise.all(
    ports.map((to, at) =>
      DroppingProxy.open({ host: '127.0.0.1', port: to }, { port: mapped[2 * at] ?? 0 }),
    ),
  );
  const metadata = { version: 3, databaseId: crypto.randomUUID(), endpoints: [{ url: '/v2' }] };
  nginx = await Nginx.start(`
    upstream nodes { ${links.map((link) => `server 127.0.0.1:${link.port} max_fails=0;`).join(' ')} }
    server {
      listen 127.0.0.1:${port} http2;
      proxy_http_version 1.1;
      location /kv/ { proxy_pass http://nodes/; }
      location /other/ { return 200 '${JSON.stringify(metadata)}'; }
    }`);
  proxied = `http://127.0.0.1:${port}/kv/`;
  foreign = `http://127.0.0.1:${port}/other/`;
});
afterAll(async () => {
  await cluster.close();
  await nginx[Symbol.asyncDispose]();
  for (const link of links) await link[Symbol.asyncDispose]();
});

const open = async (url: string, token = admin) => await openKv({ endpoints: [url], token });

async function valueIn(database: string, key: string): Promise<unknown> {
  const endpoints = [cluster.node('n1').endpoint];
  await using kv = await openKv({ endpoints, token: admin, database });
  return (await kv.get([key])).value;
}

const call = async (path: string, headers: Record<string, string>) => {
  const body = new Uint8Array(5);
  const response = await fetch(`${direct}/v2/kvorum.${path}`, { method: 'POST', headers, body });
  return /grpc-status: (\d+)/.exec(await response.text())?.[1] ?? response.status;
};

async function openPreloaded(url: string, endpoint: string, isDefault = true) {
  const variables = {
    KVORUM_ENDPOINT: endpoint,
    ...(isDefault && { DENO_KV_DEFAULT_PATH: url }),
  };
  const env = (name: string) => Reflect.get(variables, name) as string | undefined;
  return await openUrl(url, { token: admin, env });
}

const openAs = async (token: string, url: string) =>
  await openUrl(url, { token, env: () => undefined });

describe('a database in the path', () => {
  test.each([
    ['deno', () => `${proxied}db/shop/`, 'shop'],
    ['npm', () => `${direct}/v2`, 'v2'],
  ] as const)('is written and watched by %s', async (name, url, database) => {
    await using client = new InteractiveClient(name, { path: url(), token: admin });
    await client.send({ kind: 'set', key: name, value: 'here' });
    expect(await client.send({ kind: 'watch', key: name })).toMatchObject({ value: 'here' });
    expect([await valueIn(database, name), await valueIn('default', name)]).toEqual(['here', null]);
  });

  test.each(['', 'shop', 'shop/', 'db/shop', 'v2', 'default'])(
    '/%s is opened by openKv',
    async (path) => {
      const database = /shop|v2/.exec(path)?.[0] ?? 'default';
      for (const url of [
        `${direct}/${path}`,
        `http://127.0.0.1:${links[0]?.port}/${path}`,
        `${proxied}${path}`,
      ]) {
        await using kv = await open(url);
        await kv.set(['url'], url);
        expect(await valueIn(database, 'url')).toBe(url);
      }
    },
  );

  test('looks the same to another token whether or not it exists', async () => {
    for (const name of ['shop', 'shoq']) {
      await expect(open(`${proxied}${name}`, clusterToken)).rejects.toMatchObject({
        code: 'DATABASE_NOT_FOUND',
        message: expect.stringContaining(
          `no database "${name}" that this token can open`,
        ) as string,
      });
      const stranger = open(`${proxied}${name}`, 'a-wrong-token');
      await expect(stranger).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
    }
    await expect(open(`${direct}/shoq`)).rejects.toThrow('no database "shoq"');
  });
});

test('the HTTP port serves no call without a token, to another database, or for admins', async () => {
  const own = { authorization: `Bearer ${clusterToken}` };
  expect(await call('kv.v1.KV/Get', own)).toBe('0');
  expect(await call('kv.v1.KV/Get', {})).toBe('16');
  expect(await call('kv.v1.KV/Get', { ...own, 'kvorum-database': 'shop' })).toBe('5');
  expect(await call('kv.v1.KV/Get', { ...own, 'kvorum-cluster': 'f'.repeat(32) })).not.toBe('0');
  expect(await call('queue.v1.Queue/Listen', own)).toBe('12');
  expect(await call('admin.v1.Admin/Status', { authorization: `Bearer ${admin}` })).toBe(404);
});

describe('through the proxy alone', () => {
  test('a write whose response is lost is applied once', async () => {
    await using kv = await open(proxied);
    await kv.set(['session'], 'open');
    for (const link of links) link.dropResponses();
    const commit = kv.atomic().sum(['once'], 1n).commit();
    await waitFor('the sum', async () => (await valueIn('default', 'once')) ?? undefined);
    for (const link of links) link.closeConnections();
    expect(await commit).toMatchObject({ ok: true });
    expect((await kv.get<KvU64>(['once'])).value?.value).toBe(1n);
    expect(nginx.statusesOf('/Atomic')).toContain(502);
  });

  test('more watches work than the proxy allows streams', async () => {
    await using kv = await open(proxied);
    const watches = Array.from({ length: 140 }, () => kv.watch([['many']]).getReader());
    const values = async () =>
      new Set(await Promise.all(watches.map(async (one) => (await one.read()).value?.[0]?.value)));
    expect(await values()).toEqual(new Set([null]));
    await kv.set(['many'], 'on');
    expect(await values()).toEqual(new Set(['on']));
  });

  test('consumers that stop and start get each message once, as its first attempt', async () => {
    await using kv = await open(proxied);
    const numbers = Array.from({ length: 40 }, (_, at) => at);
    await Promise.all(numbers.map((at) => kv.enqueue(at, { backoffSchedule: [] })));
    const handled: number[] = [];
    for (const until of [3, 20, 40]) {
      const stop = new AbortController();
      const handle = (at: number) => void (handled.push(at) >= until && stop.abort());
      await kv.listenQueue(handle, { signal: stop.signal, concurrency: 8 });
    }
    expect(handled.toSorted((a, b) => a - b)).toEqual(numbers);
  });

  test("the preload has queues, with the permissions of Deno's own client", async () => {
    const source = `
      const kv = await Deno.openKv();
      await kv.enqueue('queued');
      await kv.listenQueue((value) => { console.log(value); kv.close(); });`;
    const flags = [
      `--allow-net=${new URL(proxied).host}`,
      '--allow-env=DENO_KV_*',
      '--unstable-kv',
    ];
    const preload = [
      '--preload',
      join(root, 'dist/client/preload.js'),
      '--node-modules-dir=manual',
    ];
    const env = { DENO_KV_DEFAULT_PATH: `${proxied}shop`, DENO_KV_ACCESS_TOKEN: admin };
    const running = run(denoPath, ['run', ...flags, ...preload, '--no-lock', '-'], {
      cwd: root,
      env,
    });
    running.child.stdin?.end(source);
    expect((await running).stdout).toBe('queued\n');
  });
});

describe('KVORUM_ENDPOINT', () => {
  test('carries the calls if it is the cluster at the URL', async () => {
    const before = nginx.statusesOf('/Atomic').length;
    await using kv = await openPreloaded(`${proxied}shop`, cluster.node('n2').endpoint, false);
    await kv?.set(['direct'], 1);
    expect([await valueIn('shop', 'direct'), nginx.statusesOf('/Atomic').length]).toEqual([
      1,
      before,
    ]);
  });

  test('does not capture the URL of another server, even the default one', async () => {
    expect(await openPreloaded(foreign, cluster.node('n1').endpoint)).toBeUndefined();
  });

  test('is not used if it is another cluster with the same token', async () => {
    await using other = await startKvCluster({ count: 1 });
    const env = (name: string) =>
      ({ KVORUM_ENDPOINT: other.node('n1').endpoint, DENO_KV_DEFAULT_PATH: proxied })[name];
    await using kv = await openUrl(proxied, { token: clusterToken, env });
    await kv?.set(['ours'], 1);
    expect(await valueIn('default', 'ours')).toBe(1);
  });

  test('stands in for a default URL that does not respond, if its path is a database', async () => {
    const [port] = await freePorts(1);
    const { endpoint } = cluster.node('n1');
    await using kv = await openPreloaded(`http://127.0.0.1:${port}/shop`, endpoint);
    await kv?.set(['stand-in'], 1);
    expect(await valueIn('shop', 'stand-in')).toBe(1);
    await expect(openPreloaded(`http://127.0.0.1:${port}/prefix/`, endpoint)).rejects.toMatchObject(
      {
        code: 'DATABASE_NOT_FOUND',
      },
    );
  });
});

test('the preload ignores a path that cannot be a name, if the token has one database', async () => {
  const path = 'databases/some-id/connect';
  for (const url of [`${direct}/${path}`, `${proxied}${path}`]) {
    await using kv = await openAs(clusterToken, url);
    await kv?.set(['any path'], url);
    expect(await valueIn('default', 'any path')).toBe(url);
    expect(await openAs(admin, url)).toBeUndefined();
    await expect(open(url, clusterToken)).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' });
  }
  expect(await openAs(clusterToken, `${direct}/shop`)).toBeUndefined();
});
