/** Which group a client calls. All groups have the same membership index, and the first has the highest term. */
import { expect, test } from 'vitest';
import { FakeCluster, key, type FakeNode } from '../core/fake-cluster.ts';

function setUp(owner: Partial<FakeNode> = {}) {
  const cluster = new FakeCluster({
    a1: {},
    b1: { group: 1, ...owner },
    b2: { group: 1, ...owner },
    c1: { group: 2 },
  });
  const moveTo = (leader: string): void => {
    Object.assign(cluster, { leader, owner: cluster.nodes.get(leader)?.group });
  };
  moveTo('b2');
  const client = cluster.open(['a1']);
  const write = () => client.atomic({ checks: [], mutations: [] });
  const strong = () => client.get([key]);
  const eventual = () => client.get([key], { consistency: 'eventual' });
  /** Returns the nodes that get a kind of call after four seconds of them. */
  const settled = async (call: () => Promise<unknown>) => {
    for (let step = 0; step < 8; step++) {
      await cluster.run(call());
      await cluster.clock.advance(500);
    }
    return [...new Set(await cluster.nodesOf(call, 4))];
  };
  return { cluster, client, moveTo, write, strong, eventual, settled };
}

test('calls go to the owner, and follow it through every move', async () => {
  const { cluster, moveTo, write, strong, eventual, settled } = setUp();
  for (const leader of ['b2', 'c1', 'a1', 'b2']) {
    moveTo(leader);
    expect(await settled(write)).toEqual([leader]);
    expect(await cluster.nodesOf(strong)).toEqual([leader]);
    expect(await settled(eventual)).toEqual(leader === 'b2' ? ['b1', 'b2'] : [leader]);
  }
  // A former owner may still be sending a list.
  expect(cluster.channels.filter(({ isClosed }) => isClosed)).toEqual([]);
});

test('the endpoint relays while the owner cannot be reached', async () => {
  const { cluster, write, eventual, settled } = setUp({ state: 'hung' });
  expect(await settled(write)).toEqual(['a1']);
  expect(await settled(eventual)).toEqual(['a1']);
  cluster.change('b2', { state: 'up' });
  await cluster.clock.advance(5000);
  expect(await settled(write)).toEqual(['b2']);
});

test('the next leader of the owner is found while the endpoint is down (Z-2)', async () => {
  const { cluster, moveTo, write, settled } = setUp();
  await settled(write);
  for (const name of ['a1', 'b2']) cluster.change(name, { state: 'down' });
  moveTo('b1');
  expect(await cluster.nodesOf(write)).toEqual(['b1']);
});

test('strong reads use the read leases of the owner', async () => {
  const { cluster, strong, settled } = setUp();
  cluster.change('b1', { region: 'eu', holdsReadLease: true });
  cluster.change('b2', { region: 'us', roundTripMs: 90 });
  expect(await settled(strong)).toEqual(['b1']);
});

test('a feed leaves the node that relays it', async () => {
  const { cluster, client, moveTo } = setUp();
  moveTo('c1');
  const feed = client.changes({ prefix: key });
  expect(await cluster.nodesOf(() => feed.next(), 3)).toEqual(['a1', 'c1']);
});

test('a client that is closed during a search leaves no channel open', async () => {
  const { cluster, client, write } = setUp({ state: 'hung' });
  await cluster.run(write());
  client.close();
  await cluster.clock.advance(5000);
  expect(cluster.channels.filter(({ isClosed }) => !isClosed)).toEqual([]);
});
