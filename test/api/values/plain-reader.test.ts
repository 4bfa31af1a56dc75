import * as v8 from 'node:v8';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { deserializeOrThrow, notPlain, readPlain } from '../../../api/values/index.ts';
import { observe } from './samples.ts';

const { plain } = fc.letrec((tie) => ({
  plain: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(
      fc.constantFrom(true, false, null, undefined, 'é'.repeat(700), 'ж\uD800'.repeat(200)),
      fc.integer(),
      fc.double(),
      fc.date(),
      fc.string({ maxLength: 200, size: 'max' }),
      fc.string({ unit: 'binary' }),
    ),
    fc.array(tie('plain'), { maxLength: 5 }),
    // V8 writes these as sparse.
    fc
      .array(tie('plain'), { maxLength: 5 })
      .map((items) => Object.assign([], { length: items.length }, items)),
    fc.dictionary(fc.constantFrom('', 'a', 'b', 'ab', 'naïve'), tie('plain'), {
      noNullPrototype: true,
    }),
  ),
}));

/** The reader learns only a few names from each value. */
function readWarm(bytes) {
  let value = notPlain;
  for (let attempt = 0; attempt < 20 && value === notPlain; attempt++) value = readPlain(bytes);
  return value;
}

test('reads the plain values that V8 writes', async () => {
  const agrees = fc.property(plain, (value) => {
    expect(observe(readWarm(v8.serialize(value)))).toEqual(observe(value));
  });
  await fc.assert(agrees, { seed: 1, numRuns: 500 });
});

test('of changed bytes, it reads only what the full reader reads in the same way', async () => {
  const byte = fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 2, ...Buffer.from('ab"co{A$0I')));
  const edits = fc.array(fc.tuple(fc.nat(), fc.nat(2), fc.array(byte, { maxLength: 2 })), {
    minLength: 1,
    maxLength: 2,
  });
  let readCount = 0;
  const agrees = fc.property(plain, edits, (value, all) => {
    const bytes = [...v8.serialize(value)];
    for (const [at, count, added] of all) bytes.splice(at % bytes.length, count, ...added);
    const read = readWarm(Uint8Array.from(bytes));
    if (read === notPlain) return;
    readCount += 1;
    // Only the full reader accepts a byte after the value.
    expect(observe(read)).toEqual(observe(deserializeOrThrow(Uint8Array.of(...bytes, 1))));
  });
  await fc.assert(agrees, { seed: 2, numRuns: 2000 });
  expect(readCount).toBeGreaterThan(100);
});

test.each([
  ['a repeated name', '6f 220161 54 220161 46 7b02'],
  ['__proto__', '6f 2209 5f5f70726f746f5f5f 30 7b01'],
  ['an index as a name', '6f 220139 54 7b01'],
  ['an integer of 33 bits', '49 ffffffff1f'],
  ['a name that the full reader takes for an index', '6f 22022b39 54 7b01'],
  ['a hole', '6102 4902 54 400102'],
  ['a truncated number', '4e 0000'],
  ['a huge string', '63 feffffff0f 00'],
  ['deep nesting', `${'4101'.repeat(20_000)} 30 ${'240001'.repeat(20_000)}`],
])('gives up on %s', (_, hex) => {
  expect(readWarm(Buffer.from(`ff0f${hex.replaceAll(' ', '')}`, 'hex'))).toBe(notPlain);
});

test('known names do not depend on the bytes that they came from, or on how many there were', () => {
  for (let count = 0; count < 3000; count++) {
    const bytes = v8.serialize({ [`a${count}`]: 1 });
    expect(readPlain(bytes)).toEqual({ [`a${count}`]: 1 });
    bytes[bytes.indexOf('a')] += 1;
    expect(readPlain(bytes)).toEqual({ [`b${count}`]: 1 });
  }
});
