/** Calls of the web client that start together share a request. */
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { openKv } from '../../../client/web.ts';
import { openMemoryNode } from '../../../node/index.ts';
import { fetchThrough } from '../../support/costs/lockstep-link.ts';
import { seededRandom } from '../../support/seeded-random.ts';

const keys = Array.from({ length: 10 }, (_, at) => ['k'.repeat(100), at]);

/** `bytesMax` is the limit of a proxy. */
async function open({ bytesMax = Infinity, ...options } = {}) {
  const node = await openMemoryNode({ clock: new SystemClock(), random: seededRandom(1) });
  const send = fetchThrough(node.connect());
  const methods = [];
  const fetch = (url, init) => {
    methods.push(url.split('/').at(-1));
    if (init.body.length <= bytesMax) return send(url, init);
    return Promise.resolve(new Response('', { status: 413 }));
  };
  const kv = await openKv('http://127.0.0.1', { token: 'any', fetch, ...options });
  onTestFinished(async () => {
    kv.close();
    await node.close();
  });
  return { kv, methods };
}

async function setAndGet(kv) {
  const results = await Promise.all(keys.map((key, at) => kv.set(key, at)));
  const stamps = results.map(({ versionstamp }) => versionstamp);
  expect(new Set(stamps).size).toBe(keys.length);
  return [
    await Promise.all(keys.map((key) => kv.get(key))),
    keys.map((key, at) => ({ key, value: at, versionstamp: stamps[at] })),
  ];
}

test('ten sets take one request, and so do ten gets', async () => {
  const { kv, methods } = await open();
  const [entries, expected] = await setAndGet(kv);
  expect(entries).toEqual(expected);
  expect(methods).toEqual(['AtomicOnce', 'Get']);
});

test('with a cache mode, each call has its own request', async () => {
  const { kv, methods } = await open({ cache: 'no-store' });
  await setAndGet(kv);
  expect(methods).toHaveLength(2 * keys.length);
});

test('calls that a proxy refuses only together all succeed', async () => {
  const { kv } = await open({ bytesMax: 400 });
  const [entries, expected] = await setAndGet(kv);
  expect(entries).toEqual(expected);
});

test('a set that a proxy refuses fails alone', async () => {
  const { kv } = await open({ bytesMax: 400 });
  const [small, large] = [kv.set(['a'], 1), kv.set(['b'], 'x'.repeat(1000))];
  await expect(large).rejects.toMatchObject({ httpStatus: 413, outcome: 'not-applied' });
  expect(await small).toMatchObject({ ok: true });
});

test('calls on one key keep their order', async () => {
  const { kv } = await open();
  const key = ['a'];
  const calls = [kv.get(key), kv.set(key, 1), kv.get(key), kv.set(key, 2), kv.delete(key)];
  const results = await Promise.all([...calls, kv.get(key)]);
  expect([0, 2, 5].map((at) => results[at].value)).toEqual([null, 1, null]);
});
