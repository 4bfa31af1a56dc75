/**
 * Tests the installation methods in README.md (git URL, tarball, `npm start`) with the real npm, from an unbuilt
 * checkout. Dependencies come from npm's cache, or else its registry. package.test.ts covers the client and the
 * preload.
 */
// Runs early: it takes minutes, and other files run alongside.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expectCorrectRun } from '../../../support/cluster/chaos-record.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../../support/free-ports.ts';
import { denoPath, root } from '../client-process.ts';
import { copyCheckout } from './lighter-build.ts';
import { npm } from './tarball.ts';

const directory = mkdtempSync(join(tmpdir(), 'kvorum-install-'));
const checkout = join(directory, 'checkout');
const project = join(directory, 'project');
const installed = join(project, 'node_modules', 'kvorum');
const buildMs = 600_000;

async function run(cwd: string, command: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(command, args, { cwd })).stdout;
}

/** `--no` prevents a download: in the registry, the name may belong to an unrelated package. */
const npx = ['npx', '--no', '--', 'kvorum'] as const;

function filesIn(path: string): readonly string[] {
  return readdirSync(path, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(path.length + 1))
    .toSorted();
}

/** Starts a command that runs `kvorum up` in its own process group, as a terminal would. */
async function startUp(cwd: string, [command = '', ...args]: readonly string[]) {
  const port = await freeBasePort();
  const data = mkdtempSync(join(directory, 'data-'));
  const flags = ['--nodes', '1', '--base-port', String(port), '--dir', data];
  const child = spawn(command, [...args, ...flags], { cwd, detached: true });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => (output += String(chunk)));
  // 'close' fires once every process that inherited the pipes has exited.
  const closed = once(child, 'close');
  const pid = child.pid ?? Number.NaN;
  const up = {
    pid,
    port,
    closed,
    output: () => output,
    async [Symbol.asyncDispose]() {
      if (!child.stdout.closed) process.kill(-pid, 'SIGKILL');
      await closed;
    },
  };
  await waitFor('the cluster', () => output.includes('kvorum status') || undefined, 120_000).catch(
    async () => {
      await up[Symbol.asyncDispose]();
      throw new Error(`no cluster started: ${output}`);
    },
  );
  return up;
}

beforeAll(async () => {
  copyCheckout(checkout);
  await run(checkout, 'git', 'init');
  await run(checkout, 'git', 'add', '.');
  await run(
    checkout,
    'git',
    '-c',
    'user.name=test',
    '-c',
    'user.email=test@example.invalid',
    'commit',
    '-qm',
    'test',
  );
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  await npm(project, 'install', `git+file://${checkout}`);
}, buildMs);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test('the package contains the build, and no tests, scripts or source maps but that of the web client', () => {
  expect(filesIn(installed)).toContain('examples/counters.ts');
  // The examples for Deno are TypeScript.
  const files = filesIn(installed).filter((path) => !/^examples\/[^/]+\.ts$/.test(path));
  expect(files).toContain('dist/cmd/kvorum.js');
  expect(
    files.filter((path) => /(?:^|\/)(?:test|scripts)\/|\.map$|(?<!\.d)\.ts$/.test(path)),
  ).toEqual(['dist/web/index.js.map']);
  expect(
    files.filter((path) => readFileSync(join(installed, path)).includes('sourceMappingURL')),
  ).toEqual(['dist/web/index.js']);
});

