/** The readers that look at the file system. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { hasGarbledArgument } from '../../../cmd/input/arguments.ts';
import { expandHome } from '../../../cmd/input/path.ts';

const folder = mkdtempSync(join(tmpdir(), 'kvorum-input-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('U+FFFD in an argument is refused only if it stands for another byte', () => {
  const path = join(folder, 'cmdline');
  writeFileSync(path, Buffer.from('café', 'latin1'));
  expect(hasGarbledArgument(['caf\uFFFD'], path)).toBe(true);
  writeFileSync(path, 'caf\uFFFD');
  expect(hasGarbledArgument(['caf\uFFFD'], path)).toBe(false);
});

test('~ is the home directory, unless the path exists as written', () => {
  const before = process.cwd();
  process.chdir(folder);
  onTestFinished(() => process.chdir(before));
  mkdirSync('~/old', { recursive: true });
  expect(['~/new', '~/old', '~other/a', 'a/~'].map(expandHome)).toEqual([
    join(homedir(), 'new'),
    '~/old',
    '~other/a',
    'a/~',
  ]);
});
