import { types } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { deserialize, errorTypes, serialize, viewTypes } from '../../../api/values/index.ts';
import type { Value } from '../../../api/model/index.ts';
import {
  messageFromJson,
  parseJson,
  valueFromJson,
  valueToJson,
} from '../../../api/tagged-json/index.ts';

const v8 = (value: unknown): Value => ({ encoding: 'v8', bytes: serialize(value) });
const print = (value: Value): string => JSON.stringify(valueToJson(value));
const read = (json: string): Value => valueFromJson(parseJson(json));
const decode = ({ encoding, bytes }: Value): unknown =>
  encoding === 'bytes' ? bytes : deserialize(bytes)?.value;

/** Lists all that a program can observe of a value. Which objects are the same counts only if `json` has references. */
function observe(value: unknown, json: string, seen = new Map<object, number>()): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (json.includes('{"$same":"') && seen.has(value)) return ['same', seen.get(value)];
  seen.set(value, seen.size);
  let content: unknown[] = Object.entries(value).flat();
  if (Array.isArray(value)) content.push(value.length);
  else if (value instanceof Map || value instanceof Set) content = [...value.entries()].flat();
  else if (value instanceof RegExp) content = [value.source, value.flags];
  else if (value instanceof Error)
    content = [value.message, value.stack, 'cause' in value, value.cause];
  else if (value instanceof ArrayBuffer) content = [...new Uint8Array(value)];
  else if (ArrayBuffer.isView(value)) content = [value.byteOffset, value.byteLength, value.buffer];
  else if (types.isDate(value) || types.isBoxedPrimitive(value)) content = [value.valueOf()];
  const { constructor } = Object.getPrototypeOf(value) as object;
  return [constructor.name, ...content.map((each) => observe(each, json, seen))];
}

const day = new Date(0);
const list = [1];
const cycle: Record<string, unknown> = {};
cycle['a/b'] = [cycle];
const sparse = Object.assign([], { 1: 'x', length: 2 ** 32 - 1 });

test.each<[unknown, string]>([
  [[Number.NaN, -0, -Infinity], '[{"$number":"NaN"},{"$number":"-0"},{"$number":"-Infinity"}]'],
  [[undefined, -5n, 2 ** 63], '[{"$undefined":true},{"$bigint":"-5"},9223372036854776000]'],
  [[day, new Date(Number.NaN)], '[{"$date":"1970-01-01T00:00:00.000Z"},{"$date":"invalid"}]'],
  [new Map([['a', new Set([1])]]), '{"$map":[["a",{"$set":[1]}]]}'],
  [/a"b/gi, '{"$regexp":"/a\\"b/gi"}'],
  [
    Object.assign(new TypeError('bad', { cause: 1 }), { stack: 'at' }),
    '{"$error":"TypeError: bad","$stack":"at","$cause":1}',
  ],
  [[Uint8Array.of(1, 2)], '[{"$bytes":"0102"}]'],
  [Uint16Array.of(1), '{"$bytes":"0100","$type":"Uint16Array"}'],
  [
    Uint8Array.of(1, 2).subarray(1),
    '{"$bytes":"02","$buffer":{"$bytes":"0102","$type":"ArrayBuffer"},"$offset":1}',
  ],
  [Object(5), '{"$boxed":5}'],
  ['\uD800', '"\\ud800"'],
  [sparse, '[{"$holes":1},"x",{"$holes":4294967293}]'],
  [Object.assign([1], { index: 0 }), '{"$array":[1],"$fields":{"index":0}}'],
  [JSON.parse('{"__proto__":{"a":1}}'), '{"__proto__":{"a":1}}'],
  [{ $bigint: '5' }, '{"$object":{"$bigint":"5"}}'],
  [{ $same: 1, a: 2 }, '{"$object":{"$same":1,"a":2}}'],
  [
    [{ $set: { a: 1 } }, { $ref: '#/a' }, { $date: '', a: 1 }],
    '[{"$set":{"a":1}},{"$ref":"#/a"},{"$date":"","a":1}]',
  ],
  [cycle, '{"a/b":[{"$same":""}]}'],
  [{ 'a/b': list, c: list }, '{"a/b":[1],"c":[1]}'],
  [
    { 'a/b': list, c: list, cycle },
    '{"a/b":[1],"c":{"$same":"/a~1b"},"cycle":{"a/b":[{"$same":"/cycle"}]}}',
  ],
  [[day, day], '[{"$date":"1970-01-01T00:00:00.000Z"},{"$date":"1970-01-01T00:00:00.000Z"}]'],
])('sample %# has this JSON, and reads back', (value, json) => {
  expect(print(v8(value))).toBe(json);
  expect(observe(decode(read(json)), json)).toEqual(observe(value, json));
});

