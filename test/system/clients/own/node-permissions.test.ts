/** Programs under `node --permission`. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../../../storage/backup/samples.ts';
import { root } from '../client-process.ts';

/** Returns the error of each call. A call that waited would outlast the test. */
async function failuresOf(flags: readonly string[], calls: readonly string[]) {
  const program = `
    const main = await import('kvorum');
    const denoKv = await import('kvorum/deno-kv');
    const web = await import('kvorum/web');
    const options = { token: 'token', timeoutMs: 600_000 };
    const failures = [];
    for (const call of [${calls.map((call) => `async () => ${call}`).join()}])
      await call().catch(({ code, outcome, retryable, message }) => failures.push({ code, outcome, retryable, message }));
    console.log(JSON.stringify(failures));`;
  const args = [
    '--permission',
    '--allow-fs-read=*',
    ...flags,
    '--input-type=module',
    '-e',
    program,
  ];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: root,
    timeout: 20_000,
  });
  return JSON.parse(stdout);
}

test('without --allow-net, every client fails at once, and names the flag', async () => {
  const calls = ['127.0.0.1', 'localhost'].flatMap((host) => [
    `main.openKv({ ...options, endpoints: ['${host}:23201', '${host}:23202'] })`,
    `main.openKv({ ...options, endpoints: ['https://${host}:23201/db/shop'] })`,
    `denoKv.openKv('http://${host}:23201', { accessToken: 'token' })`,
    `(await web.openKv({ ...options, endpoints: ['http://${host}:23201', 'http://${host}:23202'] })).set(['a'], 1)`,
  ]);
  const failure = {
    code: 'PERMISSION_DENIED',
    outcome: 'not-applied',
    retryable: false,
    message: expect.stringContaining('--allow-net'),
  };
  expect(await failuresOf([], calls)).toEqual(calls.map(() => failure));
});

test('an embedded database refuses to run without fsync, before it creates anything', async () => {
  const path = join(temporaryDirectory(), 'data');
  const calls = [
    `main.openKv({ path: ${JSON.stringify(path)} })`,
    `(await main.openKv(':memory:')).close()`,
  ];
  expect(await failuresOf(['--allow-fs-write=*', '--allow-addons'], calls)).toMatchObject([
    { message: expect.stringContaining('Run without --permission') },
  ]);
  expect(existsSync(path)).toBe(false);
});
