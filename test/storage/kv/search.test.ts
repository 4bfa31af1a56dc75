import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { pageAfter, partitionPoint } from '../../../storage/kv/search.ts';

const keyOf = (key: string): string => key;

test('pageAfter returns pages that concatenate to the sorted input', async () => {
  const keys = fc.uniqueArray(fc.string({ unit: fc.constantFrom('0', '1', 'f'), minLength: 1 }));
  await fc.assert(
    fc.property(keys, fc.integer({ min: 1, max: 5 }), (items, countMax) => {
      const pages: string[] = [];
      for (;;) {
        const after = pages.at(-1) ?? '';
        const page = pageAfter(new Set(items), { after, countMax, keyOf });
        expect(page.length).toBeLessThanOrEqual(countMax);
        if (page.length === 0) break;
        pages.push(...page);
      }
      expect(pages).toEqual(items.toSorted());
    }),
    { numRuns: 500, seed: 7 },
  );
});

test.each(['rising', 'falling', 'mixed'])(
  'pageAfter visits each item only a few times, in %s order',
  (order) => {
    const count = 20_000;
    const keys = Array.from({ length: count }, (_, at) => {
      const place = order === 'falling' ? count - at : order === 'mixed' ? (at * 7919) % count : at;
      return String(place).padStart(8, '0');
    });
    let visits = 0;
    const counting = (key: string): string => {
      visits += 1;
      return key;
    };
    pageAfter(keys, { after: '', countMax: 100, keyOf: counting });
    expect(visits).toBeLessThan(10 * count);
  },
);

test('partitionPoint agrees with a linear search', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(20)), fc.nat(21), (numbers, least) => {
      const sorted = numbers.toSorted((a, b) => a - b);
      const found = sorted.findIndex((number) => number >= least);
      const expected = found === -1 ? sorted.length : found;
      expect(partitionPoint(sorted, (number) => number >= least)).toBe(expected);
    }),
  );
});
