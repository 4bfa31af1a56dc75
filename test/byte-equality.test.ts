import { expect, test } from 'vitest';

test('byte arrays are equal only if their classes, lengths and bytes are', () => {
  const bytes = Uint8Array.of(1, 2, 3);
  expect({ bytes }).toEqual({ bytes: Uint8Array.of(0, 1, 2, 3).subarray(1) });
  for (const other of [Uint8Array.of(1, 2, 4), Uint8Array.of(1, 2), Buffer.of(1, 2, 3), [1, 2, 3]])
    expect({ bytes }).not.toEqual({ bytes: other });
});
