/** Queue handlers that block their event loop for longer than the lease, in bundled programs. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { KvorumCallError, openKv } from '../../../../client/index.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import {
  certificateFile,
  clusterToken as token,
  slowElections,
  startKvCluster,
  startTlsNode,
} from '../../../support/cluster/kv-cluster.ts';
import { bunEnv, findBun } from '../../../support/runtimes.ts';
import { denoPath, root } from '../client-process.ts';

const leaseMs = 2000;
/** Blocks until the test writes a byte. */
const handler = `(job) => { writeSync(1, job + ';'); readSync(0, new Uint8Array(1)); }`;
let cluster: TestCluster;
let endpoints: string[];

beforeAll(async () => {
  cluster = await startKvCluster(slowElections);
  const leader = await cluster.waitForLeader();
  endpoints = [...new Set([leader, ...cluster.nodes])].map(({ endpoint }) => endpoint);
});
afterAll(async () => {
  await cluster.close();
});

async function launch([command = '', ...args]: readonly string[], program: string) {
  const outfile = join(cluster.directory, 'worker.mjs');
  const contents = `import { readSync, writeSync } from 'node:fs'; ${program}`;
  const options = { bundle: true, minify: true, platform: 'node', format: 'esm' } as const;
  await build({ stdin: { contents, resolveDir: root }, outfile, ...options });
  const env = {
    DENO_DIR: join(root, '.tmp/deno'),
    DENO_NO_UPDATE_CHECK: '1',
    ...bunEnv,
    DENO_KV_ACCESS_TOKEN: token,
    KVORUM_QUEUE_LEASE_MS: `${leaseMs}`,
  };
  const child = spawn(command, [...args, outfile], { env });
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (bytes: Buffer) => (output += bytes.toString()));
  }
  return { child, output: () => output };
}

function listener(): string {
  return `import { openKv } from 'kvorum';
    const kv = await openKv(${JSON.stringify({ endpoints, token })});
    await kv.listenQueue(${handler}, { leaseMs: ${leaseMs} });`;
}

/** The worker must keep its first job while it blocks, and lose its second to `signal`. */
async function expectLease(
  { child, output }: Awaited<ReturnType<typeof launch>>,
  signal: 'SIGKILL' | 'SIGSTOP',
  meanwhile?: () => Promise<void>,
): Promise<void> {
  await using kv = await openKv({ endpoints, token, timeoutMs: 60_000 });
  await using queue = kv.queue();
  await kv.enqueue('first');
  await expect.poll(output).toBe('first;');
  const next = queue.receive();
  await meanwhile?.();
  await kv.enqueue('after the lease', { delay: 1.25 * leaseMs });
  expect(await next).toMatchObject({ value: 'after the lease', attempt: 1 });
  await (await next).accept();

  child.stdin.write('\n');
  await kv.enqueue('second');
  await expect.poll(output).toBe('first;second;');
  child.kill(signal);
  // Shorter than the default lease.
  const lost = await queue.receive({ timeoutMs: 25_000 });
  expect(lost).toMatchObject({ value: 'second', attempt: 2 });
  await lost.accept();
}

test('a refusal reaches the program as the error that it is', async () => {
  await using kv = await openKv({ endpoints, token });
  const listening = kv.listenQueue(() => undefined, { topic: 'not a name' });
  await expect(listening).rejects.toThrow(KvorumCallError);
  await expect(listening).rejects.toMatchObject({ outcome: 'not-applied', retryable: false });
});

test('a program that may start no thread is warned, and gets its messages', async () => {
  const flag = process.allowedNodeEnvironmentFlags.has('--permission')
    ? '--permission'
    : '--experimental-permission';
  // Newer versions of Node.js restrict the network too.
  const network = process.allowedNodeEnvironmentFlags.has('--allow-net') ? ['--allow-net'] : [];
  const { output } = await launch(
    [process.execPath, flag, '--allow-fs-read=*', ...network],
    listener().replace('{ leaseMs', "{ topic: 'plain', leaseMs"),
  );
  await using kv = await openKv({ endpoints, token });
  await kv.enqueue('plain', { topic: 'plain' });
  await expect.poll(output).toContain('plain;');
  await expect.poll(output).toContain('cannot use a thread');
});

test('so is a program that trusts its node through a change to node:tls', async () => {
  await using secure = (await startTlsNode()).cluster;
  const target = { endpoints: [secure.node('n1').endpoint.replace(/^(?=\d)/, 'https://')], token };
  const ca = readFileSync(certificateFile, 'utf8');
  const program = `import tls from 'node:tls';
    import { openKv } from 'kvorum';
    const create = tls.createSecureContext;
    tls.createSecureContext = (options) => create({ ...options, ca: ${JSON.stringify(ca)} });
    await (await openKv(${JSON.stringify(target)})).listenQueue(${handler});`;
  const { output } = await launch([process.execPath], program);
  await using kv = await openKv({ ...target, tls: { ca } });
  await kv.enqueue('own');
  await expect.poll(output).toContain('own;');
  await expect.poll(output).toContain('cannot use a thread');
});

test('the tick of a scheduled message crosses the thread', async () => {
  await using kv = await openKv({ endpoints, token });
  await using queue = kv.queue('ticks');
  const { nextTick } = await kv.schedule('often', '* * * * * *', 1, { topic: 'ticks' });
  expect((await queue.receive()).tick).toEqual(nextTick);
  await kv.unschedule('often');
});

test('under the preload, with permission for the URL alone, until the process freezes', async () => {
  const url = new URL(cluster.nodes[0]?.httpUrl ?? '');
  const flags = [`--allow-net=${url.host}`, '--allow-env=DENO_KV_*,KVORUM_*', '--unstable-kv'];
  const program = `import 'kvorum/preload'; (await Deno.openKv('${url.href}')).listenQueue(${handler});`;
  await expectLease(await launch([denoPath, 'run', '--no-config', ...flags], program), 'SIGSTOP');
});

test('in Bun, until the process is killed', async () => {
  await expectLease(await launch([findBun(), '--no-install'], listener()), 'SIGKILL');
});

test('in Node.js, while its node, the leader, is killed', async () => {
  await expectLease(await launch([process.execPath], listener()), 'SIGKILL', async () => {
    await cluster.nodes.find(({ endpoint }) => endpoint === endpoints[0])?.kill();
  });
});
