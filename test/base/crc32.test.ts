import { crc32 } from 'node:zlib';
import { expect, test } from 'vitest';
import { crcOfPart, joinCrcs } from '../../base/crc32.ts';
import { seededRandom } from '../support/seeded-random.ts';

const random = seededRandom(1);
const bytes = Uint8Array.from({ length: 200_000 }, () => random.next() * 256).subarray(3);
const lengths = [0, 1, 7, 4096, 65_535];

test.each(lengths)('derived checksums of %i bytes equal those that are computed', (length) => {
  for (const start of lengths) {
    for (const rest of lengths) {
      const seed = Math.floor(random.next() * 2 ** 32);
      const whole = bytes.subarray(0, start + length + rest);
      const part = whole.subarray(start, start + length);
      expect(joinCrcs(seed, crc32(part), length)).toBe(crc32(part, seed));
      expect(crcOfPart(whole, crc32(whole, seed), part, seed)).toBe(crc32(part));
    }
  }
});
