import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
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

test('a backlog of several pages is exported in order, with a note on running consumers', async () => {
  const from = await start();
  const message = { topic: '', delayMs: 0, orderingKey: 'a', deduplicationKey: new Uint8Array() };
  const numbers = Array.from({ length: 20 }, (_, at) => at);
  for (const at of numbers)
    await from.queues.send({ payload: Buffer.alloc(60_000, at), ...message });
  const notes = new Set<string>();
  const items = await collect(readDatabase(from, prefix, notes));
  expect(items.map((item) => item.kind === 'message' && item.payload[0])).toEqual(numbers);
  expect([...notes].join()).toContain('if consumers ran');
});
