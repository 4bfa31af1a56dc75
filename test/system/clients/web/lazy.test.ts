/** `kvorum-web/lazy`, built by Vite: the size of its first download, and its second download in real browsers. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Project } from '../../frameworks/project.ts';
import { clusterToken, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { engines, openBrowser } from '../../../support/engines.ts';
import { viteBuild } from '../../../support/vite-build.ts';
import { root } from '../client-process.ts';

const project = new Project();
let cluster, files;
/** Requests for the second file. */
const second = { count: 0, isDown: false };

const site = createServer(({ url = '' }, response) => {
  const name = url.slice(1).split('?')[0];
  if (!(name in files))
    return response.setHeader('content-type', 'text/html').end('<!doctype html><title>A</title>');
  if (name !== 'main.js') second.count += 1;
  if (name !== 'main.js' && second.isDown) return response.writeHead(503).end();
  const headers = { 'content-type': 'text/javascript', 'cache-control': 'no-store' };
  return response.writeHead(200, headers).end(files[name]);
});
const origin = () => `http://127.0.0.1:${site.address().port}`;

async function buildPage(client: string, withHooks: boolean) {
  const hooks = `import * as hooks from 'kvorum-web/react'; globalThis.hooks = hooks;`;
  project.write({
    'main.js': `import * as client from ${JSON.stringify(client)}; globalThis.client = client; ${withHooks ? hooks : ''}`,
  });
  return await viteBuild(project.path, project.file('main.js'), ['react']);
}

beforeAll(async () => {
  await project.install('kvorum-web');
  files = await buildPage('kvorum-web/lazy', false);
  await once(site.listen(0, '127.0.0.1'), 'listening');
  cluster = await startKvCluster({ count: 1, nodeOptions: [`--cors-origins=${origin()}`] });
});

afterAll(async () => {
  site.close().closeAllConnections();
  project.remove();
  await cluster.close();
});

/** Runs the body of an async function in a new page, with a new client `kv`. */
async function inNewPage(page, body: string) {
  await page.go(origin());
  second.count = 0;
  const options = { endpoints: cluster.node('n1').httpUrl, token: clusterToken, timeoutMs: 60_000 };
  const program = `(async () => {
    await import(origin + '/main.js');
    const kv = await window.client.openKv(${JSON.stringify(options)});
    ${body}
  })()`;
  // Firefox would run the program in a sandbox, which has modules of its own.
  return await page.evaluate(`window.eval(${JSON.stringify(program)})`);
}

const kilobytesOf = (built) => Object.values(built).map((code) => gzipSync(code).length / 1000);

test('the first download, with the hooks, has at most 77 KB, and the guide has the sizes', async () => {
  const lazy = kilobytesOf(await buildPage('kvorum-web/lazy', true));
  const whole = kilobytesOf(await buildPage('kvorum-web', true));
  expect([whole.length, lazy.length]).toEqual([1, 2]);
  expect(lazy[0]).toBeLessThanOrEqual(77);
  const guide = readFileSync(join(root, 'docs/guide/web.md'), 'utf8');
  const stated = [...guide.matchAll(/\| (\d+) KB/g)].map(([, size]) => Number(size));
  const near = (size, at) => (Math.abs(size - stated[at]) < 1.5 ? stated[at] : size);
  expect([...whole, ...lazy].map(near)).toEqual(stated);
});

test('the common calls need no second download', async () => {
  const results = await inNewPage(
    await openBrowser('Chromium'),
    `await kv.atomic().set(['common', 1], 'a').enqueue(1, { topic: 'unread' }).commit();
    await kv.setBlob(['small'], new Uint8Array(3));
    const first = async (stream) => (await stream.getReader().read()).value;
    return [
      (await kv.get(['common', 1])).value,
      (await Array.fromAsync(kv.list({ prefix: ['common'] }))).length,
      (await kv.increment(['count'])).value,
      (await first(kv.watch([['common', 1]])))[0].value,
      (await first(kv.watchList({ prefix: ['common'] }))).length,
      (await kv.getBlob(['small'])).value.length,
    ];`,
  );
  expect(results).toEqual(['a', 1, 1, 'a', 1, 3]);
  expect(second.count).toBe(0);
});

