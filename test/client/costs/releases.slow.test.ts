/** Runs the idioms on the releases that the ceilings come from. */
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { loadReleasedBuild } from '../../support/cluster/released-build.ts';
import { countCosts } from '../../support/costs/count.ts';
import type { CostsOf } from '../../support/costs/count.ts';
import { cases, ceilings, findExcesses } from './ceilings.ts';

async function countRelease(version: '0.4.0' | '0.5.0'): Promise<CostsOf> {
  const { program } = await loadReleasedBuild(version);
  return await countCosts(join(program, '../../..'));
}

/** 0.4.0 kept no order of calls, and 0.5.0 made each call wait for the response to the call before. */
let unordered: CostsOf;
let waiting: CostsOf;
beforeAll(async () => {
  unordered = await countRelease('0.4.0');
  waiting = await countRelease('0.5.0');
});

test.each(cases)(
  "%s: the %s client's ceilings are no higher than a release's counts",
  (name, client) => {
    const { [client]: ceiling, orderNeeds } = ceilings[name];
    const [before, after] = [unordered(name, client).full, waiting(name, client).full];
    const roundTripsMax = orderNeeds === undefined ? before.roundTrips : Infinity;
    expect(ceiling[0]).toBeLessThanOrEqual(Math.min(roundTripsMax, after.roundTrips));
    // Where 0.5.0 queues the commits up, it has one in flight, and so opens no further sessions.
    const isQueued = after.roundTrips > 2 * ceiling[0];
    const entriesMax = isQueued
      ? before.entries + Number(orderNeeds !== undefined)
      : Math.min(before.entries, after.entries);
    expect(ceiling[1]).toBeLessThanOrEqual(entriesMax);
  },
);

test.each([
  ['a chat, all at once', 'round trips'],
  ['a chat at a steady rate', 'round trips'],
  ['a chat with a reader that polls last_message', 'round trips'],
  ['range deletions, all at once', 'growth of work'],
  ['sets and counts, all at once', 'growth of work'],
] as const)('%s: the count catches 0.5.0, and not 0.4.0, by its %s', (name, what) => {
  const excess = expect.stringContaining(what);
  for (const client of ['main', 'web'] as const) {
    expect(findExcesses(name, client, waiting(name, client))).toContainEqual(excess);
    expect(findExcesses(name, client, unordered(name, client))).not.toContainEqual(excess);
  }
});
