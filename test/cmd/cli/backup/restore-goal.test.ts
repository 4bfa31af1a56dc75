import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseGoal } from '../../../../cmd/cli/backup/restore-goal.ts';

const local = (day: number, ...clock: number[]) => new Date(2030, 0, day, ...clock).getTime();
const now = local(15, 14, 10);

test.each([
  ['14:03', local(15, 14, 3)],
  ['2:03 PM', local(15, 14, 3)],
  ['12:30am', local(15, 0, 30)],
  ['14:03:59.5', local(15, 14, 3, 59, 500)],
  ['14:11', local(14, 14, 11)],
  ['10m ago', now - 600_000],
  [' 1 hour 5 min AGO ', now - 3_900_000],
  ['2030-01-15 14:03', local(15, 14, 3)],
  ['2030-01-15T14:03:00+01:00', Date.UTC(2030, 0, 15, 13, 3)],
  ['1894716180', 1_894_716_180_000],
])('%j is a time', (text, time) => {
  expect(parseGoal(text, now)).toEqual({ value: { kind: 'time', time } });
});

test('a time of day in UTC is the latest such moment', () => {
  expect(parseGoal('23:50Z', Date.UTC(2030, 0, 15, 0, 5))).toEqual({
    value: { kind: 'time', time: Date.UTC(2030, 0, 14, 23, 50) },
  });
});

test('a versionstamp of only digits is no Unix time', () => {
  expect(parseGoal('00000000000000120003', now)).toEqual({
    value: { kind: 'versionstamp', index: 18, order: 3 },
  });
});

test.each([
  ['10m', 'write "10m ago"'],
  ['25:00', 'not a time that exists'],
  ['2030-02-31 14:03', 'not a date or time that exists'],
  ['0000000000000012000', 'is not a versionstamp, or a time'],
  ['1403', 'is not a versionstamp, or a time'],
  ['', 'is not a versionstamp, or a time'],
  ['f'.repeat(20), 'not a versionstamp of a Kvorum cluster'],
])('%j is refused', (text, problem) => {
  expect(parseGoal(text, now)).toHaveProperty('problem', expect.stringContaining(problem));
});

test('any text is refused or gives a time that can be printed', () => {
  const pieces = fc.constantFrom(
    '2030',
    '-',
    '01',
    ':',
    ' ',
    'T',
    'Z',
    'ago',
    'w',
    '99999999',
    'pm',
    '.',
  );
  fc.assert(
    fc.property(fc.array(pieces), (parts) => {
      const goal = parseGoal(parts.join(''), now);
      const time = 'value' in goal && goal.value.kind === 'time' ? goal.value.time : 0;
      expect(new Date(time).getTime()).toBe(time);
    }),
    { seed: 1, numRuns: 1000 },
  );
});
