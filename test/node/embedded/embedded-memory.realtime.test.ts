import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../client/open-kv.ts';

test('each database in memory is private, and starts empty', async () => {
  await using one = await openKv(':memory:');
  await using other = await openKv({ path: ':memory:' });
  await one.set(['a'], 1);
  expect([(await one.get(['a'])).value, (await other.get(['a'])).value]).toEqual([1, null]);
});

test('it has watches, queues and blobs', async () => {
  await using kv = await openKv(':memory:');
  const watch = kv.watch([['seen']]).getReader();
  await watch.read();
  void kv.listenQueue(async (value) => void (await kv.set(['seen'], value)));
  await kv.enqueue('hello');
  expect((await watch.read()).value?.[0]?.value).toBe('hello');
  const bytes = Buffer.alloc(200_000, 'abc');
  await kv.setBlob(['blob'], bytes);
  expect(bytes.equals((await kv.getBlob(['blob'])).value ?? Buffer.of())).toBe(true);
});

test('it keeps its entries across checkpoints and log compactions', async () => {
  await using kv = await openKv({ path: ':memory:', timeoutMs: 60_000 });
  const numbers = Array.from({ length: 400 }, (_, at) => at);
  await Promise.all(numbers.map((at) => kv.set(['n', at], new Uint8Array(60_000).fill(at))));
  const found: unknown[] = [];
  for await (const { key, value } of kv.list<Uint8Array>({ prefix: ['n'] }, { reverse: true })) {
    found.unshift([key[1], value.at(-1)]);
  }
  expect(found).toEqual(numbers.map((at) => [at, at % 256]));
}, 30_000);

test('the option `path` still opens an existing directory named :memory:', async () => {
  const [home, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), 'kvorum-memory-'))];
  onTestFinished(() => {
    process.chdir(home);
    rmSync(directory, { recursive: true });
  });
  process.chdir(directory);
  await using stored = await openKv('./:memory:');
  await stored.set(['k'], 1);
  await using byOption = await openKv({ path: ':memory:' });
  await using byString = await openKv(':memory:');
  expect([(await byOption.get(['k'])).value, (await byString.get(['k'])).value]).toEqual([1, null]);
});
