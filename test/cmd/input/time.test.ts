import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseTime } from '../../../cmd/input/time.ts';

const day = Date.UTC(2030, 0, 31);
const evening = Date.UTC(2030, 0, 31, 18);

test.each([
  ['1896112800', evening],
  ['@1896112800.5', evening + 500],
  ['1896112800000', evening],
  ['@20300131180000', 20_300_131_180_000],
  ['2030013118', 2_030_013_118_000],
  ['2030-01-31', day],
  ['2030/01/31', day],
  ['20300131', day],
  ['2030-01-31T18:00Z', evening],
  ['2030-01-31 19:00:00+01:00', evening],
  ['2030-01-31 12:30:00 -0530', evening],
  ['2030-01-31 19:00:00+01', evening],
  ['2030-01-31 18:00 utc', evening],
  ['20300131T180000Z', evening],
  ['2030-01-31T18:00:00.123956Z', evening + 123],
  ['2030-01-30T24:00:00Z', day],
  ['2028-02-29', Date.UTC(2028, 1, 29)],
])('the time %j is %j', (text, value) => {
  expect(parseTime(text)).toEqual({ value });
});

test.each([
  ['', 'is not a time'],
  ['tomorrow', 'is not a time'],
  ['01/02/2030', 'ambiguous'],
  ['20300131180000', 'ambiguous'],
  ['203001311800', 'ambiguous'],
  ['31.01.2030', 'ambiguous'],
  ['2030-01-31T18:00:00', 'no time zone'],
  ['2030-02-29', 'exists'],
  ['2030-13-01', 'exists'],
  ['2030-01-31T25:00Z', 'exists'],
  ['2030-01-31T18:00+25:00', 'exists'],
  ['1896112800000000000', 'too large'],
])('the time %j is refused: %s', (text, cause) => {
  expect(parseTime(text)).toHaveProperty('problem', expect.stringContaining(cause));
});

test('a time reads the same in ISO form, in seconds and in milliseconds', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1e9, max: 2 ** 35 }), (seconds) => {
      const value = seconds * 1000;
      for (const text of [new Date(value).toISOString(), `${seconds}`, `${value}`])
        expect(parseTime(text)).toEqual({ value });
    }),
    { seed: 1 },
  );
});
