import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Digest, formatDigest } from '../../../storage/kv/digest.ts';
import { bytesOfText, textOfBytes } from '../../../storage/kv/model/keyspace.ts';

function digestOf(fill: (digest: Digest) => void, from = new Digest()): string {
  fill(from);
  return formatDigest(from.finish());
}

const textDigest = (...texts: readonly (string | undefined)[]): string =>
  digestOf((digest) => {
    for (const text of texts) digest.addText(text);
  });

test('has fixed values, because they are stored and compared across versions', () => {
  expect(textDigest()).toBe('28869674359aac1b');
  expect(textDigest('a')).toBe('81160f1f5a84ee56');
  expect(
    digestOf((digest) => {
      digest.addNumber(2 ** 53 - 1);
      digest.addText(undefined);
      digest.addBytes(Uint8Array.of(1, 2, 3, 4, 5));
    }),
  ).toBe('ea28ea64f5e780f2');
});

test.each([
  [4095, 'b6b4041b16e5f2bf'],
  [4096, '5c828809ea359a22'],
  [4097, '5bc5a3d3cbdb738a'],
  [10001, '4e968629e7edb1ed'],
])('has a fixed value for %i bytes, which are hashed in parts', (length, value) => {
  const bytes = Uint8Array.from({ length }, (_, at) => (at * 7) % 251);
  expect(textDigest(textOfBytes(bytes))).toBe(value);
  expect(digestOf((digest) => digest.addBytes(bytes))).toBe(value);
});

test('changes if any byte of any text changes', async () => {
  await fc.assert(
    fc.property(
      fc.uint8Array({ minLength: 1, maxLength: 300 }),
      fc.nat(),
      fc.integer({ min: 1, max: 255 }),
      (bytes, where, flip) => {
        const changed = bytes.slice();
        const at = where % bytes.length;
        changed[at] = (changed[at] ?? 0) ^ flip;
        expect(textDigest(textOfBytes(changed))).not.toBe(textDigest(textOfBytes(bytes)));
      },
    ),
    { seed: 1, numRuns: 500 },
  );
});

test('distinguishes inputs with the same concatenation', () => {
  const all = [
    textDigest('ab', 'c'),
    textDigest('a', 'bc'),
    textDigest('abc'),
    textDigest('abc', ''),
    textDigest('', 'abc'),
    textDigest('abc\0'),
    textDigest('abc', undefined),
    textDigest('abcd'),
    textDigest('abc\0\0'),
  ];
  expect(new Set(all).size).toBe(all.length);
});

test('is the same for bytes and their latin1 text', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary-ascii', maxLength: 40 }), (text) => {
      expect(digestOf((digest) => digest.addBytes(bytesOfText(text)))).toBe(textDigest(text));
    }),
    { seed: 2 },
  );
});

test('covers all 53 bits of a number', () => {
  const numbers = [0, 1, 2 ** 31, 2 ** 32, 2 ** 32 + 1, 2 ** 52, 2 ** 53 - 1];
  const all = numbers.map((number) => digestOf((digest) => digest.addNumber(number)));
  expect(new Set(all).size).toBe(all.length);
});

test('depends on all of the digest that it continues', () => {
  const first = new Digest();
  first.addWord(1);
  const { high, low } = first.finish();
  const variants = [
    { high, low },
    { high: high ^ 1, low },
    { high, low: low ^ 1 },
  ].map((from) => digestOf((digest) => digest.addWord(2), new Digest(from)));
  expect(new Set(variants).size).toBe(3);
  expect(variants[0]).toMatch(/^[0-9a-f]{16}$/);
});
