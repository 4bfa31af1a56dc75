/** Keeps the secrets that commands write out of the user's git repository. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, lstatSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { typedWord } from '../../base/typed-word.ts';

const gitTimeoutMs = 5000;
const heading = '# Secrets and data of Kvorum';

/** Appends the missing `names` to the directory's .gitignore. It uses no wildcard, which could hide the user's files. */
export function ignoreInGit(directory: string, names: readonly string[]): void {
  const path = join(directory, '.gitignore');
  try {
    // Git does not follow a link here.
    if (lstatSync(path, { throwIfNoEntry: false })?.isFile() === false) return;
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    const lines = new Set(text.split(/\r?\n/));
    const patterns = names.map(
      (name) => `/${name.replaceAll(/[\\*?[ ]/g, String.raw`\$&`).replaceAll(/[\r\n]/g, '?')}`,
    );
    if (patterns.every((pattern) => lines.has(pattern))) return;
    const added = [heading, ...patterns].filter((line) => !lines.has(line));
    if (text !== '' && !text.endsWith('\n')) added.unshift('');
    appendFileSync(path, [...added, ''].join(text.includes('\r\n') ? '\r\n' : '\n'));
  } catch {
    // The command works without it, and `findGitWarning` reports a secret that remains exposed.
  }
}

/** Returns a warning if git tracks the existing file `path`, or `git add` would take it. */
export function findGitWarning(path: string): string | undefined {
  const cwd = realpathSync(dirname(path));
  if (!isInRepository(cwd)) return undefined;
  // A repository's monitor is a program, which this check need not start.
  const args = ['-c', 'core.fsmonitor=false', 'check-ignore', '--quiet', `./${basename(path)}`];
  const { status } = spawnSync('git', args, { cwd, stdio: 'ignore', timeout: gitTimeoutMs });
  if (status !== 1) return undefined;
  return (
    `warning: ${path} is secret, but git does not ignore it; check .gitignore. If it is tracked, ` +
    `run git rm --cached ${typedWord(path)}, and replace the secret\n`
  );
}

function isInRepository(directory: string): boolean {
  const parent = dirname(directory);
  return existsSync(join(directory, '.git')) || (parent !== directory && isInRepository(parent));
}
