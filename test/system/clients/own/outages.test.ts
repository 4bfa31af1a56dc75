/** The order of calls and the state of a connection, on a real node that comes and goes. */
import { expect, test } from 'vitest';
import { KeyvKvorum } from '../../../../client/adapters/keyv.ts';
import { openKv } from '../../../../client/index.ts';
import { openKv as openWebKv } from '../../../../client/web.ts';
import { clusterToken as token, startKvCluster } from '../../../support/cluster/kv-cluster.ts';

const timeoutMs = 60_000;
const key = ['notes', 1];

test('clients and adapters that begin during an outage work once the node is up', async () => {
  await using cluster = await startKvCluster({ count: 1 });
  const [node] = cluster.nodes;
  await node.kill();
  const early = openKv(node.httpUrl, { token, timeoutMs: 2000 });
  const cache = new KeyvKvorum({ kv: early, timeoutMs, failFast: false });
  const clients = await Promise.all([
    openKv(node.endpoint, { token, timeoutMs, lazy: true }),
    openKv(node.httpUrl, { token, timeoutMs, lazy: true }),
    openWebKv(node.httpUrl, { token, timeoutMs, lazy: true }),
  ]);
  const states = () => clients.map(({ connection }) => connection.state);
  const calls = clients.map((kv, at) => {
    const watch = kv
      .watch([['absent']])
      .getReader()
      .read();
    const saves = [1, 2, 3].map((value) => kv.set([...key, at], value));
    return Promise.all([kv.get([...key, at]), watch, ...saves]);
  });
  await expect(early).rejects.toMatchObject({ code: 'UNREACHABLE' });
  await expect.poll(states).toEqual(['offline', 'offline', 'offline']);
  node.start();
  expect((await Promise.all(calls)).map(([{ value }]) => value)).toEqual([3, 3, 3]);
  expect(states()).toEqual(['connected', 'connected', 'connected']);
  await cache.set('page', 'text');
  expect(await cache.get('page')).toBe('text');
  await Promise.all(clients.map((kv) => kv[Symbol.asyncDispose]()));

  await using wrong = await openKv(node.httpUrl, { token: 'a-wrong-token', timeoutMs, lazy: true });
  await expect(wrong.get(key)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
});

test('a write of unknown outcome that arrives late does not replace its successor', async () => {
  await using cluster = await startKvCluster({ count: 1 });
  const stop = new AbortController();
  let late: (() => Promise<string>) | undefined;
  const delaying = async (url, init) => {
    if (late) return await fetch(url, init);
    late = () => fetch(url, { ...init, signal: undefined }).then((response) => response.text());
    stop.abort();
    throw new TypeError('fetch failed');
  };
  await using kv = await openWebKv(cluster.nodes[0].httpUrl, { token, timeoutMs, fetch: delaying });
  const lost = kv.set(key, 'old', { signal: stop.signal });
  await expect(lost).rejects.toMatchObject({ outcome: 'unknown' });
  await kv.set(key, 'new');
  await late?.();
  expect((await kv.get(key)).value).toBe('new');
});
