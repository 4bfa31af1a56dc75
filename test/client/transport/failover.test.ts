/** While no endpoint is healthy, a client uses the members that it has learned. */
import { describe, expect, test } from 'vitest';
import type { Router } from '../../../client/core/router.ts';
import { ConsumerRoute } from '../../../client/core/streams/consumer-route.ts';
import type { ClientChannel } from '../../../client/core/transport.ts';
import type { KvorumClient } from '../../../client/transport/client.ts';
import { FakeCluster, key, type FakeNode } from '../core/fake-cluster.ts';
import { failure } from '../core/scripted-channel.ts';

const url = 'http://n1.example/v2';
const write = { checks: [], mutations: [] };
const calls: Record<string, (client: KvorumClient) => Promise<unknown>> = {
  write: (client) => client.atomic(write),
  'strong read': (client) => client.get([key]),
  'eventual read': (client) => client.get([key], { consistency: 'eventual' }),
  list: (client) => client.list({ prefix: key }).next(),
  watch: (client) => client.watch([key]).next(),
  feed: (client) => client.changes({ prefix: key }).next(),
};
const faults: Record<string, Partial<FakeNode>> = {
  down: { state: 'down' },
  hung: { state: 'hung' },
  partitioned: { error: failure('NO_LEADER'), stalenessMs: 60_000 },
};

async function setUp(endpoint = 'n1') {
  const cluster = new FakeCluster({ n1: {}, n2: {}, n3: {} });
  cluster.aliases.set(url, 'n1');
  const client = cluster.open([endpoint]);
  await cluster.run(client.useMembers());
  const fail = (fault: Partial<FakeNode> = { state: 'down' }): void => {
    cluster.change('n1', fault);
    cluster.leader = 'n2';
  };
  const lastNode = () => cluster.calls.findLast(({ method }) => method !== 'Probe')?.node;
  const readFor = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      await cluster.run(client.get([key]));
      await cluster.clock.advance(1000);
    }
  };
  return { cluster, client, fail, lastNode, readFor };
}

describe.each(['n1', url])('a client of %s', (endpoint) => {
  const cases = Object.keys(calls).flatMap((call) =>
    Object.keys(faults).flatMap((fault) => [0, 600_000].map((idleMs) => ({ call, fault, idleMs }))),
  );
  // Outside a session, a write to a node that hangs is not sent again.
  test.each(cases.filter(({ call, fault }) => call !== 'write' || fault !== 'hung'))(
    'makes a $call after $idleMs ms without calls, when its node is $fault',
    async ({ call, fault, idleMs }) => {
      const { cluster, client, fail, lastNode } = await setUp(endpoint);
      await cluster.clock.advance(idleMs);
      fail(faults[fault]);
      await cluster.run(calls[call]?.(client) ?? Promise.reject(new Error(call)));
      expect(['n2', 'n3']).toContain(lastNode());
    },
  );

  test('leaves a node that hangs even if its calls are too short to retry', async () => {
    const { cluster, client, fail } = await setUp(endpoint);
    await cluster.clock.advance(5000);
    fail({ state: 'hung' });
    await expect(cluster.run(client.get([key], { timeoutMs: 300 }))).rejects.toThrow('deadline');
    await cluster.clock.advance(5000);
    expect(await cluster.run(client.get([key], { timeoutMs: 300 }))).toHaveLength(1);
  });

  test('returns to its endpoint, and so does its watch', async () => {
    const { cluster, client, fail, lastNode, readFor } = await setUp(endpoint);
    const states = client.watch([key]);
    void (async () => {
      while ((await states.next()).done !== true);
    })();
    await readFor(1);
    fail();
    await readFor(60);
    cluster.change('n1', { state: 'up' });
    await readFor(10);
    await cluster.run(client.get([key], { consistency: 'eventual' }));
    expect(lastNode()).toBe(endpoint);
    expect(cluster.calls.findLast(({ method }) => method === 'Watch')?.node).toBe(endpoint);
    await cluster.run(client.atomic(write));
    expect(lastNode()).toBe(endpoint === url ? url : 'n2');
  });

  test('follows the membership, also while its endpoint is down', async () => {
    const { cluster, client, fail, lastNode, readFor } = await setUp(endpoint);
    cluster.add('n4', {});
    for (const name of ['n2', 'n3']) cluster.remove(name);
    await readFor(12);
    fail();
    cluster.leader = 'n4';
    await readFor(1);
    expect(lastNode()).toBe('n4');
    cluster.add('n5', {});
    await readFor(12);
    cluster.remove('n4');
    cluster.leader = 'n5';
    await cluster.run(client.atomic(write));
    expect(lastNode()).toBe('n5');
    expect(cluster.dialed).not.toContain('n3');
  });

  test('finds a member soon after a long outage of all nodes', async () => {
    const { cluster, client, fail } = await setUp(endpoint);
    fail();
    for (const name of ['n2', 'n3']) cluster.change(name, { state: 'down' });
    const waiting = client.atomic(write, { timeoutMs: Infinity });
    await cluster.clock.advance(100_000);
    cluster.change('n2', { state: 'up' });
    const upAt = cluster.clock.monotonic();
    await cluster.run(waiting);
    expect(cluster.clock.monotonic() - upAt).toBeLessThan(3500);
  });

  test('sends no call to members that it cannot reach, and loses no time', async () => {
    const { cluster, client } = await setUp(endpoint);
    for (const name of ['n2', 'n3']) cluster.change(name, { state: 'hung' });
    cluster.change('n1', { state: 'down' });
    cluster.clock.after(100, () => cluster.change('n1', { state: 'up' }));
    const beganAt = cluster.clock.monotonic();
    expect(await cluster.nodesOf(() => client.get([key]))).toEqual([endpoint]);
    expect(cluster.clock.monotonic() - beganAt).toBeLessThan(200);
  });

  test('stays with an endpoint that is only busy', async () => {
    const { cluster, client } = await setUp(endpoint);
    cluster.change('n1', { error: failure('OVERLOADED') });
    await expect(cluster.run(client.atomic(write))).rejects.toMatchObject({ code: 'OVERLOADED' });
    expect([...cluster.dialed]).toEqual([endpoint]);
  });
});

