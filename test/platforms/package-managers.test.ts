/** Both packages install and run with each package manager, which differ in what they do about peers and scripts. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { root } from '../system/clients/client-process.ts';
import { npm, packBuild } from '../system/clients/install/tarball.ts';
import { Project, setUpMsMax } from '../system/frameworks/project.ts';
import type { TestCluster } from '../support/cluster/cluster-process.ts';
import { slowElections, startKvCluster } from '../support/cluster/kv-cluster.ts';
import { freeBasePort } from '../support/free-ports.ts';

const tools = new Project();
const script = (path: string): string[] => ['node', tools.file(`node_modules/${path}`)];
const registry = String(execFileSync('npm', ['config', 'get', 'registry', '--silent'])).trim();
let cluster: TestCluster;
let dependencies: Record<string, string>;

beforeAll(async () => {
  await tools.install('pnpm@10.34.11', 'yarn@1.22.22', 'berry@npm:@yarnpkg/cli-dist@4.19.0');
  cluster = await startKvCluster({ ...slowElections, count: 1 });
  const small = await npm(tools.path, 'pack', '--silent', join(root, 'dist/kvorum-client'));
  dependencies = {
    kvorum: `file:${await packBuild(tools.path)}`,
    'kvorum-client': `file:${tools.file(small)}`,
  };
}, setUpMsMax);
afterAll(async () => {
  tools.remove();
  await cluster.close();
});

const program = `for (const [name, path] of [['kvorum', './data'], ['kvorum-client', ':memory:']]) {
  const kv = await (await import(name)).openKv(path);
  const store = new (await import(name + '/keyv')).KeyvKvorum({ kv });
  await store.set('name', name);
  console.log('stored', await store.get('name'));
  await kv.close();
}`;

/** Starts a cluster, and stops it when the welcome is printed. */
const up = (port: number): string => `import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
const program = createRequire(import.meta.url).resolve('kvorum/package.json').replace('package.json', 'bin/kvorum.js');
const child = spawn('node', [program, 'up', '--base-port', '${port}'], { stdio: ['ignore', 'pipe', 'inherit'] });
child.stdout.on('data', (text) => {
  process.stdout.write(text);
  if (text.includes('nodes up')) child.kill();
});`;

test.each([
  ['npm', ['npm']],
  ['pnpm', script('pnpm/bin/pnpm.cjs')],
  ['Yarn 1', script('yarn/bin/yarn.js')],
  ["Yarn 4 with Plug'n'Play", script('berry/bin/yarn.js')],
  ['Bun', [join(root, 'node_modules/.bin/bun')]],
])(
  '%s installs both packages, which then run',
  async (name, [command = '', ...args]) => {
    const scripts = {
      program: `${name === 'Bun' ? command : 'node'} program.js`,
      up: 'node up.js',
      init: 'kvorum init 127.0.0.1',
      keygen: 'kvorum backup keygen key',
      save: `kvorum backup save all.kvbackup --endpoint ${cluster.nodes[0]?.endpoint}`,
      sqlite: `kvorum export all.sqlite --endpoint ${cluster.nodes[0]?.endpoint}`,
    };
    const project = new Project({ type: 'module', private: true, dependencies, scripts });
    onTestFinished(() => project.remove());
    project.write({
      'program.js': program,
      'up.js': up(await freeBasePort()),
      '.npmrc': `registry=${registry}\n`,
      '.yarnrc': `registry "${registry}"\ndisable-self-update-check true\n`,
    });
    const env = {
      // oxlint-disable-next-line node/no-process-env -- a registry may have a private CA
      NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'],
      YARN_ENABLE_TELEMETRY: '0',
      npm_config_update_notifier: 'false',
      npm_config_audit: 'false',
    };
    if (name.startsWith('Yarn 4'))
      project.write({
        '.yarnrc.yml': `npmRegistryServer: ${registry}\nunsafeHttpWhitelist: [${new URL(registry).hostname}]\n`,
      });
    const run = (...more: string[]) => project.run(command, [...args, ...more], env);
    await run('install');
    expect(await run('run', 'program')).toContain('stored kvorum\nstored kvorum-client\n');
    expect(await run('run', 'up')).toContain('3 nodes up');
    expect(await run('run', 'init')).toContain('kvorum-cluster');
    expect(await run('run', 'keygen')).toContain('age1');
    for (const each of ['save', 'sqlite']) await run('run', each);
    expect(readdirSync(project.path)).toEqual(
      expect.arrayContaining(['all.kvbackup', 'all.sqlite']),
    );
  },
  setUpMsMax,
);
