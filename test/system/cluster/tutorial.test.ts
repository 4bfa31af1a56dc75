/** Follows the tutorial in the shells of Linux. test/platforms does so in cmd.exe. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { denoPath } from '../clients/client-process.ts';
import { program } from '../../support/cluster/cluster-process.ts';
import { TerminalProcess } from '../../support/cluster/terminal-process.ts';
import {
  endpointsAt,
  follow,
  followTutorial,
  mask,
  page,
  prepareDirectory,
} from '../../support/cluster/tutorial.ts';
import type { Reader } from '../../support/cluster/tutorial.ts';
import { freeBasePort } from '../../support/free-ports.ts';

test.each(['bash', 'fish'])('in %s, each step prints what the page shows', async (shell) => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-tutorial-'));
  const basePort = await freeBasePort();
  prepareDirectory(directory, basePort);
  const bin = join(directory, 'bin');
  mkdirSync(bin);
  const scripts = { npx: '', kvorum: `node '${program}'`, deno: `'${denoPath}'` };
  for (const [name, start] of Object.entries(scripts))
    writeFileSync(join(bin, name), `#!/bin/sh\nexec ${start} "$@"\n`, { mode: 0o755 });
  const up = new TerminalProcess(['up', '--base-port', String(basePort)], {}, directory);
  onTestFinished(async () => {
    if (!up.output.includes('stopping')) up.press('q');
    await up.exitCode;
    rmSync(directory, { recursive: true, force: true });
  });
  const env = {
    PATH: `${bin}:${dirname(process.execPath)}:/usr/bin:/bin`,
    HOME: directory,
    KVORUM_ENDPOINT: endpointsAt(basePort),
    DENO_NO_UPDATE_CHECK: '1',
  };
  const run: Reader['run'] = (command) => {
    const options = { cwd: directory, encoding: 'utf8', timeout: 60_000, env } as const;
    const { status, stdout } = spawnSync(shell, ['-c', `${command} 2>&1`], options);
    return { status, output: stdout };
  };
  await followTutorial({ basePort, up, run });
  expect(await up.exitCode).toBe(0);
});

test.each([
  [0, '9\n'],
  [1, '8\n'],
])('the exit code %i with the output %j is detected', async (status, output) => {
  const up = { output: '', press: (): void => undefined };
  const reader = { basePort: 0, up, run: () => ({ status, output }) };
  await expect(follow(reader, { command: 'count', shown: '8\n' })).rejects.toThrow('count');
});

test.each([
  ['"credits":4', '"credits":7'],
  ['tolerates 0', 'tolerates 1'],
  ['unreachable', 'ok'],
  ['4 entries', '3 entries'],
])('the mask does not hide a change of %s to %s', (shown, wrong) => {
  expect(mask(page.replaceAll(shown, wrong))).not.toBe(mask(page));
});
