import { expect, test } from 'vitest';
import { withOwnBytes } from '../../../client/native/own-bytes.ts';

test('shared references and cycles are preserved', () => {
  const shared = { bytes: Buffer.from('a') };
  const value: Record<string, unknown> = { first: shared, second: shared };
  value['self'] = value;
  const copy = withOwnBytes(value) as Record<string, { readonly bytes: unknown }>;
  expect(copy['first']).toBe(copy['second']);
  expect(copy['self']).toBe(copy);
  expect(copy['first']?.bytes).toEqual(new Uint8Array([97]));
});

test('the original is unchanged, and array holes are preserved', () => {
  const list: unknown[] = [];
  list[2] = Buffer.from('a');
  const copy = withOwnBytes(list) as readonly unknown[];
  expect(Buffer.isBuffer(list[2])).toBe(true);
  expect([copy.length, 0 in copy, copy[2]]).toEqual([3, false, new Uint8Array([97])]);
});

test('a property named __proto__ is data', () => {
  const value = Object.defineProperty({}, '__proto__', {
    value: Buffer.from('a'),
    enumerable: true,
  });
  const copy = withOwnBytes(value) as object;
  expect(Object.getPrototypeOf(copy)).toBe(Object.prototype);
  expect(Object.keys(copy)).toEqual(['__proto__']);
});
