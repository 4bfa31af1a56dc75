/**
 * Keeps a client's commits in the order of its calls while several are in flight. A commit names its predecessors,
 * and apply looks for their stored results. So no relay, retry or change of leader can break the order.
 *
 * The refusal is stored like any result. The client sends the commit again under a new name, so a delayed copy of the
 * first request would otherwise apply the commit twice.
 */
import type { DatabaseNumber } from '../../../base/brand.ts';
import type { AtomicResult, Predecessor } from '../../../api/model/index.ts';
import { refused } from '../atomic.ts';
import type { CatalogReads } from '../catalog/catalog.ts';
import type { FindRecord } from '../effects.ts';
import type { AtomicCommand } from '../model/command.ts';
import { decodeResult } from '../results/result-record.ts';
import { idempotencyKey } from './idempotency.ts';
import { decodeResponse } from '../model/session-record.ts';
import type { Sessions } from './sessions.ts';

type State = {
  readonly find: FindRecord;
  readonly catalog: Pick<CatalogReads, 'slots'>;
  readonly sessions: Sessions;
};

/** The message is short, because a session rewrites all its results at each request. */
export const outOfOrder = refused({
  message: 'A predecessor was not executed.',
  code: 'OUT_OF_ORDER',
});

export function isInOrder({ after = [], database }: AtomicCommand, state: State): boolean {
  return after.every((predecessor) => isFinal(findResult(predecessor, database, state)));
}

function findResult(
  name: Predecessor,
  database: DatabaseNumber,
  { find, catalog, sessions }: State,
): AtomicResult | undefined {
  if (name.idempotencyKey === undefined)
    return sessions.findResult(name.session, name.seq, database);
  const key = idempotencyKey(catalog.slots.results.of(database).space, name.idempotencyKey);
  const record = find(key);
  return record === undefined
    ? undefined
    : decodeResponse(decodeResult(key, record).response).result;
}

/** Returns false if the client may still send the commit, or a part of its batch, under another name. */
function isFinal(result: AtomicResult | undefined): boolean {
  if (result === undefined) return false;
  if (result.kind === 'rejected') return result.code !== 'OUT_OF_ORDER';
  return result.kind === 'conflict' || !result.refusals?.some(({ code }) => code === 'OVERLOADED');
}
