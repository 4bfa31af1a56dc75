import { deserialize as readWithNode } from 'node:v8';
import { describe, expect, test } from 'vitest';
import { deserializeOrThrow, PortableValues, serialize } from '../../../api/values/index.ts';
import { keepingBuffers } from '../../../client/deno-kv/buffers.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';

const portable = { serialize, deserialize: (bytes) => deserializeOrThrow(bytes) };

describe.each([
  ['V8', keepingBuffers(nativeRuntime.codec)],
  ['the portable codec', keepingBuffers(portable)],
])('with %s', (_, codec) => {
  const copy = (value) => codec.deserialize(codec.serialize(value));

  test('a Buffer stays a Buffer, and a Uint8Array a Uint8Array', () => {
    const shared = Buffer.from('shared');
    const value = {
      list: [Buffer.alloc(0), Uint8Array.of(1), new Uint8Array(20).subarray(0, 6)],
      map: new Map([[shared, new Set([shared])]]),
      many: Array.from({ length: 20 }, (__, at) => (at % 3 ? Buffer.of(at) : Uint8Array.of(at))),
      text: 'VB \0Buffers',
    };
    const twice = copy(copy(value));
    expect(twice).toStrictEqual(value);
    expect(copy(value.text)).toBe(value.text);
    const [[key, set]] = twice.map;
    expect(key.toString()).toBe('shared');
    expect(set.has(key)).toBe(true);
  });

  test('every other client reads the bytes of the Buffer', () => {
    const stored = codec.serialize({ a: Buffer.from('hi') });
    expect(new PortableValues().require(stored)).toBe(stored);
    const longer = Buffer.concat([stored, stored]);
    expect(() => new PortableValues().require(longer)).toThrow('bytes after its end');
    expect(readWithNode(stored)).toStrictEqual({ a: Uint8Array.of(104, 105) });
    for (const read of [readWithNode, codec.deserialize])
      expect(read(stored).a.buffer.byteLength).toBe(2);
  });

  test('the stored form does not change', () => {
    const hex = `ff0f6f2201614202686956420002007b0101${Buffer.from('\0Buffers').toString('hex')}`;
    expect(Buffer.from(codec.serialize({ a: Buffer.from('hi') })).toString('hex')).toBe(hex);
    expect(codec.deserialize(Buffer.from(hex, 'hex'))).toStrictEqual({ a: Buffer.from('hi') });
  });
});
