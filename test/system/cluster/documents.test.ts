/**
 * Checks the README, the CLI reference and docs/operations against a real cluster. Every block fenced `sh` is run; a
 * block that cannot run here is fenced `sh not-run`. Each line must exit with 0, or with N if it has `# exits N`.
 */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { program, TestCluster } from '../../support/cluster/cluster-process.ts';
import { findBlocks, toLines, toScript } from '../../support/manual.ts';

const root = join(import.meta.dirname, '../../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

const documents = [
  'README.md',
  'docs/reference/cli.md',
  ...readdirSync(join(root, 'docs/operations')).map((name) => `docs/operations/${name}`),
].filter((path) => !read(path).includes('This page has moved to'));

const sourceFolders = [
  'api',
  'base',
  'client',
  'cmd',
  'tools/launcher',
  'net',
  'node',
  'raft',
  'rpc',
  'service',
  'storage',
];

let cluster: TestCluster;
let directory = '';
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-documents-'));
  const commands = {
    kvorum: `#!/bin/sh\nexec '${process.execPath}' '${program}' "$@"\n`,
    npx: '#!/bin/sh\nexec "$@"\n',
  };
  mkdirSync(join(directory, 'bin'));
  for (const [name, script] of Object.entries(commands)) {
    writeFileSync(join(directory, 'bin', name), script);
    chmodSync(join(directory, 'bin', name), 0o755);
  }
  cluster = await TestCluster.start();
});
afterAll(async () => {
  await cluster.close();
  rmSync(directory, { recursive: true, force: true });
});

function run(block: string): { readonly code: number | null; readonly stderr: string } {
  // Once security.md has created an admin token, the cluster requires that token for good.
  const tokenFile = join(directory, 'admin-token');
  const { status, stderr } = spawnSync('sh', ['-c', toScript(toLines(block))], {
    cwd: directory,
    encoding: 'utf8',
    env: {
      PATH: `${join(directory, 'bin')}:/usr/bin:/bin`,
      KVORUM_ENDPOINT: cluster.nodes.map(({ endpoint }) => endpoint).join(','),
      ...(existsSync(tokenFile) && { KVORUM_TOKEN_FILE: tokenFile }),
    },
  });
  return { code: status, stderr };
}

// This comes first, because the program sends no token.
test("the gRPC guide's program lists the users", () => {
  const [source = ''] = findBlocks(read('docs/guide/grpc.md'), 'js');
  const endpoint = cluster.nodes[0]?.endpoint ?? '';
  expect(run(`kvorum kv set users/grace 7 --endpoint ${endpoint}`).code).toBe(0);
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module'], {
    input: source.replace('127.0.0.1:4513', endpoint),
    cwd: root,
    encoding: 'utf8',
    timeout: 30_000,
  });
  expect(stdout + stderr).toContain("key: 'users/grace'");
});

test.each(documents)('the commands in %s exit as documented', (document) => {
  const blocks = findBlocks(read(document), 'sh');
  expect(blocks.length).toBeGreaterThan(0);
  for (const block of blocks) expect({ block, ...run(block) }).toMatchObject({ code: 0 });
});

test('a command with an undocumented exit code is detected', () => {
  expect(run('kvorum kv set a 1\nkvorum kv get nowhere')).toMatchObject({ code: 99 });
  expect(run('kvorum kv get a # exits 3').stderr).toContain('line 1 exited with 0');
  expect(run('kvorum --no-such-option').code).toBe(99);
  expect(run('kvorum kv get nowhere \\\n  --output json # exits 3').code).toBe(0);
});

test('the runbook quotes log messages exactly as the source has them', () => {
  const table = /^## Log messages\n.*?^## /ms.exec(read('docs/operations/runbook.md'))?.[0] ?? '';
  const messages = [...table.matchAll(/^\| (?!`msg`|---)`([^|]+)` \|/gm)].flatMap(([, cell = '']) =>
    cell.split('`, `'),
  );
  expect(messages.length).toBeGreaterThan(25);
  const sources = sourceFolders
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) =>
        join(folder, name),
      ),
    )
    .filter((path) => path.endsWith('.ts'))
    .map(read)
    .join('\n');
  expect(messages.filter((message) => !sources.includes(`'${message}'`))).toEqual([]);
});

test("the README's two quick-start commands are npm scripts", () => {
  const lines = read('README.md')
    .split('\n')
    .filter((line) => line.startsWith('npm ci && '));
  expect(lines).toEqual(['npm ci && npm start', 'npm ci && npm test']);
  const manifest: unknown = JSON.parse(read('package.json'));
  expect(manifest).toHaveProperty('scripts.start');
  expect(manifest).toHaveProperty('scripts.test');
});
