import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../../verify/sim/linearizability/history.ts';
import { mergePartitions, partition } from '../../../../verify/sim/linearizability/partition.ts';
import { check, client, set } from './operations.ts';
import { lowerBound } from '../../../../base/lower-bound.ts';

const writes = ['a', 'b', 'c', 'd'].map((key, at) =>
  client(at, at, at).commit(at + 1, set(key, 'x')),
);

describe('when partitioning', () => {
  test.each<[string, Operation, string[]]>([
    ['a get of one key joins nothing', client(9, 9).get('a'), ['a', 'b', 'c', 'd']],
    ['a get of several keys joins them', client(9, 9).get('a c'), ['a c', 'b', 'd']],
    [
      'a list joins the keys before its end',
      client(9, 9).list({ start: 'b', end: 'd' }),
      ['a', 'b c', 'd'],
    ],
    [
      'a list of one key joins nothing',
      client(9, 9).list({ start: 'b', end: 'c' }),
      ['a', 'b', 'c', 'd'],
    ],
    [
      'an atomic operation joins its keys',
      client(9, 9).commit(9, check('a', 1), set('d', 'y')),
      ['a d', 'b', 'c'],
    ],
    [
      'an operation that was not applied joins nothing',
      client(9, 9).notApplied(set('a', 1), set('b', 1)),
      ['a', 'b', 'c', 'd'],
    ],
  ])('%s', (_, operation, parts) => {
    const found = partition([...writes, operation]).map(({ keys }) => keys.join(' '));
    expect(found.toSorted()).toEqual(parts);
  });
});

test('each operation is in the partition of its keys, in order', () => {
  const read = client(9, 9).get('a');
  const [first] = partition([...writes, read]);
  expect(first?.operations).toEqual([writes[0], read]);
});

test('merged partitions have all keys and operations, in order', () => {
  const reads = [client(9, 9).get('d a'), client(9, 10).get('b')];
  const whole = mergePartitions(partition([...writes, ...reads]));
  expect(whole).toEqual({ keys: ['a', 'b', 'c', 'd'], operations: [...writes, ...reads] });
});

test('lowerBound finds the first key that is not less than the bound', () => {
  expect(['a', 'b', 'c', 'z'].map((key) => lowerBound(['a', 'c'], key))).toEqual([0, 1, 1, 2]);
});
