/** Which stored values a verification takes for equal. */
import { serialize as nodeSerialize } from 'node:v8';
import { expect, test } from 'vitest';
import { buffersMark, serialize } from '../../../api/values/index.ts';
import { isEqualValue } from '../../../tools/transfer/verify/values.ts';

const raw = (...parts) => ({ encoding: 'v8', bytes: Buffer.concat(parts) }) as const;
const hex = (text) => raw(Buffer.from(text, 'hex'));
const v8 = (value) => raw(serialize(value));
const cycle = (object) => Object.assign(object, { self: object });
const holes = (length, fields) => Object.assign([], { length }, fields);
const error = (Type, cause) => Object.assign(new Type('a', { cause }), { stack: 'b' });
const exception = (name) =>
  raw(
    Buffer.from('ff0f5cffffffff0f', 'hex'),
    serialize({ type: 'DOMException', message: '', name, stack: '' }).subarray(2),
  );
const shared = {};

test('values that a program can tell apart are all different', () => {
  const values = [
    [1, 1n, '1', true, 0, -0, Number.NaN, null, undefined, '', Object(1), [1], { 0: 1 }],
    [new Date(0), new Date(0).toISOString(), new Date(1), new Date(Number.NaN), /a/, /a/g],
    [[], [undefined], holes(1), holes(2 ** 31), holes(0, { a: 1 }), {}, { a: undefined }],
    [{ a: 1, b: 2 }, { a: 2, b: 1 }, { a: -0 }, { a: 0 }, JSON.parse('{"__proto__":1}')],
    [cycle({}), { self: cycle({}) }, { self: {} }, [shared, shared], [{}, {}]],
    [new Set([1, 2]), new Set([2, 1]), new Map([[1, 2]]), new Map([[2, 1]]), [1, 2], [2, 1]],
    [Uint8Array.of(1), Int8Array.of(1), Uint8Array.of(1).buffer, Uint8Array.of(2)],
    [error(Error, 1), error(Error, 2), error(TypeError, 1), '\uD800', '\uFFFD'],
  ]
    .flat()
    .map(v8);
  const all = [
    ...values,
    { encoding: 'le64', bytes: Buffer.from('0100000000000000', 'hex') },
    { encoding: 'bytes', bytes: Buffer.from('0100000000000000', 'hex') },
    { encoding: 'bytes', bytes: serialize(1) },
    raw(nodeSerialize(Buffer.of(1))),
    raw(serialize(Uint8Array.of(1)), Buffer.of(1), Buffer.from(buffersMark)),
    ...['AbortError', 'TimeoutError'].map(exception),
    ...['', 'ff0f21', 'ff0f23', 'ff114902'].map(hex),
  ] as const;
  const equalTo = all.map((one) => all.findLastIndex((other) => isEqualValue(one, other)));
  expect(equalTo).toEqual([...all.keys()]);
});

const wrappers = {
  'an object': (inner) => ({ inner }),
  'an array': (inner) => holes(5, { 3: inner }),
  'a Map': (inner) => new Map([[inner, inner]]),
  'a Set': (inner) => new Set([inner]),
  'a cause': (inner) => error(Error, inner),
  'a cycle': cycle,
};

test.each(Object.entries(wrappers))('the order of fields does not count in %s', (_, wrap) => {
  expect(isEqualValue(v8(wrap({ a: 1, b: [] })), v8(wrap({ b: [], a: 1 })))).toBe(true);
  expect(isEqualValue(v8(wrap({ a: 1, b: [] })), v8(wrap({ b: [], a: 2 })))).toBe(false);
});

test.each([
  ['a number as a double', v8(1), hex('ff0f4e000000000000f03f')],
  ['a NaN with other bits', v8(Number.NaN), hex('ff0f4e010000000000f8ff')],
  ['text as UTF-16', v8('a'), hex('ff0f63026100')],
  ["Deno's version", v8(1), hex('ff104902')],
  ["an unreadable value with Deno's version", hex('ff0f21'), hex('ff1021')],
  ['an array in the sparse form', v8([1]), hex('ff0f610149004902400101')],
  ["Node.js's typed array", v8([Int16Array.of(1)]), raw(nodeSerialize([Int16Array.of(1)]))],
  ['plain bytes', v8(Uint8Array.of(1)), { encoding: 'bytes', bytes: Buffer.of(1) }],
])('the encoding does not count: %s', (_, one, other) => {
  expect(isEqualValue(one, other)).toBe(true);
});
