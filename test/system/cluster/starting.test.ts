/** A node that waits for its first peer, beside a node that serves. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { Channel } from '../../../client/transport/channel.ts';
import { fetchChannel } from '../../../client/web/fetch-channel.ts';
import { denoPath } from '../clients/client-process.ts';
import { TestCluster, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../support/cluster/cluster-process.ts';
import {
  certificateFile,
  clusterToken as token,
  startKvCluster,
  tlsFiles,
} from '../../support/cluster/kv-cluster.ts';
import { loadReleasedClients } from '../../support/cluster/released-build.ts';
import { BalancingProxy } from '../../support/net/balancing-proxy.ts';
import { systemClock as clock } from '../../support/rpc/peer-nodes.ts';
import { run } from '../interop/tools.ts';

const waitsFor = 'waits for a response from the peer port of n2, to bootstrap the cluster';
const reason = `n1 is starting, and ${waitsFor}`;
const clusters: TestCluster[] = [];
let waiting: TestNode;
let serving: TestNode;

async function request(path: string, init?: RequestInit): Promise<string> {
  const response = await fetch(waiting.httpUrl + path, init);
  return `${response.status} ${(await response.text()).trim()}`;
}

beforeAll(async () => {
  const incomplete = await TestCluster.prepare(2, { token, nodeOptions: ['--log-level=error'] });
  clusters.push(incomplete);
  waiting = incomplete.node('n1');
  waiting.start();
  const complete = await startKvCluster({ count: 1 });
  clusters.push(complete);
  serving = complete.node('n1');
  await waitFor('the wait', async () => (await request('/readyz')).includes(reason) || undefined);
});
afterAll(async () => {
  await Promise.all(clusters.map(async (cluster) => await cluster.close()));
});

test('the node is live, not ready, and refuses every protocol as not applied', async () => {
  expect(await request('/livez')).toBe('200 ok');
  expect(await request('/readyz/eventual')).toBe(`503 ${reason}`);
  expect(await request('/metrics')).toMatch(/^503/);
  const post = { method: 'POST', body: 'x'.repeat(100_000) };
  expect(await request('/v2/atomic_write', post)).toMatch(/^503 .*Nothing was written/);
  expect(await request('/v2/json/atomic', post)).toMatch(/^503 .*"outcome":"not-applied"/);
  // Like a client of 0.1.0, this channel sends a pipeline without asking the node for its cluster.
  const pipelined = new Channel(waiting.endpoint, { token }, { clock });
  onTestFinished(() => pipelined.close());
  for (const channel of [pipelined, fetchChannel(waiting.httpUrl, [], false, clock)]) {
    const deadline = clock.wall() + 30_000;
    await channel.connect(deadline);
    await expect(
      channel.unary('/kvorum.kv.v1.KV/Atomic', new Uint8Array(100_000), { deadline }),
    ).rejects.toMatchObject({
      outcome: 'not-applied',
      retryable: true,
      message: reason,
    });
  }
});

test('the clients of both releases go on to the next endpoint', async () => {
  for (const client of [{ openKv }, ...(await loadReleasedClients()).values()]) {
    const kv = await client.openKv({
      endpoints: [waiting.endpoint, serving.endpoint],
      token,
      timeoutMs: 30_000,
    });
    onTestFinished(() => kv.close());
    expect(await kv.set(['a'], 1)).toMatchObject({ ok: true });
  }
});

test('Deno goes on through a load balancer without health checks', async () => {
  await using balancer = await BalancingProxy.open(
    // Its first connection goes to the second target.
    [serving, waiting].map(({ httpUrl }) => ({
      host: '127.0.0.1',
      port: Number(new URL(httpUrl).port),
    })),
  );
  const script = `
    const kv = await Deno.openKv('http://127.0.0.1:${balancer.port}');
    await kv.atomic().sum(['count'], 1n).commit();
    console.log(String((await kv.get(['count'])).value));
    Deno.exit();`;
  const environment = {
    DENO_KV_ACCESS_TOKEN: token,
    DENO_NO_UPDATE_CHECK: '1',
    DENO_DIR: join(serving.dataDirectory, '../deno'),
  };
  const { stdout } = await run(denoPath, ['eval', '--no-config', '--unstable-kv', script], {
    environment,
  });
  expect(String(stdout)).toBe('1\n');
});

test('over TLS, status and doctor say what the node waits for', async () => {
  await using cluster = await TestCluster.prepare(2, { tls: tlsFiles });
  const node = cluster.node('n1');
  node.start();
  const outcomeOf = async (name: string) => {
    const command = new TestProcess([
      name,
      `--endpoint=https://${node.endpoint}`,
      `--tls-ca=${certificateFile}`,
    ]);
    return `${(await command.exited).code} ${command.output}`;
  };
  await expect.poll(() => node.process.output).toContain('waiting for nodes');
  for (const name of ['status', 'doctor'])
    await expect
      .poll(() => outcomeOf(name))
      .toBe(`6 error: no node serves yet: n1 runs, and ${waitsFor}\n`);
});
