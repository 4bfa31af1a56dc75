import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { KeyMap } from '../../../storage/kv/key-map.ts';
import { hashOf } from '../../../storage/kv/memtable/key-slots.ts';

test('it agrees with a Map while it grows and shrinks', async () => {
  const keys = Array.from({ length: 200 }, (_, at) => `key ${at}`);
  const change = fc.tuple(fc.constantFrom(...keys), fc.option(fc.nat(), { freq: 3 }));
  await fc.assert(
    fc.property(fc.array(change, { size: 'large' }), (changes) => {
      const [map, model] = [new KeyMap<number>(), new Map<string, number>()];
      for (const [key, value] of changes) {
        for (const each of [map, model]) {
          if (value === null) each.delete(key);
          else each.set(key, value);
        }
      }
      const contentOf = (each: typeof map | typeof model) => ({
        size: each.size,
        order: [...each.keys(), ...each.values()],
        found: keys.map((key) => [each.has(key), each.get(key)]),
      });
      expect(contentOf(map)).toEqual(contentOf(model));
    }),
    { numRuns: 40, seed: 3 },
  );
});

test('it finds keys whose shared counter has overflowed', () => {
  const keys: string[] = [];
  for (let at = 0; keys.length < 300; at += 1)
    if ((hashOf(`key ${at}`) & 2047) === 0) keys.push(`key ${at}`);
  const map = new KeyMap<boolean>();
  for (const key of keys) map.set(key, true);
  for (const key of keys) {
    expect(map.get(key)).toBe(true);
    map.delete(key);
  }
  expect(map.size).toBe(0);
});