test('another endpoint comes before any member', async () => {
  const cluster = new FakeCluster({ n1: {}, n2: {}, n3: {} });
  const client = cluster.open(['n1', 'n3']);
  await cluster.run(client.useMembers());
  cluster.change('n1', { state: 'down' });
  cluster.leader = 'n3';
  expect(await cluster.nodesOf(() => client.atomic(write), 2)).toEqual(['n3', 'n3']);
  expect(cluster.dialed).not.toContain('n2');
});

test.each(['https://n1', 'https://n1.example/v2'])('%s leads only to TLS', async (endpoint) => {
  const cluster = new FakeCluster({ n1: {}, n2: {}, 'n3/a/path': {} });
  cluster.aliases.set(endpoint, 'n1').set('https://n2', 'n2');
  cluster.leader = undefined;
  const client = cluster.open([endpoint]);
  await cluster.run(client.useMembers());
  cluster.change('n1', { state: 'down' });
  expect(await cluster.nodesOf(() => client.get([key]))).toEqual(['https://n2']);
  expect(cluster.dialed).toEqual(new Set([endpoint, 'https://n1', 'https://n2']));
});

test("the owner's nodes stand in for an endpoint of another group", async () => {
  const cluster = new FakeCluster({ a1: {}, b1: { group: 1 } });
  Object.assign(cluster, { leader: 'b1', owner: 1 });
  cluster.aliases.set(url, 'a1');
  const client = cluster.open([url]);
  await cluster.run(client.useMembers());
  cluster.change('a1', { state: 'down' });
  expect(await cluster.nodesOf(() => client.atomic(write))).toEqual(['b1']);
});

test('a consumer learns of new members although its client makes no calls', async () => {
  const { cluster, client } = await setUp();
  const router: Router = Reflect.get(client, 'router');
  const lists: unknown[] = [];
  const unfollow = router.followMembers((members) => lists.push(members));
  cluster.add('n4', {});
  cluster.remove('n2');
  await cluster.clock.advance(15_000);
  expect(lists).toEqual([
    ['n2', 'n3'],
    ['n3', 'n4'],
  ]);
  unfollow();
  cluster.calls.length = 0;
  await cluster.clock.advance(60_000);
  expect(cluster.calls).toEqual([]);
});

test('a consumer tries a member only after every endpoint, and only if it is connected', () => {
  const { clock } = new FakeCluster({});
  const dialed: string[] = [];
  const openChannel = (endpoint: string) =>
    ({
      endpoint,
      isConnected: endpoint !== 'hidden',
      connect: () => Promise.resolve(dialed.push(endpoint) > 0),
    }) as unknown as ClientChannel;
  const route = new ConsumerRoute({
    endpoints: ['e1', 'e2'],
    members: () => ['hidden', 'm1', 'm2'],
    clock,
    openChannel,
  });
  const fail = (): string => {
    const { endpoint } = route.current();
    route.moveOn(failure('UNREACHABLE'));
    return endpoint;
  };
  route.onServed();
  expect([fail(), fail(), dialed.length]).toEqual(['e1', 'e2', 0]);
  expect(Array.from({ length: 6 }, fail)).toEqual(['e1', 'm1', 'e2', 'e1', 'm2', 'e2']);
});
