import { Readable } from 'node:stream';
import * as v8 from 'node:v8';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { deserialize, serialize } from '../../../api/values/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { keyToJson, valueToJson } from '../../../api/tagged-json/index.ts';
import { joinBlobs } from '../../../tools/transfer/blobs.ts';
import type { Entry } from '../../../tools/transfer/item.ts';
import { writeNdjson } from '../../../tools/transfer/ndjson/writer.ts';
import { openStream } from '../../../tools/transfer/source.ts';
import { collect, typedLine } from './fixtures.ts';

async function open(
  content: string | Uint8Array,
  { pieceBytes = 65_536, prefix = encodeKey([]) } = {},
) {
  const bytes = Buffer.from(content);
  const pieces = [];
  for (let at = 0; at < bytes.length; at += pieceBytes)
    pieces.push(bytes.subarray(at, at + pieceBytes));
  return (await openStream('-', Readable.from(pieces), { prefix, notes: new Set() })).read();
}

const read = async (...args: Parameters<typeof open>) =>
  (await collect(await open(...args))) as Entry[];

test('any entry reads back, from an export and from a list', async () => {
  const part = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.double(),
    fc.bigInt(),
    fc.boolean(),
    fc.uint8Array(),
  );
  const anything = fc.anything({
    withBigInt: true,
    withDate: true,
    withMap: true,
    withSet: true,
    withTypedArray: true,
    withBoxedValues: true,
    withSparseArray: true,
  });
  await fc.assert(
    fc.property(
      fc.array(part, { minLength: 1 }),
      anything,
      fc.option(fc.maxSafeNat(), { nil: undefined }),
      async (parts, given, expireAtMs) => {
        const [key, value] = [
          encodeKey(parts),
          { encoding: 'v8', bytes: serialize([given]) } as const,
        ];
        const written = writeNdjson(
          Readable.from([[{ kind: 'entry', key, value, expireAtMs }]]),
          new Set(),
        );
        const listed = JSON.stringify({ key: keyToJson(parts), value: valueToJson(value) });
        const entries = await read(`${(await Readable.from(written).toArray()).join('')}${listed}`);
        expect(entries.map((entry) => entry.expireAtMs)).toEqual([expireAtMs, undefined]);
        for (const entry of entries) {
          expect([...entry.key]).toEqual([...key]);
          expect(deserialize(entry.value.bytes)).toStrictEqual(deserialize(value.bytes));
        }
      },
    ),
    { seed: 1, numRuns: 200 },
  );
});

/** Returns the line of an export, and the bytes that an import stores for it and for the line of a list. */
async function exportAndImport(bytes: Uint8Array): Promise<{ line: string; stored: Buffer[] }> {
  const value = { encoding: 'v8', bytes } as const;
  const pages = Readable.from([[{ kind: 'entry', key: encodeKey(['a']), value }]]);
  const line = (await Readable.from(writeNdjson(pages, new Set())).toArray()).join('');
  const entries = await read(line + JSON.stringify({ key: ['a'], value: valueToJson(value) }));
  return { line, stored: entries.map((entry) => Buffer.from(entry.value.bytes)) };
}

test.each([Uint8Array.of(1), Buffer.of(1)])(
  'exports the contents of %o from @deno/kv',
  async (salt) => {
    const { line, stored } = await exportAndImport(v8.serialize({ salt }));
    expect(line).toContain('{"salt":{"type":"Uint8Array","value":"AQ"');
    expect(stored.map((bytes): unknown => v8.deserialize(bytes))).toStrictEqual([
      { salt },
      { salt },
    ]);
  },
);

const record = v8.serialize({ type: 'DOMException', message: 'late', name: 'SyntaxError' });
test.each([
  ['a DOMException', Buffer.from(`ff105cffffffff0f${record.toString('hex', 2)}`, 'hex')],
  ["a view that would not fit in V8's own form", v8.serialize([new Uint8Array(65_524)])],
])('keeps the bytes of %s', async (_, bytes) => {
  const { stored } = await exportAndImport(bytes);
  expect(stored.map((each) => each.equals(bytes))).toEqual([true, true]);
});

const empty = {};
const cycle: unknown[] = [];
cycle.push(cycle);
test.each([
  ['a cycle', serialize(cycle)],
  ['bytes that are no value', Uint8Array.of(0xff, 0x0f, 0x01)],
  ['a shared object', serialize([empty, empty])],
])('refuses an edited value beside the raw form of %s', async (_, bytes) => {
  const line = JSON.parse((await exportAndImport(bytes)).line);
  for (const value of [{ type: 'number', value: 7 }, { type: 'v8', value: 7 }, 7, null])
    await expect(read(JSON.stringify({ ...line, value }))).rejects.toThrow('remove "rawValue"');
});

const reversed = (_: string, json) =>
  json?.constructor === Object ? Object.fromEntries(Object.entries(json).toReversed()) : json;

test('a line that a JSON tool has rewritten counts as unedited', async () => {
  const shared = { zero: -0, text: 'a\uD800', '\uDC00': 1e21 };
  const value = { encoding: 'v8', bytes: serialize([shared, shared]) } as const;
  const negativeNaN = Buffer.from('fff8000000000000', 'hex').readDoubleBE();
  const key = encodeKey([negativeNaN, -0]);
  const pages = Readable.from([[{ kind: 'entry', key, value }]]);
  const line = (await Readable.from(writeNdjson(pages, new Set())).toArray()).join('');
  const replaced = line.replaceAll(/\\ud[8c]00/g, '\uFFFD');
  for (const rewritten of [JSON.stringify(JSON.parse(line), reversed), replaced]) {
    const [entry] = await read(rewritten);
    expect([entry?.key, entry?.value.bytes]).toEqual([Buffer.from(key), Buffer.from(value.bytes)]);
  }
  await expect(read(line.replace('1e+21', '1'))).rejects.toThrow('remove "rawValue"');
  await expect(read(line.replace('"NaN"', '1'))).rejects.toThrow('remove "rawKey"');
  const nulls = { rawKey: null, rawValue: null, message: null };
  expect(await read(typedLine(1, nulls))).toEqual(await read(typedLine(1)));
});

