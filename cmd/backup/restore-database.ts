/** Puts one database of a restored state into the running cluster, for `--as` and `--replace`. */
import { randomUUID } from 'node:crypto';
import type { NodeStatus } from '../../api/index.ts';
import { featureVersions, type Quota } from '../../api/model/index.ts';
import { ignoreFailure } from '../../base/errors.ts';
import { BackupError } from '../../storage/backup/index.ts';
import {
  loadDatabase,
  LoadLostError,
  type RestoredState,
} from '../../storage/backup/restore/index.ts';
import {
  countOverdue,
  defaultDatabaseName,
  hasAllResults,
  jump,
  measureDatabase,
  noJumps,
  readClock,
  readForLoad,
  readSchedules,
} from '../../storage/index.ts';
import { adviceAfterReplacement } from '../common/database-names.ts';
import { warnOfDropped, type Definitions } from '../common/dropped-definitions.ts';
import type { BackupContext } from './context.ts';
import { counted } from './describe.ts';
import { Progress } from './progress.ts';
import { abortLoad, moveCopy, planLoad, requireLoadable, type LoadPlan } from './restore-groups.ts';
import { isStandIn } from './restore-history.ts';
import type { DatabaseTarget } from './restore-target.ts';
import type { RestoreJournal, StoredLoad } from './restore-journal.ts';

export type Outcome = {
  readonly state: Omit<RestoredState, 'machine'>;
  /** Entries whose deadline has passed since the restored point. */
  readonly overdue: number;
  /** Completes "restored …". */
  readonly what: string;
  readonly next: string;
  readonly json: Readonly<Record<string, unknown>>;
};

type Job = DatabaseTarget & {
  readonly isDryRun: boolean;
  readonly status: NodeStatus | undefined;
  readonly journal?: RestoreJournal | undefined;
};
type Copy = { readonly id: string; readonly name: string };
type Replaced = NonNullable<DatabaseTarget['replaces']>;

/** More entries than another log can have had after the restored point. */
const laterEntriesMax = 2 ** 32;

export async function intoDatabase(
  context: BackupContext,
  built: RestoredState,
  job: Job,
): Promise<Outcome> {
  const { name, replaces, isDryRun } = job;
  const { machine, header } = built;
  const from = job.source ?? header.database?.name ?? defaultDatabaseName;
  const database = findDatabase(built, from);
  const begun = job.journal?.content.load;
  const bytes = begun?.bytes ?? (await measureDatabase(machine, database));
  const plan = await planFor(context, built, { from, database, bytes }, job);
  const isInFirst = !plan.isDirect || plan.group === 'g1';
  const { state, floor } = inVersionstampsOf(database, built, job.status, {
    isInFirstGroup: isInFirst,
    jumped: jumpedSince(built, context),
  });
  if (plan.clusterVersion < machine.clusterVersion)
    await requireLoadable(readForLoad(machine, database, floor), plan, context.signal);
  const served = plan.isLost ? undefined : replaces;
  const dropped =
    served && (await warnOfDropped(context, served.name, await definitionsOf(built, database)));
  const quota = await chooseQuota(context, machine.usage.quotaOf(database), served, plan);
  const keepsOld =
    replaces !== undefined && (!plan.isLost || (await mayNeedOld(context, replaces, plan)));
  const overdue = await countOverdue(machine, context.clock.wall(), database);
  const withResults =
    plan.clusterVersion >= featureVersions.resultSpaces &&
    hasAllResults(machine, header.database !== undefined);
  const keptId = randomUUID();
  const { entries, ...copy } = isDryRun
    ? { id: '', name, entries: undefined }
    : await load(context, { machine, database, floor, withResults, bytes }, job, plan);
  if (!isDryRun) {
    if (replaces === undefined) await moveCopy(copy, plan, plan.group, context);
    else await replaceWith(copy, { ...replaces, keptId }, plan, context);
    if (quota !== undefined) await setQuota(context, replaces ?? copy, quota);
    if (replaces !== undefined && !keepsOld)
      await dropIfEmpty(context, keptId).catch(ignoreFailure);
  }
  const ids = replaces
    ? { name: replaces.name, id: replaces.id }
    : { name, ...(!isDryRun && copy) };
  const kept = keepsOld && { keptName: replaces.keptName, ...(!isDryRun && { keptId }) };
  return {
    state,
    overdue,
    ...describe(job, plan, { from, entries, keepsOld, hasQuota: quota !== undefined }),
    json: { sourceDatabase: from, ...ids, ...kept, ...dropped, entries, quota },
  };
}