test('npx kvorum help prints a section of the installed manual', async () => {
  expect(await run(project, ...npx, 'help', 'no-leader')).toMatch(/^## No leader\n/);
});

test('npx kvorum up serves Node.js, the Deno preload and bench', { timeout: 180_000 }, async () => {
  await using up = await startUp(project, [...npx, 'up']);
  const endpoint = `127.0.0.1:${up.port + 1}`;
  const write = `import { openKv } from 'kvorum'; const kv = await openKv('${endpoint}'); await kv.enqueue('hello'); kv.close();`;
  await run(project, process.execPath, '--input-type=module', '-e', write);
  // Needs the preload: Deno's own client has no queues over KV Connect.
  const listen = `(await Deno.openKv('http://127.0.0.1:${up.port}')).listenQueue((message) => { console.log(message); Deno.exit(); });`;
  writeFileSync(join(project, 'listen.js'), listen);
  const preload = ['--preload', './node_modules/kvorum/dist/client/deno.js'];
  expect(await run(project, denoPath, 'run', '-A', '--unstable-kv', ...preload, 'listen.js')).toBe(
    'hello\n',
  );
  const bench = [
    'bench',
    '--endpoint',
    endpoint,
    '--duration',
    '200ms',
    '--warmup',
    '100ms',
    '--keys',
    '100',
  ];
  expect(await run(project, ...npx, ...bench)).toMatch(/\d/);
  process.kill(-up.pid, 'SIGINT');
  await up.closed;
});

test('sim and chaos run from the package', { timeout: 300_000 }, async () => {
  expect(await run(project, ...npx, 'sim', '--seconds', '1')).toContain('seed 1');
  const chaos = [
    '--seed=1',
    '--minutes',
    '0.2',
    '--faults',
    'none',
    '--dir',
    'chaos',
    '--base-port',
    String(await freeBasePort()),
  ];
  // Exit code 10 means that a check failed, and the record says which.
  await run(project, ...npx, 'chaos', ...chaos).catch((error: unknown) => {
    if ((error as { code?: number }).code !== 10) throw error;
  });
  expectCorrectRun(join(project, 'chaos'));
  expect(readdirSync(join(project, 'chaos'))).toContain('report.html');
});

test(
  "the package's types pass a strict check, with and without @types/node",
  { timeout: 180_000 },
  async () => {
    const source = `import { openKv } from 'kvorum';
const kv = await openKv({ endpoints: ['127.0.0.1:4513'] });
export const name: string | null = (await kv.get<string>(['name'])).value;
`;
    const check = async (...flags: readonly string[]): Promise<string> =>
      await run(
        project,
        join(root, 'node_modules/.bin/tsc'),
        '--strict',
        '--noEmit',
        ...flags,
        'app.ts',
      );
    const nodenext = ['--module', 'nodenext'];
    const bundler = ['--module', 'esnext', '--moduleResolution', 'bundler'];
    writeFileSync(join(project, 'app.ts'), source);
    expect(await check(...nodenext)).toBe('');
    expect(await check(...bundler)).toBe('');
    // Copied, because `npm install` would rebuild the git dependency.
    for (const name of ['@types/node', 'undici-types']) {
      rmSync(join(project, 'node_modules', name), { recursive: true, force: true });
      cpSync(join(root, 'node_modules', name), join(project, 'node_modules', name), {
        recursive: true,
      });
    }
    expect(await check(...nodenext, '--types', 'node')).toBe('');
    expect(await check(...bundler, '--types', 'node')).toBe('');
    writeFileSync(join(project, 'app.ts'), source.replace('string | null', 'number'));
    await expect(check(...nodenext)).rejects.toMatchObject({
      stdout: expect.stringContaining('TS2322') as string,
    });
  },
);

test('npm pack without a compiler fails and says why', async () => {
  await expect(npm(checkout, 'pack')).rejects.toThrow('run `npm ci` first');
});

test(
  'npm pack rebuilds, and produces the same files as a git install',
  { timeout: buildMs },
  async () => {
    symlinkSync(join(root, 'node_modules'), join(checkout, 'node_modules'));
    // The git install ran the real build script. Here it is enough that npm runs the script, without the old dist/.
    const build = [
      `cp -R '${join(root, 'dist')}' .`,
      // This folder is shipped whole, and a working copy keeps the output of deleted sources there.
      `rm -r dist/protos && cp -R '${join(installed, 'dist/protos')}' dist`,
    ];
    await npm(checkout, 'pkg', 'set', `scripts.build=${build.join(' && ')}`);
    mkdirSync(join(checkout, 'dist', 'bundle'), { recursive: true });
    writeFileSync(join(checkout, 'dist', 'bundle', 'stale.js'), '');
    await run(checkout, 'tar', '-xzf', await npm(checkout, 'pack', '--silent'), '-C', directory);
    expect(filesIn(join(directory, 'package'))).toEqual(filesIn(installed));
  },
);

test.each([
  ['Ctrl-C', 'SIGINT', -1],
  ['SIGTERM to npm', 'SIGTERM', 1],
  ['SIGTERM to its process group', 'SIGTERM', -1],
] as const)('%s shuts down the cluster of npm start gracefully', async (_, signal, target) => {
  // The previous test built the checkout.
  await npm(checkout, 'pkg', 'set', 'scripts.build=exit 0');
  await using up = await startUp(checkout, ['npm', 'start', '--']);
  process.kill(target * up.pid, signal);
  await up.closed;
  await expect(once(connect(up.port, '127.0.0.1'), 'connect')).rejects.toThrow('ECONNREFUSED');
  expect(up.output()).toContain('stopped');
});
