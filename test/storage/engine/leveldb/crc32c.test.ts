import { expect, test } from 'vitest';
import { crc32c } from '../../../../storage/engine/leveldb/crc32c.ts';

test('it has the check value of CRC-32C', () => {
  expect(crc32c(new TextEncoder().encode('123456789'))).toBe(0xe3069283);
  expect(crc32c(new Uint8Array())).toBe(0);
});
