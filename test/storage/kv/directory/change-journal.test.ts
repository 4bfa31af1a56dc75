import { expect, test } from 'vitest';
import { ChangeCursor, ChangeJournal } from '../../../../storage/kv/directory/change-journal.ts';

test('a cursor gets each change once, or learns that it must visit all databases', () => {
  const [journal, cursor] = [new ChangeJournal(), new ChangeCursor()];
  const takeAfter = (databases: readonly (number | undefined)[]) => {
    for (const database of databases) journal.add(database);
    return cursor.take(journal);
  };
  expect(takeAfter([1])).toBeUndefined();
  expect(takeAfter([2, 3, 2])).toEqual(new Set([2, 3]));
  expect(takeAfter([])).toEqual(new Set());
  expect(takeAfter([undefined, 4])).toBeUndefined();
  const many = Array.from({ length: 16_383 }, () => 6);
  expect(takeAfter([5, ...many])).toEqual(new Set([5, 6]));
  expect(takeAfter([5, ...many, 7])).toBeUndefined();
  expect(cursor.take(new ChangeJournal())).toBeUndefined();
});
