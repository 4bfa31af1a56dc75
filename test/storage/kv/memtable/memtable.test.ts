import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import { Memtable } from '../../../../storage/kv/memtable/memtable.ts';
import { encoded } from '../../../support/storage/encoded-writes.ts';

function put(table: Memtable, key: string, index: number): void {
  table.put(encoded([[key, `${key}@${index}`]]), asLogIndex(index));
}

const pause = async (): Promise<void> => await Promise.resolve();

/** All keys in order. */
function keys(table: Memtable): readonly string[] {
  while (!table.sortSome()) continue;
  const found: string[] = [];
  for (let at = 0; ; at += 1) {
    const key = table.keyAt(at);
    if (key === undefined) return found;
    found.push(key);
  }
}

describe('a memtable', () => {
  test('returns the newest version at or below an index', () => {
    const table = new Memtable();
    put(table, 'k', 3);
    put(table, 'k', 5);
    const find = (index: number): string | undefined => table.find('k', asLogIndex(index))?.record;
    expect([find(2), find(3), find(4), find(5), find(9)]).toEqual([
      undefined,
      'k@3',
      'k@3',
      'k@5',
      'k@5',
    ]);
    expect(table.find('other', asLogIndex(9))).toBeUndefined();
  });

  test('stores a deletion as a version without a record', () => {
    const table = new Memtable();
    put(table, 'k', 3);
    table.put(encoded([['k', undefined]]), asLogIndex(4));
    expect(table.find('k', asLogIndex(4))).toEqual({ record: undefined });
    expect(table.find('k', asLogIndex(3))?.record).toBe('k@3');
    expect(table.keyCount).toBe(1);
  });

  test('counts every version, even with log indexes beyond 32 bits', () => {
    const [table, once] = [new Memtable(), new Memtable()];
    const first = 2 ** 40;
    for (let index = first; index < first + 9; index += 1) put(table, 'k', index);
    put(once, 'k', first);
    expect(table.bytes).toBe(9 * once.bytes);
    expect(table.find('k', asLogIndex(first + 3))?.record).toBe(`k@${first + 3}`);
    expect(table.find('k', asLogIndex(first - 1))).toBeUndefined();
  });

  test('behaves like a new one after clear', async () => {
    const table = new Memtable();
    for (const [at, key] of ['z', 'a', 'z'].entries()) put(table, key, at + 1);
    keys(table);
    const { bytes } = table;
    table.clear();
    expect(table.keptBytes).toBe(bytes);
    expect([table.bytes, table.keyCount, keys(table)]).toEqual([0, 0, []]);
    for (const [at, key] of ['c', 'b'].entries()) put(table, key, at + 7);
    expect([keys(table), table.endsBefore('d')]).toEqual([['b', 'c'], true]);
    expect(table.find('z', asLogIndex(9))).toBeUndefined();
    expect([...(await table.newest(pause))].map(({ key }) => key).toSorted()).toEqual(['b', 'c']);
  });

  test('sorts many keys in bounded steps', () => {
    const table = new Memtable();
    for (let index = 1; index <= 5000; index += 1) put(table, String((index * 7919) % 5000), index);
    expect(table.sortSome()).toBe(false);
    const all = keys(table);
    expect(all).toHaveLength(5000);
    expect(all).toEqual(all.toSorted());
  });

  test('seeks the first key at or above the target', () => {
    const table = new Memtable();
    for (const [at, key] of ['b', 'd', 'f'].entries()) put(table, key, at + 1);
    keys(table);
    const seek = (key: string): string | undefined => table.keyAt(table.seek(key));
    expect(['a', 'b', 'c', 'f', 'g'].map(seek)).toEqual(['b', 'b', 'd', 'f', undefined]);
    expect(table.keyAt(-1)).toBeUndefined();
  });

  test('agrees with a plain map regardless of when keys are sorted', async () => {
    const step = fc.oneof(fc.string({ maxLength: 3 }), fc.constant(undefined));
    const property = fc.property(fc.array(step, { maxLength: 60 }), async (steps) => {
      const table = new Memtable();
      const model = new Map<string, string>();
      const orders: (readonly string[])[] = [];
      const expected: (readonly string[])[] = [];
      for (const [at, key] of steps.entries()) {
        if (key === undefined) {
          orders.push(keys(table));
          expected.push([...model.keys()].toSorted((a, b) => (a < b ? -1 : 1)));
        } else {
          put(table, key, at + 1);
          model.set(key, `${key}@${at + 1}`);
        }
      }
      expect(orders).toEqual(expected);
      const newest = [...(await table.newest(pause))].map(
        (write) => [write.key, write.kind === 'put' ? write.value : undefined] as const,
      );
      expect(newest).toHaveLength(model.size);
      expect(new Map(newest)).toEqual(model);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});

test('endsBefore is true only if no key can be in the range', () => {
  const table = new Memtable();
  put(table, 'm', 1);
  put(table, 'c', 2);
  expect(['d', 'm', 'm\0'].map((start) => table.endsBefore(start))).toEqual([false, false, true]);
});
