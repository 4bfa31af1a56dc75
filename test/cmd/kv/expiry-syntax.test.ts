import { expect, test } from 'vitest';
import { formatTime } from '../../../base/format.ts';
import { parseExpiry } from '../../../cmd/kv/expiry-syntax.ts';

const nowMs = Date.UTC(2026, 0);

test.each([
  ['0', 0],
  ['500ms', 500],
  ['1.5s', 1500],
  ['10 min', 600_000],
  ['1h30m', 5_400_000],
  [' 7d ', 604_800_000],
  ['3650d', 315_360_000_000],
])('expireIn %s is %i ms', (expireIn, ms) => {
  expect(parseExpiry({ expireIn }, '--', nowMs)).toEqual({ kind: 'in', ms });
});

test.each([
  ['1900000000', 1_900_000_000_000],
  ['1900000000000', 1_900_000_000_000],
  ['2030-01-31', 1_896_048_000_000],
  ['2030-01-31T18:00Z', 1_896_112_800_000],
  ['2030-01-31T18:00:00.250Z', 1_896_112_800_250],
  ['2030-01-31T20:00:00+02:00', 1_896_112_800_000],
])('expireAt %s is %i', (expireAt, ms) => {
  expect(parseExpiry({ expireAt }, '--', nowMs)).toEqual({ kind: 'at', ms });
});

test.each(['', '250', '-1s', '1e3', 'NaN', '999999999999999d', 'tomorrow'])(
  'expireIn "%s" is rejected',
  (expireIn) => {
    expect(() => parseExpiry({ expireIn }, '--', nowMs)).toThrow(`--expire-in: "${expireIn}"`);
  },
);

test.each([
  ['', 'is not a time'],
  ['-1', 'is not a time'],
  ['tomorrow', 'is not a time'],
  ['0', 'is in the past'],
  ['3600', 'is in the past (1970-01-01T01:00:00.000Z)'],
  ['2026-01-01', 'is in the past'],
  ['2030-01-31T18:00:00', 'has no time zone'],
  ['2030-13-31T18:00:00Z', 'is not a date or time that exists'],
  ['1900000000000000', 'is after the year 9999'],
  ['9999999999999999', 'is too large'],
])('expireAt "%s" is rejected', (expireAt, problem) => {
  expect(() => parseExpiry({ expireAt }, 'm[0].', nowMs)).toThrow(
    `m[0].expireAt: "${expireAt}" ${problem}`,
  );
});

test('neither option means no expiry, and both together are rejected', () => {
  expect(parseExpiry({}, '--', nowMs)).toBeUndefined();
  const both = { expireIn: '1s', expireAt: '1' };
  expect(() => parseExpiry(both, '--', nowMs)).toThrow(
    '--expire-in and --expire-at cannot be used together',
  );
});

test('a stored expiry beyond the range of Date is still printed', () => {
  expect(formatTime(9e15)).toBe('9000000000000000');
});
