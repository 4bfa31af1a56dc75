/** Runs the workload of `kvorum chaos` on a real cluster: killing the leader must fail none of its checks. */
import { randomFillSync } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { expect, onTestFailed, onTestFinished, test, vi } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { AtomicRequest } from '../../../../protos/gen/kv.ts';
import { CounterWorkload } from '../../../../verify/chaos/workload/counter.ts';
import type { Row } from '../../../../verify/chaos/checks/indexes.ts';
import { clientReader, clientWriter } from '../../../../verify/chaos/workload/index-transports.ts';
import { IndexWorkload } from '../../../../verify/chaos/workload/indexes.ts';
import { jsonAdder, webAdder } from '../../../../verify/chaos/workload/keyed-adders.ts';
import type { CallSample } from '../../../../verify/chaos/record.ts';
import { startWorkload } from '../../../../verify/chaos/workload/workload.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../../support/cluster/kv-cluster.ts';

/** Writes per transport, both before and after the leader is killed. */
const writesMin = 25;
/** An idle machine needs about a second. */
const writesMsMax = 60_000;
const transports = ['grpc', 'client', 'kv-connect'] as const;

function isWrite({ kind, outcome }: CallSample): boolean {
  return kind === 'write' && outcome === 'done';
}

test('a cluster that loses its leader passes every workload check', async () => {
  await using cluster = await startKvCluster();
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  const samples: CallSample[] = [];
  const beganAt = performance.now();
  const now = (): number => performance.now() - beganAt;
  const load = await startWorkload({
    hasQuorum: () => true,
    target: {
      endpoints: cluster.nodes.map(({ endpoint }) => endpoint),
      httpUrls: cluster.nodes.map(({ httpUrl }) => httpUrl),
      token,
    },
    seed: 1,
    clients: 6,
    bulkMiB: 4,
    now,
    onCall: (sample) => samples.push(sample),
  });
  const writesSince = async (time: number): Promise<void> => {
    const hasWritten = (transport: CallSample['transport']): boolean =>
      samples.filter((call) => isWrite(call) && call.transport === transport && call.at > time)
        .length >= writesMin;
    const probe = (): true | undefined => transports.every(hasWritten) || undefined;
    await waitFor('writes over every transport', probe, writesMsMax);
  };
  await writesSince(0);
  const leader = await cluster.waitForLeader();
  await leader.kill();
  await writesSince(now());
  leader.start();
  await cluster.waitForCatchUp(leader);
  await load.stop();
  const results = await load.check();
  expect(results.filter(({ passed }) => !passed)).toEqual([]);
  expect(results.map(({ name }) => name)).toEqual([
    'linearizability',
    'durability',
    'bank',
    'exactly once',
    'exactly once, small client',
    'exactly once, JSON',
    'queue',
    'queue order',
    'changes',
    'watch',
    'indexes',
    'bookings',
    'agreement',
    'bulk data',
  ]);
  expect(load.histories.map(({ space }) => space)).toContain('registers-0');
});

test('the index workload catches a stale page, and a unique index that refuses nothing', async () => {
  await using cluster = await startKvCluster({ count: 1 });
  await using kv = await openKv({ endpoints: [cluster.node('n1').endpoint], token });
  const { list } = clientReader('', kv);
  const pages = new Map<string, readonly Row[]>();
  const cached = async (index: string) => {
    const page = pages.get(index) ?? (await list(index));
    pages.set(index, page);
    return page;
  };
  const start = async (read: typeof list) => {
    const readers = [{ name: 'a cache', list: read }];
    return await IndexWorkload.start(kv, {
      kvs: [kv],
      writers: [clientWriter(kv)],
      readers,
      seed: 1,
      pauseMs: 10,
    });
  };
  const stale = await start(cached);
  try {
    await waitFor('a stale page', () => stale.violations[0]);
  } finally {
    await stale.stop();
  }
  expect(stale.violations[0]).toContain('through a cache: it has');
  expect((await stale.check()).passed).toBe(false);

  vi.spyOn(kv, 'createIndex')
    .mockRejectedValue(new Error('off'))
    .mockResolvedValueOnce()
    .mockResolvedValueOnce();
  await kv.dropIndex('by_email');
  const lax = await start(async () => await Promise.reject(new Error('off')));
  try {
    await waitFor('two owners', () => lax.violations[0]);
  } finally {
    await lax.stop();
  }
  expect(lax.violations[0]).toContain('has two owners');
});

/** The small client's method requires a key, so each of its attempts gets another. */
function dropKey(request: RequestInit): RequestInit {
  const headers = new Headers(request.headers);
  headers.delete('idempotency-key');
  if (!(request.body instanceof Uint8Array)) return { ...request, headers };
  const body = Buffer.from(request.body);
  const { idempotencyKey } = AtomicRequest.decode(body.subarray(5));
  return {
    ...request,
    body: randomFillSync(body, body.indexOf(idempotencyKey), idempotencyKey.length),
  };
}

test('when responses are lost, the counter catches a client that drops its idempotency key', async () => {
  await using cluster = await startKvCluster({ count: 1 });
  const { endpoint, httpUrl } = cluster.node('n1');
  await using kv = await openKv({ endpoints: [endpoint], token });
  const send = fetch;
  const spy = vi.spyOn(globalThis, 'fetch');
  onTestFinished(() => spy.mockRestore());
  for (const adder of [webAdder, jsonAdder]) {
    for (const keepsKey of [true, false]) {
      let responses = 0;
      spy.mockImplementation(async (url, request = {}) => {
        const response = await send(url, keepsKey ? request : dropKey(request));
        if (responses++ % 2 === 1) return response;
        await response.arrayBuffer();
        throw new TypeError('fetch failed');
      });
      const counter = new CounterWorkload(`${adder.name}-${keepsKey}`, [adder([httpUrl], token)]);
      await expect.poll(() => responses).toBeGreaterThan(5);
      await counter.stop();
      const { passed, text } = await counter.check(kv);
      expect([passed, text.includes('applied twice')]).toEqual([keepsKey, !keepsKey]);
    }
  }
});