const text = `${typedLine(1)}\n{"key":["é😀"],"value":"é😀"}\n`;
test.each([
  ['CRLF and a byte order mark', `\uFEFF${text.replaceAll('\n', '\r\n')}`],
  ['CR', text.replaceAll('\n', '\r')],
  ['no final newline', text.trimEnd()],
  ['UTF-16LE', Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
  ['gzip', gzipSync(text)],
])('reads %s, in pieces of any size', async (_, content) => {
  const expected = await read(text);
  expect(expected.map(({ line }) => line)).toEqual([1, 3]);
  for (const pieceBytes of [1, 7, 1000])
    expect(await read(content, { pieceBytes })).toEqual(expected);
});

test.each([
  ['{"key":["a"],"value":1', 'the text ends too early'],
  ['{"key":["a"]}', 'has no "value"'],
  ['[1]', 'is not an entry'],
  [typedLine(1, { value: { type: 'string', value: 1 } }), '1 is not a string'],
  [typedLine(1, { value: { type: 'KvU64', value: '-1' } }), 'from 0 to 2^64'],
  [typedLine(1, { value: { type: 'Uint8Array', value: 'a*' } }), 'is not base64'],
  [typedLine(1, { value: { type: 'Uint8Array', value: 'AAAA', byteLength: 1 } }), 'byteLength'],
  [typedLine(1, { value: { type: 'Date', value: '2030-02-31' } }), 'is not a time'],
  [typedLine(1, { expireAt: 1_900_000_000 }), 'in milliseconds'],
  [typedLine(1, { expireIn: 5 }), 'expireIn is unknown'],
  [typedLine(1, { rawValue: Buffer.from(serialize(2)).toString('base64') }), 'remove "rawValue"'],
  [Buffer.from('"é"', 'latin1'), 'is not UTF-8'],
])('names the line of %s', async (line, cause) => {
  const reading = read(Buffer.concat([Buffer.from(text), Buffer.from(line)]));
  await expect(reading).rejects.toThrow(/^line 4\b/);
  await expect(reading).rejects.toThrow(cause);
});

test('refuses a truncated gzip file, and a blob without its parts', async () => {
  await expect(read(gzipSync(text).subarray(0, -4))).rejects.toThrow('damaged');
  const header = await open('{"key":["a"],"value":{"kvorum.blob":9}}');
  await expect(collect(joinBlobs(header))).rejects.toThrow('part 0 is missing');
});

test('a prefix ends between two parts of a key', async () => {
  const lines = [['a'], ['a\0'], ['a', 1], ['ab', 1]].map((key) =>
    JSON.stringify({ key, value: 1 }),
  );
  expect(await read(lines.join('\n'), { prefix: encodeKey(['a']) })).toMatchObject([{ line: 3 }]);
});

test.each([
  '{"key":["a"],"value":{"$error":"Error: m","$stack":"s","$cause":true}}',
  typedLine(1, {
    value: {
      type: 'Error',
      value: { message: 'm', stack: 's', cause: { type: 'boolean', value: true } },
    },
  }),
])('stores the stack of an error before its cause, as Deno needs: %s', async (line) => {
  const [entry] = await read(line);
  expect(Buffer.from(entry?.value.bytes ?? []).toString('latin1', 2)).toBe(
    'rm"\u0001ms"\u0001scT.',
  );
});

const one = { type: 'number', value: 1 };
const linesWith = (...values: object[]) => values.map((value) => typedLine(1, { value })).join('');
const valuesIn = async (content: string) =>
  (await read(content)).map(({ value }) => deserialize(value.bytes)?.value);

test.each([
  ['object', { a: [1], b: null }, { a: [1], b: null }],
  ['Array', [{ type: 'email', value: 'a' }], [{ type: 'email', value: 'a' }]],
  ['object', { name: { type: 'string' } }, { name: { type: 'string' } }],
  ['Map', [['a', [1]]], new Map([['a', [1]]])],
  ['Set', [1], new Set([1])],
  ['json_object', { a: { type: 'json_array', value: [one] } }, { a: [1] }],
  ['json_map', [[one, { type: 'json_set', value: [one] }]], new Map([[1, new Set([1])]])],
])('reads the %s %j of an older kv-toolbox', async (type, value, expected) => {
  expect(await valuesIn(linesWith({ type, value }))).toEqual([expected]);
});

test('any plain JSON in a collection reads back', async () => {
  await fc.assert(
    fc.property(fc.json(), async (json) => {
      const value: unknown = JSON.parse(`[${json}]`);
      expect(await valuesIn(linesWith({ type: 'Array', value }))).toEqual([value]);
    }),
    { seed: 1 },
  );
});

test('members that may be plain or typed are not guessed', async () => {
  const [plain = {}, typed = {}, mixed = {}] = [[1], [one], [1, one]].map((value) => ({
    type: 'Array',
    value,
  }));
  for (const values of [[mixed], [typed, mixed], [typed, plain], [plain, typed]])
    await expect(read(linesWith(...values))).rejects.toThrow('kv-toolbox up to 0.19');
  expect(await valuesIn(linesWith(plain, mixed))).toEqual([[1], [1, one]]);
});
