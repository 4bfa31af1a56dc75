import { serialize } from 'node:v8';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { deserializeValue, serializeValue } from '../../../client/internal/values.ts';
import { thrownBy } from '../../support/thrown-by.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';

function stored(hex: string): unknown {
  return deserializeValue(nativeRuntime.codec, { bytes: Buffer.from(hex, 'hex'), encoding: 'v8' });
}

/** Bytes written by Deno 2.9.6, in format version 16. */
describe('a value written by Deno', () => {
  test.each([
    ['a number', 'ff104954', 42],
    ['a two-byte string', 'ff106308ac20750072006f00', '€uro'],
    ['a bigint', 'ff105a2000000000000000004000000000000000', 2n ** 70n],
    ['a map', 'ff103b49026f22016149047b013a02', new Map([[1, { a: 2 }]])],
    ['bytes within an object', 'ff106f22016e4202010256420002007b01', { n: new Uint8Array([1, 2]) }],
    ['a regular expression with new flags', 'ff10522201618002', new RegExp('a', 'v')],
    ['a resizable buffer', 'ff107e040800000000', new ArrayBuffer(4)],
  ])('is read: %s', (_, hex, value) => {
    expect(stored(hex)).toEqual(value);
  });

  test('with a Blob is rejected with the reason', () => {
    expect(() => stored('ff105cffffffff0f6f2204747970652204426c6f627b01')).toThrow('only Deno has');
  });

  test('with a Float16Array is read', () => {
    expect(stored('ff104202003e5668000200')).toEqual(Float16Array.of(1.5));
  });

  test('with a DOMException is read', () => {
    const record = serialize({ type: 'DOMException', message: 'late', name: 'TimeoutError' });
    const value = stored(`ff105cffffffff0f${record.subarray(2).toString('hex')}`);
    expect(value).toBeInstanceOf(DOMException);
    expect(value).toMatchObject({ message: 'late', name: 'TimeoutError' });
  });

  test('in an unknown format version is rejected', () => {
    expect(() => stored('ff114954')).toThrow("version 17 of V8's format");
  });
});

describe('a value written by Node', () => {
  test("contains a Buffer's own bytes, not its pool", () => {
    const secret = Buffer.from('a secret beside it');
    const value = {
      digest: Buffer.from('abc'),
      list: [Buffer.from('d')],
      map: new Map([[1, secret]]),
    };
    const { bytes } = serializeValue(nativeRuntime.codec, value);
    expect(bytes.length).toBeLessThan(120);
    expect(deserializeValue(nativeRuntime.codec, { bytes, encoding: 'v8' })).toEqual({
      digest: new Uint8Array([97, 98, 99]),
      list: [new Uint8Array([100])],
      map: new Map([[1, new Uint8Array(secret)]]),
    });
  });

  test("encodes views in V8's form, which Deno reads", () => {
    const { bytes } = serializeValue(nativeRuntime.codec, { n: new Uint8Array([1, 2]) });
    expect(Buffer.from(bytes).toString('hex')).toBe('ff0f6f22016e4202010256420002007b01');
  });

  test('is rejected if it is not serializable', () => {
    const error = thrownBy(() =>
      serializeValue(nativeRuntime.codec, { port: new MessageChannel().port1 }),
    );
    expect(error).toBeInstanceOf(TypeError);
  });
});

describe('a value written by @deno/kv', () => {
  test('is read with the typed arrays and Buffers in it', async () => {
    const view = fc.oneof(
      fc.uint8Array().map((bytes) => Buffer.from(bytes)),
      fc.uint8Array().map(({ buffer }) => new DataView(buffer)),
      fc.bigInt64Array(),
    );
    const values = fc.tuple(fc.anything({ withTypedArray: true, withMap: true }), view);
    const isRead = fc.property(values, (value) => {
      const read = deserializeValue(nativeRuntime.codec, {
        bytes: serialize(value),
        encoding: 'v8',
      });
      expect(read).toEqual(value);
    });
    await fc.assert(isRead, { seed: 1 });
  });

  test('gives each view a buffer of its own', () => {
    const bytes = serialize({ salt: Buffer.from('abc'), secret: 'beside it' });
    const { salt } = deserializeValue(nativeRuntime.codec, { bytes, encoding: 'v8' }) as {
      salt: Buffer;
    };
    expect(salt.buffer.byteLength).toBe(3);
  });

  test.each(['ff0f5c6301ff', 'ff0f5c0105ff', 'ff0f5c0401ff'])(
    'is rejected if damaged: %s',
    (hex) => {
      expect(() => stored(hex)).toThrow('it is damaged');
    },
  );
});

describe('an object that would lose its contents', () => {
  const places = [
    (item) => item,
    (item) => ({ list: [1, { item }], bytes: Buffer.from('a') }),
    (item) => new Map([[item, 1]]),
    (item) => new Set([item]),
    (item) => new Error('failed', { cause: item }),
  ] satisfies ((item: object) => object)[];

  test.each([
    [new Blob(['a']), 'A Blob or File cannot be stored'],
    [new File(['a'], 'a.txt'), 'A Blob or File cannot be stored'],
    [new DOMException('late'), 'DOMException objects cannot be stored'],
    [new URL('http://localhost/'), 'URL objects cannot be stored'],
    [new Headers({ a: 'b' }), 'Headers objects cannot be stored'],
  ])('is refused wherever it is: %s', (item, message) => {
    for (const place of places) {
      const error = thrownBy(() => serializeValue(nativeRuntime.codec, place(item)));
      expect(error).toBeInstanceOf(TypeError);
      expect(String(error)).toContain(message);
    }
  });

  test('is not confused with an empty one', () => {
    const empty = {
      plain: {},
      map: new Map(),
      bytes: new ArrayBuffer(0),
      boxed: Object(1n) as object,
    };
    const value = Object.assign(empty, { self: empty });
    expect(
      deserializeValue(nativeRuntime.codec, serializeValue(nativeRuntime.codec, value)),
    ).toEqual(value);
  });
});
