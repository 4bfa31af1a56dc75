import { expect, test } from 'vitest';
import { carriers, checkCarrier } from './altered-records.ts';

test.each(carriers)(
  'a %s refuses each of many altered records, or stores the record and keeps working',
  async (carrier) => {
    await expect(
      checkCarrier(carrier, { numRuns: carrier === 'move' ? 1500 : 400 }),
    ).resolves.toBeUndefined();
  },
);

test.each(carriers)('without its check, a %s damages the state', async (carrier) => {
  await expect(checkCarrier(carrier, { numRuns: 500, isTrusted: true })).rejects.toThrow(
    'Property failed',
  );
});
