import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isDue, suites } from './rotation.ts';

const names = Object.keys(suites);
const exists = (path) => path.includes('*') || existsSync(join(import.meta.dirname, '../..', path));

test('a suite runs in its turn, when an input has changed, and when that is unknown', () => {
  const root = mkdtempSync(join(tmpdir(), 'kvorum-rotation-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
  mkdirSync(join(root, 'deploy'));
  writeFileSync(join(root, 'deploy/Dockerfile'), 'old');
  git('init', '--quiet');
  git('add', '.');
  const tree = git('write-tree');
  const due = (base, share) => names.filter((name) => isDue(name, { root, base, share }));

  expect(names.flatMap((_, share) => due(tree, share))).toEqual(names);
  writeFileSync(join(root, 'deploy/Dockerfile'), 'newer');
  expect(due(tree, 0)).toEqual(['install', 'deployment']);
  expect(due(undefined, 0)).toEqual(names);
  expect(due('f'.repeat(40), 0)).toEqual(names);
});

test('the paths of the suites exist', () => {
  const paths = Object.values(suites).flatMap(({ tests, inputs }) => tests.concat(inputs));
  expect(paths.filter((path) => !exists(path))).toEqual([]);
});
