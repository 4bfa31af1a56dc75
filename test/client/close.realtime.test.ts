import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, expectTypeOf, test } from 'vitest';
import { openKv } from '../../client/index.ts';
import type { Kv } from '../../client/index.ts';
import { temporaryDirectory } from '../storage/backup/samples.ts';
import { openFilesBelow } from '../support/open-files.ts';

test.runIf(existsSync('/proc/self/fd'))('no file is open when close() has settled', async () => {
  const path = temporaryDirectory();
  const kv = await openKv(path);
  await Promise.all(Array.from({ length: 200 }, (_, n) => kv.set([n], new Uint8Array(60_000))));
  expect(openFilesBelow(path)).not.toEqual([]);
  const close: () => unknown = kv.close.bind(kv);
  await close();
  expect(openFilesBelow(path)).toEqual([]);
});

test('close() has the type that it has in Deno, and throws at once the second time', async () => {
  expectTypeOf<Kv['close']>().toEqualTypeOf<() => void>();
  await using kv = await openKv(':memory:');
  kv.close();
  expect(() => kv.close()).toThrow(expect.objectContaining({ name: 'BadResource' }));
});

test('a handler that awaits close() still has its message acknowledged', async () => {
  const path = temporaryDirectory();
  {
    await using kv = await openKv(path);
    await kv.enqueue('last');
    await kv.listenQueue(() => kv.close());
  }
  await using again = await openKv(path);
  expect(await again.queue().length()).toBe(0);
});

test.runIf(existsSync('/proc/self/fd'))(
  'close() waits for a handler that did not call it',
  async () => {
    const path = temporaryDirectory();
    const kv = await openKv(path);
    await kv.enqueue('slow');
    await new Promise<void>((started) => {
      void kv.listenQueue(async () => {
        started();
        await delay(1200);
      });
    });
    const close: () => unknown = kv.close.bind(kv);
    await close();
    expect(openFilesBelow(path)).toEqual([]);
  },
);
