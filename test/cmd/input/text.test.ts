import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeLeniently, decodeText } from '../../../cmd/input/text.ts';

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

test('UTF-16 without a mark is recognized, and UTF-8 with a few zero bytes is not taken for it', () => {
  const value = 'café Ω\r\n';
  expect(decodeText(utf16(value))).toEqual({ value });
  expect(decodeText(utf16(value).swap16())).toEqual({ value });
  expect(decodeText(Buffer.from('abc\0def\0'))).toEqual({ value: 'abc\0def\0' });
});

test.each([
  [Buffer.from('a\r\nb\ncafé', 'latin1'), 'line 3 is not UTF-8'],
  [utf16('\uFEFFa\uD800'), 'is not valid UTF-16'],
  [Buffer.from('fffe000061000000', 'hex'), 'UTF-32'],
])('%j is refused: %s', (bytes, cause) => {
  expect(decodeText(bytes)).toHaveProperty('problem', expect.stringContaining(cause));
});

test('lenient decoding marks stray bytes, and unifies line ends and joined files', () => {
  expect(decodeLeniently(Buffer.from('# é\r\na\r', 'latin1'))).toEqual({ value: '# \uFFFD\na\n' });
  expect(decodeLeniently(Buffer.from('\uFEFFa\n\uFEFFb'))).toEqual({ value: 'a\nb' });
});