const text = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 4 }),
  fc.constantFrom('', '5', '\uDC00', '/0', 'a\nb'),
);
const primitive = fc.oneof(text, fc.double(), fc.integer(), fc.bigInt(), fc.boolean());
const name = fc.constantFrom(
  ...'a 0 7 __proto__ toJSON ~/ $same $object $bigint $bytes $type $set $array $fields $holes $boxed $error $cause $u64 $v8 $undefined'.split(
    ' ',
  ),
);
const leaf = fc.oneof(
  primitive,
  fc.constantFrom(null, undefined),
  primitive.map((value): unknown => Object(value)),
  fc.date(),
  fc.constantFrom('', '/', '[/]\n', 'a+').map((source) => new RegExp(source, 'su')),
  fc.uint8Array({ minLength: 16, maxLength: 16 }).map((bytes) => bytes.buffer),
);

/** A step builds one object from the values so far, so objects share their parts and form cycles. */
const step = fc.record({
  kind: fc.nat(6),
  type: fc.nat(),
  message: text,
  children: fc.array(fc.tuple(name, fc.nat(), fc.nat()), { maxLength: 3 }),
});
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

function build(values: unknown[], { kind, type, message, children }: Step): void {
  const pick = (at: number): unknown => values[at % values.length];
  if (kind === 0) {
    const Type = errorTypes[type % errorTypes.length] ?? Error;
    values.push(new Type(message, children[0] && { cause: pick(children[0][1]) }));
    return;
  }
  if (kind === 1) {
    const View: (typeof viewTypes)[number] = viewTypes[type % viewTypes.length] ?? DataView;
    const buffer = values.find((each) => each instanceof ArrayBuffer) ?? new ArrayBuffer(16);
    const offset = children.length % 2 === 0 ? 0 : 8;
    values.push(new View(buffer, offset, (16 - offset) / (View.BYTES_PER_ELEMENT ?? 1)));
    return;
  }
  const target: object = [new Map(), new Set(), [], []][kind - 2] ?? {};
  values.push(target);
  for (const [field, first, second] of children) {
    const value = pick(first);
    if (target instanceof Map) target.set(pick(second), value);
    else if (target instanceof Set) target.add(value);
    else if (Array.isArray(target) && kind === 4) target.push(value);
    else Object.defineProperty(target, field, { value, enumerable: true, configurable: true });
  }
}

test('any value reads back as the same value', async () => {
  await fc.assert(
    fc.property(
      fc.array(leaf, { minLength: 1, maxLength: 4 }),
      fc.array(step, { maxLength: 6 }),
      fc.boolean(),
      (leaves, steps, isWhole) => {
        const values: unknown[] = [...leaves];
        for (const each of steps) build(values, each);
        const stored = v8(isWhole ? values.toReversed() : values.at(-1));
        const json = print(stored);
        expect(json.startsWith('{"$v8":"ff')).toBe(deserialize(stored.bytes) === undefined);
        expect(observe(decode(read(json)), json)).toEqual(observe(decode(stored), json));
      },
    ),
    { seed: 3, numRuns: 1000 },
  );
});

