import { expect, test } from 'vitest';
import { copyOf } from '../../base/bytes.ts';

test.each([0, 1, 100, 100_000])('a copy of %i bytes does not change with them', (length) => {
  const bytes = new Uint8Array(length + 2).fill(7).subarray(1, -1);
  const copy = copyOf(bytes);
  bytes.fill(0);
  expect(copy.equals(Buffer.alloc(length, 7))).toBe(true);
});
