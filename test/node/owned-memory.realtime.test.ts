/** Nothing that lives long in a node or a client keeps one of Node.js's buffer pools alive. */
// Runs early: it collects garbage, which is slow once other files have filled the worker's heap.
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import type { ClientHttp2Session } from 'node:http2';
import { connect } from 'node:net';
import { setImmediate as turn } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { openKv, type Kv } from '../../client/index.ts';
import { openKv as openWeb } from '../../client/web.ts';
import { runCommand } from '../cmd/run-command.ts';
import { SingleNode } from '../cmd/single-node.ts';
import { collectGarbage } from '../support/collect-garbage.ts';

const count = 16;
let single: SingleNode;
let url: string, token: string, databaseId: string;
let clients: Record<'gRPC' | 'URL' | 'web' | 'embedded', Pick<Kv, Used>>;
type Used = 'set' | 'watch' | 'watchList' | 'changes' | 'enqueue' | 'listenQueue' | 'close';

beforeAll(async () => {
  single = await SingleNode.start();
  url = `http://127.0.0.1:${single.config.http.port}`;
  const create = ['token', 'create', '--admin', '--output', 'raw', '--endpoint', single.endpoint];
  token = (await runCommand(create)).stdout.trim();
  const headers = { authorization: `Bearer ${token}` };
  const metadata = await fetch(url, { method: 'POST', headers, body: '{"supportedVersions":[3]}' });
  ({ databaseId } = (await metadata.json()) as { databaseId: string });
  clients = {
    gRPC: await openKv({ endpoints: [single.endpoint], token }),
    URL: await openKv({ endpoints: [url], token }),
    web: await openWeb({ endpoints: [url], token }),
    embedded: await openKv(':memory:'),
  };
});
afterAll(async () => {
  for (const kv of Object.values(clients)) kv.close();
  await single[Symbol.asyncDispose]();
});

function openSession(): ClientHttp2Session {
  const session = connectHttp2(url);
  onTestFinished(() => session.destroy());
  return session;
}

/** Uses up the current pool, as other requests would, and returns that pool. */
function replacePool(): WeakRef<object> {
  const { buffer } = Buffer.allocUnsafe(1);
  while (Buffer.allocUnsafe(1024).buffer === buffer);
  return new WeakRef(buffer);
}

/** Calls `open` `count` times, each with a pool of its own. Returns how many of those pools stay alive. */
async function countKeptPools(open: (name: string) => Promise<unknown>): Promise<number> {
  await open('first');
  replacePool();
  const pools = [];
  for (let at = 0; at < count; at += 1) {
    await open(`key${at}`);
    pools.push(replacePool());
  }
  await turn();
  collectGarbage();
  return pools.filter((pool) => pool.deref() !== undefined).length;
}

/** The latest request or response may stay in a cache, and a timer may have run in between. */
const keptMax = count / 4;

/** Reads a message before and after a write, and then waits for more. */
async function follow(stream: AsyncIterable<unknown>, write: () => Promise<unknown>) {
  const messages = stream[Symbol.asyncIterator]();
  await messages.next();
  await write();
  await messages.next();
  messages.next().catch(() => undefined);
}

const streams = {
  watches: (kv: Pick<Kv, Used>, name: string) => kv.watch([[name, 1]]),
  'live lists': (kv: Pick<Kv, Used>, name: string) => kv.watchList({ prefix: [name] }),
  feeds: (kv: Pick<Kv, Used>, name: string) => kv.changes({ prefix: [name] }),
};

for (const client of ['gRPC', 'URL', 'web', 'embedded'] as const) {
  test.each(Object.entries(streams))(`%s of the ${client} client`, async (kind, open) => {
    const kv = clients[client];
    const kept = await countKeptPools(async (key) => {
      const name = `${client} ${kind} ${key}`;
      await follow(open(kv, name), () => kv.set([name, 1], 1));
    });
    expect(kept).toBeLessThanOrEqual(keptMax);
  });
}

test.each(['watch/NAME', 'watch-list/NAME', 'changes/NAME'])('events of %s', async (path) => {
  const session = openSession();
  const kept = await countKeptPools(async (name) => {
    const headers = { ':path': `/v2/json/${path.replace('NAME', name)}` };
    const stream = session.request({ ...headers, authorization: `Bearer ${token}` });
    for await (const text of stream.setEncoding('utf8').iterator({ destroyOnReturn: false }))
      if (/^(?:id)?:/m.test(String(text))) break;
    stream.on('error', () => undefined).resume();
  });
  expect(kept).toBeLessThanOrEqual(keptMax);
});

test("watches of Deno's own client", async () => {
  const session = openSession();
  const kept = await countKeptPools(async (name) => {
    const key = new TextEncoder().encode(`\u0002${name}\0`);
    const stream = session.request({
      ':method': 'POST',
      ':path': '/v2/watch',
      authorization: `Bearer ${token}`,
      'x-denokv-version': '3',
      'x-denokv-database-id': databaseId,
    });
    stream
      .on('error', () => undefined)
      .end(Uint8Array.of(10, key.length + 2, 10, key.length, ...key));
    expect(await once(stream.resume(), 'response')).toMatchObject({ 0: { ':status': 200 } });
  });
  expect(kept).toBeLessThanOrEqual(keptMax);
});

test('idle clients, with their connections and sessions', async () => {
  const kept = await countKeptPools(async (name) => {
    const kv = await openKv({ endpoints: [single.endpoint], token });
    onTestFinished(() => kv.close());
    await kv.increment([name]);
    await kv.get([name]);
  });
  expect(kept).toBeLessThanOrEqual(keptMax);
});

test('idle connections of HTTP/1.1', async () => {
  const kept = await countKeptPools(async (name) => {
    const socket = connect(single.config.http.port, '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    const head = `PUT /v2/json/keys/${name} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ${token}`;
    socket.write(`${head}\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n1\r\n0\r\n\r\n`);
    expect(String(await once(socket, 'data'))).toContain(' 200 ');
  });
  expect(kept).toBeLessThanOrEqual(keptMax);
});

test("the log's latest entries", async () => {
  const kept = await countKeptPools((name) => clients.gRPC.set([name], 1));
  expect(kept).toBeLessThanOrEqual(keptMax);
});

test('consumers whose handlers are running', async () => {
  const done = Promise.withResolvers<void>();
  onTestFinished(() => done.resolve());
  const kept = await countKeptPools(async (topic) => {
    const started = Promise.withResolvers<void>();
    const handler = () => (started.resolve(), done.promise);
    clients.embedded.listenQueue(handler, { topic }).catch(() => undefined);
    await clients.embedded.enqueue(1, { topic });
    await started.promise;
  });
  expect(kept).toBeLessThanOrEqual(keptMax);
});
