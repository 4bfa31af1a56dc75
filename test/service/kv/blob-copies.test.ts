import { serialize as serializeInV8 } from 'node:v8';
import { expect, test } from 'vitest';
import { encodeKey, importMarkerPart } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import { requireWholeBlobs } from '../../../service/kv/blob-copies.ts';

const set = (key, bytes, encoding = 'v8') => ({
  kind: 'set',
  key: encodeKey(key),
  value: { encoding, bytes },
});
const header = (value) => set(['file'], serialize(value));
const chunk = (number, bytes, key = 'file') =>
  set([key, 'kvorum.blob', number], new Uint8Array(bytes), 'bytes');
const check = (mutations, more?) => () =>
  requireWholeBlobs({ checks: [], mutations, ...more }, () => undefined);

const double = (value) => [0x4e, ...new Uint8Array(Float64Array.of(value).buffer)];
const wide = (text) => [0, 0x63, 2 * text.length, ...Buffer.from(text, 'utf16le')];

test.each([
  ['our serializer', serialize({ blob: 2, bytes: 5 })],
  ["V8's serializer", serializeInV8({ blob: 2, bytes: 2 ** 28 })],
  ['another order', serialize({ bytes: 5, blob: 2 })],
  ['the inline layout', serialize({ blob: 1, bytes: 5 })],
  [
    'doubles and two-byte strings',
    Buffer.from(
      [0xff, 15, 0x6f, wide('blob'), double(2), wide('bytes'), double(5), 0x7b, 2].flat(),
    ),
  ],
])('a header is recognized in %s', (_, bytes) => {
  expect(check([set(['file'], bytes)])).toThrow('getBlob');
});

test.each([
  { blob: 2, bytes: 5, name: 'a' },
  { blob: 3, bytes: 5 },
  { blob: '2', bytes: 5 },
  { blob: 2, bytes: -1 },
  { blob: 2, bytes: 1.5 },
  { blob: 2, bytes: 2 ** 28 + 1 },
  { blob: 1, bytes: 800_000 },
  { blob: 2, size: 5 },
  { file: { blob: 2, bytes: 5 } },
])('%j is an ordinary value', (value) => {
  expect(check([header(value)])).not.toThrow();
});

test('an inline blob is written whole, in any order', () => {
  const whole = [header({ blob: 1, bytes: 65_538 }), chunk(0, 65_536), chunk(1, 2)];
  expect(check(whole)).not.toThrow();
  expect(check(whole.toReversed())).not.toThrow();
  expect(check(whole, { areSeparate: true })).toThrow('getBlob');
  expect(check(whole.with(2, chunk(1, 2, 'other')))).toThrow('getBlob');
  for (const at of whole.keys()) expect(check(whole.toSpliced(at, 1))).toThrow('getBlob');
});

test('an import stores a value of Deno KV that resembles a header', () => {
  const marker = set([importMarkerPart, 'id'], serialize({}));
  const mutations = [header({ blob: 2, bytes: 5 }), marker];
  expect(check(mutations, { checks: [{ key: marker.key }] })).not.toThrow();
  expect(check(mutations)).toThrow('getBlob');
});
