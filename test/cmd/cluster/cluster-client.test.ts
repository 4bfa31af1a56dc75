import { expect, test } from 'vitest';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { SystemClock } from '../../../base/system.ts';
import { encodeKey, latestClusterVersion } from '../../../api/model/index.ts';
import { SingleNode } from '../single-node.ts';

/** A reserved port on which nothing listens. */
const unreachable = '127.0.0.1:1';

test('data calls fail over between endpoints, but status queries only the given one', async () => {
  await using single = await SingleNode.start();
  const endpoints = [unreachable, single.endpoint];
  const client = new ClusterClient({ endpoints, timeoutMs: 5_000 }, { clock: new SystemClock() });
  const key = encodeKey(['k']);
  const value = { encoding: 'bytes', bytes: Buffer.from('v') } as const;
  const request = { checks: [], mutations: [{ kind: 'set', key, value }] } as const;
  await client.atomic(request, { exactlyOnce: false });
  const { entries: found, readAt } = await client.read([key], { consistency: 'strong' });
  expect(Buffer.from(found[0]?.value?.bytes ?? []).toString()).toBe('v');
  expect(readAt).toEqual({ versionstamp: found[0]?.versionstamp, stalenessMs: 0 });
  const chunks = client.list({
    prefix: encodeKey([]),
    reverse: false,
    keysOnly: true,
    consistency: 'strong',
  });
  for await (const { entries } of chunks) {
    expect(entries.map((entry) => Buffer.from(entry.key))).toEqual([Buffer.from(key)]);
  }
  expect(await client.status(single.endpoint)).toMatchObject({ name: 'n1', role: 'leader' });
  await expect(client.status(unreachable)).rejects.toThrow(`no connection to ${unreachable}`);
  client.close();
});

test('an exactly-once write closes its session', async () => {
  await using single = await SingleNode.start();
  const endpoints = [unreachable, single.endpoint];
  const client = new ClusterClient({ endpoints, timeoutMs: 5_000 }, { clock: new SystemClock() });
  const key = encodeKey(['k']);
  // Raising the version takes entries too.
  await expect.poll(() => single.node.status().clusterVersion).toBe(latestClusterVersion);
  const before = single.node.status().appliedIndex;
  const request = { checks: [], mutations: [{ kind: 'delete', key }] } as const;
  const result = await client.atomic(request, { exactlyOnce: true });
  expect(result.kind).toBe('committed');
  // One entry each to open the session, write, and close it.
  expect(single.node.status().appliedIndex).toBe(before + 3);
  client.close();
});

test('status can query a member that is not among the endpoints', async () => {
  await using single = await SingleNode.start();
  const alias = single.endpoint.replace('127.0.0.1', 'localhost');
  const options = { endpoints: [alias], timeoutMs: 5_000 };
  const client = new ClusterClient(options, { clock: new SystemClock() });
  await client.status(alias);
  for (const round of [1, 2]) {
    expect([round, await client.status(single.endpoint)]).toMatchObject([round, { name: 'n1' }]);
  }
  client.close();
});
