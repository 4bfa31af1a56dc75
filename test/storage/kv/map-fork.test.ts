import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { MapFork } from '../../../storage/kv/map-fork.ts';

it('behaves like a copy, and leaves the original as it is', async () => {
  const change = fc.tuple(fc.constantFrom('set', 'delete', 'mutate', 'clear'), fc.nat(5));
  const property = fc.property(fc.array(fc.nat(5)), fc.array(change), (keys, changes) => {
    const original = new Map(keys.map((key) => [key, [key]]));
    const [before, copy] = [structuredClone(original), structuredClone(original)];
    const fork = new MapFork(original, (value) => [...value]);
    for (const [kind, key] of changes) {
      for (const map of [fork, copy]) {
        if (kind === 'set') map.set(key, []);
        else if (kind === 'mutate') map.get(key)?.push(0);
        else map[kind](key);
      }
      expect([fork.size, fork.has(key)]).toEqual([copy.size, copy.has(key)]);
    }
    expect(new Map(fork)).toEqual(copy);
    expect([...fork.values()]).toHaveLength(copy.size);
    expect(original).toEqual(before);
  });
  await fc.assert(property, { seed: 1 });
});
