/** The first group's leader takes from other groups what its directory has lost. storage/kv/groups/merge.ts has the rules. */
import { GroupConflictError, NoLeaderError } from '../../../api/index.ts';
import type { Term } from '../../../base/brand.ts';
import {
  databaseKey,
  databasesPrefix,
  decodeDatabase,
  decodeToken,
  dropOrderKey,
  forkedAtMs,
  fromStoredRecords,
  tokensPrefix,
  toStoredRecords,
  type groupWire as wire,
  type Writes,
} from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import { compareDirectory } from '../directory/directory-copy.ts';
import type { Callee, GroupLinks } from '../links.ts';

type Source = {
  readonly callee: Callee;
  readonly version: number;
  /** Only the newest directory says which tokens are in force. */
  readonly isNewest: boolean;
  /** The cluster has gone on without this group, also with the databases that only this group knows as dropped. */
  readonly wasRemoved: boolean;
};

export async function mergeDirectory(
  context: GroupContext,
  links: GroupLinks,
  term: Term,
  { callee, version, isNewest, wasRemoved }: Source,
): Promise<void> {
  const forkedMs = forkedAtMs(context.directory.identity, version);
  /** The keys of the databases that the source lacks. */
  const unknown = new Set<string>();
  /** Groups have no record of a revocation, so a token that the source could have known and lacks counts as revoked. */
  const isRevoked = (key: string): boolean => {
    const stored = context.deps.machine.findStored(key);
    if (stored === undefined) return false;
    const { createdAt, database } = decodeToken(key, stored);
    return createdAt < forkedMs && !unknown.has(databaseKey(database));
  };
  const dropsLive = (key: string, id: string): boolean => {
    const database = context.deps.machine.catalog.findById(id);
    return database !== undefined && key === dropOrderKey(database.number);
  };
  for await (const { changes } of compareDirectory(context, links, callee, { isFull: true })) {
    context.requireTerm(term);
    for (const [key, record] of changes)
      if (record === undefined && key.startsWith(databasesPrefix)) unknown.add(key);
    const taken = [...changes].filter(([key, record]) =>
      key.startsWith(tokensPrefix)
        ? isNewest && (record !== undefined || isRevoked(key))
        : record !== undefined && !(wasRemoved && dropsLive(key, record)),
    );
    if (taken.length > 0) await commitMerge(context, term, new Map(taken));
  }
}

/** Serves the call of drop-orders.ts. */
export async function relist(
  context: GroupContext,
  term: Term,
  request: wire.Merge,
): Promise<'dropped' | 'done'> {
  const { machine, logger } = context.deps;
  context.requireTerm(term);
  const records = fromStoredRecords(request.records);
  const [database] = databasesIn(records);
  if (database !== undefined && machine.findStored(dropOrderKey(database.number)) === database.id)
    return 'dropped';
  await commitMerge(context, term, records);
  logger.warn({ database: database?.name }, 'listed a database again that another group holds');
  return 'done';
}

async function commitMerge(context: GroupContext, term: Term, records: Writes): Promise<void> {
  const { outcome, id } = await context.change(term, {
    merge: { records: toStoredRecords(records) },
  });
  if (outcome === 'done') return;
  const { name, number = 0 } = databasesIn(records).find((each) => each.id === id) ?? {};
  if (outcome !== 'exists')
    throw new NoLeaderError(`the database "${name}" waits for a dropped database to be cleared`);
  const own = context.nameOfDatabase(number);
  throw new GroupConflictError(
    `the first group has given the number of the database "${name}" to "${own}"; see "A group is stale" in docs/operations/runbook.md`,
  );
}

function databasesIn(records: Writes): readonly ReturnType<typeof decodeDatabase>[] {
  return [...records].flatMap(([key, record]) =>
    record !== undefined && key.startsWith(databasesPrefix) ? [decodeDatabase(key, record)] : [],
  );
}
