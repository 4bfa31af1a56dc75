import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { scratchedBytesMax, Utf8Scratch } from '../../../storage/engine/utf8-scratch.ts';

const scratch = new Utf8Scratch();

function encode(numbers: readonly number[]): Buffer {
  const { buffer } = Uint8Array.of(0xff, ...numbers, 0xff);
  return scratch.encode(new DataView(buffer), 1, 1 + numbers.length);
}

const utf8Of = (numbers: readonly number[]): Buffer => Buffer.from(String.fromCharCode(...numbers));

test('encodes each byte as the UTF-8 of its code point', async () => {
  const byte = fc.oneof({ arbitrary: fc.nat(127), weight: 9 }, fc.nat(255));
  const property = fc.property(fc.array(byte, { maxLength: 40, size: 'max' }), (numbers) => {
    expect(encode(numbers)).toEqual(utf8Of(numbers));
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

test.each([0x7f, 0x80, 0xff])('fits the longest input when every byte is %i', (byte) => {
  const numbers = Array.from({ length: scratchedBytesMax }, () => byte);
  expect(encode(numbers)).toEqual(utf8Of(numbers));
});
