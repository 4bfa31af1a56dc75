import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { limits } from '../../api/index.ts';
import { FairShare } from '../../base/fair-share.ts';
import { memoryBudgetBytesMin, memorySizes } from '../../base/memory-budget.ts';
import { defaultCoreConfig } from '../../raft/index.ts';

const mib = 1024 * 1024;

test('without a budget, the parts keep their defaults', () => {
  expect(memorySizes(undefined)).toMatchObject({
    logWindowBytes: defaultCoreConfig.windowBytesMax,
    requestBytes: limits.arrivingBytesMax,
  });
});

test("one user's share of the smallest budget holds the largest request", () => {
  const { requestBytes } = memorySizes(memoryBudgetBytesMin);
  expect(new FairShare(requestBytes).hasRoom(0, limits.requestBytesMax, 'user')).toBe(true);
});

test.each([
  [0, 256 * mib],
  [1, 1024 * mib],
  [2, 4096 * mib],
  [3, undefined],
])('column %i of the manual has the sizes for %s bytes', (column, budget) => {
  const page = readFileSync(new URL('../../docs/operations/memory.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\|[^|]+\| (\d+ \|.*) \|$/gm)];
  expect(rows.map(([, cells]) => cells?.split(' | ')[column])).toEqual(
    Object.values(memorySizes(budget)).map((bytes) =>
      bytes === Infinity ? 'V8 decides' : String(bytes / mib),
    ),
  );
});
