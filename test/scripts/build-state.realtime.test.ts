/** Runs `npm start` and `prepare` with their real scripts, in a small project whose compiler and cluster are stand-ins. */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const project = mkdtempSync(join(tmpdir(), 'kvorum-build-state-'));
const at = (path: string): string => join(project, path);

function write(path: string, text = ''): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
}

/** Runs a script of package.json as npm does, without the time that npm takes to start. */
function run(name: string) {
  const { scripts } = JSON.parse(readFileSync(at('package.json'), 'utf8'));
  const { stdout, stderr } = spawnSync(scripts[name], {
    cwd: project,
    shell: true,
    encoding: 'utf8',
  });
  return {
    builds: stderr.split('Building Kvorum').length - 1,
    started: stdout.includes('started'),
  };
}

const unbuilt = { builds: 0, started: true };
const rebuilt = { builds: 1, started: true };

beforeAll(() => {
  const { start, prepare, build } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  ).scripts;
  const steps = build.split(' && ');
  const scripts = { start, prepare, build: [steps[0], 'sh compile', steps.at(-1)].join(' && ') };
  write('package.json', JSON.stringify({ scripts }));
  for (const path of ['tsconfig.json', 'scripts/build-state.mjs', 'scripts/prepare.mjs'])
    cpSync(join(root, path), at(path));
  write('scripts/start.mjs', "console.log('started')");
  write(
    'compile',
    'mkdir -p dist/bundle protos/gen; echo $$ | tee protos/gen/a.ts > dist/bundle/kvorum.js; . ./fault',
  );
  for (const path of ['fault', 'cmd/main.ts', 'cmd/old.ts', 'node_modules/typescript/a'])
    write(path);
});
afterAll(() => rmSync(project, { recursive: true }));

test('an install builds and says so, and no start after it builds', () => {
  expect(run('prepare').builds).toBe(1);
  expect([run('start'), run('start')]).toEqual([unbuilt, unbuilt]);
});

test('data, documents, tests and a new time on a file cause no build', () => {
  for (const path of [
    'kvorum-data/token',
    'first.mjs',
    'docs/a.md',
    'test/a.ts',
    'dist/test/a.js',
    'cmd/.main.ts.swp',
  ])
    write(path);
  utimesSync(at('cmd/main.ts'), 2e9, 2e9);
  expect(run('start')).toEqual(unbuilt);
});

test.each([
  [
    'an edit with an old time, as from another commit',
    () => {
      write('cmd/main.ts', 'edited');
      utimesSync(at('cmd/main.ts'), 1, 1);
    },
  ],
  ['an added file', () => write('tools/console/ui/new.css')],
  ['a renamed file', () => renameSync(at('cmd/old.ts'), at('cmd/new.ts'))],
  ['a deleted file', () => rmSync(at('cmd/new.ts'))],
  ['another script of the build', () => write('scripts/bundle.mjs')],
  ['other installed packages', () => write('node_modules/.package-lock.json', '{}')],
  ['a deleted output', () => rmSync(at('dist/bundle'), { recursive: true })],
  ['an output of another build', () => write('dist/bundle/kvorum.js', 'other')],
])('%s causes one build', (_, change) => {
  change();
  expect([run('start'), run('start')]).toEqual([rebuilt, unbuilt]);
});

test.each([
  ['failed', 'exit 1'],
  ['was killed', 'kill -9 $$'],
])('after a build that %s, nothing starts until a build succeeds', (_, fault) => {
  write('fault', fault);
  run('build');
  expect(run('start')).toEqual({ builds: 1, started: false });
  write('fault');
  expect([run('start'), run('start')]).toEqual([rebuilt, unbuilt]);
});

test('a file that is saved during a build causes another', () => {
  write('fault', 'echo saved > cmd/main.ts');
  run('build');
  expect([run('start'), run('start')]).toEqual([rebuilt, unbuilt]);
});
