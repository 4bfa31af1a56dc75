import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { keyTextAt, writeEndAt } from '../../../../storage/kv/memtable/encoded-writes.ts';
import { orderByKey, unorderedMax } from '../../../../storage/kv/memtable/key-order.ts';
import { encoded } from '../../../support/storage/encoded-writes.ts';

/** Sorts the keys. Returns the misplaced ones and the number of pauses. */
async function order(keys: readonly string[]) {
  const { bytes } = encoded(keys.map((key) => [key, '\0record']));
  const starts = new Int32Array(keys.length);
  for (let at = 1; at < keys.length; at += 1) starts[at] = writeEndAt(bytes, starts[at - 1] ?? 0);
  let pauseCount = 0;
  await orderByKey(bytes, starts, async () => {
    pauseCount += 1;
    await Promise.resolve();
  });
  const found = Array.from(starts, (start) => keyTextAt(bytes, start));
  const places = new Map(keys.toSorted().map((key, place) => [key, place]));
  expect(found.toSorted()).toEqual([...places.keys()]);
  const misplaced = found.filter(
    (key, at) => Math.abs((places.get(key) ?? 0) - at) >= unorderedMax,
  );
  return { misplaced, pauseCount };
}

test('each key appears once and near its sorted position, even if keys are prefixes of each other', async () => {
  const key = fc.string({ unit: fc.constantFrom('\0', 'a', 'b', '\u00ff'), maxLength: 6 });
  const keys = fc.uniqueArray(key, { maxLength: 300, size: 'max' });
  const property = fc.property(keys, async (each) => {
    expect(await order(each)).toEqual({ misplaced: [], pauseCount: 0 });
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test('keys with a long common prefix are sorted, with pauses', async () => {
  const keys = Array.from({ length: 9000 }, (_, at) => 'k'.repeat(100) + ((at * 7) % 9000));
  const { misplaced, pauseCount } = await order(keys);
  expect(misplaced).toEqual([]);
  expect(pauseCount).toBeGreaterThan(1);
});

test('keys that split off one per byte are all kept, within the work budget', async () => {
  const keys = Array.from({ length: 2000 }, (_, at) => 'k'.repeat(2000 - at));
  expect((await order(keys)).pauseCount).toBeLessThanOrEqual(2);
});
