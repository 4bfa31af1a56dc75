import { join } from 'node:path';
import { loadSync } from '@grpc/proto-loader';
import { describe, expect, test } from 'vitest';
import {
  FieldReader,
  countFields,
  decodeMessage,
  fieldBytes,
  varintBytes,
  writeBytes,
  writeTagged,
  writeText,
  writeVarint,
} from '../../../api/wire/index.ts';
import type { MessageShape } from '../../../api/wire/index.ts';
import { InvalidRequestError } from '../../../api/errors.ts';
import { atomicShape, getShape } from '../../../rpc/codec/kv-codec.ts';
import { blobShapes } from '../../../rpc/codec/blob-codec.ts';
import { changesShape } from '../../../rpc/codec/changes-codec.ts';
import { listShape } from '../../../rpc/codec/list-codec.ts';
import { queueShapes } from '../../../rpc/codec/queue-codec.ts';
import { closeSessionShape, openSessionShape } from '../../../rpc/codec/session-codec.ts';
import { watchShape } from '../../../rpc/codec/watch-codec.ts';

type ProtoField = Readonly<Record<'type' | 'typeName' | 'label', string>> & {
  readonly number: number;
};
type FieldShape = MessageShape[number];
const definition = loadSync(
  ['kv', 'queue'].map((name) => join(import.meta.dirname, `../../../protos/${name}.proto`)),
);
const long = 20_000;
const shape = { 1: 'bytes', 4: 'number' } as const;

/** Returns `head`, followed by one bytes field that pads the message to `long` bytes. */
function padded(head: readonly number[], payloadBytes: number): Uint8Array {
  const rest = long - head.length - 4;
  return Buffer.concat([
    Buffer.from(head),
    Buffer.from([0x12, (rest & 0x7f) | 0x80, ((rest >>> 7) & 0x7f) | 0x80, rest >>> 14]),
    Buffer.alloc(payloadBytes),
  ]);
}

test('what a decoder throws becomes an invalid request with the reason', () => {
  expect(() =>
    decodeMessage(new Uint8Array(0), () => {
      throw new RangeError('index out of range');
    }),
  ).toThrow(new InvalidRequestError('Request protobuf is invalid: index out of range.'));
});

test('fields of every wire type are counted once each', () => {
  const head = [0x08, 0x80, 0x01, 0x09, 1, 2, 3, 4, 5, 6, 7, 8, 0x0d, 1, 2, 3, 4];
  const bytes = padded(head, long - head.length - 4);
  const options = { shape: {}, message: 'too many' };
  expect(() => countFields(bytes, { ...options, fieldsMax: 4 })).not.toThrow();
  expect(() => countFields(bytes, { ...options, fieldsMax: 3 })).toThrow('too many');
});

test('the limit applies even if a nested message ends exactly at it', () => {
  const head = [0x0a, 0x04, 0x08, 0x01, 0x08, 0x01];
  const bytes = padded(head, long - head.length - 4);
  const options = { shape: { 1: { 1: 'number' } }, fieldsMax: 2, message: 'too many' } as const;
  expect(() => countFields(bytes, options)).toThrow('too many');
});

test('nested fields count at any depth', () => {
  const paddingCount = 200;
  const padding = Buffer.concat([Buffer.of(0x7a, 0x7f), Buffer.alloc(127)]);
  const nested = [0x12, 0x06, 0x1a, 0x04, 0x0a, 0x00, 0x0a, 0x00];
  const whole = Buffer.concat([
    Buffer.from(nested),
    ...Array.from({ length: paddingCount }, () => padding),
  ]);
  const options = { shape: { 2: { 3: {} } }, message: 'too many' };
  expect(() => countFields(whole, { ...options, fieldsMax: paddingCount + 4 })).not.toThrow();
  expect(() => countFields(whole, { ...options, fieldsMax: paddingCount + 3 })).toThrow('too many');
});

test('negative numbers and long varints in unknown fields are accepted', () => {
  const negative = [0x20, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01];
  const unknown = [0x78, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01];
  const bytes = padded([...negative, ...unknown], long - negative.length - unknown.length - 4);
  expect(() => countFields(bytes, { shape, fieldsMax: 3, message: 'x' })).not.toThrow();
});

test('a 64-bit varint may have any length', () => {
  const six = [0x28, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f];
  const bytes = padded(six, long - six.length - 4);
  const longs = { ...shape, 5: 'long' } as const;
  expect(() => countFields(bytes, { shape: longs, fieldsMax: 2, message: 'x' })).not.toThrow();
});

