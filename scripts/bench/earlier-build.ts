/** Builds an earlier commit of this repository with its own dependencies. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Builds the last commit that changed `path` in `folder`. Throws in a shallow clone, where HEAD appears to have changed
 * every file and would be compared with itself.
 */
export function buildLastChangeOf(
  path: string,
  folder: string,
): { readonly commit: string; readonly program: string } {
  const root = run(dirname(path), 'git', ['rev-parse', '--show-toplevel']);
  if (run(root, 'git', ['rev-parse', '--is-shallow-repository']) === 'true') {
    throw new Error('cannot build an earlier commit in a shallow clone; run git fetch --unshallow');
  }
  const commit = run(root, 'git', ['log', '-1', '--format=%h', '--', path]);
  buildCommit(root, commit, folder);
  return { commit, program: join(folder, 'bin', 'kvorum.js') };
}

/** Builds `commit` of the repository at `root` in `folder`, with the packages of its lock file. */
export function buildCommit(root: string, commit: string, folder: string): void {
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
  ]);
  run(folder, 'npm', ['run', '--silent', 'build']);
}

function run(cwd: string, command: string, args: readonly string[]): string {
  return execFileSync(command, args, { cwd, encoding: 'utf8' }).trim();
}
