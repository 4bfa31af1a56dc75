/** Ends the hold of a restored copy (N-11). */
import { databaseNotFound } from '../atomic.ts';
import { noWrites, type Effects, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { ReleaseQueuesCommand } from '../model/queue-command.ts';
import { encodeHold, findHold, holdKey } from '../queue/hold-record.ts';
import type { ApplyPosition } from '../session/sessions.ts';

export function releaseQueues(
  { database }: ReleaseQueuesCommand,
  _: ApplyPosition,
  state: Executor,
): Effects {
  if (!state.catalog.isLive(database)) return databaseNotFound;
  const writes = endHold(database, state);
  const outcome = writes.size > 0 ? 'done' : 'notFound';
  return { result: { kind: 'catalog', outcome, id: '' }, writes };
}

/** Call after a swap. A copy that only gets newer data is still a copy, and must not begin to run the original's jobs. */
export function releaseAfterSwap(database: number, kept: number, state: Executor): Writes {
  const wasCopy = endHold(kept, state).size > 0;
  return wasCopy ? releaseOwnJobs(database, state) : endHold(database, state);
}

/** A copy may be in real use. If its own data comes back by way of a second copy, its own jobs must run. */
function releaseOwnJobs(database: number, { catalog, find }: Executor): Writes {
  const slot = catalog.slots.of(database);
  const hold = findHold(slot, find);
  if (hold?.origin === undefined) return noWrites;
  const { origin } = hold;
  if (origin.name !== catalog.find(database)?.name) return noWrites;
  // A schedule that was deleted since has left the hold.
  const schedules = origin.schedules.filter((name) => hold.schedules.includes(name));
  return new Map([[holdKey(slot), encodeHold({ stamp: origin.stamp, schedules })]]);
}

function endHold(database: number, { catalog, find }: Executor): Writes {
  const key = holdKey(catalog.slots.of(database));
  return find(key) === undefined ? noWrites : new Map([[key, undefined]]);
}
