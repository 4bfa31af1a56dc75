/** Eventual reads see the client's own writes, and never go back in time. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import { SeenCommits } from '../../../../client/core/streams/seen-commits.ts';
import { readingAtLeast } from '../../../../rpc/codec/read-options.ts';
import { versionstampWithin } from '../../../../api/model/index.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { FakeCluster, key, stamp } from '../fake-cluster.ts';
import type { KvorumClient } from '../../../../client/transport/client.ts';

const eventual = { consistency: 'eventual' } as const;
const write = { checks: [], mutations: [] };

const reads: Record<string, (client: KvorumClient) => Promise<unknown>> = {
  get: async (client) => await client.get([key], eventual),
  list: async (client) => await client.list({ prefix: key, ...eventual }).next(),
  blob: async (client) => await client.blobs.read(key, eventual).next(),
};

/** Returns the minimum that the client sends with its next eventual read. */
async function boundOf(cluster: FakeCluster, client: KvorumClient, options = {}) {
  await cluster.run(client.get([key], { ...eventual, ...options }));
  return cluster.calls.findLast(({ method }) => method === 'Get')?.atLeast;
}

test('the client keeps the highest of any versionstamps, as a node reads them', async () => {
  const position = fc.tuple(fc.integer({ min: 1, max: 2 ** 48 }), fc.nat(65_535));
  const property = fc.property(fc.array(position, { minLength: 1 }), (positions) => {
    const seen = new SeenCommits(new ManualClock(), true);
    for (const [index, order] of positions) {
      seen.add(order === 0 ? stamp(index) : versionstampWithin(asLogIndex(index), order));
    }
    const atLeast = Math.max(...positions.map(([index]) => index));
    expect(readingAtLeast(seen.versionstamp)).toMatchObject({ atLeast });
  });
  await fc.assert(property, { seed: 44 });
});

test.each<[string, number | undefined, number, (client: KvorumClient) => Promise<unknown>]>([
  ['a commit', 5, 11, async (client) => await client.atomic(write)],
  ['a strong get of an entry', 5, 5, async (client) => await client.get([key])],
  ['a get of an absent key', undefined, 10, async (client) => await client.get([key])],
  ['a list', 5, 10, async (client) => await client.list({ prefix: key }).next()],
  ['a blob', 5, 5, async (client) => await client.blobs.read(key).next()],
  [
    'a blob with a minimum',
    5,
    8,
    async (client) =>
      await client.blobs.read(key, { ...eventual, atLeastVersionstamp: stamp(8) }).next(),
  ],
  ['an absent blob', undefined, 10, async (client) => await client.blobs.read(key).next()],
  ['a watch', 5, 5, async (client) => await client.watch([key]).next()],
  ['a feed', 5, 10, async (client) => await client.changes({ prefix: key }).next()],
])('what %s shows is the minimum of later reads', async (_, writtenAt, bound, call) => {
  const cluster = new FakeCluster({ n1: {} });
  cluster.writtenAt = writtenAt;
  const client = cluster.open(['n1']);
  await cluster.run(call(client));
  expect(client.seenVersionstamp).toEqual(stamp(bound));
  expect(await boundOf(cluster, client)).toBe(bound);
});

test('a strong read carries no minimum, and one from a lease holder does not lower it', async () => {
  const cluster = new FakeCluster({
    us: { region: 'us', roundTripMs: 100 },
    eu: { region: 'eu', holdsReadLease: true, stuckAt: 10 },
  });
  const client = await cluster.openMeasured('eu');
  await cluster.run(client.atomic(write));
  await cluster.run(client.list({ prefix: key }).next());
  expect(cluster.calls.findLast(({ method }) => method === 'List')).toEqual({
    node: 'eu',
    method: 'List',
  });
  expect(client.seenVersionstamp).toEqual(stamp(11));
});

