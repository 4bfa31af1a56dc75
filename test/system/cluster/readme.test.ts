/** Follows the README's first screen. `npm start` is `kvorum up` after a build, which install.test.ts checks. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../clients/client-process.ts';
import { TerminalProcess } from '../../support/cluster/terminal-process.ts';
import { freeBasePort } from '../../support/free-ports.ts';
import { findBlocks } from '../../support/manual.ts';

const readme = readFileSync(join(root, 'README.md'), 'utf8');
const quoted = (before: string): string[] =>
  readme.match(new RegExp(`(?<=${before} \`)[^\`]+`, 'gi')) ?? [];

test("the README's program counts on after the leader is killed", async () => {
  const [source = ''] = findBlocks(readme, 'js');
  const [file = ''] = quoted('save this as');
  const [node, ...args] = quoted('in a second terminal,')[0]?.split(' ') ?? [];
  const [kill = '', quit = ''] = quoted('press');
  expect(node).toBe('node');

  const cwd = mkdtempSync(join(tmpdir(), 'kvorum-readme-'));
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(root, join(cwd, 'node_modules/kvorum'));
  writeFileSync(join(cwd, file), source);
  const up = new TerminalProcess(['up', '--base-port', String(await freeBasePort())], {}, cwd);
  onTestFinished(async () => {
    if (!up.output.includes('stopping')) up.press('q');
    await up.exitCode;
    rmSync(cwd, { recursive: true, force: true });
  });
  const run = () =>
    spawnSync(process.execPath, args, { cwd, encoding: 'utf8', env: {}, timeout: 30_000 });

  await up.sees('[k]ill leader');
  const before = run();
  up.press(kill);
  await up.sees(/killed n\d, the leader/);
  expect([before, run()]).toMatchObject(
    quoted('prints').map((count) => ({ status: 0, stdout: `${count}\n`, stderr: '' })),
  );
  up.press(quit);
  expect(await up.exitCode).toBe(0);
});
