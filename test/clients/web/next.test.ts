/**
 * Builds a Next.js program with the packed `kvorum-web`, and calls its middleware. Middleware runs in a sandbox whose
 * globals are proxies or come from another realm. Next.js takes 350 MB, so this test installs it, and `npm ci` does not.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { KvU64, openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import {
  clusterToken as token,
  slowElections,
  startKvCluster,
} from '../../support/cluster/kv-cluster.ts';
import { freePorts } from '../../support/free-ports.ts';
import { waitFor } from '../../support/wait-for.ts';
import { root } from '../client-process.ts';
import { npm } from '../install/tarball.ts';
import { runScenarios } from './scenarios.ts';
import { sampleValues, show } from './values.ts';

const packages = ['next@16.5.3', 'react@19.3.1', 'react-dom@19.3.1'];
const timeoutMs = 60_000;
const setUpMsMax = 900_000;

/** By default the build asks a registry whether Next.js needs an upgrade. */
const config = 'export default { experimental: { agentUpgrade: false } };';

const cwd = mkdtempSync(join(tmpdir(), 'kvorum-next-'));
const next = join(cwd, 'node_modules/next/dist/bin/next');
const env = {
  PATH: dirname(process.execPath),
  HOME: cwd,
  NEXT_TELEMETRY_DISABLED: '1',
  // Otherwise the build may ask a registry for the compilers of other platforms.
  NEXT_IGNORE_INCORRECT_LOCKFILE: '1',
};
const closers: (() => unknown)[] = [() => rmSync(cwd, { recursive: true })];
let kv: Kv, url: string;

async function buildProgram(): Promise<void> {
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  const tarball = await npm(cwd, 'pack', '--silent', join(root, 'dist/web'));
  await npm(cwd, 'install', '--ignore-scripts', `./${tarball}`, ...packages);
  const installed = { path: 'kvorum-web', external: true };
  await build({
    entryPoints: [join(import.meta.dirname, 'middleware-main.ts')],
    outfile: join(cwd, 'middleware.js'),
    bundle: true,
    format: 'esm',
    plugins: [
      {
        name: 'installed',
        setup: (bundler) => bundler.onResolve({ filter: /client\/web\.ts$/ }, () => installed),
      },
    ],
  });
  writeFileSync(join(cwd, 'next.config.js'), config);
  mkdirSync(join(cwd, 'pages'));
  writeFileSync(join(cwd, 'pages/index.js'), 'export default function Page() { return null; }');
  await promisify(execFile)(process.execPath, [next, 'build'], { cwd, env, timeout: setUpMsMax });
}

beforeAll(async () => {
  await buildProgram();
  const cluster = await startKvCluster({ ...slowElections, count: 1 });
  closers.push(() => cluster.close());
  const { endpoint, httpUrl } = cluster.node('n1');
  kv = await openKv({ endpoints: [endpoint], token, timeoutMs });
  closers.push(() => kv.close());

  const port = String((await freePorts(1))[0]);
  const server = spawn(
    process.execPath,
    [next, 'start', '--hostname', '127.0.0.1', '--port', port],
    {
      cwd,
      env: { ...env, KV_URL: httpUrl, KV_TOKEN: token },
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  const exited = once(server, 'exit');
  closers.push(() => server.kill('SIGKILL') && exited);
  let output = '';
  server.stdout.on('data', (chunk) => (output += String(chunk)));
  await waitFor('Next.js to start', () => output.includes('Ready'));
  url = `http://127.0.0.1:${port}`;
}, setUpMsMax);
afterAll(async () => {
  for (const close of closers.toReversed()) await close();
});

async function post(path: string, body = {}): Promise<unknown> {
  const response = await fetch(url + path, { method: 'POST', body: JSON.stringify(body) });
  expect(response.headers.get('runtime')).toBe('edge-runtime');
  return await response.json();
}

test('middleware writes and enqueues, and a consumer receives the message', async () => {
  const order = { id: 7, items: [{ name: 'tea' }] };
  expect(await post('/order', order)).toMatchObject([{ ok: true }, { ok: true }]);
  expect((await kv.get(['orders', 7])).value).toEqual(order);
  const received: unknown[] = [];
  void kv.listenQueue((message) => void received.push(message), { topic: 'orders' });
  await expect.poll(() => received).toEqual([order]);
});

test('each method gives the results of the client with sockets', async () => {
  const expected = await runScenarios(kv, 'sockets');
  expect(await post('/scenarios')).toEqual(expected);
});

test('each kind of value is read back, or refused at the write', async () => {
  const values = Object.entries(sampleValues((count) => new KvU64(count)));
  expect(await post('/values')).toEqual(
    Object.fromEntries(values.map(([name, value]) => [name, show(value)])),
  );
  expect(await post('/refused')).toEqual([]);
});
