import { describe, expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import { Memtable } from '../../../../storage/kv/memtable/memtable.ts';
import { findViewsToEnd } from '../../../../storage/kv/read/open-views.ts';
import { encoded } from '../../../support/storage/encoded-writes.ts';

/** Returns a memtable that uses `size` bytes. */
function table(size: number): Memtable {
  const memtable = new Memtable();
  // The header, the key and 40 bytes of overhead make up the rest.
  memtable.put(encoded([['k', 'r'.repeat(size - 49)]]), asLogIndex(1));
  expect(memtable.bytes).toBe(size);
  return memtable;
}

function keeping(name: string, ...memtables: readonly Memtable[]) {
  return { name, memtables };
}

describe('the views that must end', () => {
  const [a, b, c, current] = [table(1000), table(2000), table(4000), table(8000)];
  const names = (views: readonly ReturnType<typeof keeping>[], bytesMax: number) =>
    findViewsToEnd(views, { current: [current], bytesMax }).map(({ name }) => name);

  test('are the first ones, and no more than needed', () => {
    const views = [keeping('first', a), keeping('second', b), keeping('third', c)];
    expect(names(views, 7000)).toEqual([]);
    expect(names(views, 6999)).toEqual(['first']);
    expect(names(views, 6000)).toEqual(['first']);
    expect(names(views, 5999)).toEqual(['first', 'second']);
    expect(names(views, 0)).toEqual(['first', 'second', 'third']);
  });

  test('count a shared memtable once, and free it with its last view', () => {
    const views = [keeping('first', a, b), keeping('second', a, b), keeping('third', b, c)];
    expect(names(views, 7000)).toEqual([]);
    // Ending the first frees nothing; ending the second frees the memtable that the third does not pin.
    expect(names(views, 6000)).toEqual(['first', 'second']);
    expect(names(views, 5999)).toEqual(['first', 'second', 'third']);
  });

  test('exclude views that pin only current memtables', () => {
    const views = [keeping('new', current), keeping('old', current, c), keeping('none')];
    expect(names(views, 4000)).toEqual([]);
    expect(names(views, 100)).toEqual(['old']);
  });
});
