import { expect, test } from 'vitest';
import { limits } from '../../api/index.ts';
import { FairShare } from '../../base/fair-share.ts';
import { memoryBudgetBytesMin, memorySizes } from '../../base/memory-budget.ts';
import { defaultCoreConfig } from '../../raft/index.ts';

const mib = 1024 * 1024;

test('without a budget, the parts keep their defaults', () => {
  expect(memorySizes(undefined)).toMatchObject({
    logWindowBytes: defaultCoreConfig.windowBytesMax,
    unappliedBytes: defaultCoreConfig.applyAheadBytesMax,
    requestBytes: limits.arrivingBytesMax,
  });
});

test("one user's share of the smallest budget holds the largest request", () => {
  const { requestBytes } = memorySizes(memoryBudgetBytesMin);
  expect(new FairShare(requestBytes).hasRoom(0, limits.requestBytesMax, 'user')).toBe(true);
});

const sizesInMib = {
  youngHeapBytes: [16, 64, 256, Infinity],
  oldHeapBytes: [64, 256, 1024, Infinity],
  cacheBytes: [4, 16, 32, 32],
  tokenCacheBytes: [4, 16, 32, 32],
  checkpointBytes: [4, 16, 16, 16],
  waitingBytes: [32, 128, 256, 256],
  pinnedBytes: [16, 64, 64, 64],
  blockCacheBytes: [4, 16, 32, 32],
  openTableBytes: [16, 64, 256, 256],
  writeBufferBytes: [4, 16, 32, 32],
  logWindowBytes: [4, 16, 16, 16],
  unappliedBytes: [16, 64, 64, 64],
  requestBytes: [16, 64, 64, 64],
};

test.each([
  [0, 256 * mib],
  [1, 1024 * mib],
  [2, 4096 * mib],
  [3, undefined],
])('column %i has the sizes for %s bytes', (column, budget) => {
  expect(Object.entries(memorySizes(budget)).map(([part, bytes]) => [part, bytes / mib])).toEqual(
    Object.entries(sizesInMib).map(([part, sizes]) => [part, sizes[column]]),
  );
});

test('as the manual says, 2 GiB give full caches and the largest write buffer', () => {
  const { cacheBytes, blockCacheBytes, writeBufferBytes } = memorySizes(undefined);
  expect(memorySizes(2048 * mib)).toMatchObject({ cacheBytes, blockCacheBytes, writeBufferBytes });
});
