import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { connectToCluster } from '../../../../tools/console/server/backend.ts';
import { sessionMs, sessionsMax } from '../../../../tools/console/server/session/sessions.ts';
import type { ApiFailure } from '../../../../tools/console/server/types.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { openTestConsole, testSecret } from './test-console.ts';

const root = mkdtempSync(join(tmpdir(), 'kvorum-console-'));
const publicDirectory = join(root, 'public');
mkdirSync(join(publicDirectory, 'assets'), { recursive: true });
writeFileSync(join(publicDirectory, 'index.html'), '<title>index</title>');
writeFileSync(join(publicDirectory, 'assets', 'main.js'), 'script');
writeFileSync(join(root, 'private.txt'), 'private');
afterAll(() => rmSync(root, { recursive: true, force: true }));

const token = 'the-token-of-the-cluster';
const json = { 'content-type': 'application/json' };

/** No test here makes the backend connect. */
async function open() {
  const clock = new ManualClock();
  const backend = connectToCluster({ endpoints: ['127.0.0.1:1'], timeoutMs: 1, token }, clock);
  const opened = await openTestConsole(backend, { publicDirectory, allowedHosts: ['KV.example'] });
  const signedIn = { cookie: opened.cookie, 'kvorum-console-key': opened.key };
  const login = async (secret: unknown, headers = {}, origin = 'http://localhost') =>
    await opened.app.request(`${origin}/api/session`, {
      method: 'POST',
      headers: { ...json, ...headers },
      body: JSON.stringify({ secret }),
    });
  return { ...opened, clock, signedIn, login };
}

async function failureOf(response: Response | Promise<Response>): Promise<string> {
  const received = await response;
  return `${received.status} ${((await received.json()) as ApiFailure).error.code}`;
}

test('a session describes the target, and never holds the token', async () => {
  const { request, login } = await open();
  expect(await (await request('GET', '/api/session')).json()).toEqual({
    version: '1.2.3',
    target: { kind: 'cluster', endpoints: ['127.0.0.1:1'] },
    database: null,
    capabilities: { cluster: true, catalog: true, users: true, backups: true, controls: false },
  });
  expect(await (await login(testSecret)).text()).not.toContain(token);
});

test('an embedded directory has no cluster routes, and says so', async () => {
  const { request } = await openTestConsole();
  expect(await (await request('GET', '/api/session')).json()).toMatchObject({
    capabilities: { cluster: false, catalog: false, users: false, backups: false, controls: false },
  });
  for (const path of ['/api/cluster', '/api/cluster/live']) {
    expect(await failureOf(request('GET', path))).toBe('404 NOT_APPLICABLE');
  }
});

test.each(['', 'wrong', testSecret.slice(1), `${testSecret}x`, token])(
  'the secret %j is refused, and sets no cookie',
  async (secret) => {
    const response = await (await open()).login(secret);
    expect(response.headers.get('set-cookie')).toBeNull();
    expect(await failureOf(response)).toBe('401 LOGIN_REQUIRED');
  },
);

test('the cookie is hidden from scripts and other sites, and is named after the port', async () => {
  const { login } = await open();
  const cookieAt = async (origin: string) =>
    (await login(testSecret, {}, origin)).headers.get('set-cookie');
  expect(await cookieAt('http://localhost:4510')).toMatch(
    /^kvorum-console-4510=[\da-f]{48}; Max-Age=86400; Path=\/api; HttpOnly; SameSite=Strict$/,
  );
  expect(await cookieAt('https://localhost:4521')).toMatch(/^kvorum-console-4521=.*; Secure/);
});

test('every route but the login needs both the cookie and the key', async () => {
  const { app, cookie, key, login } = await open();
  const other = (await (await login(testSecret)).json()) as { key: string };
  const routes = app.routes.filter(
    ({ path, method }) =>
      path.startsWith('/api') && method !== 'ALL' && `${method} ${path}` !== 'POST /api/session',
  );
  expect(routes.length).toBeGreaterThan(5);
  for (const { method, path } of [...routes, { method: 'GET', path: '/api/unknown' }]) {
    for (const half of [
      {},
      { cookie },
      { 'kvorum-console-key': key },
      { cookie, 'kvorum-console-key': other.key },
    ]) {
      const response = app.request(path, { method, headers: { ...json, ...half } });
      expect(await failureOf(Promise.resolve(response))).toBe('401 LOGIN_REQUIRED');
    }
  }
});

test('the key in a URL serves for reading only', async () => {
  const { app, cookie, key } = await open();
  const [path, headers] = [`/api/session?session=${key}`, { ...json, cookie }];
  expect((await app.request(path, { headers })).status).toBe(200);
  expect((await app.request(path, { headers, method: 'DELETE' })).status).toBe(401);
});

