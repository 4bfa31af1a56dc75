/** A node whose state was modified on disk must detect the divergence and stop serving (H-2). */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFailed, test } from 'vitest';
import { Channel } from '../../../../client/transport/channel.ts';
import { encodeAtomicRequest, encodeGetRequest } from '../../../../client/core/codec/kv-codec.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import { LevelEngine } from '../../../../storage/engine/level-engine.ts';
import { CheckedEngine } from '../../../../storage/kv/checked-engine.ts';
import {
  metaAppliedKey,
  textOfBytes,
  userDataPrefix,
} from '../../../../storage/kv/model/keyspace.ts';
import {
  decodeRecord,
  encodeRecord,
  recordVersionstamp,
} from '../../../../storage/kv/model/record.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { readData, writeData } from '../../../support/cluster/drill-data.ts';
import { drill } from '../../../support/cluster/drill.ts';
import { u64 } from '../../../support/storage/kv-fixture.ts';
import { systemClock } from '../../../support/rpc/peer-nodes.ts';
import { KvorumClient } from '../../../../client/transport/client.ts';

const counter = encodeKey(['counter']);
const increment = {
  checks: [],
  mutations: [
    {
      kind: 'sum',
      key: counter,
      value: u64(1n),
      min: new Uint8Array(),
      max: new Uint8Array(),
      clamp: false,
    },
  ],
} as const;

async function startCluster(nodeOptions: readonly string[] = []): Promise<TestCluster> {
  const cluster = await TestCluster.start(3, { nodeOptions });
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return cluster;
}

function clientOf(nodes: readonly TestNode[]): KvorumClient {
  const endpoints = nodes.map(({ endpoint }) => endpoint);
  return new KvorumClient({ endpoints, timeoutMs: 10_000 }, { clock: systemClock });
}

/** Makes one call to `node` itself; a client would follow the redirect to the leader. */
async function callDirectly(node: TestNode, method: string, request: Uint8Array): Promise<unknown> {
  const channel = new Channel(node.endpoint, {}, { clock: systemClock });
  const deadline = systemClock.wall() + 10_000;
  try {
    expect(await channel.connect(deadline)).toBe(true);
    return await channel.unary(`/kvorum.kv.v1.KV/${method}`, request, { deadline });
  } finally {
    channel.close();
  }
}

/** Returns the LevelDB directory under `directory`, recognised by its MANIFEST file. */
function findEngine(directory: string): string {
  const found = readdirSync(directory, { recursive: true, encoding: 'utf8' }).find((path) =>
    /(?:^|\/)MANIFEST-\d+$/.test(path),
  );
  if (found === undefined) throw new Error(`no LevelDB under ${directory}`);
  return join(directory, found, '..');
}

/** Overwrites the counter on the disk of a stopped node, bypassing the log. */
async function falsifyCounter(node: TestNode, value: bigint): Promise<void> {
  const path = findEngine(join(node.dataDirectory, 'state'));
  const level = await LevelEngine.open({ path }, { clock: systemClock });
  const engine = new CheckedEngine(level, metaAppliedKey);
  const key = userDataPrefix(0) + textOfBytes(counter);
  const record = engine.get(key) ?? '';
  expect(decodeRecord(record).value.encoding).toBe('le64');
  const falsified = encodeRecord(u64(value), recordVersionstamp(record));
  await engine.write([{ kind: 'put', key, value: falsified }]);
  await engine.close();
}

async function add(client: KvorumClient, count: number): Promise<void> {
  await Promise.all(Array.from({ length: count }, async () => await client.atomic(increment)));
}

async function readCounter(client: KvorumClient): Promise<bigint> {
  const [entry] = await client.get([counter]);
  return Buffer.from(entry?.value?.bytes ?? new Uint8Array(8)).readBigUInt64LE();
}

