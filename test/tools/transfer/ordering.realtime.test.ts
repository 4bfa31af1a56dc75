import { Readable } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { queueMethods } from '../../../api/index.ts';
import { serialize } from '../../../api/values/index.ts';
import { SystemClock, SystemRandom } from '../../../base/system.ts';
import { Channel, KvorumClient, QueueCalls } from '../../../client/core/index.ts';
import { openMemoryNode } from '../../../node/index.ts';
import {
  encodeItems,
  importItems,
  openStream,
  readDatabase,
} from '../../../tools/transfer/index.ts';
import { collect } from './fixtures.ts';

const clock = new SystemClock();
const prefix = new Uint8Array();

async function start() {
  const node = await openMemoryNode({ clock, random: new SystemRandom(), log: undefined });
  const dial = async () => await Promise.resolve(node.connect());
  const openChannel = (endpoint: string) => new Channel(endpoint, {}, { clock, dial });
  const kv = new KvorumClient({ endpoints: ['memory'], timeoutMs: 30_000 }, { clock, openChannel });
  onTestFinished(async () => {
    kv.close();
    await node.close();
  });
  return { kv, queues: new QueueCalls(kv), close: () => undefined };
}

test.each(['ndjson', 'sqlite'] as const)(
  '%s keeps the keys, order and delays of messages',
  async (format) => {
    const [from, to] = [await start(), await start()];
    const ordered = { orderingKey: 'é\0/7', deduplicationKey: new Uint8Array() };
    for (const topic of ['', 'mail'])
      for (const hours of [3, 1, 2])
        await from.queues.send({
          payload: serialize(hours),
          topic,
          delayMs: hours * 3_600_000,
          ...ordered,
        });
    const notes = new Set<string>();
    const file = Readable.from(encodeItems(readDatabase(from, prefix, notes), { format, notes }));
    const source = await openStream('-', file, { prefix, notes });
    onTestFinished(() => source.close());
    await importItems(source, to, {
      prefix,
      ifExists: 'fail',
      isDryRun: false,
      restarts: false,
      clock,
      onProgress: () => undefined,
      report: async () => await Promise.resolve(),
    });
    const messages = await collect(readDatabase(to, prefix, notes));
    expect(messages).toMatchObject(Array.from({ length: 6 }, () => ({ orderingKey: 'é\0/7' })));
    expect(messages).toEqual(await collect(readDatabase(from, prefix, notes)));
  },
);

const payloadOf = (at: number) => Buffer.alloc(60_000).fill(`${at} `);

/** Reads `count` messages of one ordering key, which fill several pages. `onPeek` may change each request, and runs before it. */
async function exportBacklog(
  onPeek: (request, from, peeks: number) => Promise<object>,
  count = 60,
) {
  const from = await start();
  const message = { topic: '', delayMs: 0, orderingKey: 'a', deduplicationKey: new Uint8Array() };
  for (let at = 0; at < count; at += 1)
    await from.queues.send({ payload: payloadOf(at), ...message });
  let peeks = 0;
  const call = from.kv.call.bind(from.kv);
  const watched = async (method, request) =>
    await call(
      method,
      method === queueMethods.Peek ? await onPeek(request, { call }, (peeks += 1)) : request,
    );
  vi.spyOn(from.kv, 'call').mockImplementation(watched);
  const notes = new Set<string>();
  const items = await collect(readDatabase(from, prefix, notes));
  const numbers = items.map(({ payload }) => Number.parseInt(Buffer.from(payload).toString()));
  return { numbers, notes: [...notes].join() };
}

/** Acknowledges `count` messages, each of which releases the next. */
async function consume({ call }, count: number): Promise<void> {
  for (let done = 0; done < count; done += 1) {
    const { messages } = await call(queueMethods.Receive, { waitMs: 20_000 });
    await call(queueMethods.Settle, { settle: { acknowledge: [messages[0].delivery] } });
  }
}

const range = (first: number, end: number) =>
  Array.from({ length: end - first }, (_, at) => first + at);

test.each([60, 300])(
  'none of %i messages is missed while a consumer releases them',
  async (count) => {
    const { numbers, notes } = await exportBacklog(async (request, from, peeks) => {
      if (peeks === 2) await consume(from, 30);
      return request;
    }, count);
    expect(numbers).toEqual(range(0, count));
    expect(notes).not.toContain('if consumers ran');
  },
);

test('a queue is read again if the node has lost its view', async () => {
  const { numbers, notes } = await exportBacklog(async (request, from, peeks) => {
    if (peeks !== 2) return request;
    await consume(from, 30);
    return { ...request, view: '0 1' };
  });
  expect(numbers).toEqual(range(30, 60));
  expect(notes).not.toContain('if consumers ran');
});

test('a node that keeps no views causes a note on running consumers', async () => {
  const { numbers, notes } = await exportBacklog(async (request) => ({
    ...request,
    view: undefined,
  }));
  expect(numbers).toEqual(range(0, 60));
  expect(notes).toContain('if consumers ran');
});