/** Derives a message's shape from the proto file. */
function shapeOf(type: string): MessageShape {
  const described = (definition[`kvorum.kv.v1.${type}`] ?? definition[`kvorum.queue.v1.${type}`])
    ?.type as { readonly field: readonly ProtoField[] } | undefined;
  const fields = described?.field.map(
    ({ number, type: kind, typeName, label }): [number, FieldShape] => {
      if (kind === 'TYPE_MESSAGE') return [number, shapeOf(typeName)];
      // Packed.
      if (label === 'LABEL_REPEATED') return [number, 'bytes'];
      if (kind === 'TYPE_INT64' || kind === 'TYPE_UINT64') return [number, 'long'];
      return [number, kind === 'TYPE_BYTES' || kind === 'TYPE_STRING' ? 'bytes' : 'number'];
    },
  );
  return Object.fromEntries<FieldShape>(fields ?? []);
}

test.each([
  ['GetRequest', getShape],
  ['ListRequest', listShape],
  ['WatchRequest', watchShape],
  ['ChangesRequest', changesShape],
  ['AtomicRequest', atomicShape],
  ['OpenSessionRequest', openSessionShape],
  ['CloseSessionRequest', closeSessionShape],
  ...Object.entries(blobShapes),
  ...Object.entries(queueShapes),
])('the shape of %s matches the proto file', (type, counted) => {
  expect(Object.keys(counted).length).toBeGreaterThan(0);
  expect(counted).toEqual(shapeOf(type));
});

test('short messages are not counted', () => {
  expect(() =>
    countFields(Buffer.alloc(100, 0x0f), { shape: {}, fieldsMax: 0, message: 'x' }),
  ).not.toThrow();
});

test.each([
  ['a field longer than the message', [0x0a, 0xff, 0xff, 0xff, 0x7f]],
  ['an unterminated varint', Array.from({ length: 11 }, () => 0xff)],
  ['a group', [0x0b]],
  ['a tag of more than 32 bits', [0x8a, 0x80, 0x80, 0x80, 0x80, 0x20]],
  ['a five-byte tag that overflows 32 bits', [0x8a, 0x80, 0x80, 0x80, 0x10]],
  ['an overlong tag', [0x8a, 0x80, 0x80, 0x80, 0x80, 0x00]],
  ['an overlong length', [0x0a, 0x81, 0x80, 0x80, 0x80, 0x80, 0x00, 0x00]],
  ['bytes with the wire type of a number', [0x08, 0x01]],
  ['a number with the wire type of bytes', [0x22, 0x01, 0x00]],
  [
    'a six-byte varint, for which the generated decoder consumes ten',
    [0x20, 0x81, 0x80, 0x80, 0x80, 0x80, 0],
  ],
])('%s is an invalid request', (_name, head) => {
  const bytes = Buffer.concat([Buffer.from(head), Buffer.alloc(long)]);
  expect(() => countFields(bytes, { shape, fieldsMax: 10, message: 'x' })).toThrow(
    /^Request protobuf is invalid: /,
  );
});

const reading = (hex: string) => {
  const reader = new FieldReader(Buffer.from(hex.replaceAll(' ', ''), 'hex'));
  reader.next();
  return reader;
};

describe('numbers', () => {
  test.each([
    ['00', 0],
    ['7f', 127],
    ['ac02', 300],
    ['ffffffff07', 2 ** 31 - 1],
    ['8080808008', -(2 ** 31)],
    ['ffffffffffffffffff01', -1],
    ['8080808010', 0],
    ['80808080808000', 0],
  ])('int32 %s', (hex, expected) => {
    expect(reading(`08 ${hex}`).int32()).toBe(expected);
  });

  test.each([
    ['8080808010', 2 ** 32],
    ['ffffffffffffff0f', 2 ** 53 - 1],
    ['ffffffffffffffffff01', -1],
    ['feffffffffffffffff01', -2],
    ['80808080808080808001', -(2 ** 63)],
    ['ffffffffffffffff7f', 2 ** 63],
  ])('int64 %s', (hex, expected) => {
    expect(reading(`08 ${hex}`).int64()).toBe(expected);
  });

  test.each([
    ['00', false],
    ['8000', false],
    ['01', true],
    ['8080808080808001', true],
  ])('bool %s', (hex, expected) => {
    expect(reading(`08 ${hex}`).bool()).toBe(expected);
  });

  test('repeated numbers are read, packed or not', () => {
    const numbers: number[] = [];
    reading('22 07 64 c801 00 ffff03').uint32s((number) => numbers.push(number));
    reading('20 ffffffff0f').uint32s((number) => numbers.push(number));
    expect(numbers).toEqual([100, 200, 0, 65_535, 2 ** 32 - 1]);
  });
});

