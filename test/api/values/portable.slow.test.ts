import { deserialize, serialize as serializeInNode } from 'node:v8';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  deserializeOrThrow,
  PortableValues,
  serialize,
  toCommonVersion,
  Unreadable,
} from '../../../api/values/index.ts';
import { encodeJsonValue } from '../../../rpc/codec/json-codec.ts';
import { parseValue } from '../../../api/indexed-fields/parser.ts';
import { valueToTyped } from '../../../tools/transfer/ndjson/typed-writer.ts';
import { acceptedMutants, modestValues } from './mutated.ts';
import { observe, serializeInV8 } from './samples.ts';

const portable = (bytes: Uint8Array) => new PortableValues().require(bytes);
const raw = (content: string) => Buffer.from(`\u00FF\u000F${content}`, 'latin1');
const times = <T>(length: number, make: (at: number) => T) =>
  Array.from({ length }, (_, at) => make(at));
const nest = (levels: number, wrap: (inner: unknown) => unknown): unknown =>
  levels === 0 ? 1 : wrap(nest(levels - 1, wrap));

test('what V8 and our serializer write is accepted, and keeps its contents', async () => {
  const property = fc.property(modestValues, (value) => {
    const ours = serialize(value);
    expect(portable(ours)).toBe(ours);
    const theirs = serializeInV8(value);
    expect(observe(deserializeOrThrow(portable(theirs)))).toEqual(
      observe(deserializeOrThrow(theirs)),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('whatever is accepted after damage, V8, our clients, indexes, JSON and exports read', async () => {
  const accepted = await acceptedMutants(1, 400);
  expect(accepted.length).toBeGreaterThan(2000);
  for (const bytes of accepted) {
    deserialize(toCommonVersion(Buffer.from(bytes)));
    deserializeOrThrow(bytes);
    parseValue(bytes, { names: new Set(), elementsMax: 0 });
    encodeJsonValue({ encoding: 'v8', bytes });
    valueToTyped({ encoding: 'v8', bytes });
  }
});

const shared = { text: 'x'.repeat(300) };
const memory = new ArrayBuffer(32_000);

test.each(
  Object.entries({
    'a large set': new Set(times(12_000, (at) => at)),
    'many maps': times(6000, () => new Map()),
    'rows that share an object': times(5000, () => shared),
    'views of one buffer': times(1000, (at) => new Uint8Array(memory, 32 * at, 32)),
    'a sparse array': Object.assign([], { 4000: 1 }),
    'integer keys': times(1000, (at) => ({ 404: 1, [1e6 + at]: 2 })),
    'a large bigint': 1n << 400_000n,
    '512 levels': nest(512, (inner) => [inner]),
    'groups in a regular expression': /(?<a>x)(?<b>[(?i])\(?s(?<!y)/,
  }),
)('accepts %s', (_, value) => {
  const bytes = serializeInV8(value);
  expect(portable(bytes)).toBe(bytes);
});

test.each(
  Object.entries({
    'no bytes': Buffer.of(),
    JSON: Buffer.from('{"a":1}'),
    'a future version': Buffer.of(0xff, 17, 0x30),
    'trailing bytes': raw('00'),
    '513 levels': serialize(nest(513, (inner) => [inner])),
    'references that double': serialize(nest(40, (inner) => [inner, inner])),
    'a huge sparse array': serialize(Object.assign([], { 130_000: 1 })),
    'many objects with a gap': serialize(times(5000, () => ({ 1000: 1 }))),
    'a resizable buffer': raw('~\0\u0001'),
    'a Buffer': serializeInNode({ data: Buffer.of(1) }),
    'an unknown host object': raw('\\\u0020\0'),
    'a view with wrong flags': raw('B\0VB\0\0\u0002'),
    'a bad regular expression': raw('R"\u0001(\0'),
    'malformed UTF-8': raw('S\u0001\u00FF'),
    'a negative zero bigint': raw('Z\u0001'),
    'padding in an error': raw('r\0.'),
    'a repeated property': raw('oI\u00020"\u000110{\u0002'),
  }),
)('refuses %s', (_, bytes) => {
  expect(() => portable(bytes)).toThrow(Unreadable);
});

test("Node's typed arrays are stored in the form that Deno reads", () => {
  const value = { data: Uint16Array.of(1, 2) };
  expect(portable(serializeInNode(value))).toEqual(serialize(value));
});

test('the values of a write share one budget for regular expressions', () => {
  const write = new PortableValues();
  const add = (at: number) => write.require(serialize(new RegExp(String(at).repeat(4000))));
  for (const at of [1, 1, 1, 2, 3, 4]) add(at);
  expect(() => add(5)).toThrow('too many regular expressions');
});
