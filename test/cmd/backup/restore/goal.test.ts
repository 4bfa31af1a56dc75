import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseGoal } from '../../../../cmd/backup/restore/goal.ts';

const local = (day: number, ...clock: number[]) => new Date(2030, 0, day, ...clock).getTime();
const now = local(15, 14, 10);

test.each([
  ['14:03', local(15, 14, 3)],
  ['2:03 PM', local(15, 14, 3)],
  ['12:30am', local(15, 0, 30)],
  ['14:03:59.5', local(15, 14, 3, 59, 500)],
  ['14:11', local(14, 14, 11)],
  ['2pm', local(15, 14)],
  ['Yesterday at 2 p.m.', local(14, 14)],
  ['today 14:11', local(15, 14, 11)],
  ['2030-01-15 9:05', local(15, 9, 5)],
  ['2030/1/5 2:03pm', local(5, 14, 3)],
  ['2030-01-14 24:00', local(15)],
  ['2030-01-15 9:05 -0530', Date.UTC(2030, 0, 15, 14, 35)],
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
  ['13pm', 'not a time that exists'],
  ['14:03 CST', 'zone name'],
  ['01/02/2030 14:03', 'ambiguous'],
  ['25:00', 'not a time that exists'],
  ['2030-02-31 14:03', 'not a date or time that exists'],
  ['0000000000000012000', 'is not a versionstamp, or a time'],
  ['1403', 'is not a versionstamp, or a time'],
  ['', 'is not a versionstamp, or a time'],
  ['f'.repeat(20), 'not a versionstamp of a Kvorum cluster'],
])('%j is refused', (text, problem) => {
  expect(parseGoal(text, now)).toHaveProperty('problem', expect.stringContaining(problem));
});

test('any text is refused or gives a time that can be printed', async () => {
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
  await fc.assert(
    fc.property(fc.array(pieces), (parts) => {
      const goal = parseGoal(parts.join(''), now);
      const time = 'value' in goal && goal.value.kind === 'time' ? goal.value.time : 0;
      expect(new Date(time).getTime()).toBe(time);
    }),
    { seed: 1, numRuns: 1000 },
  );
});

test.each([
  ['2030-10-27 02:30', '2030-10-27T00:30Z', /twice.*T01:30.*using 2030-10-27T00:30/],
  ['2:30', '2030-10-27T00:30Z', /twice/],
  ['2030-03-31 02:30', '2030-03-31T01:30Z', /skipped/],
  ['2030-10-27', '2030-10-27T00:00Z', /midnight in UTC/],
  ['2030-10-27 03:00', '2030-10-27T02:00Z', /^$/],
  ['yesterday 14:03', '2030-10-26T12:03Z', /^$/],
  ['02:30+01:00', '2030-10-27T01:30Z', /^$/],
  ['00:30+13', '2030-10-27T11:30Z', /^$/],
])('in Berlin, %j is %s', (text, time, warning) => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  onTestFinished(() => void vi.unstubAllEnvs());
  const warnings: string[] = [];
  const goal = parseGoal(text, Date.UTC(2030, 9, 27, 12), (each) => void warnings.push(each));
  expect(goal).toEqual({ value: { kind: 'time', time: Date.parse(time) } });
  expect(warnings.join()).toMatch(warning);
});
