import { expect, test } from 'vitest';
import { carriers, checkCarrier } from './altered-records.ts';

test.each(carriers)(
  'a %s refuses an altered record, or stores it without harm',
  async (carrier) => {
    await expect(checkCarrier(carrier, { numRuns: 15 })).resolves.toBeUndefined();
  },
);
