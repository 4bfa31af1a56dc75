import { expect, test } from 'vitest';
import { formatSeconds } from '../../../../base/format.ts';
import { formatCount, summarize } from '../../../../verify/chaos/checks/format.ts';

test('groups digits in thousands', () => {
  expect([0, 999, 1000, 48_210, 1_234_567].map(formatCount)).toEqual([
    '0',
    '999',
    '1 000',
    '48 210',
    '1 234 567',
  ]);
});

test('summarizes findings as the first one and a count', () => {
  expect(summarize(['a'])).toBe('a');
  expect(summarize(['a', 'b'])).toBe('a; 2 findings in total');
});

test('formats durations in seconds', () => {
  expect([0, 2449, 61_000].map(formatSeconds)).toEqual(['0.0 s', '2.4 s', '61.0 s']);
});
