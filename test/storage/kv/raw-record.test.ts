import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { userDataPrefix } from '../../../storage/kv/model/keyspace.ts';
import { encodeRawRecord, encodeRecord, inRawForm } from '../../../storage/kv/model/record.ts';

test('a large value is encoded directly to the record that the state hash expects', () => {
  const values = fc.record({
    bytes: fc.uint8Array({ minLength: 2048, maxLength: 2060 }),
    encoding: fc.constantFrom('v8', 'bytes'),
  });
  const deadlines = fc.option(fc.maxSafeNat(), { nil: undefined });
  const versionstamp = '00000000000001020000';
  fc.assert(
    fc.property(values, deadlines, (value, deadline) => {
      const converted = inRawForm(
        `${userDataPrefix(0)}k`,
        encodeRecord(value, versionstamp, deadline),
      );
      expect(encodeRawRecord(value, versionstamp, deadline)).toBe(converted);
    }),
    { seed: 45, numRuns: 30 },
  );
});
