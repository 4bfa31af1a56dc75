import { fingerprintOf } from '../../base/byte-arrays.ts';
import { expect, test } from 'vitest';
import { areEqual, copyOf, sliceOf, viewAt } from '../../base/bytes.ts';

test.each([0, 1, 100, 100_000])('a copy of %i bytes is independent of the original', (length) => {
  const bytes = new Uint8Array(length + 2).fill(7).subarray(1, -1);
  const copy = copyOf(bytes);
  bytes.fill(0);
  expect(copy.equals(Buffer.alloc(length, 7))).toBe(true);
});

test('a detached array is copied as empty', () => {
  const bytes = new Uint8Array(3);
  structuredClone(bytes.buffer, { transfer: [bytes.buffer] });
  expect(copyOf(bytes)).toHaveLength(0);
});

test('a view is a Buffer on the same memory', () => {
  const bytes = Uint8Array.of(1, 2, 3, 4);
  const view = viewAt(bytes.buffer, 1, 2);
  bytes[2] = 9;
  expect(Buffer.isBuffer(view)).toBe(true);
  expect(view.toString('hex')).toBe('0209');
});

test('slice offsets are relative to the array', () => {
  const bytes = Uint8Array.of(1, 2, 3, 4, 5).subarray(1);
  expect(sliceOf(bytes, 1, 3).toString('hex')).toBe('0304');
});

test('fingerprints of similar bytes differ, and have 30 bits', () => {
  const all = Array.from({ length: 4096 }, (_, at) => fingerprintOf(Uint8Array.of(at >> 8, at)));
  expect(new Set(all).size).toBe(all.length);
  expect(all.filter((each) => each < 0 || each >= 2 ** 30)).toEqual([]);
});

test.each([1, 64, 65])(
  'buffers of %i bytes are equal only if length and every byte match',
  (length) => {
    const bytes = Buffer.alloc(length);
    expect(areEqual(bytes, Buffer.alloc(length))).toBe(true);
    expect(areEqual(bytes, Buffer.alloc(length + 1))).toBe(false);
    expect(areEqual(bytes, Buffer.alloc(length).fill(1, length - 1))).toBe(false);
  },
);
