import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import type { Codec } from '../../protos/codec.ts';
import { AtomicRequest, AtomicResponse, GetRequest } from '../../protos/gen/kv.ts';
import { ChangeDeadLettersRequest } from '../../protos/gen/queue.ts';
import { readerOf } from '../../protos/message-reader.ts';

const folder = join(import.meta.dirname, '../../protos');
const uint32 = fc.integer({ min: 0, max: 2 ** 32 - 1 });
const scalars: Record<string, fc.Arbitrary<unknown>> = {
  bool: fc.boolean(),
  string: fc.oneof(fc.string({ unit: 'binary' }), fc.constant('\uFEFFa')),
  bytes: fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes)),
  uint32,
  fixed32: uint32,
  uint64: fc.maxSafeNat(),
  int64: fc.maxSafeInteger(),
  sint64: fc.maxSafeInteger(),
};

function messagesOf(type: protobuf.Type): fc.Arbitrary<Record<string, unknown>> {
  // Our writer writes every field that it is given, and protobufjs would leave out a default value.
  for (const field of type.fieldsArray)
    Object.defineProperty(field, 'hasPresence', { value: !field.repeated });
  const fields = type.fieldsArray
    .filter((field) => !field.map)
    .map(({ name, type: scalar, resolvedType, repeated }) => {
      const one =
        resolvedType instanceof protobuf.Type
          ? messagesOf(resolvedType)
          : (scalars[scalar] ?? fc.integer());
      return [name, repeated ? fc.array(one, { maxLength: 2 }) : one] as const;
    });
  return fc.record(Object.fromEntries(fields), { requiredKeys: [], noNullPrototype: true });
}

function typesIn(scope: protobuf.ReflectionObject): protobuf.Type[] {
  if (scope instanceof protobuf.Type) return [scope];
  return scope instanceof protobuf.Namespace ? scope.nestedArray.flatMap(typesIn) : [];
}

test.each(readdirSync(folder).filter((name) => name.endsWith('.proto')))(
  'each message of %s is written as protobufjs writes it, and read back',
  async (file) => {
    const codecs = (await import(join(folder, 'gen', file.replace('.proto', '.ts')))) as Record<
      string,
      Codec<object, object>
    >;
    for (const type of typesIn(protobuf.loadSync(join(folder, file)).resolveAll())) {
      const codec = codecs[type.name];
      const property = fc.property(messagesOf(type), (message) => {
        const bytes = type.encode(message).finish();
        expect(codec?.encode(message).finish()).toEqual(bytes);
        expect(codec?.decode(bytes)).toMatchObject(message);
      });
      await fc.assert(property, { seed: 1, numRuns: 10 });
    }
  },
);

test('any bytes are decoded or refused with a RangeError', async () => {
  const byte = fc.oneof(fc.nat(26), fc.constantFrom(0x7f, 0x80, 0xff), fc.nat(255));
  const outcomes = (await fc.sample(fc.array(byte), { seed: 1, numRuns: 5000 })).map((numbers) => {
    try {
      return typeof AtomicRequest.decode(Uint8Array.from(numbers));
    } catch (error) {
      return error instanceof RangeError ? 'refused' : error;
    }
  });
  expect(new Set(outcomes)).toEqual(new Set(['object', 'refused']));
});

test('a field cannot reach beyond its nested message', () => {
  expect(() => AtomicResponse.decode(Uint8Array.of(0x0a, 2, 0x0a, 2, 0x78, 0))).toThrow(RangeError);
});

test('unknown fields are skipped, and absent ones have their defaults', () => {
  const unknown = [0x78, 0x80, 1, 0x79, ...Buffer.alloc(8), 0x7a, 1, 9, 0x7d, 0, 0, 0, 0];
  expect(GetRequest.decode(Uint8Array.from(unknown))).toMatchObject({
    keys: [],
    consistency: 0,
    maxStalenessMs: undefined,
  });
});

test('repeated numbers are read packed or not', () => {
  const { numbers } = ChangeDeadLettersRequest.decode(Uint8Array.of(0x10, 1, 0x12, 2, 2, 3));
  expect(numbers).toEqual([1, 2, 3]);
});

test.each([Buffer.of(2, 5, 6), Uint8Array.of(2, 5, 6)])('bytes share the memory of %o', (bytes) => {
  const read = readerOf(bytes).bytes();
  bytes[2] = 7;
  expect([...read]).toEqual([5, 7]);
});
