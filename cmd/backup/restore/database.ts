/** Puts one database of a restored state into the running cluster, for `--as` and `--replace`. */
import { randomUUID } from 'node:crypto';
import type { NodeStatus } from '../../../api/index.ts';
import type { Quota } from '../../../api/model/index.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import { longCountOf } from '../../../base/format.ts';
import {
  canContinue,
  chooseQuota,
  chooseSource,
  findDatabase,
  hasLimit,
  isStandIn,
  loadDatabase,
  LoadLostError,
  versionstampOf,
} from '../../../storage/backup/restore/index.ts';
import type { LoadSource, RestoredState } from '../../../storage/backup/restore/index.ts';
import {
  countOverdue,
  defaultDatabaseName,
  findQueuedJobs,
  measureDatabase,
  readForLoad,
  readSchedules,
} from '../../../storage/index.ts';
import { adviceAfterReplacement } from '../../common/database-names.ts';
import { noteHold } from '../../common/held-jobs.ts';
import { IndexBuildError, previewKept, replaceKeeping } from '../../common/kept-definitions.ts';
import type { Definitions, Kept } from '../../common/kept-definitions.ts';
import type { BackupContext } from '../context.ts';
import { ByteProgress } from '../progress.ts';
import { abortLoad, moveCopy, planLoad, requireLoadable, type LoadPlan } from './groups.ts';
import { chooseHold, describeJobs } from './jobs.ts';
import type { DatabaseTarget } from './target.ts';
import type { RestoreJournal } from './journal.ts';

