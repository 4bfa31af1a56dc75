/** Stored values on which runtimes differ, that are damaged, or that are small for the work that they could cause. */
import { serialize } from 'node:v8';
import * as fc from 'fast-check';
import type { Value } from '../../../../api/model/index.ts';
import { serializeInV8, values } from '../../../api/values/samples.ts';
import { bytesValue, u64, v8 } from '../../../support/storage/kv-fixture.ts';

export const stored = (value: unknown): Value => ({ encoding: 'v8', bytes: serializeInV8(value) });

/** Paths that reach into the values below. */
export const paths = [
  '.',
  'a',
  '0',
  '0.a',
  '1.0',
  '[]',
  '0[]',
  '1[]',
  '[].a',
  '[].€',
  '[].1',
  '[].__proto__',
  '[].4294967294',
  '[].a.a',
  '[].length',
];

/** `{ x: …, a: true }` */
const beside = (hex: string): Value => v8(`6f 220178 ${hex} 220161 54 7b02`);

/** The key parts in hex, or undefined if the value is unreadable. Cluster version 3 fixes these: never change one. */
export const golden: readonly (readonly [what: string, Value, field: string, parts?: string])[] = [
  ['raw bytes', bytesValue(0, 255), '.', '0100ffff00'],
  ['a field of raw bytes', bytesValue(1), '0', ''],
  ['a KvU64', u64(2n ** 64n - 1n), '.', '1cffffffffffffffff'],
  ['Latin-1 that is not Windows-1252', v8('2203 80e900'), '.', '02c280c3a900ff00'],
  ['surrogates, lone and paired', v8('6308 00dc 3dd800de 00d8'), '.', '02efbfbdf09f9880efbfbd00'],
  ['strings with one encoding', v8('27 630200d8 630201d8 2c02'), '[]', '02efbfbd00'],
  ['UTF-8 with a byte order mark', v8('5304 efbbbf61'), '.', '02efbbbf6100'],
  ['a name in UTF-8', v8('6f 5303e282ac 54 7b01'), '€', '27'],
  ['a negative NaN with a payload', v8('4e 010000000000f4ff'), '.', '21fff8000000000000'],
  ['-0 and 0', stored([-0, 0]), '[]', '217fffffffffffffff 218000000000000000'],
  ['-0 in a Set', v8('27 4e0000000000000080 2c01'), '[]', '218000000000000000'],
  ['three forms of 1', v8('27 4902 5501 4e000000000000f03f 2c03'), '[]', '21bff0000000000000'],
  ['a padded bigint', v8('5a11 0100000000000000'), '.', '13fe'],
  ['a Date of -0.5', v8('44 000000000000e0bf'), '.', '218000000000000000'],
  ['invalid Dates', v8('27 44000000000000f87f 440000000000004043 2c02'), '[]', ''],
  ['an own __proto__', stored(JSON.parse('{"__proto__":true}')), '__proto__', '27'],
  ['an inherited property', stored({}), 'constructor.name', ''],
  ['a repeated property', v8('6f 220161 46 220161 54 7b02'), 'a', '27'],
  ['the longest sparse array', v8('61ffffffff0f 4900 54 220161 46 4002ffffffff0f'), '[]', '27'],
  ['a hole in a dense array', v8('4102 2d 54 240002'), '1', '27'],
  ['a cycle', beside('5e00'), 'x.x.a', '27'],
  ['a Map', stored(new Map([['a', 1]])), 'a', ''],
  ['a Buffer of Node.js', v8('5c 0a 01 07'), '.', '010700'],
  ['a Float16Array of Node.js', v8('5c 0d 02 0102'), '.', '01010200'],
  ['a Float16Array that tracks its buffer', v8('7e0308 010203 5668000003'), '.', '01010200'],
  ['a view of version 13', v8('420107 56420001', 'ff0d'), '.', '010700'],
  ['version 16', v8('54', 'ff10'), '.', '27'],
  ['a buffer that can grow to 4 GiB', beside('7e00 ffffffff0f'), 'a', '27'],
  ['the regular expression (?i:a)', beside('52 2206283f693a6129 00'), 'a', '27'],
  ['an invalid regular expression', beside('52 220128 ff7f'), 'a', '27'],
  [
    'a reference past a host object of Deno',
    v8('4103 5cffffffff0f 6f7b00 5c010107 5e03 240003'),
    '2',
    '010700',
  ],
  ['an error that is its own cause', beside('72 54 635e01 732200 2e'), 'a', '27'],
  ['20,000 levels', beside(`${'27'.repeat(20_000)} 30 ${'2c01'.repeat(20_000)}`), 'a', '27'],
  ['no bytes', v8('', ''), '.'],
  ['version 12', v8('54', 'ff0c'), '.'],
  ['version 17', v8('54', 'ff11'), '.'],
  ['malformed UTF-8', beside('5303 eda080'), 'a'],
  ['half a UTF-16 unit', beside('6301 61'), 'a'],
  ['an unknown tag', beside('21'), 'a'],
  ['an unknown view', beside('4200 5621000000'), 'a'],
  ['an unknown host object', beside('5c 0e 00'), 'a'],
  ['a view beyond its buffer', beside('420100 5642000200'), 'a'],
  ['a reference to a later object', beside('5e01'), 'a'],
  ['an object as a name', beside('6f 6f7b00 30 7b01'), 'a'],
  ['a huge dense array', beside('41 ffffffff0f'), 'a'],
  ['a wrong count after the field', v8('6f 220161 54 7b02'), 'a'],
];

/** As Deno and as `@deno/kv` write them. */
export const wellFormed: fc.Arbitrary<Value> = fc
  .tuple(values, fc.boolean())
  .map(([value, isNode]) => (isNode ? { encoding: 'v8', bytes: serialize(value) } : stored(value)));

const anyByte = fc.oneof(
  fc.nat(255),
  fc.constantFrom(...Buffer.from('o{Aa$@\',;:^\\rVB~"cSZD-\0')),
);

export const damaged: fc.Arbitrary<Value> = fc
  .tuple(wellFormed, fc.nat(), fc.nat(2), fc.array(anyByte, { maxLength: 2 }))
  .map(([{ bytes }, at, removed, added]) => ({
    encoding: 'v8',
    bytes: Uint8Array.from([...bytes].toSpliced(at % bytes.length, removed, ...added)),
  }));

const many = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));

/** Values of at most about `size` bytes. */
export function costly(size: number): readonly Value[] {
  const wide = Object.fromEntries(many(size / 8, (at) => [at * 1024, true]));
  const [long, buffer] = [{ a: 'é'.repeat(1000) }, new ArrayBuffer(1000)];
  let doubling: unknown = true;
  for (let level = 0; level < 100; level += 1) doubling = [doubling, doubling];
  return [
    ...['27', '00', '7263', '4101', '6f220161', '5cffffffff0f'].map((hex) =>
      v8(hex.repeat((2 * size) / hex.length)),
    ),
    ...[
      many(size, () => true),
      many(256, () => wide),
      many(256, () => long),
      many(size / 2, () => long),
      many(256, () => new Uint8Array(buffer)),
      many(size / 1000, (at) => `${at}${'é\0'.repeat(490)}`),
      many(size / 16, () => /\p{L}/u),
      many(size / 16, () => Object.assign([], { length: 2 ** 32 - 1 })),
      '€'.repeat(size / 2),
      1n << BigInt(8 * size),
      doubling,
    ].map(stored),
  ];
}
