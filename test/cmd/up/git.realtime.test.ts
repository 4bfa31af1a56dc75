import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findGitWarning } from '../../../cmd/common/git-ignore.ts';
import { ClusterDirectory } from '../../../cmd/up/cluster-directory.ts';

let project = '';
const git = (...args: string[]) => execFileSync('git', args, { cwd: project, encoding: 'utf8' });
const untracked = () => git('ls-files', '--others', '--exclude-standard');

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'kvorum-git-'));
  git('init', '--quiet');
});
afterEach(() => rmSync(project, { recursive: true }));

function start(path: string, groups = 1) {
  const directory = new ClusterDirectory(join(project, path));
  const shape = { nodes: 1, basePort: 5000, groups };
  const plans = directory.planNodes(shape, []);
  directory.claim(shape, plans);
  directory.loadOrCreateToken(undefined, () => 'secret');
  directory.storeConsoleUrl('secret');
  for (const { logPath } of plans) writeFileSync(logPath, '');
}

test('git sees nothing of a data directory: new, of an earlier release, or grown', () => {
  start('data');
  expect(untracked()).toBe('');
  rmSync(join(project, 'data/.gitignore'));
  expect(untracked()).toContain('data/token');
  start('data');
  start('data', 2);
  expect(untracked()).toBe('');
});

test.each([undefined, 'dist', 'dist\r\n'])(
  'a project whose .gitignore is %j keeps its files and rules',
  (rules) => {
    const path = join(project, '.gitignore');
    if (rules !== undefined) writeFileSync(path, rules);
    start('.');
    const text = readFileSync(path, 'utf8');
    for (const name of ['token.ts', 'dist']) writeFileSync(join(project, name), '');
    start('.');
    expect(readFileSync(path, 'utf8')).toBe(text);
    expect(untracked()).toBe(`.gitignore\n${rules === undefined ? 'dist\n' : ''}token.ts\n`);
  },
);

test('a token that is tracked already gets a warning', () => {
  start('data');
  const path = join(project, 'data/token');
  expect(findGitWarning(path)).toBeUndefined();
  git('add', '--force', path);
  expect(findGitWarning(path)).toContain('git rm --cached');
});