export type Outcome = {
  readonly state: Omit<RestoredState, 'machine'>;
  /** Entries whose deadline has passed since the restored point. */
  readonly overdue: number;
  /** Completes "restored …". */
  readonly what: string;
  /** A line on the messages and schedules, if the database has any. */
  readonly queues?: string | undefined;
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

export async function intoDatabase(
  context: BackupContext,
  built: RestoredState,
  job: Job,
): Promise<Outcome> {
  const { name, replaces, isDryRun, withQueues } = job;
  const { machine, header } = built;
  const from = job.source ?? header.database?.name ?? defaultDatabaseName;
  const database = findDatabase(built, from);
  const begun = job.journal?.content.load;
  const bytes = begun?.bytes ?? (await measureDatabase(machine, database));
  const plan = await planFor(context, built, { from, database, bytes }, job);
  const into = { plan, cluster: job.status, clock: context.clock };
  const jobs = await findQueuedJobs(machine, database);
  const hold = await chooseHold(context, jobs, { ...job, from }, plan);
  const source = { ...chooseSource(built, database, into), withQueues, hold };
  const state = { ...built, versionstamp: versionstampOf(built, database) };
  if (plan.clusterVersion < machine.clusterVersion)
    await requireLoadable(
      readForLoad(machine, database, { ...source, withResults: false }),
      plan,
      context.signal,
    );
  const served = plan.isLost ? undefined : replaces;
  let definitions =
    served && isDryRun
      ? await previewKept(context, served.name, await definitionsOf(built, database, withQueues))
      : {};
  const quota = await findQuota(context, machine.usage.quotaOf(database), served);
  const keepsOld =
    replaces !== undefined && (!plan.isLost || (await mayNeedOld(context, replaces, plan)));
  const overdue = await countOverdue(machine, context.clock.wall(), database);
  const keptId = randomUUID();
  const { entries, ...copy } = isDryRun
    ? { id: '', name, entries: undefined }
    : await load(context, { ...source, bytes }, job, plan);
  if (!isDryRun) {
    if (replaces !== undefined)
      definitions = await replaceWith(copy, { ...replaces, keptId }, plan, context);
    if (quota !== undefined) await setQuota(context, replaces ?? copy, quota);
    if (replaces !== undefined && !keepsOld)
      await dropIfEmpty(context, keptId).catch(ignoreFailure);
    if (hold === undefined || replaces !== undefined)
      await noteHold(context, replaces?.name ?? name);
  }
  const ids = replaces
    ? { name: replaces.name, id: replaces.id }
    : { name, ...(!isDryRun && copy) };
  const kept = keepsOld && { keptName: replaces.keptName, ...(!isDryRun && { keptId }) };
  const queued = describeJobs(jobs, hold, job);
  return {
    state,
    overdue,
    ...describe(job, plan, { from, entries, keepsOld, hasQuota: quota !== undefined }),
    queues: queued.line,
    json: { sourceDatabase: from, ...ids, ...kept, ...definitions, entries, quota, ...queued.json },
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
    ...(entries === undefined ? [] : [longCountOf(entries, 'entry')]),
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
  source: LoadSource & { readonly bytes: number },
  job: Job,
  plan: LoadPlan,
): Promise<Copy & { readonly entries: number }> {
  const { group, region } = plan;
  const { name, journal } = job;
  const stored = journal?.content.load;
  const continues =
    journal?.isStored === true &&
    stored !== undefined &&
    canContinue(stored, source, { name, group });
  const mark = continues ? stored : undefined;
  if (stored !== undefined && mark === undefined) await abortLoad(context, stored);
  const own = mark ?? { id: randomUUID(), name, group, floor: source.floor, bytes: source.bytes };
  const { client, clock, signal, onSending } = context;
  const { catalog } = client;
  const progress = new ByteProgress('sent', context);
  progress.expect(source.bytes);
  const place = { group, region };
  const placed: Parameters<typeof loadDatabase>[2]['client'] = {
    loadDatabase: async (step) => await catalog.loadDatabase(step, place),
    dropDatabase: async (id) => await catalog.abortLoad(id, place),
  };
  try {
    const entries = await loadDatabase({ ...source, floor: own.floor }, own, {
      client: group !== 'g1' || region !== '' ? placed : catalog,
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

/** Returns the quota to set. */
async function findQuota(
  { client, io }: BackupContext,
  saved: Quota,
  served: Replaced | undefined,
): Promise<Quota | undefined> {
  if (!hasLimit(saved)) return undefined;
  const databases =
    served && (await client.catalog.databasesFrom(served.name, { withUsage: true }));
  const present = served && { quota: databases?.find(({ id }) => id === served.id)?.quota };
  const choice = chooseQuota(saved, present);
  if (choice === 'unknown')
    io.writeError(
      `warning: the database's group reports no quota, so this quota is not restored: ${JSON.stringify(saved)}\n`,
    );
  return choice === 'set' ? saved : undefined;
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
): Promise<Kept> {
  const { client, io } = context;
  try {
    const present = (await client.catalog.databases()).find(({ id }) => id === ids.id)?.group;
    await moveCopy(copy, plan, plan.isLost ? plan.group : (present ?? 'g1'), context);
    const replace = async (): Promise<void> =>
      await client.catalog.replaceDatabase({ copyId: copy.id, ...ids });
    if (!plan.isLost) return await replaceKeeping(context, { name, copy: copy.name }, replace);
    await replace();
    return {};
  } catch (error) {
    // This copy has no hold, so its schedules would go on ticking.
    const isDropped =
      error instanceof IndexBuildError &&
      (await client.catalog.dropDatabase(copy.id).then(() => true, ignoreFailure));
    if (isDropped !== true)
      io.writeError(
        `warning: the backup was loaded as "${copy.name}". If that still exists, finish with: kvorum db replace ${name} --with ${copy.name}\n`,
      );
    throw error;
  }
}

async function definitionsOf(
  { machine }: RestoredState,
  database: number,
  withQueues: boolean,
): Promise<Definitions> {
  const slot = machine.catalog.slots.of(database);
  const view = machine.openView();
  try {
    const stored = withQueues ? await readSchedules(view, slot) : [];
    const schedules = stored.map((each) =>
      Object.assign({ backoffSchedule: { intervalsMs: each.backoffMs } }, each),
    );
    return { indexes: machine.indexes.of(slot), schedules };
  } finally {
    view.close();
  }
}
