/** Tests expiry on real processes: an entry disappears from every node within a second of its deadline, for good. */
import { expect, onTestFailed, test } from 'vitest';
import { encodeKey, type Expiry } from '../../../api/model/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../support/cluster/cluster-process.ts';
import { u64 } from '../../support/storage/kv-fixture.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { Stopwatch } from '../../support/stopwatch.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

async function startCluster(): Promise<TestCluster> {
  const cluster = await TestCluster.start();
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return cluster;
}

function clientOf(nodes: readonly TestNode[]): KvorumClient {
  const endpoints = nodes.map(({ endpoint }) => endpoint);
  return new KvorumClient({ endpoints, timeoutMs: 10_000 }, { clock: systemClock });
}

async function set(client: KvorumClient, name: string, expiry?: Expiry): Promise<void> {
  const base = { kind: 'set', key: encodeKey([name]), value: u64(1n) } as const;
  const mutations = [expiry === undefined ? base : { ...base, expiry }];
  expect((await client.atomic({ checks: [], mutations })).kind).toBe('committed');
}

/** Returns those of `names` that `node` has. It uses eventual reads, which append nothing to the log. */
async function seenBy(node: TestNode, names: readonly string[]): Promise<readonly string[]> {
  const client = clientOf([node]);
  try {
    const keys = names.map((name) => encodeKey([name]));
    const { entries } = await client.read(keys, { consistency: 'eventual' });
    return names.filter((_, at) => entries[at]?.versionstamp !== undefined);
  } finally {
    client.close();
  }
}

test('entries remain until their deadline, and leave an idle cluster within a second of it', async () => {
  await using cluster = await startCluster();
  const client = clientOf(cluster.nodes);
  const names = ['span', 'time', 'kept', 'longer'];
  await set(client, 'kept', { kind: 'in', ms: 1500 });
  await set(client, 'longer', { kind: 'in', ms: 1500 });
  await set(client, 'kept');
  await set(client, 'longer', { kind: 'in', ms: 600_000 });
  await set(client, 'past', { kind: 'at', ms: 1 });
  await using stopwatch = new Stopwatch();
  const setAt = Date.now();
  await set(client, 'span', { kind: 'in', ms: 1500 });
  await set(client, 'time', { kind: 'at', ms: Date.now() + 1500 });
  const acknowledgedAt = Date.now();
  // The start of the last read that found one, so that a slow read cannot count as a late expiry.
  let seenAt = acknowledgedAt;
  const goneAt = await Promise.all(
    cluster.nodes.map(async (node) => {
      // A node may lag, and an entry that has not arrived yet looks like one that has expired.
      await cluster.waitForCatchUp(node);
      await waitFor('the entries to expire', async () => {
        const askedAt = Date.now();
        const isGone = (await seenBy(node, names)).join() === 'kept,longer';
        if (!isGone) seenAt = Math.max(seenAt, askedAt);
        return isGone;
      });
      return Date.now();
    }),
  );
  expect(Math.min(...goneAt)).toBeGreaterThanOrEqual(setAt + 1500);
  expect(stopwatch.elapsed(acknowledgedAt + 1500, seenAt)).toBeLessThanOrEqual(1000);
  const [past] = await client.get([encodeKey(['past'])]);
  expect(past?.versionstamp).toBeUndefined();
  client.close();
});

test('an entry expires although the leader is killed first, and stays expired after a full restart', async () => {
  await using cluster = await startCluster();
  const client = clientOf(cluster.nodes);
  await set(client, 'k', { kind: 'in', ms: 1500 });
  await set(client, 'stays');
  const leader = await cluster.waitForLeader();
  await leader.kill();
  await cluster.waitForLeader();
  const left = cluster.nodes.filter((node) => node.isRunning);
  for (const node of left) {
    await waitFor('the entry to expire', async () =>
      (await seenBy(node, ['k', 'stays'])).join() === 'stays' ? true : undefined,
    );
  }
  for (const node of left) await node.kill();
  for (const node of cluster.nodes) node.start();
  await cluster.waitForLeader();
  const check = { key: encodeKey(['k']), versionstamp: undefined };
  const absent = await client.atomic({ checks: [check], mutations: [] });
  expect(absent.kind).toBe('committed');
  for (const node of cluster.nodes) {
    await cluster.waitForCatchUp(node);
    expect(await seenBy(node, ['k', 'stays'])).toEqual(['stays']);
  }
  client.close();
});
