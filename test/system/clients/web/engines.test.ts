/** The guide's React program, the web client and the console, in three browser engines. game.test.ts has the game. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { build } from 'esbuild';
import { Key } from 'selenium-webdriver';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { openKv } from '../../../../client/index.ts';
import { signToken } from '../../../../client/token.ts';
import { connectToCluster } from '../../../../tools/console/index.ts';
import { examplesOf } from '../../frameworks/examples.ts';
import { clusterToken, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { engines, openBrowser } from '../../../support/engines.ts';
import { DroppingProxy } from '../../../support/net/dropping-proxy.ts';
import { makeKey } from '../../../support/signing.ts';
import { serveConsole } from '../../../tools/console/support/browser.ts';
import { root } from '../client-process.ts';

const signingKey = makeKey('main');
const web = join(root, 'dist/web');
const rights = [
  ['boards', 'home'],
  ['tasks', 'home'],
  ['users', 'ada'],
];
const pages: Record<string, () => string | Promise<string>> = {
  '/': () => '<!doctype html><div id="root"></div><script type="module" src="/main.js"></script>',
  '/blank': () => '<!doctype html><title>Blank</title>',
  '/kvorum.js': () => readFileSync(join(web, 'index.js'), 'utf8'),
  '/api/token': () => tokenOf('ada', rights),
  '/api/token?ada': () => tokenOf('ada', rights),
  '/api/token?bob': () => tokenOf('bob', [['users', 'bob']]),
};
const tokenRoute = { isDown: false, expireIn: 900_000 };
const tokenOf = (subject, read) =>
  signToken(signingKey.privateKey, {
    database: 'default',
    subject,
    expireIn: tokenRoute.expireIn,
    read,
    write: read,
  });
/** Stands in for an identity library. */
const auth = `import { useState } from 'react';
  export function useAuth() {
    const [userId, setUserId] = useState('ada');
    window.signInAs = setUserId;
    async function getToken() {
      const response = await fetch('/api/token?' + userId);
      if (!response.ok) throw new Error('HTTP status ' + response.status);
      return await response.text();
    }
    return { userId, getToken };
  }`;
const handle = ({ url = '' }, response) => {
  response.writeHead(tokenRoute.isDown && url.startsWith('/api/') ? 502 : 200, {
    'content-type': url.endsWith('.js') ? 'text/javascript' : 'text/html',
  });
  void Promise.resolve(pages[url]?.()).then((text) => response.end(text));
};
/** The nodes do not allow the origin of `stranger`. */
const [site, stranger] = [createServer(handle), createServer(handle)];
const originOf = (server) => `http://127.0.0.1:${server.address().port}`;

let cluster, kv;
let isOnline = true;
/** The page's way to each node. */
const links = new Map<string, DroppingProxy>();

beforeAll(async () => {
  for (const server of [site, stranger]) await once(server.listen(0, '127.0.0.1'), 'listening');
  cluster = await startKvCluster({ nodeOptions: [`--cors-origins=${originOf(site)}`] });
  for (const { name, httpUrl } of cluster.nodes) {
    const target = { host: '127.0.0.1', port: Number(new URL(httpUrl).port) };
    links.set(name, await DroppingProxy.open(target, { filter: () => () => isOnline }));
  }
  kv = await openKv({
    endpoints: cluster.nodes.map(({ endpoint }) => endpoint),
    token: clusterToken,
    timeoutMs: 60_000,
  });
  await kv.createIndex('due', {
    on: ['tasks'],
    leadingParts: 1,
    where: { done: false },
    fields: ['dueAt'],
  });
  const added = await fetch(`${cluster.nodes[0].httpUrl}/v2/json/signing-keys`, {
    method: 'POST',
    headers: { authorization: `Bearer ${clusterToken}` },
    body: JSON.stringify({ id: 'main', key: signingKey.stored.publicKey }),
  });
  if (!added.ok) throw new Error(await added.text());
});

afterAll(async () => {
  kv.close();
  for (const server of [site, stranger]) server.close().closeAllConnections();
  for (const link of links.values()) await link[Symbol.asyncDispose]();
  await cluster.close();
});