test('signing in again keeps the session of the other tabs', async () => {
  const { login, cookie, key } = await open();
  expect(await (await login(testSecret, { cookie })).json()).toMatchObject({ key });
});

test('a session ends at sign-out, after a day, or when too many others begin', async () => {
  const [signedOut, old, crowded] = [await open(), await open(), await open()];
  expect((await signedOut.request('DELETE', '/api/session')).status).toBe(200);
  await old.clock.advance(sessionMs - 1);
  for (let count = 1; count < sessionsMax; count++) await crowded.login(testSecret);
  for (const { request } of [old, crowded]) {
    expect((await request('GET', '/api/session')).status).toBe(200);
  }
  await old.clock.advance(1);
  await crowded.login(testSecret);
  for (const { request } of [signedOut, old, crowded]) {
    expect((await request('GET', '/api/session')).status).toBe(401);
  }
});

test.each([
  ['localhost:9', 200],
  ['127.0.0.1:4510', 200],
  ['[::1]:4510', 200],
  ['kv.example', 200],
  ['rebound.example:4510', 403],
  ['localhost.rebound.example', 403],
  ['127.0.0.1.rebound.example', 403],
  ['sub.kv.example', 403],
])('the host %s gets status %i, for pages and login alike', async (host, status) => {
  const { app, login } = await open();
  expect((await app.request(`http://${host}/`)).status).toBe(status);
  expect((await login(testSecret, {}, `http://${host}`)).status).toBe(status);
});

test.each([
  { origin: 'http://other.example' },
  { origin: 'http://localhost:3000' },
  { origin: 'null' },
  { 'sec-fetch-site': 'cross-site' },
  { 'sec-fetch-site': 'same-site' },
])('a request with %j is refused, even with a session', async (foreign) => {
  const { app, signedIn, login } = await open();
  for (const method of ['GET', 'DELETE', 'OPTIONS']) {
    const headers = { ...json, ...signedIn, ...foreign };
    const response = await app.request('/api/session', { method, headers });
    expect(response.headers.get('access-control-allow-origin')).toBeNull();
    expect(await failureOf(response)).toBe('403 CROSS_ORIGIN');
  }
  expect(await failureOf(login(testSecret, foreign))).toBe('403 CROSS_ORIGIN');
});

test("a page's own requests pass, also behind a proxy with TLS, and so do links from other sites", async () => {
  const { app, login } = await open();
  const own = { origin: 'https://kv.example', 'sec-fetch-site': 'same-origin' };
  const response = await login(testSecret, own, 'http://kv.example');
  expect(response.headers.get('set-cookie')).toContain('Secure');
  const headers = { 'sec-fetch-site': 'cross-site' };
  expect((await app.request('/data', { headers })).status).toBe(200);
});

test.each(['text/plain', 'application/x-www-form-urlencoded', 'text/plain; application/json'])(
  'a change sent as %s is refused',
  async (type) => {
    const { login } = await open();
    expect((await login(testSecret, { 'content-type': type })).status).toBe(415);
  },
);

test('pages, data and failures all have the protective headers', async () => {
  const { app, request } = await open();
  for (const { headers } of [
    await app.request('/'),
    await app.request('/assets/main.js'),
    await app.request('/api/session'),
    await app.request('http://rebound.example/'),
    await request('GET', '/api/session'),
  ]) {
    expect(headers.get('content-security-policy')).toMatch(
      /^default-src 'none'; script-src 'self';.* frame-ancestors 'none'/,
    );
    expect(headers.get('content-security-policy')).not.toContain('unsafe');
    expect(headers.get('x-content-type-options')).toBe('nosniff');
    expect(headers.get('cache-control')).toBe('no-store');
  }
});

test('deep links get the page, and missing files and routes do not', async () => {
  const { app, request } = await open();
  for (const path of ['/', '/data', '/data/users/a.b?db=shop', '/queues/100%25']) {
    const response = await app.request(path);
    expect(response.headers.get('content-type')).toMatch(/^text\/html/);
    expect(await response.text()).toBe('<title>index</title>');
  }
  const script = await app.request('/assets/main.js');
  expect(script.headers.get('content-type')).toMatch(/^text\/javascript/);
  for (const path of ['/assets/old.js', '/favicon.ico', '/api/unknown']) {
    expect(await failureOf(request('GET', path))).toBe('404 NOT_FOUND');
  }
});

test.each([
  '/../private.txt',
  '/..%2fprivate.txt',
  '/%2e%2e/private.txt',
  '/assets/..%5c..%5cprivate.txt',
])('%s reads nothing outside the built files', async (path) => {
  const { app } = await open();
  expect(await (await app.request(path)).text()).not.toBe('private');
});
