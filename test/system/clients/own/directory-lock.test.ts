/** Tests the data directory lock between real processes and Workers, in Node.js and Deno. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { denoPath, root } from '../client-process.ts';
import { generationIn } from '../../../support/storage/level-directory.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kvorum-lock-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/**
 * Opens `data`, tries again from a Worker and through a symlink, optionally copies it, writes, and prints the results.
 */
const holder = `
import { cpSync } from 'node:fs';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
const { openKv } = await import(${JSON.stringify(join(root, 'dist', 'client', 'index.js'))});
const attempt = (path) => openKv(path).then(() => 'opened', (error) => error.code ?? String(error));
if (isMainThread) {
  const kv = await openKv('./data');
  const worker = new Worker(new URL(import.meta.url));
  const results = [await new Promise((resolve) => worker.once('message', resolve)), await attempt('./link')];
  if (process.argv.includes('copy')) cpSync('./data', './backup', { recursive: true, filter: (path) => !path.endsWith('.tmp') });
  await kv.set(['last'], 1);
  console.log(results.join(' '));
  setInterval(() => undefined, 1000);
} else parentPort.postMessage(await attempt('./link'));
`;

/** Opens the directory as the released build does, which takes only the state LevelDB's lock. */
async function openAsOlderBuild(): Promise<string> {
  const program = `new (require('classic-level').ClassicLevel)(process.argv[1]).open().then(() => console.log('opened'), (error) => console.log(error.cause.code))`;
  const state = generationIn(join(folder, 'data'));
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', program, state], {
    cwd: root,
  });
  return stdout.trim();
}

const deno = [denoPath, 'run', '--no-remote', '--no-prompt'];
const filesOnly = ['--allow-read', '--allow-write', '--allow-env', '--allow-ffi'];
test.each([
  { name: 'Node.js', command: [process.execPath], copies: false },
  { name: 'Deno without --allow-net', command: [...deno, ...filesOnly], copies: false },
  { name: 'Node.js that copies the directory', command: [process.execPath], copies: true },
  {
    name: 'Deno that copies the directory',
    command: [...deno, ...filesOnly, '--allow-net'],
    copies: true,
  },
])(
  '$name shares with a symlinked path, and locks out Workers and other processes until it is killed',
  async ({ command, copies }) => {
    writeFileSync(join(folder, 'holder.mjs'), holder);
    // Makes Deno resolve packages as Node.js does.
    writeFileSync(join(folder, 'package.json'), '{}');
    symlinkSync('data', join(folder, 'link'));
    const [program, ...args] = [...command, 'holder.mjs', copies ? 'copy' : 'hold'];
    const child = spawn(program, args, { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
    const exited = once(child, 'exit');
    onTestFinished(() => void child.kill('SIGKILL'));
    const first: unknown = await Promise.race([
      once(createInterface({ input: child.stdout }), 'line'),
      exited,
    ]);
    expect(first).toEqual(['LOCKED opened']);
    await expect(openKv(join(folder, 'data'))).rejects.toMatchObject({ code: 'LOCKED' });
    // Copying releases LevelDB's own lock, the only one that an older build checks.
    expect(copies ? 'LEVEL_LOCKED' : await openAsOlderBuild()).toBe('LEVEL_LOCKED');
    child.kill('SIGKILL');
    await exited;
    await using kv = await openKv(join(folder, 'link'));
    expect((await kv.get(['last'])).value).toBe(1);
  },
  180_000,
);
