/** What each idiom may cost. */
import type { ClientName, Costs } from '../../support/costs/count.ts';
import type { IdiomName } from './idioms.ts';

type Ceiling = Record<ClientName, readonly [roundTrips: number, entries: number]>;

/** How much the client's work may grow with ten times the calls. */
const growthMax = 13;

const ceilings: Record<IdiomName, Ceiling> = {
  'a chat, all at once': { main: [3, 202], web: [1, 200] },
  'a chat at a steady rate': { main: [21, 102], web: [21, 100] },
  // Commits that have waited for a get leave together, and need another session.
  'a chat with a reader that polls last_message': { main: [22, 103], web: [22, 100] },
  // The last commits wait for a get, and the last get waits for those commits.
  'a chat with readers of last_message at a steady rate': { main: [22, 102], web: [22, 100] },
  'a counter, all at once': { main: [3, 202], web: [1, 200] },
  'a counter at a steady rate': { main: [21, 102], web: [21, 100] },
  'an index kept by hand': { main: [2, 101], web: [1, 100] },
  'compare-and-set': { main: [40, 20], web: [40, 20] },
  'a burst of sets': { main: [1, 1], web: [1, 1] },
  'a burst of gets': { main: [1, 0], web: [1, 0] },
  // The later sets wait for the first, so that they share one log entry.
  'a burst of sets of one key': { main: [1, 1], web: [1, 1] },
  // Each get must see the set before the get, and not the set after the get.
  'sets and gets of one key in turn, without await': { main: [100, 50], web: [100, 50] },
  'appends, all at once': { main: [3, 202], web: [1, 200] },
  'appends at a steady rate': { main: [21, 102], web: [21, 100] },
  'range deletions, all at once': { main: [3, 302], web: [1, 300] },
  'sets and counts, all at once': { main: [2, 2], web: [2, 2] },
  paging: { main: [20, 0], web: [20, 0] },
  'a queue': { main: [102, 101], web: [101, 100] },
  'sessions that are read and renewed': { main: [3, 101], web: [2, 100] },
  'transactions that only read': { main: [60, 0], web: [60, 0] },
  'transactions with readOnly': { main: [60, 0], web: [60, 0] },
  'read-write transactions': { main: [40, 20], web: [40, 20] },
};

export const cases = (Object.keys(ceilings) as IdiomName[]).flatMap((name) =>
  (['main', 'web'] as const).map((client) => [name, client] as const),
);

/** Returns a line for each cost that is too high. */
export function findExcesses(
  name: IdiomName,
  client: ClientName,
  { full, tenth }: Costs,
): string[] {
  const [roundTrips, entries] = ceilings[name][client];
  const limits = [
    ['round trips', full.roundTrips, roundTrips],
    ['log entries', full.entries, entries],
    ['growth of work', full.work / tenth.work, growthMax],
  ] as const;
  // Written so that NaN, from work that was not counted, is too high.
  return limits.flatMap(([what, seen, max]) => (seen <= max ? [] : `${what}: ${seen} > ${max}`));
}
