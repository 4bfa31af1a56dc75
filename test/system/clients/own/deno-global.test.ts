/** `kvorum/deno-kv` and the global `Deno` of the preload, as programs in each runtime meet them. */
import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import {
  certificateFile,
  clusterToken as token,
  startKvCluster,
  startTlsNode,
} from '../../../support/cluster/kv-cluster.ts';
import { runKvorum } from '../../../support/cluster/command.ts';
import { bunEnv, findBun } from '../../../support/runtimes.ts';
import { denoPath, root } from '../client-process.ts';

const node = [process.execPath];
const bun = [findBun(), '--no-install'];
const deno = [denoPath, 'run', '-A', '--no-remote'];
let cluster: TestCluster;
let url = '';
let fileCount = 0;

beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
  url = cluster.node('n1').httpUrl;
  mkdirSync(join(cluster.directory, 'node_modules'));
  symlinkSync(root, join(cluster.directory, 'node_modules/kvorum'));
  writeFileSync(join(cluster.directory, 'package.json'), '{ "dependencies": { "kvorum": "*" } }');
});
afterAll(async () => {
  await cluster.close();
});

function save(text: string): string {
  const name = `./${(fileCount += 1)}.mjs`;
  writeFileSync(join(cluster.directory, name), text);
  return name;
}

function start([command = '', ...flags]: readonly string[], program: string, more = {}) {
  const env = {
    ...bunEnv,
    NO_COLOR: '1',
    DENO_DIR: join(root, '.tmp/deno'),
    DENO_NO_UPDATE_CHECK: '1',
    DENO_KV_ACCESS_TOKEN: token,
    DENO_KV_DEFAULT_PATH: url,
    ...more,
  };
  const args = [...flags, save(program), 'argument'];
  return promisify(execFile)(command, args, { cwd: cluster.directory, env, timeout: 120_000 });
}

const run = async (...args: Parameters<typeof start>) => (await start(...args)).stdout.trim();

describe.each([
  ['Node.js', node, '--import'],
  ['Bun', bun, '--preload'],
])('in %s', (_, runtime, flag) => {
  const preloaded = [...runtime, flag, 'kvorum/preload'];

  test('the global has the members of the module, and env, args and errors', async () => {
    const program = `import * as module from 'kvorum/deno-kv';
      const kv = await Deno.openKv();
      await kv.set(['bytes'], [Buffer.from('hi'), new Deno.KvU64(1n).value]);
      Deno.env.set('OWN', 'set');
      console.log(JSON.stringify([
        Object.keys(Deno).filter((name) => Deno[name] === module[name]), Object.keys(Deno).length,
        Deno.args, process.env.OWN, Deno.env.has('toString'), Deno.env.toObject().NO_COLOR,
        kv instanceof Deno.Kv, String((await kv.get(['bytes'])).value),
      ]));`;
    const names = ['openKv', 'Kv', 'KvU64', 'cron'];
    const expected = [names, 7, ['argument'], 'set', false, '1', true, 'hi,1'];
    expect(JSON.parse(await run(preloaded, program))).toEqual(expected);
  });

  test('the global extends a shim that comes before or after the preload', async () => {
    const shim = `{ args: ['own'], cwd: () => 'here', version: { deno: '1.40.2' } }`;
    const use = `const kv = await Deno.openKv(); await kv.set(['a'], 1); console.log(Deno.cwd(), Deno.args[0], Deno.env.get('NO_COLOR'));`;
    const outputs = await Promise.all(
      [shim, `Object.freeze(${shim})`].flatMap((value) => [
        run(runtime, `globalThis.Deno = ${value}; await import('kvorum/preload'); ${use}`),
        run(preloaded, `globalThis.Deno = ${value}; ${use}`),
      ]),
    );
    expect(outputs).toEqual(Array(4).fill('here own 1'));
  });

  test('a second close throws Deno.errors.BadResource, also with a shim', async () => {
    const classes = 'class Own extends Error {} class Other extends Own {}';
    const use = `const kv = await Deno.openKv(':memory:');
      kv.close();
      try { kv.close(); } catch (error) {
        const { BadResource, NotFound } = Deno.errors;
        console.log(error instanceof BadResource, error instanceof Other, new Error() instanceof BadResource, new Own() instanceof BadResource, NotFound === Other);
      }`;
    const shim = `globalThis.Deno = Object.freeze({ errors: Object.freeze({ BadResource: Own, NotFound: Other }) });`;
    const outputs = await Promise.all([
      run(preloaded, `${classes} ${use}`),
      run(preloaded, `${classes} ${shim} ${use}`),
      run(runtime, `${classes} ${shim} await import('kvorum/preload'); ${use}`),
    ]);
    const withShim = 'true false false true true';
    expect(outputs).toEqual(['true false false false false', withShim, withShim]);
  });

  test.each(['{}', "{ version: { deno: '1.40.2' }, openKv() { throw 1; }, KvU64: class {} }"])(
    'no client takes %s for Deno',
    async (stub) => {
      const program = `globalThis.Deno = ${stub};
        const [{ openKv }, web, strict] = await Promise.all(['', '/web', '/deno-kv'].map((path) => import('kvorum' + path)));
        const { env } = process;
        for (const kv of [await openKv({ env }), await web.openKv({ env }), await strict.openKv(), await openKv('./data')]) {
          await kv.atomic().delete(['n']).sum(['n'], 2n).commit();
          console.log(String((await kv.get(['n'])).value));
          await kv.close();
        }`;
      expect(await run(runtime, program)).toBe('2\n2\n2\n2');
    },
  );
});

