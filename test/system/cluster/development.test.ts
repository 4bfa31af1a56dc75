/** A developer's first steps, with nothing that only Linux has: the workflow also runs this file on macOS and Windows. */
import { fork, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { interruptMessage } from '../../../base/pinned-messages.ts';
import { openKv } from '../../../client/index.ts';
import { kvorumProgram } from '../../../tools/launcher/index.ts';
import { freeBasePort } from '../../support/free-ports.ts';
import { waitFor } from '../../support/wait-for.ts';

function newFolder(): string {
  const path = mkdtempSync(join(tmpdir(), 'Zoë M-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

test('up runs a cluster for the commands of the system’s shell, and stops it gracefully', async () => {
  const cwd = newFolder();
  const port = await freeBasePort();
  const up = fork(kvorumProgram, ['up', `--base-port=${port}`, '--no-console'], {
    cwd,
    execArgv: [],
    silent: true,
  });
  const exited = once(up, 'exit');
  const stop = async (): Promise<unknown> => {
    up.send(interruptMessage, () => undefined);
    return await exited;
  };
  onTestFinished(async () => void (await stop()));
  let screen = '';
  up.stdout?.setEncoding('utf8').on('data', (text: string) => (screen += text));
  await waitFor('the first screen', () => screen.includes('Ctrl-C'));

  const kvorum = (words: string): string => {
    const line = `"${process.execPath}" --env-file=kvorum-data/kvorum.env "${kvorumProgram}" ${words}`;
    const { status, stdout, stderr } = spawnSync(line, { cwd, shell: true, encoding: 'utf8' });
    expect(status, `${words}\n${stderr}`).toBe(0);
    return stdout;
  };
  kvorum(`kv set users/ada "{'name':'Ada'}"`);
  kvorum('backup start kvorum-data/backups');
  kvorum('export out.sqlite');
  kvorum('kv delete users/ada');
  kvorum('import out.sqlite');
  expect(kvorum('kv get users/ada')).toContain('{"name":"Ada"}');
  expect(readdirSync(cwd).toSorted()).toEqual(['kvorum-data', 'out.sqlite']);

  expect(await stop()).toEqual([0, null]);
  expect(readFileSync(join(cwd, 'kvorum-data/n1/log'), 'utf8')).toContain('"stopped"');
});

test('an embedded database keeps its data, and its folder can be removed', async () => {
  const path = newFolder();
  {
    await using kv = await openKv(path);
    await kv.set(['a'], 1);
  }
  {
    await using kv = await openKv(path);
    expect((await kv.get(['a'])).value).toBe(1);
  }
  expect(() => rmSync(path, { recursive: true })).not.toThrow();
});
