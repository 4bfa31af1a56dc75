/** Which node a client sends each kind of call to. */
import { describe, expect, test } from 'vitest';
import { FakeCluster, key } from '../core/fake-cluster.ts';
import type { FakeNode } from '../core/fake-cluster.ts';
import { failure } from '../core/scripted-channel.ts';
import type { KvorumClient } from '../../../client/transport/client.ts';

const eventual = (client: KvorumClient) => async () =>
  await client.get([key], { consistency: 'eventual' });
const strong = (client: KvorumClient) => async () => await client.get([key]);
const write = (client: KvorumClient) => async () =>
  await client.atomic({ checks: [], mutations: [] });

/** As seen from asia. The leader is us1. */
function world(asia: Partial<FakeNode> = { holdsReadLease: true }): FakeCluster {
  return new FakeCluster({
    us1: { region: 'us', roundTripMs: 190 },
    eu1: { region: 'eu', roundTripMs: 160, leaderRoundTripMs: 90 },
    asia1: { region: 'asia', leaderRoundTripMs: 190, ...asia },
    asia2: { region: 'asia', leaderRoundTripMs: 190, roundTripMs: 2, isReplica: true, ...asia },
  });
}

/** Keeps the client busy, so that it probes. */
async function readFor(cluster: FakeCluster, client: KvorumClient, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    await cluster.run(eventual(client)());
    await cluster.clock.advance(1000);
  }
}

