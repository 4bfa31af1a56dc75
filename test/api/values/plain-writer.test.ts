import { types } from 'node:util';
import * as v8 from 'node:v8';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { serialize, writePlain } from '../../../api/values/index.ts';
import { serializeV8 } from '../../../client/native/v8-writer.ts';

const write = (value) => writePlain(value, types.isProxy);

const { plain } = fc.letrec((tie) => ({
  plain: fc.oneof(
    { maxDepth: 2 },
    fc.oneof(
      fc.constantFrom(true, false, null, -0, 2 ** 31, 'é'.repeat(40), 'aж\uD800'),
      fc.integer(),
      fc.double(),
      fc.string({ unit: 'binary', maxLength: 8 }),
    ),
    fc.array(tie('plain'), { maxLength: 4 }),
    fc.dictionary(fc.constantFrom('', 'a', '-1', 'ж', '__proto__', 'naïve'), tie('plain'), {
      noNullPrototype: true,
      minKeys: 1,
      maxKeys: 4,
    }),
  ),
}));

test('writes what V8 reads back, in the bytes of the portable writer', async () => {
  const agrees = fc.property(plain, (value) => {
    const bytes = write(value);
    expect(v8.deserialize(bytes)).toEqual(value);
    expect([...bytes]).toEqual([...serialize(value)]);
  });
  await fc.assert(agrees, { seed: 1, numRuns: 500 });
});

const shared = { a: 1 };
const cycle = { a: [] };
cycle.a.push(cycle);

test.each(
  Object.entries({
    'a shared object': [shared, shared],
    'a cycle': cycle,
    'a hole': Object.assign([], { 1: 1 }),
    'a hole and a field': Object.assign([], { 1: 1, name: 'a' }),
    'an array with a field': Object.assign([1], { name: 'a' }),
    'an index as a name': { a: 1, 7: 2 },
    'a date': { at: new Date(5) },
    'a map without its prototype': Object.setPrototypeOf(new Map([[1, 2]]), Object.prototype),
    'a long string': { a: 'x'.repeat(2000) },
    'a long array': Array.from({ length: 900 }, (_, at) => at),
  }),
)('leaves %s to V8', (_, value) => {
  expect(write(value)).toBeUndefined();
  expect(serializeV8(value).subarray(2)).toEqual(v8.serialize(value).subarray(2));
});

test.each([new Proxy({ a: 1 }, {}), [new Proxy([1], {})], { a: () => 1 }, { a: Symbol('a') }])(
  'a value that V8 refuses is still refused: %#',
  (...value) => {
    expect(() => serializeV8(value)).toThrow(TypeError);
  },
);

test('a getter runs once', () => {
  let count = 0;
  const value = {
    get id() {
      return (count += 1);
    },
    at: new Date(0),
  };
  expect(v8.deserialize(serializeV8(value))).toEqual({ id: 1, at: new Date(0) });
});
