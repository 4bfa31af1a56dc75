import { readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import { transformSync } from 'esbuild';
import * as fc from 'fast-check';
import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import * as kv from '../../protos/gen/kv.ts';
import * as queue from '../../protos/gen/queue.ts';
import * as interpreter from '../../protos/table-codec.ts';
import { tablesOf } from '../../scripts/lib/proto-module.mjs';

type Codecs = Record<string, interpreter.TableCodec>;

const scalars: Record<string, fc.Arbitrary<unknown>> = {
  bool: fc.boolean(),
  string: fc.string({ unit: 'binary' }),
  bytes: fc.uint8Array({ maxLength: 200, size: 'max' }),
  uint32: fc.integer({ min: -1, max: 2 ** 32 }),
  uint64: fc.maxSafeNat(),
  int64: fc.maxSafeInteger(),
};

function messagesOf({ fieldsArray }: protobuf.Type): fc.Arbitrary<object> {
  const fields = fieldsArray.map(({ name, type, resolvedType, repeated }) => {
    const item =
      resolvedType instanceof protobuf.Type
        ? messagesOf(resolvedType)
        : (scalars[type] ?? fc.integer());
    return [name, repeated ? fc.array(item, { maxLength: 2 }) : item] as const;
  });
  return fc.record(Object.fromEntries(fields), { requiredKeys: [] });
}

/** Leaves out the property of each oneof, which names another property. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return value.join();
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).filter(
    ([, item]) => typeof item !== 'string' || !Object.hasOwn(value, item),
  );
  return Object.fromEntries(fields.map(([name, item]) => [name, plain(item)]));
}

test.each(Object.entries({ kv, queue }))(
  'the tables of %s.proto agree with the generated code',
  (name, generated) => {
    const schema = readFileSync(new URL(`../../protos/${name}.proto`, import.meta.url), 'utf8');
    const { code } = transformSync((tablesOf as (text: string) => string)(schema), {
      format: 'iife',
      globalName: 'tables',
    });
    const load = runInThisContext(`(require) => { ${code}; return tables; }`) as (
      require: unknown,
    ) => Codecs;
    const tables = load(() => interpreter);
    const { root, package: path = '' } = protobuf.parse(schema);
    for (const type of (root.resolveAll().lookup(path) as protobuf.Namespace).nestedArray) {
      if (!(type instanceof protobuf.Type)) continue;
      const [small, fast] = [tables, generated].map(
        (all) => Reflect.get(all, type.name) as unknown,
      ) as [Codecs[string], Codecs[string]];
      const property = fc.property(messagesOf(type), (message) => {
        const bytes = fast.encode(message).finish();
        const expected = plain(fast.decode(bytes));
        expect(plain(small.decode(bytes))).toEqual(expected);
        expect(plain(fast.decode(small.encode(message).finish()))).toEqual(expected);
      });
      fc.assert(property, { seed: 1, numRuns: 20 });
    }
  },
);

test('unknown fields are skipped, and a field that is cut short is refused', () => {
  const { decode } = interpreter.tableCodec({ count: [1, 0] });
  const bytes = protobuf.Writer.create()
    .uint32(16)
    .int64(-1)
    .uint32(17)
    .double(1)
    .uint32(18)
    .string('a')
    .uint32(21)
    .float(1)
    .uint32(8)
    .uint32(300)
    .finish();
  expect(decode(bytes)).toEqual({ count: 300 });
  expect(() => decode(bytes.subarray(0, -1))).toThrow('malformed');
  expect(() => decode(Uint8Array.of(18, 2, 0))).toThrow('malformed');
});
