import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { dayMs, parseDuration } from '../../../cmd/input/duration.ts';

test.each([
  ['0', 0],
  ['500ms', 500],
  ['1.5s', 1500],
  ['2m', 120_000],
  [' 5s ', 5000],
  ['0.4ms', 0],
  ['1440m', dayMs],
  ['10 min', 600_000],
  ['1h30m', 5_400_000],
  ['1 Hour, 30 Minutes', 5_400_000],
  ['2days', 2 * dayMs],
  ['1w', 7 * dayMs],
  ['.5S', 500],
  ['5\u00A0s', 5000],
])('the duration %j is %j', (text, value) => {
  expect(parseDuration(text)).toEqual({ value });
});

test.each([
  ['', 'is not a duration'],
  ['250', 'needs a unit'],
  ['s', 'is not'],
  ['-1s', 'is not'],
  ['1e3', 'is not'],
  ['NaN', 'is not'],
  ['５s', 'is not'],
  ['1h30', 'is not'],
  ['1m30m', 'is not'],
  ['1s!', 'is not'],
  ['1,5h', 'ambiguous'],
  ['1h,5m,', 'is not'],
  ['3M', 'ambiguous'],
  ['1 month', 'no fixed length'],
  ['999999999999999d', 'at most'],
])('the duration %j is refused: %s', (text, cause) => {
  expect(parseDuration(text)).toHaveProperty('problem', expect.stringContaining(cause));
});

test('a duration in several units is their sum', async () => {
  await fc.assert(
    fc.property(
      fc.nat(999),
      fc.nat(999),
      fc.nat(999),
      fc.constantFrom('', ' '),
      (h, m, ms, gap) => {
        const text = [h, 'h', m, 'm', ms, 'ms'].join(gap);
        expect(parseDuration(text)).toEqual({ value: h * 3_600_000 + m * 60_000 + ms });
      },
    ),
    { seed: 1 },
  );
});
