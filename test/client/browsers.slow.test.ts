/** The code of pages uses nothing newer than Chrome 123, Firefox 120 and Safari 17.5. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const projects = ['tsconfig.browser.json', 'tools/console/ui/tsconfig.json'];

function compile(...args: readonly string[]): readonly string[] {
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [tsc, ...args], { cwd: root, encoding: 'utf8' });
  return stdout.split('\n').filter(Boolean);
}

function sourcesOf(project: string): readonly string[] {
  return compile('-p', project, '--listFilesOnly').filter((path) => !path.includes('node_modules'));
}

/** The compiler accepts these: the web's functions have no versions, and the others come with declarations that we need. */
const tooNew = [
  /\b(?:AbortSignal\.any|URL\.parse|ReadableStream\.from|Math\.f16round)\(/,
  /\b(?:(?:response|request|blob)\.bytes|buffer\.transfer\w*)\(/,
  /\bnew (?:(?:Async)?DisposableStack|SuppressedError|URLPattern|Float16Array)\b/,
  /^ *(?:await )?using \w+ =/m,
];
const hasTooNew = (path: string): boolean =>
  tooNew.some((it) => it.test(readFileSync(path, 'utf8')));

test.each(projects)('%s has none of the newer functions that the compiler accepts', (project) => {
  const found = sourcesOf(project).filter(hasTooNew);
  // That file has a fallback. Finding it shows that the search works.
  expect(found.filter((path) => !path.endsWith('base/any-signal.ts'))).toEqual([]);
  expect(hasTooNew(join(root, 'base/any-signal.ts'))).toBe(true);
});

test.each(projects)('the compiler refuses newer built-ins beside the files of %s', (project) => {
  const faults = [
    'Promise.withResolvers();',
    'new Map().getOrInsertComputed(1, () => 1);',
    'new Uint8Array().toHex();',
    'new Set().union(new Set());',
    '[1].values().toArray();',
    'Temporal.Now.instant();',
  ];
  mkdirSync(join(root, '.tmp'), { recursive: true });
  using folder = mkdtempDisposableSync(join(root, '.tmp/browsers-'));
  writeFileSync(join(folder.path, 'faults.ts'), faults.join('\n'));
  const config = { extends: join(root, project), files: ['faults.ts'] };
  writeFileSync(join(folder.path, 'tsconfig.json'), JSON.stringify(config));
  const errors = compile('-p', folder.path).filter((line) => line.includes('error TS'));
  expect(errors).toEqual(faults.map((_, at) => expect.stringContaining(`faults.ts(${at + 1},`)));
});
