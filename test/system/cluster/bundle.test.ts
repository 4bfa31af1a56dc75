/** What bundling could change without failing the build. The other process tests run the bundle too. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readVersion } from '../../../cmd/version.ts';
import { buildRoot } from '../../../tools/launcher/index.ts';
import { TestProcess } from '../../support/cluster/cluster-process.ts';

const read = (name: string) => readFileSync(join(buildRoot, 'bundle', name), 'utf8');
const chunks = readdirSync(join(buildRoot, 'bundle')).filter((name) => name.endsWith('.mjs'));

/** esbuild puts the path of each module in a comment above its code. */
const modulesIn = (chunk: string) => [...new Set(read(chunk).match(/(?<=^\/\/ )\S+\.c?js$/gm))];

function loadedWith(chunk: string, found = new Set<string>()): Set<string> {
  if (found.has(chunk)) return found;
  found.add(chunk);
  for (const next of read(chunk).match(/(?<=(?:from|^import) "\.\/)[^"]+/gm) ?? [])
    loadedWith(next, found);
  return found;
}

test('each module is in one chunk, so a process has one copy of each class', () => {
  const modules = chunks.flatMap(modulesIn);
  expect(modules).toContain('base/errors.js');
  expect(modules.filter((path, at) => modules.indexOf(path) !== at)).toEqual([]);
});

test('a client command loads neither the server nor the simulator', () => {
  const modules = [...loadedWith('main.mjs')].flatMap(modulesIn);
  expect(modules).toContain('client/core/client.js');
  const unwanted = /^(?:sim|chaos|node|service|console\/server)\/|classic-level|\/pino\//;
  expect(modules.filter((path) => unwanted.test(path))).toEqual([]);
});

test('error classes keep their names, which the log shows', () => {
  const code = chunks.map(read).join('\n');
  const renamed = code.match(/(?<=^var )\w+Error(?=\d+ = class| = class _)/gm) ?? [];
  expect(renamed.length).toBeGreaterThan(0);
  expect(renamed.filter((name) => !code.includes(`"name", { value: "${name}" }`))).toEqual([]);
});

test('bundled packages come with their licenses', () => {
  expect(read('licenses.txt')).toMatch(/^commander \S+ \(MIT\)\n[^]*Copyright/m);
});

test('a path relative to a module still resolves', async () => {
  const command = new TestProcess(['--version']);
  await command.exited;
  expect(command.output).toBe(`${readVersion()}\n`);
});
