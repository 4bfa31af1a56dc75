import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatNumber, JsonError, parseJson, parseNumber } from '../../../api/tagged-json/index.ts';

test.each([
  ['', 'line 1, column 1: there is no value'],
  ['{\r\n  "a": 1,\r\n}', 'line 3, column 1: a comma before } is not allowed'],
  ['[1\n 2]', 'line 2, column 2: comma expected at 2'],
  ["{'a':1}", "line 1, column 2: unexpected 'a'; strings and field names need straight"],
  ['[1] // note', 'line 1, column 5: JSON has no comments'],
  ['{"a":[1', 'line 1, column 8: the text ends too early'],
  ['[NaN]', 'JSON has no NaN; write {"$number":"NaN"}'],
  ['1\n2', 'line 2, column 1: more text follows the value'],
  ['"C:\\users"', 'line 1, column 1: '],
  ['[\u001B]', 'unexpected \\u{1b}'],
  ['['.repeat(100_000), 'nested too deeply'],
])('syntax error %# names its position and cause', (text, problem) => {
  expect(() => parseJson(text)).toThrow(problem);
});

function accepts(
  parse: (text: string) => unknown,
  Failure: new (...args: never[]) => Error,
  text: string,
): boolean {
  try {
    parse(text);
    return true;
  } catch (error) {
    if (error instanceof Failure) return false;
    throw error;
  }
}

test('accepts exactly the texts that JSON.parse accepts', async () => {
  const unit = fc.constantFrom(
    ...'{}[]",:\\/*-+.019eEu tn\n\r\t\v\0\u00A0\uFEFF\u2028'.split(''),
    'true',
    '"a"',
  );
  const edited = fc
    .tuple(fc.json({ maxDepth: 2 }), fc.nat(), fc.nat(1), unit)
    .map(([text, at, removed, added]) => {
      const position = at % (text.length + 1);
      return text.slice(0, position) + added + text.slice(position + removed);
    });
  await fc.assert(
    fc.property(fc.oneof(edited, fc.string({ unit, maxLength: 5 })), (text) => {
      expect(accepts(parseJson, JsonError, text)).toBe(accepts(JSON.parse, SyntaxError, text));
    }),
    { seed: 1, numRuns: 2000 },
  );
});

test('every printed number reads back', async () => {
  const large = fc.bigInt({ min: -(2n ** 72n), max: 2n ** 72n }).map(Number);
  await fc.assert(
    fc.property(fc.oneof(fc.double(), large), (value) => {
      expect(parseNumber(formatNumber(value))).toBe(value);
    }),
    { seed: 2 },
  );
});

test.each([
  ['9007199254740993', 'too many digits'],
  ['-9007199254740993.0', 'too many digits'],
  ['9.007199254740993e15', 'too many digits'],
  ['90071992547409930e-1', 'too many digits'],
  ['1.2345678901234567890123e22', 'too many digits'],
  ['1e400', 'too large'],
  ['1e-400', 'too close to zero'],
  ['.', 'is not a number'],
])('the number %s is refused', (text, problem) => {
  expect(() => parseNumber(text)).toThrow(problem);
});

test.each([
  '0.12345678901234567',
  '9007199254740992',
  '18446744073709551616',
  '1e23',
  '0e-400',
  '6.022e23',
  '6.0220E+23',
  '0.001e26',
  '1.8446744073709551616e19',
  '9.9999999999999992e22',
  '9007199254740992.4',
])('the number %s is accepted', (text) => {
  expect(parseNumber(text)).toBe(Number(text));
});