function describe(
  { name, replaces, wasDropped }: Job,
  { group, isLost }: LoadPlan,
  done: {
    readonly from: string;
    readonly entries: number | undefined;
    readonly keepsOld: boolean;
    readonly hasQuota: boolean;
  },
): Pick<Outcome, 'what' | 'next'> {
  const { from, entries, keepsOld, hasQuota } = done;
  const parts = [
    ...(entries === undefined ? [] : [counted(entries, 'entry', 'entries')]),
    ...(hasQuota ? ['its quota'] : []),
  ];
  const details =
    (group === 'g1' ? '' : ` in group ${group}`) +
    (parts.length > 0 ? `, with ${parts.join(' and ')}` : '');
  if (replaces === undefined)
    return {
      what: `database "${from}" as "${name}"${details}`,
      next: wasDropped
        ? `${name} has a new id, and no tokens or signing keys: a drop removes those for good. Create new ones, and restart its clients.`
        : `Read it with --db ${name}. It has new versionstamps and no tokens.`,
    };
  const what = `database "${from}" in place of "${replaces.name}"${details}`;
  const { keptName } = replaces;
  if (!isLost)
    return {
      what: `${what}, keeping the old data as "${keptName}"`,
      next: adviceAfterReplacement(replaces.name, keptName),
    };
  const old = keepsOld ? ` ${keptName} has what group ${group} had of it, if anything.` : '';
  return {
    what,
    next: `${replaces.name} is available again, with the same tokens and signing keys.${old}`,
  };
}

async function planFor(
  context: BackupContext,
  { machine, header }: RestoredState,
  {
    from,
    database,
    bytes,
  }: { readonly bytes: number; readonly from: string; readonly database: number },
  job: Job,
): Promise<LoadPlan> {
  const { io } = context;
  const region = header.region ?? machine.catalog.directory.locationOf(database).region;
  const begun = job.journal?.content.load;
  // The part that is loaded already takes space, and the whole has passed the check.
  const needed = job.skipsSpaceCheck || begun !== undefined ? 0 : bytes;
  const content = { name: from, bytes: needed, region };
  const continued =
    begun && (await planLoad(context, { ...job, to: begun.group }, content).catch(ignoreFailure));
  const plan = continued ?? (await planLoad(context, job, content));
  if (region !== '' && plan.region !== region)
    io.writeError(`warning: the restored data is not bound to region ${region}\n`);
  if (isStandIn(machine, database))
    io.writeError(
      `warning: at this point, "${from}" has only what was written since it began empty after a move by force. For the data from before, pass an earlier --at, or an earlier backup\n`,
    );
  return plan;
}

async function load(
  context: BackupContext,
  source: Parameters<typeof loadDatabase>[0] & { readonly bytes: number },
  job: Job,
  plan: LoadPlan,
): Promise<Copy & { readonly entries: number }> {
  const { isDirect, group, region } = plan;
  const { name, journal } = job;
  const stored = journal?.content.load;
  const isSame = journal?.isStored === true && stored?.name === name && stored.group === group;
  const mark = isSame && hasValidFloor(stored, source) ? stored : undefined;
  if (stored !== undefined && mark === undefined) await abortLoad(context, stored);
  const own = mark ?? { id: randomUUID(), name, group, floor: source.floor, bytes: source.bytes };
  const { client, clock, signal, onSending } = context;
  const { catalog } = client;
  const progress = new Progress('sent', context);
  progress.expect(source.bytes);
  const place = { group, region };
  const placed: Parameters<typeof loadDatabase>[2]['client'] = {
    loadDatabase: async (step) => await catalog.loadDatabase(step, place),
    dropDatabase: async (id) => await catalog.abortLoad(id, place),
  };
  try {
    const entries = await loadDatabase({ ...source, floor: own.floor }, own, {
      client: isDirect && (group !== 'g1' || region !== '') ? placed : catalog,
      clock,
      signal,
      onSent: (bytes, wasSentBefore) => {
        if (wasSentBefore) progress.jumpTo(progress.bytes);
        progress.add(bytes);
      },
      journal:
        journal?.isStored === true
          ? { mark, store: async (next) => await journal.update({ load: { ...own, ...next } }) }
          : undefined,
      onPublishing: () => onSending('catalog'),
    });
    await journal?.remove();
    return { id: own.id, name, entries };
  } catch (error) {
    if (!(error instanceof LoadLostError)) throw error;
    progress.warn(
      'the interrupted load has expired, or its data has changed; loading from the start',
    );
    await abortLoad(context, own);
    await journal?.update({ load: undefined });
    return await load(context, source, job, plan);
  } finally {
    progress.clear();
  }
}

/** The state may have advanced since the load began. The load itself compares the data that it has sent. */
function hasValidFloor(
  stored: StoredLoad,
  { machine, database, floor }: Parameters<typeof loadDatabase>[0],
): boolean {
  if (stored.floor === undefined) return floor === undefined;
  const stamp = machine.lastApplied + machine.catalog.slots.offsetOf(database);
  return stored.floor >= (floor ?? Infinity) || stored.floor >= stamp + laterEntriesMax / 2;
}

/** Returns the quota to set. A database that has a quota keeps it, like its tokens. */
async function chooseQuota(
  { client, io }: BackupContext,
  saved: Quota,
  served: Replaced | undefined,
  { clusterVersion }: LoadPlan,
): Promise<Quota | undefined> {
  if (!hasLimit(saved)) return undefined;
  if (served === undefined && clusterVersion >= featureVersions.usage) return saved;
  const databases =
    served && (await client.catalog.databasesFrom(served.name, { withUsage: true }));
  const present = databases?.find(({ id }) => id === served?.id)?.quota;
  if (present !== undefined) return hasLimit(present) ? undefined : saved;
  io.writeError(
    `warning: the cluster reports no quotas, so this quota is not restored: ${JSON.stringify(saved)}\n`,
  );
  return undefined;
}

