/** Installs the package `kvorum-web` from its tarball, outside the checkout. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { clusterToken, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { signingProgram } from '../../../support/signing.ts';
import { root } from '../client-process.ts';
import { npm } from '../install/tarball.ts';

const cwd = mkdtempSync(join(tmpdir(), 'kvorum-web-package-'));
const run = (command: string, ...args: string[]) => promisify(execFile)(command, args, { cwd });
const [, example = ''] =
  /^```js\n(.*?)^```/ms.exec(readFileSync(join(root, 'docs/guide/web.md'), 'utf8')) ?? [];

beforeAll(async () => {
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  await npm(
    cwd,
    'install',
    '--offline',
    `./${await npm(cwd, 'pack', '--silent', join(root, 'dist/web'))}`,
  );
});
afterAll(() => rmSync(cwd, { recursive: true }));

test('it is one package of under 3.8 MB', () => {
  const modules = join(cwd, 'node_modules');
  expect(readdirSync(modules)).toEqual(['.package-lock.json', 'kvorum-web']);
  const files = readdirSync(modules, { recursive: true, encoding: 'utf8' });
  expect(files.reduce((sum, path) => sum + statSync(join(modules, path)).size, 0)).toBeLessThan(
    3.8e6,
  );
});

test('the source map leads from an error to its line in the source', async () => {
  writeFileSync(join(cwd, 'fails.js'), "import { openKv } from 'kvorum-web'; await openKv({});");
  const { stderr } = await run(process.execPath, '--enable-source-maps', 'fails.js').catch(
    (error: { stderr: string }) => error,
  );
  const lines = readFileSync(join(root, 'client/web/open-kv.ts'), 'utf8').split('\n');
  const at = lines.findIndex((line) => line.includes('openKv needs'));
  expect(stderr).toContain(`kvorum-web/src/client/web/open-kv.ts:${at + 1}:`);
  expect(stderr).toContain(lines[at]);
});

test('the exports keep their names', async () => {
  const web = (await import(join(root, 'dist/web/index.js'))) as Record<string, { name: string }>;
  expect(Object.values(web).map(({ name }) => name)).toEqual(Object.keys(web));
});

test("it type-checks without Node's types", async () => {
  writeFileSync(join(cwd, 'typed.ts'), `${example}await kv.get(1);`);
  writeFileSync(join(cwd, 'signs.ts'), signingProgram('kvorum-web'));
  const compilerOptions = {
    strict: true,
    noEmit: true,
    module: 'nodenext',
    lib: ['es2022', 'dom'],
    types: [],
  };
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  const { stdout } = await run(join(root, 'node_modules/.bin/tsc')).catch(
    (error: { stdout: string }) => error,
  );
  // Only the deliberate mistake.
  expect(stdout.trim()).toMatch(
    /^typed\.ts.*'number' is not assignable to parameter of type 'KvKey'\.$/,
  );
});

test('it signs a token', async () => {
  writeFileSync(join(cwd, 'signs.js'), signingProgram('kvorum-web'));
  expect((await run(process.execPath, 'signs.js')).stdout).toMatch(/^eyJ/);
});

test('the first program of the guide runs', async () => {
  await using cluster = await startKvCluster({ count: 1 });
  const source = example
    .replaceAll(/http:[\d/.:]+/g, cluster.node('n1').httpUrl)
    .replace('...', clusterToken);
  writeFileSync(join(cwd, 'first.js'), source);
  expect((await run(process.execPath, 'first.js')).stdout).toMatch(/^{ name: 'Ada'/);
});
