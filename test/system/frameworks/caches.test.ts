/** The packed adapters in Keyv's test suite, Keyv 6, cache-manager and a built Nitro server, with the guide's examples. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv, type Kv } from '../../../client/index.ts';
import { root } from '../clients/client-process.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { Project, setUpMsMax } from './project.ts';

/** Each example begins with the name of its file. */
const examples = Object.fromEntries(
  [
    ...readFileSync(join(root, 'docs/guide/caches.md'), 'utf8').matchAll(
      /```js\n\/\/ (\S+)\n([^]*?)```/g,
    ),
  ].map(([, name = '', code = '']) => [name, code]),
);

const clients = `
  import { openKv } from 'kvorum';
  import { openKv as openWebKv } from 'kvorum-web';
  import MainStore from 'kvorum/keyv';
  import WebStore from 'kvorum-web/keyv';
  const { env } = process;
  const clients = [
    ['main', MainStore, await openKv({ env })],
    ['small', WebStore, await openWebKv({ endpoints: env.HTTP_URL, token: env.DENO_KV_ACCESS_TOKEN })],
  ];`;

const project = new Project();
let cluster: TestCluster;
let kv: Kv;
let env: Record<string, string>;

beforeAll(async () => {
  await project.install(
    'kvorum',
    'kvorum-web',
    'keyv@5.6.0',
    'keyv6@npm:keyv@6.3.0',
    '@keyv/test-suite@2.1.2',
    'vitest@4.1.12',
    'cache-manager@7.2.9',
    'unstorage@1.17.6',
    'nitropack@2.14.0',
    '@auth/core@0.41.2',
    '@auth/unstorage-adapter@2.11.2',
  );
  project.write(examples);
  cluster = await startKvCluster({ count: 1 });
  const { endpoint, httpUrl } = await cluster.waitForLeader();
  env = { KVORUM_ENDPOINT: endpoint, HTTP_URL: httpUrl, DENO_KV_ACCESS_TOKEN: token };
  kv = await openKv({ env });
}, setUpMsMax);
afterAll(async () => {
  project.remove();
  await kv[Symbol.asyncDispose]();
  await cluster.close();
});

function runScript(code: string): Promise<string> {
  return project.run('node', ['--input-type=module', '--eval', code], env);
}

/** Starts the built Nitro server in a new process, and runs `steps` there. */
const visit = (steps: string): Promise<string> =>
  runScript(`
      import { once } from 'node:events';
      import { createServer } from 'node:http';
      const { listener } = await import(process.cwd() + '/.output/server/index.mjs');
      const server = createServer(listener).listen(0, '127.0.0.1');
      await once(server, 'listening');
      const call = (path, init) => fetch(new URL(path, 'http://127.0.0.1:' + server.address().port), { redirect: 'manual', ...init });
      try {
        const page = (await (await call('/page')).text()).slice(-36);
        ${steps}
      } finally {
        server.close().closeAllConnections();
      }`);

test("the guide's programs run", async () => {
  expect(await project.run('node', ['keyv.mjs'], env)).toBe("{ title: 'About us' }\n");
  expect(await project.run('node', ['unstorage.mjs'], env)).toBe("[ 'pages:about' ]\n");
  expect(await kv.count({ prefix: ['site'] })).toBe(1);
});

test('@keyv/test-suite passes with both clients', async () => {
  project.write({
    'suite.test.mjs': `
      import * as vitest from 'vitest';
      import Keyv from 'keyv';
      import suite, { keyvIteratorTests } from '@keyv/test-suite';
      ${clients}
      // Some tests leave a write in flight, which must not reach the next one.
      let number = 0;
      vitest.beforeEach(() => void (number += 1));
      vitest.describe.each(clients)('%s', (_, Store, kv) => {
        for (const add of [suite, keyvIteratorTests]) add(vitest, Keyv, () => new Store({ kv, prefix: ['suite', number] }));
      });`,
  });
  // One test passes its store on to a second Keyv, which the store refuses.
  const others = '--testNamePattern=^(?!.*values from other namespaces)';
  const output = await project.run('vitest', ['run', '--testTimeout=60000', others], env);
  expect(output).toMatch(/Tests +\d\d passed \| 2 skipped/);
});

