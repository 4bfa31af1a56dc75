/** Tests pipelined streams to real nodes while leaders die and responses are lost. */
import { expect, onTestFailed, test } from 'vitest';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { RecordedLoad } from '../../support/cluster/cluster-load.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { DroppingProxy } from '../../support/net/dropping-proxy.ts';
import { u64 } from '../../support/storage/kv-fixture.ts';
import { hiddenHost, loseReplies } from '../../support/cluster/lost-replies.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { pipelinedStore } from '../../support/cluster/stores.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

const counter = encodeKey(['counter']);
const none = new Uint8Array();
const increment = {
  checks: [],
  mutations: [{ kind: 'sum', key: counter, value: u64(1n), min: none, max: none, clamp: false }],
} as const;

async function startCluster(): Promise<TestCluster> {
  const cluster = await TestCluster.start();
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return cluster;
}

async function readCount(client: KvorumClient): Promise<number> {
  const [entry] = await client.get([counter]);
  const bytes = entry?.value?.bytes ?? new Uint8Array(8);
  return Number(Buffer.from(bytes).readBigUInt64LE());
}

test('leaders killed under pipelined load leave a linearizable history', async () => {
  await using cluster = await startCluster();
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  // One client that knows all nodes and finds the leader, and one client per node.
  const via = [endpoints, ...endpoints.map((endpoint) => [endpoint])].map((known) =>
    pipelinedStore(known),
  );
  const load = new RecordedLoad({ nodes: cluster.nodes, clients: 24, space: 'load', seed: 5, via });
  for (let kills = 0; kills < 2; kills += 1) {
    await load.advance(500);
    const leader = await cluster.waitForLeader();
    const killedAt = performance.now();
    await leader.kill();
    await waitFor('a write after the kill', () => load.acknowledgedAfter(killedAt));
    leader.start();
    await cluster.waitForCatchUp(leader);
  }
  expect(await load.check()).toBeUndefined();
  for (const client of via) client.close();
});

function open(endpoints: readonly string[]): KvorumClient {
  return new KvorumClient({ endpoints, timeoutMs: 10_000 }, { clock: systemClock });
}

/** Connects one client to the leader through a proxy, and an observer to all nodes directly. */
async function connectThroughProxy(cluster: TestCluster) {
  const [host = '', port] = (await cluster.waitForLeader()).endpoint.split(':');
  const proxy = await DroppingProxy.open({ host, port: Number(port) });
  const client = open([`127.0.0.1:${proxy.port}`]);
  const observer = open(cluster.nodes.map(({ endpoint }) => endpoint));
  return { proxy, client, observer };
}

test('a write whose response is lost after the commit has an unknown outcome', async () => {
  await using cluster = await startCluster();
  const { proxy, client, observer } = await connectThroughProxy(cluster);
  expect(await readCount(client)).toBe(0);
  proxy.dropResponses();
  const write = client.atomic(increment).catch((error: unknown) => error);
  await waitFor('the commit', async () => ((await readCount(observer)) === 1 ? true : undefined));
  proxy.closeConnections();
  const error = await write;
  expect(error).toBeInstanceOf(KvorumCallError);
  expect(error).toMatchObject({ outcome: 'unknown' });
  expect(await readCount(client)).toBe(1);
  client.close();
  observer.close();
  await proxy[Symbol.asyncDispose]();
});

test('a sum whose responses are lost is applied once in a session, and repeatedly without one', async () => {
  await using cluster = await TestCluster.start(3, { grpcHost: hiddenHost });
  const sessions = await loseReplies(cluster, { trials: 100, seed: 1, commits: 'inSessions' });
  expect(sessions.violations).toEqual([]);
  expect(sessions.trials).toBeGreaterThanOrEqual(100);
  expect(sessions.counted).toBe(sessions.acknowledged);
  // Control: the same check finds duplicates when writes are retried without a session.
  const blind = await loseReplies(cluster, { trials: 10, seed: 1, commits: 'blindly' });
  expect(blind.counted).toBeGreaterThan(blind.acknowledged);
  expect(blind.violations.join()).toMatch(
    /acknowledged, \d+ counted.*never acknowledged with that versionstamp/,
  );
});
