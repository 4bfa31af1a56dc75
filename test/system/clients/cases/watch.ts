/** Cases 149 to 168: watch. */
import assert from 'node:assert/strict';
import type { Case, SkippedCase } from '../case.ts';
import { defineCase, skipCase } from '../case.ts';
import { committed, pause, failsWith, same, WatchReader } from '../expectations.ts';

const seeFailover = 'see failover.alone.test.ts';

export const watchCases: readonly (Case | SkippedCase)[] = [
  defineCase(149, 'the first chunk of a watch is the current state', async ({ kv }) => {
    await kv.set(['a'], 1);
    const watch = new WatchReader(kv.watch([['a'], ['b']]));
    same(await watch.values(), [1, null]);
  }),
  defineCase(
    150,
    'the first chunk arrives even if all keys are absent',
    async ({ kv }) => {
      const watch = new WatchReader(kv.watch([['a'], ['b']]));
      same(await watch.values(), [null, null]);
    },
    { without: { npm: 'suppresses a first chunk of absent keys' } },
  ),
  defineCase(151, 'a commit to two watched keys yields one chunk', async ({ kv }) => {
    await kv.set(['a'], 0);
    const watch = new WatchReader(kv.watch([['a'], ['b']]));
    await watch.next();
    const stamp = committed(await kv.atomic().set(['a'], 1).set(['b'], 2).commit());
    same(await watch.next(), [
      { key: ['a'], value: 1, versionstamp: stamp },
      { key: ['b'], value: 2, versionstamp: stamp },
    ]);
    await watch.silent();
  }),
  defineCase(
    152,
    'the last chunk is the final state, and versionstamps never decrease',
    async ({ kv }) => {
      await kv.set(['a'], 0);
      const watch = new WatchReader(kv.watch([['a']]));
      let last = (await watch.next())[0]?.versionstamp ?? '';
      await kv.set(['a'], 1);
      await kv.delete(['a']);
      await kv.set(['a'], 2);
      for (let value: unknown; value !== 2;) {
        const [entry] = await watch.next();
        assert.ok((entry?.versionstamp ?? last) >= last);
        last = entry?.versionstamp ?? last;
        value = entry?.value;
      }
      await watch.silent();
    },
  ),
  defineCase(153, 'deleting an absent key yields no chunk', async ({ kv }) => {
    await kv.set(['b'], 1);
    const watch = new WatchReader(kv.watch([['a'], ['b']]));
    await watch.next();
    await kv.delete(['a']);
    await watch.silent();
  }),
  defineCase(154, 'failed checks and writes to longer keys yield no chunk', async ({ kv }) => {
    await kv.set(['a'], 1);
    const watch = new WatchReader(kv.watch([['a']]));
    await watch.next();
    const check = { key: ['a'], versionstamp: null };
    same((await kv.atomic().check(check).set(['a'], 2).commit()).ok, false);
    await kv.set(['a', 1], 1);
    await watch.silent();
    await kv.set(['a'], 3);
    same(await watch.values(), [3]);
  }),
  defineCase(
    155,
    'a slow reader gets coalesced chunks that end with the final state',
    async ({ kv }) => {
      await kv.set(['a'], -1);
      const watch = new WatchReader(kv.watch([['a']]));
      await watch.next();
      const writer = { isDone: false };
      const writing = (async (): Promise<number> => {
        const startedAt = performance.now();
        for (let round = 0; round < 1000; round += 1) await kv.set(['a'], round);
        writer.isDone = true;
        return performance.now() - startedAt;
      })();
      let chunks = 0;
      for (let value: unknown; value !== 999; chunks += 1) {
        [value] = await watch.values();
        // After the last write nothing more can be coalesced, so the buffered chunks are drained at full speed.
        if (!writer.isDone) await pause(100);
      }
      const writingMs = await writing;
      await watch.silent();
      // Buffers hide a slow reader from the server, which sends a KV Connect watch at most one chunk per 20 ms. Slower
      // writes therefore yield more chunks.
      const chunksMax = Math.max(500, writingMs / 20 + 5);
      assert.ok(chunks < chunksMax, `${chunks} chunks in ${Math.round(writingMs)} ms`);
    },
  ),
  defineCase(156, 'a key watched twice appears in both positions', async ({ kv }) => {
    await kv.set(['a'], 0);
    const watch = new WatchReader(kv.watch([['a'], ['a']]));
    await watch.next();
    await kv.set(['a'], 1);
    same(await watch.values(), [1, 1]);
  }),
  defineCase(
    157,
    'a watch of eleven keys is rejected',
    async ({ kv }) => {
      const keys = Array.from({ length: 11 }, (_, index) => ['a', index]);
      await failsWith(() => new WatchReader(kv.watch(keys)).next(), 'Too many keys');
    },
    { without: { npm: 'leaves the limit to the server', kvorum: 'watches up to 1000 keys' } },
  ),
  skipCase(
    160,
    'a watch survives ten idle minutes',
    'too slow; see `npm run soak -- idle-clients`',
  ),
  defineCase(
    163,
    'a versionstamped set triggers only watches of the full key',
    async ({ kv, target }) => {
      await kv.set(['v'], 0);
      const watch = new WatchReader(kv.watch([['v']], { raw: true }));
      await watch.next();
      await kv.set(['v', kv.commitVersionstamp()], 1);
      if (target === 'kvorum') await watch.silent();
      else same(await watch.values(), [0]);
    },
    {
      without: { npm: 'has no commitVersionstamp()' },
      differs: 'SQLite notifies watches of the key without the versionstamp',
    },
  ),
  skipCase(165, 'a watch survives a restart of its node', seeFailover),
  skipCase(166, 'a watch and its process survive a restart of the node', seeFailover),
  skipCase(168, 'the server releases a cancelled watch', 'not observable by a client'),
];