test('Keyv 6', async () => {
  const script = `
    import { deepStrictEqual as same, ok, rejects, throws } from 'node:assert';
    import Keyv from 'keyv6';
    ${clients}
    for (const [name, Store, kv] of clients) {
      const open = (options) => new Keyv(new Store({ kv, prefix: [name] }), options);
      const [keyv, other] = [open({ namespace: 'n' }), open({ serialization: false, checkExpired: false })];
      for (const first of [{}, { namespace: 'n' }]) {
        const store = new Store({ kv }).on('error', console.error);
        const owner = new Keyv(store, first).on('error', console.error);
        for (const second of [{}, { namespace: 'm' }]) throws(() => new Keyv(store, second), /another Keyv/);
        same(store.namespace, first.namespace);
        owner.namespace = 'o';
      }
      const large = 'я'.repeat(100_000);
      await other.set('a', new Date(0));
      await keyv.set('a', large, 1e6);
      same(await keyv.setMany([{ key: 'b', value: 2n, ttl: 1e6 }, { key: 'c', value: 3, ttl: -1 }]), [true, true]);
      const expiryOf = async (key) => (await kv.get([name, 'n', key], { withExpiry: true })).expireAt;
      for (const key of 'ab') ok(Math.abs((await expiryOf(key)) - Date.now() - 1e6) < 1e5);
      same(await keyv.has('c'), false);
      same(await Array.fromAsync(keyv.iterator()), [['a', large], ['b', 2n]]);
      same(await keyv.deleteMany(['a', 'absent']), [true, false]);
      same(await keyv.getMany(['a', 'b']), [undefined, 2n]);
      await rejects(keyv.set('k'.repeat(3000), 1), /Key too large/);
      await keyv.clear();
      await keyv.disconnect();
      same([await keyv.has('b'), await other.has('a'), await other.get('a')], [false, true, new Date(0)]);
    }
    ${examples['keyv.mjs']?.replaceAll(/import .*'(?:keyv|kvorum)';/g, '')}`;
  expect(await runScript(script)).toBe("{ title: 'About us' }\n");
});

test('each constructor of Keyv 6 takes the store in TypeScript', async () => {
  project.write({
    'types.mts': `
      import Keyv from 'keyv6';
      import { openKv } from 'kvorum-web';
      import { KeyvKvorum } from 'kvorum-web/keyv';
      const store = new KeyvKvorum({ kv: openKv({ endpoints: '' }) });
      new Keyv(store);
      new Keyv(store, { namespace: 'a' });
      new Keyv({ store, namespace: 'a' });`,
  });
  const flags = '--ignoreConfig --noEmit --strict --skipLibCheck --module nodenext types.mts';
  expect(await project.run(join(root, 'node_modules/.bin/tsc'), flags.split(' '))).toBe('');
});

test('two instances of cache-manager share a result', async () => {
  const script = `
    import { createCache } from 'cache-manager';
    import Keyv from 'keyv';
    ${clients}
    const [one, two] = clients.map(([, Store, kv]) => createCache({ stores: [new Keyv(new Store({ kv }))], ttl: 1e6 }));
    await one.wrap('a', () => 'x'.repeat(100_000));
    await one.mset([{ key: 'b', value: 1 }, { key: 'c', value: 2 }]);
    await one.mdel(['c']);
    console.log((await two.wrap('a', () => '')).length, await two.mget(['b', 'c']));`;
  expect(await runScript(script)).toBe('100000 [ 1, undefined ]\n');
});

test(
  'two built Nitro servers share a cached route, a file and a session of Auth.js',
  async () => {
    project.write({
      'routes/page.ts': `export default defineCachedEventHandler(() => crypto.randomUUID().repeat(5000), { maxAge: 3600 });`,
      'plugins/files.ts': `
      import { openKv } from 'kvorum-web';
      import driver from 'kvorum-web/unstorage';
      export default defineNitroPlugin(() => {
        const kv = openKv({ endpoints: process.env.HTTP_URL, token: process.env.DENO_KV_ACCESS_TOKEN });
        useStorage().mount('files', driver({ kv, prefix: ['files'] }));
      });`,
      'routes/file.put.ts': `export default eventHandler(async (event) => useStorage('files').setItemRaw('a', await readRawBody(event, false)));`,
      'routes/file.get.ts': `export default eventHandler(() => useStorage('files').getItemRaw('a'));`,
      'routes/auth/[...].ts': `
      import { Auth, skipCSRFCheck } from '@auth/core';
      import { UnstorageAdapter } from '@auth/unstorage-adapter';
      export default eventHandler((event) => Auth(toWebRequest(event), {
        adapter: UnstorageAdapter(useStorage('auth')),
        providers: [{ id: 'mail', type: 'email', sendVerificationRequest: ({ url }) => void (globalThis.link = url) }],
        secret: 'test', trustHost: true, skipCSRFCheck,
      }));`,
    });
    await project.run('nitropack', ['build', '--preset=node-listener']);
    const first = await visit(`
    await call('/file', { method: 'PUT', body: new Uint8Array(200_000) });
    await call('/auth/signin/mail', { method: 'POST', body: new URLSearchParams({ email: 'ada@example.com' }) });
    console.log(page, /authjs.session-token=[^;]+/.exec((await call(link)).headers.get('set-cookie'))[0]);`);
    expect(first).toMatch(/^\S+ authjs\S+\n$/);
    const [page, cookie] = first.trim().split(' ');
    const second = await visit(`
    const headers = { cookie: '${cookie}' };
    const user = async () => (await (await call('/auth/session', { headers })).json())?.user.email;
    const before = await user();
    await call('/auth/signout', { method: 'POST', headers, body: new URLSearchParams() });
    console.log(page, (await (await call('/file')).blob()).size, before, await user());`);
    expect(second).toBe(`${page} 200000 ada@example.com undefined\n`);
    const cached = await kv.list({ prefix: ['cache'] }, { withExpiry: true }).next();
    expect(cached.value?.expireAt).toBeGreaterThan(Date.now());
  },
  setUpMsMax,
);
