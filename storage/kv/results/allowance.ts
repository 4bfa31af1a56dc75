/**
 * Decides whether a database with a limit on size may store the result of another idempotency key. Changing a rule
 * changes the log format (N-6).
 */
import type { DatabaseNumber } from '../../../base/brand.ts';
import type { Refusal } from '../../../api/model/index.ts';
import type { CatalogReads } from '../catalog/catalog.ts';
import { commitStoresMore } from '../mutations/mutations.ts';
import type { FindRecord } from '../effects.ts';
import type { AtomicCommand } from '../model/command.ts';
import { textOfBytes, userDataPrefix } from '../model/keyspace.ts';
import { resultBytesOf } from '../usage/account.ts';
import type { UsageLedger } from '../usage/ledger.ts';
import { backendCaller } from './result-record.ts';
import { Shares } from './shares.ts';

type State = {
  readonly catalog: Pick<CatalogReads, 'slots'>;
  readonly usage: UsageLedger;
  readonly find: FindRecord;
  readonly findHead: FindRecord;
  readonly hasResultSpaces: boolean;
};

/** Covers the web client, which cannot delete without a key. */
const briefKeyMsMax = 600_000;

/**
 * With `mayCommit`, the refusal holds only if the request does not commit. The backend's deletes may exceed the
 * allowance. In the end each must remove an entry or a message, which bounds them.
 */
export function findKeyRefusal(
  command: AtomicCommand,
  now: number,
  state: State,
): { readonly refusal: Refusal; readonly mayCommit: boolean } | undefined {
  const { database, idempotency } = command;
  const allowance = state.usage.allowanceOf(database);
  if (allowance === Infinity) return undefined;
  const caller = state.hasResultSpaces ? idempotency?.caller : undefined;
  const storesData = commitStoresMore(command, true);
  if (caller !== undefined && caller !== backendCaller) {
    const refusal = sharesOf(database, state).findUserRefusal(caller, allowance, storesData);
    return refusal && { refusal, mayCommit: false };
  }
  const findRefusal = (times: number): Refusal | undefined =>
    caller === undefined
      ? findCommonRefusal(database, times, state)
      : sharesOf(database, state).findBackendRefusal(allowance, times);
  const over = findRefusal(1);
  if (over === undefined || storesData) return over && { refusal: over, mayCommit: false };
  const deadlineMs = idempotency?.deadlineMs ?? 0;
  const isBrief = deadlineMs > 0 && deadlineMs - now <= briefKeyMsMax;
  const refusal = isBrief ? findResultsOverflow(database, state) : findRefusal(2);
  return refusal && { refusal, mayCommit: removesSomething(command, state) };
}

/** The last bound, which sets without keys and deletes with keys can reach. The database then counts as full. */
export function findResultsOverflow(database: DatabaseNumber, state: State): Refusal | undefined {
  const { usage, hasResultSpaces } = state;
  // The keys from before the limit or the upgrade never stop a write without a key.
  const added = usage.trackedSizeOf(database)?.results?.added;
  if (added === undefined || added < 3 * usage.allowanceOf(database)) return undefined;
  return hasResultSpaces
    ? sharesOf(database, state).findBackendRefusal(usage.allowanceOf(database), 3)
    : findCommonRefusal(database, 1, state);
}

function sharesOf(database: DatabaseNumber, { catalog, find }: State): Shares {
  return new Shares(catalog.slots.results.of(database).space, find);
}

/** In cluster version 4, all callers have one allowance. */
function findCommonRefusal(
  database: DatabaseNumber,
  times: number,
  { usage }: State,
): Refusal | undefined {
  const bytes = resultBytesOf(usage.trackedSizeOf(database));
  const allowed = usage.allowanceOf(database);
  if (bytes < times * allowed) return undefined;
  const message = `The idempotency keys of the database and their results have ${bytes} bytes, and its limit allows ${allowed}; wait until keys expire, which takes up to a day, or have the limit raised`;
  return { message, code: 'QUOTA_EXCEEDED' };
}

function removesSomething(command: AtomicCommand, { catalog, findHead }: State): boolean {
  const { database, mutations, acknowledgements = [] } = command;
  const prefix = userDataPrefix(catalog.slots.of(database));
  return (
    acknowledgements.length > 0 ||
    mutations.some(
      ({ kind, key }) => kind === 'delete' && findHead(prefix + textOfBytes(key)) !== undefined,
    )
  );
}
