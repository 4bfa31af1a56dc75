import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Ranking } from '../../base/ranking.ts';

test('agrees with sorting all values', async () => {
  const change = fc.tuple(fc.nat(8), fc.option(fc.nat(20), { nil: undefined }));
  await fc.assert(
    fc.property(fc.array(fc.array(change)), (rounds) => {
      const [ranking, values] = [new Ranking<number>(3), new Map<number, number | undefined>()];
      for (const changes of rounds) {
        for (const [key, value] of changes) {
          ranking.set(key, value);
          values.set(key, value);
        }
        const sorted = [...values.values()]
          .flatMap((value) => value ?? [])
          .toSorted((a, b) => b - a);
        expect(ranking.highest().map((key) => values.get(key))).toEqual(sorted.slice(0, 3));
      }
    }),
    { seed: 5 },
  );
});