describe('in a cluster with regions', () => {
  test('the nearest nodes share the reads, and the leader gets the writes', async () => {
    const cluster = world();
    const client = await cluster.openMeasured('eu1');
    const shared = ['asia1', 'asia1', 'asia2', 'asia2'];
    expect(await cluster.nodesOf(eventual(client), 4)).toEqual(shared);
    expect(await cluster.nodesOf(strong(client), 4)).toEqual(shared);
    const list = async () => await client.list({ prefix: key }).next();
    expect(await cluster.nodesOf(list, 4)).toEqual(shared);
    expect(await cluster.nodesOf(write(client), 2)).toEqual(['us1', 'us1']);
  });

  test('the first call does not wait for a probe, and an idle client sends none', async () => {
    const cluster = world();
    cluster.change('us1', { state: 'hung' });
    const client = cluster.open(['asia1']);
    const first = eventual(client)();
    await cluster.clock.advance(1);
    expect(await first).toHaveLength(1);
    await cluster.clock.advance(10_000);
    cluster.calls.length = 0;
    await cluster.clock.advance(600_000);
    expect(cluster.calls).toEqual([]);
  });

  test('without a lease, a strong read goes to the leader unless a follower is cheaper', async () => {
    const direct = world({});
    const client = await direct.openMeasured('asia1');
    expect(await direct.nodesOf(strong(client), 2)).toEqual(['us1', 'us1']);
    const backbone = world({ leaderRoundTripMs: 100 });
    const other = await backbone.openMeasured('asia1');
    expect(await backbone.nodesOf(strong(other), 2)).toEqual(['asia1', 'asia2']);
  });

  test('a strong read passes over a near node without a lease, for a nearer holder than the leader', async () => {
    const cluster = world({});
    cluster.change('us1', { roundTripMs: 250 });
    cluster.change('eu1', { roundTripMs: 60, holdsReadLease: true });
    const client = await cluster.openMeasured('asia1');
    expect(await cluster.nodesOf(strong(client), 2)).toEqual(['eu1', 'eu1']);
  });

  test.each(['us1', 'eu1'])('at equal distances, reads stay in the region of %s', async (name) => {
    const cluster = world();
    for (const node of cluster.nodes.keys())
      cluster.change(node, { holdsReadLease: true, roundTripMs: 1 });
    cluster.change(name, { roundTripMs: 6 });
    const client = await cluster.openMeasured(name, 'asia1');
    expect(await cluster.nodesOf(eventual(client), 2)).toEqual([name, name]);
    expect(await cluster.nodesOf(strong(client), 2)).toEqual([name, name]);
  });

  test('an endpoint that was only busy at first soon gets the reads back', async () => {
    const cluster = new FakeCluster({
      us1: { region: 'us' },
      eu1: { region: 'eu', roundTripMs: 40 },
    });
    const client = await cluster.openMeasured('eu1');
    cluster.change('eu1', { roundTripMs: 1 });
    await readFor(cluster, client, 1);
    expect(await cluster.nodesOf(eventual(client))).toEqual(['eu1']);
  });

  test('the nearest node forwards what an unreachable leader would get', async () => {
    const cluster = world({});
    cluster.change('us1', { state: 'down' });
    const client = await cluster.openMeasured('eu1');
    expect(await cluster.nodesOf(write(client), 2)).toEqual(['asia1', 'asia1']);
    expect(await cluster.nodesOf(strong(client))).toEqual(['asia1']);
  });

  test('a new replica gets reads once it has caught up, and one that left is forgotten', async () => {
    const cluster = world();
    const client = await cluster.openMeasured('asia1');
    cluster.add('asia3', { region: 'asia', isReplica: true, isServing: false });
    await readFor(cluster, client, 4);
    expect(cluster.calls).toContainEqual({ node: 'asia3', method: 'Probe' });
    expect(await cluster.nodesOf(eventual(client), 6)).not.toContain('asia3');
    cluster.change('asia3', { isServing: true });
    cluster.remove('asia2');
    await readFor(cluster, client, 4);
    expect(await cluster.nodesOf(eventual(client), 2)).toEqual(['asia1', 'asia3']);
    const isOpen = () => cluster.channels.filter(({ isClosed }) => !isClosed);
    expect(isOpen().map(({ endpoint }) => endpoint)).not.toContain('asia2');
    client.close();
    expect(isOpen()).toEqual([]);
  });

  test.each<[string, Partial<FakeNode>]>([
    ['is down', { state: 'down' }],
    ['hangs', { state: 'hung' }],
    ['is cut off', { error: failure('NO_LEADER'), stalenessMs: 60_000, holdsReadLease: false }],
    ['has diverged', { error: failure('DIVERGED', { retryable: false }), isServing: false }],
  ])(
    'a node that %s delays one read by about a second, and is used again later',
    async (_, fault) => {
      const cluster = world();
      const client = await cluster.openMeasured('asia1');
      cluster.change('asia1', fault);
      const startedAt = cluster.clock.monotonic();
      const nodes = await cluster.nodesOf(strong(client), 10);
      expect(nodes.slice(-10)).toEqual(Array.from({ length: 10 }, () => 'asia2'));
      expect(nodes.length).toBeLessThanOrEqual(11);
      expect(cluster.clock.monotonic() - startedAt).toBeLessThan(1100);
      const healthy = { error: undefined, stalenessMs: 50, holdsReadLease: true, isServing: true };
      cluster.change('asia1', { ...healthy, state: 'up' });
      await readFor(cluster, client, 4);
      expect(await cluster.nodesOf(strong(client), 2)).toEqual(['asia1', 'asia2']);
    },
  );

  test('eventual reads leave a region that is cut off, but not if no node is in touch with a leader', async () => {
    const cluster = world();
    const client = await cluster.openMeasured('asia1');
    for (const name of ['asia1', 'asia2']) cluster.change(name, { stalenessMs: 5000 });
    await readFor(cluster, client, 1);
    expect(await cluster.nodesOf(eventual(client), 2)).not.toContain('asia1');
    for (const name of ['us1', 'eu1']) cluster.change(name, { stalenessMs: 5000 });
    await readFor(cluster, client, 4);
    expect(await cluster.nodesOf(eventual(client), 2)).toEqual(['asia1', 'asia2']);
  });

  test('a busy client probes a large cluster at most four times a second', async () => {
    const cluster = world();
    for (let n = 0; n < 30; n++) cluster.add(`r${n}`, { region: 'asia', isReplica: true });
    const client = await cluster.openMeasured('asia1');
    await readFor(cluster, client, 3);
    cluster.calls.length = 0;
    await readFor(cluster, client, 34);
    const probes = cluster.calls.filter(({ method }) => method === 'Probe');
    expect(probes.length).toBeLessThanOrEqual(4 * 35);
    expect(new Set(await cluster.nodesOf(eventual(client), 32)).size).toBe(32);
  });

  test.each(['watch', 'changes'] as const)(
    'a %s that began at a far endpoint moves to a near node, and on when that fails',
    async (kind) => {
      const cluster = world();
      cluster.remove('asia2');
      cluster.change('eu1', { roundTripMs: 90 });
      const client = cluster.open(['us1']);
      const events = kind === 'watch' ? client.watch([key]) : client.changes({ prefix: key });
      void (async () => {
        while ((await events.next()).done !== true);
      })();
      const nodes = () =>
        cluster.calls.filter(({ method }) => method !== 'Probe').map(({ node }) => node);
      await cluster.clock.advance(20_000);
      expect(nodes()).toEqual(['us1', 'asia1']);
      cluster.change('asia1', { state: 'down' });
      await cluster.clock.advance(20_000);
      expect(nodes()).toEqual(['us1', 'asia1', 'eu1']);
      cluster.change('asia1', { state: 'up' });
      await cluster.clock.advance(40_000);
      expect(nodes()).toEqual(['us1', 'asia1', 'eu1', 'asia1']);
    },
  );
});