/** Only the URL and the board's name differ from the guide. React's development build makes StrictMode run each effect twice. */
async function bundleGuide(urls: string[]): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-react-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(
    examplesOf('', readFileSync(join(root, 'docs/guide/react.md'), 'utf8')),
  ))
    writeFileSync(
      join(folder, basename(name)),
      text.replace('https://kv.example', urls.join()).replace('board={userId}', 'board="home"'),
    );
  writeFileSync(join(folder, 'auth.js'), auth);
  const { outputFiles } = await build({
    entryPoints: [join(folder, 'main.tsx')],
    alias: {
      'kvorum-web/lazy': join(web, 'lazy/index.js'),
      'kvorum-web/react': join(web, 'react.js'),
      'kvorum-web': join(web, 'index.js'),
    },
    nodePaths: [join(root, 'node_modules')],
    jsx: 'automatic',
    bundle: true,
    format: 'esm',
    write: false,
  });
  return outputFiles[0].text;
}

const addTask = (title, day, board = 'home') =>
  kv.set(['tasks', board, title], {
    id: title,
    board,
    title,
    dueAt: new Date(2020, 0, day),
    done: false,
  });

const field = (label) => `//dialog//*[@id=//label[normalize-space()="${label}"]/@for]`;

describe.each(engines)('%s', (engine) => {
  test("the guide's board follows its tasks through the leader's death and ten seconds offline", async () => {
    await kv.deleteRange({ prefix: ['tasks'] });
    await kv.set(['boards', 'home'], { name: '<i>Home</i>' });
    const titles = Array.from({ length: 25 }, (_, day) => `task ${day}`);
    await Promise.all([
      addTask('secret', 1, 'work'),
      ...titles.map((title, day) => addTask(title, day)),
    ]);
    const leader = await cluster.waitForLeader();
    // The leader comes first, so that the page's streams die with it.
    const names = new Set([leader.name, ...links.keys()]);
    const program = await bundleGuide(
      [...names].map((name) => `http://127.0.0.1:${links.get(name)?.port}`),
    );
    pages['/main.js'] = () => program;
    const page = await openBrowser(engine);
    const expectRows = (rows) => expect.poll(() => page.texts('li span')).toEqual(rows);
    await page.go(originOf(site));
    await expectRows(titles.slice(0, 20));
    await expect.poll(() => page.texts('h1')).toEqual(['<i>Home</i>']);
    await page.click('//button[.="Load more"]');
    await expectRows(titles);
    expect(await page.texts('main > button')).toEqual([]);

    await leader.kill();
    await page.click('li button');
    titles.shift();
    await expectRows(titles);
    leader.start();

    isOnline = false;
    for (const link of links.values()) link.closeConnections();
    const outage = sleep(10_000);
    await expect.poll(() => page.texts('[role=status]')).toEqual(['You are offline.']);
    await page.type('input', 'typed offline', Key.ENTER);
    await addTask('from another user', -1);
    await outage;
    await expectRows(titles);
    isOnline = true;
    await expectRows(['from another user', ...titles, 'typed offline']);
    await expect.poll(() => page.texts('[role=status]')).toEqual(['']);
  });

  test("the guide's board follows a sign-out, another user, and half a minute without the token route", async () => {
    onTestFinished(() => void Object.assign(tokenRoute, { isDown: false, expireIn: 900_000 }));
    tokenRoute.expireIn = 10_000;
    await kv.deleteRange({ prefix: ['tasks'] });
    await addTask('first', 1);
    const program = await bundleGuide(cluster.nodes.map(({ httpUrl }) => httpUrl));
    pages['/main.js'] = () => program;
    const page = await openBrowser(engine);
    const expectTexts = (selector, texts) => expect.poll(() => page.texts(selector)).toEqual(texts);
    await page.go(originOf(site));
    await expectTexts('li span', ['first']);

    await page.evaluate('signInAs(null)');
    await expectTexts('#root', ['Please sign in.']);
    await page.evaluate(`signInAs('ada')`);
    await expectTexts('li span', ['first']);
    await page.evaluate(`signInAs('bob')`);
    await expectTexts('[role=status]', [expect.stringContaining('prefixes')]);
    expect(await page.texts('li span')).toEqual([]);
    await page.evaluate(`signInAs('ada')`);
    await expectTexts('li span', ['first']);

    tokenRoute.isDown = true;
    const outage = sleep(30_000);
    await expectTexts('[role=status]', ['You are offline.']);
    await addTask('second', 2);
    await page.type('input', 'typed meanwhile', Key.ENTER);
    await outage;
    expect(await page.texts('li span')).toEqual(['first']);
    tokenRoute.isDown = false;
    await expectTexts('li span', ['first', 'second', 'typed meanwhile']);
    await expectTexts('[role=status]', ['']);
  });

  test('the web client works, and names a missing origin', async () => {
    await kv.deleteRange({ prefix: ['users'] });
    const page = await openBrowser(engine);
    const run = (body) =>
      page.evaluate(`import(location.origin + '/kvorum.js').then(async ({ openKv }) => {
        const token = () => fetch('/api/token').then((response) => response.text());
        const kv = await openKv({ endpoints: '${cluster.nodes[0].httpUrl}', token, timeoutMs: 60000 });
        ${body}
      })`);
    await page.go(`${originOf(site)}/blank`);
    const results = await run(`
      const [prefix, key] = [['users', 'ada'], ['users', 'ada', 'a']];
      const first = async (items) => { for await (const item of items) if (item.changes ?? item.length) return item; };
      const { versionstamp } = await kv.set(key, { at: new Date(5), big: 1n, map: new Map([['é', /x/]]) });
      const { value } = await kv.get(key);
      await kv.transaction(async (tx) => tx.set([...prefix, 'b'], (await tx.get(key)).value.big + 1n));
      await kv.setBlob([...prefix, 'file'], new Blob([new Uint8Array(300000)]).stream());
      let blobBytes = 0;
      for await (const chunk of (await kv.getBlobStream([...prefix, 'file'])).value) blobBytes += chunk.length;
      return {
        value: [value.at.getTime(), String(value.big), String(value.map.get('é'))],
        blobBytes,
        counter: (await kv.increment([...prefix, 'c'])).value,
        watched: (await first(kv.watch([key])))[0].versionstamp === versionstamp,
        listed: (await first(kv.watchList({ prefix }, { limit: 2 }))).map(({ key }) => key[2]),
        changed: String((await first(kv.changes({ prefix }, { since: versionstamp }))).changes[0].value),
        denied: await kv.get(['users', 'bob']).catch(({ code }) => code),
      };`);
    expect(results).toEqual({
      value: [5, '1', '/x/'],
      blobBytes: 300_000,
      counter: 1,
      watched: true,
      listed: ['a', 'b'],
      changed: '2',
      denied: 'PERMISSION_DENIED',
    });

    await page.go(`${originOf(stranger)}/blank`);
    const messages = await run(`
      const warning = await new Promise((resolve) => {
        console.warn = resolve;
        kv.watchList({ prefix: ['users', 'ada'] });
      });
      const failed = [kv.get(['a'], { timeoutMs: 2000 }), kv.set(['b'], 1, { timeoutMs: 2000 })];
      return [warning, kv.connection.error.message, ...(await Promise.all(failed.map((call) => call.catch(({ message }) => message))))];`);
    expect(messages).toEqual(
      Array(4).fill(expect.stringContaining(`--cors-origins ${originOf(stranger)}`)),
    );
  });

  test("the console's pages show the cluster, and an entry can be created", async () => {
    const backend = connectToCluster(
      { endpoints: cluster.nodes.map(({ endpoint }) => endpoint), timeoutMs: 60_000 },
      new SystemClock(),
    );
    onTestFinished(() => backend.close());
    await kv.enqueue('hello', { topic: 'mail' });
    const page = await openBrowser(engine);
    await page.go((await serveConsole(backend)).loginUrl);
    await page.evaluate(`window.problems = [], ['error', 'unhandledrejection', 'securitypolicyviolation'].forEach(
      (type) => addEventListener(type, (event) => problems.push(String(event.message ?? event.reason ?? event.violatedDirective))))`);
    for (const [name, text] of [
      ['Cluster', 'n3'],
      ['Indexes', 'Leading parts: 1'],
      ['Queues', 'mail'],
      ['Databases', 'default'],
      ['Signing keys', 'ES256'],
      ['Issuers', 'trusts no issuer'],
      ['Backups', 'ontinuous backup'],
      ['Data', 'New entry'],
    ]) {
      await page.click(`//nav//a[normalize-space()="${name}"]`);
      await expect.poll(async () => (await page.texts('main')).join()).toContain(text);
    }
    await page.click('//button[normalize-space()="New entry"]');
    await page.type(field('Key'), engine);
    await page.type(field('Value'), '42');
    await page.click('//dialog//button[normalize-space()="Save"]');
    await expect.poll(async () => (await kv.get([engine])).value).toBe(42);
    await kv.set([engine], 'changed elsewhere');
    await expect.poll(async () => (await page.texts('main')).join()).toContain('changed elsewhere');
    expect(await page.evaluate('problems')).toEqual([]);
  });
});
