import * as v8 from 'node:v8';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { InvalidRequestError } from '../../../api/index.ts';
import { parseJson, valueFromJson } from '../../../api/tagged-json/index.ts';
import { deserializeOrThrow, serialize } from '../../../api/values/index.ts';
import { decodeJsonValue, decodeKeyPath, encodeJsonValue } from '../../../rpc/codec/json-codec.ts';
import { observe, values } from '../../api/values/samples.ts';

const print = (value: unknown): string =>
  encodeJsonValue({ encoding: 'v8', bytes: serialize(value) });
const many = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));

function attempt<T>(
  action: () => T,
  Refusal: new (...args: never[]) => Error = InvalidRequestError,
): T | undefined {
  try {
    return action();
  } catch (error) {
    if (error instanceof Refusal) return undefined;
    throw error;
  }
}

test.each([
  '{"__proto__":{"a":1},"toString":2,"toJSON":3}',
  String.raw`{"\ud800":"\udc00","a\\":"\":"}`,
  '[9007199254740991,1152921504606847000,1e+300,5e-324]',
  '[{"$holes":30000000},1]',
  '{"a":{"$same":""}}',
  '{"$array":[{"$holes":1}],"$fields":{"a":1}}',
  '['.repeat(100) + ']'.repeat(100),
  JSON.stringify(many(65_000, () => true)),
  JSON.stringify('\0'.repeat(65_000)),
])('sample %# reads back as it was written', (text) => {
  expect(encodeJsonValue(decodeJsonValue(text))).toBe(text);
});

test.each([
  ['duplicate field', String.raw`{"a":1,"\u0061":2}`],
  ['too many digits', '9007199254740993'],
  ['too many digits', '1152921504606846976'],
  ['too close to zero', '[1e-400]'],
  ['too close to zero', `0.${'0'.repeat(250)}1e-99`],
  ['too large', '1e400'],
  ['damaged', '{"$v8":"7b0a7d"}'],
  ['damaged', '{"$v8":"7b7d"}'],
  ['damaged', '{"$v8":""}'],
  ['cannot read a Buffer', '{"$bytes":"00","$type":"Buffer"}'],
  ['levels of nesting', '['.repeat(101)],
  ['characters', ' '.repeat(600_000)],
  ['tokens', '1 '.repeat(200_000)],
  ['value size limit', JSON.stringify('x'.repeat(65_536))],
  ['too large', JSON.stringify({ $regexp: `/${'a'.repeat(5000)}/` })],
  ['too large', JSON.stringify({ $set: many(5000, (at) => at) })],
])('a write is refused: %s', (cause, text) => {
  expect(() => decodeJsonValue(text)).toThrow(cause);
  expect(attempt(() => decodeJsonValue(text))).toBeUndefined();
});

const [shared, buffer] = [{}, new ArrayBuffer(30_000)];
const nest = (inner: unknown, depth: number): unknown =>
  depth === 0 ? inner : [nest(inner, depth - 1)];
const deep = nest(1, 60);

test.each([
  ['references to a long name', { ['x'.repeat(30_000)]: shared, all: many(15_000, () => shared) }],
  ['views of one buffer', many(2000, () => new Uint8Array(buffer))],
  ['copies that nest deeply', [deep, nest(deep, 60)]],
  ['a huge bigint', 1n << 500_000n],
  ['colliding members', new Set(many(1100, (at) => BigInt(at) << 64n))],
  ['a long regular expression', new RegExp('a'.repeat(5000))],
  ['many buffers', many(5000, () => new ArrayBuffer(0))],
  ['long output', many(30_000, () => undefined)],
])('a value is given as raw bytes for %s', (_, value) => {
  expect(print(value)).toBe(`{"$v8":"${Buffer.from(serialize(value)).toString('hex')}"}`);
});

test('the fast parser accepts and stores what the exact one does', async () => {
  const token = fc.constantFrom(
    ...String.raw`{ } [ ] , : "a" "a": "\\" "\"" " 1 -0 1e-400 null {"a":1, {"a":`.split(' '),
  );
  const texts = fc.oneof(
    fc.json({ stringUnit: 'binary' }),
    fc.string({ unit: token, maxLength: 5 }),
  );
  const agrees = fc.property(texts, (text) => {
    expect(attempt(() => decodeJsonValue(text))).toEqual(
      attempt(() => valueFromJson(parseJson(text)), Error),
    );
    attempt(() => decodeKeyPath(text));
  });
  await fc.assert(agrees, { seed: 1, numRuns: 1000 });
});

test('any bytes become JSON, which is refused or read alike by V8 and our codec', async () => {
  let accepted = 0;
  const agrees = fc.property(values, fc.nat(200), fc.nat(255), (value, at, byte) => {
    const bytes = Buffer.from(serialize(value));
    bytes[at] = byte;
    for (const text of [
      encodeJsonValue({ encoding: 'v8', bytes }),
      `{"$v8":"${bytes.toString('hex')}"}`,
    ]) {
      JSON.parse(text);
      const stored = attempt(() => decodeJsonValue(text));
      if (stored?.encoding !== 'v8') continue;
      expect(observe(v8.deserialize(stored.bytes))).toEqual(
        observe(deserializeOrThrow(stored.bytes)),
      );
      accepted += 1;
    }
  });
  await fc.assert(agrees, { seed: 2, numRuns: 200 });
  expect(accepted).toBeGreaterThan(100);
});
