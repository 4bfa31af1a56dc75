import { expect, test } from 'vitest';
import { carriers, checkCarrier } from './altered-records.ts';

test.each(carriers)(
  'a %s refuses an altered record, or stores the record and keeps working',
  async (carrier) => {
    await expect(checkCarrier(carrier, { numRuns: 15 })).resolves.toBeUndefined();
  },
);