test('bytes, a KvU64 and a value that cannot be decoded read back as the same bytes', async () => {
  const stored = fc.oneof(
    fc.record({ encoding: fc.constant('bytes'), bytes: fc.uint8Array() }),
    fc.record({
      encoding: fc.constant('le64'),
      bytes: fc.uint8Array({ minLength: 8, maxLength: 8 }),
    }),
    fc.record({
      encoding: fc.constant('v8'),
      bytes: fc.uint8Array().map((rest) => Uint8Array.of(0xff, 16, 0x5c, ...rest)),
    }),
  );
  await fc.assert(
    fc.property(stored, (value) => {
      const { encoding, bytes } = read(print(value));
      expect([encoding, ...bytes]).toEqual([value.encoding, ...value.bytes]);
    }),
    { seed: 4 },
  );
});

test('deep nesting and exponential sharing give bounded JSON that reads back', () => {
  let deep: unknown = 'end';
  for (let level = 0; level < 200; level++) deep = [deep];
  let wide: unknown = 'x';
  for (let level = 0; level < 40; level++) wide = { a: wide, b: wide };
  expect(print(v8(deep))).toMatch(/^{"\$v8":/);
  for (const value of [deep, wide]) {
    const json = print(v8(value));
    expect(json.length).toBeLessThan(3_000_000);
    expect(observe(decode(read(json)), json)).toEqual(observe(value, json));
  }
});

test.each([
  '1970-01-01',
  '1970-01-01 00:00:00.000000Z',
  '1970-01-01T00:00:00.000456+00:00',
  '1970-01-01T00:00:00.000999999Z',
  '1970-01-01T05:30+0530',
  '1969-12-31T19:00:00-05:00',
])('the date %s is read', ($date) => {
  expect(decode(read(JSON.stringify({ $date })))).toEqual(day);
});

test('a repeated object is a reference if its copies would not fit in a value', () => {
  const large = { text: 'x'.repeat(40_000) };
  expect(print(v8([large, large]))).toMatch(/,{"\$same":"\/0"}]$/);
});

test('a message holds bytes in the format of V8, and no KvU64', () => {
  expect(deserialize(messageFromJson(parseJson('{"$bytes":"ff"}')))?.value).toEqual(
    Uint8Array.of(255),
  );
  expect(() => messageFromJson(parseJson('{"$u64":"1"}'))).toThrow('$u64 cannot be part of');
});

test.each([
  ['{"a":{"b":1,"b":2}}', 'column 13: "b" is a duplicate field'],
  ['{"$bigint":"1.5"}', 'is not a whole number'],
  ['{"$u64":"-1"}', 'is not from 0 to'],
  ['[{"$u64":"1"}]', '$u64 cannot be part of a value'],
  ['{"$bytes":"f"}', 'is not pairs of hex digits'],
  ['{"$bytes":"ff","$type":"Uint16Array"}', 'is not whole elements'],
  ['{"$bytes":"ff","$type":"Blob"}', 'is not a typed array'],
  ['{"$bytes":"ff","$buffer":{"$bytes":"00","$type":"ArrayBuffer"}}', 'is not what $buffer holds'],
  ['{"$date":"2030-02-31"}', 'is not a date'],
  ['{"$date":"2030-01-31T18:00:00"}', 'a time with a zone'],
  ['{"$date":"2030-01-31T18:00:00.0001"}', 'is not a date'],
  ['{"$regexp":"/(/"}', 'is not a regular expression'],
  ['{"$error":"boom"}', 'write a plain object as'],
  ['{"$map":[[1,2],[1,3]]}', 'is a duplicate key'],
  ['{"$map":[1]}', 'must be a [key, value] pair'],
  ['{"$set":[1,1]}', 'is a duplicate member'],
  ['{"$boxed":null}', 'must be a string, number'],
  ['{"$holes":1}', 'only as an item of an array'],
  ['[1,{"$holes":4294967295}]', 'does not fit in an array'],
  ['{"$array":[],"$fields":{"length":1}}', 'cannot have the field length'],
  ['[{"$same":"/1"}]', 'points to no earlier object'],
  ['{"$same":"yes","a":1}', 'is not a JSON pointer'],
])('%s is refused', (json, problem) => {
  expect(() => read(json)).toThrow(problem);
});
