import { afterEach, expect, test, vi } from 'vitest';
import * as web from '../../../client/web.ts';

const url = 'http://127.0.0.1:4512';

test.each([
  [undefined, 'openKv needs { endpoints'],
  [url, 'openKv needs { endpoints'],
  [{ endpoints: [url] }, 'token'],
  [{ endpoints: [], token: 'a' }, 'endpoints'],
  [{ endpoints: [url], token: 'a b' }, 'token must be ASCII'],
  [{ endpoints: [url], token: Promise.resolve('a') }, 'pass the function itself'],
  [{ endpoints: [url], accessToken: () => 'a' }, 'pass the function itself'],
  [{ endpoints: ['127.0.0.1:4513'], token: 'a' }, 'not a URL'],
  [{ endpoints: [`${url}/?db=a`], token: 'a' }, 'not a URL'],
  [{ endpoints: '/kv', token: 'a' }, 'not a URL'],
  [{ endpoints: url, token: 'a', tls: { ca: 'pem' } }, 'no endpoint uses TLS'],
  [{ endpoints: 'https://127.0.0.1', token: 'a', tls: { ca: 'pem' } }, 'trust the CA'],
  [{ endpoints: url, token: 'a', db: 'shop' }, '"db" is unknown'],
  [{ env: { KVORUM_ENDPOINT: url, DENO_KV_ACCESS_TOKEN: 'a' } }, 'DENO_KV_DEFAULT_PATH'],
])('openKv(%j) is refused', async (options, message) => {
  await expect(web.openKv(options as web.OpenKvOptions)).rejects.toThrow(message);
});

afterEach(() => vi.unstubAllGlobals());

test.each<[string, () => Promise<web.Kv>]>([
  ['a path in a page', () => web.openKv({ endpoints: '/kv', token: 'a' })],
  ['a second argument', () => web.openKv(new URL('/kv', url), { accessToken: 'a' })],
  [
    'variables',
    () => web.openKv({ env: { DENO_KV_DEFAULT_PATH: `${url}/kv`, DENO_KV_ACCESS_TOKEN: 'a' } }),
  ],
])('openKv takes %s', async (_, open) => {
  const requests: Request[] = [];
  vi.stubGlobal('location', { href: `${url}/app/page?x#y` });
  vi.stubGlobal('fetch', async (to: string, init: RequestInit) => {
    requests.push(new Request(to, init));
    return new Response('', { status: 401 });
  });
  await expect((await open()).get(['a'])).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  expect(requests[0]?.url).toContain(`${url}/kv/v2/`);
  expect(requests[0]?.headers.get('authorization')).toBe('Bearer a');
});

test('a token that is too long is named, and its write is not applied', async () => {
  const fetch = vi
    .fn<typeof globalThis.fetch>()
    .mockResolvedValue(new Response('', { status: 431 }));
  const kv = await web.openKv({ endpoints: url, token: 't', fetch, timeoutMs: 500 });
  await expect(kv.set(['a'], 1)).rejects.toMatchObject({
    outcome: 'not-applied',
    message: expect.stringContaining('the token is too long'),
  });
});
