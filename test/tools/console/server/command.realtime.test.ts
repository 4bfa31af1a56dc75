/** `kvorum console`, run in this process. */
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { openKv } from '../../../../client/index.ts';
import { readConsoleOptions } from '../../../../cmd/console/options.ts';
import { runProgram } from '../../../../cmd/program.ts';
import { FakeIo } from '../../../cmd/fake-io.ts';
import { SingleNode } from '../../../cmd/single-node.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { DrivenMachine } from '../../../support/storage/driven-machine.ts';
import { openLevelDirectory } from '../../../support/storage/level-directory.ts';
import { identity } from '../../../support/tls/identities.ts';
import { signIn } from './sign-in.ts';

const root = mkdtempSync(join(tmpdir(), 'kvorum-console-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const [deadPort] = await freePorts(1);
const secret = 'a secret & of my own';

function unused(): never {
  throw new Error('not used by console');
}

function run(...args: string[]) {
  const io = new FakeIo();
  io.environment = { KVORUM_ENDPOINT: `127.0.0.1:${deadPort}` };
  io.files.set('secret', `${secret}\n`).set('short', 'hunter2');
  io.files.set('cert', String(identity.cert)).set('key', String(identity.key));
  const others = { openClient: unused, randomBytes: unused, serve: unused, up: unused };
  const tools = { bench: unused, sim: unused, chaos: unused };
  const deps = { io, clock: new SystemClock(), version: '1.2.3', ...others, ...tools };
  return { io, exitCode: runProgram(['console', ...args], deps) };
}

async function start(...args: string[]) {
  const { io, exitCode } = run('--listen', '127.0.0.1:0', ...args);
  const stop = async () => {
    io.interrupt();
    return await exitCode;
  };
  onTestFinished(async () => void (await stop()));
  return { io, stop, url: await waitFor('the URL', () => io.stdout.trim() || undefined) };
}

test('it starts while the cluster is unreachable, and prints a link that signs in', async () => {
  const { url, io, stop } = await start();
  expect(io.stdout).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/#secret=[\da-f]{48}\n$/);
  expect(io.stderr).not.toContain('warning');
  const call = await signIn(url);
  expect(await call('/api/cluster')).toMatchObject({ health: 'unreachable' });
  expect(await stop()).toBe(0);
  await expect(fetch(url)).rejects.toThrow('fetch failed');
});

test("the user's secret signs in, and is not printed", async () => {
  const { url, io } = await start('--secret-file', 'secret');
  expect(io.stdout + io.stderr).not.toContain('own');
  const call = await signIn(`${url}#secret=${encodeURIComponent(secret)}`);
  expect(await call('/api/session')).toMatchObject({ version: '1.2.3' });
});

test('it serves HTTPS, and stops although a client has not finished its handshake', async () => {
  const { url, stop } = await start('--tls-cert', 'cert', '--tls-key', 'key');
  const silent = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => undefined);
  const request = get(new URL('/api/session', url), { ca: identity.cert });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  expect(response.resume().statusCode).toBe(401);
  expect(await stop()).toBe(0);
  silent.destroy();
});

test('a chosen port that is in use is an error', async () => {
  const { url } = await start();
  const { io, exitCode } = run('--listen', new URL(url).host);
  expect(await exitCode).toBe(1);
  expect(io.stderr).toMatch(/cannot listen on 127\.0\.0\.1:\d+: .*EADDRINUSE/);
});

test('it opens an embedded directory, and releases it when it stops', async () => {
  const directory = join(root, 'data');
  await (await openKv(directory))[Symbol.asyncDispose]();
  const { url, stop } = await start(directory);
  const call = await signIn(url);
  expect(await call('/api/session')).toMatchObject({ target: { kind: 'embedded', directory } });
  expect(await stop()).toBe(0);
});

test('it leaves the version of a directory, which an older program may have to open again', async () => {
  await using single = await SingleNode.start({ maxClusterVersion: 6 });
  await expect.poll(() => single.node.status().clusterVersion).toBe(6);
  await single.node.close();
  const directory = single.config.dataDirectory;
  const { url, stop } = await start(directory);
  await (
    await signIn(url)
  )('/api/data/folder', { prefix: 'a' }, 'DELETE');
  await stop();
  expect(await storedVersion(directory)).toBe(6);
});

test('it refuses a directory below version 6, and leaves its version', async () => {
  await using single = await SingleNode.start({ maxClusterVersion: 0 });
  await single.node.close();
  const directory = single.config.dataDirectory;
  const { io, exitCode } = run(directory, '--listen', '127.0.0.1:0');
  expect(await exitCode).not.toBe(0);
  expect(io.stderr).toContain('is below cluster version 6. To upgrade it');
  expect(await storedVersion(directory)).toBe(1);
});

async function storedVersion(directory: string): Promise<number> {
  const { machine } = await DrivenMachine.open(await openLevelDirectory(join(directory, 'state')));
  await machine.close();
  return machine.clusterVersion;
}

writeFileSync(join(root, 'cluster.json'), '');

test.each([
  [[join(root, 'typo')], 'there is no directory'],
  [[root], 'holds a cluster; kvorum up --dir'],
  [[join(root, 'cluster.json')], 'is not the data directory of an embedded database'],
  [['127.0.0.1:4513'], 'for a cluster, use --endpoint'],
  [[root, '--db', 'shop'], '--db is for a cluster'],
  [['--listen', '4510'], '--listen: "4510" has no host'],
  [['--allow-host', '*'], '--allow-host: "*" is no host name'],
  [['--secret-file', 'short'], "short: the console's secret must be one line of 16"],
  [['--tls-cert', 'cert'], '--tls-cert and --tls-key must be given together'],
  [['--tls-cert', 'key', '--tls-key', 'key'], 'tls-cert has no PEM certificate'],
])('%j is refused: %s', async (args, problem) => {
  const { io, exitCode } = run(...args);
  expect(await exitCode).toBe(2);
  expect(io.stderr).toContain(problem);
  expect(existsSync(join(root, 'typo'))).toBe(false);
});

test.each([
  [{}, { host: '127.0.0.1', port: 4510, isPortOptional: true }],
  [{ listen: ':8080' }, { host: '0.0.0.0', port: 8080, isPortOptional: false }],
  [{ listen: '[::1]:0' }, { host: '::1', port: 0 }],
  [{ allowHost: 'https://kv.example/, b:443' }, { allowedHosts: ['kv.example', 'b'] }],
])('the options %j mean %j', async (raw, options) => {
  const deps = { io: new FakeIo(), clock: new SystemClock(), version: '' };
  expect(await readConsoleOptions(raw, deps)).toMatchObject(options);
});