describe('in a cluster without regions or replicas', () => {
  test('strong reads and writes go to the leader, and make the client measure no other node', async () => {
    const cluster = new FakeCluster({ n1: { roundTripMs: 50 }, n2: {}, n3: {} });
    const client = cluster.open(['n2']);
    expect(await cluster.nodesOf(strong(client))).toEqual(['n2']);
    await cluster.clock.advance(30_000);
    expect(await cluster.nodesOf(strong(client), 2)).toEqual(['n1', 'n1']);
    expect(await cluster.nodesOf(write(client))).toEqual(['n1']);
    const probed = cluster.calls.filter(({ method }) => method === 'Probe');
    expect(new Set(probed.map(({ node }) => node))).toEqual(new Set(['n2']));
  });

  test('eventual reads stay with the endpoint, unless it fails or is far', async () => {
    const cluster = new FakeCluster({ n1: { roundTripMs: 80 }, n2: { roundTripMs: 5 }, n3: {} });
    const near = await cluster.openMeasured('n2');
    expect(await cluster.nodesOf(eventual(near), 2)).toEqual(['n2', 'n2']);
    const far = await cluster.openMeasured('n1');
    expect(await cluster.nodesOf(eventual(far), 2)).toEqual(['n3', 'n3']);
    cluster.change('n2', { state: 'down' });
    expect(await cluster.nodesOf(eventual(near), 2)).toEqual(['n3', 'n3']);
  });

  test('the first replica is found', async () => {
    const cluster = new FakeCluster({ n1: {} });
    const client = await cluster.openMeasured('n1');
    cluster.add('r1', { isReplica: true });
    await readFor(cluster, client, 12);
    expect(await cluster.nodesOf(eventual(client), 2)).toEqual(['n1', 'r1']);
  });

  test('nodes behind a proxy that refuses probes are used as configured', async () => {
    const old = { isReleased: true };
    const cluster = new FakeCluster({ n1: old, n2: { ...old, roundTripMs: 80 }, n3: old });
    const client = await cluster.openMeasured('n2', 'n3');
    expect(await cluster.nodesOf(eventual(client), 2)).toEqual(['n2', 'n2']);
    expect(await cluster.nodesOf(strong(client))).toEqual(['n1']);
  });
});

test('a client with one reachable address stays there, and seldom dials the others', async () => {
  const cluster = world({ state: 'down' });
  cluster.change('us1', { state: 'down' });
  const client = await cluster.openMeasured('eu1');
  await readFor(cluster, client, 60);
  for (const call of [eventual, strong, write]) {
    expect(await cluster.nodesOf(call(client))).toEqual(['eu1']);
  }
  expect(cluster.channels.filter(({ endpoint }) => endpoint === 'asia1').length).toBeLessThan(10);
});

test('a client of a URL dials no other address while the URL responds', async () => {
  const url = 'https://kv.example/v2';
  const cluster = world();
  cluster.add(url, { region: 'us', roundTripMs: 190 });
  // As behind a real URL, where no pipeline names the leader.
  cluster.leader = undefined;
  const client = await cluster.openMeasured(url);
  await readFor(cluster, client, 12);
  expect([...cluster.dialed]).toEqual([url]);
});
