import { expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import type { EngineWrite } from '../../../../storage/engine/engine.ts';
import {
  findWindow,
  putChunk,
  putWindow,
  readChunks,
  deleteChunk,
} from '../../../../storage/kv/changes/change-chunks.ts';
import { deleteLegacyChunks } from '../../../../storage/kv/migrations/legacy-chunks.ts';
import { changeChunkKey, changeWindowKey } from '../../../../storage/kv/model/keyspace.ts';

const chunkAt = (first: number) => ({
  first: asLogIndex(first),
  last: asLogIndex(first + 1),
  at: 1000,
  file: 1,
  position: 8,
  characters: 4,
  crc: 5,
});

test('chunks are read in log order, without the deleted ones', async () => {
  const engine = new MemoryEngine();
  const firsts = [3, 2 ** 33, 300, 70_000];
  await engine.write(firsts.map((first) => putChunk(chunkAt(first))));
  await engine.write([deleteChunk(chunkAt(300))]);
  expect(await readChunks(engine)).toEqual([3, 70_000, 2 ** 33].map(chunkAt));
});

test('a window round-trips, and is undefined if never written', async () => {
  const engine = new MemoryEngine();
  expect(findWindow(engine)).toBeUndefined();
  await engine.write([putWindow({ after: asLogIndex(3), last: asLogIndex(9) })]);
  expect(findWindow(engine)).toEqual({ after: 3, last: 9 });
});

test.each(['', '1', '1 x', '1 2 3 4', '-1 2'])(
  'the window "%s" is reported as corrupt',
  async (value) => {
    const engine = new MemoryEngine();
    await engine.write([{ kind: 'put', key: changeWindowKey, value }]);
    expect(() => findWindow(engine)).toThrow('malformed');
    await engine.write([{ kind: 'put', key: changeChunkKey(1), value }]);
    await expect(readChunks(engine)).rejects.toThrow('malformed');
  },
);

test('a change log in the legacy layout is deleted', async () => {
  const engine = new MemoryEngine();
  await engine.write([putWindow({ after: asLogIndex(3), last: asLogIndex(9) })]);
  expect(await deleteLegacyChunks(engine)).toEqual([]);
  const left = ['wa', 'wi\0\0\u0001', 'wi\0\0\u0002', 'wt\0\0\u0001', 'wt\0\0\u0002'];
  await engine.write(left.map((key): EngineWrite => ({ kind: 'put', key, value: '1 2' })));
  await engine.write(await deleteLegacyChunks(engine));
  expect(left.map((key) => engine.get(key))).toEqual(left.map(() => undefined));
  expect(findWindow(engine)).toEqual({ after: 3, last: 9 });
});