test.each([
  ['Node.js', node],
  ['Bun', bun],
  ['Deno', deno],
])('in %s, the module trusts DENO_CERT, and takes either kind of token', async (_, runtime) => {
  const secure = await startTlsNode();
  onTestFinished(() => secure.cluster.close());
  const program = `import { openKv } from 'kvorum/deno-kv';
    const outcome = (...args) => openKv(...args).then((kv) => kv.set(['a'], 1)).then(({ ok }) => ok, ({ code, message }) => /not signed.*DENO_CERT/.test(message) ? 'untrusted' : code);
    const url = process.env.URL;
    console.log(await outcome(url), await outcome(url + '/databases/ID/connect', { accessToken: '${token}' }));`;
  const env = { URL: secure.url, DENO_CERT: certificateFile };
  expect(await run(runtime, program, env)).toBe('true true');
  expect(await run(runtime, program, { ...env, DENO_KV_ACCESS_TOKEN: 'wrong' })).toBe(
    'UNAUTHENTICATED true',
  );
  expect(await run(runtime, program, { URL: secure.url })).toBe('untrusted untrusted');
});

test("Deno's own client reads a Buffer that the module wrote", async () => {
  const write = `import { openKv } from 'kvorum/deno-kv'; await (await openKv()).set(['b'], [Buffer.from('hi')]);`;
  await run(node, write);
  const read = `using kv = await Deno.openKv(); console.log(String((await kv.get(['b'])).value));`;
  expect(await run([...deno, '--unstable-kv'], read)).toBe('104,105');
});

test.each(['preload', 'deno'])(
  'under kvorum/%s, a cron job is a schedule whenever the program has a cluster',
  async (name) => {
    const runtime = [...deno, '--unstable-kv', '--unstable-cron'];
    // The job's start is printed. Deno's own cron refuses a name with an exclamation mark.
    const program = `import 'kvorum/${name}';
    const stop = new AbortController();
    const url = Deno.env.get('URL');
    console.error = (line) => (console.log(line), stop.abort());
    try {
      const job = Deno.cron(url ? 'job' : 'job!', '0 0 1 1 *', { signal: stop.signal }, () => {});
      if (url) (await Deno.openKv(url)).close();
      await job;
    } catch ({ message }) {
      console.log(message);
    }`;
    const outcome = (env) => run(runtime, program, env);
    for (const env of [{}, { KVORUM_CRON_ONCE: 'TRUE ' }, { DENO_KV_DEFAULT_PATH: '', URL: url }])
      expect(await outcome(env)).toContain('has its next tick');
    for (const env of [{ KVORUM_CRON_ONCE: 'false' }, { DENO_KV_DEFAULT_PATH: 'local.sqlite3' }])
      expect(await outcome(env)).toContain('Invalid cron name');
    await expect(outcome({ KVORUM_CRON_ONCE: 'once' })).rejects.toThrow('true or false');
  },
);

test('cron names a missing database, and a prefix that it may not read', async () => {
  const program = `import { cron } from 'kvorum/deno-kv'; await cron('job', '* * * * *', () => {});`;
  await expect(run(deno, program, { DENO_KV_DEFAULT_PATH: '' })).rejects.toThrow(
    'cron needs a database',
  );
  await expect(run([...deno, '--deny-env=KVORUM_CRON_PREFIX'], program)).rejects.toThrow(
    'add that name to --allow-env',
  );
});

test('the errors of openKv give advice that suits the module', async () => {
  const program = `import { openKv } from 'kvorum/deno-kv'; await openKv();`;
  await using closed = await startKvCluster({ count: 1 });
  const { endpoint, httpUrl } = closed.node('n1');
  await runKvorum(['token', 'create', '--admin', '--endpoint', endpoint]);
  const failureOf = (env) => run(node, program, env).catch(({ stderr }) => stderr);
  expect(await failureOf({ DENO_KV_DEFAULT_PATH: httpUrl, DENO_KV_ACCESS_TOKEN: '' })).toContain(
    'set DENO_KV_ACCESS_TOKEN',
  );
  expect(await failureOf({ DENO_KV_DEFAULT_PATH: `http://${endpoint}` })).toContain(
    'needs the HTTP port',
  );
  expect(await failureOf({ DENO_KV_DEFAULT_PATH: httpUrl.replace(':', 's:') })).toContain(
    'begins with http://',
  );
});

test('a program starts while the cluster is down, says so once, and its calls wait', async () => {
  await using own = await startKvCluster({ count: 1 });
  const only = own.node('n1');
  await only.kill();
  const program = `import { openKv } from 'kvorum/deno-kv';
    const kv = await openKv(); console.log('started'); console.log((await kv.set(['a'], 1)).ok);`;
  const running = start(node, program, { DENO_KV_DEFAULT_PATH: only.httpUrl });
  let output = '';
  running.child.stdout?.on('data', (text) => (output += text));
  await waitFor('the program to start', () => output || undefined);
  only.start();
  const { stdout, stderr } = await running;
  expect(stdout).toBe('started\ntrue\n');
  expect(stderr).toMatch(/^kvorum: waiting for the cluster[^\n]*\n$/);
});
