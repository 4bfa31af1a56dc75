import { deserialize } from 'node:v8';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeKey, parseField } from '../../../../api/model/index.ts';
import type { KeyPart, Value } from '../../../../api/model/index.ts';
import { partsOf } from '../../../../client/internal/keys.ts';
import { readFields } from '../../../../api/indexed-fields/index.ts';
import { damaged, golden, paths, stored, wellFormed } from './awkward-values.ts';

const unreadable = 'the value is damaged, or in a V8 format that this cluster version cannot read';
const tooLarge = (field: string): string =>
  `field "${field}" is too large for a key (max 2048 bytes, or 255 for a bigint)`;
const hexOf = (...parts: readonly KeyPart[]): string =>
  Buffer.from(encodeKey(parts)).toString('hex');

/** Returns the sorted parts in hex, or the reason. */
function read(value: Value, ...fields: string[]): string | undefined {
  const [outcome] = readFields(value, [{ fields }]);
  if (outcome?.kind !== 'parts') return outcome?.reason;
  return outcome.parts
    .map((part) => Buffer.from(part, 'latin1').toString('hex'))
    .toSorted()
    .join(' ');
}

function follow(start: unknown, names: readonly string[]): unknown {
  return names.reduce((value, name) => {
    const isPlain = Array.isArray(value) || value?.constructor === Object;
    return isPlain ? new Map<string, unknown>(Object.entries(value)).get(name) : undefined;
  }, start);
}

function elementsOf(value: unknown): readonly unknown[] {
  if (value instanceof Set) return [...(value as Set<unknown>)];
  if (!Array.isArray(value)) return [];
  return Object.entries<unknown>(value)
    .filter(([name]) => String(Number(name) >>> 0) === name && Number(name) < value.length)
    .map(([, element]) => element);
}

/** What a client would encode for the field of a value that it has read. */
function expected(value: unknown, field: string): string {
  const { names = [], elementNames } = parseField(field) ?? {};
  const target = follow(value, names);
  const found = elementNames
    ? elementsOf(target).map((each) => follow(each, elementNames))
    : [target];
  const parts = found
    .map((each) => (each instanceof Date ? each.getTime() : each))
    .filter((each) => ArrayBuffer.isView(each) || (typeof each !== 'object' && each !== undefined))
    .map((each) => hexOf(...partsOf([each])));
  if (parts.some((hex) => hex.length > 2 * 2048)) return tooLarge(field);
  return [...new Set(parts)].toSorted().join(' ');
}

test.each(golden)('golden: %s', (_, value, field, parts?: string) => {
  expect(read(value, field)).toBe(parts ?? unreadable);
});

test('a field is what V8 reads and a client encodes', async () => {
  const reached = new Set<string>();
  const agrees = fc.property(wellFormed, (value) => {
    const original: unknown = deserialize(value.bytes);
    const found = paths.map((field) => read(value, field));
    expect(found).toEqual(paths.map((field) => expected(original, field)));
    for (const [at, field] of paths.entries()) if (found[at] !== '') reached.add(field);
  });
  await fc.assert(agrees, { seed: 1, numRuns: 400 });
  expect(paths.filter((field) => !reached.has(field))).toEqual(['.', 'a', '[].length']);
});

test('any string is encoded as a client does', async () => {
  const edges = fc.constantFrom(
    0,
    0x7f,
    0x80,
    0x7_ff,
    0x8_00,
    0xd8_00,
    0xdb_ff,
    0xdc_00,
    0xdf_ff,
    0xff_ff,
  );
  for (const units of await fc.sample(fc.array(fc.oneof(edges, fc.nat(0xff_ff))), {
    seed: 2,
    numRuns: 500,
  })) {
    const text = String.fromCharCode(...units);
    expect(read(stored(text), '.')).toBe(hexOf(text));
  }
});

test('the outcome for an index does not depend on the others, even for a damaged value', async () => {
  const all = paths.map((field) => ({ fields: [field] }));
  const agrees = fc.property(damaged, (value) => {
    expect(readFields(value, all)).toEqual(all.flatMap((one) => readFields(value, [one])));
  });
  await fc.assert(agrees, { seed: 3, numRuns: 200 });
});

test('every truncation is refused', () => {
  const { bytes } = stored({ a: 1, b: [1.5, 1n, '€', /a/, new Map([[1, Uint8Array.of(1)]])] });
  for (const end of bytes.keys())
    expect(read({ encoding: 'v8', bytes: bytes.subarray(0, end) }, 'a')).toBe(unreadable);
});

test('several fields give a key for each element, or none if one is absent', () => {
  const value = stored({ a: 1, tags: ['x', null, 'y', 'x'], b: 2n, long: 'a'.repeat(3000) });
  expect(read(value, 'a', 'tags[]', 'b')).toBe(`${hexOf(1, 'x', 2n)} ${hexOf(1, 'y', 2n)}`);
  expect(read(value, 'long', 'c')).toBe('');
});

test('limits the size of a part, and the elements', () => {
  for (const part of ['a'.repeat(2046), 2n ** 2040n - 1n, 1n - 2n ** 2040n])
    expect(read(stored(part), '.')).toBe(hexOf(part));
  for (const part of ['a'.repeat(2047), new Uint8Array(1024), 2n ** 2040n, -(2n ** 2040n)])
    expect(read(stored(part), '.')).toBe(tooLarge('.'));
  const numbers = Array.from({ length: 256 }, (_, at) => at);
  expect(read(stored(numbers), '[]')?.split(' ')).toHaveLength(256);
  expect(read(stored([...numbers, 0]), '[]')).toBe('field "[]" has more than 256 elements');
  const view = new Uint8Array(1000);
  expect(read(stored(numbers.map(() => view)), '[]')).toBe(hexOf(view));
  expect(read(stored(numbers.map(() => view.subarray())), '[]')).toBe(
    'field "[]" has too many typed arrays that share their bytes',
  );
});
