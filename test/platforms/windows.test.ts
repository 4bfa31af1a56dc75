/** Development on Windows, as far as Wine shows it. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { denoPath } from '../clients/client-process.ts';
import { endpointsAt, followTutorial, prepareDirectory } from '../support/cluster/tutorial.ts';
import type { Reader } from '../support/cluster/tutorial.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { waitFor } from '../support/wait-for.ts';
import { WindowsFolder } from './wine.ts';
import type { WindowsProcess } from './wine.ts';

async function sees(running: WindowsProcess, text: string): Promise<void> {
  await expect.poll(() => running.output, { timeout: 120_000 }).toContain(text);
}

async function startOneNode(folder: WindowsFolder): Promise<WindowsProcess & { port: number }> {
  const port = await freeBasePort(1);
  const up = folder.start('up', '--nodes=1', `--base-port=${port}`, '--no-console');
  await sees(up, '[q]uit');
  folder.environment['KVORUM_ENDPOINT'] = `127.0.0.1:${port + 1}`;
  return Object.assign(up, { port });
}

const succeeds = { status: 0, output: expect.any(String) as unknown };

/** Windows gets no `export` lines, and output that is no terminal has another line for the console. */
function adapt(text: string): string {
  return text.replaceAll('\\', '/').replaceAll(/^ +(?:export|console) .*\n/gm, '');
}

test('in cmd.exe, each step of the tutorial prints what the page shows', async () => {
  const folder = new WindowsFolder();
  const basePort = await freeBasePort();
  prepareDirectory(folder.path, basePort);
  const up = folder.start('up', `--base-port=${basePort}`);
  folder.environment['KVORUM_ENDPOINT'] = endpointsAt(basePort);
  const run: Reader['run'] = (command) => {
    if (!command.startsWith('npx deno')) return folder.run(command);
    // Deno runs on Linux, with the file that `up` has written on Windows.
    const { status, stdout } = spawnSync(
      'sh',
      ['-c', command.replace('npx deno', '"$0"'), denoPath],
      {
        cwd: folder.path,
        encoding: 'utf8',
        env: { DENO_DIR: join(folder.path, 'deno'), DENO_NO_UPDATE_CHECK: '1' },
      },
    );
    return { status, output: stdout };
  };
  await followTutorial({ basePort, up, run, adapt });
  expect(await up.exitCode).toBe(0);
});

test('the suggestions of up work as printed, and its keys pause, heal and stop a node', async () => {
  const folder = new WindowsFolder();
  const up = await startOneNode(folder);
  delete folder.environment['KVORUM_ENDPOINT'];
  const results = up.output.match(/(?<=^ {4}).*/gm)?.map((line) => folder.run(line));
  expect(results).toEqual([succeeds, succeeds, succeeds]);
  expect(results?.[1]?.output).toContain('{"name":"Ada"}');

  const responds = async (): Promise<boolean> =>
    await fetch(`http://127.0.0.1:${up.port}/readyz`, { signal: AbortSignal.timeout(2000) }).then(
      ({ ok }) => ok,
      () => false,
    );
  up.press('p');
  await sees(up, 'paused n1');
  await expect.poll(responds).toBe(false);
  up.press('h');
  await expect.poll(responds).toBe(true);
  up.press('p');
  await expect.poll(responds).toBe(false);
  up.press('q');
  expect(await up.exitCode).toBe(0);
  expect(up.output).not.toContain('did not stop in time');
  expect(readFileSync(join(folder.path, 'kvorum-data/n1/log'), 'utf8')).toContain('"stopped"');
});

test('an export to SQLite and its import leave no temporary files', async () => {
  const folder = new WindowsFolder();
  await startOneNode(folder);
  const inFolder = 'set TEMP=%CD%&& set TMP=%CD%&&';
  for (const command of [
    'kv set a 1',
    'export out.sqlite',
    'export out.sqlite.gz',
    'db create copy',
    'import out.sqlite.gz --db copy',
  ])
    expect(folder.run(`${inFolder} npx kvorum ${command}`)).toEqual(succeeds);
  expect(folder.run('npx kvorum kv get a --db copy --output raw').output.trim()).toBe('1');
  expect(readdirSync(folder.path)).toEqual(['kvorum-data', 'out.sqlite', 'out.sqlite.gz']);
});

test('an embedded database can be removed after await kv.close()', () => {
  const folder = new WindowsFolder();
  prepareDirectory(folder.path, 0);
  const program = `import { rmSync } from 'node:fs';
    import { openKv } from 'kvorum';
    const kv = await openKv('.\\\\data');
    for (let n = 0; n < 200; n++) await kv.set([n], new Uint8Array(60_000));
    await kv.close();
    rmSync('data', { recursive: true });`;
  writeFileSync(join(folder.path, 'main.mjs'), program);
  expect(folder.run('node main.mjs')).toEqual({ status: 0, output: '' });
  expect(existsSync(join(folder.path, 'data'))).toBe(false);
});

test('queue listen runs a command of cmd.exe for each message', async () => {
  const folder = new WindowsFolder();
  await startOneNode(folder);
  expect(folder.run(`npx kvorum queue send "{'to':'ada'}"`)).toEqual(succeeds);
  writeFileSync(
    join(folder.path, 'copy.cjs'),
    `fs = require('fs'); fs.writeFileSync('got', fs.readFileSync(0))`,
  );
  folder.start('queue', 'listen', '--exec', 'node copy.cjs');
  const got = await waitFor(
    'the message',
    () => readFileSync(join(folder.path, 'got'), 'utf8') || undefined,
  );
  expect(JSON.parse(got)).toEqual({ to: 'ada' });
});

test('sim runs, and chaos says that it cannot', () => {
  const folder = new WindowsFolder();
  expect(folder.run('npx kvorum sim --seed 7')).toEqual(succeeds);
  expect(folder.run('npx kvorum chaos')).toEqual({
    status: 2,
    output: expect.stringContaining('which Windows lacks') as unknown,
  });
});
