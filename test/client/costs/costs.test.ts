/** Counts round trips, log entries and the client's work for idioms of real programs. No clock decides these tests. */
import { beforeAll, expect, test } from 'vitest';
import { countCosts } from '../../support/costs/count.ts';
import type { CostsOf } from '../../support/costs/count.ts';
import { cases, findExcesses } from './ceilings.ts';

let costsOf: CostsOf;
beforeAll(async () => {
  costsOf = await countCosts();
}, 300_000);

test.each(cases)('%s: the %s client stays within its ceilings', (name, client) => {
  expect(findExcesses(name, client, costsOf(name, client))).toEqual([]);
});
