import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseDecimal, parseInteger } from '../../../cmd/input/number.ts';

test.each([
  ['007', 7],
  [' +5 ', 5],
  ['100_000', 1e5],
  ['100,000', 1e5],
  ['1 000 000', 1e6],
  ['1e5', 1e5],
  ['0x10', 16],
  ['2.0', 2],
])('the integer %j is %j', (text, value) => {
  expect(parseInteger(text)).toEqual({ value });
});

test.each([
  ['', 'not a whole'],
  ['1.5', 'not a whole'],
  ['1,5', 'not a whole'],
  ['1e400', 'not a whole'],
  ['100.000', 'ambiguous'],
  ['-1', 'at least 0'],
  ['9007199254740993', 'at most'],
])('the integer %j is refused: %s', (text, cause) => {
  expect(parseInteger(text)).toHaveProperty('problem', expect.stringContaining(cause));
});

test.each([
  ['0.5', 0.5],
  ['.5', 0.5],
  ['3', 3],
])('the decimal %j is %j', (text, value) => {
  expect(parseDecimal(text)).toEqual({ value });
});

test.each([
  ['1,500', 'ambiguous'],
  ['Infinity', 'not a number'],
  ['1e400', 'at most'],
])('the decimal %j is refused: %s', (text, cause) => {
  expect(parseDecimal(text)).toHaveProperty('problem', expect.stringContaining(cause));
});

test('an integer is read exactly or refused', async () => {
  await fc.assert(
    fc.property(fc.bigInt(0n, 2n ** 54n), (number) => {
      const parsed = parseInteger(number.toLocaleString('en-US'));
      expect('value' in parsed ? BigInt(parsed.value) : undefined).toBe(
        number < 2n ** 53n ? number : undefined,
      );
    }),
    { seed: 1 },
  );
});
