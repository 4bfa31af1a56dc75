/** The main client and the preload in other runtimes, in bundles and under `deno serve`. */
import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { bunEnv, findBun, findWorkerd } from '../../../support/runtimes.ts';
import { denoPath, root } from '../client-process.ts';

const denoFlags = ['-ER', '--allow-net=127.0.0.1', '--unstable-kv', '--no-remote'];
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
  mkdirSync(join(cluster.directory, 'node_modules'));
  symlinkSync(root, join(cluster.directory, 'node_modules/kvorum'));
  save('package.json', '{ "type": "module", "dependencies": { "kvorum": "*" } }');
});
afterAll(async () => {
  await cluster.close();
});

function save(name: string, text: string): string {
  writeFileSync(join(cluster.directory, name), text);
  return name;
}

async function bundle(name: string, contents: string): Promise<string> {
  const [stdin, outfile] = [{ contents, resolveDir: root }, join(cluster.directory, name)];
  await build({ stdin, outfile, bundle: true, platform: 'node', format: 'esm' });
  return name;
}

async function run(command: string, args: readonly string[], more = {}): Promise<string> {
  const env = {
    ...bunEnv,
    NO_COLOR: '1',
    DENO_DIR: join(root, '.tmp/deno'),
    DENO_NO_UPDATE_CHECK: '1',
    DENO_KV_ACCESS_TOKEN: token,
    DENO_KV_DEFAULT_PATH: cluster.node('n1').httpUrl,
    ...more,
  };
  const options = { cwd: cluster.directory, env, timeout: 120_000 };
  const { stdout, stderr } = await promisify(execFile)(command, args, options);
  return (stdout + stderr).trim();
}

test('Bun passes values through every kind of database, and exits', async () => {
  const { endpoint, httpUrl } = cluster.node('n1');
  await using kv = await openKv({ endpoints: [endpoint], token });
  const value = { at: new Date(1), big: 2n ** 70n, map: new Map([['€', Float64Array.of(0.5)]]) };
  await kv.set(['from Node.js'], value);
  const targets = [
    ...[endpoint, httpUrl].map((one) => ({ endpoints: [one], token })),
    './data',
    ':memory:',
  ];
  const program = `import { openKv } from 'kvorum';
    const targets = ${JSON.stringify(targets)};
    const first = await openKv(targets[0]);
    let { value } = await first.get(['from Node.js']);
    for (const target of targets) {
      await using kv = await openKv(target);
      await using queue = kv.queue();
      await kv.enqueue(value);
      const message = await queue.receive();
      await message.atomic().set(['copy'], message.value).commit();
      for await ([{ value }] of kv.watch([['copy']])) break;
      await kv.setBlob(['blob'], new Uint8Array(1e6));
      console.log((await kv.getBlob(['blob'])).value.length);
    }
    await first.set(['from Bun'], value);`;
  const output = await run(findBun(), ['--no-install', save('bun.js', program)]);
  expect(output.split('\n')).toEqual(targets.map(() => '1000000'));
  expect((await kv.get(['from Bun'])).value).toEqual(value);
});

test('in workerd, the main client points to kvorum/web', async () => {
  await bundle(
    'workerd.js',
    `import { openKv } from 'kvorum';
    export default { test: () => openKv(':memory:').catch((error) => console.log(error.message)) };`,
  );
  const config = `using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (services = [(name = "main", worker = (
      compatibilityDate = "2026-06-01", compatibilityFlags = ["nodejs_compat"],
      modules = [(name = "main", esModule = embed "workerd.js")]))]);`;
  expect(await run(findWorkerd(), ['test', save('config.capnp', config)])).toContain(
    "from 'kvorum/web'",
  );
});

test('under deno serve, a program that imports the preload has queues', async () => {
  const program = `import 'kvorum/preload';
    const kv = await Deno.openKv();
    await kv.enqueue('mail');
    await kv.listenQueue((job) => { console.log(job); kv.close(); });
    Deno.exit();
    export default { fetch: () => new Response() };`;
  const args = ['serve', ...denoFlags, '--host=127.0.0.1', '--port=0', save('serve.js', program)];
  expect(await run(denoPath, args)).toBe('mail');
  await expect(run(denoPath, args, { KVORUM_QUEUE_LEASE_MS: '5 min' })).rejects.toThrow(
    'KVORUM_QUEUE_LEASE_MS must be a number of milliseconds',
  );
});

test("a listener passes Deno.test's leak checks", async () => {
  const program = `import 'kvorum/preload';
    for (const name of ['starts the thread', 'reuses it']) {
      Deno.test({ name, sanitizeOps: true, sanitizeResources: true }, async () => {
        const kv = await Deno.openKv();
        await kv.enqueue(name);
        await kv.listenQueue(() => kv.close());
      });
    }
    // The consumer ends at once, long before the session of the write has been closed.
    Deno.test({ name: 'is idle', sanitizeOps: true, sanitizeResources: true }, async () => {
      const kv = await Deno.openKv();
      const started = Promise.withResolvers();
      const listening = kv.listenQueue(started.resolve);
      await kv.enqueue('starts');
      await started.promise;
      await kv.set(['idle'], true);
      kv.close();
      await listening;
    });`;
  const args = ['test', '--no-check', ...denoFlags, save('leaks.js', program)];
  const output = await run(denoPath, args).catch((error) => error.stdout);
  expect(output).toContain('ok | 3 passed');
});

test.each(['preload', 'deno'])('a Worker does not rerun a bundle with kvorum/%s', async (name) => {
  save('worker.js', 'postMessage(1);');
  const program = `import 'kvorum/${name}';
    console.log(self.name || 'main');
    if (!self.name) new Worker(import.meta.resolve('./worker.js'), { type: 'module', name: 'worker' }).onmessage = () => Deno.exit();`;
  expect(await run(denoPath, ['run', ...denoFlags, await bundle(`${name}.js`, program)])).toBe(
    'main',
  );
});
