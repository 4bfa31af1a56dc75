import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { keyTextAt, writeEndAt } from '../../../storage/kv/encoded-writes.ts';
import { orderByKey, unorderedMax } from '../../../storage/kv/key-order.ts';
import { encoded } from '../../support/encoded-writes.ts';

/** The keys, each taken as soon as a step says that it is in its place. */
function ordered(keys: readonly string[]): readonly string[] {
  const { bytes } = encoded(keys.map((key) => [key, '\0record']));
  const starts = new Int32Array(keys.length);
  for (let at = 1; at < keys.length; at += 1) starts[at] = writeEndAt(bytes, starts[at - 1] ?? 0);
  const found: string[] = [];
  for (const end of orderByKey(bytes, starts)) {
    while (found.length < end) found.push(keyTextAt(bytes, starts[found.length] ?? 0));
  }
  return found;
}

/** Empty if all is well. */
function misplacedOf(keys: readonly string[]): readonly string[] {
  const found = ordered(keys);
  const places = new Map(keys.toSorted().map((key, place) => [key, place]));
  expect(found.toSorted()).toEqual([...places.keys()]);
  return found.filter((key, at) => Math.abs((places.get(key) ?? 0) - at) >= unorderedMax);
}

test('each key comes once, near its place, also where keys begin with each other', () => {
  const key = fc.string({ unit: fc.constantFrom('\0', 'a', 'b', '\u00ff'), maxLength: 6 });
  const keys = fc.uniqueArray(key, { maxLength: 300, size: 'max' });
  fc.assert(
    fc.property(keys, (each) => {
      expect(misplacedOf(each)).toEqual([]);
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('keys that part one by one need no deep stack', () => {
  const keys = Array.from({ length: 2000 }, (_, at) => 'k'.repeat((at * 7) % 2000));
  expect(misplacedOf(keys)).toEqual([]);
});
