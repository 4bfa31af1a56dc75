import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const newTask = ['base/scheduler.ts', 'taskUnits = {', "defrag: 'bytes',"];
const imports =
  "import type { Task } from './base/scheduler.ts'; import type { LeaderJobName, Runs } from './node/kinds.ts';";
const rowOf = (columns) => ['node/kinds.ts', 'const tasks = {', `defrag: { ${columns} },`];

/** Compiles `program` with a copy of the table. Each insertion is a file, a place in that file, and a text. */
function compile(program, ...insertions) {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-kinds-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const path of ['base', 'node/kinds.ts', 'package.json'])
    cpSync(join(root, path), join(folder, path), { recursive: true });
  for (const [file, place, text] of insertions) {
    const source = readFileSync(join(folder, file), 'utf8');
    expect(source).toContain(place);
    writeFileSync(join(folder, file), source.replace(place, place + text));
  }
  writeFileSync(
    join(folder, 'job.ts'),
    `${imports}
    export function start(runs: Runs, task: (name: Task['name']) => void, lead: (name: LeaderJobName) => void) {
      ${program};
    }`,
  );
  const compilerOptions = {
    noEmit: true,
    noUnusedParameters: false,
    rootDir: '.',
    typeRoots: [join(root, 'node_modules/@types')],
  };
  const config = { extends: join(root, 'tsconfig.json'), compilerOptions, include: ['job.ts'] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
  const tsc = join(root, 'node_modules/.bin/tsc');
  const { status, stdout } = spawnSync(tsc, [], { cwd: folder, encoding: 'utf8' });
  return { status, stdout };
}

test('a job without a row cannot be started as a task, on the leader or as a loop', () => {
  const { stdout } = compile("task('defrag'); lead('defrag'); runs('defrag')");
  expect(stdout.match(/^job\.ts.*'"defrag"' is not assignable/gm)).toHaveLength(3);
});

test('a new task does not compile without a row', () => {
  const { stdout } = compile("task('defrag')", newTask);
  expect(stdout).toMatch(/^node\/kinds\.ts/);
  expect(stdout).toContain("Property 'defrag' is missing");
});

test('a row does not compile without a column', () => {
  const row = rowOf('member: true, replica: true, embedded: true');
  expect(compile("task('defrag')", newTask, row).stdout).toContain(
    "Property 'salvaged' is missing",
  );
});

test('a new task compiles with a whole row', () => {
  const row = rowOf('member: true, replica: true, embedded: true, salvaged: false');
  expect(compile("task('defrag')", newTask, row)).toEqual({ status: 0, stdout: '' });
});
