import { expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import { RangeCommits } from '../../../../storage/kv/changes/change-range.ts';

test('only the changes within the range are returned, in key order', () => {
  const found = new RangeCommits({
    slot: 1,
    start: Buffer.from('b'),
    end: Buffer.from('d'),
  });
  const commit = (index: number, ...keys: readonly string[]): void => {
    found.enter(asLogIndex(index));
    for (const key of keys) found.onChange(key, undefined, false, 0);
  };
  const own = 'd\0\0\0\u0001';
  commit(1, `${own}a`, `${own}d`);
  commit(2, `${own}c`, `${own}a`, `${own}b`);
  commit(3, 'd\0\0\0\0b', 'd\0\0\0\u0002b');
  const change = { record: undefined, isExpired: false };
  expect(found.finish()).toEqual([
    {
      index: 2,
      changes: [
        { key: 'b', ...change },
        { key: 'c', ...change },
      ],
    },
  ]);
  expect(found.characters).toBe(12);
});