function hasLimit(quota: Quota): boolean {
  return Object.values(quota).some((limit) => limit > 0);
}

async function setQuota(
  { client, io }: BackupContext,
  { id, name }: Copy,
  quota: Quota,
): Promise<void> {
  await client.catalog.setQuota(id, quota).catch((error: unknown) => {
    io.writeError(
      `warning: the data is restored, but maybe not this quota: ${JSON.stringify(quota)}. See kvorum db quota ${name}\n`,
    );
    throw error;
  });
}

/** A lost database has old data only if the group keeps a copy. A script that has forced a move expects NAME-old too. */
async function mayNeedOld(
  { client }: BackupContext,
  { name }: Replaced,
  plan: LoadPlan,
): Promise<boolean> {
  const { copies, awaitingRestore } = await client.groups.list();
  return (
    awaitingRestore.includes(name) ||
    copies.some(({ database, group }) => database === name && group === plan.group)
  );
}

/** Somebody may have given the database an owner during the load. */
async function dropIfEmpty({ client: { catalog } }: BackupContext, id: string): Promise<void> {
  const kept = (await catalog.databases({ search: id, withUsage: true })).find(
    (each) => each.id === id,
  );
  if (kept?.usage?.size?.bytes === 0) await catalog.dropDatabase(id);
}

async function replaceWith(
  copy: Copy,
  { name, ...ids }: Replaced & { readonly keptId: string },
  plan: LoadPlan,
  context: BackupContext,
): Promise<void> {
  const { client, io } = context;
  try {
    const present = (await client.catalog.databases()).find(({ id }) => id === ids.id)?.group;
    await moveCopy(copy, plan, plan.isLost ? plan.group : (present ?? 'g1'), context);
    await client.catalog.replaceDatabase({ copyId: copy.id, ...ids });
  } catch (error) {
    io.writeError(
      `warning: the backup was loaded as "${copy.name}". If that still exists, finish with: kvorum db replace ${name} --with ${copy.name}\n`,
    );
    throw error;
  }
}

export function hasOffsets(status: NodeStatus | undefined): boolean {
  return (status?.clusterVersion ?? 1) >= featureVersions.versionstampOffsets;
}

async function definitionsOf({ machine }: RestoredState, database: number): Promise<Definitions> {
  const slot = machine.catalog.slots.of(database);
  const view = machine.openView();
  try {
    return { indexes: machine.indexes.of(slot), schedules: await readSchedules(view, slot) };
  } finally {
    view.close();
  }
}

/** Returns how far the source's elections until now can have moved its stamps (N-10). */
function jumpedSince({ machine, time }: RestoredState, { clock }: BackupContext): number {
  if (machine.clusterVersion < featureVersions.versionstampJumps) return 0;
  const { jumps = noJumps(machine.lastApplied, time), groupOffset } = machine.catalog.slots;
  const { steps } = jump(jumps, machine.lastApplied, readClock(clock, undefined));
  return (steps.at(-1)?.offset ?? groupOffset) - groupOffset;
}

/** Adds the database's offset to the state's versionstamp. The copy needs a `floor` unless it stays in one log (Z-6). */
function inVersionstampsOf(
  database: number,
  state: RestoredState,
  into: NodeStatus | undefined,
  { isInFirstGroup, jumped }: { readonly isInFirstGroup: boolean; readonly jumped: number },
): { readonly state: RestoredState; readonly floor: number | undefined } {
  const { machine, header, versionstamp } = state;
  const { slots, directory } = machine.catalog;
  const offset = slots.offsetOf(database);
  const isWithinMove = !directory.serves(database);
  const index = isWithinMove
    ? directory.ownershipOf(database).sealedIndex - 1
    : Number.parseInt(versionstamp.slice(0, 16), 16) + offset;
  const isSameLog =
    isInFirstGroup &&
    header.clusterId === into?.clusterId &&
    // A cluster that was put back from copies may not have reached the backup's index again.
    machine.lastApplied <= into.commitIndex &&
    slots.ownOffsetOf(database) === 0 &&
    (header.group?.number ?? directory.ownNumber) === 0;
  return {
    state: {
      ...state,
      versionstamp: index.toString(16).padStart(16, '0') + versionstamp.slice(16),
    },
    floor: isSameLog || !hasOffsets(into) ? undefined : index + jumped + laterEntriesMax,
  };
}

function findDatabase({ machine, header }: RestoredState, name: string): number {
  const held =
    header.database === undefined
      ? [{ name: defaultDatabaseName, number: 0 }, ...machine.catalog.databasesAfter('', Infinity)]
      : [header.database];
  const found = held.find((database) => database.name === name);
  if (found !== undefined) return found.number;
  const names = held.map((database) => database.name);
  throw new BackupError(
    'NOT_FOUND',
    `at that point the backup has no database "${name}", only ${names.slice(0, 20).join(', ')}${names.length > 20 ? ', …' : ''}`,
  );
}
