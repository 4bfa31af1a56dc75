import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { deserialize } from '../../../../api/values/index.ts';
import type { ValueNode } from '../../../../tools/console/server/data/types.ts';
import { readSource, sourceOf } from '../../../../tools/console/server/data/value-source.ts';
import { describeValue, wholeBounds } from '../../../../tools/console/server/data/value-tree.ts';
import type { Value } from '../../../../api/model/index.ts';
import { range, v8 } from './data-console.ts';

function outline({ type, text, hex, children = [] }: ValueNode): string {
  const members = children.map(
    ({ name, key, value }) => `${key ? outline(key) : name}=${outline(value)}`,
  );
  return `${type}:${text}${hex ?? ''}${members.length > 0 ? `{${members.join(' ')}}` : ''}`;
}

function source(value: Value) {
  return sourceOf(value, describeValue(value, wholeBounds));
}

function reread(value: Value): unknown {
  const found = source(value);
  if (!('text' in found)) throw new Error(found.readOnlyReason);
  return deserialize(readSource(found.text).bytes)?.value;
}

const cycle: { self?: unknown } = {};
cycle.self = cycle;
const shared = { n: 1 };

test.each<[unknown, string]>([
  [undefined, 'undefined:undefined'],
  [-0, 'number:-0'],
  [2n ** 70n, 'bigint:1180591620717411303424n'],
  ['1', 'string:1'],
  [new Date(0), 'Date:1970-01-01T00:00:00.000Z'],
  [/a+/gu, 'RegExp:/a+/gu'],
  [new Set([null]), 'Set:Set(1){0=null:null}'],
  [new Map([[1n, true]]), 'Map:Map(1){bigint:1n=boolean:true}'],
  [new Map([[[], 1]]), 'Map:Map(1){0=pair:{key=Array:Array(0) value=number:1}}'],
  [Float32Array.of(1.5), 'Float32Array:Float32Array(1){0=number:1.5}'],
  [[Uint8Array.of(1, 2, 3).subarray(1)], 'Array:Array(1){0=Uint8Array:Uint8Array(2)0203}'],
  [Uint8Array.of(255).buffer, 'ArrayBuffer:ArrayBuffer(1)ff'],
  [Object('a'), 'String:String{value=string:a}'],
  [
    Object.assign([], { 2: 1, x: 2, length: 2 ** 32 - 1 }),
    'Array:Array(4294967295){0=holes:2 empty 2=number:1 3=holes:4294967292 empty x=number:2}',
  ],
  [
    Object.assign(new TypeError('no'), { stack: 'at' }),
    'TypeError:TypeError{message=string:no stack=string:at}',
  ],
  [{ constructor: 1, $date: 'x' }, 'Object:Object{constructor=number:1 $date=string:x}'],
  [{ $v8: '00' }, 'Object:Object{$v8=string:00}'],
  [cycle, 'Object:Object{self=reference:value}'],
  [
    { 'a b': shared, c: shared },
    'Object:Object{a b=Object:Object{n=number:1} c=reference:value["a b"]}',
  ],
])('value %# is shown as it is, and can be edited', (value, expected) => {
  expect(outline(describeValue(v8(value), wholeBounds).root)).toBe(expected);
  expect(source(v8(value))).toHaveProperty('text');
});

test('a KvU64 and raw bytes keep their encodings', () => {
  const counter: Value = { encoding: 'le64', bytes: Buffer.alloc(8, 255) };
  expect(describeValue(counter, wholeBounds).root.text).toBe('KvU64(18446744073709551615n)');
  expect(source(counter)).toEqual({ text: '{"$u64": "18446744073709551615"}' });
  expect(source({ encoding: 'bytes', bytes: Uint8Array.of(1) })).toEqual({
    text: '{"$bytes": "01"}',
  });
});

test('an object that occurs twice is still one object after an edit', () => {
  const [first, second] = reread(v8([shared, shared])) as unknown[];
  expect(first).toBe(second);
});

test('the text has no invisible character', () => {
  const text = 'a\u202E\u00A0\u0085\u{E0041}\uD800 é';
  expect(source(v8(text))).toEqual({ text: String.raw`"a\u202e\u00a0\u0085\udb40\udc41\ud800 é"` });
  expect(reread(v8(text))).toBe(text);
});

test('any value reads back from its text', async () => {
  const kinds = {
    withBigInt: true,
    withDate: true,
    withMap: true,
    withSet: true,
    withTypedArray: true,
    withSparseArray: true,
    withBoxedValues: true,
  };
  const property = fc.property(fc.anything({ ...kinds, stringUnit: 'binary' }), (value) => {
    const stored = v8({ value });
    expect(reread(stored)).toStrictEqual(deserialize(stored.bytes)?.value);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

const buffer = new ArrayBuffer(30_000);

test.each<[string, Value, string]>([
  ['an unknown type', { encoding: 'v8', bytes: Uint8Array.of(0xff, 15, 0x5c, 9) }, 'cannot decode'],
  ['bytes in the V8 encoding', v8(Uint8Array.of(1)), 'cannot express'],
  [
    'a resizable buffer',
    v8(Reflect.construct(ArrayBuffer, [1, { maxByteLength: 2 }])),
    'cannot express',
  ],
  ['deep nesting', v8(range(500).reduce<unknown>((inner) => [inner], 0)), 'too deeply nested'],
  ['many views of a buffer', v8(range(2000).map(() => new Uint8Array(buffer))), 'too large'],
])('%s is read-only, and shown within bounds', (_, value, reason) => {
  expect(source(value)).toEqual({ readOnlyReason: expect.stringContaining(reason) as unknown });
  expect(JSON.stringify(describeValue(value, wholeBounds)).length).toBeLessThan(2_100_000);
});
