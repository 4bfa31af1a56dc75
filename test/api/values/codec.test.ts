import * as v8 from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  deserialize,
  deserializeOrThrow,
  serialize,
  toCommonVersion,
  viewTypes,
} from '../../../api/values/index.ts';
import { leaves, observe, serializeInV8, values } from './samples.ts';

const read = (hex: string): unknown =>
  deserializeOrThrow(Buffer.from(hex.replaceAll(' ', ''), 'hex'));
const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const nested = (depth: number): string =>
  `ff0f ${'4101'.repeat(depth)} 30 ${'240001'.repeat(depth)}`;

test('reads what V8 writes, and V8 reads what it writes', async () => {
  const agrees = fc.property(values, (value) => {
    const expected = observe(value);
    expect(observe(deserializeOrThrow(serializeInV8(value)))).toEqual(expected);
    expect(observe(v8.deserialize(serialize(value)))).toEqual(expected);
  });
  await fc.assert(agrees, { seed: 1, numRuns: 300 });
});

test("writes V8's bytes where V8 has one form, for classes and other realms too", async () => {
  const foreign: unknown = runInNewContext(`new Set([
    new Map([[1, [2]]]), new Date(1), /a/g, new RangeError('m'), Int8Array.of(1), Object(1n), Object.create(null),
    new (class extends Set {})([1]), new (class { a = 1; [Symbol.toStringTag] = 'Map' })(),
  ])`);
  for (const value of [foreign, ...(await fc.sample(leaves, { seed: 2, numRuns: 200 }))]) {
    expect(hexOf(serialize(value))).toBe(hexOf(toCommonVersion(serializeInV8(value))));
  }
});

test("reads Node's host objects, and references to them", () => {
  const views = viewTypes.map((View) => new View(new Uint8Array(8).fill(7).buffer));
  const value = [...views, ...views];
  expect(observe(deserializeOrThrow(v8.serialize(value)))).toEqual(observe(value));
});

test('writes a Buffer without its pool', () => {
  expect(serialize(Buffer.from('a'))).toEqual(serialize(Uint8Array.of(97)));
});

test.each([
  ['UTF-8', 'ff0f 5303e282ac', '€'],
  ['an unsigned integer', 'ff0f 55ffffffff0f', 2 ** 32 - 1],
  ['a hole in a dense array', 'ff0f 4102 2d 54 240002', Object.assign([], { 1: true })],
  ['a view of version 13', 'ff0d 420107 56420001', Uint8Array.of(7)],
])('reads a form that V8 rarely writes: %s', (_, hex, value) => {
  expect(read(hex)).toStrictEqual(value);
});

test('refuses to write what would lose its contents', () => {
  const shared = new Uint8Array(new SharedArrayBuffer(1));
  const web = [new URL('http://localhost/'), new Blob([]), new DOMException('late')];
  for (const item of [read, Symbol('s'), new WeakMap(), [].keys(), shared, ...web]) {
    expect(() => serialize({ item })).toThrow(/cannot be stored|could not be cloned/);
  }
});

test('refuses every truncation', () => {
  const bytes = serialize({ a: [1.5, 300, 1n, '€', /a/, new Map([[1, Uint8Array.of(1)]])] });
  for (const end of bytes.keys()) expect(deserialize(bytes.subarray(0, end))).toBeUndefined();
});

test.each([
  ['a huge string', '22 ffffffff0f'],
  ['a huge bigint', '5a feffffff0f'],
  ['a huge buffer', '42 ffffffff0f'],
  ['a huge dense array', '41 ffffffff0f'],
  ['a long varint', '49 808080808000'],
  ['a reference to a later object', '5e00'],
  ["a property for an array's length", '4100 22066c656e677468 4900 240100'],
  ['an object as a key', '6f 6f7b00 30 7b01'],
  ['a wrong count', '6f 7b01'],
  ['a view beyond its buffer', '420100 5642000200'],
  ['an invalid regular expression', '52 220128 00'],
  ['an array as the type of a host object', '5cffffffff0f 6f 220474797065 6105400005 7b01'],
])('refuses %s', (_, hex) => {
  expect(() => read(`ff0f ${hex}`)).toThrow('it is damaged');
});

test('limits depth, resizable buffers and Unicode classes', () => {
  expect(read(nested(512))).toHaveLength(1);
  expect(() => read(nested(513))).toThrow('more than 512 levels deep');
  expect(() => read(`ff0f ${'5cffffffff0f'.repeat(9000)}`)).toThrow('levels deep');
  expect(() => read('ff0f 7e00 ffffffff0f')).toThrow('can grow beyond');
  expect(() => read(`ff0f 27 ${'7e0001'.repeat(257)}`)).toThrow('more than 256 resizable');
  const groups = hexOf(serialize(`${'('.repeat(3000)}${'\\1)'.repeat(3000)}`)).slice(4);
  expect(() => read(`ff0f 52 ${groups} 00`)).toThrow('too many groups');
  const letters = Array.from({ length: 129 }, () => /\p{L}/u);
  for (const value of [letters, new RegExp('\\p{RGI_Emoji}'.repeat(2), 'v')]) {
    expect(() => deserializeOrThrow(serialize(value))).toThrow('too many Unicode classes');
  }
});

test.each([
  ['arrays of length 10,000', '61904e 4000904e'],
  ['objects with the index 1,000', '6f 49d00f 30 7b01'],
])('allocates no empty slots for 8,192 %s', (_, item) => {
  const before = v8.getHeapStatistics().used_heap_size;
  const value = read(`ff0f 418040 ${item.repeat(8192)} 24008040`);
  // The slots would take 100 MB or more.
  expect(v8.getHeapStatistics().used_heap_size - before).toBeLessThan(30e6);
  expect(value).toHaveLength(8192);
});
