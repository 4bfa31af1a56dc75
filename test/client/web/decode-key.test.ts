import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeKey as decodeFast, encodeKey } from '../../../api/model/index.ts';
import { decodeKey } from '../../../client/web/decode-key.ts';

const keys = fc.array(
  fc.oneof(
    fc.array(fc.constantFrom(0, 1, 255)).map((bytes) => Uint8Array.from(bytes)),
    fc.string({ unit: 'binary' }),
    fc.constantFrom('\uFEFF\0', 0n, -(2n ** 2039n)),
    fc.bigInt(-(2n ** 66n), 2n ** 66n),
    fc.double(),
    fc.boolean(),
  ),
  { maxLength: 4 },
);

test('it decodes every key', () => {
  const property = fc.property(keys, (parts) => {
    expect(decodeKey(encodeKey(parts))).toEqual({ kind: 'key', parts });
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});

test('it refuses the damaged keys that the fast decoder refuses, except for an unusual NaN', () => {
  const property = fc.property(keys, fc.nat(), fc.nat(255), fc.nat(2), (parts, at, byte, cut) => {
    const whole = encodeKey(parts);
    whole[at % whole.length] = byte;
    const bytes = whole.subarray(0, whole.length - cut);
    const expected = decodeFast(bytes);
    fc.pre(expected.kind === 'key' || !expected.message.startsWith('NaN'));
    expect(decodeKey(bytes)).toMatchObject(
      expected.kind === 'key' ? expected : { kind: 'invalid' },
    );
  });
  fc.assert(property, { seed: 1, numRuns: 1000 });
});