test("a node's error keeps its details", async () => {
  const body = `return await kv.verifyIndex('absent').catch(({ code, outcome }) => [code, outcome])`;
  expect(await inNewPage(await openBrowser('Chromium'), body)).toEqual([
    'INDEX_NOT_FOUND',
    'not-applied',
  ]);
});

test('each rare call works as the first of its page', async () => {
  const page = await openBrowser('Chromium');
  const queue = `const topic = crypto.randomUUID(), queue = kv.queue(topic); await kv.enqueue('job', { topic });`;
  const steps = [
    [`await kv.transaction((tx) => tx.set(['a'], 1)); return (await kv.get(['a'])).value`, 1],
    [`return (await kv.setBlob(['blob'], new Blob(['four'.padEnd(800_000)]))).ok`, true],
    [`return (await new Blob([(await kv.getBlob(['blob'])).value]).text()).trim()`, 'four'],
    [`return (await kv.changes({ prefix: ['a'] }).next()).value.kind`, 'progress'],
    [`await kv.createIndex('names', { on: ['users'], fields: ['name'] }); return 1`, 1],
    [`return (await kv.indexes())[0].name`, 'names'],
    [`return await kv.dropIndex('names')`, true],
    [
      `const value = [1], set = kv.schedule('yearly', '0 0 1 1 *', value); value.pop(); await set; return 1`,
      1,
    ],
    [`return (await kv.schedules())[0].value`, [1]],
    [`return (await kv.runSchedule('none')).reason`, 'notFound'],
    [`return await kv.unschedule('yearly')`, true],
    [`${queue} return await queue.length()`, 1],
    [
      `${queue} const [m] = await queue.receiveMany(); return await m.extend() && m.reject('no')`,
      true,
    ],
    [`${queue} const m = await queue.receive(); m.reject(new Error('no')); return m.value`, 'job'],
    [`${queue} return await new Promise((done) => kv.listenQueue(done, { topic }))`, 'job'],
  ];
  for (const [body, result] of steps)
    expect([body, await inNewPage(page, body), second.count]).toEqual([body, result, 1]);
});

test('before the download, calls keep their order and their synchronous errors, and end with the client', async () => {
  const page = await openBrowser('Chromium');
  const ordered = `kv.setBlob(['last'], new Blob(['blob'])); await kv.set(['last'], 'set');
    await kv.indexes(); return (await kv.get(['last'])).value`;
  expect(await inNewPage(page, ordered)).toBe('set');
  second.isDown = true;
  const endings = await inNewPage(
    page,
    `const thrown = [() => kv.changes({}), () => kv.queue({ concurrency: 0 })].map((call) => {
      try { call(); } catch ({ name }) { return name; }
    });
    const stop = new AbortController();
    const calls = [
      kv.transaction(() => 1, { signal: stop.signal }),
      kv.queue().purge(),
      kv.listenQueue(() => {}),
      kv.changes({ prefix: [] }).next(),
    ];
    stop.abort();
    kv.close();
    return [...thrown, ...(await Promise.allSettled(calls)).map(({ reason }) => reason?.name ?? 'ended')];`,
  ).finally(() => (second.isDown = false));
  expect(endings).toEqual([
    'TypeError',
    'TypeError',
    'AbortError',
    'BadResource',
    'ended',
    'ended',
  ]);
});

test.each(engines)('%s reports a failed download, and tries again', async (engine) => {
  const page = await openBrowser(engine);
  second.isDown = true;
  const failure = await inNewPage(
    page,
    `window.waiting = kv.transaction(() => 'ran');
    const { code, outcome, message } = await kv.transaction(() => 1, { timeoutMs: 1000 }).catch((error) => error);
    return [(await kv.set(['during'], 1)).ok, code, outcome, message];`,
  );
  await expect.poll(() => second.count).toBeGreaterThan(0);
  second.isDown = false;
  expect(failure).toEqual([
    true,
    'UNREACHABLE',
    'not-applied',
    expect.stringMatching(/could not download .* reload the page/),
  ]);
  expect(await page.evaluate('window.waiting')).toBe('ran');
});
