/** What the programs of Next.js and Hono share: the guide's files, a server's process, and the checks of each method. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, transformSync } from 'esbuild';
import { KvU64, openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { root } from '../clients/client-process.ts';
import { runScenarios } from '../clients/web/scenarios.ts';
import { sampleValues, show } from '../clients/web/values.ts';
import { clusterToken, slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { waitFor } from '../../support/wait-for.ts';
import type { Project } from './project.ts';

export const guide = readFileSync(join(root, 'docs/guide/frameworks.md'), 'utf8');

/** Returns the guide's examples as JavaScript, by the file name in their first line. */
export function guideFiles(): Record<string, string> {
  return Object.fromEntries(
    [...guide.matchAll(/^```\w+\n\/\/ (\S+)\.\w+\n(.*?)^```/gms)].map(([, name, code = '']) => [
      `${name}.js`,
      transformSync(code, { loader: 'ts' }).code,
    ]),
  );
}

/** Writes handler-main.ts as `handler.js`, with the installed package in place of client/web.ts. */
export async function writeHandler(project: Project): Promise<void> {
  const installed = { path: 'kvorum-web', external: true };
  await build({
    entryPoints: [join(root, 'test/system/clients/web/handler-main.ts')],
    outfile: project.file('handler.js'),
    bundle: true,
    format: 'esm',
    target: 'es2022',
    plugins: [
      {
        name: 'installed',
        setup: (bundler) => bundler.onResolve({ filter: /client\/web\.ts$/ }, () => installed),
      },
    ],
  });
}

export type Closers = (() => unknown)[];

export async function startDatabase(closers: Closers) {
  const cluster = await startKvCluster({ ...slowElections, count: 1 });
  closers.push(() => cluster.close());
  const { endpoint, httpUrl } = cluster.node('n1');
  const kv = await openKv({ endpoints: [endpoint], token: clusterToken, timeoutMs: 60_000 });
  closers.push(() => kv.close());
  return { kv, env: { KV_URL: httpUrl, KV_TOKEN: clusterToken } };
}

type Server = { command: string; args: string[]; url: string; env?: object };

/** Resolves when `url` responds. */
export async function startServer(
  project: Project,
  { command, args, url, env }: Server,
  closers: Closers,
): Promise<void> {
  const server = spawn(command, args, {
    cwd: project.path,
    env: { ...project.env, ...env },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  server.stderr.on('data', (chunk) => (log += String(chunk)));
  const exited = once(server, 'exit');
  closers.push(() => server.kill('SIGKILL') && exited);
  await waitFor(command, () => {
    if (server.exitCode !== null) throw new Error(log);
    return fetch(url, { method: 'HEAD' }).catch(() => undefined);
  });
}

export async function post(url: string, body = {}): Promise<unknown> {
  return await (await fetch(url, { method: 'POST', body: JSON.stringify(body) })).json();
}

/** Runs each method, and writes each kind of value, in the handler under `url`. */
export async function handlerResults(url: string): Promise<unknown[]> {
  return [
    await post(`${url}/scenarios`),
    await post(`${url}/values`),
    await post(`${url}/refused`),
  ];
}

/** What `handlerResults` should be, according to `kv`, a client with sockets. */
export async function socketResults(kv: Kv): Promise<unknown[]> {
  const values = Object.entries(sampleValues((count) => new KvU64(count)));
  const shown = Object.fromEntries(values.map(([name, value]) => [name, show(value)]));
  return [await runScenarios(kv, 'sockets'), shown, []];
}
