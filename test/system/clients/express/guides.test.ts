/** Runs the examples of the guides with the built entry points. */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type BuildOptions } from 'esbuild';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import {
  TestProcess,
  waitFor,
  type TestCluster,
} from '../../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { findWorkerd } from '../../../support/runtimes.ts';
import { root } from '../client-process.ts';
import { times, Visitor } from './support.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
});
afterAll(async () => await cluster.close());

function examplesOf(page: string): string[] {
  const text = readFileSync(join(root, 'docs/guide', page), 'utf8');
  return [...text.matchAll(/```[jt]s\n([^]*?)```/g)].map(([, code = '']) => code);
}

async function bundle(name: string, code: string, options: BuildOptions): Promise<string> {
  const target = { endpoints: cluster.nodes[0]?.httpUrl, token, timeoutMs: 60_000 };
  const contents = `import { openKv } from 'kvorum/web';
    const kv = openKv(${JSON.stringify(target)});
    ${code.replace(/kvorum-web\/([\w-]+)/, './dist/web/$1.js')}`;
  const outfile = join(cluster.directory, name);
  await build({
    ...options,
    stdin: { contents, loader: 'ts', resolveDir: root },
    bundle: true,
    outfile,
  });
  return outfile;
}

async function startExpress(example = ''): Promise<string> {
  const code = `process.env.SESSION_SECRET = 'test';
    ${example}
    const server = app.listen(0, '127.0.0.1', () => console.log('port ' + server.address().port));`;
  const server = new TestProcess([], {
    program: await bundle('app.cjs', code, { platform: 'node' }),
  });
  onTestFinished(() => server.kill());
  return `http://127.0.0.1:${await waitFor('the server', () => /port (\d+)/.exec(server.output)?.[1])}`;
}

/** Makes 103 requests, and returns the statuses of those that did not pass. */
async function refusals(url: string): Promise<number[]> {
  const responses = await times(103, () => new Visitor().get(url));
  const refused = responses.filter(({ status }) => status !== 200);
  expect(refused[0]?.headers.get('retry-after')).toMatch(/^[1-9]\d?$/);
  return refused.map(({ status }) => status);
}

test('sessions count views', async () => {
  const url = await startExpress(examplesOf('sessions.md')[0]);
  const visitor = new Visitor();
  await visitor.get(url);
  expect((await visitor.get(url)).text).toBe('2 views');
});

test('Express passes 100 requests', async () => {
  const url = await startExpress(examplesOf('rate-limits.md')[1]);
  expect(await refusals(url)).toEqual([429, 429, 429]);
});

test('a worker passes 100 requests', async () => {
  await bundle('worker.mjs', examplesOf('rate-limits.md')[0] ?? '', { format: 'esm' });
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const config = `using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (
      services = [
        (name = "main", worker = (compatibilityDate = "2025-01-01", modules = [(name = "worker.mjs", esModule = embed "worker.mjs")])),
        (name = "internet", network = (allow = ["127.0.0.1/32"]))],
      sockets = [(name = "http", address = "${address}", http = (), service = "main")]);`;
  writeFileSync(join(cluster.directory, 'config.capnp'), config);
  const workerd = spawn(findWorkerd(), ['serve', 'config.capnp'], {
    cwd: cluster.directory,
    env: {},
    stdio: 'ignore',
  });
  onTestFinished(() => void workerd.kill('SIGKILL'));
  const headers = { 'CF-Connecting-IP': 'long enough to be hashed'.repeat(10) };
  await waitFor('workerd', async () => (await fetch(`http://${address}`, { headers })).ok);
  expect(await refusals(`http://${address}`)).toEqual([429, 429, 429]);
});
