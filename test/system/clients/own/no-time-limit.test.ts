/** `timeoutMs` may be infinite or huge, in `openKv`, in a call and in an adapter. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { SessionStore } from '../../../../client/adapters/express-session.ts';
import { KeyvKvorum } from '../../../../client/adapters/keyv.ts';
import { RateLimiter } from '../../../../client/adapters/rate-limit.ts';
import { kvorumDriver } from '../../../../client/adapters/unstorage.ts';
import { openKv, type Kv } from '../../../../client/index.ts';
import { openKv as openWebKv } from '../../../../client/web.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../../support/cluster/kv-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
});
afterAll(async () => await cluster.close());

const slowToken = () => new Promise<string>((resolve) => void setImmediate(resolve, token));
const node = () => cluster.node('n1');
const clients: Record<string, (timeoutMs: number) => Promise<Kv>> = {
  gRPC: (timeoutMs) => openKv(node().endpoint, { token, timeoutMs }),
  'a URL and a token function': (timeoutMs) =>
    openKv(`${node().httpUrl}/default`, { token: slowToken, timeoutMs }),
  lazy: (timeoutMs) => openKv(node().httpUrl, { token: slowToken, timeoutMs, lazy: true }),
  web: (timeoutMs) => openWebKv(node().httpUrl, { token: slowToken, timeoutMs }),
  embedded: (timeoutMs) => openKv(':memory:', { timeoutMs }),
};
let runs = 0;

async function useEveryCall(kv: Kv, call: { timeoutMs?: number }): Promise<void> {
  const name = `run${runs++}`;
  const [prefix, key] = [[name], [name, 1]];
  await kv.set(key, { at: 1 }, call);
  await kv.atomic().sum([name, 2], 1n).commit(call);
  await kv.increment([name, 3], 1, call);
  await kv.setExpiry(key, null, call);
  await kv.transaction(async (tx) => void tx.set([name, 4], (await tx.get(key)).value), call);
  await kv.getMany([key], { ...call, consistency: 'eventual' });
  expect(await kv.count({ prefix }, call)).toBe(4);
  await kv.list({ prefix }, call).next();
  for await (const _ of kv.watch([key], call)) break;
  for await (const _ of kv.watchList({ prefix }, call)) break;
  for await (const _ of kv.changes({ prefix }, call)) break;
  await kv.setBlob([name, 5], new Blob([new Uint8Array(100_000)]).stream(), call);
  expect((await kv.getBlob([name, 5], call)).value).toHaveLength(100_000);
  await kv.enqueue(1, { ...call, topic: name });
  const queue = kv.queue(name);
  await (await queue.receive(call)).accept(call);
  await queue.close();
  await kv.schedules(call);
  await kv.createIndex(`by_${name}`, { ...call, on: prefix, fields: ['at'] });
  await kv.dropIndex(`by_${name}`, call);
  await kv.renewToken(call);
  await kv.deleteRange({ prefix }, call);
}

describe.each([Infinity, Number.MAX_VALUE, 2 ** 32])('a timeoutMs of %s', (timeoutMs) => {
  test.each(Object.entries(clients))('works with %s', async (_, open) => {
    await using kv = await open(timeoutMs);
    await useEveryCall(kv, {});
    await using limited = await open(60_000);
    await useEveryCall(limited, { timeoutMs });
    expect(kv.connection.state).toBe('connected');
  });

  test('works in the adapters', async () => {
    const opening = openKv(node().endpoint, { token });
    const options = { kv: opening, timeoutMs, prefix: [`run${runs++}`] };
    const results = await Promise.all([
      new KeyvKvorum(options).set('key', 'value'),
      new RateLimiter({ ...options, limit: 1, windowMs: 1000 }).limit('ada'),
      new SessionStore(options).get('id'),
      kvorumDriver(options).getItem('key'),
    ]);
    (await opening).close();
    expect(results).toMatchObject([true, { allowed: true }, null, null]);
  });
});

test.each([NaN, -1])('openKv refuses a timeoutMs of %s by name', async (timeoutMs) => {
  for (const name of ['gRPC', 'embedded'])
    await expect(clients[name]?.(timeoutMs)).rejects.toThrow('timeoutMs must');
});
