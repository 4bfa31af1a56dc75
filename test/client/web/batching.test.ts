/** Calls of the web client that start together share a request. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { openKv } from '../../../client/web.ts';
import { openMemoryNode } from '../../../node/index.ts';
import { fetchThrough } from '../../support/costs/lockstep-link.ts';
import { seededRandom } from '../../support/seeded-random.ts';

const keys = Array.from({ length: 10 }, (_, at) => ['k'.repeat(100), at]);

const user = new AsyncLocalStorage();

/** A proxy refuses a request of over `bytesMax` with `status`. */
async function open({ bytesMax = Infinity, status = 413, hasOwnFetch = false, ...options } = {}) {
  const node = await openMemoryNode({ clock: new SystemClock(), random: seededRandom(1) });
  const send = fetchThrough(node.connect());
  const methods = [];
  const users = [];
  const fetch = (url, init) => {
    methods.push(url.split('/').at(-1));
    users.push(user.getStore());
    if (init.body.length <= bytesMax) return send(url, init);
    return Promise.resolve(new Response('', { status }));
  };
  if (hasOwnFetch) options.fetch = fetch;
  else vi.stubGlobal('fetch', fetch);
  const kv = await openKv('http://127.0.0.1', { token: 'any', ...options });
  onTestFinished(async () => {
    vi.unstubAllGlobals();
    kv.close();
    await node.close();
  });
  return { kv, methods, users };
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

test.each(['get', 'set', 'delete'])(
  'the option fetch runs in the context of each %s',
  async (method) => {
    const { kv, users } = await open({ hasOwnFetch: true });
    const values = method === 'set' ? [1] : [];
    await Promise.all(
      ['ada', 'bob'].map((name) => user.run(name, () => kv[method]([name], ...values))),
    );
    expect(users).toEqual(['ada', 'bob']);
  },
);

test('calls that a proxy refuses only together all succeed', async () => {
  const { kv } = await open({ bytesMax: 400 });
  const [entries, expected] = await setAndGet(kv);
  expect(entries).toEqual(expected);
});

test.each([400, 403, 413])('a call that a proxy refuses with %i fails alone', async (status) => {
  const { kv } = await open({ bytesMax: 400, status });
  const [small, large] = [kv.set(['a'], 1), kv.set(['b'], 'x'.repeat(1000))];
  await expect(large).rejects.toMatchObject({ httpStatus: status, outcome: 'not-applied' });
  expect(await small).toMatchObject({ ok: true });
  const [short, long] = [kv.get(['a']), kv.get(['x'.repeat(1000)])];
  await expect(long).rejects.toMatchObject({ httpStatus: status });
  expect(await short).toMatchObject({ value: 1 });
});

test('calls on one key keep their order', async () => {
  const { kv } = await open();
  const key = ['a'];
  const calls = [kv.get(key), kv.set(key, 1), kv.get(key), kv.set(key, 2), kv.delete(key)];
  const results = await Promise.all([...calls, kv.get(key)]);
  expect([0, 2, 5].map((at) => results[at].value)).toEqual([null, 1, null]);
});
