import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeLines, decodeText } from '../../../cmd/input/text.ts';

const utf16 = (text: string) => Buffer.from(text, 'utf16le');

test('text with a byte order mark is decoded exactly', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), (value) => {
      const marked = `\uFEFF${value}`;
      for (const bytes of [Buffer.from(marked), utf16(marked), utf16(marked).swap16()])
        expect(decodeText(bytes)).toEqual({ value });
    }),
    { seed: 1 },
  );
});

test('UTF-16 without a mark is refused, unless the text may have zero bytes', () => {
  for (const bytes of [utf16('abc'), utf16('abc').swap16()])
    expect(decodeText(bytes)).toHaveProperty('problem', expect.stringContaining('byte order mark'));
  expect(decodeText(Buffer.from('a\0b\0'), { allowsNul: true })).toEqual({ value: 'a\0b\0' });
});

test.each([
  [Buffer.from('a\r\nb\ncafé', 'latin1'), 'line 3 is not UTF-8'],
  [utf16('\uFEFFa\uD800'), 'is not valid UTF-16'],
  [Buffer.from('fffe000061000000', 'hex'), 'UTF-32'],
])('%j is refused: %s', (bytes, cause) => {
  expect(decodeText(bytes)).toHaveProperty('problem', expect.stringContaining(cause));
});

test('a file of lines has no stray bytes, and any line ends', () => {
  expect(decodeLines(Buffer.from('# é', 'latin1'))).toHaveProperty('problem');
  expect(decodeLines(Buffer.from('# é\r\na\r'))).toEqual({ value: '# é\na\n' });
  expect(decodeLines(Buffer.from('\uFEFFa\n\uFEFFb'))).toEqual({ value: 'a\nb' });
});
