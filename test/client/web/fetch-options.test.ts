/** The options `fetch` and `cache`, and what a framework does inside `fetch`. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { openKv } from '../../../client/web.ts';
import type { Kv } from '../../../client/web.ts';
import { cacheModes } from '../../../client/web/fetch-cache.ts';
import { frameOf } from '../../../client/core/web-frames.ts';

afterEach(() => void vi.unstubAllGlobals());

const open = (options: object) => openKv({ endpoints: 'http://n1', token: 't', ...options });
const dynamicUsage = Object.assign(new Error('dynamic'), { digest: 'DYNAMIC_SERVER_USAGE' });
const throwing = (thrown: unknown) => vi.fn<typeof fetch>().mockRejectedValue(thrown);
const calls = Object.entries<(kv: Kv) => Promise<unknown>>({
  get: (kv) => kv.get(['a']),
  list: (kv) => kv.list({ prefix: [] }).next(),
  set: (kv) => kv.set(['a'], 1),
  watch: (kv) =>
    kv
      .watch([['a']])
      .getReader()
      .read(),
  peek: (kv) => kv.queue('mail').peek(),
  transaction: (kv) => kv.transaction((tx) => tx.get(['a'])),
});
const idsOf = (send: ReturnType<typeof throwing>) =>
  send.mock.calls.map(([, init]) => new Headers(init?.headers).get('kvorum-request'));

test.each([undefined, ...cacheModes])(
  'with the cache mode %s, which requests repeat',
  async (cache) => {
    const repeated = [];
    for (const [name, call] of calls) {
      const fetch = throwing(dynamicUsage);
      const kv = await open({ fetch, cache });
      await Promise.allSettled([call(kv), call(kv)]);
      expect(Reflect.get(fetch.mock.lastCall?.[1] ?? {}, 'cache')).toBe(cache);
      if (new Set(idsOf(fetch)).size < 2) repeated.push(name);
    }
    expect(repeated).toEqual(cache === 'force-cache' ? ['get', 'transaction'] : []);
  },
);

test('an error that may come from the cache is followed by a unique request', async () => {
  const status = frameOf(Buffer.from('grpc-status: 14')).fill(0x80, 0, 1);
  const headers = { 'content-type': 'application/grpc-web' };
  const fetch = throwing(dynamicUsage).mockResolvedValueOnce(new Response(status, { headers }));
  await expect((await open({ fetch, cache: 'force-cache' })).get(['a'])).rejects.toBe(dynamicUsage);
  expect(new Set(idsOf(fetch)).size).toBe(2);
});

test('a page sends no header that a proxy would have to allow, and uses a later global fetch', async () => {
  vi.stubGlobal('location', {});
  const [kv, fetch] = [await open({}), throwing(dynamicUsage)];
  vi.stubGlobal('fetch', fetch);
  await expect(kv.get(['a'])).rejects.toBe(dynamicUsage);
  expect(idsOf(fetch)).toEqual([null]);
});

test.each([
  [{ fetch: {} }, 'fetch must be a function'],
  [{ cache: false }, 'cache must be one of default, no-store'],
  [{ cache: 'nostore' }, 'cache must be one of'],
])('%j is refused', async (options, message) => {
  await expect(open(options)).rejects.toThrow(message);
});

describe.each([
  dynamicUsage,
  Object.assign(new Error('static'), { code: 'NEXT_STATIC_GEN_BAILOUT' }),
  Object.assign(new Error('postponed'), { $$typeof: Symbol.for('react.postpone') }),
])('the control flow %s', (thrown) => {
  test.each(calls)('passes through %s, with no retry', async (_, call) => {
    for (const option of ['fetch', 'token']) {
      const stop = throwing(thrown);
      await expect(call(await open({ fetch: stop, [option]: stop }))).rejects.toBe(thrown);
      expect(stop).toHaveBeenCalledOnce();
    }
  });
});

test('control flow does not hide that a write may have been applied', async () => {
  const unknown = { name: 'OutcomeUnknownError' };
  const fetch = throwing(dynamicUsage).mockRejectedValueOnce(new Error('reset'));
  const kv = await open({ fetch });
  await expect(kv.set(['a'], 1)).rejects.toMatchObject(unknown);
  const end = new AbortController();
  const write = kv.atomic().set(['b'], 1).commit({ signal: end.signal });
  end.abort(dynamicUsage);
  await expect(write).rejects.toMatchObject(unknown);
});
