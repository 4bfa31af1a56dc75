import { expect, test } from 'vitest';
import { asLogIndex, asWallMs } from '../../../../base/brand.ts';
import { SessionIndex } from '../../../../storage/kv/session/session-index.ts';

/** Builds an index from ids and expiry times, in order of last use. */
function indexOf(...uses: readonly (readonly [id: number, expiresAt: number])[]): SessionIndex {
  const index = new SessionIndex();
  for (const [at, [id, expiresAt]] of uses.entries()) {
    index.use(id, { lastUseIndex: asLogIndex(at + 1), expiresAt });
  }
  return index;
}

test('the oldest session is the least recently used, whatever its id', () => {
  const index = indexOf([5, 100], [3, 100], [4, 100], [5, 100]);
  expect([index.size, index.oldest()]).toEqual([3, 3]);
  index.remove(3);
  expect([index.size, index.oldest()]).toEqual([2, 4]);
});

test('nothing is due before the first expiry, and a use postpones it', () => {
  const index = indexOf([1, 100], [2, 200]);
  expect(index.isDue(asWallMs(99))).toBe(false);
  expect(index.isDue(asWallMs(100))).toBe(true);
  index.use(1, { lastUseIndex: asLogIndex(9), expiresAt: 300 });
  expect(index.isDue(asWallMs(199))).toBe(false);
  expect(index.isDue(asWallMs(200))).toBe(true);
});

test('due sessions are returned in order of last use, up to the limit', () => {
  const index = indexOf([7, 100], [8, 900], [3, 100], [5, 50]);
  expect(index.due(asWallMs(100), 10)).toEqual([7, 3, 5]);
  expect(index.due(asWallMs(100), 2)).toEqual([7, 3]);
  for (const id of index.due(asWallMs(100), 10)) index.remove(id);
  expect(index.due(asWallMs(100), 10)).toEqual([]);
  expect(index.isDue(asWallMs(899))).toBe(false);
});

test('a use out of log order violates an invariant', () => {
  const index = indexOf([1, 100], [2, 100]);
  expect(() => index.use(3, { lastUseIndex: asLogIndex(1), expiresAt: 1 })).toThrow('in log order');
});

test('the database with the most sessions gives up its least recently used (X-4)', () => {
  const index = new SessionIndex();
  const uses = [
    [1, 7],
    [2, 9],
    [3, 9],
    [4, 9],
    [5, 7],
    [2, 9],
  ] as const;
  for (const [at, [id, database]] of uses.entries())
    index.use(id, { lastUseIndex: asLogIndex(at + 1), expiresAt: 100, database });
  const evicted = Array.from({ length: 6 }, () => {
    const id = index.oldestOfLargest();
    index.remove(id ?? 0);
    return id;
  });
  expect(evicted).toEqual([3, 1, 4, 5, 2, undefined]);
});
