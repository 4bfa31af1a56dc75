/** Tests sessions on real processes: a retried write is applied once, whichever node leads or receives it. */
import {
  AtomicRequest,
  AtomicResponse,
  OpenSessionRequest,
  OpenSessionResponse,
} from '../../../protos/gen/kv.ts';
import { expect, onTestFailed, test } from 'vitest';
import { Channel } from '../../../client/transport/channel.ts';
import { decodeAtomicResponse, encodeAtomicRequest } from '../../../client/core/codec/kv-codec.ts';
import type { AtomicOutcome } from '../../../client/core/codec/kv-codec.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { encodeKey, encodeMutation, type SessionRequest } from '../../../api/model/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../support/cluster/cluster-process.ts';
import { u64 } from '../../support/storage/kv-fixture.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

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

async function startCluster(): Promise<TestCluster> {
  const cluster = await TestCluster.start();
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return cluster;
}

/** Makes one attempt, on this node only. */
async function call(node: TestNode, method: string, request: Uint8Array): Promise<Uint8Array> {
  const channel = new Channel(node.endpoint, {}, { clock: systemClock });
  try {
    const timing = { deadline: Date.now() + 10_000 };
    // A cluster may have a leader before all of its nodes have started.
    await waitFor(`the start of ${node.name}`, async () => await node.status());
    await waitFor(`a connection to ${node.name}`, async () =>
      (await channel.connect(timing.deadline)) ? true : undefined,
    );
    return await channel.unary(`/kvorum.kv.v1.KV/${method}`, request, timing);
  } finally {
    channel.close();
  }
}

async function openSession(node: TestNode, ttlMs: number): Promise<number> {
  const request = OpenSessionRequest.encode({ ttlMs }).finish();
  return OpenSessionResponse.decode(await call(node, 'OpenSession', request)).session;
}

async function send(node: TestNode, session: SessionRequest): Promise<AtomicOutcome> {
  return decodeAtomicResponse(await call(node, 'Atomic', encodeAtomicRequest(increment, session)));
}

function readCount(entry: { readonly value: { readonly bytes: Uint8Array } | undefined }): bigint {
  return Buffer.from(entry.value?.bytes ?? new Uint8Array(8)).readBigUInt64LE();
}

test('a retry gets the original result from every node, even after the leader dies', async () => {
  await using cluster = await startCluster();
  const [receiver] = cluster.nodes;
  if (receiver === undefined) throw new Error('no nodes');
  const id = await openSession(receiver, 60_000);
  const session = { id, seq: 1, ackedUpTo: 0 };
  const first = await send(receiver, session);
  expect(first.kind).toBe('committed');
  for (const node of cluster.nodes) expect(await send(node, session)).toEqual(first);
  await (await cluster.waitForLeader()).kill();
  await cluster.waitForLeader();
  const left = cluster.nodes.filter((node) => node.isRunning);
  for (const node of left) expect(await send(node, session)).toEqual(first);
  const endpoints = left.map(({ endpoint }) => endpoint);
  const client = new KvorumClient({ endpoints, timeoutMs: 10_000 }, { clock: systemClock });
  const [entry] = await client.get([counter]);
  expect(entry && readCount(entry)).toBe(1n);
  client.close();
});

test('an idempotency key gets one result from all nodes at once, and after the leader dies', async () => {
  await using cluster = await startCluster();
  const leader = await cluster.waitForLeader();
  const followers = cluster.nodes.filter((node) => node !== leader);
  const mutations = [encodeMutation({ kind: 'increment', key: counter, value: u64(1n) })];
  const once = async (node: TestNode, fields = {}, method = 'AtomicOnce') => {
    const request = { mutations, idempotencyKey: Buffer.from('a'), ...fields };
    return AtomicResponse.decode(await call(node, method, AtomicRequest.encode(request).finish()));
  };
  const [first, ...others] = await Promise.all(cluster.nodes.map((node) => once(node)));
  expect(first?.committed?.counters[0]?.value?.data[0]).toBe(1);
  expect(others).toEqual([first, first]);
  for (const [fields, code, method] of [
    [{ mutations: [] }, 'IDEMPOTENCY_KEY_REUSED'],
    [{}, 'INVALID_REQUEST', 'Atomic'],
    [{ idempotencyKey: undefined }, 'INVALID_REQUEST'],
    [{ session: { id: 1, seq: 1 } }, 'INVALID_REQUEST'],
    [{ idempotencyKey: Buffer.alloc(257) }, 'LIMIT_EXCEEDED'],
  ] as const) {
    await expect(once(followers[0] ?? leader, fields, method)).rejects.toMatchObject({ code });
  }
  await leader.kill();
  await cluster.waitForLeader();
  for (const node of followers) {
    expect(await once(node)).toEqual(first);
    const late = await once(node, { idempotencyKey: Buffer.from('b'), idempotencyDeadlineMs: 1 });
    expect(late.outOfWindow?.nowMs).toBeGreaterThan(1e12);
    const next = await once(node, { idempotencyKey: Buffer.from('c') });
    expect(next.committed?.counters[0]?.value?.data[0]).toBe(2);
  }
});

test('an unused session expires in an idle cluster (X-4)', async () => {
  await using cluster = await startCluster();
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('no nodes');
  const id = await openSession(node, 1000);
  // A sequence number too far ahead is refused without renewing the session.
  const probe = async (): Promise<string> =>
    await send(node, { id, seq: 1000, ackedUpTo: 0 }).then(
      () => 'a response',
      (error: unknown) => (error instanceof KvorumCallError ? error.code : String(error)),
    );
  expect(await probe()).toBe('SESSION_MISUSE');
  await waitFor('the session to expire', async () =>
    (await probe()) === 'SESSION_EXPIRED' ? true : undefined,
  );
});
