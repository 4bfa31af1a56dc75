/** For the tests that must install and build a copy of the checkout, because that is what they test. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../client-process.ts';

/** Only tests use these runtimes, which are over half of node_modules. */
const runtimes = 'test/runtimes/package.json';

/** Copies the files that Git does not ignore. */
export function copyCheckout(folder: string): void {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  for (const path of execFileSync('git', args, { cwd: root, encoding: 'utf8' }).split('\0'))
    if (path !== '' && existsSync(join(root, path))) cpSync(join(root, path), join(folder, path));
  lightenBuild(folder);
}

/** Spares the copy in `folder` two steps that `npm ci` has passed in the checkout, and that change no built file. */
export function lightenBuild(folder: string): void {
  editSection(join(folder, runtimes), 'optionalDependencies', () => ({}));
  editSection(join(folder, 'tsconfig.build.json'), 'compilerOptions', (options) => ({
    ...options,
    noCheck: true,
  }));
}

function editSection(path: string, name: string, edit: (section: object) => object): void {
  const text = readFileSync(path, 'utf8').replaceAll(/^ *\/\/.*$/gm, '');
  const file = JSON.parse(text) as Record<string, object>;
  writeFileSync(path, JSON.stringify({ ...file, [name]: edit(file[name] ?? {}) }));
}
