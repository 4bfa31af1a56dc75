/**
 * Packs the package, unpacks it into a fresh project, and uses it from Node and Deno. Its types must be assignable to
 * `Deno.Kv`.
 */
import { execFile, execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import {
  certificateFile,
  clusterToken,
  slowElections,
  startKvCluster,
  startTlsNode,
} from '../../../support/cluster/kv-cluster.ts';
import { signingProgram } from '../../../support/signing.ts';
import { importsOf } from '../../../support/tidy-rules.ts';
import { denoPath, root } from '../client-process.ts';
import { packBuild } from './tarball.ts';

const project = mkdtempSync(join(tmpdir(), 'kvorum-package-'));
const installed = join(project, 'node_modules', 'kvorum');
let cluster: TestCluster | undefined;

beforeAll(async () => {
  mkdirSync(installed, { recursive: true });
  const archive = await packBuild(project);
  execFileSync('tar', ['-xzf', archive, '-C', installed, '--strip-components=1'], { cwd: project });
  // Stands in for the dependencies that npm would install.
  symlinkSync(join(root, 'node_modules'), join(installed, 'node_modules'));
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  cluster = await startKvCluster({ ...slowElections, count: 1 });
});
afterAll(async () => {
  await cluster?.close();
  rmSync(project, { recursive: true, force: true });
});

const program = `
import { readFileSync } from 'node:fs';
import { openKv, KvU64 } from 'kvorum';
const [endpoint, token, ca] = process.argv.slice(2);
const tls = ca === undefined ? {} : { ca: readFileSync(ca) };
const kv = await openKv({ endpoints: [endpoint], token, tls });
const { ok } = await kv.atomic().set(['users', 'ada'], { name: 'Ada' }).sum(['count'], 2n).commit();
const user = await kv.get(['users', 'ada']);
const count = await kv.get(['count']);
console.log(ok, user.value.name, count.value instanceof KvU64, count.value.value);
kv.close();
`;

async function run(
  command: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<string> {
  const options = {
    cwd: project,
    env: {
      DENO_DIR: join(project, 'deno'),
      DENO_NO_UPDATE_CHECK: '1',
      NO_COLOR: '1',
      ...environment,
    },
    timeout: 50_000,
  };
  const { stdout } = await promisify(execFile)(command, [...args], options);
  return stdout;
}

test('the package has the command only as a bundle, and no types of the server', () => {
  const files = readdirSync(join(installed, 'dist'), { recursive: true, encoding: 'utf8' });
  const needed = [
    'bundle/licenses.txt',
    'bundle/package.json',
    'bundle/proxies-main.mjs',
    'bundle/client-thread-main.mjs',
    'client/kvorum.js',
    'client/preload.d.ts',
    'cmd/init/chart-secrets-main.js',
    'protos/kv.proto',
    'tools/console/public/index.html',
    'tools/launcher/routes-preload.js',
    'verify/chaos/cluster/harness.js',
    'web/index.js.map',
  ];
  expect(existsSync(join(installed, 'examples/recipes/lock.mjs'))).toBe(true);
  expect(needed.filter((path) => !files.includes(path))).toEqual([]);
  const unbundled = /^(?:cmd\/(?:main|serve)|verify\/sim|tools\/console\/server|scripts|test)\b/;
  expect(files.filter((path) => unbundled.test(path))).toEqual([]);
  const internalTypes = /^(?:cmd|node|service|tools|verify)\/.*\.d\.ts$/;
  expect(files.filter((path) => internalTypes.test(path))).toEqual([]);
});

test('every relative import of a shipped module or declaration is shipped', () => {
  const dist = join(installed, 'dist');
  const missing = readdirSync(dist, { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.m?[jt]s$/.test(path))
    .flatMap((path) =>
      importsOf(readFileSync(join(dist, path), 'utf8'))
        .filter((name) => name.startsWith('.'))
        .map((name) => join(path, '..', name.replace(/\.ts$/, '.d.ts'))),
    )
    .filter((path) => !existsSync(join(dist, path)));
  expect(missing).toEqual([]);
});

test('dist/cmd/kvorum.js still runs the command', async () => {
  const command = join(installed, 'dist/cmd/kvorum.js');
  expect(await run(process.execPath, [command, '--version'])).toMatch(/^\d+\.\d+\.\d+\n$/);
});

/** Both runs share a database, so the count accumulates. */
test.each([
  ['Node', process.execPath, [], '2n'],
  ['Deno', denoPath, ['run', '-A'], '4n'],
])('a %s program imports the package and exits by itself', async (_, command, flags, count) => {
  writeFileSync(join(project, 'program.js'), `import process from 'node:process';${program}`);
  const endpoint = cluster?.nodes[0]?.endpoint ?? '';
  const output = await run(command, [...flags, 'program.js', endpoint, clusterToken]);
  expect(output).toBe(`true Ada true ${count}\n`);
});

test('Node and Deno programs sign a token', async () => {
  writeFileSync(join(project, 'signs.js'), signingProgram('kvorum'));
  expect(await run(process.execPath, ['signs.js'])).toMatch(/^eyJ/);
  expect(await run(denoPath, ['run', 'signs.js'])).toMatch(/^eyJ/);
});

test('Node and Deno programs connect over TLS', async () => {
  const { cluster: secure } = await startTlsNode();
  await using _ = secure;
  writeFileSync(join(project, 'program.js'), `import process from 'node:process';${program}`);
  const endpoint = `https://${secure.nodes[0]?.endpoint}`;
  const args = ['program.js', endpoint, clusterToken, certificateFile];
  expect(await run(process.execPath, args)).toBe('true Ada true 2n\n');
  expect(await run(denoPath, ['run', '-A', ...args])).toBe('true Ada true 4n\n');
});

test.each([
  ['Node', process.execPath, []],
  ['Deno', denoPath, ['run', '-A']],
])('a %s program opens an embedded database in a directory', async (name, command, flags) => {
  const local = `
import { openKv } from 'kvorum';
for (const round of [1n, 2n]) {
  const kv = await openKv('./${name}');
  await kv.atomic().sum(['rounds'], 1n).commit();
  console.log((await kv.get(['rounds'])).value.value === round);
  kv.close();
}
`;
  writeFileSync(join(project, 'local.js'), local);
  expect(await run(command, [...flags, 'local.js'])).toBe('true\ntrue\n');
});

test('an unmodified Deno program gets queues with the preload', async () => {
  const unchanged = `
const kv = await Deno.openKv();
const local = await Deno.openKv(':memory:');
kv.listenQueue(async (message) => {
  const { value } = await kv.get(['orders']);
  console.log(message.item, value instanceof Deno.KvU64, value.value, local.constructor === kv.constructor);
  local.close();
  kv.close();
});
await kv.atomic().sum(['orders'], 1n).set(['u64'], new Deno.KvU64(1n)).enqueue({ item: 'book' }).commit();
`;
  expect(await runUnchanged(unchanged)).toBe('book true 1n false\n');
});

test('a Deno program that leaves its database open exits by itself', async () => {
  const unchanged = `
const kv = await Deno.openKv();
await kv.set(['left'], 'open');
const reader = kv.watch([['left']]).getReader();
await reader.read();
void kv.set(['begun'], 1);
console.log((await kv.get(['left'])).value);
`;
  expect(await runUnchanged(unchanged)).toBe('open\n');
  const listening = `
const kv = await Deno.openKv();
await kv.enqueue((await kv.get(['begun'])).value, { delay: 200 });
kv.listenQueue((message) => { console.log(message); Deno.exit(); });
`;
  expect(await runUnchanged(listening)).toBe('1\n');
});

/** Runs `source` in Deno with the preload, and with the cluster as its default database. */
async function runUnchanged(source: string): Promise<string> {
  writeFileSync(join(project, 'unchanged.ts'), source);
  const node = cluster?.nodes[0];
  const preload = join('node_modules', 'kvorum', 'dist', 'client', 'deno.js');
  return await run(
    denoPath,
    ['run', '-A', '--unstable-kv', '--no-check', '--preload', preload, 'unchanged.ts'],
    {
      DENO_KV_DEFAULT_PATH: node?.httpUrl ?? '',
      DENO_KV_ACCESS_TOKEN: clusterToken,
      KVORUM_ENDPOINT: node?.endpoint ?? '',
    },
  );
}

test('the kvorum command runs, and an unbuilt one says how to build it', async () => {
  const command = join('node_modules', 'kvorum', 'bin', 'kvorum.js');
  expect(await run(process.execPath, [command, '--version'])).toMatch(/^\d+\.\d+\.\d+\n$/);
  const unbuilt = join(project, 'unbuilt', 'bin');
  cpSync(join(root, 'bin'), unbuilt, { recursive: true });
  const failing = run(process.execPath, [join(unbuilt, 'kvorum.js'), 'status']);
  await expect(failing).rejects.toThrow('run `npm run build`');
});

test("the compile cache is in the user's own cache directory, or off without one", async () => {
  const spy = `data:text/javascript,import m from 'node:module'; m.enableCompileCache = console.log`;
  const command = join('node_modules', 'kvorum', 'bin', 'kvorum.js');
  const cacheWith = async (...variables: string[]) => {
    const args = ['-i', ...variables, process.execPath, '--import', spy, command, '--version'];
    return (await run('env', args)).replace(/\n?\d+\.\d+\.\d+\n$/, '');
  };
  const home = join(project, 'home');
  mkdirSync(join(home, '.cache'), { recursive: true });
  expect(await cacheWith(`HOME=${home}`)).toBe(join(home, '.cache', 'kvorum'));
  expect(await cacheWith(`HOME=${home}`, `XDG_CACHE_HOME=${home}`)).toBe(join(home, 'kvorum'));
  expect(await cacheWith('HOME=', 'XDG_CACHE_HOME=home')).toBe('');
  expect(await cacheWith('HOME=/proc')).toBe('');
});

test('the programs in docs/guide/client.md and data.md run', async () => {
  const page = ['client.md', 'data.md']
    .map((name) => readFileSync(join(root, 'docs/guide', name), 'utf8'))
    .join('');
  const blocks = [...page.matchAll(/^```js\n(.*?)^```/gms)].map(([, code]) => code);
  const env = {
    DENO_KV_DEFAULT_PATH: cluster?.nodes[0]?.httpUrl,
    DENO_KV_ACCESS_TOKEN: clusterToken,
  };
  const all = blocks.join('\n').replace('process.env', JSON.stringify(env));
  writeFileSync(join(project, 'page.js'), all);
  const output = await run(process.execPath, ['page.js']);
  expect(blocks.length).toBeGreaterThan(8);
  expect(output.trim().split('\n')).toEqual([
    "{ name: 'Ada' }",
    'buy',
    'true',
    "[ 'orders', 44 ] { total: 44 }",
    "[ 'orders', 45 ] { total: 45 }",
    '45',
    '20',
    '20',
    '5',
    '[ { value: -2, expireAt: null }, { value: 2, expireAt: null } ]',
    '[ 1 ]',
    expect.stringMatching(/^\d{13}$/),
    '1000000',
  ]);
});

test("the package's Kv type is assignable to Deno.Kv", async () => {
  const swapped = `
import { openKv, type Kv } from 'kvorum';
type Entry = { readonly name: string };
export async function useDeno(kv: Deno.Kv): Promise<string | undefined> {
  const entry = await kv.get<Entry>(['a']);
  const [first] = await kv.getMany<[Entry, number]>([['a'], ['b']]);
  for await (const { key, value } of kv.list<Entry>({ prefix: [] })) console.log(key, value.name);
  await kv.atomic().check(entry, first).set(['a', kv.commitVersionstamp()], 1).commit();
  return entry.value?.name;
}
const own: Kv = await openKv('127.0.0.1:4513');
const kv: Deno.Kv = own;
await useDeno(own);
await useDeno(kv);
`;
  writeFileSync(join(project, 'swapped.ts'), swapped);
  await run(denoPath, ['check', '--unstable-kv', 'swapped.ts']);
  // Control: the same check fails on a real mismatch.
  writeFileSync(join(project, 'wrong.ts'), `${swapped}const wrong: Deno.Kv = own.atomic();\n`);
  await expect(run(denoPath, ['check', '--unstable-kv', 'wrong.ts'])).rejects.toThrow('TS2');
});
