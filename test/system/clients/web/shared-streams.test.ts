/** Chromium's streams over HTTP/1.1. nginx sends the requests in turn to the database's group and to a group that relays. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type * as Web from '../../../../client/web.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { Nginx } from '../../../support/net/nginx.ts';
import { makeKey, signClaims } from '../../../support/signing.ts';
import { launchChromium } from '../../../tools/console/support/browser.ts';
import { root } from '../client-process.ts';

/** Runs in the browser. Opens 30 streams, and returns a function that writes a value and reads each stream once. */
async function follow({ openKv }: typeof Web, url: string, user: string, token: () => string) {
  const kv = await openKv({ endpoints: `${url}/kv`, token, timeoutMs: 60_000 });
  const prefix = [user];
  const key = [user, 1];
  const opening = Array.from({ length: 30 }, async (_, at) => {
    if (at % 3 < 2) {
      const watch = (at % 3 === 0 ? kv.watch([key]) : kv.watchList({ prefix })).getReader();
      await watch.read();
      return async () => (await watch.read()).value?.[0]?.value;
    }
    const feed = kv.changes({ prefix });
    await feed.next();
    return async () => {
      for (;;) {
        const { value: event } = await feed.next();
        if (event?.kind === 'resync') return 'resync';
        if (event && 'changes' in event) return event.changes[0]?.value;
      }
    };
  });
  // It shares a request with the streams of the key's owner.
  const foreign = kv.watch([[user === 'ann' ? 'bob' : 'ann', 1]]).getReader();
  const refusal = await foreign.read().catch((error: { code: string }) => error.code);
  const readers = await Promise.all(opening);
  return async (value: number) => {
    await kv.set(key, value);
    return [refusal, ...new Set(await Promise.all(readers.map((read) => read())))];
  };
}

test('120 streams of four users, in a page and a worker, outlast their tokens and a move', async () => {
  await using cluster = await GroupCluster.start(2);
  const { token } = await cluster.createDatabase('shop', 'g1');
  const { stored, privateKey } = makeKey('key');
  const added = await fetch(`${cluster.node('g1').httpUrl}/v2/json/signing-keys`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
    body: `{"id":"key","key":${stored.publicKey}}`,
  });
  expect(added.status).toBe(200);
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  await using nginx = await Nginx.start(`
    upstream nodes { ${cluster.nodes.map(({ httpUrl }) => `server ${new URL(httpUrl).host};`).join(' ')} }
    server {
      listen ${address};
      default_type text/javascript;
      location = / { default_type text/html; return 200 ""; }
      location = /worker.js { return 200 "onmessage = () => {};"; }
      location = /index.js { root ${join(root, 'dist/web')}; }
      location /kv/ { proxy_pass http://nodes/; }
    }`);
  await using browser = await launchChromium();
  const page = await browser.newPage();
  await page.goto(`http://${address}`);
  const [worker] = await Promise.all([
    page.waitForEvent('worker'),
    page.evaluate("void (globalThis.worker = new Worker('/worker.js'))"),
  ]);
  // A headless page is never hidden, and a hidden page schedules its requests in another way.
  await page.evaluate("void Object.defineProperty(document, 'hidden', { value: true })");

  const exp = Math.ceil(Date.now() / 1000) + 5;
  const open = (...users: string[]): string => {
    const calls = users.map((sub) => {
      const claims = { aud: 'shop', sub, read: [[sub]], write: [[sub]] };
      const [first, later] = [exp, exp + 3600].map((at) =>
        signClaims(privateKey, { ...claims, exp: at }),
      );
      return `(${String(follow)})(web, origin, '${sub}', () => Date.now() < ${1000 * (exp - 1)} ? '${first}' : '${later}')`;
    });
    return `import(origin + '/index.js').then(async (web) => { globalThis.users = await Promise.all([${calls.join()}]); })`;
  };
  await Promise.all([page.evaluate(open('ann', 'bob')), worker.evaluate(open('cat', 'dan'))]);
  let value = 0;
  const step = async (...more: string[]): Promise<void> => {
    const source = `Promise.all(users.map((write) => write(${(value += 1)})))`;
    const seen = (await Promise.all([page.evaluate(source), worker.evaluate(source)])).flat();
    expect(seen).toEqual(Array.from({ length: 4 }, () => ['PERMISSION_DENIED', value, ...more]));
  };
  while (Date.now() < 1000 * exp) await step();
  await step();
  await cluster.move('shop', 'g2');
  await step('resync');
  expect(nginx.statusesOf('/Multiplex')).toContain(200);
});
