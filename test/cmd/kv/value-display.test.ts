import { serialize, Serializer } from 'node:v8';
import { expect, test } from 'vitest';
import { valueToRaw, valueToText } from '../../../cmd/kv/value-display.ts';
import type { Value } from '../../../api/model/index.ts';
import { valueToJson } from '../../../api/tagged-json/index.ts';

function v8(value: unknown): Value {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  return { encoding: 'v8', bytes: serializer.releaseBuffer() };
}

const hex = (encoding: Value['encoding'], digits: string): Value => ({
  encoding,
  bytes: Buffer.from(digits.replaceAll(' ', ''), 'hex'),
});

const samples: readonly (readonly [string, Value, string, string, string])[] = [
  ['an object', v8({ a: 1 }), '{"a":1}', '{"a":1}', '{"a":1}\n'],
  ['a string', v8('x\ny'), '"x\\ny"', '"x\\ny"', 'x\ny\n'],
  ['a bigint', v8(-5n), '{"$bigint":"-5"}', '-5n', '-5\n'],
  ['null', v8(null), 'null', 'null', 'null\n'],
  [
    'undefined',
    v8(undefined),
    '{"$undefined":true}',
    '{"$undefined":true}',
    '{"$undefined":true}\n',
  ],
  [
    'a u64',
    hex('le64', 'ffffffffffffffff'),
    `{"$u64":"${2n ** 64n - 1n}"}`,
    `${2n ** 64n - 1n} (u64)`,
    `${2n ** 64n - 1n}\n`,
  ],
  ['bytes', hex('bytes', 'ff00'), '{"$bytes":"ff00"}', '0xff00', '\uFFFD\0'],
  [
    'a u64 of a wrong size',
    hex('le64', 'ff'),
    '{"$bytes":"ff"}',
    '{"$bytes":"ff"}',
    '{"$bytes":"ff"}\n',
  ],
];

test.each(samples)('%s is shown as JSON, in a table and raw', (_, value, json, text, raw) => {
  expect(JSON.stringify(valueToJson(value))).toBe(json);
  expect(valueToText(value)).toBe(text);
  expect(Buffer.from(valueToRaw(value)).toString('utf8')).toBe(raw);
});

test('raw bytes are printed verbatim', () => {
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, at) => at));
  expect(valueToRaw({ encoding: 'bytes', bytes })).toEqual(bytes);
});

test('a newer V8 format is decoded, and an undecodable value is shown as bytes', () => {
  expect(valueToJson(hex('v8', 'ff10 49 54'))).toBe(42);
  expect(valueToJson(hex('v8', 'ff10 5c 01'))).toEqual({ $v8: 'ff105c01' });
  expect(valueToJson(hex('v8', ''))).toEqual({ $v8: '' });
  expect(valueToText(hex('v8', 'ff10 5c 01'))).toBe('{"$v8":"ff105c01"}');
});

test('control characters in a value are escaped', () => {
  const shown = valueToText(v8('\u001B[2J\u009B\u202E\u2028'));
  expect(shown).toBe('"\\u001b[2J\\u009b\\u202e\\u2028"');
});

test('a format character outside the BMP is escaped whole', () => {
  expect(JSON.parse(valueToText(v8('a\u{E0041}')))).toBe('a\u{E0041}');
});

test('typed arrays that @deno/kv wrote are shown', () => {
  const bytes = serialize({ salt: Uint8Array.of(1), hash: Buffer.of(2) });
  expect(valueToText({ encoding: 'v8', bytes })).toBe(
    '{"salt":{"$bytes":"01"},"hash":{"$bytes":"02","$type":"Buffer"}}',
  );
});
