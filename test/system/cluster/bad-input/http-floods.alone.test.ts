/**
 * Floods a node's HTTP port with thousands of clients that tie up resources or send random traffic. A well-behaved
 * client must be served throughout, and the node's memory must stay bounded.
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { encodeWatch } from '../../../rpc/kvconnect/datapath-reference.ts';
import { keyOf } from '../../../rpc/grpc/fake-gateway.ts';
import { http1, RawClient } from '../../../rpc/http/support.ts';
import { hello, plainBlock, setting, uint32 } from '../../../net/http2/server-support.ts';
import { frame } from '../../../net/http2/support.ts';
import { BadHttpTarget } from '../../../support/cluster/bad-http-target.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';
import { anyConversation } from '../../../support/net/http-noise.ts';
import { scaled } from '../../../support/share.ts';

const seed = 20_261_126;
const mebibyte = 1024 * 1024;
/** Clients per flood. With five requests each, they use half of the node's limit on concurrent requests. */
const floodSize = 2000;
// oxlint-disable-next-line node/no-process-env -- the node inherits it
const clientThreads = Number(process.env['KVORUM_CLIENT_THREADS'] ?? 0);
/**
 * Allowed growth of the node over all these tests: buffered requests, plus heap that V8 does not release. Each client
 * thread has a heap of its own, with its own garbage.
 */
const memoryBytesMax = (512 + 128 * clientThreads) * mebibyte;
/**
 * Without a limit, the heap may grow to three times its live size, so the node's size depends on when V8 happens to
 * collect. A node that retains more than this limit crashes.
 */
const heapLimit = '--max-old-space-size=256';
/** A well-behaved client may wait this long, or for this share of a flood: its turn in the queue depends on the CPU. */
const waitMsMax = 5000;
const waitShareMax = 1 / 3;

let target: BadHttpTarget;
let memoryBefore: number;
beforeAll(async () => {
  target = await BadHttpTarget.start([heapLimit]);
  await target.requireServing();
  memoryBefore = await target.memoryBytes();
});
afterEach(async () => {
  await target.requireServing();
});
afterAll(async () => {
  await target.close();
});

/**
 * Opens `count` connections that each send `first(at)`, then runs `work`, all while a well-behaved client makes
 * requests. Returns the growth of the node's memory.
 */
async function withFlood(
  count: number,
  first: (at: number) => Uint8Array | string,
  work: (clients: readonly RawClient[]) => Promise<void> = async () => undefined,
): Promise<number> {
  const clients: RawClient[] = [];
  try {
    return await target.whileServing(async () => {
      for (let at = 0; at < count; at += 100) {
        const some = Array.from({ length: 100 }, async (_, offset) => {
          const client = await RawClient.open(target.port, first(at + offset));
          clients.push(client);
        });
        await Promise.all(some);
      }
      await target.requireServing();
      await work(clients);
      return (await target.memoryBytes()) - memoryBefore;
    });
  } finally {
    for (const client of clients) client.socket.destroy();
  }
}

const path = '/v2/atomic_write';
const anonymousHead = `POST ${path} HTTP/1.1\r\nHost: a\r\n`;
/** Includes a token, because an unauthenticated client can tie up very little. */
const head = (): string => anonymousHead + target.headerLines;
const block = (): Uint8Array => plainBlock('/v2/watch', { ...target.headers });

test.each<[string, (at: number) => Uint8Array | string]>([
  ['send nothing', () => ''],
  ['send half of the headers', () => `${head()}X: ${'y'.repeat(8000)}`],
  [
    'send an unfinished body',
    () => `${head()}Content-Length: 2000000\r\n\r\n${'x'.repeat(16_000)}`,
  ],
  [
    'send unfinished chunks',
    () => `${head()}Transfer-Encoding: chunked\r\n\r\n${'1\r\nx\r\n'.repeat(1000)}`,
  ],
  ['send garbage', (at) => 'Nonsense'.repeat(at)],
  ['stop in the HTTP/2 preface', () => hello.subarray(0, 20)],
  ['stop after the preface', () => hello],
  ['begin a header block', () => Buffer.concat([hello, frame(1, 0, 1, Buffer.alloc(16_000, 1))])],
  [
    'open streams and send no body',
    () =>
      Buffer.concat([
        hello,
        ...Array.from({ length: 5 }, (_, at) => frame(1, 4, 2 * at + 1, block())),
      ]),
  ],
  [
    'close their windows',
    () =>
      Buffer.concat([
        hello,
        frame(4, 0, 0, setting(4, 0)),
        ...Array.from({ length: 5 }, (_, at) => frame(1, 5, 2 * at + 1, block())),
      ]),
  ],
  [
    'reset their streams',
    () =>
      Buffer.concat([
        hello,
        ...Array.from({ length: 200 }, (_, at) =>
          Buffer.concat([frame(1, 5, 2 * at + 1, block()), frame(3, 0, 2 * at + 1, uint32(8))]),
        ),
      ]),
  ],
  [
    'fill the HPACK table',
    () =>
      Buffer.concat([
        hello,
        frame(
          1,
          5,
          1,
          Buffer.concat([
            block(),
            Buffer.of(0x40, 1, 0x61, 0x7f, 0xa1, 0x1e),
            Buffer.alloc(4000, 'x'),
            Buffer.alloc(8000, 0xbe),
          ]),
        ),
      ]),
  ],
])(
  `${floodSize} clients that %s stay within the memory bound, and others are served`,
  async (_name, first) => {
    expect(await withFlood(floodSize, first)).toBeLessThan(memoryBytesMax);
  },
);

