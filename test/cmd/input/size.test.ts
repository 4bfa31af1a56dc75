import { expect, test } from 'vitest';
import { parseSize } from '../../../cmd/input/size.ts';

test.each([
  ['0', 0],
  ['1500', 1500],
  ['100 bytes', 100],
  ['1e9', 1e9],
  ['64KiB', 65_536],
  [' 256MiB ', 2 ** 28],
  ['256 mib', 2 ** 28],
  ['256Mi', 2 ** 28],
  ['256M', 2 ** 28],
  ['256MB', 256e6],
  ['1.5GiB', 1.5 * 2 ** 30],
  ['1kB', 1000],
])('the size %j is %j', (text, value) => {
  expect(parseSize(text, { max: 2 ** 40 })).toEqual({ value });
});

test.each([
  ['', 'is not a size'],
  ['-1', 'is not'],
  ['1.5', 'is not'],
  ['MiB', 'is not'],
  ['1XB', 'is not'],
  ['1,5GB', 'ambiguous'],
  ['1025GiB', 'at most 1TiB'],
])('the size %j is refused: %s', (text, cause) => {
  expect(parseSize(text, { max: 2 ** 40 })).toHaveProperty(
    'problem',
    expect.stringContaining(cause),
  );
});
