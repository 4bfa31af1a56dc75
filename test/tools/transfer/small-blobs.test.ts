/** Many small blobs are exported and imported together, and not one request after the other. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { SystemClock, SystemRandom } from '../../../base/system.ts';
import { Channel, KvorumClient } from '../../../client/core/index.ts';
import { openMemoryNode } from '../../../node/index.ts';
import { splitBlob } from '../../../tools/transfer/blobs.ts';
import { readDatabase, type Database } from '../../../tools/transfer/database.ts';
import { importItems, type Source } from '../../../tools/transfer/index.ts';
import type { Entry, Pages } from '../../../tools/transfer/item.ts';
import { collect } from './fixtures.ts';

const clock = new SystemClock();
const prefix = new Uint8Array();
const report = async () => await Promise.resolve();
const nothing = async () => await Promise.resolve([]);

/** An empty blob, a blob of two chunks and one that no get returns lie among the small ones. */
const sizes = Array.from({ length: 100 }, (_, at) => 100 + at)
  .with(10, 0)
  .with(40, 300_000)
  .with(70, 800_000);

async function* itemsOf(numbers: readonly number[], fill = 0): Pages {
  for (const number of numbers) {
    const content = Buffer.alloc(sizes[number] ?? 0, number + fill);
    const header = { kind: 'entry', key: encodeKey(['f', number]) } as const;
    yield* splitBlob(header, content.length, [content]);
    const value = { encoding: 'bytes', bytes: Uint8Array.of(fill) } as const;
    yield [{ kind: 'entry', key: encodeKey(['f', number + 0.5]), value }];
  }
}

async function pairsOf(pages: Pages) {
  return ((await collect(pages)) as Entry[]).map(({ key, value }) =>
    Buffer.concat([key, value.bytes]).toString('base64'),
  );
}

async function start() {
  const node = await openMemoryNode({ clock, random: new SystemRandom(), log: undefined });
  const dial = async () => await Promise.resolve(node.connect());
  const openChannel = (endpoint: string) => new Channel(endpoint, {}, { clock, dial });
  const kv = new KvorumClient({ endpoints: ['memory'], timeoutMs: 30_000 }, { clock, openChannel });
  onTestFinished(async () => {
    kv.close();
    await node.close();
  });
  const database = { kv, queues: { stats: nothing, schedules: nothing } } as unknown as Database;
  const run = async (read: () => Pages, ifExists: 'fail' | 'skip' | 'overwrite' = 'fail') => {
    const source: Source = { name: 'f', isRepeatable: true, read, close: () => undefined };
    const options = { prefix, ifExists, isDryRun: false, restarts: false, clock, report };
    await importItems(source, database, { ...options, onProgress: () => undefined });
  };
  const notes = new Set<string>();
  return { kv, run, notes, exported: () => pairsOf(readDatabase(database, prefix, notes)) };
}

const all = [...sizes.keys()];

test('an import commits many blobs at once, and an export streams only the large one', async () => {
  const { kv, run, notes, exported } = await start();
  const [commits, streams] = [vi.spyOn(kv, 'atomic'), vi.spyOn(kv.blobs, 'read')];
  await run(() => itemsOf(all));
  expect(commits.mock.calls.length).toBeLessThan(15);
  expect(await exported()).toEqual(await pairsOf(itemsOf(all)));
  expect(streams).toHaveBeenCalledOnce();
  expect([...notes]).toEqual([]);
});

test('an import that skips existing blobs stores the others, and aborts the unused uploads', async () => {
  const { kv, run, exported } = await start();
  await run(() => itemsOf([1, 3], 1));
  const aborts = vi.spyOn(kv.blobs, 'abort');
  await run(() => itemsOf([0, 1, 2, 3]), 'skip');
  const expected = [0, 1, 2, 3].map((number) => pairsOf(itemsOf([number], number % 2)));
  expect(await exported()).toEqual((await Promise.all(expected)).flat());
  expect(aborts).toHaveBeenCalledTimes(2);
});

test('the last of two blobs with one key overwrites the first', async () => {
  const { run, exported } = await start();
  await run(async function* () {
    yield* itemsOf([0]);
    yield* itemsOf([0], 1);
  }, 'overwrite');
  expect(await exported()).toEqual(await pairsOf(itemsOf([0], 1)));
});

test.each([2, 3, 4, 5])('an import that failed at commit %i continues', async (failing) => {
  const { kv, run, exported } = await start();
  const atomic = kv.atomic.bind(kv);
  let count = 0;
  vi.spyOn(kv, 'atomic').mockImplementation(async (write) => {
    if (++count === failing) throw new Error('killed');
    return await atomic(write);
  });
  await expect(run(() => itemsOf(all))).rejects.toThrow('killed');
  await run(() => itemsOf(all));
  expect(await exported()).toEqual(await pairsOf(itemsOf(all)));
});

test('an export notes a blob that was replaced after the list, and has its later state', async () => {
  const { kv, run, notes, exported } = await start();
  await run(() => itemsOf([0]));
  const read = kv.read.bind(kv);
  vi.spyOn(kv, 'read').mockImplementationOnce(async (...request) => {
    await run(() => itemsOf([0], 1), 'overwrite');
    return await read(...request);
  });
  const [header, part] = await pairsOf(itemsOf([0], 1));
  expect((await exported()).slice(0, 2)).toEqual([header, part]);
  expect([...notes]).toEqual([
    'a blob was replaced or deleted meanwhile, and is in its later state',
  ]);
});
