/** The releases, built from git history with their own packages, for tests of upgrades and for the recording of fixtures. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import type * as Client from '../../../client/index.ts';
import type * as Rpc from '../../../client/core/index.ts';
import { buildRoot } from '../../../tools/launcher/index.ts';

export const releaseCommits = {
  '0.1.0': '5da8aa4d3054f60a33368d96c61687311c1b774b',
  '0.2.0': '2da3e29e525ad0b8103a3ec3fa243e99cbc490e3',
  '0.3.0': 'cff0040e891fca9a9bac6106107d5f52157f92c6',
  '0.4.0': '7a9aa394fbb3e4c01df2f0c77eb3f6a900aea02b',
  '0.5.0': 'b492134aac263b7ec895de445a9502e85451028d',
  '0.6.0': 'c81b98ef29dd2cb14bd59fecc8563449aa33f903',
};
const root = join(buildRoot, '..');
const cache = join(homedir(), '.cache', 'kvorum-tests');

/** The types are today's, which stay compatible with the release. */
export type ReleasedBuild = {
  readonly version: keyof typeof releaseCommits;
  readonly program: string;
  readonly client: typeof Client;
  readonly rpc: typeof Rpc;
};

/** The first call builds it; the result is kept in `~/.cache/kvorum-tests`, where it survives `npm ci`. */
export async function loadReleasedBuild(
  version: keyof typeof releaseCommits,
): Promise<ReleasedBuild> {
  const commit = releaseCommits[version];
  // Vitest does not transform what is under `node_modules`.
  const folder = join(cache, 'node_modules', commit);
  if (!existsSync(folder)) build(commit, folder);
  return {
    version,
    program: join(folder, 'dist/cmd/kvorum.js'),
    client: (await import(join(folder, 'dist/client/index.js'))) as typeof Client,
    rpc: (await import(join(folder, 'dist/rpc/client/index.js'))) as typeof Rpc,
  };
}

/** The clients of the supported releases, by version. */
export async function loadReleasedClients(): Promise<ReadonlyMap<string, typeof Client>> {
  return new Map([['0.6.0', (await loadReleasedBuild('0.6.0')).client]]);
}

function build(commit: string, folder: string): void {
  if (spawnSync('git', ['cat-file', '-e', commit], { cwd: root }).status !== 0) {
    throw new Error(
      `this test builds commit ${commit}, which git cannot find; run it in a full clone, or run git fetch --unshallow`,
    );
  }
  mkdirSync(cache, { recursive: true });
  const staging = mkdtempSync(join(cache, 'release-'));
  try {
    buildCommit(commit, staging);
    // An interrupted build must not look like a finished one.
    mkdirSync(dirname(folder), { recursive: true });
    renameSync(staging, folder);
  } catch (error) {
    // Another test file may have built it at the same time.
    if (!existsSync(folder)) throw error;
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

function buildCommit(commit: string, folder: string): void {
  const archive = join(folder, 'source.tar');
  mkdirSync(folder, { recursive: true });
  run(root, 'git', ['archive', '--output', archive, commit]);
  run(folder, 'tar', ['-xf', archive]);
  run(folder, 'npm', [
    'ci',
    '--loglevel=error',
    '--include=dev',
    '--prefer-offline',
    '--ignore-scripts',
    '--no-audit',
  ]);
  // The steps of its build that the tests need, as far as the release has them. Its types were checked when it was released.
  const runScripts = (...names: string[]): void => {
    for (const path of names.map((name) => join(folder, `scripts/${name}.mjs`)))
      if (existsSync(path)) run(folder, process.execPath, [path]);
  };
  // From 0.3.0 on, generated code is not committed, and the command is a bundle.
  const isBundled = !existsSync(join(folder, 'scripts/copy-protos.mjs'));
  if (isBundled) runScripts('gen-protos', 'gen-consumer-thread');
  const flags = ['-p', 'tsconfig.build.json', '--noCheck', '--declaration', String(isBundled)];
  run(folder, 'npx', ['--no', '--', 'tsc', ...flags]);
  if (isBundled) runScripts('bundle', 'build-web', 'build-commonjs', 'build-package');
  else runScripts('copy-protos');
}

function run(cwd: string, command: string, args: readonly string[]): string {
  return execFileSync(command, args, { cwd, encoding: 'utf8' }).trim();
}
