import { expect, test } from 'vitest';
import { areEqual, copyOf, viewAt } from '../../base/bytes.ts';

test.each([0, 1, 100, 100_000])('a copy of %i bytes does not change with them', (length) => {
  const bytes = new Uint8Array(length + 2).fill(7).subarray(1, -1);
  const copy = copyOf(bytes);
  bytes.fill(0);
  expect(copy.equals(Buffer.alloc(length, 7))).toBe(true);
});

test('an array whose memory was given away is empty', () => {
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

test.each([1, 64, 65])('%i bytes are equal only in all of them, and in their length', (length) => {
  const bytes = Buffer.alloc(length);
  expect(areEqual(bytes, Buffer.alloc(length))).toBe(true);
  expect(areEqual(bytes, Buffer.alloc(length + 1))).toBe(false);
  expect(areEqual(bytes, Buffer.alloc(length).fill(1, length - 1))).toBe(false);
});
