/** What every client's codec stores of a value, and what all of them refuse. */
import { createSecretKey } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { PortableValues, viewTypes } from '../../../api/values/index.ts';
import { keepingBuffers } from '../../../client/deno-kv/buffers.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import { codec as webCodec } from '../../../client/web/runtime.ts';
import { lossyValues, places, viewsAmidSecrets } from '../../support/awkward-contents.ts';

const bytesOf = (view) => [...new Uint8Array(view.buffer, view.byteOffset, view.byteLength)];

describe.each([
  ['the main client', nativeRuntime.codec],
  ['kvorum/deno-kv', keepingBuffers(nativeRuntime.codec)],
  ['the web client', webCodec],
])('%s', (_, codec) => {
  const copy = (value) => codec.deserialize(codec.serialize(value));

  test('stores only the bytes of a view, wherever the view is', () => {
    for (const view of viewsAmidSecrets(viewTypes)) {
      const { item } = copy({ item: view });
      expect([item[Symbol.toStringTag], bytesOf(item)]).toEqual([
        view[Symbol.toStringTag],
        bytesOf(view),
      ]);
      expect(item.buffer.byteLength).toBe(view.byteLength);
      for (const place of places) {
        const stored = Buffer.from(codec.serialize(place(view)));
        expect([stored.includes('secret'), stored.includes('0123456789abcdef')]).toEqual([
          false,
          true,
        ]);
      }
    }
  });

  test('views of one buffer still share their bytes, without the gaps', () => {
    const { buffer } = Uint8Array.from({ length: 100_000 }, (__, at) => 1 + (at % 255));
    const views = [
      new Float64Array(buffer, 50_000, 2),
      new Uint8Array(buffer, 1001, 2),
      new DataView(buffer, 50_008, 11),
    ];
    const [floats, bytes, data, same] = copy([...views, views[0]]);
    expect([floats, bytes, data].map(bytesOf)).toEqual(views.map(bytesOf));
    expect([same === floats, bytes.buffer === floats.buffer]).toEqual([true, true]);
    expect(new Uint8Array(floats.buffer).filter(Boolean)).toHaveLength(2 + 19);
    expect(floats.buffer.byteLength).toBe(8 + 19);
    data.setFloat64(0, 1.5, true);
    expect(floats[1]).toBe(1.5);
  });

  test('a buffer that the value holds stays whole', () => {
    const buffer = new ArrayBuffer(64);
    for (const whole of [buffer, new Uint8Array(buffer)]) {
      const read = copy({ part: new Uint16Array(buffer, 8, 1), whole });
      expect(read.part.byteOffset).toBe(8);
      expect(read.part.buffer).toBe(read.whole.buffer ?? read.whole);
    }
  });

  test('a getter may return a new view at each call', () => {
    const memory = new Uint8Array(100_000);
    const value = {
      get salt() {
        return memory.subarray(8, 12);
      },
    };
    expect(copy(value).salt.buffer.byteLength).toBe(4);
  });

  test('an error beside a view keeps its fields', () => {
    const error = new RangeError('outer', { cause: Uint8Array.of(1, 2).subarray(1) });
    const { name, message, stack, cause } = copy(error);
    expect([name, message, stack, cause]).toEqual([error.name, 'outer', error.stack, error.cause]);
  });

  test('refuses a part of shared memory, and a view beyond its buffer', () => {
    const shrunk = new ArrayBuffer(8, { maxByteLength: 8 });
    const views = [new Uint8Array(new SharedArrayBuffer(8), 2, 2), new Uint8Array(shrunk, 4, 4)];
    shrunk.resize(2);
    for (const view of views) expect(() => codec.serialize([view])).toThrow('could not be cloned');
  });

  test('refuses what would lose its contents, wherever it is', () => {
    for (const item of [...lossyValues(), createSecretKey(Buffer.from('key'))])
      for (const place of places) expect(() => codec.serialize(place(item))).toThrow(TypeError);
  });

  test('a user may store what every supported runtime reads', () => {
    const error = new Error('again');
    error.cause = error;
    const value = [Float16Array.of(1.5), new RegExp('(?i:a)(?<n>b)|(?<n>c)'), error];
    const stored = codec.serialize(value);
    expect(new PortableValues().require(stored)).toBe(stored);
    const [halves, pattern, read] = codec.deserialize(stored);
    expect([halves, pattern, read.cause === read]).toEqual([value[0], value[1], true]);
  });
});