test('bytes are views of the request, and messages have their own fields', () => {
  const bytes = Buffer.from('0a0412020102', 'hex');
  const reader = new FieldReader(bytes);
  expect(reader.next()).toBe(1);
  const inner = reader.message();
  expect(inner.next()).toBe(2);
  const content = inner.bytes();
  expect([...content]).toEqual([1, 2]);
  expect(content.buffer).toBe(bytes.buffer);
  expect(inner.next()).toBe(0);
  expect(reader.next()).toBe(0);
});

test('unknown fields of every wire type are skipped', () => {
  const reader = reading('9a0602ffff 9806ac02 99060102030405060708 9d0601020304 0805');
  for (let count = 0; count < 4; count += 1) {
    reader.skip();
    reader.next();
  }
  expect(reader.int32()).toBe(5);
});

const all = (reader: FieldReader): void => {
  while (reader.next() !== 0) reader.skip();
};

describe('the reader rejects', () => {
  test.each([
    ['a tag that is cut off', '80', 'a number is cut off'],
    ['field number 0', '00', 'a field has no valid number'],
    ['a field number above 2^29', '808080808001', 'a field has no valid number'],
    ['a number that is cut off', '0880', 'a number is cut off'],
    ['a number of 11 bytes', '08ffffffffffffffffffff01', 'a number has more than 64 bits'],
    ['a number above 2^64', '08ffffffffffffffffff02', 'a number has more than 64 bits'],
    ['bytes that are cut off', '0a0201', 'a field is longer than its message'],
    ['a length above 2^32', '0a808080808001', 'a field is longer than its message'],
    ['8 bytes that are cut off', '0901020304050607', 'a field is cut off'],
    ['4 bytes that are cut off', '0d010203', 'a field is cut off'],
    ['a group', '0b', 'the wire type 3 is not used'],
    ['wire type 7', '0f', 'the wire type 7 is not used'],
  ])('%s', (_, hex, detail) => {
    expect(() => all(new FieldReader(Buffer.from(hex, 'hex')))).toThrow(
      new InvalidRequestError(`Request protobuf is invalid: ${detail}.`),
    );
  });

  test('a known field of another type', () => {
    expect(() => reading('0801').bytes()).toThrow('field 1 has the wire type 0');
    expect(() => reading('0a00').int32()).toThrow('field 1 has the wire type 2');
    expect(() => reading('0d01020304').uint32s(() => undefined)).toThrow('the wire type 5');
    expect(() => reading('2201ff').uint32s(() => undefined)).toThrow('a number is cut off');
    expect(() => reading('2201ff 01').uint32s(() => undefined)).toThrow('exceeds its field');
  });

  test('more fields than any request needs, those of messages included', () => {
    const many = Buffer.alloc(2 * 40_001, Buffer.from('1000', 'hex'));
    expect(() => all(new FieldReader(many))).toThrow('it has too many fields');
    all(new FieldReader(many.subarray(2)));
    const reader = new FieldReader(
      Buffer.concat([Buffer.from('0a82f104', 'hex'), many.subarray(0, 80_002)]),
    );
    reader.next();
    expect(() => all(reader.message())).toThrow('it has too many fields');
  });
});

test.each([
  [0, '00'],
  [127, '7f'],
  [128, '8001'],
  [16_383, 'ff7f'],
  [16_384, '808001'],
  [2 ** 21, '80808001'],
  [2 ** 28, '8080808001'],
  [2 ** 32 - 1, 'ffffffff0f'],
])('writes the varint %i', (number, hex) => {
  const message = Buffer.alloc(5);
  const end = writeVarint(message, 0, number);
  expect(message.toString('hex', 0, end)).toBe(hex);
  expect(varintBytes(number)).toBe(end);
});

test('writes bytes and text fields, and computes their sizes', () => {
  const message = Buffer.alloc(200);
  let end = writeBytes(message, 0, 0x0a, Uint8Array.of(1, 2));
  expect(end).toBe(fieldBytes(2));
  end = writeText(message, end, 0x12, 'a\u00ff');
  expect(message.toString('hex', 0, end)).toBe('0a020102120261ff');
  expect(writeTagged(message, 0, 0x1a, 128)).toBe(fieldBytes(128) - 128);
});