test.each(
  Object.entries(reads).flatMap(([name, read]) => [
    { name, read, isReleased: false },
    { name, read, isReleased: true },
  ]),
)(
  'a $name leaves a node that lacks its write (released: $isReleased)',
  async ({ name, read, isReleased }) => {
    const cluster = new FakeCluster({ n1: { isReleased }, n2: { isReleased } });
    // Released nodes name no members, and a stream does not go to the leader.
    const client = await cluster.openMeasured(
      'n2',
      ...(isReleased && name === 'blob' ? ['n1'] : []),
    );
    cluster.change('n2', { stuckAt: 10 });
    await cluster.run(client.atomic(write));
    const startedAt = cluster.clock.monotonic();
    expect(await cluster.nodesOf(async () => await read(client))).toEqual(['n1', 'n2']);
    expect(cluster.clock.monotonic() - startedAt).toBeLessThan(2200);
    expect(cluster.calls.findLast(({ method }) => method !== 'Probe')?.atLeast).toBe(11);
  },
);

test('without a quorum, reads go on if a node has what the client saw, and otherwise say how to opt out', async () => {
  const cluster = new FakeCluster({ n1: {}, n2: {}, n3: {} });
  const [reader, writer] = [await cluster.openMeasured('n2'), await cluster.openMeasured('n2')];
  cluster.change('n2', { stuckAt: 9 });
  await cluster.run(reader.get([key]));
  await cluster.run(writer.atomic(write));
  for (const name of ['n1', 'n3']) cluster.change(name, { state: 'down' });
  cluster.change('n2', { stalenessMs: 60_000 });

  expect(await boundOf(cluster, reader)).toBe(5);
  await expect(cluster.run(writer.get([key], eventual))).rejects.toMatchObject({
    code: 'TOO_STALE',
    message: expect.stringContaining('monotonic: false') as string,
  });
  expect(await boundOf(cluster, writer, { monotonic: false })).toBeUndefined();
  expect(writer.seenVersionstamp).toEqual(stamp(11));
});

test('a client that opts out sends a minimum only on request', async () => {
  const cluster = new FakeCluster({ n1: {} });
  const client = cluster.open(['n1'], false);
  await cluster.run(client.atomic(write));
  expect(await boundOf(cluster, client)).toBeUndefined();
  expect(await boundOf(cluster, client, { monotonic: true })).toBe(11);
});

test("the program's versionstamp counts if it is higher, and for later reads too", async () => {
  const cluster = new FakeCluster({ n1: {} });
  const client = await cluster.openMeasured('n1');
  expect(await boundOf(cluster, client, { atLeastVersionstamp: stamp(2) })).toBe(5);
  expect(await boundOf(cluster, client, { atLeastVersionstamp: stamp(8) })).toBe(8);
  expect(await boundOf(cluster, client)).toBe(8);
});

test('a versionstamp that no node has fails its own read, and affects no other', async () => {
  const cluster = new FakeCluster({ us: { region: 'us', roundTripMs: 30 }, eu: { region: 'eu' } });
  const client = await cluster.openMeasured('eu');
  const failed = client
    .get([key], { ...eventual, atLeastVersionstamp: stamp(999) })
    .catch((error: unknown) => error);
  await cluster.clock.advance(600);
  expect(await cluster.nodesOf(async () => await client.get([key], eventual))).toEqual(['eu']);
  expect(await cluster.run(failed)).toMatchObject({ code: 'TOO_STALE', message: 'TOO_STALE' });
  expect(await boundOf(cluster, client)).toBe(5);
});

test('reads go on after the data directories were replaced with older copies', async () => {
  const cluster = new FakeCluster({ n1: {} });
  const client = await cluster.openMeasured('n1');
  await cluster.run(client.atomic(write));
  await cluster.clock.advance(30_000);
  cluster.commitIndex = 7;
  expect(await boundOf(cluster, client)).toBe(7);
});

test('a node that is only behind does not make the client forget a commit', () => {
  const clock = new ManualClock();
  const seen = new SeenCommits(clock, true);
  seen.add(stamp(11));
  const now = clock.monotonic();
  seen.rewindIfLost({ appliedIndex: 10, stalenessMs: 0 }, now);
  seen.rewindIfLost({ appliedIndex: 10, stalenessMs: 59_000 }, now + 60_000);
  seen.rewindIfLost({ appliedIndex: 10, stalenessMs: Infinity }, now + 60_000);
  expect(seen.index).toBe(11);
});