test('unfinished 2 MB bodies fill the receive budget: more are refused, and memory stays bounded', async () => {
  const begun = `${head()}Content-Length: 2000000\r\n\r\n${'x'.repeat(1_900_000)}`;
  const clients = await Promise.all(
    Array.from({ length: 200 }, async () => await RawClient.open(target.port, begun)),
  );
  await waitFor('some to be refused', () =>
    clients.some(({ text }) => text.startsWith('HTTP/1.1 503')) ? true : undefined,
  );
  const bytes = (await target.memoryBytes()) - memoryBefore;
  // The well-behaved client may be refused too, until the stalled requests time out.
  await waitFor('a well-behaved client to be served', async () => {
    await target.requireServing();
    return true;
  });
  // Bodies that the node has yet to read would fill the budget again during the next test.
  for (const { socket } of clients) socket.end();
  await Promise.all(clients.map(async (client) => await client.closed()));
  for (const { socket } of clients) socket.destroy();
  expect(bytes).toBeLessThan(memoryBytesMax);
});

test('unauthenticated requests are refused before their bodies arrive, and others are served', async () => {
  const version = 'x-denokv-version: 3\r\n';
  const length = 'Content-Length: 2000000\r\n';
  const begun = `${anonymousHead}${version}${length}\r\n${'x'.repeat(100_000)}`;
  const bytes = await withFlood(
    200,
    () => begun,
    async (clients) => {
      await waitFor('all to be refused', () =>
        clients.every(({ text }) => text.startsWith('HTTP/1.1 401')) ? true : undefined,
      );
    },
  );
  expect(bytes).toBeLessThan(memoryBytesMax);
});

test(`${floodSize} watches whose clients read nothing stay within the memory bound`, async () => {
  const watch = encodeWatch({ keys: [{ key: keyOf('good') }] }).toString('latin1');
  const bytes = await withFlood(
    floodSize,
    () => http1('POST', '/v2/watch', watch, target.headerLines),
    async (clients) => {
      for (const { socket } of clients) socket.pause();
      for (let round = 0; round < 20; round++) await target.requireServing();
    },
  );
  expect(bytes).toBeLessThan(memoryBytesMax);
});

test(`random traffic (seed ${seed}) gets a response or a closed connection, and never a 5xx`, async () => {
  const counts = { conversations: 0, responded: 0, closed: 0 };
  await target.whileServing(async () => {
    for (let round = 0; round < scaled(200); round++) {
      const clients = await Promise.all(
        Array.from({ length: 50 }, async (_, at) => {
          const conversation = anyConversation(seed + 50 * round + at, target.headers);
          const client = await RawClient.open(target.port, conversation);
          client.socket.end();
          return client;
        }),
      );
      await Promise.all(clients.map(async (client) => await client.closed()));
      for (const { text } of clients) {
        counts.conversations += 1;
        if (text === '') counts.closed += 1;
        else counts.responded += 1;
        expect(text).not.toMatch(/^HTTP\/1\.1 5/m);
      }
      for (const client of clients) client.socket.destroy();
    }
  });
  expect(counts.conversations).toBe(scaled(10_000));
  expect(counts.responded).toBeGreaterThan(scaled(3000));
});

/** Sends no token: the garbage of authenticated clients varies between 170 and 600 MiB with V8's collections. */
function threeRequests(): Buffer {
  const anonymous = plainBlock('/v2/watch');
  return Buffer.concat([hello, ...[1, 3, 5].map((streamId) => frame(1, 5, streamId, anonymous))]);
}

test('a repeated flood uses no more memory than a single one', async () => {
  await withFlood(floodSize, threeRequests);
  const before = await target.memoryBytes();
  for (let round = 0; round < 5; round++) await withFlood(floodSize, threeRequests);
  expect((await target.memoryBytes()) - before).toBeLessThan(100 * mebibyte);
});

test('the well-behaved client never waited long', () => {
  const slow = target.periods.filter(
    ({ tookMs, slowestMs }) => slowestMs > Math.max(waitMsMax, waitShareMax * tookMs),
  );
  expect(target.periods).not.toEqual([]);
  expect(slow).toEqual([]);
});

test('the liveness check fails on a dead node', async () => {
  const other = await BadHttpTarget.start();
  await other.requireServing();
  await other.node.kill();
  await expect(other.requireServing()).rejects.toThrow('a good client was not served');
  await other.close();
});
