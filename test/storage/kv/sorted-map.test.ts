import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SortedMap } from '../../../storage/kv/sorted-map.ts';

test('every version agrees with a sorted copy of a Map', async () => {
  const change = fc.tuple(fc.nat(40), fc.option(fc.nat(), { nil: undefined, freq: 3 }));
  await fc.assert(
    fc.property(fc.array(change, { size: 'medium' }), fc.nat(40), (changes, after) => {
      let map = new SortedMap<number, number>();
      const model = new Map<number, number | undefined>();
      const versions = changes.map(([key, value]) => {
        map = map.with(key, value);
        return [map, new Map(model.set(key, value))] as const;
      });
      for (const [version, copy] of versions) {
        const sorted = [...copy].filter(([key]) => key > after).toSorted(([a], [b]) => a - b);
        expect(version.page(after, 20)).toEqual(
          sorted.flatMap(([, value]) => value ?? []).slice(0, 20),
        );
        expect(version.get(after)).toBe(copy.get(after));
      }
    }),
    { numRuns: 40, seed: 3 },
  );
});

test.each([1, -1, 7919])('a change copies few nodes, with keys that are %i apart', (stride) => {
  let map = new SortedMap<number, number>();
  for (let at = 0; at < 10_000; at += 1) map = map.with((at * stride) % 10_000, at);
  const shared = new Set(map.entries());
  for (const key of [-9999, 0, 5000, 9999]) {
    const copied = [...map.with(key, undefined).entries()].filter((node) => !shared.has(node));
    expect(copied.length).toBeLessThan(40);
  }
});
