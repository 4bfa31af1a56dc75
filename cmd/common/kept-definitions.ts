/** Gives a copy the indexes and schedules of the database that it is to replace. Running programs do not declare them again. */
import { featureVersions, identityOfIndex, type IndexDefinition } from '../../api/model/index.ts';
import { ignoreFailure } from '../../base/errors.ts';
import { IndexCalls, KvorumCallError } from '../../client/core/index.ts';
import { exitCodes } from '../exit-codes.ts';
import type { Context } from './context.ts';
import { CommandError } from './errors.ts';
import { findStatus } from './find-status.ts';

type Client = ReturnType<Context['client']['forDatabase']>;
type Named = { readonly name: string };
type Index = IndexDefinition & { readonly state: string };

type Schedule = Readonly<Record<'name' | 'cron' | 'timeZone' | 'topic', string>> & {
  readonly payload: Uint8Array;
  readonly skipIfQueued: boolean;
  readonly isHeldBack?: boolean | undefined;
  readonly orderingKey?: string | undefined;
  readonly backoffSchedule?: { readonly intervalsMs: readonly number[] } | undefined;
};

export type Definitions = {
  readonly indexes: readonly Index[];
  readonly schedules: readonly Schedule[];
};

/** Fields of the JSON output. Each is absent if it would be empty. */
export type Kept = Partial<Record<'keptIndexes' | 'keptSchedules', readonly string[]>>;

/** The copy's entries do not allow one of the database's indexes. */
export class IndexBuildError extends CommandError {}

/** Names the definitions of the database `name` that the copy lacks, or has in another form. Changes nothing. */
export async function previewKept(
  context: Context,
  name: string,
  copy: Definitions | string,
): Promise<Kept> {
  const own = typeof copy === 'string' ? await readDefinitions(context, copy) : copy;
  const lacking = await findLacking(context, name, own);
  for (const line of describe(name, lacking)) context.output.note(`would keep ${line}`);
  return namesOf(lacking);
}

/** Gives the copy the definitions, and calls `replace`. If nothing is replaced, the copy gets its own definitions back. */
export async function replaceKeeping(
  context: Context,
  { name, copy }: Readonly<Record<'name' | 'copy', string>>,
  replace: () => Promise<unknown>,
): Promise<Kept> {
  const own = await readDefinitions(context, copy);
  const lacking = await findLacking(context, name, own);
  for (const line of describe(name, lacking)) context.output.note(`keeping ${line}`);
  let isSent = false;
  try {
    await define(context.client.forDatabase(copy), own, lacking, name);
    isSent = true;
    await replace();
    return namesOf(lacking);
  } catch (error) {
    // A replacement that is still under way would take the copy's own definitions into the database.
    const mayBeReplaced =
      isSent && !(error instanceof KvorumCallError && error.outcome === 'not-applied');
    const isPutBack =
      !mayBeReplaced &&
      (await putBack(context, copy, own, lacking).then(() => true, ignoreFailure));
    if (isPutBack !== true)
      for (const line of describe(name, lacking))
        context.io.writeError(`warning: if ${copy} still exists, it may have been given ${line}\n`);
    throw error;
  }
}

/** The schedules come last, because they then tick in both databases. */
async function define(
  client: Client,
  present: Definitions,
  { indexes, schedules }: Definitions,
  database: string,
): Promise<void> {
  const calls = new IndexCalls(client);
  for (const index of indexes) {
    const other = present.indexes.find((each) => each.name === index.name);
    if (other !== undefined && identityOfIndex(other) !== identityOfIndex(index))
      await calls.drop(index.name);
    await calls.create(index).catch(explainConflict(database, index));
  }
  for (const index of indexes)
    await calls.untilReady(index.name).catch(explainConflict(database, index));
  for (const schedule of schedules) await client.queues.setSchedule(schedule);
}

/** Touches only the names in `given`. */
async function putBack(
  context: Context,
  copy: string,
  own: Definitions,
  given: Definitions,
): Promise<void> {
  if (given.indexes.length + given.schedules.length === 0) return;
  const client = context.client.forDatabase(copy);
  for (const { name } of given.schedules.filter((each) => !isIn(own.schedules, each)))
    await client.queues.deleteSchedule(name);
  for (const { name } of given.indexes.filter((each) => !isIn(own.indexes, each)))
    await new IndexCalls(client).drop(name);
  for (const schedule of own.schedules.filter((each) => isIn(given.schedules, each)))
    await client.queues.setSchedule(schedule);
  const indexes = own.indexes.filter((each) => isIn(given.indexes, each));
  await define(client, await readDefinitions(context, copy), { indexes, schedules: [] }, copy);
}

function isIn(items: readonly Named[], { name }: Named): boolean {
  return items.some((each) => each.name === name);
}

function explainConflict(database: string, { name }: Index): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof KvorumCallError && error.code === 'INDEX_CONFLICT')) throw error;
    throw new IndexBuildError(
      `${database} was not replaced, because its index ${JSON.stringify(name)} cannot be built on the new data: ${error.message}. Correct the data in a copy and run kvorum db replace, or first drop the index from ${database}`,
      { exitCode: exitCodes.otherError, code: error.code },
    );
  };
}

async function findLacking(context: Context, name: string, own: Definitions): Promise<Definitions> {
  const live = await readDefinitions(context, name).catch(async (error: unknown) => {
    if (!(error instanceof KvorumCallError)) throw error;
    // A lost database, or one at its rate limit, must stay replaceable. These nodes refuse to drop a definition.
    const { clusterVersion = 1 } = await findStatus(context);
    if (clusterVersion < featureVersions.heldCopies) throw error;
    context.output.note(
      `${name} cannot be read, so it is replaced only if the new data has its indexes and schedules: ${error.message}`,
    );
    return own;
  });
  const indexes = new Set(
    own.indexes.filter(({ state }) => state === 'ready').map(identityOfIndex),
  );
  const schedules = new Set(own.schedules.map(identityOfSchedule));
  return {
    indexes: live.indexes.filter(
      (index) => index.state !== 'failed' && !indexes.has(identityOfIndex(index)),
    ),
    // A schedule that is held back would begin to tick.
    schedules: live.schedules.filter(
      (schedule) => schedule.isHeldBack !== true && !schedules.has(identityOfSchedule(schedule)),
    ),
  };
}

async function readDefinitions({ client }: Context, database: string): Promise<Definitions> {
  const own = client.forDatabase(database);
  return { indexes: await new IndexCalls(own).list(), schedules: await own.queues.schedules() };
}

function identityOfSchedule(schedule: Schedule): string {
  const { name, cron, timeZone, topic, payload, skipIfQueued, orderingKey = '' } = schedule;
  const message = [topic, [...payload], orderingKey, schedule.backoffSchedule?.intervalsMs];
  return JSON.stringify([name, cron, timeZone, skipIfQueued, message]);
}

function describe(database: string, { indexes, schedules }: Definitions): readonly string[] {
  return Object.entries({ indexes, schedules })
    .filter(([, items]) => items.length > 0)
    .map(([kind, items]) => {
      const names = items.map(({ name }) => JSON.stringify(name)).join(', ');
      return `the ${kind} of ${database} that the new data lacks or defines differently: ${names}`;
    });
}

function namesOf({ indexes, schedules }: Definitions): Kept {
  return {
    ...(indexes.length > 0 && { keptIndexes: indexes.map(({ name }) => name) }),
    ...(schedules.length > 0 && { keptSchedules: schedules.map(({ name }) => name) }),
  };
}
