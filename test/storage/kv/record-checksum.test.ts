import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PutOfBytes, sourceOf } from '../../../storage/engine/put-of-bytes.ts';
import { areIntact, withEnvelope } from '../../../storage/kv/record-checksum.ts';

const latin1 = (minLength: number) =>
  fc.uint8Array({ minLength, maxLength: 40 }).map((bytes) => Buffer.from(bytes).toString('latin1'));
const records = fc.array(fc.tuple(latin1(1), latin1(0)), { minLength: 1 });

function stored([key, value]: readonly [string, string]): [string, string] {
  return [key, withEnvelope({ kind: 'put', key, value }).value];
}

test('the envelope has the CRC-32 of key and value, given as strings or in a buffer', async () => {
  const property = fc.property(latin1(1), latin1(0), (key, value) => {
    const bytes = Buffer.from(`..${key}${value}`, 'latin1');
    const [, text] = stored([key, value]);
    const digits = [...Buffer.from(text.slice(1, 6), 'latin1')];
    expect(digits.reduce((sum, digit) => sum * 128 + digit)).toBe(crc32(bytes.subarray(2)));
    expect(
      withEnvelope(new PutOfBytes(sourceOf(bytes), 2, 2 + key.length, bytes.length)).value,
    ).toBe(text);
  });
  await fc.assert(property, { seed: 5 });
});

test('a single bit flip in any key, envelope or value is detected', async () => {
  const property = fc.property(
    records,
    fc.nat(),
    fc.nat(),
    fc.nat(15),
    (given, which, where, bit) => {
      const pairs = given.map(stored);
      expect(areIntact(pairs)).toBe(true);
      const [key = '', value = ''] = pairs[which % pairs.length] ?? [];
      const text = key + value;
      const at = where % text.length;
      // Includes bits above the eighth, because a flip in UTF-8 can produce any character.
      const flipped =
        text.slice(0, at) +
        String.fromCharCode(text.charCodeAt(at) ^ (1 << bit)) +
        text.slice(at + 1);
      pairs[which % pairs.length] = [flipped.slice(0, key.length), flipped.slice(key.length)];
      expect(areIntact(pairs)).toBe(false);
    },
  );
  await fc.assert(property, { seed: 5, numRuns: 1000 });
});

test('a value that is under another key, lacks an envelope or is truncated is detected', () => {
  const [, value] = stored(['a', 'value']);
  expect([areIntact([['b', value]]), areIntact([['a', 'value']])]).toEqual([false, false]);
  for (let end = 0; end < value.length; end += 1)
    expect(areIntact([['a', value.slice(0, end)]])).toBe(false);
});

test('records of any length are checked', () => {
  const [key, value] = stored(['a', '\xe9'.repeat(600_000)]);
  expect([areIntact([[key, value]]), areIntact([[key, `${value.slice(0, -1)}x`]])]).toEqual([
    true,
    false,
  ]);
});