test('a node whose state was falsified fences itself and reports it, while the others serve', async () => {
  await using cluster = await startCluster();
  const victim = await cluster.waitForFollower();
  const others = cluster.nodes.filter((node) => node !== victim);
  const client = clientOf(others);
  await add(client, 10);
  await cluster.waitForCatchUp(victim);
  victim.process.signal('SIGTERM');
  await victim.process.exited;
  await falsifyCounter(victim, 1_000_000n);
  victim.start();
  await cluster.waitForCatchUp(victim);
  // A watch on that node first gets the false value, and after the fence the true one from another node.
  const watcher = clientOf([victim, ...others]);
  const counts: bigint[] = [];
  const end = new AbortController();
  const watching = (async () => {
    for await (const { entries } of watcher.watch([counter], { signal: end.signal })) {
      counts.push(Buffer.from(entries[0]?.value?.bytes ?? []).readBigUInt64LE());
    }
  })();
  await waitFor('the watch to begin', () => counts[0]);
  expect(counts[0]).toBe(1_000_000n);
  // These writes pass the next index at which the nodes compare state hashes.
  await add(client, 300);

  const own = clientOf([victim]);
  const fence = await waitFor('the node to fence itself', async () => {
    return (await own.status(victim.endpoint)).divergence.fence;
  });
  expect(fence.index % 256).toBe(0);
  expect(fence.hash).not.toBe(fence.quorumHash);
  for (const consistency of ['strong', 'eventual'] as const) {
    const reading = callDirectly(victim, 'Get', encodeGetRequest([counter], { consistency }));
    await expect(reading).rejects.toMatchObject({ code: 'DIVERGED' });
  }
  await expect(
    callDirectly(victim, 'Atomic', encodeAtomicRequest(increment)),
  ).rejects.toMatchObject({
    code: 'DIVERGED',
    outcome: 'not-applied',
  });
  const lines = victim.process.output.split('\n').filter((line) => line.includes(fence.hash));
  expect(lines.map((line) => JSON.parse(line) as unknown)).toContainEqual(
    expect.objectContaining({ level: 'error', ...fence }),
  );

  await waitFor('the watch to deliver the true value', () =>
    counts.at(-1) === 310n ? true : undefined,
  );
  end.abort();
  await watching;

  // The other nodes keep serving, even to a client that tries the fenced node first.
  const all = clientOf([victim, ...others]);
  await all.atomic(increment);
  expect(await readCounter(all)).toBe(311n);
  const leader = await cluster.waitForLeader();
  const { divergence } = await all.status(leader.endpoint);
  expect(divergence.diverged).toEqual([(await own.status(victim.endpoint)).nodeId]);

  // The fence survives a restart, even when too few other nodes run to outvote the hash again.
  const [absent, present] = others;
  for (const node of cluster.nodes) await node.kill();
  for (const node of cluster.nodes) if (node !== absent) node.start();
  expect(await cluster.waitForLeader()).toBe(present);
  for (const consistency of ['strong', 'eventual'] as const) {
    await expect(own.get([counter], { consistency })).rejects.toMatchObject({ code: 'DIVERGED' });
  }
  expect((await own.status(victim.endpoint)).divergence.fence).toEqual(fence);
  expect(await readCounter(all)).toBe(311n);
  for (const each of [client, own, all, watcher]) each.close();

  absent?.start();
  const intact = await cluster.waitForLeader();
  await writeData(intact, 'default', 'first');
  const expected = await readData(intact);
  await drill('runbook.md#a-node-has-diverged', async (run) => {
    await run(victim);
    return [victim, expected];
  });
  await callDirectly(victim, 'Get', encodeGetRequest([counter], { consistency: 'eventual' }));
});

test('with auto-heal, a diverged node rebuilds its state', async () => {
  await using cluster = await startCluster(['--auto-heal']);
  const victim = await cluster.waitForFollower();
  const client = clientOf(cluster.nodes.filter((node) => node !== victim));
  await add(client, 10);
  await cluster.waitForCatchUp(victim);
  victim.process.signal('SIGTERM');
  await victim.process.exited;
  await falsifyCounter(victim, 1_000_000n);
  victim.start();
  await add(client, 300);
  await waitFor(
    'the rebuild',
    () => victim.process.output.includes('the state is rebuilt') || undefined,
  );
  const own = clientOf([victim]);
  expect((await own.status(victim.endpoint)).divergence.fence).toBeUndefined();
  expect(await readCounter(own)).toBe(310n);
  for (const each of [client, own]) each.close();
});
