import { expect, test, vi } from 'vitest';
import { WatchedRanges } from '../../../../storage/kv/changes/watched-ranges.ts';

function rangeOf(start: string, end: string, slot = 0) {
  return { slot, start: Buffer.from(start), end: Buffer.from(end) };
}

const writesOf = (...keys: readonly string[]): readonly string[] =>
  keys.map((key) => `d\0\0\0\0${key}`);

test('the watcher of a written range is called once when the marks are taken', () => {
  const ranges = new WatchedRanges();
  const onMarked = vi.fn<() => void>();
  ranges.onMarked(onMarked);
  ranges.onApplied(writesOf('a'));
  expect(onMarked).not.toHaveBeenCalled();
  const calls: string[] = [];
  for (const [start = '', end = ''] of [
    ['a', 'b'],
    ['b', 'c'],
    ['c', 'd'],
    ['a', 'z'],
  ] as const) {
    ranges.watch(rangeOf(start, end), () => calls.push(start + end));
  }
  ranges.watch(rangeOf('a', 'z', 1), () => calls.push('another database'));
  ranges.onApplied(writesOf('c', 'bb'));
  ranges.onApplied(writesOf('b'));
  expect(onMarked).toHaveBeenCalledTimes(1);
  expect(calls).toEqual([]);
  ranges.takeMarks();
  expect(calls).toEqual(['bc', 'cd', 'az']);
  ranges.takeMarks();
  expect(calls).toHaveLength(3);
  ranges.onApplied(writesOf('y'));
  expect(onMarked).toHaveBeenCalledTimes(2);
});

test('internal keys mark nothing', () => {
  const ranges = new WatchedRanges();
  const onMarked = vi.fn<() => void>();
  ranges.onMarked(onMarked);
  ranges.watch(rangeOf('', '\xff'), () => undefined);
  ranges.onApplied(['s session']);
  expect(onMarked).not.toHaveBeenCalled();
});

test('too many keys or a replaced state notify every watch that is still open', () => {
  const ranges = new WatchedRanges();
  let calls = 0;
  const watch = ranges.watch(rangeOf('x', 'y'), () => {
    calls += 1;
  });
  for (let key = 0; key < 4001; key += 1) ranges.onApplied(writesOf(`a${key}`));
  ranges.takeMarks();
  expect(calls).toBe(1);
  ranges.onReplaced();
  ranges.takeMarks();
  expect(calls).toBe(2);
  ranges.onReplaced();
  watch.close();
  watch.close();
  ranges.takeMarks();
  expect(calls).toBe(2);
});
