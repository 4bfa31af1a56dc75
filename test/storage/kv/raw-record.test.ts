import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { textOfBytes, userDataPrefix } from '../../../storage/kv/model/keyspace.ts';
import { encodeRawHeader, encodeRecord, inRawForm } from '../../../storage/kv/model/record.ts';

test('a large value is encoded directly to the record that the state hash expects', async () => {
  const values = fc.record({
    bytes: fc.uint8Array({ minLength: 2048, maxLength: 2060 }),
    encoding: fc.constantFrom('v8', 'bytes'),
  });
  const deadlines = fc.option(fc.maxSafeNat(), { nil: undefined });
  const versionstamp = '00000000000001020000';
  await fc.assert(
    fc.property(values, deadlines, (value, deadline) => {
      const converted = inRawForm(
        `${userDataPrefix(0)}k`,
        encodeRecord(value, versionstamp, deadline),
      );
      expect(encodeRawHeader(value, versionstamp, deadline) + textOfBytes(value.bytes)).toBe(
        converted,
      );
    }),
    { seed: 45, numRuns: 30 },
  );
});
