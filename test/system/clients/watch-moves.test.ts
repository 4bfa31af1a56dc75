/**
 * A real client's watch loses its node and reconnects to a lagging one. The clients reconnect silently and compare no
 * versionstamps, so only that node can prevent the watch from going back in time.
 */
import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { encodeWatch } from '../../rpc/kvconnect/datapath-reference.ts';
import { BalancingProxy } from '../../support/net/balancing-proxy.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../support/cluster/cluster-process.ts';
import { dataHeadersOf, post } from '../../support/net/connect-requests.ts';
import { clusterToken, slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { InteractiveClient } from './dialogue/interactive-client.ts';

const key = 'k';

async function stop(node: TestNode): Promise<void> {
  node.process.signal('SIGTERM');
  await node.process.exited;
}

/** Writes with `@deno/kv`, whose values both clients can read. */
async function write(node: TestNode, value: string): Promise<void> {
  await using writer = new InteractiveClient('npm', { path: node.httpUrl, token: clusterToken });
  expect(await writer.send({ kind: 'set', key, value })).not.toHaveProperty('error');
}

test('a watch that reconnects to a lagging, leaderless node waits instead of going back in time', async () => {
  // Five nodes, so that the two that serve the watch are not a quorum.
  await using cluster = await startKvCluster({ ...slowElections, count: 5 });
  const leader = await cluster.waitForLeader();
  const [ahead, behind, ...others] = cluster.nodes.filter((node) => node !== leader);
  if (ahead === undefined || behind === undefined) throw new Error('followers are missing');
  await write(leader, 'old');
  await cluster.waitForCatchUp(behind);
  await stop(behind);
  await write(leader, 'seen');

  await using balancer = await BalancingProxy.open(
    [ahead, behind].map(({ httpUrl }) => ({
      host: '127.0.0.1',
      port: Number(new URL(httpUrl).port),
    })),
  );
  const target = { path: `http://127.0.0.1:${balancer.port}`, token: clusterToken };
  await using deno = new InteractiveClient('deno', target);
  await using npm = new InteractiveClient('npm', target);
  for (const client of [deno, npm]) {
    expect(await client.send({ kind: 'watch', key })).toMatchObject({ value: 'seen' });
  }
  const next = Promise.allSettled([deno.send({ kind: 'next' }), npm.send({ kind: 'next' })]);

  for (const node of [leader, ...others]) await node.kill();
  behind.start();
  const headers = await waitFor(
    'the lagging node to serve',
    async () => await dataHeadersOf(behind.httpUrl, clusterToken),
  );
  await stop(ahead);
  // Clients reconnect within 2 s, so by the time this node has ended two watches in a row, it has ended one of each
  // client's.
  const request = Uint8Array.from(encodeWatch({ keys: [{ key: encodeKey([key]) }] }));
  for (let round = 0; round < 2; round += 1) {
    expect((await post(`${behind.httpUrl}/v2/watch`, request, headers)).status).toBe(200);
  }

  for (const node of others) node.start();
  await write(await cluster.waitForLeader(), 'new');
  expect(await next).toMatchObject([{ value: { value: 'new' } }, { value: { value: 'new' } }]);
}, 180_000);
