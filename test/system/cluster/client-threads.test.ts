/** The job `threads` of .ci/run also runs the guarantees and the bad input with client threads. */
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { TestCluster, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../support/cluster/command.ts';
import {
  clusterToken as token,
  startKvCluster,
  tlsFiles,
} from '../../support/cluster/kv-cluster.ts';
import { freePorts } from '../../support/free-ports.ts';

const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
const nodeOptions = ['--client-threads=2'];
const portOf = (address) => Number(address.split(':').at(-1));
const isSupported = process.platform === 'linux';

/** At SIGUSR2, ends the threads that have started since the last signal. */
const crashing = `const workers = [];
process.on('worker', (worker) => workers.push(worker));
process.on('SIGUSR2', () => workers.splice(0).forEach((worker) => worker.terminate()));`;

describe.runIf(isSupported)('with client threads', () => {
  test('a failed thread loses no acknowledged write, repeats none, and leaks no socket', async () => {
    await using cluster = await TestCluster.prepare(1, { token, nodeOptions });
    const [node] = cluster.nodes;
    const preload = join(cluster.directory, 'crashing.cjs');
    writeFileSync(preload, crashing);
    const { pid } = node.start(['--require', preload]);
    const put = (key) =>
      fetch(`${node.httpUrl}/v2/json/keys/puts/${key}`, { method: 'PUT', headers, body: '1' }).then(
        async (response) => (await response.text()) && response.ok,
        () => false,
      );
    await waitFor('the node', async () => (await put('first')) || undefined);
    const countDescriptors = () => readdirSync(`/proc/${pid}/fd`).length;
    const descriptors = countDescriptors();
    await using kv = await openKv({ endpoints: [node.endpoint], token, timeoutMs: 60_000 });
    const watch = kv.watch([['last']]).getReader();
    const acknowledged = [];
    let [increments, attempts, isOver] = [0, 0, false];
    const repeat = (call) =>
      Array.from({ length: 8 }, async () => {
        // oxlint-disable-next-line no-unmodified-loop-condition -- set by the test meanwhile
        while (!isOver) await call();
      });
    const load = Promise.all([
      ...repeat(() => kv.increment(['count'], 1).then(() => increments++)),
      ...repeat(async () => {
        const key = `k${attempts++}`;
        if (await put(key)) acknowledged.push(key);
      }),
    ]);
    const progress = async () => {
      const [ownGoal, jsonGoal] = [increments + 100, acknowledged.length + 100];
      await expect.poll(() => increments > ownGoal && acknowledged.length > jsonGoal).toBe(true);
    };
    for (let crashes = 1; crashes <= 3; crashes++) {
      await progress();
      const idle = Array.from({ length: 100 }, () =>
        connectTcp(portOf(node.endpoint), '127.0.0.1').on('error', () => undefined),
      );
      await Promise.all(idle.map((socket) => once(socket, 'data')));
      node.process.signal('SIGUSR2');
      await expect.poll(() => idle.every((socket) => socket.resume().closed)).toBe(true);
      // Both replacements must serve before the next signal, or the node would take it for a failed start.
      await expect.poll(() => countListeners(portOf(node.httpUrl))).toBe(2);
    }
    await progress();
    isOver = true;
    await load;

    expect((await kv.get(['count'])).value).toBe(increments);
    const stored = await kv.getMany(acknowledged.map((key) => ['puts', key]));
    expect(stored.filter(({ value }) => value !== 1)).toEqual([]);
    await kv.set(['last'], true);
    while ((await watch.read()).value[0].value !== true);
    expect(countDescriptors()).toBeLessThan(descriptors + 50);
    expect(node.process.output).toContain('a client thread failed');
    node.process.signal('SIGTERM');
    expect(await node.process.exited).toMatchObject({ code: 0 });
  });

  test('a frozen main thread fails the probes, and a revoked token is refused at once', async () => {
    await using cluster = await TestCluster.prepare(1, { token, nodeOptions });
    const [node] = cluster.nodes;
    const preload = join(cluster.directory, 'freezing.cjs');
    const freeze = `process.on('SIGUSR2', () => { require('node:fs').writeSync(1, 'frozen'); for (;;); })`;
    writeFileSync(preload, freeze);
    node.start(['--require', preload]);
    const statusOf = (path, bearer = token, signal = null) =>
      fetch(node.httpUrl + path, { headers: { authorization: `Bearer ${bearer}` }, signal }).then(
        ({ status }) => status,
        ({ name }) => name,
      );
    await expect.poll(() => statusOf('/v2/json/list')).toBe(200);
    const kvorum = async (...args) =>
      JSON.parse((await runKvorum([...args, '--endpoint', node.endpoint, '--output=json'])).stdout);
    const created = await kvorum('token', 'create', '--db', 'default');
    const useEverywhere = async () =>
      new Set(
        await Promise.all(
          Array.from({ length: 20 }, () => statusOf('/v2/json/list', created.token)),
        ),
      );
    expect(await useEverywhere()).toEqual(new Set([200]));
    await kvorum('token', 'revoke', created.id, '--yes');
    expect(await useEverywhere()).toEqual(new Set([401]));

    expect(await statusOf('/livez')).toBe(200);
    node.process.signal('SIGUSR2');
    await expect.poll(() => node.process.output).toContain('frozen');
    expect(await statusOf('/livez', token, AbortSignal.timeout(500))).toBe('TimeoutError');
  });

  test('a TLS session resumes in every thread', async () => {
    await using cluster = await TestCluster.start(1, { token, nodeOptions, tls: tlsFiles });
    const port = portOf(cluster.nodes[0].endpoint);
    const to = { host: '127.0.0.1', port, ca: readFileSync(tlsFiles.certificate) };
    const first = connect(to).resume();
    const [session] = await once(first, 'session');
    first.destroy();
    for (let attempt = 0; attempt < 20; attempt++) {
      const socket = connect({ ...to, session });
      await once(socket, 'secureConnect');
      expect(socket.isSessionReused()).toBe(true);
      socket.destroy();
    }
  });

  test('a second node cannot share the ports', async () => {
    await using cluster = await startKvCluster({ count: 1, nodeOptions });
    const [node] = cluster.nodes;
    const [peer] = await freePorts(1);
    const http = new URL(node.httpUrl).host;
    const flags = [`--grpc=${node.endpoint}`, `--http=${http}`, `--peer=127.0.0.1:${peer}`];
    const data = join(cluster.directory, 'second');
    const second = new TestProcess([
      'start',
      '--name=x',
      `--data=${data}`,
      ...flags,
      ...nodeOptions,
    ]);
    onTestFinished(() => second.kill());
    await expect.poll(() => second.isRunning).toBe(false);
    expect(second.output).toContain(node.endpoint);
    expect(second.output).toContain('in use');
  });
});

function countListeners(port) {
  const local = `:${port.toString(16).toUpperCase().padStart(4, '0')} 00000000:0000 0A`;
  return readFileSync('/proc/net/tcp', 'latin1').split(local).length - 1;
}
