/** `kvorum-client`, installed alone, and beside the oldest peers that its manifest allows. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { denoPath, root } from '../clients/client-process.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken, slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { Project, setUpMsMax } from './project.ts';

const project = new Project();
let cluster: TestCluster;
let env: Record<string, string>;

beforeAll(async () => {
  await project.install('kvorum-client');
  cluster = await startKvCluster({ ...slowElections, count: 1 });
  const { endpoint, httpUrl } = await cluster.waitForLeader();
  env = {
    KVORUM_ENDPOINT: endpoint,
    DENO_KV_DEFAULT_PATH: httpUrl,
    DENO_KV_ACCESS_TOKEN: clusterToken,
    DENO_NO_UPDATE_CHECK: '1',
  };
}, setUpMsMax);
afterAll(async () => {
  project.remove();
  await cluster.close();
});

test('the installation is one package, under 5 MB, without a native module', () => {
  const modules = project.file('node_modules');
  expect(readdirSync(modules).filter((name) => !name.startsWith('.'))).toEqual(['kvorum-client']);
  const files = readdirSync(modules, { recursive: true, encoding: 'utf8' });
  expect(files.filter((path) => /\.(?:node|gyp|wasm)$/.test(path))).toEqual([]);
  expect(Number.parseInt(String(execFileSync('du', ['-sb', modules])))).toBeLessThan(5e6);
});

const program = `import process from 'node:process';
  import { openKv, Kv, KvU64 } from 'kvorum-client';
  async function main() {
    for (const kv of [await openKv({ env: process.env }), await openKv(':memory:')]) {
      const key = [crypto.randomUUID()];
      await kv.transaction(async (tx) => tx.set(key, new KvU64(BigInt((await tx.get(key)).value ?? 7))));
      await kv.enqueue('job');
      const message = await kv.queue().receive();
      const { ok } = await message.atomic().commit();
      const refusal = await kv.atomic().set(key, 'text').sum(key, 1n).commit().catch((error) => error);
      console.log(kv instanceof Kv, (await kv.get(key)).value.value, message.value, ok, refusal.name);
      await kv.close();
    }
    const kv = await openKv(':memory:');
    await kv.set(['own'], 1, { expireIn: 1000 });
    await kv.advanceTime(2000);
    const user = await kv.asUser({ subject: 'ada', read: [['own']] });
    console.log((await user.get(['own'])).value, await user.get(['other']).catch(({ code }) => code));
    await openKv('./data').catch(({ message }) => console.log(/install the package classic-level/.test(message)));
  }
  main();`;
const expected = `${'true 7n job true TypeError\n'.repeat(2)}null PERMISSION_DENIED\ntrue\n`;

test.each([
  ['Node.js', 'node', []],
  ['Deno', denoPath, ['run', '-A']],
  ['Bun', join(root, 'node_modules/.bin/bun'), ['--no-install']],
])(
  '%s opens a cluster and :memory:, and says what a directory needs',
  async (_, command, flags) => {
    project.write({ 'program.mjs': program });
    expect(await project.run(command, [...flags, 'program.mjs'], env)).toBe(expected);
  },
);

test.each([
  ['esm', 'app.mjs'],
  ['cjs', 'app.cjs'],
] as const)('a bundle as %s does the same', async (format, name) => {
  const stdin = { contents: program, resolveDir: project.path };
  await build({ stdin, bundle: true, platform: 'node', format, outfile: project.file(name) });
  expect(await project.run('node', [name], env)).toBe(expected);
});

test('the preload gives queues to a Deno program and its Worker', async () => {
  project.write({
    'worker.js': `await (await Deno.openKv()).enqueue('from a worker'); self.close();`,
    'main.js': `new Worker(import.meta.resolve('./worker.js'), { type: 'module' });
      (await Deno.openKv()).listenQueue((message) => { console.log(message); Deno.exit(); });`,
  });
  const preload = ['--preload', './node_modules/kvorum-client/dist/client/preload.js'];
  const args = ['run', '-A', '--unstable-kv', ...preload, 'main.js'];
  expect(await project.run(denoPath, args, env)).toBe('from a worker\n');
});

test(
  'every adapter works with the oldest version of its peer',
  async () => {
    const old = new Project();
    onTestFinished(() => old.remove());
    await old.install(
      'kvorum-client',
      'express@4.21.2',
      'express-rate-limit@6.0.0',
      'react-dom@16.8.0',
      'react-test-renderer@16.8.0',
      'keyv@4.0.0',
      'keyv4@npm:keyv@4.5.4',
      'classic-level@3.0.0',
      'express-session@1.7.0',
      'react@16.8.0',
      'unstorage@1.0.0',
    );
    old.write({
      'peers.mjs': `import { once } from 'node:events';
    import express from 'express';
    import rateLimit from 'express-rate-limit';
    import session from 'express-session';
    import Keyv from 'keyv';
    import LastKeyv4 from 'keyv4';
    import React from 'react';
    import ssr from 'react-dom/server.js';
    import renderer from 'react-test-renderer';
    import { createStorage } from 'unstorage';
    import { openKv } from 'kvorum-client';
    import { SessionStore } from 'kvorum-client/express-session';
    import { KeyvKvorum } from 'kvorum-client/keyv';
    import { RateLimitStore } from 'kvorum-client/rate-limit';
    import { useConnection, useEntry } from 'kvorum-client/react';
    import { kvorumDriver } from 'kvorum-client/unstorage';

    const kv = await openKv('./data');
    const keyv = new Keyv({ store: new KeyvKvorum({ kv }) });
    await new LastKeyv4({ store: new KeyvKvorum({ kv }) }).set('a', 1, 60_000);
    const storage = createStorage({ driver: kvorumDriver({ kv, prefix: ['unstorage'] }) });
    await storage.setItem('b:c', 2, { ttl: 60 });
    console.log(await keyv.get('a'), await storage.getItem('b:c'), await storage.getKeys('b'));
    console.log(ssr.renderToStaticMarkup(React.createElement(() => useConnection(kv))));
    await kv.set(['shown'], 1);
    await new Promise((done) => {
      const Entry = () => {
        const { value } = useEntry(kv, ['shown']);
        if (value === 1) kv.set(['shown'], 2);
        if (value === 2) done();
        return null;
      };
      renderer.act(() => void renderer.create(React.createElement(Entry)));
    });

    const server = express()
      .use(rateLimit({ windowMs: 3_600_000, max: 2, store: new RateLimitStore({ kv }) }))
      .use(session({ store: new SessionStore({ kv }), secret: 's', resave: false, saveUninitialized: false }))
      .get('/', ({ session }, response) => response.send(String((session.visits = (session.visits ?? 0) + 1))))
      .listen(0, '127.0.0.1');
    await once(server, 'listening');
    for (let count = 0, cookie = ''; count < 3; count += 1) {
      const response = await fetch('http://127.0.0.1:' + server.address().port, { headers: { cookie } });
      cookie ||= response.headers.get('set-cookie').split(';')[0];
      console.log(response.ok ? await response.text() : response.status);
    }
    process.exit();`,
    });
    expect(await old.run('node', ['--no-deprecation', 'peers.mjs'])).toBe(
      "1 2 [ 'b:c' ]\nconnecting\n1\n2\n429\n",
    );
  },
  setUpMsMax,
);

test(
  'a peer that is too old does not block the installation, and is named when it is needed',
  async () => {
    const old = new Project();
    onTestFinished(() => old.remove());
    await old.install(
      'kvorum-client',
      'react@16.7.0',
      'classic-level@2.0.0',
      '@types/node@18.19.130',
    );
    old.write({
      'old.mjs': `import { openKv } from 'kvorum-client';
      for (const use of [() => import('kvorum-client/react'), () => openKv('./data')])
        await use().catch((error) => console.log(error.message));
      process.exit();`,
    });
    expect(await old.run('node', ['old.mjs'])).toMatch(
      /need React 16.8 or later.*\n.*classic-level is too old/,
    );
  },
  setUpMsMax,
);

// Only this range matches a prerelease, and npm enforces a range even if the program uses no adapter.
test.each(['.', 'dist/kvorum-client', 'dist/web'])('%s accepts any version of a peer', (folder) => {
  const path = join(import.meta.dirname, '../../..', folder, 'package.json');
  const { peerDependencies } = JSON.parse(readFileSync(path, 'utf8'));
  expect(new Set(Object.values(peerDependencies))).toEqual(new Set(['*']));
});
